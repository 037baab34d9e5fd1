package remedy

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"simulate/internal/answer"
	"simulate/internal/harm"
	"simulate/sim/consumers"
	"simulate/sim/random"
	"simulate/sim/scenario"
)

// Proposal is a fix of the catalogue with the value to simulate. It covers all fleets of the group and all events of
// its kind.
type Proposal struct {
	ID        answer.FixID
	Faults    []answer.Fault // that it addresses
	Title     string
	Cost      string // of the change, as far as no simulation shows it
	Undecided string // why the scenario cannot decide the value; "" if it can
	WaitsOut  bool   // its timeout outlasts a fault so long that the partitions should fail over
	Removal   bool   // it takes the fault away, to show what that would give

	size    time.Duration // of two proposals with one ID, the larger one covers both
	changes changer
}

// changer returns the changes that apply a proposal to a group of a scenario.
type changer func(*scenario.Scenario, []*scenario.Fleet) []scenario.Change

// Changes returns the overrides that apply the proposal. There are none if the scenario has nothing that it changes.
func (p *Proposal) Changes(s *scenario.Scenario, group string) []scenario.Change {
	fleets := Fleets(s, group)
	return withEvents(s, fleets, p.changes(s, fleets))
}

// Propose returns what is worth simulating for some faults, each fix once. The fixes for the first fault come first.
func Propose(subjects ...Subject) []Proposal {
	var all []Proposal
	for _, x := range subjects {
		f := x.Fleet()
		if f == nil {
			continue
		}
		z := sizer{Subject: x, Case: x.Case(), fleet: f, Exposure: Expose(x.Scenario, f, Usual)}
		for _, id := range z.Candidates() {
			p := z.propose(id)
			if p.changes == nil {
				continue
			}
			changes := p.Changes(x.Scenario, x.Group.Name)
			if len(changes) == 0 {
				continue
			}
			p.ID, p.Faults = id, append([]answer.Fault{x.Fault.Kind}, p.Faults...)
			i := slices.IndexFunc(all, func(other Proposal) bool {
				return other.ID == id || other.Removal == p.Removal && slices.Equal(other.Changes(x.Scenario, x.Group.Name), changes)
			})
			if i < 0 {
				all = append(all, p)
				continue
			}
			if p.Faults = all[i].Faults; !slices.Contains(p.Faults, x.Fault.Kind) {
				p.Faults = append(p.Faults, x.Fault.Kind)
			}
			p.WaitsOut = p.WaitsOut || all[i].WaitsOut
			if all[i].Faults, all[i].WaitsOut = p.Faults, p.WaitsOut; p.size > all[i].size {
				all[i] = p
			}
		}
	}
	// A stall of all members leaves none that could keep consuming, so any gain belongs to another fault.
	for i := range all {
		if p := &all[i]; p.ID == answer.Cooperative && len(p.Faults) > 1 && slices.ContainsFunc(subjects, Subject.stallsAll) {
			p.Faults = slices.DeleteFunc(p.Faults, func(f answer.Fault) bool { return f == answer.Stall })
		}
	}
	return all
}

// sizer finds the values of proposals for one fault.
type sizer struct {
	Subject Subject
	answer.Case
	Exposure
	fleet *scenario.Fleet
}

const (
	defaultInitialDelay = 3 * time.Second
	quick               = time.Second // a callback or fault this short does no harm
	coldStart           = 15 * time.Second
)

// propose returns the proposal for a fix. It is zero if the fix cannot be simulated or has nothing to gain.
func (z *sizer) propose(id answer.FixID) Proposal {
	s, c, fault := z.Subject.Scenario, &z.fleet.Plan.Config, z.Subject.Fault
	switch id {
	case answer.RaiseSession, answer.LowerSession, answer.RaisePoll, answer.LowerPoll, answer.OutlastHeartbeat:
		return z.timeout(id)
	case answer.UndoChange:
		return z.undo()
	case answer.LowerHeartbeat:
		return when(!c.ConsumerProtocol, heartbeatAtMost(answer.DefaultHeartbeat))
	case answer.MoreHeartbeats:
		return heartbeatAtMost(usualHeartbeat(z.fleet))
	case answer.LowerRequest: // anything below 15s fails healthy requests
		d := roundDown(max(15*time.Second, min(s.StuckAfter, c.RequestTimeout)))
		return when(len(fault.Waits) > 0 && d < c.RequestTimeout, setting("request.timeout.ms", Span(d)))
	case answer.RaiseRetries:
		p := setting(RetriesKey, cmp.Or(MoreRetries(z.fleet), strconv.Itoa(c.Retries+5)))
		p.Cost = answer.IdleRetries + "."
		return p
	case answer.Cooperative:
		p, switched := Proposal{Title: Cooperative, changes: cooperate}, *z.fleet
		switched.Plan.Config.Assignors = []string{Cooperative}
		if rejoinsLate(z.fleet) && 2*z.Repeated > z.Poll.Tolerates {
			p.Cost = "With auto-commit, a busy member then needs two polls to rejoin, and two full batches exceed " + PollKey + "."
			p.Undecided = p.Cost
		} else if OutlastsSync(s, &switched) {
			p.Cost = "Lower " + RecordsKey + " first: a full batch outlasts " + RequestKey + ", and can then keep restarting a rebalance."
			p.Undecided = p.Cost
		}
		return p
	case answer.RefreshMetadata:
		return when(c.MetadataMaxAge > harm.QuickRefresh, setting("metadata.max.age.ms", Span(harm.QuickRefresh)))
	case answer.ReadEarliest:
		p := setting("auto.offset.reset", "earliest")
		p.Cost = "A new group, or one whose offsets expired, then reads its topics from the start."
		if UsesEventLoop(z.fleet) && c.MaxPollRecords == 0 && z.fleet.Plan.PerRecord.Quantile(Usual) > 0 { // one batch would take them all
			limit := setting(RecordsKey, strconv.Itoa(BatchSize(s, z.fleet)))
			p.Title, p.changes = "earliest, "+limit.Title, both(p.changes, only(UsesEventLoop, limit.changes))
		}
		_, backlog := Traffic(s, z.Subject.Group.Name) // the simulated group is new, so it would read that too
		return when(backlog == 0, p)
	case answer.ManualCommit:
		p := setting("enable.auto.commit", "false")
		p.Cost = "The application must then commit after each batch."
		return p
	case answer.Static:
		return z.static()
	case answer.Dynamic:
		return z.dynamic()
	case answer.UniqueInstance:
		// The pods of a Deployment have no stable name to take.
		canTakePodName := func(f *scenario.Fleet) bool { return f.SharedInstanceID && !s.IsDeployment(f) }
		return Proposal{Title: "use unique instance IDs", changes: both(fleetKey("instance-ids", "stable", canTakePodName),
			eachEvent(func(e *scenario.Event) (string, string) {
				if e.Instance == nil || len(e.Who) != 1 || e.Who[0].Kind != scenario.ByMember {
					return "", ""
				}
				return "config.group.instance.id", e.Who[0].Name
			}))}
	case answer.CloseOnExit:
		return z.closeOnExit()
	case answer.LeaveOnClose:
		return Proposal{Title: "leave the group on close", changes: eachFleet(leaveOnClose)}
	case answer.FewerRecords:
		return z.fewerRecords()
	case answer.ShortenBatches:
		return z.shorterBatches()
	case answer.ShortenCallback:
		return Proposal{Title: "limit callbacks to " + Span(quick), changes: both(limitEvents(quick, scenario.SlowRevoke),
			eachFleet(func(f *scenario.Fleet) []scenario.Change {
				key := "fleet." + f.Name
				revoke, assign := Callbacks(&f.Plan)
				return append(limit(key+".on-revoke", revoke, quick), limit(key+".on-assign", assign, quick)...)
			}))}
	case answer.AwaitJoin:
		wait := answer.Covering(z.fleet.Plan.Processing.Quantile(Usual)+CallbackTime(z.fleet), c.HeartbeatInterval)
		waitsLess := func(f *scenario.Fleet) bool { return f.Plan.Client == z.fleet.Plan.Client && f.Plan.PollTimeout < wait }
		const cost = "An idle consumer then reacts to a rebalance or to SIGTERM up to that much later."
		return Proposal{Title: "poll() timeout of " + Span(wait), Cost: cost, changes: fleetKey("poll-timeout", Span(wait), waitsLess)}
	case answer.RaiseGrace:
		grace := answer.Covering(z.Repeated, 0)
		raise := fleetKey("pod.grace", Span(grace), func(f *scenario.Fleet) bool { return f.Pod != nil && f.Pod.Grace < grace })
		return when(z.GraceExpired, Proposal{Title: "grace period of " + Span(grace), changes: raise})
	case answer.StaggerRollout:
		probe := fleetKey("pod.readiness", "10s", func(f *scenario.Fleet) bool { return f.Pod != nil && f.Pod.Readiness == 0 })
		return Proposal{Title: "readiness probe", Cost: "The probe must pass only once the consumer polls.", changes: probe}
	case answer.WatchPartitions:
		isKafkaGo := func(f *scenario.Fleet) bool { return f.Plan.Client == "kafka-go" }
		return Proposal{Title: "WatchPartitionChanges=true", changes: fleetKey("config.WatchPartitionChanges", "true", isKafkaGo)}
	case answer.TolerantProbe:
		return z.tolerantProbe()
	case answer.DelayProbe:
		return z.delayProbe()
	case answer.Stabilize:
		return z.stabilize()
	case answer.DelayScaleUp:
		window := z.Subject.ScaleUpWindow()
		p := autoscalerKey("scale-up-stabilization", Span(window), "A real backlog then adds replicas later.", FollowsLag)
		p.Title = "scale-up window of " + Span(window)
		return when(window > 0, p)
	case answer.RaiseLagThreshold:
		return autoscalerKey("lag", strconv.Itoa(z.Subject.LagThreshold()), "A real backlog then adds replicas later.", FollowsLag)
	case answer.KeepOnePod:
		return Proposal{Title: "no scaling to zero", Cost: "Idle pods cost resources.", changes: eachFleet(keepOnePod)}
	case answer.RaiseMinimum:
		return z.raiseMinimum()
	case answer.StartTogether:
		staggered := func(f *scenario.Fleet) bool { return f.StartEvery > 0 }
		return Proposal{Title: "start the consumers together", changes: fleetKey("start.every", "0s", staggered)}
	case answer.LowerInitialDelay:
		if s.Broker.InitialRebalanceDelay > defaultInitialDelay {
			return initialDelay(defaultInitialDelay)
		}
		return when(z.fleet.StartEvery > 0, initialDelay(z.fleet.StartEvery/2))
	case answer.RaiseInitialDelay:
		return when(s.Broker.InitialRebalanceDelay < defaultInitialDelay, initialDelay(defaultInitialDelay))
	case answer.RemovePause:
		p := removal("the pauses", scenario.Pause, scenario.FreezeInAssign)
		const never = `{ every = "1000h", for = "10ms" }` // the list cannot be empty
		p.changes = both(p.changes, fleetKey("pauses", never, func(f *scenario.Fleet) bool { return len(f.Pauses) > 0 }))
		return p
	case answer.RepairNetwork:
		return removal("the network fault", scenario.Drop, scenario.Delay, scenario.HoldLeaderSync)
	case answer.GentleBrokers:
		return Proposal{Title: "with a graceful shutdown instead of the broker's crash", Removal: true, changes: eachEvent(shutDownBroker)}
	case answer.RemoveStall:
		return removal("the stall", scenario.Stall)
	case answer.FastAssignor:
		return removal("the slow assignor", scenario.SlowAssign)
	case answer.RepairOffsets:
		p := removal("the slow or failed writes", scenario.FailAppend)
		p.changes = both(p.changes, eachEvent(func(e *scenario.Event) (key, value string) {
			return map[scenario.Verb]string{scenario.SlowAppend: "append"}[e.Do], "1ms"
		}))
		return p
	}
	return z.framework(id)
}

func when(applies bool, p Proposal) Proposal {
	if !applies {
		return Proposal{}
	}
	return p
}

func changeIf(applies bool, key, value string) []scenario.Change {
	if !applies {
		return nil
	}
	return []scenario.Change{{Key: key, Value: value}}
}

func eachFleet(change func(*scenario.Fleet) []scenario.Change) changer {
	return func(_ *scenario.Scenario, fleets []*scenario.Fleet) (all []scenario.Change) {
		for _, f := range fleets {
			all = append(all, change(f)...)
		}
		return all
	}
}

// fleetKey sets one key, such as "pod.grace", in each fleet to which it applies.
func fleetKey(key, value string, applies func(*scenario.Fleet) bool) changer {
	return eachFleet(func(f *scenario.Fleet) []scenario.Change { return changeIf(applies(f), "fleet."+f.Name+"."+key, value) })
}

// only restricts a change to some fleets of the group.
func only(applies func(*scenario.Fleet) bool, change changer) changer {
	return func(s *scenario.Scenario, fleets []*scenario.Fleet) []scenario.Change {
		return change(s, slices.DeleteFunc(slices.Clone(fleets), func(f *scenario.Fleet) bool { return !applies(f) }))
	}
}

// heartbeatAtMost shortens the heartbeat interval of the fleets that have a longer one.
func heartbeatAtMost(d time.Duration) Proposal {
	p := setting(HeartbeatKey, Span(d))
	p.changes = only(func(f *scenario.Fleet) bool {
		return !f.Plan.Config.ConsumerProtocol && f.Plan.Config.HeartbeatInterval > d
	}, p.changes)
	return p
}

// eachEvent changes one key of the events that can affect the group. An empty key leaves an event as it is.
func eachEvent(change func(*scenario.Event) (key, value string)) changer {
	return func(s *scenario.Scenario, fleets []*scenario.Fleet) (all []scenario.Change) {
		for i := range s.Events {
			e := &s.Events[i]
			affects := slices.ContainsFunc(fleets, func(f *scenario.Fleet) bool {
				return Affects(e, f) || len(e.Who) == 0 && (e.Group == "" || e.Group == f.Plan.Group)
			})
			if key, value := change(e); affects && key != "" {
				all = append(all, scenario.Change{Key: "event." + strconv.Itoa(i+1) + "." + key, Value: value})
			}
		}
		return all
	}
}

func both(first, second changer) changer {
	return func(s *scenario.Scenario, fleets []*scenario.Fleet) []scenario.Change {
		return append(first(s, fleets), second(s, fleets)...)
	}
}

// setting gives a key the same value in every fleet whose client has it.
func setting(key, value string) Proposal {
	hasKey := func(f *scenario.Fleet) bool { return Profile(f).Has(key) }
	return Proposal{Title: key + "=" + value, changes: fleetKey("config."+key, value, hasKey)}
}

func initialDelay(d time.Duration) Proposal {
	return Proposal{Title: "initial rebalance delay of " + Span(d), changes: func(*scenario.Scenario, []*scenario.Fleet) []scenario.Change {
		return changeIf(true, "broker.group.initial.rebalance.delay.ms", Span(d))
	}}
}

// limit bounds a duration. A distribution gets a cap, so that its other samples stay the same.
func limit(key string, d random.Distribution, most time.Duration) []scenario.Change {
	if !d.IsConstant() {
		key += ".cap"
	}
	return changeIf(d.Quantile(Extreme) > most, key, Span(most))
}

func limitEvents(most time.Duration, verbs ...scenario.Verb) changer {
	return eachEvent(func(e *scenario.Event) (key, value string) {
		if changes := limit("for", e.For, most); slices.Contains(verbs, e.Do) && changes != nil {
			return changes[0].Key, changes[0].Value
		}
		return "", ""
	})
}

func removal(fault string, verbs ...scenario.Verb) Proposal {
	return Proposal{Title: "without " + fault, Removal: true, changes: limitEvents(10*time.Millisecond, verbs...)}
}

func shutDownBroker(e *scenario.Event) (key, value string) {
	if e.Do != scenario.BrokerRestart || e.Graceful {
		return "", ""
	}
	return "graceful", "true"
}

func leaveOnClose(f *scenario.Fleet) []scenario.Change {
	return changeIf(LeaveKey(f) != "", Path(f, LeaveKey(f)), "true")
}

// dynamic also makes the members leave on close: without a LeaveGroup, a dynamic member keeps its partitions too.
func (z *sizer) dynamic() Proposal {
	p := Proposal{Title: "dynamic membership", changes: eachFleet(func(f *scenario.Fleet) []scenario.Change {
		if !f.Static {
			return nil
		}
		changes := append(changeIf(true, "fleet."+f.Name+".static", "false"), leaveOnClose(f)...)
		if d := z.dynamicSession(f); d < f.Plan.Config.SessionTimeout {
			changes = append(changes, setSession(f, d)...)
		}
		return changes
	})}
	if refused := RefusedAfterCrash(z.fleet); (z.Fault == answer.Deployment && z.Returned || refused) && !z.Renamed {
		p.Cost = "Each restart then moves partitions, which is costly with local state."
	}
	if LeaveKey(z.fleet) != "" {
		p.Title = "dynamic, leave on close"
	}
	if d := z.dynamicSession(z.fleet); d < z.Session.Value {
		p.Title = strings.TrimSuffix(p.Title, " membership") + ", " + Span(d) + " session"
		p.Cost = strings.TrimSpace(p.Cost + " " + shorterSessionCost(z.fleet, d))
	}
	return p
}

// dynamicSession returns the session timeout for a static fleet that becomes dynamic. If it still covered a restart, the
// scenario's crashes would stop the whole group for that long.
func (z *sizer) dynamicSession(f *scenario.Fleet) time.Duration {
	s, c := z.Subject.Scenario, &f.Plan.Config
	crashes := slices.ContainsFunc(s.Events, func(e scenario.Event) bool { return IsCrash(&e) && Affects(&e, f) })
	if !crashes || c.ConsumerProtocol || HasState(f) {
		return c.SessionTimeout
	}
	dynamic := *f
	dynamic.Static = false
	return answer.RoundUp(max(answer.DefaultSession, Expose(s, &dynamic, Usual).Session.Required(answer.Margin)+c.HeartbeatInterval))
}

func (z *sizer) closeOnExit() Proposal {
	p := Proposal{Title: "close the consumer on exit", Cost: "This cannot help after an OOM kill, a hang or a lost node, so check the exit code first.", size: 1}
	if p.changes = z.exitGracefully(false); z.Subject.Fault.IsCrashLoop() {
		p.Undecided = "A process in a crash loop is often killed, and then it cannot close its consumer. Check the exit code first."
	}
	// A process that is killed for good or with its node cannot close, and a static one stays a member.
	if replaced := z.Returned || p.Changes(z.Subject.Scenario, z.Subject.Group.Name) != nil; !replaced || z.Static || z.Subject.lostNode() {
		p = Proposal{Title: "with a graceful shutdown instead of the consumer's crash", Removal: true, changes: z.exitGracefully(true)}
		if LeaveKey(z.fleet) != "" {
			p.Title = "with a shutdown that leaves the group instead of the crash"
		}
	}
	return p
}

// exitGracefully makes the exits graceful that have a successor, or all of them.
func (z *sizer) exitGracefully(all bool) changer {
	return func(s *scenario.Scenario, fleets []*scenario.Fleet) []scenario.Change {
		changes := eachEvent(func(e *scenario.Event) (key, value string) {
			switch {
			case e.Do == scenario.Kill && z.fleet.Pod == nil && (all || startsAgain(s, fleets, e)): // a stop would remove a pod
				return "do", string(scenario.Stop)
			case (e.Do == scenario.Restart || e.Do == scenario.RollingRestart) && !e.Graceful:
				return "graceful", "true"
			}
			return "", ""
		})(s, fleets)
		if changes == nil {
			return nil
		}
		return append(changes, eachFleet(leaveOnClose)(s, fleets)...)
	}
}

// startsAgain reports whether the process that an event ends has a successor in the group: a later event may start it again,
// or another process starts at about that time, as in a deployment.
func startsAgain(s *scenario.Scenario, fleets []*scenario.Fleet, ended *scenario.Event) bool {
	maySelectIt := func(started scenario.Selector) bool {
		return slices.ContainsFunc(ended.Who, func(who scenario.Selector) bool {
			return who == started || who.Kind != scenario.ByMember || started.Kind != scenario.ByMember
		})
	}
	return slices.ContainsFunc(s.Events, func(e scenario.Event) bool {
		startsMember := e.Do == scenario.Start && slices.ContainsFunc(fleets, func(f *scenario.Fleet) bool { return Affects(&e, f) })
		near := e.At >= ended.At-2*time.Minute && e.At <= ended.At+time.Minute // a rollout can start a new pod well before
		return startsMember && (near || e.At >= ended.At && slices.ContainsFunc(e.Who, maySelectIt))
	})
}

// NeedsQuickRestarts says why a scripted crash loop cannot decide on static membership for pods.
const NeedsQuickRestarts = "helps only with the scenario's fixed restart delay. The kubelet's back-off soon outlasts the session timeout"

// static proposes static membership, with a session timeout that outlasts a restart.
func (z *sizer) static() Proposal {
	needed := answer.Covering(max(z.Subject.Fault.Longest(), z.Restart, coldStart), z.fleet.Plan.Config.HeartbeatInterval)
	if z.fleet.Pod != nil && z.Subject.Fault.IsCrashLoop() { // CrashLoopBackOff keeps growing, and the partitions would wait for it
		needed = min(needed, max(z.Session.Value, answer.DefaultSession))
	}
	p := Proposal{Title: "static membership", size: needed}
	if needed > z.Session.Value && !z.fleet.Plan.Config.ConsumerProtocol {
		p.Title += ", " + Span(needed) + " session"
	}
	if z.fleet.Pod != nil && z.Subject.Fault.Kind == answer.CrashLoop {
		p.Undecided = "It " + NeedsQuickRestarts + "."
	}
	if !z.Fault.Planned() {
		p.Cost = "In a deployment, each member's partitions then wait for its restart."
		if needed > 2*z.Session.Value && !z.fleet.Plan.Config.ConsumerProtocol {
			p.Cost += " After a crash, they wait up to " + Span(needed) + "."
		}
	}
	if joins := JoinCost(&z.fleet.Plan, needed); joins != "" {
		p.Cost = strings.TrimPrefix(strings.TrimSuffix(p.Cost, ".")+joins+".", ". ")
	}
	p.changes = func(s *scenario.Scenario, fleets []*scenario.Fleet) (all []scenario.Change) {
		for _, f := range fleets {
			if f.Static || StaticObstacle(s, f) != "" {
				continue
			}
			if all = append(all, scenario.Change{Key: "fleet." + f.Name + ".static", Value: "true"}); needed > f.Plan.Config.SessionTimeout {
				all = append(all, setSession(f, needed)...)
			}
		}
		return all
	}
	restarts := z.Returned && z.Fault != answer.Scaling
	// A change of protocol happens once, so it is no reason for static membership.
	plans := Plans(z.Subject.Scenario, z.Subject.Group.Name)
	migrates := slices.ContainsFunc(plans, func(p *consumers.Plan) bool { return p.Config.ConsumerProtocol != plans[0].Config.ConsumerProtocol })
	return when(restarts && needed <= longestSession && !migrates, p)
}

// roundDown returns the largest round duration that stays below most with the margin, and at least a second.
func roundDown(most time.Duration) time.Duration {
	for _, d := range slices.Backward(append([]time.Duration{3 * time.Second, 5 * time.Second}, answer.RoundTimeouts...)) {
		if answer.WithMargin(d) <= most {
			return d
		}
	}
	return time.Second
}

// Span writes a duration as the value of a change.
func Span(d time.Duration) string { return strings.Trim(scenario.Span(d), `"`) }
