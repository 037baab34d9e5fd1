package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"simulate/check"
	"simulate/reports"
)

// sweepOutput is where the report of a sweep goes.
type sweepOutput struct{ format, file, out, plots string }

func (o *sweepOutput) flags(c *cobra.Command) {
	c.Flags().StringVar(&o.format, "format", "text", "Print the report in `FORMAT`: text, csv, json, markdown or html")
	c.Flags().StringVarP(&o.file, "output", "o", "", "Also write the report to `FILE`, in the format of its extension")
	c.Flags().StringVar(&o.out, "out", "", "Write the report in all formats to `DIR`")
	c.Flags().StringVar(&o.plots, "plots", "", "Write PNG and SVG plots to `DIR` (needs one or two parameters)")
}

// sweepFormats are the forms of the report of a sweep, and how files in them end.
var sweepFormats = []struct {
	name, extension string
	write           func(io.Writer, reports.Sweep, reports.TextOptions) error
}{
	{"text", "txt", reports.SweepText},
	{"csv", "csv", plain(reports.SweepCSV)},
	{"json", "json", plain(reports.SweepJSON)},
	{"markdown", "md", plain(reports.SweepMarkdown)},
	{"html", "html", plain(reports.SweepHTML)},
}

func (o *sweepOutput) check() error {
	known := o.file == ""
	for _, f := range sweepFormats {
		known = known || hasExtension(o.file, f.extension)
	}
	if !known {
		return fmt.Errorf("--output %s: unknown extension; use .txt, .csv, .json, .md or .html", o.file)
	}
	for _, f := range sweepFormats {
		if f.name == o.format {
			return nil
		}
	}
	return fmt.Errorf("--format %s: unknown format; use %s", strings.TrimSpace(o.format), either(sweepForms()))
}

func hasExtension(file, extension string) bool {
	return strings.EqualFold(filepath.Ext(file), "."+extension)
}

// prepare makes the folders, so that one that cannot be made is known before hours of runs and not after them.
func (o *sweepOutput) prepare() error {
	var wrong []error
	for _, dir := range []output{{flag: "--out", path: o.out}, {flag: "--plots", path: o.plots}} {
		if dir.path == "" {
			continue
		}
		if err := os.MkdirAll(dir.path, 0o755); err != nil {
			wrong = append(wrong, dir.wrong(err))
		}
	}
	return errors.Join(append(wrong, canWrite(o.file))...)
}

// canWrite finds out early whether the file of --output can be written.
func canWrite(file string) error {
	if file == "" {
		return nil
	}
	o, err := startOutput("--output", file)
	if err == nil {
		o.discard()
	}
	return err
}

// saveReport writes the file of --output.
func saveReport(t *terminal, file string, render func(io.Writer) error) error {
	err := writeRendered("--output", "", file, render)
	if err == nil {
		warn(t, file, []string{"written"})
	}
	return err
}

// write writes the report and the files, and returns how the sweep ended.
func (o *sweepOutput) write(t *terminal, s reports.Sweep) error {
	for _, f := range sweepFormats {
		var err error
		whole := func(w io.Writer) error { return f.write(w, s, reports.TextOptions{}) }
		if f.name == o.format {
			options := t.textOptions()
			options.Next = "--verbose adds more metrics. \"simulate tune\" also checks that a change is safe.\n"
			err = f.write(t.stdout, s, options)
		}
		if err == nil && hasExtension(o.file, f.extension) {
			err = saveReport(t, o.file, whole)
		}
		if err == nil && o.out != "" {
			err = writeRendered("--out", o.out, "sweep."+f.extension, whole)
		}
		if err != nil {
			return err
		}
	}
	if o.plots != "" {
		if err := o.plot(t, s); err != nil {
			return err
		}
	}
	if s.Cut() {
		return ended(check.Interrupted)
	}
	return nil
}

// plot writes all plots.
func (o *sweepOutput) plot(t *terminal, s reports.Sweep) error {
	plots := reports.SweepPlots(s)
	if len(plots) == 0 {
		warn(t, "--plots", []string{"cannot plot " + fmt.Sprint(len(s.Params)) + " parameters; vary one or two"})
	}
	return writePlots(o.plots, plots)
}

// writePlots writes pictures into the folder of --plots.
func writePlots(dir string, plots []reports.Plot) error {
	for _, p := range plots {
		for _, kind := range []string{"png", "svg"} {
			err := writeRendered("--plots", dir, p.Name+"."+kind, func(w io.Writer) error { return p.Write(w, kind) })
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// writeRendered writes a whole file in a folder.
func writeRendered(flag, dir, name string, render func(io.Writer) error) error {
	o, err := startOutput(flag, filepath.Join(dir, name))
	if err != nil {
		return err
	}
	defer o.discard()
	if err := render(o.buffer); err != nil {
		return o.wrong(err)
	}
	return o.keep()
}

func sweepForms() []string {
	var names []string
	for _, f := range sweepFormats {
		names = append(names, f.name)
	}
	return names
}
