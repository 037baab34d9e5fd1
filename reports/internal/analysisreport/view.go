package analysisreport

import (
	"encoding/json"
	"slices"
	"strings"

	"simulate/internal/textfmt"
)

// groupView is the opening of a group's report, for a page that lays it out itself.
type groupView struct {
	Name     string      `json:"name"`  // as logged
	Label    string      `json:"label"` // safe to print
	Level    string      `json:"level"`
	Headline string      `json:"headline"`
	Facts    [][2]string `json:"facts"`
	Tables   []tableView `json:"tables"`
}

type tableView struct {
	Head []string   `json:"head"`
	Rows [][]string `json:"rows"`
}

// Summaries returns the verdict, cause, evidence and fixes of each group as a JSON array, the worst group first.
func Summaries(a Analysis) (json.RawMessage, error) {
	views := []groupView{}
	for _, g := range a.urgent() {
		s := a.summary(g)
		v := groupView{Name: g.Name, Label: textfmt.Clean(g.Name), Level: s.Class(), Headline: s.Label + ": " + s.Headline}
		v.Facts = append(v.Facts, [2]string{"Cause", s.Cause})
		for _, line := range s.Evidence[:min(len(s.Evidence), 2)] {
			v.Facts = append(v.Facts, [2]string{"Evidence", excerpt(a.placeAndPod(line), spoken(a.Quotes[line]))})
		}
		v.Facts = append(v.Facts, [2]string{"Also", strings.Join(s.Also, " ")}, [2]string{"Collect", s.Collect})
		for _, caution := range a.cautions() {
			v.Facts = append(v.Facts, [2]string{"Warning", caution})
		}
		for _, t := range slices.DeleteFunc([]textfmt.Table{s.Candidates, s.Fixes}, func(t textfmt.Table) bool { return len(t.Rows) == 0 }) {
			v.Tables = append(v.Tables, tableView{t.Head, t.Rows})
		}
		views = append(views, v)
	}
	return json.Marshal(views)
}
