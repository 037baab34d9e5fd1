package reproduce

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/answer"
	"simulate/internal/remedy"
	"simulate/internal/stable"
	"simulate/sim/consumers"
	"simulate/sim/scenario"
	"simulate/starter"
)

// pollTimeoutAssumed lets an application stall soon after it is told to.
const pollTimeoutAssumed = 100 * time.Millisecond

// usualPartitions are those of each topic, unless others fit better.
const usualPartitions = 12

// loggedSize returns how many partitions the client logs prove, and the most members in one generation.
func (s *story) loggedSize() (partitions, members int) {
	for _, c := range s.clients {
		partitions = max(partitions, min(c.partitions, starter.MostPartitions))
	}
	for i := range s.events {
		members = max(members, int(s.events[i].Members))
	}
	return partitions, members
}

func (d *draft) partitions() int {
	count, _ := d.partitionCount()
	return count
}

// partitionCount returns the partitions of each topic, and whether no log line bounds their number.
func (d *draft) partitionCount() (count int, guessed bool) {
	if d.story.subscribed > 0 {
		return min(d.story.subscribed, starter.MostPartitions), false
	}
	logged, members := d.story.loggedSize()
	if s := d.story; s.partitions > 0 {
		return cmp.Or(d.choices.partitions, min(s.partitions, starter.MostPartitions)), false
	} else if s.consumer {
		members = len(s.processes)
	}
	members = max(members, d.choices.givenMembers)
	if logged == 0 { // some libraries log only how many partitions they get
		for _, c := range d.story.clients {
			if c.assigned > 0 && since(d.story.clients[0].assignedAt, c.assignedAt).Abs() < Within {
				logged = min(logged+c.assigned, starter.MostPartitions)
			}
		}
	}
	count = logged
	if logged == 0 || len(d.story.clients) < max(members, 2) { // other members may hold higher partitions
		count = max(logged, usualPartitions, members)
	}
	return cmp.Or(d.choices.partitions, count), count > logged
}

// group returns what the group is called in the scenario: by its own name, if expectations can say that.
func (d *draft) group() string {
	if scenario.LegalGroup(d.story.group) && !strings.ContainsAny(d.story.group, "<>=!") { // these would read as operators
		return d.story.group
	}
	return starter.FleetName(cmp.Or(d.story.group, "consumers"))
}

func memberName(fleet string, n int) string { return fleet + "-" + strconv.Itoa(n) }

// quoted writes a text as a string of TOML.
func quoted(text string) string { return scenario.Literal(strings.ToValidUTF8(text, "?")) }

// plain makes what logs say safe in a comment: what is not printable becomes U+FFFD, and the middle of a long text goes.
func plain(text string) string {
	text = strings.Map(func(c rune) rune {
		if unicode.IsPrint(c) {
			return c
		}
		return unicode.ReplacementChar
	}, text)
	if all := []rune(text); len(all) > longestNote {
		return string(all[:longestNote/2]) + "…" + string(all[len(all)-longestNote/2:])
	}
	return text
}

const longestNote = 200

func quotedList(all []string) string {
	var list []string
	for _, s := range all {
		list = append(list, quoted(s))
	}
	return "[" + strings.Join(list, ", ") + "]"
}

// span writes a duration, to the millisecond.
func span(d time.Duration) string { return quoted(max(d, 0).Round(time.Millisecond).String()) }

// text writes the scenario.
func (d *draft) text() []byte {
	var b strings.Builder
	line := func(format string, args ...any) { fmt.Fprintf(&b, format+"\n", args...) }
	line("name     = %s", quoted(cmp.Or(d.story.group, d.group())+", reproduced"))
	line("duration = %s", span(d.warmUp+d.duration))
	if d.choices.seed > 0 {
		line("seed     = %d", d.choices.seed)
	}
	if len(d.broker) > 0 {
		line("\n[broker]")
		writeSettings(&b, d.broker)
	}
	if load := d.story.loadTime(); load > 0 {
		line("\n[brokers]\ncount = %d\nload  = %s  # %s", max(1, d.brokers), span(load), d.story.loadOrigin())
	} else if d.brokers > 1 {
		line("\n[brokers]\ncount = %d", d.brokers)
	}
	for n := range d.topics {
		line("\n[[topic]]\nname       = %s\npartitions = %d", quoted(fmt.Sprintf("topic-%d", n+1)), d.partitions())
		if d.choices.batch > 0 {
			line("backlog    = %d  # assumed: the consumers never catch up", answer.EndlessBacklog)
		}
	}
	for _, f := range d.fleets {
		d.writeFleet(&b, f)
	}
	for _, a := range d.events() {
		d.writeAct(&b, a)
	}
	return []byte(b.String())
}

func writeSettings(b *strings.Builder, settings []setting) {
	for _, s := range settings {
		fmt.Fprintf(b, "%s = %s  # %s: %s\n", s.key, s.value, s.origin, plain(s.why))
	}
}

// first returns the start of the first member of a fleet, which is no event; -1 when there is none.
func (d *draft) first(f *fleet) int {
	who := memberName(f.name, 1)
	return slices.IndexFunc(d.acts, func(a act) bool { return a.do == scenario.Start && a.who == who })
}

// throws reports whether poll() of a member throws because of a wrong topic.
func (d *draft) throws() bool {
	return slices.ContainsFunc(d.story.events, func(e logs.Event) bool { return strings.Contains(e.ClientReason, "InvalidTopicException") })
}

// guessesOf lists the assumed keys of a fleet that later commands should not rely on. A timeout is among them if the
// length of a scripted fault follows from it.
func (d *draft) guessesOf(f *fleet) (keys []string) {
	if !d.final { // the search writes many drafts, and reads none of this
		return nil
	}
	if f.client.origin == assumed {
		keys = append(keys, "client")
	}
	silences := func(a act) bool {
		return a.do == scenario.Pause || a.do == scenario.Drop || a.do == scenario.Kill || a.fault == incident.FaultCrash
	}
	if f.setting(sessionTimeout).origin == assumed && slices.ContainsFunc(d.acts, silences) {
		keys = append(keys, "config."+sessionTimeout)
	}
	overruns := func(a act) bool { return a.do == scenario.Stall && a.lasts >= f.patience() }
	if f.setting(maxPollInterval).origin == assumed && (slices.ContainsFunc(d.acts, overruns) || d.choices.batch > 0) {
		keys = append(keys, "config."+maxPollInterval)
	}
	if f.setting(remedy.RecordsKey).origin == assumed && d.choices.batch > 0 {
		keys = append(keys, "config."+remedy.RecordsKey)
	}
	return keys
}

func (d *draft) writeFleet(b *strings.Builder, f *fleet) {
	line := func(format string, args ...any) { fmt.Fprintf(b, format+"\n", args...) }
	line("\n[[fleet]]\nname   = %s\ngroup  = %s\ntopics = [\"topic-1\"]\ncount  = %d", quoted(f.name), quoted(d.group()), len(f.members))
	line("client = %s  # %s: %s", quoted(f.client.value), f.client.origin, f.client.why)
	if guesses := d.guessesOf(f); guesses != nil {
		if slices.ContainsFunc(guesses, func(key string) bool { return key != "client" }) {
			line("# The events are fitted to the assumed settings. If yours differ, run reproduce again with --set.")
		}
		line("assumed = %s", quotedList(guesses))
	}
	profile, _ := consumers.FindProfile(f.client.value)
	if profile.PollTimeout > pollTimeoutAssumed && !slices.Contains(profile.Inert, "poll-timeout") {
		line("poll-timeout = %s  # assumed: logs do not show it", span(pollTimeoutAssumed))
	}
	if d.throws() && !slices.Contains(profile.Inert, "poll-again") {
		line("poll-again = \"1s\"  # assumed: the application polls again after an exception")
	}
	if callback := d.revokeCallback(f); callback > 0 {
		line("on-revoke = %s  # assumed: %s", span(callback), whyRevokeCallback)
	}
	if d.choices.batch > 0 {
		d.writeBatches(b, f)
	}
	if f.static {
		line("static = true")
	}
	end := d.warmUp + d.duration
	at := end
	if i := d.first(f); i >= 0 {
		at = min(d.warmUp+d.acts[i].at, end)
	}
	if len(f.members) == 1 {
		line("start  = { at = %s }", span(at))
	} else if f.every > 0 {
		line("start  = { at = %s, every = %s }", span(at), span(f.every))
	} else {
		line("start  = { at = %s, every = \"1000h\" }  # events start the other members", span(at))
	}
	if f.pod != "" {
		line("pod    = %s", f.pod)
	}
	if !d.story.sketch {
		line("[fleet.member-ids]")
	}
	for n, p := range f.members {
		if ids := p.memberIDs(n); len(ids) > 0 {
			line("%s = %s", quoted(memberName(f.name, n+1)), quotedList(ids))
		}
	}
	line("[fleet.config]")
	writeSettings(b, f.settings)
}

// memberIDs are the ids of a process in order: as they were logged, and something else where one was not. Nothing is pinned
// for a process of which no id is known.
func (p *process) memberIDs(n int) []string {
	var ids []string
	for k, l := range p.lives {
		id := string(l.id)
		if id == "" && l.instance != "" {
			id = fmt.Sprintf("%s-00000000-0000-0000-%04d-%012d", l.instance, n, k)
		}
		if id != "" {
			ids = union(ids, id)
		}
	}
	return ids
}

// events are the acts in the order of time, without the starts that fleets say, and what comes after the end.
func (d *draft) events() []act {
	var all []act
	for i, a := range d.acts {
		if a.at < d.duration && !slices.ContainsFunc(d.fleets, func(f *fleet) bool { return d.first(f) == i }) {
			all = append(all, a)
		}
	}
	stable.Sort(all, func(a, b act) int { return int(a.at - b.at) })
	return all
}

func (d *draft) writeAct(b *strings.Builder, a act) {
	line := func(format string, args ...any) { fmt.Fprintf(b, format+"\n", args...) }
	line("")
	if a.guessed {
		a.note += unknownLength
	}
	if a.note != "" {
		comment(b, plain(a.note))
	}
	line("[[event]]\nat  = %s\ndo  = %s", span(d.warmUp+a.at), quoted(string(a.do)))
	if len(d.fleets) == 1 && len(d.fleets[0].members) == len(a.group) {
		line("who = %s", quoted(d.fleets[0].name))
	} else if a.group != nil {
		line("who = %s", quotedList(a.group))
	} else if a.who != "" {
		line("who = %s%s", quoted(a.who), d.loggedAs(a.who))
	}
	if a.lasts != 0 {
		key := "for"
		if a.do == scenario.BrokerRestart || a.do == scenario.Restart || a.do == scenario.RollingRestart {
			key = "down"
		}
		value := span(max(a.lasts, time.Millisecond))
		if a.lengths != nil {
			value = fmt.Sprintf("{ min = %s, max = %s }", span(slices.Min(a.lengths)), value)
		}
		line("%s = %s", key, value)
	}
	for _, p := range a.keys {
		line("%s = %s", p.key, p.value)
	}
	if a.cause != "" && a.who != "" && d.final { // the table of fixes also shows those that suppose another cause
		line("cause = %s", quoted(a.cause))
	}
	var guesses []string
	// A run with assumed settings does not rule the other kinds out. A graceful stop needs no fix that could mislead.
	open := a.undecided && d.final && a.fault != d.confirmed && a.fault != incident.FaultDeployment
	if open || a.fault != "" && a.fault == d.undecided {
		guesses = append(guesses, "do")
	}
	if a.unnamed && a.who != "" && d.final {
		guesses = append(guesses, "who")
	}
	if guesses != nil {
		line("assumed = %s", quotedList(guesses))
	}
}
