package main

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"simulate/incident/logs"
	"simulate/internal/conclusion"
	"simulate/internal/textfmt"
	"simulate/reproduce"
)

// longestRepeat is the number of characters up to which a command line is worth printing again.
const longestRepeat = 200

// typedAgain returns the arguments of a command line, quoted for a shell, or nil if it cannot be repeated because it reads a stream.
func typedAgain(c *cobra.Command, paths []string) []string {
	words := []string{c.Name()}
	for _, path := range paths {
		if info, err := os.Stat(path); path == logs.Stdin || err == nil && !info.IsDir() && !info.Mode().IsRegular() {
			return nil
		}
		words = append(words, textfmt.ShellWord(path))
	}
	c.Flags().Visit(func(f *pflag.Flag) {
		values := []string{f.Value.String()}
		if list, repeated := f.Value.(pflag.SliceValue); repeated {
			values = list.GetSlice()
		}
		if f.NoOptDefVal == "" { // switches change only the report
			words = append(words, repeatedFlag("--"+f.Name, values)...)
		}
	})
	return words
}

// next returns the command to run after reproduce.
func (f *reproduceFlags) next(r *reproduce.Reproduction) []string {
	const mostChanges = 3
	repeatable := f.command != nil && len(strings.Join(f.command, " ")) <= longestRepeat
	// A scenario that does not match can have the blocker, but its explanation is then about the events around it.
	lacksCause := r.Blocker != nil && len(r.Current) == 0 && (!r.Blocker.Simulated || r.Verdict == reproduce.PartlyReproduced)
	advice := conclusion.Of(r)
	lacksCause = lacksCause || advice.BesideCause && advice.Untested != ""
	switch {
	case f.out == "" && !repeatable:
		return []string{"reproduce", "--help"}
	case f.out == "":
		name := "incident.toml"
		for n := 2; len(existing(name)) > 0; n++ {
			name = fmt.Sprintf("incident-%d.toml", n)
		}
		return slices.Concat(f.command, []string{"-o " + name})
	case (r.Verdict == reproduce.NotReproduced || lacksCause || len(r.Hypotheses) == 0 && r.Goal == nil) && repeatable:
		flags := slices.IndexFunc(f.command, func(word string) bool { return strings.HasPrefix(word, "--") }) // --output is one
		return slices.Concat([]string{"analyze"}, f.command[1:flags], repeatedFlag("--group", f.groups), []string{"--verbose"})
	case r.Goal != nil && r.Goal.Written:
		return []string{"check", textfmt.ShellWord(f.out)}
	case advice.Assume != "" && repeatable:
		return append(f.command, "--assume "+advice.Assume)
	case r.Goal == nil || len(r.Goal.Set) > mostChanges || advice.Try < 0:
		return []string{"explain", textfmt.ShellWord(f.out)}
	}
	return append([]string{"diff", textfmt.ShellWord(f.out)}, repeatedFlag("--set-b", r.Goal.Set)...)
}
