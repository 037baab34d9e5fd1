package answer

import (
	"slices"
	"time"

	"simulate/internal/kafka"
)

// Margin is the factor by which faults may grow before a recommendation stops working.
const Margin = 1.5

// WithMargin returns Margin times d.
func WithMargin(d time.Duration) time.Duration { return time.Duration(Margin * float64(d)) }

// RoundTimeouts are the values that recommendations use, in ascending order.
var RoundTimeouts = []time.Duration{
	10 * time.Second, 15 * time.Second, 20 * time.Second, 25 * time.Second, 30 * time.Second, 45 * time.Second,
	time.Minute, 90 * time.Second, 2 * time.Minute, 3 * time.Minute, 5 * time.Minute, 10 * time.Minute,
	15 * time.Minute, 20 * time.Minute, 30 * time.Minute,
}

// RoundUp returns the smallest round timeout that is at least d.
func RoundUp(d time.Duration) time.Duration {
	if i, _ := slices.BinarySearch(RoundTimeouts, d); i < len(RoundTimeouts) {
		return RoundTimeouts[i]
	}
	return (d + time.Hour - 1).Truncate(time.Hour)
}

// Covering returns the round timeout that outlasts a fault with the margin.
func Covering(fault, heartbeat time.Duration) time.Duration {
	return RoundUp(WithMargin(fault) + heartbeat)
}

// DefaultSession is Kafka's default session timeout.
const DefaultSession = kafka.DefaultSession

// UsualSession returns the least session timeout that is advised against evictions. One below Kafka's default may not
// outlast a dead connection, but some clients cannot wait that long for a crashed member to expire.
func UsualSession(client string, requestTimeout time.Duration) time.Duration {
	const shorter = 30 * time.Second
	if AbandonsJoin(client) && requestTimeout >= shorter && requestTimeout < DefaultSession {
		return shorter
	}
	return DefaultSession
}

// AbandonsJoin reports whether a client waits for a JoinGroup response only as long as for any other.
func AbandonsJoin(client string) bool { return client == "sarama" || client == "aiokafka" }

// ShortestSession is the shortest session timeout that is ever proposed.
const ShortestSession = 20 * time.Second

// DefaultHeartbeat is the default heartbeat interval of the classic protocol.
const DefaultHeartbeat = 3 * time.Second

// RoundRecords are the values of max.poll.records that recommendations use, in descending order.
var RoundRecords = []int{5000, 2000, 1000, 500, 200, 100, 50, 20, 10, 5, 2, 1}

// LongestForPauses is the longest session timeout that is a reasonable cure for a pause or a network fault.
const LongestForPauses = 90 * time.Second

// HangingPause is the length from which a pause should fail over like a crash.
const HangingPause = 2 * time.Minute

// IsOutage reports whether no such timeout outlasts a network fault by half, so that the partitions should fail over.
func IsOutage(length, heartbeat time.Duration) bool {
	return WithMargin(length)+heartbeat > LongestForPauses
}

// EndlessBacklog is the backlog of a reproduced topic whose consumers never catch up. Logs do not show the real one.
const EndlessBacklog = 1_000_000_000

// TwoBatches states a limit of the Java client that the simulated one does not have. docs/consumer-protocol.md has the
// measurement.
const TwoBatches = "Under the consumer protocol, Java 4.2 to 4.4 can count two batches in a row as one poll interval."

// Outdoes reports whether one fix leaves over a third of the current downtime, and a better one removes most of that.
func Outdoes(better, other, current time.Duration) bool { return 3*other > current && 4*better < other }
