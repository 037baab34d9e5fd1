package lint

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"simulate/internal/answer"
	"simulate/internal/liveness"
	"simulate/internal/remedy"
	"simulate/sim/assignors"
	"simulate/sim/consumers"
	"simulate/sim/random"
	"simulate/sim/scenario"
)

// joinGrace is what the Java client gives a JoinGroup beyond its own rebalance timeout.
// Kafka: AbstractCoordinator.JOIN_GROUP_TIMEOUT_LAPSE.
const joinGrace = 5 * time.Second

const thisStall = "this stall"

func pollIntervalBelowProcessing(v *view) {
	for _, s := range v.setups(maxPollInterval) {
		what, d := v.oneRecord(s)
		v.tooSlow(s, s.at(maxPollInterval), what, d, true)
		v.backOffTooLong(s)
	}
	v.batchOutgrewMeasurement()
	for i := range v.Events {
		e := &v.Events[i]
		if !v.transientStall(e) {
			continue
		}
		for _, at := range v.fleetsOf(e.Who) {
			v.tooSlow(v.setupOf(at), eventKey(i, "for"), thisStall, e.For, v.isolated(e))
		}
	}
}

// batchOutgrewMeasurement reports a max.poll.records that has grown since the longest batch was measured.
func (v *view) batchOutgrewMeasurement() {
	for i := range v.Fleets {
		f := &v.Fleets[i]
		was, changed := v.baseline(f, "config."+maxPollRecords)
		if !changed {
			continue
		}
		measuredWith, err := strconv.Atoi(was)
		if err != nil {
			measuredWith = profileOf(&f.Plan).Config.MaxPollRecords
		}
		c, measured := &f.Plan.Config, v.regularStall(f)
		if measuredWith < 1 || measured >= c.MaxPollInterval {
			continue
		}
		if scaled := seconds(measured / time.Duration(measuredWith) * time.Duration(c.MaxPollRecords)); scaled >= c.MaxPollInterval {
			v.report(fleetKey(i, "config."+maxPollRecords), cure{instead: "measure the longest batch again, then update the stall and config-baseline"},
				"the longest batch (%s) was measured with %d records. With %d, it can take %s, but %s is %s",
				in(measured), measuredWith, c.MaxPollRecords, in(scaled), maxPollInterval, in(c.MaxPollInterval))
		}
	}
}

// isolated reports whether no other event can start a rebalance during a fault. If one can, a longer timeout makes the
// whole group wait for the member.
func (v *view) isolated(e *scenario.Event) bool {
	if slices.ContainsFunc(v.Fleets, func(f scenario.Fleet) bool { return f.Autoscaler != nil }) {
		return false
	}
	const detection = time.Minute // a rebalance follows a crash by a session timeout
	for i := range v.Events {
		other := &v.Events[i]
		end := v.lastStart(other) + rare(other.Down) + detection
		switch other.Do {
		case scenario.Pause, scenario.Drop:
			if e.Do != scenario.Stall { // a longer poll interval does not cover these
				continue
			}
			end += rare(other.For)
		case scenario.Stall, scenario.Delay, scenario.SlowRevoke, scenario.SlowAssign:
			continue // none starts a rebalance once the timeout covers it
		case scenario.RollingRestart:
			for _, at := range v.fleetsOf(other.Who) {
				end += time.Duration(v.most[v.Fleets[at].Name]) * (rare(other.Down) + other.Gap)
			}
		case scenario.Rollout, scenario.CrashLoop:
			end = v.Duration
		}
		if other.At < v.lastStart(e)+rare(e.For) && end > e.At {
			return false
		}
	}
	return true
}

// lastStart returns the latest time at which an occurrence of an event can begin.
func (v *view) lastStart(e *scenario.Event) time.Duration {
	if e.Every == nil {
		return e.At
	}
	last := cmp.Or(e.Until, v.Duration)
	if gap, repeats := rare(*e.Every), time.Duration(e.Times-1); e.Times > 0 && gap > 0 && repeats <= (last-e.At)/gap {
		return e.At + repeats*gap
	}
	return max(last, e.At)
}

// transientStall reports whether an event is a stall that ends during the run. One that does not is a hung consumer, which
// a timeout should evict.
func (v *view) transientStall(e *scenario.Event) bool {
	return e.Do == scenario.Stall && e.For.Quantile(0.5) <= v.Duration-e.At
}

// backOffTooLong reports a Spring error handler that sleeps beyond max.poll.interval.ms.
func (v *view) backOffTooLong(s setup) {
	c, interval := &s.plan.Config.Spring, s.plan.Config.MaxPollInterval
	longest := c.BackOffBefore(c.MaxRetries)
	work := remedy.Mean(s.plan.PerRecord) // the failing attempt falls between the same two polls
	if work >= interval {
		work = 0 // that has a finding of its own
	}
	if c.MaxRetries == 0 || longest+work < interval {
		return
	}
	after := ""
	if longest < interval {
		after = " after " + in(work) + " of processing"
	}
	key := "back-off"
	if c.BackOffMultiplier > 1 {
		key = "back-off-max"
	}
	// There is no --set, because it holds one key. A shorter back-off alone makes the handler skip a failing record sooner.
	shorter := seconds((interval - work) / 2)
	instead := fmt.Sprintf("set %s to %s and max-retries to %d, so that failing records are not skipped sooner; "+
		"or use ContainerPausingBackOffHandler", key, in(shorter), remedy.RetriesToLast(&s.plan.Config, shorter))
	v.report(s.at(key), cure{instead: instead},
		"the error handler sleeps for up to %s%s, but %s is %s. One failing record removes the consumer from the group",
		in(longest), after, maxPollInterval, in(interval))
}

// watchesPolls reports whether the client leaves its group when it is not polled for too long, which those for Go and
// JavaScript do not.
func (s *setup) watchesPolls() bool { return s.plan.Config.MaxPollInterval > 0 }

// finishesBatch reports whether the client waits for the application's batch before it rejoins or leaves.
func (s *setup) finishesBatch() bool {
	return s.watchesPolls() || profileOf(s.plan).Handler || s.plan.Config.BlockRebalance
}

// advise words a fix of the catalogue for the client.
func (s *setup) advise(id answer.FixID) string {
	return answer.Clause(answer.ClientNamed(s.plan.Client), id)
}

// profileOf returns what is known of the client.
func profileOf(p *consumers.Plan) *consumers.Profile {
	profile, _ := consumers.FindProfile(p.Client)
	return &profile
}

// tooSlow reports an application that does not poll for longer than max.poll.interval.ms allows.
func (v *view) tooSlow(s setup, path, what string, d random.Distribution, harmless bool) {
	interval, need := s.plan.Config.MaxPollInterval, rare(d)
	if need < interval || !s.watchesPolls() {
		return
	}
	then := "The consumer leaves the group and rejoins later, which causes two rebalances"
	c, evicted := &s.plan.Config, "is evicted"
	if need <= interval+c.SessionTimeout { // it depends on the time of its last heartbeat
		evicted = "may be evicted"
	}
	switch {
	case !s.fleet.Static && (!c.ConsumerProtocol || profileOf(s.plan).OnJava()):
	case need < interval+c.SessionTimeout-c.HeartbeatInterval:
		then = "The consumer gives up its partitions until it polls again, and cannot commit that batch"
	case c.ConsumerProtocol && !profileOf(s.plan).OnJava():
		then = "The consumer stops heartbeating and " + evicted + " one session timeout later"
	default:
		then = "The static member stops heartbeating and " + evicted + " one session timeout later"
	}
	enough := answer.Covering(need+rare(s.plan.OnRevoke), s.plan.Config.HeartbeatInterval) // to rejoin in time, too
	less := "lower max.poll.records"
	if strings.HasSuffix(what, "per-record") {
		less = "shorten the work per record"
	}
	fix := cure{less + ", or raise " + maxPollInterval, s.set(maxPollInterval, enough)}
	if what == thisStall { // a stall is slow work or a hang, and no smaller batch shortens it
		less = s.advise(answer.RemoveStall)
		fix.instead = less + "; raise " + maxPollInterval + " only if the stall is slow work"
	}
	fix = v.unlessOverlapped(fix, harmless).withProbe(liveness.InBatch(s.fleet), need)
	if profileOf(s.plan).HandlerSilent && v.backlogBatch(s, need)+s.plan.Config.HeartbeatInterval >= s.plan.Config.SessionTimeout {
		fix = cure{instead: less + "; with a longer " + maxPollInterval + ", the backlog makes a batch outlast the session timeout"}
	}
	v.report(path, fix, "%s, but %s is %s. %s", lasts(what, d), maxPollInterval, in(interval), then)
}

// fullBatchAbovePollInterval reports consumers that do not get through max.poll.records in time, once there is a backlog.
func fullBatchAbovePollInterval(v *view) {
	if !v.HasRecords() {
		return
	}
	for _, s := range v.setups(maxPollRecords, maxPollInterval) {
		c, each, batch := s.plan.Config, remedy.Mean(s.plan.PerRecord), rare(s.plan.Processing)
		if v.batchSize(s) == 1 || each == 0 || batch >= c.MaxPollInterval {
			continue
		}
		fits := int64((c.MaxPollInterval - batch - 1) / each)
		if int64(c.MaxPollRecords) <= fits {
			continue
		}
		of := s.fewerRecords(v.Scenario, "make a full batch fit within max.poll.interval.ms").withoutSetIf(fits == 0)
		what := "per-record"
		if !s.plan.PerRecord.IsConstant() {
			what = "the average record"
		}
		v.report(s.at(maxPollRecords), of, "%s, so a full batch (%s = %d) exceeds %s (%s). With a backlog, the consumer leaves the group mid-batch and the records are redelivered", lasts(what, random.Constant(each)), maxPollRecords, c.MaxPollRecords,
			maxPollInterval, in(c.MaxPollInterval))
	}
}

func pollIntervalUnlimited(v *view) {
	const unlimited = 24 * time.Hour
	for _, s := range v.setups(maxPollInterval) {
		interval := s.plan.Config.MaxPollInterval
		if interval < unlimited {
			continue
		}
		_, batch := v.fullBatch(s)
		finite := max(5*time.Minute, seconds(2*rare(batch)))
		v.report(s.at(maxPollInterval), cure{"set max.poll.interval.ms to twice the slowest batch", s.set(maxPollInterval, finite)},
			"%s is %s, and it is also the rebalance timeout. One hung consumer that still heartbeats blocks a rebalance of group %s for that long", maxPollInterval, in(interval), s.plan.Group)
	}
}

// slowest is the longest time for which an application may not poll: in a batch, a callback, or for an event.
func (v *view) slowest(s setup) time.Duration {
	_, batch := v.fullBatch(s)
	revoke, assign := remedy.Callbacks(s.plan)
	most := max(rare(batch), rare(revoke), rare(assign))
	for i := range v.Events {
		e := &v.Events[i]
		if (e.Do == scenario.Stall || e.Do == scenario.SlowRevoke) && v.actsOn(e, s.fleet) {
			most = max(most, rare(e.For))
		}
	}
	return most
}

const defaultStuckAfter = 30 * time.Second

func pollIntervalAboveStuckAfter(v *view) {
	if v.StuckAfter == defaultStuckAfter { // "simulate show" writes the default too, and it is no limit that the user chose
		return
	}
	for _, s := range v.setups(maxPollInterval) {
		path, interval := s.at(maxPollInterval), s.plan.Config.MaxPollInterval
		if _, linked := v.Origins[path]; interval <= v.StuckAfter || !v.places.Has(path) && !linked {
			continue
		}
		c := cure{instead: "lower max.poll.interval.ms to the longest wait that you accept, if batches are shorter than that"}
		if alone := len(v.groupOf(s.fleet).fleets) == 1; alone && v.slowest(s)+s.plan.Config.HeartbeatInterval < v.StuckAfter {
			c.set = s.set(maxPollInterval, v.StuckAfter.Truncate(time.Millisecond))
		}
		v.report(path, c, "stuck-after is %s, but %s lets a member that stops polling block a rebalance for up to %s",
			in(v.StuckAfter), maxPollInterval, in(interval))
	}
}

// regularStall returns the longest stall of a fleet that has a daily rate and a measured length.
func (v *view) regularStall(f *scenario.Fleet) (longest time.Duration) {
	for i := range v.Events {
		e := &v.Events[i]
		if v.transientStall(e) && v.actsOn(e, f) && e.PerDay > 0 && !slices.Contains(e.Assumed, "for") {
			longest = max(longest, rare(e.For))
		}
	}
	return longest
}

func pollIntervalBelowRejoin(v *view) {
	for _, s := range classic(v.setups(maxPollInterval, rebalanceTimeout, heartbeat)) {
		p, profile := s.plan, profileOf(s.plan)
		key := profile.RebalanceTimeoutKey()
		_, work := v.oneRecord(s)
		batch, revoke := rare(work), s.callback(p.OnRevoke)
		if !s.finishesBatch() {
			batch = 0
		} else if !s.watchesPolls() { // no other rule covers their stalls
			batch = max(batch, v.regularStall(s.fleet))
		}
		// A member learns of a rebalance with its next heartbeat, unless it is still in the callback of the previous one.
		delay, first := p.Config.HeartbeatInterval, heartbeat
		if assign := s.callback(p.OnAssign); assign > delay && key == rebalanceTimeout {
			delay, first = assign, "on-assign"
		}
		need := delay + batch
		if !assignors.Cooperative(p.Config.Assignors) {
			need += revoke
		}
		// Other rules report a member that is evicted without a rebalance.
		evicted := s.watchesPolls() && max(batch, revoke) >= p.Config.MaxPollInterval ||
			profile.HandlerSilent && p.Config.HandlerHeartbeat == 0 && batch >= p.Config.SessionTimeout
		if evicted || need < v.rebalanceTimeout(p.Group) {
			continue
		}
		enough := answer.Covering(need-p.Config.HeartbeatInterval, p.Config.HeartbeatInterval)
		if key == rebalanceTimeout { // these clients also finish a fetch first
			enough = max(enough, answer.RoundUp(2*need))
		}
		fix := cure{"raise " + key + " above the sum of heartbeat interval, batch time and callback time", s.set(key, enough)}
		if inCallback := need - p.Config.HeartbeatInterval - batch; inCallback >= v.rebalanceTimeout(p.Group) {
			fix = cure{instead: s.advise(answer.ShortenCallback) + "; with a longer " + key + ", the whole group waits for the callback"}
		}
		v.report(s.at(key), fix,
			"with %s (%s), one batch and the revoke callback, a member can take %s to rejoin. The coordinator waits "+
				"only for %s (%s) and continues without late members",
			first, in(delay), in(need), key, in(v.rebalanceTimeout(p.Group)))
	}
}

func callbackLongerThanPollInterval(v *view) {
	for i := range v.Fleets {
		s := v.setupOf(i)
		v.longCallback(s, fleetKey(i, "on-revoke"), "on-revoke", s.plan.OnRevoke)
		v.longCallback(s, fleetKey(i, "on-assign"), "on-assign", s.plan.OnAssign)
	}
	for _, s := range v.brought(maxPollInterval) {
		v.longCallback(s, s.at(maxPollInterval), "on-revoke", s.plan.OnRevoke)
		v.longCallback(s, s.at(maxPollInterval), "on-assign", s.plan.OnAssign)
	}
	for i := range v.Events {
		if e := &v.Events[i]; e.Do == scenario.SlowRevoke {
			for _, at := range v.fleetsOf(e.Who) {
				v.longCallback(v.setupOf(at), eventKey(i, "for"), scriptedCallback, e.For)
			}
		}
	}
}

// scriptedCallback names the callback of a scripted fault. Unlike a fleet's regular callback, it is nothing to wait for.
const scriptedCallback = "onPartitionsRevoked"

// callback returns the length of a rebalance callback, or 0 if the client has none.
func (s *setup) callback(d random.Distribution) time.Duration {
	if !remedy.HasCallbacks(s.plan) {
		return 0
	}
	return rare(d)
}

// longCallback reports a callback that outlasts max.poll.interval.ms, or the rebalance timeout of a client that has none.
func (v *view) longCallback(s setup, path, what string, d random.Distribution) {
	key, limit, need := maxPollInterval, s.plan.Config.MaxPollInterval, s.callback(d)
	if !s.watchesPolls() {
		// pollIntervalBelowRejoin covers the regular callbacks of an eager member.
		cooperativeRevoke := what == "on-revoke" && assignors.Cooperative(s.plan.Config.Assignors)
		if what != scriptedCallback && !s.plan.Config.ConsumerProtocol && !cooperativeRevoke {
			return
		}
		if key, limit = profileOf(s.plan).RebalanceTimeoutKey(), s.plan.RebalanceTimeout(); !s.plan.Config.ConsumerProtocol {
			limit = v.rebalanceTimeout(s.plan.Group)
		}
	} else if what == scriptedCallback && !s.plan.Config.ConsumerProtocol {
		if phase := v.rebalanceTimeout(s.plan.Group); phase < limit { // the client has both timeouts
			key, limit = profileOf(s.plan).RebalanceTimeoutKey(), phase
		}
	}
	if need < limit {
		return
	}
	fix := cure{instead: s.advise(answer.ShortenCallback)}
	if what != scriptedCallback { // the timer starts up to one heartbeat before the callback
		fix = cure{fix.instead + ", or raise " + key, s.set(key, answer.Covering(need, s.plan.Config.HeartbeatInterval))}
	}
	v.report(path, fix, "%s, but %s is %s. A rebalance that waits for the callback removes the member from the group",
		lasts(what, d), key, in(limit))
}

func processingLongerThanSession(v *view) {
	for _, s := range classic(v.setups(sessionTimeout, maxPollInterval, heartbeat)) {
		c, batch := s.plan.Config, rare(s.plan.Processing)
		need := batch + c.HeartbeatInterval
		v.backlogLongerThanSession(s)
		if !profileOf(s.plan).OnJava() || need < c.SessionTimeout || batch >= c.MaxPollInterval {
			continue
		}
		fix := v.longerSession(s.plan, "raise the session timeout above one batch plus one heartbeat interval",
			s.to+sessionTimeout, v.sessionFor(s.plan, batch))
		if batch >= answer.HangingPause {
			fix = cure{instead: "shorten the batch: with a session timeout that long, each rebalance would wait for it"}
		}
		v.report(s.at(sessionTimeout), fix,
			"%s. If poll() returns during a join, heartbeats resume only %s after the next poll(). By then %s (%s) has expired", lasts("processing", s.plan.Processing), in(c.HeartbeatInterval), sessionTimeout, in(c.SessionTimeout))
	}
}

func handlerLongerThanSession(v *view) {
	for _, s := range v.setups(sessionTimeout, handlerHeartbeat) {
		if profileOf(s.plan).HandlerSilent {
			what, d := v.oneRecord(s)
			if v.batchSize(s) > 1 {
				what, d = v.fullBatch(s)
			}
			v.silentHandler(s, s.at(sessionTimeout), what, d, true)
		}
		if profileOf(s.plan).CallbackSilent {
			v.silentCallback(s, s.at(sessionTimeout), "on-revoke", s.plan.OnRevoke)
			v.silentCallback(s, s.at(sessionTimeout), "on-assign", s.plan.OnAssign)
		}
	}
	for i := range v.Events {
		e := &v.Events[i]
		for _, at := range v.fleetsOf(e.Who) {
			switch s := v.setupOf(at); {
			case v.transientStall(e) && remedy.SilentInStall(s.fleet): // without a handler, the application awaits something else
				v.silentHandler(s, eventKey(i, "for"), thisStall, e.For, v.isolated(e))
			case e.Do == scenario.SlowRevoke && profileOf(s.plan).CallbackSilent:
				v.silentCallback(s, eventKey(i, "for"), thisCallback, e.For)
			}
		}
	}
}

// silentHandler reports a handler that runs for a session or longer, and keeps its client from sending heartbeats.
func (v *view) silentHandler(s setup, path, what string, d random.Distribution, harmless bool) {
	c, need := s.plan.Config, rare(d)
	beats := c.HandlerHeartbeat > 0 && what != thisStall // a stall does not call heartbeat()
	if need < c.SessionTimeout || beats {
		return
	}
	enough := v.sessionFor(s.plan, need+c.FetchMaxWait)
	fix := v.longerSession(s.plan, s.advise(answer.ShortenBatches)+"; or raise the session timeout", s.to+sessionTimeout, enough)
	batches := 1
	if what == aFullBatch && c.EachBatch { // a member finishes the fetched batch of each partition before it rejoins
		members := max(1, s.fleet.Count)
		batches = max(1, (v.partitionsOf(v.groupOf(s.fleet))+members-1)/members)
	}
	evictedInRebalance := c.RebalanceTimeout > 0 && need+c.HeartbeatInterval >= c.RebalanceTimeout/time.Duration(batches)
	if evictedInRebalance {
		fix = cure{instead: s.advise(answer.ShortenBatches) + "; or raise both the session timeout and " + rebalanceTimeout}
	}
	if fewer := s.advise(answer.FewerRecords); what == aFullBatch && fewer != "" && v.smallerBatchFits(s, c.SessionTimeout-c.HeartbeatInterval) {
		fix = s.fewerRecords(v.Scenario, fewer)
	}
	v.report(path, v.unlessOverlapped(fix, harmless),
		"%s, and %s sends no heartbeats until its handler returns. The member is evicted after %s (%s), and its records are redelivered",
		lasts(what, d), s.plan.Client, sessionTimeout, in(c.SessionTimeout))
}

const thisCallback = "this callback"

// silentCallback reports a rebalance callback that keeps its client from sending heartbeats for a session timeout.
func (v *view) silentCallback(s setup, path, what string, d random.Distribution) {
	c, need := s.plan.Config, rare(d)
	if need < c.SessionTimeout {
		return
	}
	fix, when := cure{instead: s.advise(answer.ShortenCallback)}, ""
	if what != thisCallback { // with a longer session timeout, the whole group would wait for a scripted callback
		enough := v.sessionFor(s.plan, need+c.HeartbeatInterval)
		fix = v.longerSession(s.plan, fix.instead+", or raise the session timeout", s.to+sessionTimeout, enough)
		when = " in every rebalance"
	}
	v.report(path, fix, "%s, and %s sends no heartbeats until the callback returns. The member is evicted after %s (%s)%s",
		lasts(what, d), s.plan.Client, sessionTimeout, in(c.SessionTimeout), when)
}

func joinDeadline(v *view) {
	for _, s := range classic(v.mixed(maxPollInterval)) {
		timeout := v.rebalanceTimeout(s.plan.Group)
		deadline := max(s.plan.Config.RequestTimeout, s.plan.Config.MaxPollInterval+joinGrace)
		if deadline >= timeout || !profileOf(s.plan).OnJava() {
			continue
		}
		v.report(s.at(maxPollInterval), cure{instead: "use the same " + maxPollInterval + " for the whole group: the shortest that fits its slowest batch"},
			"consumers of %s time out a JoinGroup after %s (%s plus 5s). A rebalance of group %s can last %s, its "+
				"largest %s, so they time out and rejoin repeatedly",
			s.fleet.Name, in(deadline), maxPollInterval, s.plan.Group, in(timeout), maxPollInterval)
	}
}
