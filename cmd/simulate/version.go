package main

import (
	"cmp"
	"fmt"
	"runtime/debug"
	"strings"

	"github.com/spf13/cobra"
)

// The linker sets these in release archives.
var releaseVersion, releaseCommit, releaseTime string

func newVersion(t *terminal) *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Print the version",
		Args:  exactly(0, ""),
		RunE: func(c *cobra.Command, args []string) error {
			_, err := fmt.Fprintln(t.stdout, version())
			return err
		},
	}
}

// version names the program's version, its commit where the build knows it, and Go's version.
func version() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return "simulate (unknown version)"
	}
	text := strings.TrimSpace("simulate " + cmp.Or(releaseVersion, info.Main.Version) + " " + releaseCommit)
	for _, s := range info.Settings {
		if s.Key == "vcs.revision" {
			text += " " + s.Value
		}
	}
	return text + " (" + info.GoVersion + "), coordinator of Apache Kafka 4.4.0"
}
