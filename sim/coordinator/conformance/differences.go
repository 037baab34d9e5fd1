package conformance

import (
	"encoding/hex"
	"regexp"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// This file has everything in a recording that is not compared, with the reason. What is not here and
// differs fails.

// Unsupported says why a trace is not replayed. Every trace is, so it returns "".
func (t *Trace) Unsupported() string { return "" }

// inFixedOrder sorts two runs of records whose order has no effect: those of a group's regexes, and the tombstones of
// members that leave in one request, which Kafka orders by an identity hash.
func inFixedOrder(records []Record) []Record {
	byText := func(a, b Record) int { return strings.Compare(a.Consumer, b.Consumer) }
	removal := []string{"consumer-current-member-assignment", "consumer-target-assignment-member", "consumer-member-metadata"}
	n := 0
	for n < len(records) && records[n].Type == removal[n%3] && strings.HasSuffix(records[n].Consumer, `"value":null}`) {
		n++
	}
	slices.SortFunc(records[:n-n%3], byText)
	start := 0
	for i, r := range records {
		if r.Type != "consumer-regular-expression" {
			start = i + 1
		}
		slices.SortFunc(records[start:i+1], byText)
	}
	return records
}

// sortAssignments orders the partitions in SyncGroup responses. A consumer group lists those that share a hash bucket in
// the order in which they were granted, which no client depends on.
func sortAssignments(replies []Reply) {
	for i, r := range replies {
		var a kmsg.ConsumerMemberAssignment
		if r.Assignment == nil || a.ReadFrom(bytesOf(*r.Assignment)) != nil {
			continue
		}
		for _, topic := range a.Topics {
			slices.Sort(topic.Partitions)
		}
		replies[i].Assignment = value(hex.EncodeToString(a.AppendTo(nil)))
	}
}

// hidden reports whether the firing of a timer is not compared, only what comes of it. A recording also
// shows the write time-outs of events that nobody waits for, and says of none whose it is.
func hidden(timer string) bool { return timer == writeTimeout }

// onWire leaves out of a reply how the handler failed: a client sees the error alone.
func onWire(r Reply) Reply {
	r.Exception = nil
	return r
}

var (
	requestDump = regexp.MustCompile(`(?s)^(Operation \S+ with ).*( hit an unexpected exception: )`)
	regexList   = regexp.MustCompile(`^(.* to refresh regular expressions \[)(.*)(\] in \d+ms\.)$`)
	topicIDs    = regexp.MustCompile(`(DeletedTopic\[id=|state for topics \[)[\w-]*`)
)

// bare leaves out of a log line the dump of a request, which has fields that are not modelled, and the ids
// of deleted topics, which the recorder made up.
//
// Two more differences are the recorder's: what it marks stale belongs to a shard that was unloaded
// before, whose left-over timers fire without being shown (segments), and what we hand to the log as one batch for each event is one batch there, so that a
// refused one is logged once, with all its records (brokerLog.note).
func bare(line string) string {
	switch {
	case strings.HasPrefix(line, "Operation "):
		return requestDump.ReplaceAllString(line, "$1…$2")
	case strings.Contains(line, "protocol is malformed: "): // Java's parser words the rest
		return line[:strings.Index(line, "malformed: ")]
	case strings.Contains(line, "] Scanned ") && regexList.MatchString(line):
		parts := regexList.FindStringSubmatch(line)
		return parts[1] + strings.Join(slices.Sorted(strings.SplitSeq(parts[2], ", ")), ", ") + parts[3]
	case strings.HasPrefix(line, "Generated "):
		return topicIDs.ReplaceAllString(line, "$1")
	}
	return line
}
