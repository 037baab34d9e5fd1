package pages

import (
	"encoding/json"
	"strings"

	"simulate/internal/textfmt"
	"simulate/reports/internal/analysisreport"
)

// AnalysisView returns the summaries of all groups as the playground's JSON, and the full report as text. Unlike
// AnalysisHTML it executes no template, which would keep the linker from removing unused methods.
func AnalysisView(a Analysis) (summaries json.RawMessage, report string, err error) {
	found := diagnosed(a)
	var text strings.Builder
	if err := analysisreport.AnalysisText(&text, found, textfmt.TextOptions{All: true}); err != nil {
		return nil, "", err
	}
	summaries, err = analysisreport.Summaries(found)
	return summaries, text.String(), err
}
