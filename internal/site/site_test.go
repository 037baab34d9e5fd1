package site

import (
	"context"
	"io"
	"net/http"
	"net/url"
	"os"
	"strconv"
	"strings"
	"testing"
	"testing/fstest"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func TestServe(t *testing.T) {
	dir := t.TempDir()
	if Built(dir) {
		t.Error("an empty directory counts as the playground")
	}
	must(0, os.CopyFS(dir, fstest.MapFS{"index.html": {Data: []byte("page")}, "simulate.wasm": {}}))
	if !Built(dir) {
		t.Error("the playground is not recognized")
	}

	ctx, stop := context.WithCancel(t.Context())
	ready, ended := make(chan string), make(chan error, 1)
	go func() { ended <- Serve(ctx, dir, 0, func(address string) { ready <- address }) }()
	address := must(url.Parse(<-ready))
	if address.Hostname() != "127.0.0.1" {
		t.Errorf("it listens on %s", address.Host)
	}
	response := must(http.DefaultClient.Do(must(http.NewRequestWithContext(ctx, http.MethodGet, address.String(), nil))))
	if body := must(io.ReadAll(response.Body)); string(body) != "page" {
		t.Errorf("got %q", body)
	}
	must(0, response.Body.Close())

	taken := uint16(must(strconv.ParseUint(address.Port(), 10, 16)))
	if err := Serve(ctx, dir, taken, func(string) { stop() }); err == nil || !strings.Contains(err.Error(), "choose another port") {
		t.Errorf("a port in use: got %v", err)
	}
	stop()
	if err := <-ended; err != nil {
		t.Error(err)
	}
}
