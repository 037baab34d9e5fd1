package main

import (
	"slices"
	"strconv"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"simulate/check"
	"simulate/internal/recommendation"
	"simulate/internal/textfmt"
	"simulate/reports"
	"simulate/tuning"
)

// next returns the command that follows a search: more runs, applying or comparing the result, the migration steps, or
// else the page with the plots.
func (f *tuneFlags) next(c *cobra.Command, source check.Source, r *reports.Tune, linked bool) string {
	again := func(more ...string) string {
		return nextLines(slices.Concat([]string{"tune"}, sameSearch(c, more[0]), more)...)
	}
	name, builtIn := c.Flags().Arg(0), !source.File && !f.fromConfiguration
	switch {
	case r.Outcome == tuning.Inconclusive && !r.Cut:
		return again("--budget", strconv.Itoa(max(2000, 4*r.Budget)))
	case !r.Met || r.Cut, f.apply && linked: // nothing is written
		return again("--verbose")
	case f.apply:
		return nextLines("run", textfmt.ShellWord(name))
	case f.out != "":
		return nextLines("run", textfmt.ShellWord(f.out))
	case r.Production.IsDaily() && r.Production.Better != nil && !f.fromConfiguration:
		return f.nextDiff(name, r.Production.Better.Changes...)
	case r.Command != nil && !recommendation.CauseComesFirst(r):
		return again("--apply")
	case r.Protocols != nil && r.Protocols.Migrate, f.report != "":
		return again("--verbose")
	case r.Outcome == tuning.Recommended && builtIn && len(r.Changes) == 1:
		return f.nextDiff(name, r.Changes[0].Key+"="+r.Changes[0].Value)
	}
	return again("-o tune.html")
}

// sameSearch returns the arguments of this command line, without one flag and those that cannot change the result.
func sameSearch(c *cobra.Command, without string) (words []string) {
	for _, arg := range c.Flags().Args() {
		if arg != "-" {
			arg = textfmt.ShellWord(textfmt.Clean(arg))
		}
		words = append(words, arg)
	}
	c.Flags().Visit(func(flag *pflag.Flag) {
		name := "--" + flag.Name
		switch list, isList := flag.Value.(pflag.SliceValue); {
		case slices.Contains([]string{without, "--output", "--plots", "--format", "--apply", "--quiet", "--no-color", "--parallel"}, name):
		case isList:
			words = append(words, repeatedFlag(name, list.GetSlice())...)
		case flag.NoOptDefVal != "":
			words = append(words, name+"="+textfmt.ShellWord(flag.Value.String()))
		default:
			words = append(words, repeatedFlag(name, []string{flag.Value.String()})...)
		}
	})
	return words
}
