// Package site serves the built playground on loopback.
package site

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"time"
)

// Built reports whether a directory holds the playground.
func Built(dir string) bool {
	has := func(name string) bool {
		_, err := os.Stat(filepath.Join(dir, name))
		return err == nil
	}
	// The archives of earlier releases have the engine uncompressed.
	return has("index.html") && (has("simulate.wasmz") || has("simulate.wasm"))
}

// Serve serves dir at 127.0.0.1 until ctx ends. Port 0 picks a free one. It calls ready with the page's address.
func Serve(ctx context.Context, dir string, port uint16, ready func(address string)) error {
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:"+strconv.Itoa(int(port)))
	if err != nil {
		return fmt.Errorf("%w; choose another port with --port, or 0 for a free one", err)
	}
	files := http.FileServer(http.Dir(dir))
	server := &http.Server{ReadHeaderTimeout: 10 * time.Second, Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "no-cache") // another build shows at the next reload
		if filepath.Ext(r.URL.Path) == ".js" {
			// Windows may register another type, and browsers then refuse the modules.
			w.Header().Set("Content-Type", "text/javascript; charset=utf-8")
		}
		files.ServeHTTP(w, r)
	})}
	defer context.AfterFunc(ctx, func() { _ = server.Close() })()
	ready("http://" + listener.Addr().String() + "/")
	if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}
