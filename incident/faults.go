package incident

import (
	"cmp"
	"slices"
	"time"

	"simulate/incident/logs"
	"simulate/internal/faultdetail"
	"simulate/sim/wire"
)

// FaultKind is something that happened to a consumer or to its coordinator.
type FaultKind string

// The kinds of faults. Their values appear in JSON and on the command line.
const (
	FaultCrash       FaultKind = "crash"
	FaultRestart     FaultKind = "restart"
	FaultPause       FaultKind = "pause"
	FaultNetwork     FaultKind = "network"
	FaultSlow        FaultKind = "slow-processing"
	FaultDeployment  FaultKind = "deployment"
	FaultCoordinator FaultKind = "coordinator-move"
	FaultDuplicate   FaultKind = "duplicate-instance"
)

// FaultKinds lists all kinds.
func FaultKinds() []FaultKind {
	return []FaultKind{FaultCrash, FaultRestart, FaultPause, FaultNetwork, FaultSlow, FaultDeployment, FaultCoordinator, FaultDuplicate}
}

var faultWords = map[FaultKind]struct{ title, check string }{
	FaultCrash:       {"crash", "the client log ends; exit code or OOMKilled"},
	FaultRestart:     {"restart without LeaveGroup", "start-up lines in the client log; restart count"},
	FaultPause:       {"process pause", "a gap in the client log; GC log, CPU throttling"},
	FaultNetwork:     {"network loss", "the client keeps logging, with request timeouts"},
	FaultSlow:        {"slow processing", "a poll timeout in the client log; batch duration"},
	FaultDeployment:  {"deployment or shutdown", "shutdown lines in the client log; rollout history"},
	FaultCoordinator: {"coordinator move", "a broker logs that it loads __consumer_offsets"},
	FaultDuplicate:   {"duplicate group.instance.id", "a second process logs FENCED_INSTANCE_ID"},
}

func (k FaultKind) String() string { return string(k) }

// Title returns the name of the kind in a sentence.
func (k FaultKind) Title() string { return faultWords[k].title }

// Check returns the log line or metric that would confirm the kind.
func (k FaultKind) Check() string { return faultWords[k].check }

// SlowHandlerCheck is what tells a pause or a slow handler from the other candidates; see Fault.Handler.
const SlowHandlerCheck = "GC log; handler duration in kafkajs or aiokafka"

// Symptom is how a fault shows in the logs.
type Symptom uint8

// The symptoms, the most serious first.
const (
	SymptomFenced      Symptom = iota // a static member was fenced
	SymptomPollTimeout                // max.poll.interval.ms expired
	SymptomExpired                    // a session expired
	SymptomNotRejoined                // the rebalance timeout removed a member
	SymptomRemoved                    // a client learned that it was removed, but not by which timer
	SymptomUnusedID                   // a member ID expired before its first use
	SymptomLateJoin                   // a join phase waited for a member for more than LateJoin, or a revocation was slow
	SymptomCoordinator                // the coordinator changed or was unavailable
	SymptomLeft                       // a member sent LeaveGroup
	SymptomReplaced                   // a static member returned with a new member ID
)

// FaultDetail is a circumstance that changes the fix for a fault.
type FaultDetail uint8

// The details.
const (
	NoDetail           FaultDetail = iota
	DetailRetired                  // the instance ID of an evicted static member never returns
	DetailRenamed                  // the same, and new instance IDs joined
	DetailDowngraded               // the eviction converted the group to the classic protocol
	DetailUnsubscribed             // the application unsubscribed and kept running
	DetailCommit                   // the auto-commit before a revocation was retried until it timed out
	DetailTopicChange              // no join or leave caused the revocation, so it may be DetailCommit
	DetailStays                    // the framework or the application sends no LeaveGroup when it shuts down
	DetailWrites                   // writes to __consumer_offsets failed or may have been slow, which can delay a rejoin or cost a member ID
	DetailAutoscaled               // the group grew and shrank repeatedly
	DetailNotReplaced              // members left, and their replacements joined late or never
)

// Title returns the name of a kind of fault under this circumstance.
func (d FaultDetail) Title(k FaultKind) string {
	switch {
	case d == faultdetail.Unauthorized:
		return "access denied"
	case d == faultdetail.OutOfMemory:
		return "out of memory"
	case d == faultdetail.Unreadable:
		return "unreadable record"
	case d == faultdetail.TaskFailed:
		return "failed Connect task"
	case d == faultdetail.ServiceError:
		return "unhandled timeout or connection error"
	case d == faultdetail.Unhandled:
		return "unhandled error"
	case d == faultdetail.SlowShutdown:
		return "listener outlasted the shutdown"
	case k == FaultSlow && d == faultdetail.Blocked:
		return "blocked call"
	case k == FaultSlow && d == faultdetail.Assigning:
		return "slow assignor"
	case k == FaultSlow && d == faultdetail.Handler:
		return "slow handler"
	case k == FaultSlow && d == faultdetail.Unsynced:
		return "no poll() during the join"
	case k == FaultSlow && d == faultdetail.OnAssign:
		return "slow assign callback"
	case k == FaultSlow && d == faultdetail.AfterAssignment:
		return "slow assign callback or first batch"
	case k == FaultSlow && d == faultdetail.BackOff:
		return "slow processing or back-off"
	case d == faultdetail.SlowLoad:
		return "slow load of __consumer_offsets"
	case d == faultdetail.RareHeartbeats:
		return "missing heartbeats"
	case k == FaultSlow && d == faultdetail.Batches:
		return "long batches"
	case k == FaultSlow && d == faultdetail.Revoking:
		return "slow revoke callback"
	case k == FaultDeployment && d == DetailAutoscaled:
		return "repeated scaling"
	case k == FaultDeployment && d == DetailRetired:
		return "scale-down or shutdown"
	case k == FaultDeployment && (d == DetailRenamed || d == faultdetail.Filtered):
		return "deployment with new instance IDs"
	case k == FaultDeployment && d == DetailStays, k == FaultRestart && (d == faultdetail.Filtered || d == faultdetail.Scheduled):
		return "shutdown without LeaveGroup"
	case k == FaultRestart && (d == faultdetail.Loop || d == faultdetail.BusyLoop):
		return "crash loop"
	case k == FaultDeployment && d == faultdetail.Loop:
		return "repeated restarts"
	case d == DetailUnsubscribed:
		return "unsubscribe() call"
	case d == DetailCommit:
		return "stuck offset commit"
	case k == FaultSlow && d == DetailWrites:
		return "failed offset commits"
	case d == DetailTopicChange:
		return "deleted topic or slow processing"
	}
	return k.Title()
}

// Fault is one symptom with the faults that can explain it.
type Fault struct {
	Symptom  Symptom
	Kinds    []FaultKind // at most three, the likeliest first; one if the evidence decides
	Also     []FaultKind // less likely candidates, which reproduce simulates only on request
	Detail   FaultDetail
	Evidence string // in full sentences
	Lines    []logs.Place
	Decisive logs.Place // the line that rules the other candidates out; zero if that is the first line, or none

	Member    wire.MemberID // "" if the logs do not name it
	Successor wire.MemberID // the member ID with which the consumer returned, if any
	Client    string        // client ID or instance ID; "" if unknown
	Library   logs.Library  // known only from a client log
	Protocol  string        // of the member, which in a migration is not always the group's; "" if unknown
	Peer      bool          // the fault is in another member than the client that logged it
	Callback  bool          // the time was spent in the revoke callback, or in the one that Detail.Title names
	Outage    bool          // the client could not connect: brokers were down or unreachable
	Handler   bool          // the library is unknown, so FaultPause also stands for a slow handler that stops heartbeats
	OneRecord bool          // the consumer listed max.poll.records = 1
	Inferred  bool          // the symptom is inferred from commit times, and no log confirms it

	Since   logs.Instant  // when the member was last known to be healthy; logs.NoTime if unknown
	At      logs.Instant  // when the symptom appeared; logs.NoTime without timestamps
	Until   logs.Instant  // when the member recovered; logs.NoTime if not logged
	For     time.Duration // how long the member is known to have been silent; 0 if unknown
	Overdue time.Duration // by how much a pause outlasted the session timeout; 0 if unknown
	Timeout time.Duration // that expired, as listed by the consumer or one that stalled with it; 0 if unknown

	blocked time.Duration // how long a rebalance had waited when the member was removed
	limit   time.Duration // on the time between polls, if it is not the default of Java
	usual   time.Duration // how long a healthy member can take to rejoin, if its library is known to be slow
	emptied time.Duration // how long the group had no members after this removal, if that was long
	others  int           // the members that wait in a rebalance
}

// Decide says what would tell the candidates apart. It is empty if there is only one.
func (f *Fault) Decide() string {
	if len(f.Kinds) < 2 {
		return ""
	}
	text := ""
	for _, k := range f.Kinds {
		text += " Signs of " + k.Title() + ": " + k.Check() + "."
	}
	return text[1:]
}

// conclude adds a sentence of evidence and the candidates that remain.
func (f *Fault) conclude(evidence string, kinds ...FaultKind) {
	if f.Evidence != "" && evidence != "" {
		f.Evidence += " "
	}
	f.Evidence += evidence
	f.Kinds = kinds
	f.Also = slices.DeleteFunc(slices.Clone(f.Also), func(k FaultKind) bool { return slices.Contains(kinds, k) })
}

// evicted reports whether the coordinator's session or rebalance timeout removed the member.
func (f *Fault) evicted() bool { return f.Symptom == SymptomExpired || f.Symptom == SymptomNotRejoined }

// subject names the member at the start of a sentence.
func (f *Fault) subject() string { return cmp.Or(f.Client, "A consumer") }

// UsesConsumerProtocol reports whether the member is known to use the consumer protocol (KIP-848).
func (f *Fault) UsesConsumerProtocol() bool { return f.Protocol == wire.ConsumerProtocol }
