//go:build !js

package main

import (
	"flag"
	"log"
	"net"
	"net/http"
	"os"
	"path/filepath"
)

func main() {
	dir := flag.String("dir", "dist/playground", "Serve the site in `DIR`")
	port := flag.String("port", "8080", "Listen on `PORT` of 127.0.0.1; 0 picks a free one")
	flag.Parse()
	log.SetFlags(0)
	if _, err := os.Stat(filepath.Join(*dir, "simulate.wasm")); err != nil {
		log.Fatalf("%v; run make playground first", err)
	}
	listener, err := net.Listen("tcp", "127.0.0.1:"+*port)
	if err != nil {
		log.Fatalf("%v; choose another port, as in make serve PORT=8081", err)
	}
	log.Printf("Playground: http://%s/ (Ctrl-C to stop)", listener.Addr())
	files := http.FileServer(http.Dir(*dir))
	log.Fatal(http.Serve(listener, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "no-cache") // a rebuild shows at the next reload
		files.ServeHTTP(w, r)
	})))
}
