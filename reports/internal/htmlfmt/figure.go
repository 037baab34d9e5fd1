package htmlfmt

import (
	"encoding/json"
	"strconv"
	"strings"

	"simulate/internal/picture"
)

// Figures collects the pictures of a page.
type Figures struct {
	pictures []picture.Picture
	count    int
}

// Figure is the place of one or more stacked pictures on a page.
type Figure struct {
	Indexes string // in the page's data
	Static  *Sheet // for readers without JavaScript; nil after the first few figures
}

const maxStatic = 8

// Add returns a figure that stacks pictures on one axis.
func (f *Figures) Add(pictures ...picture.Picture) *Figure {
	var indexes []string
	for _, p := range pictures {
		indexes, f.pictures = append(indexes, strconv.Itoa(len(f.pictures))), append(f.pictures, p)
	}
	figure := &Figure{Indexes: strings.Join(indexes, " ")}
	if f.count++; f.count <= maxStatic {
		const letterWidth = 6.2 // the reader's font is unknown
		figure.Static = Lay(pictures, func(text string, _ bool) float64 { return letterWidth * float64(len([]rune(text))) })
	}
	return figure
}

// Data returns the pictures for the page's script.
func (f *Figures) Data() (json.RawMessage, error) { return picture.Encode(f.pictures) }

// LinkChains connects the rebalances of a picture with their stories. A story's ID ends with its rebalance's number.
func LinkChains(chains []Chain, p *picture.Picture) {
	byNumber := map[string]*Chain{}
	for i := range chains {
		byNumber[chains[i].ID[strings.LastIndexByte(chains[i].ID, '-')+1:]] = &chains[i]
	}
	for i := range p.Rebalances {
		r := &p.Rebalances[i]
		if c := byNumber[strconv.Itoa(r.Number)]; c != nil {
			r.Story, c.Blocker, c.Stuck = c.ID, r.Blocker, r.Stuck
		}
	}
}
