package clienttest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"simulate/sim/assignors"
	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/random"
	"simulate/sim/records"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// Script is the world around one process in a transcript: it carries out what the process wants, plays the
// broker, and writes down what happens. Messages take no time.
type Script struct {
	t        *testing.T
	Instance string // with which a process is started
	Process  core.Process
	At       clock.Time
	Out      strings.Builder
	printed  int // how many effects of the running step are written down

	OnEvent  func(trace.Event)
	OnWait   func(core.WaitKind)
	OnAnswer func(api wire.API, err wire.Err, answer func()) // carries out an answer command
	OnLost   func(OpenRequest, string)                       // an open request is lost by a "disconnect" or its "time-out"
	waiting  core.WaitKind                                   // the one that was written down last

	Records *records.Group // what topics hold for the next process, nil for none

	Frozen  bool // the process is paused: nothing steps it
	accepts acceptance
	manual  [wire.NumAPIs]bool
	Open    []OpenRequest // sent and not answered
}

// acceptance is what becomes of connections that the process opens.
type acceptance uint8

const (
	accept acceptance = iota
	refuse
	ignore
)

type OpenRequest struct {
	conn    core.Conn
	Request wire.Request
	sent    clock.Time
}

func NewScript(t *testing.T) *Script {
	s := &Script{t: t, waiting: core.WaitExited}
	s.OnEvent, s.OnWait = func(trace.Event) {}, func(core.WaitKind) {}
	s.OnAnswer = func(_ wire.API, _ wire.Err, answer func()) { answer() }
	s.OnLost = func(OpenRequest, string) {}
	s.manual[wire.JoinGroup], s.manual[wire.SyncGroup] = true, true
	return s
}

// Start begins another process, at instant 0.
func (s *Script) Start(plan core.Plan) {
	s.Process, s.At, s.Open, s.waiting = nil, 0, nil, core.WaitExited
	s.Process = core.Start(s.At, core.Identity{Name: "c", Instance: s.Instance}, &plan, core.Env{
		Sink:    s,
		Topics:  map[string]assignors.Topic{"t": {Partitions: 4}, "u": {Partitions: 1}},
		Backoff: random.Seed(1).Stream("c", "backoff"),
		Work:    random.Seed(1).Stream("c", "work"),
		Listen:  random.Seed(1).Stream("c", "listen"),
		Records: s.Records,
	})
	s.Step()
}

// Record writes an event down, behind the effects that came before it.
func (s *Script) Record(e trace.Event) {
	s.OnEvent(e)
	if s.Process != nil {
		s.printEffects(core.ClientOf(s.Process).Out)
	}
	s.printEvent(e)
}

// Advance steps the process at every instant at which it wants to be stepped. Frozen, it is not.
func (s *Script) Advance(to clock.Time) {
	for !s.Frozen && s.Process != nil && s.Process.Wake() <= to {
		s.At = max(s.At, s.Process.Wake())
		s.Step()
	}
	s.At = max(s.At, to)
}

// Step lets the process go on until it waits and nothing is left to be answered by itself.
func (s *Script) Step() {
	for !s.Frozen {
		s.printed = 0
		effects := s.Process.Step(s.At)
		s.printEffects(effects)
		s.printWait()
		exited := slices.ContainsFunc(effects, func(e core.Effect) bool { return e.Kind == core.Exit })
		if kind := s.Process.PollWait().Kind; exited && kind != core.WaitExited {
			s.t.Errorf("the process exited at %v, but waits for %s", s.At, WaitNames[kind])
		}
		if !s.deliver(effects) {
			return
		}
	}
}

// deliver lets the broker react to the effects: it accepts connections and answers what the script does not
// answer itself. It reports whether anything reached the process.
func (s *Script) deliver(effects []core.Effect) bool {
	any := false
	for _, e := range effects {
		if e.Kind != core.Connect || s.accepts == ignore {
			continue
		}
		any = true
		if s.accepts == refuse {
			s.Process.Closed(e.Conn)
		} else {
			s.Process.Connected(e.Conn)
		}
	}
	for i := 0; i < len(s.Open); {
		if r := s.Open[i].Request; !s.manual[r.API] {
			s.receive(i, okResponse(r))
			any = true
			continue
		}
		i++
	}
	return any
}

func okResponse(r wire.Request) wire.Response {
	response := wire.Response{Ticket: r.Ticket, API: r.API}
	if r.API == wire.FindCoordinator {
		response.Body = &wire.FindCoordinatorResponse{Broker: 1}
	}
	return response
}

// receive lets the response to an open request reach the process.
func (s *Script) receive(i int, r wire.Response) {
	o := s.Open[i]
	s.Open = append(s.Open[:i], s.Open[i+1:]...)
	r.Ticket, r.API = o.Request.Ticket, o.Request.API
	s.Process.Receive(o.conn, r)
}

// OpenOf returns the oldest open request of that kind, -1 when there is none.
func (s *Script) OpenOf(api wire.API) int {
	for i, o := range s.Open {
		if o.Request.API == api {
			return i
		}
	}
	return -1
}

func (s *Script) printEffects(effects []core.Effect) {
	for ; s.printed < len(effects); s.printed++ {
		e := effects[s.printed]
		switch e.Kind {
		case core.Send:
			s.Open = append(s.Open, OpenRequest{e.Conn, e.Request, s.At})
			s.line("send", describeRequest(e.Request))
		case core.Connect:
			name := connName(e.Conn)
			if e.Conn != core.NodeConn && e.Broker != 1 {
				name += fmt.Sprintf(" %d", e.Broker)
			}
			s.line("connect", name)
		case core.Disconnect:
			s.forget(e.Conn, false)
			s.line("close", connName(e.Conn))
		case core.Exit:
			s.line("exit", e.Reason.String())
		case core.Freeze:
			s.Frozen = true
			s.line("freeze", "for "+e.For.String())
		}
	}
}

// forget drops the requests of a connection that is gone, because the broker closed it or the process did.
func (s *Script) forget(c core.Conn, byBroker bool) {
	config, kept := core.ClientOf(s.Process).Plan.Config, s.Open[:0]
	for _, o := range s.Open {
		timeout := config.RequestTimeout
		if o.Request.API == wire.JoinGroup {
			timeout = max(timeout, config.MaxPollInterval+core.JoinGrace)
		}
		switch {
		case o.conn != c:
			kept = append(kept, o)
		case byBroker:
			s.OnLost(o, "disconnect")
		case s.At >= o.sent.Add(timeout):
			s.OnLost(o, "time-out")
		}
	}
	s.Open = kept
}

// JoinGroup brings a process into its group, up to the given outstanding request or all the way, and is
// silent about it.
func (s *Script) JoinGroup(upTo string, id wire.MemberID, assigned []wire.TopicPartition) {
	s.Advance(clock.At(10 * time.Millisecond))
	s.advanceUntilSent(wire.JoinGroup)
	if core.ClientOf(s.Process).Machine.Versions.Join >= 4 {
		s.answer(wire.JoinGroup, wire.Response{Err: wire.MemberIDRequired, Member: id, Body: &wire.JoinGroupResponse{}})
	}
	if s.OpenOf(wire.JoinGroup) < 0 { // some clients take a moment
		s.Advance(clock.At(12 * time.Millisecond))
		s.advanceUntilSent(wire.JoinGroup)
	}
	if upTo != "joining" {
		s.answer(wire.JoinGroup, wire.Response{Member: id, Generation: 1, Body: &wire.JoinGroupResponse{Leader: "other", Protocol: core.ClientOf(s.Process).Plan.Config.Assignors[0]}})
		s.Advance(clock.At(20 * time.Millisecond))
		s.advanceUntilSent(wire.SyncGroup)
	}
	if upTo == "stable" {
		s.answer(wire.SyncGroup, syncResponse(assigned))
	}
	s.Out.Reset()
	text := fmt.Sprintf("%s gen=%d", someone(core.ClientOf(s.Process).MemberID), core.ClientOf(s.Process).Generation)
	if len(assigned) > 0 {
		text += fmt.Sprintf(" holds %v", assigned)
	}
	s.line(upTo, text)
}

// advanceUntilSent lets time pass until a request is open, for clients that begin slowly.
func (s *Script) advanceUntilSent(api wire.API) {
	for s.OpenOf(api) < 0 {
		s.Advance(s.Process.Wake())
	}
}

func (s *Script) answer(api wire.API, r wire.Response) {
	i := s.OpenOf(api)
	if i < 0 {
		s.t.Fatalf("at %v no %v is open; there are %d requests", s.At, api, len(s.Open))
	}
	s.receive(i, r)
	s.Step()
}

// commitResponse has the error on a partition, as the coordinator reports it.
func commitResponse(err wire.Err) wire.Response {
	return wire.Response{Body: &wire.OffsetCommitResponse{Partitions: []wire.PartitionError{{Err: err}}}}
}

func syncResponse(assigned []wire.TopicPartition) wire.Response {
	return wire.Response{Body: &wire.SyncGroupResponse{Assignment: assignors.EncodeAssignment(assigned, nil, assignors.SubscriptionVersion)}}
}
