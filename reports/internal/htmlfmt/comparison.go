package htmlfmt

import (
	"io"
	"slices"

	"simulate/internal/picture"
	"simulate/internal/textfmt"
)

// Comparison is a page that stacks two pictures of each group under a verdict.
type Comparison struct {
	Name                   string
	Level, Label, Headline string // of the verdict; the level is "good", "bad" or ""
	Table                  textfmt.Table
	Details                string // the text report
	Stacks                 []*Figure

	Figures
}

// Stack adds pictures on one axis. It skips those of a group that never existed.
func (c *Comparison) Stack(pictures ...picture.Picture) {
	pictures = slices.DeleteFunc(pictures, func(p picture.Picture) bool { return len(p.State.Segments) == 0 })
	if len(pictures) > 0 {
		c.Stacks = append(c.Stacks, c.Add(pictures...))
	}
}

// Write writes the page.
func (c *Comparison) Write(w io.Writer) error { return WritePage(w, "comparison.gohtml", c) }
