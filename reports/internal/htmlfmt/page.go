package htmlfmt

import (
	"cmp"
	"embed"
	"io"
	"slices"
	"strings"
	"time"

	"simulate/internal/stable"
	"simulate/internal/textfmt"
)

// ChainLine is a line of a chain: an instant, or what it tells of besides, and what happened.
type ChainLine struct{ When, What string }

//go:embed html
var htmlFiles embed.FS

func File(name string) string {
	text, err := htmlFiles.ReadFile("html/" + name)
	if err != nil {
		panic(err) // it is embedded
	}
	return string(text)
}

// MostChains is of how many rebalances a page tells, each group of the same number.
const MostChains = 1000

// WritePage writes a whole page or nothing.
func WritePage(w io.Writer, file string, page any) error { return WriteTemplate(w, file, file, page) }

type Group struct {
	ID, Verdict      string
	Exists           bool
	Rebalances       string // how many
	Chains           []Chain
	Untold           int // how many of them have no chain
	Stuck            []Stay
	StuckAfter       string
	Times            []textfmt.TimeRow
	Facts, Anomalies textfmt.Facts
}

// Chain is a rebalance and how it came about.
type Chain struct {
	ID, Title, Took, Blocker string
	Length                   time.Duration
	Stuck                    bool
	Lines                    []ChainLine
}

// firstChains is how many rebalances a page lists before it collapses the rest.
const firstChains = 8

// Longest returns the rebalances that a page lists first, and Shorter the rest, each with the longest first.
func (g Group) Longest() []Chain { return g.byLength()[:min(firstChains, len(g.Chains))] }

// Shorter returns the rebalances that Longest leaves out.
func (g Group) Shorter() []Chain { return g.byLength()[min(firstChains, len(g.Chains)):] }

func (g Group) byLength() []Chain {
	chains := slices.Clone(g.Chains)
	stable.Sort(chains, func(a, b Chain) int { return cmp.Compare(b.Length, a.Length) })
	return chains
}

// Stay is a stuck stay.
type Stay struct {
	ID    string
	Lines []string
}

// Flowing returns what is written to a page as one text.
func Flowing(write func(*textfmt.Page)) string {
	var p textfmt.Page
	write(&p)
	return strings.Join(strings.Fields(p.String()), " ")
}
