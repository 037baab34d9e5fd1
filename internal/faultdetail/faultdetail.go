// Package faultdetail has the values of incident.FaultDetail that are not part of the public API. They count down from
// the end of its range.
package faultdetail

// Loop marks the evictions or shutdowns of a consumer that keeps restarting.
const Loop = 255

// Filtered marks a wait in a log that omits evictions, so that one may have ended it.
const Filtered = 254

// Hung marks the expiry of a member that kept sending heartbeats without rejoining, and then stopped.
const Hung = 253

// Assigning marks a leader that sent its assignment late or never.
const Assigning = 252

// Revoking marks an expiry in a join phase, if the library may send no heartbeats during its revoke callback.
// Among the causes of a reproduction, it also marks a callback that the log shows.
const Revoking = 251

// Scheduled marks the evictions that end the runs of a scheduled job.
const Scheduled = 250

// Absent marks the removal or replacement of a static member that had blocked join phases. Fault.For counts from the first.
const Absent = 249

// LateRejoin marks a late rejoin that a batch or a revoke callback can explain. Only the causes of a reproduction have it.
const LateRejoin = 248

// Handler marks the expiries of members that fell silent as soon as they got their partitions.
const Handler = 247

// BackOff marks slow processing if one sleep of Spring's error handler would explain it.
const BackOff = 246

// FirstPoll marks poll timeouts that follow the assignments. Only the causes of a reproduction have it.
const FirstPoll = 242

// Recreated marks joins by consumers that running processes keep creating. Only the causes of a reproduction have it.
const Recreated = 241

// Unfinished marks a log that ends in a join phase without showing a fault. Only the causes of a reproduction have it.
const Unfinished = Unhandled - 1

// Blocked marks poll timeouts during which the application logged timeouts of calls to another service.
const Blocked = Unfinished - 1

// SlowShutdown marks the eviction of a member whose process exited while a listener was still running.
const SlowShutdown = Blocked - 1

// SlowWrites marks a wait for a member during which writes to __consumer_offsets seem to have timed out, for some of the time.
const SlowWrites = SlowShutdown - 1

// SharedStall marks poll timeouts of most members at one time. Only the causes of a reproduction have it.
const SharedStall = SlowWrites - 1

// ClosedLate marks the expiries in a deployment whose other members left in time. Only the causes of a reproduction have it.
const ClosedLate = SharedStall - 1

// SharedKill marks restarts of most members at one time. Only the causes of a reproduction have it.
const SharedKill = ClosedLate - 1

// AfterRestart marks a hang in a rebalance that an assumed restart began. Only the causes of a reproduction have it.
const AfterRestart = SharedKill - 1

// OnAssign marks time that a member spent in its assign callback.
const OnAssign = AfterRestart - 1

// Batches marks a revocation or a rebalance that took one step with each poll. Fault.For is the time between two polls.
const Batches = OnAssign - 1

// RareHeartbeats marks sessions that time out back to back, although the consumer can join each time.
const RareHeartbeats = Batches - 1

// BusyLoop marks a crash loop whose members had stopped polling. Only the causes of a reproduction have it.
const BusyLoop = RareHeartbeats - 1

// WarmUp marks the probing rebalances of Streams. Only the causes of a reproduction have it.
const WarmUp = BusyLoop - 1

// ShortSession marks a member that gave up its ID in a coordinator move, with a session timeout below the default.
const ShortSession = WarmUp - 1

// Unlisted marks a late rejoin that analyze blames, but that no scenario repeats. Only the causes of a reproduction have it.
const Unlisted = ShortSession - 1

// StillDown marks a fault after which a consumer failed and did not rejoin. Only the causes of a reproduction have it.
const StillDown = Unlisted - 1

// AfterAssignment marks a wait for members that were still busy with their previous assignment.
const AfterAssignment = StillDown - 1

// Visitor marks a member that may belong to another application. Only the causes of a reproduction have it.
const Visitor = AfterAssignment - 1

// Restarting marks repeated restarts that outrank the fault that the runs test. Only the causes of a reproduction have it.
const Restarting = Visitor - 1

// FullStop marks a group whose members all left, and were soon replaced. Only the causes of a reproduction have it.
const FullStop = Restarting - 1

// Unsynced marks the expiries of members that repeatedly sent nothing after a join phase.
const Unsynced = FullStop - 1

// SlowLoad marks a coordinator move in which the offsets partition took long to load. Fault.For is that time.
const SlowLoad = Unsynced - 1

// LongMove marks a long time between the unload by one broker and the load by another. Fault.For is that time.
const LongMove = SlowLoad - 1

// These mark what starts frequent rebalances in which no member fails. Only the causes of a reproduction have them.
const (
	Requested = 245 - iota
	Metadata
	Joins
)

// RuleOutCommits ends the evidence of a fault that slow writes to __consumer_offsets can explain too.
const RuleOutCommits = " First rule out slow offset commits (commit-latency-max): no client change helps with those."

// Gap describes a long time between the unload of a group and its next load.
func Gap(length string) string {
	return "No broker in these logs had the group for " + length + ". Unless a broker's log is missing, " +
		"its brokers were down or __consumer_offsets loaded slowly."
}

// Entries of incident.Group.Missing that a diagnosis treats apart.
const (
	EarlierLines    = "earlier lines: the group already existed when the log starts"
	EarlierEviction = "earlier lines, to see when and why that member was removed"
	LateRejoins     = "the consumers' logs, to see which one rejoined late and why"
	DebugLog        = "the DEBUG log of the broker's logger org.apache.kafka.coordinator.group.GroupMetadataManager, " +
		"for the epoch of each member"
)

// OmittedLines is the entry of reproduce.Reproduction.Doubts for a broker log that is filtered.
const OmittedLines = "some joins and removals of members, because the log is filtered"

// OutageLength is that entry for a coordinator that stopped without logging it.
const OutageLength = "how long the group had no coordinator"
