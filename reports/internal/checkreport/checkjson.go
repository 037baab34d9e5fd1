package checkreport

import (
	"io"
	"strings"

	"simulate/check"
	"simulate/explain"
	"simulate/internal/phrase"
	"simulate/internal/runner"
	"simulate/reports/internal/jsonfmt"
	"simulate/reports/internal/runreport"
)

// CheckSchema is the id of the form that CheckJSON writes; Schema("check") describes it.
const CheckSchema = "simulate.check/1"

// CheckJSON writes what a check came to for programs, in the form of CheckSchema, followed by a line break.
func CheckJSON(w io.Writer, c check.Checked) error {
	return jsonfmt.Encode(w, checkJSON{
		Schema: CheckSchema, Passed: c.Passed, Failed: c.Failed, Interrupted: c.Interrupted,
		Files: jsonfmt.Each(c.Files, newCheckedFileJSON),
	})
}

type checkJSON struct {
	Schema      string            `json:"schema"`
	Passed      int               `json:"passed"`
	Failed      int               `json:"failed"`
	Interrupted int               `json:"interrupted"`
	Files       []checkedFileJSON `json:"files"`
}

type checkedFileJSON struct {
	File         string                   `json:"file"`
	Verdict      string                   `json:"verdict"`
	Sentence     string                   `json:"sentence"`
	Problems     []string                 `json:"problems"`
	Scenario     *string                  `json:"scenario"`
	Seed         *uint64                  `json:"seed"`
	Replay       *string                  `json:"replay"`
	Expectations []checkedExpectationJSON `json:"expectations"`
	Races        []raceJSON               `json:"races"`
	Warnings     []string                 `json:"warnings"`
	ClientModel  string                   `json:"client_model,omitempty"`
	SkipQuiet    bool                     `json:"skip_quiet,omitempty"`
	Changed      []driftJSON              `json:"changed,omitempty"`
	RestsOn      string                   `json:"rests_on,omitempty"`
}

type driftJSON struct {
	Fleet string  `json:"fleet"`
	Key   string  `json:"key"`
	Was   *string `json:"was"`
	Now   *string `json:"now"`
	File  string  `json:"file,omitempty"`
	Line  int     `json:"line,omitempty"`
}

type checkedExpectationJSON struct {
	runreport.ExpectationJSON
	Snapshot    bool             `json:"snapshot"`
	Responsible *responsibleJSON `json:"responsible"`
	Replay      []string         `json:"replay"`
}

type responsibleJSON struct {
	Kind     string          `json:"kind"`
	Group    string          `json:"group"`
	AtMs     jsonfmt.Millis  `json:"at_ms"`
	UntilMs  jsonfmt.Millis  `json:"until_ms"`
	Nth      *int            `json:"nth"`
	Outside  bool            `json:"outside"`
	Member   *string         `json:"member"`
	Sentence string          `json:"sentence"`
	Chain    *chainJSON      `json:"rebalance"`
	Steps    []stepJSON      `json:"steps"`
	Settings []settingOfJSON `json:"settings"`
}

type chainJSON struct {
	Number   int            `json:"number"`
	AtMs     jsonfmt.Millis `json:"at_ms"`
	Reason   string         `json:"reason"`
	Member   *string        `json:"member"`
	Parent   *int           `json:"parent"`
	Sentence string         `json:"sentence"`
	Steps    []stepJSON     `json:"steps"`
}

type stepJSON struct {
	AtMs     jsonfmt.Millis `json:"at_ms"`
	Member   *string        `json:"member"`
	Event    *int32         `json:"event"`
	Source   *string        `json:"source"`
	Sentence string         `json:"sentence"`
}

type settingOfJSON struct {
	Name   string  `json:"name"`
	Member *string `json:"member"`
	Value  *string `json:"value"`
	File   string  `json:"file,omitempty"`
	Line   int     `json:"line,omitempty"`
}

type raceJSON struct {
	That        string `json:"that"`
	Line        *int   `json:"line"`
	ShuffleSeed uint64 `json:"shuffle_seed"`
	Pass        bool   `json:"pass"`
	Got         string `json:"got"`
	Unshuffled  string `json:"unshuffled"`
	Replay      string `json:"replay"`
}

func newCheckedFileJSON(f *check.CheckedFile) checkedFileJSON {
	r := &f.Report
	j := checkedFileJSON{
		File: f.Name, Verdict: string(f.Verdict), Sentence: outcomeWords(f), Problems: fileProblems(f),
		Expectations: jsonfmt.Each(r.Expectations, func(e *runner.Expectation) checkedExpectationJSON { return newCheckedExpectationJSON(f, e) }),
		Races:        jsonfmt.Each(r.Races, func(r *runner.Race) raceJSON { return newRaceJSON(f, r) }),
		ClientModel:  r.Scenario.ClientModel,
		SkipQuiet:    r.Scenario.SkipQuiet,
		Warnings:     jsonfmt.Each(phrase.AllWarnings(r), jsonfmt.Itself),
	}
	for _, d := range fileDrifts(f) {
		j.Changed = append(j.Changed, driftJSON{d.Fleet, d.Key, jsonfmt.Given(d.Was), jsonfmt.Given(d.Now), d.Origin.File, d.Origin.Line})
	}
	if r.Input != nil {
		j.RestsOn = strings.Join(phrase.Unverified(r.Input), " ")
	}
	if f.Problem == "" {
		j.Scenario, j.Seed, j.Replay = &r.Scenario.Name, &r.Scenario.Seed, new(fileReplay(f))
	}
	return j
}

// fileProblems lists why there is no report, line by line.
func fileProblems(f *check.CheckedFile) []string {
	if f.Problem == "" {
		return []string{}
	}
	return strings.Split(f.Problem, "\n")
}

func newCheckedExpectationJSON(f *check.CheckedFile, e *runner.Expectation) checkedExpectationJSON {
	j := checkedExpectationJSON{ExpectationJSON: runreport.NewExpectationJSON(e), Snapshot: e.Snapshot, Replay: []string{}}
	if !e.Pass {
		j.Replay = fileReplays(f, e)
	}
	if r := e.Responsible; r != nil {
		j.Responsible = newResponsibleJSON(r)
	}
	return j
}

func newResponsibleJSON(r *runner.Responsible) *responsibleJSON {
	m := &r.Moment
	j := &responsibleJSON{
		Kind: m.Kind.String(), Group: m.Group, AtMs: jsonfmt.At(m.At), UntilMs: jsonfmt.At(m.Until), Outside: m.Outside, Member: jsonfmt.Given(runreport.MemberOf(m.Who, m.Member)),
		Sentence: joined(responsibleMoment(r)), Steps: stepsJSON(r.Cause.Steps),
		Settings: jsonfmt.Each(r.Cause.Settings, func(s *explain.Setting) settingOfJSON {
			j := settingOfJSON{Name: s.Name, Member: jsonfmt.Given(s.Who), Value: jsonfmt.Given(s.Value)}
			for _, linked := range r.Linked {
				if linked.Name == s.Name && j.File == "" {
					j.File, j.Line = linked.Origin.File, linked.Origin.Line
				}
			}
			return j
		}),
	}
	if m.Nth > 0 {
		j.Nth = &m.Nth
	}
	if c := r.Cause.Chain; c != nil {
		j.Chain = newChainJSON(c)
	}
	return j
}

func newChainJSON(c *explain.Chain) *chainJSON {
	steps := c.Since()
	j := &chainJSON{
		Number: c.Number, AtMs: jsonfmt.At(c.Rebalance.At), Reason: c.Rebalance.Reason.String(),
		Member: jsonfmt.Given(runreport.MemberOf(c.Rebalance.Who, c.Rebalance.Member)), Sentence: phrase.RebalanceWords(&c.Rebalance),
		Steps: stepsJSON(steps[:len(steps)-1]),
	}
	if c.Parent > 0 {
		j.Parent = &c.Parent
	}
	return j
}

// stepsJSON leaves out what the next step says as well.
func stepsJSON(steps []*explain.Step) []stepJSON {
	list := []stepJSON{}
	for _, s := range steps {
		words := runreport.StepWords(s)
		if words == "" {
			continue
		}
		j := stepJSON{AtMs: jsonfmt.At(s.At), Member: jsonfmt.Given(runreport.MemberOf(s.Who, s.Member)), Sentence: words}
		if s.Event > 0 {
			j.Event = &s.Event
		}
		j.Source = jsonfmt.Given(s.Source)
		list = append(list, j)
	}
	return list
}

func newRaceJSON(f *check.CheckedFile, r *runner.Race) raceJSON {
	j := raceJSON{
		That: r.That, ShuffleSeed: r.ShuffleSeed, Pass: r.Pass, Got: r.Got, Unshuffled: r.Unshuffled, Replay: fileReplayRace(f, r),
	}
	if r.Line > 0 {
		j.Line = &r.Line
	}
	return j
}

// joined writes lines as one sentence.
func joined(list []told) string {
	var words []string
	for _, t := range list {
		words = append(words, t.String())
	}
	return strings.Join(words, "; ")
}
