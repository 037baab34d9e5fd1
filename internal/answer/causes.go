package answer

import (
	"slices"
	"time"
)

// The values of an event's key cause.
const (
	OutOfMemory      = "out-of-memory"
	ApplicationError = "application-error"
	Dependency       = "dependency"
	SlowShutdown     = "slow-shutdown"
)

// Cause is something behind a fault that no simulation shows. A scenario can state it.
type Cause struct {
	Sentence string
	Fix      FixID
}

// Causes describes each value.
var Causes = map[string]Cause{
	OutOfMemory:      {"the process ran out of memory", FixMemory},
	ApplicationError: {"the application failed with an error", FixError},
	Dependency:       {"another service did not answer", RepairService},
	SlowShutdown:     {"a listener outlasted the shutdown", FinishListener},
}

// supposeOtherCause are the fixes that look for the cause, or that suppose slow work or a missing close().
var supposeOtherCause = []FixID{FindCrash, StopCrashLoop, MeasureFault, CloseOnExit, StaggerRollout, ShortenBatches, FewerRecords}

// outlastFault are the fixes that keep a member in its group until the fault ends.
var outlastFault = []FixID{RaisePoll, RaiseSession, CallHeartbeat}

// IsServiceOutage reports whether a stall is a wait for another service that is too long for a timeout to outlast.
func IsServiceOutage(cause string, stall time.Duration) bool {
	return cause == Dependency && stall >= HangingPause
}

// dependOnProtocol are the fixes whose gain under one rebalance protocol says nothing about the other.
var dependOnProtocol = []FixID{Static, Dynamic, LowerSession, RaiseSession, MoreHeartbeats}

// forCause puts the fix for the stated cause first, and drops those that it or a rollback makes pointless.
func (c Case) forCause(ids []FixID) []FixID {
	ids = slices.DeleteFunc(ids, func(id FixID) bool { return c.RolledBack && slices.Contains(dependOnProtocol, id) })
	cause, stated := Causes[c.Cause]
	if !stated {
		return ids
	}
	pointless := func(id FixID) bool {
		return id == cause.Fix || slices.Contains(supposeOtherCause, id) || !c.BriefWait && slices.Contains(outlastFault, id)
	}
	return append([]FixID{cause.Fix}, slices.DeleteFunc(ids, pointless)...)
}
