//go:build !js

package main

import (
	"context"
	"flag"
	"log"
	"math"

	"simulate/internal/site"
)

func main() {
	dir := flag.String("dir", "dist/playground", "Serve the site in `DIR`")
	port := flag.Uint("port", 8080, "Listen on `PORT` of 127.0.0.1; 0 picks a free one")
	flag.Parse()
	log.SetFlags(0)
	switch {
	case !site.Built(*dir):
		log.Fatalf("%s has no playground; run make playground first", *dir)
	case *port > math.MaxUint16:
		log.Fatalf("invalid port %d; use 0 to %d", *port, math.MaxUint16)
	}
	log.Fatal(site.Serve(context.Background(), *dir, uint16(*port), func(address string) {
		log.Printf("Playground: %s (Ctrl-C to stop)", address)
	}))
}
