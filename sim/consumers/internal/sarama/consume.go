package sarama

import (
	"simulate/sim/clock"
	"simulate/sim/consumers/internal/core"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// saramaConsumeLoop is the application's goroutine: it calls Consume() again and again, and Close() in the end.
type saramaConsumeLoop struct {
	stage   saramaStage
	wait    core.Wait
	retries int // of this attempt to join
	warm    bool
	tries   int // of OffsetFetch
	answer  *wire.JoinGroupResponse
	err     core.Failure // what Consume() will return; the zero value is no error
	failed  bool         // Close() follows an error after which the application does not go on
}

// saramaStage is how far Consume(), or Close(), has come.
type saramaStage uint8

const (
	saramaBoots        saramaStage = iota
	saramaUnsubscribed             // the application waits for a subscription
	saramaPauses                   // it waits after an error
	saramaRefreshes                // Metadata
	saramaFinds                    // FindCoordinator
	saramaCold                     // Plan.JoinNotBefore
	saramaJoins                    // JoinGroup
	saramaBalances                 // the leader's Metadata
	saramaAssigns                  // the leader's strategy
	saramaSyncs                    // SyncGroup
	saramaRetries                  // waits before it joins again
	saramaFindsAgain               // FindCoordinator after that
	saramaManages                  // FindCoordinator for the offsets of claims
	saramaInitializes              // OffsetFetch
	saramaSetsUp                   // Setup()
	saramaInSession
	saramaReleases     // claims end
	saramaCleansUp     // Cleanup()
	saramaFlushes      // their last commit
	saramaQuiets       // the heartbeat goroutine ends
	saramaFindsToLeave // Close(): FindCoordinator
	saramaLeaves       // Close(): LeaveGroup
)

// at lets the application's goroutine wait in a stage.
func (p *sarama) at(stage saramaStage, kind core.WaitKind, until clock.Time) {
	p.consume.stage = stage
	p.wait(kind, until)
}

func (p *sarama) wait(kind core.WaitKind, until clock.Time) {
	since := p.Now
	if kind == p.consume.wait.Kind {
		since = p.consume.wait.Since
	}
	p.consume.wait = core.Wait{Kind: kind, Since: since, Until: until}
}

// consumeDue returns when the application's goroutine goes on although nothing arrives.
func (p *sarama) consumeDue() clock.Time {
	switch p.consume.stage {
	case saramaReleases:
	case saramaInSession:
		return p.session.watch
	default:
		return p.consume.wait.Until
	}
	due := clock.Never
	if !p.handlersBusy() || p.fetch.claims && !p.session.reconciling {
		due = p.claimsEnd()
	}
	if p.session.reconciling {
		due = min(due, p.session.revokeUntil)
	}
	return due
}

// consumeWakes lets the application's goroutine go on if it can. It reports whether it did.
func (p *sarama) consumeWakes() bool {
	switch p.consume.stage {
	case saramaInSession:
		return p.sessionEnds()
	case saramaReleases:
		return p.release()
	case saramaQuiets:
		return p.quiet()
	}
	if p.Now < p.consume.wait.Until {
		return false
	}
	switch p.consume.stage {
	case saramaBoots, saramaUnsubscribed, saramaPauses:
		p.callConsume()
	case saramaCold:
		p.sendJoin()
	case saramaAssigns:
		p.sendSync()
	case saramaRetries:
		p.rejoin()
	case saramaInitializes:
		p.manageClaims()
	case saramaSetsUp:
		p.setUp()
	case saramaCleansUp:
		p.cleanedUp()
	}
	return true
}

// callConsume is the application's call of Consume(), unless it is to end, or has no topics. Consume() begins with
// Metadata. sarama: consumerGroup.Consume.
func (p *sarama) callConsume() {
	if p.Asked.Stop {
		p.leave()
		return
	}
	p.obey()
	if p.Subscription.None() {
		p.at(saramaUnsubscribed, core.WaitSubscription, clock.Never)
		return
	}
	p.consume.err = core.Failure{}
	p.at(saramaRefreshes, core.WaitCoordinator, clock.Never)
	p.inquire(saramaConsumeCaller, wire.Metadata)
}

// obey carries out what the application was asked to do before it calls Consume() again, which enforces a rebalance
// by itself.
func (p *sarama) obey() {
	p.Asked.Enforce = false
	for to, ok := p.NextSubscription(); ok; to, ok = p.NextSubscription() {
		p.ChangeSubscription(to)
	}
}

// consumeInformed goes on when any broker has answered, or none has.
func (p *sarama) consumeInformed(api wire.API, ok bool) {
	switch p.consume.stage {
	case saramaRefreshes:
		p.refreshed(ok)
	case saramaFinds:
		p.foundToJoin(ok)
	case saramaFindsAgain:
		p.foundToRejoin(ok)
	case saramaBalances:
		p.balanced(ok)
	case saramaManages:
		p.offsets.knows = ok
		p.fetchOffsets()
	case saramaFlushes:
		p.offsetsInformed(saramaConsumeCaller, ok)
	case saramaFindsToLeave:
		p.sendLeave()
	}
}

func (p *sarama) refreshed(ok bool) {
	f := saramaOutOfBrokers
	if p.Misses(p.Metadata.Topics) {
		f = saramaError(wire.UnknownTopicOrPartition)
	}
	switch {
	case !ok && p.session.reconciling:
		p.reconcileFails(f)
	case !ok:
		p.joinFails(f)
	case p.session.reconciling:
		p.manageClaims()
	default:
		p.consume.retries = saramaJoinRetries
		p.joinSync()
	}
}

// consumeAnswered handles the answer to a request of Consume() or Close().
func (p *sarama) consumeAnswered(sent core.PendingRequest, r wire.Response) {
	if r.Err == wire.NetworkException {
		p.Disconnect(sent.Conn)
	}
	switch sent.API {
	case wire.JoinGroup:
		p.joinWasAnswered(r)
	case wire.SyncGroup:
		p.syncWasAnswered(r)
	case wire.OffsetFetch:
		p.offsetsFetched(r)
	case wire.LeaveGroup:
		p.left()
	}
}

// saramaOutOfBrokers is the error when no broker answers. sarama: ErrOutOfBrokers.
var saramaOutOfBrokers = core.Failure{Err: wire.NetworkException, Exception: "ErrOutOfBrokers"}

// saramaError returns the failure by an error that the coordinator answered with, or by a lost connection.
func saramaError(err wire.Err) core.Failure {
	if err == wire.NetworkException { // it stands for a lost connection
		return core.Failure{Err: err, Exception: "a lost connection"}
	}
	return core.Failure{Err: err, Exception: err.String()}
}

// consumeReturns ends Consume(). After an error the application waits a moment and calls it again, unless there is no
// point in that.
func (p *sarama) consumeReturns() {
	f := p.consume.err
	p.session = saramaSession{watch: clock.Never}
	switch {
	case p.Asked.Stop || f == core.Failure{}:
		p.callConsume()
	case p.IsEndedBy(f.Err, f.Exception):
		p.consume.failed = true
		p.leave()
	default:
		p.at(saramaPauses, core.WaitProcessing, p.Now.Add(p.Plan.PollAgain))
	}
}

// leave is Close(), once Consume() has returned: a dynamic member leaves its group. sarama: consumerGroup.leave.
func (p *sarama) leave() {
	if p.MemberID == "" {
		p.left()
		return
	}
	p.at(saramaFindsToLeave, core.WaitClose, clock.Never)
	if p.Coordinator < 0 {
		p.inquire(saramaConsumeCaller, wire.FindCoordinator)
		return
	}
	p.sendLeave()
}

func (p *sarama) sendLeave() {
	if p.Coordinator < 0 || p.Who.Instance != "" {
		p.left()
		return
	}
	p.at(saramaLeaves, core.WaitClose, clock.Never)
	p.RecordLeave(core.LeavesClosing)
	p.call(saramaConsumeCaller, core.CoordinatorConn, p.LeaveRequest(core.LeavesClosing))
}

func (p *sarama) left() {
	p.State = core.Unjoined
	if p.consume.failed {
		p.exit(trace.Failed)
		return
	}
	p.exit(trace.Stopped)
}

// callsListener lets the application's goroutine wait in Setup() or Cleanup(). It reports false if that takes no time.
func (p *sarama) callsListener(stage saramaStage, name string, kind core.CallbackKind) bool {
	if len(p.Assigned) == 0 {
		return false
	}
	d := p.ListenerTakes(core.ListenerCall{Kind: kind})
	if d == 0 {
		return false
	}
	p.at(stage, core.WaitListener, p.Now.Add(d))
	p.RecordCallback(name, p.Assigned, d)
	return true
}

// listenerReturned notes that Setup() or Cleanup() has returned. It reports whether with an error.
func (p *sarama) listenerReturned(name string) bool {
	if w := p.consume.wait; w.Kind == core.WaitListener {
		p.RecordReturned(name, w.Since)
	}
	return p.ThrowsNow(p.Assigned)
}
