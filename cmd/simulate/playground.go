package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"simulate/internal/site"
)

func newPlayground(t *terminal) *cobra.Command {
	var (
		dir  string
		port uint16
	)
	c := &cobra.Command{
		Use:   "playground",
		Short: "Explore rebalances in a browser",
		Long: `Serve the playground at 127.0.0.1 until Ctrl-C. It replays a rebalance step by
step and compares settings. The simulation runs in the browser.

Its files are the directory "playground" of the release archive. The command
looks for it beside the binary, then in the current directory and in ./dist.`,
		Example: `  simulate playground
  simulate playground --dir /opt/simulate/playground --port 0`,
		SuggestFor: []string{"serve", "ui"},
		Args:       exactly(0, ""),
		RunE: func(c *cobra.Command, _ []string) error {
			found, err := findPlayground(dir)
			if err == nil {
				err = site.Serve(c.Context(), found, port, func(address string) {
					_, _ = fmt.Fprintf(t.stdout, "Playground: %s (Ctrl-C to stop)\n", address)
				})
			}
			if err != nil {
				return fmt.Errorf("playground: %w", err)
			}
			return nil
		},
	}
	c.Flags().StringVar(&dir, "dir", "", "Read the playground's files from `DIR`")
	c.Flags().Uint16Var(&port, "port", 8080, "Listen on `PORT`; 0 picks a free one")
	return c
}

// findPlayground returns the directory that --dir names, or else the first usual place that has the files.
func findPlayground(dir string) (string, error) {
	problem, places := fmt.Sprintf("--dir %s has no index.html and simulate.wasmz", dir), []string{dir, filepath.Join(dir, "playground")}
	if dir == "" {
		problem, places = "its files are not beside this binary", []string{besideBinary("playground"), "playground", "dist/playground"}
	}
	for _, place := range places {
		if site.Built(place) {
			return place, nil
		}
	}
	return "", errors.New(problem + `
  From a release archive:  simulate playground --dir UNPACKED_ARCHIVE/playground
  From a clone:            make playground && simulate playground`)
}

// besideBinary returns a path in the directory of this program, or of its target if it is a symbolic link.
func besideBinary(name string) string {
	program, err := os.Executable()
	if err != nil {
		return name
	}
	if target, err := filepath.EvalSymlinks(program); err == nil {
		program = target
	}
	return filepath.Join(filepath.Dir(program), name)
}
