package tuning

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"math"
	"runtime"
	"slices"

	"simulate/sim/assignors"
	"simulate/sim/consumers"
	"simulate/sim/offsetslog"
	"simulate/sim/scenario"
)

// modelVersion keeps runs of builds that simulate differently apart. When a correction changes the results of existing
// scenarios, return a higher number for those. Stored runs of all other scenarios stay valid, and so do those that
// give the same results when repeated.
func modelVersion(cells []*Cell) (version int) {
	disconnects := func(e scenario.Event) bool {
		return e.Do == scenario.BrokerRestart || e.Do == scenario.Drop || e.Do == scenario.Reset || e.Do == scenario.Delay
	}
	pauses := func(e scenario.Event) bool { return e.Do == scenario.Pause || e.Do == scenario.FreezeInAssign }
	for _, c := range cells {
		s := c.Loaded.Scenario
		pausesLibrdkafka := slices.ContainsFunc(s.Fleets, func(f scenario.Fleet) bool {
			return f.Plan.Client == "librdkafka" && (len(f.Pauses) > 0 || slices.ContainsFunc(s.Events, pauses))
		})
		switch {
		case correctedInModel5(s):
			return 5
		case correctedInModel4(s):
			version = 4
		case s.SkipsQuiet() || s.UsesConsumerProtocol() || pausesLibrdkafka:
			version = max(version, 3)
		case s.HasRecords() && slices.ContainsFunc(s.Events, disconnects):
			version = max(version, 2)
		case slices.ContainsFunc(s.Fleets, func(f scenario.Fleet) bool { return f.Pod != nil || f.Plan.Framework() != "" }):
			version = max(version, 1)
		}
	}
	return version
}

// correctedInModel5 reports whether records take varying times in librdkafka, or any time in sarama.
func correctedInModel5(s *scenario.Scenario) bool {
	corrected := func(p *consumers.Plan) bool {
		if p == nil || !s.HasRecords() {
			return false
		}
		varies := !p.PerRecord.IsConstant() || !p.Processing.IsConstant()
		return p.Client == "librdkafka" && varies || p.Client == "sarama" && (varies || p.PerRecord.A > 0)
	}
	return slices.ContainsFunc(s.Events, func(e scenario.Event) bool { return corrected(e.Plan) }) ||
		slices.ContainsFunc(s.Fleets, func(f scenario.Fleet) bool { return corrected(&f.Plan) })
}

// correctedInModel4 reports whether a scenario may use something that model 4 simulates differently.
func correctedInModel4(s *scenario.Scenario) bool {
	neverCommitted := func(p *consumers.Plan) bool {
		clients := []string{"franz-go", "sarama", "kafkajs", "kafka-python", "aiokafka"}
		return p != nil && !p.Config.AutoCommit && s.HasRecords() && slices.Contains(clients, p.Client)
	}
	rejoinsInTwoPolls := func(p *consumers.Plan) bool {
		return p != nil && p.Config.AutoCommit && s.HasRecords() && assignors.Cooperative(p.Config.Assignors) &&
			slices.Contains([]string{"java", "java-3.9", "spring"}, p.Client)
	}
	namesThread := func(who scenario.Selector) bool {
		_, thread := scenario.SplitThread(who.Name)
		return thread > 1
	}
	event := func(e scenario.Event) bool {
		onThread := e.Do.AffectsProcess() && slices.ContainsFunc(e.Who, namesThread)
		return e.Do == scenario.SlowAssign || onThread || neverCommitted(e.Plan) || rejoinsInTwoPolls(e.Plan)
	}
	fleet := func(f scenario.Fleet) bool {
		jitteredStart := f.StartAt > 0 && len(s.Events) > 0 && s.Jitter != nil && *s.Jitter > 0
		return jitteredStart || neverCommitted(&f.Plan) || rejoinsInTwoPolls(&f.Plan) ||
			f.TasksOf != "" && !f.Plan.Config.AutoCommit && s.HasRecords()
	}
	return slices.ContainsFunc(s.Events, event) || slices.ContainsFunc(s.Fleets, fleet)
}

// upgraded returns the header with at least the given model version.
func (h Head) upgraded(model int) *Head {
	h.Model = max(h.Model, model)
	return &h
}

// inputsDigest hashes the parts of each cell's scenario that decide its results.
func inputsDigest(cells []*Cell) string {
	hash := sha256.New()
	logs := map[string]bool{}
	for _, c := range cells {
		s := *c.Loaded.Scenario
		if !logs[s.OffsetsLog] {
			logs[s.OffsetsLog] = true
			log := offsetslog.NewWriter(hash, offsetslog.Header{})
			for _, entry := range s.Log {
				log.Write(entry)
			}
		}
		s.Name, s.Description, s.OffsetsLog, s.Replications = "", "", "", 0
		s.Expectations, s.Sweep, s.Tune = nil, nil, nil
		s.BrokerPreset, s.Fleets, s.Events = "", slices.Clone(s.Fleets), slices.Clone(s.Events)
		for i := range s.Fleets {
			s.Fleets[i].Assumed, s.Fleets[i].FetchMaxWait = nil, 0
		}
		for i := range s.Events {
			s.Events[i].Assumed, s.Events[i].PerDay = nil, 0
		}
		hash.Write([]byte(s.TOML()))
	}
	return hex.EncodeToString(hash.Sum(nil))
}

// differentScenario completes "its runs used ...".
const differentScenario = "a different scenario"

// differs completes "its runs used ..." if the runs of found are not comparable
// with those of h. Otherwise it returns "".
func (h *Head) differs(found *Head) string {
	mine, theirs := &h.Plan, &found.Plan
	switch {
	case found.Model != h.Model:
		return fmt.Sprintf("simulation model %d, not %d (written by %q)", found.Model, h.Model, found.Program)
	case !slices.EqualFunc(theirs.Points, mine.Points, slices.Equal[Point]), !slices.Equal(theirs.Params, mine.Params):
		return "different parameters"
	case !slices.Equal(theirs.Metrics, mine.Metrics):
		return "different metrics"
	case theirs.Seed != mine.Seed:
		return fmt.Sprintf("seed %d, not %d", theirs.Seed, mine.Seed)
	case theirs.UntilCI != mine.UntilCI:
		return "a different --until-ci"
	case theirs.Duration != mine.Duration,
		found.InputsDigest != "" && h.InputsDigest != "" && found.InputsDigest != h.InputsDigest:
		return differentScenario
	}
	return ""
}

// confirms reports whether the runs taken from a file without an InputsDigest
// belong to this sweep. The older digests also cover descriptions, which builds
// reword in the built-in scenarios. If they differ, only repeating the runs tells.
func (s *Sweep) confirms(found *Head) bool {
	if s.study == nil {
		return found.CellsDigest == s.CellsDigest
	}
	_, digest := s.study.digests(&found.Plan, s.cells)
	return digest == found.CellsDigest || s.repeats()
}

// repeats runs every stored run again, and stops at the first different result.
func (s *Sweep) repeats() bool {
	var jobs []Job
	var stored []Values
	for cell, runs := range s.runs {
		for r, v := range runs {
			if v != nil {
				jobs, stored = append(jobs, Job{s.cells[cell], r}), append(stored, v)
			}
		}
	}
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	same := func(a, b float64) bool { return a == b || math.IsNaN(a) && math.IsNaN(b) }
	err := s.study.Evaluate(ctx, jobs, runtime.GOMAXPROCS(0), func(i int, v Values) {
		if !slices.EqualFunc(v, stored[i], same) {
			stop()
		}
	})
	return err == nil && ctx.Err() == nil
}
