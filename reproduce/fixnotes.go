package reproduce

import (
	"slices"
	"strings"

	"simulate/incident"
	"simulate/internal/answer"
	"simulate/internal/faultdetail"
	"simulate/internal/remedy"
	"simulate/internal/runner"
	fixtrial "simulate/internal/trial"
	"simulate/sim/scenario"
)

// sizedBy has the timeouts from which the value of a fix is derived.
var sizedBy = map[answer.FixID][]string{
	answer.RaiseSession: {sessionTimeout, groupSession}, answer.LowerSession: {sessionTimeout, groupSession},
	answer.RaisePoll: {maxPollInterval, rebalanceTimeout}, answer.ShortenBatches: {maxPollInterval, rebalanceTimeout},
	answer.FewerRecords: {maxPollInterval, remedy.RecordsKey},
}

func (f *Fix) describe(s subject, r *fixtrial.Result, changes []scenario.Change) {
	syntax, first := r.Scenario.Fleets[0], s.draft.fleets[0]
	if first.client.origin == assumed && !first.profile().OnJava() {
		syntax.Plan.Client = "librdkafka" // which uses Kafka's names without Java's classes
	}
	_, f.Config, _ = remedy.Snippet(&syntax, changes)
	mixed := slices.ContainsFunc(s.draft.fleets, func(o *fleet) bool { return o.profile().OnJava() != first.profile().OnJava() })
	if mixed {
		f.Config = configByLibrary(r.Scenario, changes)
	}
	command, _ := remedy.GroupCommand(r.Scenario, s.Group.Name, changes)
	for _, line := range command { // the report indents them, and a wrapped line would break the command
		line = strings.Replace(line, " --entity-type", " \\\n  --entity-type", 1)
		line = strings.Replace(line, " --add-config \\", " \\\n  --add-config \\", 1)
		f.Config = append(f.Config, strings.Split(line, "\n")...)
	}
	if first.client.origin == assumed && r.ID == answer.Cooperative {
		r.Rollout = []string{"The rollout depends on the client: two rolling restarts in Java, a full stop in librdkafka."}
	} else if r.ID == answer.Cooperative && first.profile().OnJava() && first.assignorUnknown() && !mixed {
		r.Rollout = []string{"One rolling restart if the consumers list cooperative-sticky, as by default since 3.0; otherwise two."}
	}
	f.ID, f.Guess = string(r.ID), first.guessFor(r.ID)
	if r.ID == answer.LowerSession && s.draft.story.provesLongSession() {
		f.Guess = ""
	}
	if r.ID == answer.Cooperative && len(r.Rollout) > 0 { // the wrong rollout stops the group, so every report has that step
		r.Rollout[0] = strings.TrimSpace(s.draft.cooperativePremise() + " " + r.Rollout[0])
		f.Notes, r.Rollout = r.Rollout[:1], r.Rollout[1:]
	}
	f.Notes = union(f.Notes, slices.Concat(f.premises(s, r), measuredNotes(r), r.Rollout, s.advice(r))...)
}

// configByLibrary returns the changes in the syntax of each library that they affect.
func configByLibrary(s *scenario.Scenario, changes []scenario.Change) (config []string) {
	for i := range s.Fleets {
		heading := "# " + remedy.Profile(&s.Fleets[i]).Name
		if _, lines, _ := remedy.Snippet(&s.Fleets[i], changes); len(lines) > 0 && !slices.Contains(config, heading) {
			config = append(append(config, heading), lines...)
		}
	}
	return config
}

// provesLongSession reports whether a silent static member would have had to outlast a long join phase. One that returned
// may have been sending heartbeats.
func (s *story) provesLongSession() bool {
	absent := func(f incident.Fault) bool {
		mayHaveHung := f.Symptom == incident.SymptomReplaced && slices.Contains(f.Kinds, incident.FaultSlow)
		return f.Detail == faultdetail.Absent && !mayHaveHung
	}
	return slices.ContainsFunc(s.faults, absent) && s.longestWait() > answer.HangingPause
}

func (f *fleet) assignorUnknown() bool {
	origin := f.setting(assignorList).origin
	return origin != observed && origin != given
}

// noteList collects the notes that apply.
type noteList []string

func (n *noteList) add(applies bool, text string) {
	if applies {
		*n = append(*n, text)
	}
}

// premises returns what a fix rests on that the logs do not show. The report puts that before its other notes.
func (f *Fix) premises(s subject, r *fixtrial.Result) (notes noteList) {
	// The report then leaves out the cost that quotes a value.
	notes.add(r.ID == answer.LowerSession && f.Guess != "", "Measure your longest pause first: a shorter timeout can evict healthy consumers.")
	restartsStatic := s.Scenario.Fleets[0].Static && s.draft.choices.kind == incident.FaultRestart
	notes.add(r.ID == answer.LowerSession && restartsStatic, "More restarts then move partitions, which is costly with local state.")
	notes.add(r.ID == answer.RaiseSession && f.Guess != "" && r.Effect == answer.Helps, "A crash then takes that long to detect.")
	if r.Effect == answer.NoMargin {
		notes = append(notes, r.Notes...)
	}
	stateAssumed := s.draft.fleets[0].streams() && s.draft.fleets[0].setting("restore-time").origin != given
	notes.add(r.ID == answer.Dynamic && stateAssumed, "Only for tasks without state; otherwise test with --set restore-time.")
	movesTasks := r.ID == answer.LeaveOnClose && s.draft.fleets[0].streams()
	// A short report has room for one note, and needs both conditions.
	notes.add(movesTasks, answer.NeedsVolume+", or this change can add downtime. It cannot help after an OOM kill.")
	mayBeKilled := r.ID == answer.Dynamic && s.draft.choices.kind == incident.FaultRestart && !s.Scenario.UsesConsumerProtocol()
	notes.add(r.ID == answer.LeaveOnClose && !movesTasks || mayBeKilled, "This cannot help after an OOM kill, so check the exit code first.")
	mayBeStreams := s.draft.fleets[0].client.origin == assumed && !s.Scenario.UsesConsumerProtocol()
	notes.add(r.ID == answer.Dynamic && mayBeStreams, "Kafka Streams must also leave the group on close, if the application uses it.")
	longSession := remedy.KeptSession(&s.Scenario.Fleets[0], &r.Scenario.Fleets[0])
	notes.add(longSession != "", longSession)
	notes.add(f.minor, "This addresses another fault than the first cause.")
	notes.add(r.ID == answer.Static && s.draft.fleets[0].setting(sessionTimeout).origin == assumed,
		"It needs stable pod names, which a Deployment lacks, and a session timeout of at least "+
			remedy.Span(r.Scenario.Fleets[0].Plan.Config.SessionTimeout)+"; keep yours if it is longer.")
	return notes
}

// cooperativePremise returns what the test of a cooperative assignor assumed, or "".
func (d *draft) cooperativePremise() (text string) {
	if f := d.fleets[0]; f.assignorUnknown() && f.setting(assignorList).origin != derived {
		text = "Skip this if the group is cooperative already. "
	}
	if d.choices.batch == 0 && d.has(func(a act) bool { return a.do == scenario.Stall }) {
		text += "Tested without load. It can harm a group with long batches: add your load and test again."
	}
	return strings.TrimSpace(text)
}

// measuredNotes returns the costs of a fix, and the results of its runs that the table does not show.
func measuredNotes(r *fixtrial.Result) []string {
	switch r.Effect {
	case answer.TradeOff:
		return union(slices.Clone(r.Costs), r.Notes...)
	case answer.Helps:
		return union(slices.Clone(r.Notes), r.Costs...)
	}
	return r.Costs
}

// advice returns what to check or do beside a fix.
func (s subject) advice(r *fixtrial.Result) (notes noteList) {
	d, worst := s.draft, s.draft.story.ranked
	brokersCameFirst := len(worst) > 0 && slices.Contains(worst[0][0].Kinds, incident.FaultCoordinator)
	callbackSeen := slices.ContainsFunc(d.story.faults, func(f incident.Fault) bool { return f.Callback })
	notes.add(r.Kind == runner.SparesMember && d.has(func(a act) bool { return a.guessed }), "The fault's length is assumed: measure it first.")
	notes.add(r.ID == answer.ShortenCallback && !callbackSeen,
		"The logs do not show where the time went. A slow batch also delays the callback, so check both.")
	notes.add(brokersCameFirst && d.has(func(a act) bool { return a.do == scenario.BrokerRestart }),
		"No consumer setting restores consumption while brokers are down.")
	notes.add(d.fleets[0].client.origin == assumed && (r.ID == answer.Static || r.ID == answer.Cooperative),
		"Check that your client library has this option.")
	if r.ID == answer.ShortenBatches && len(s.faults) > 0 {
		ways := answer.Describe(s.faults[0].Client(), answer.FewerRecords)
		notes.add(len(ways) == 0 && d.choices.batch == 0, "This helps only"+answer.IfBusy+".")
		for _, how := range ways {
			if d.choices.batch == 0 {
				how.Change += answer.IfBusy
			}
			notes = append(notes, how.Change+".")
		}
	}
	return notes
}

// guessFor returns the assumed setting from which the value of a fix is derived, or "".
func (f *fleet) guessFor(id answer.FixID) (guess string) {
	keys := sizedBy[id]
	if id == answer.ShortenBatches && f.profile().HandlerSilent {
		keys = []string{sessionTimeout}
	}
	for _, v := range f.settings {
		if v.origin == assumed && slices.Contains(keys, v.key) {
			if guess = v.key + "=" + v.value; strings.HasSuffix(v.key, ".ms") {
				guess = v.key + "=" + remedy.Span(v.duration())
			}
		}
	}
	return guess
}
