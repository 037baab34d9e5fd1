package fidelity

import (
	"fmt"
	"slices"
	"strings"
)

// claimBurstMs is the time within which the claims of one rebalance start or end.
const claimBurstMs = 100

// withClaims turns the claims that a cooperative sarama member starts and ends within a session into assigned and
// revoked callbacks. Claims that Setup or Cleanup already reports stay as they are.
func withClaims(events []recordedCallback) []recordedCallback {
	var all []recordedCallback
	last := map[string]int{} // member -> index of its last callback made of claims
	for i, e := range events {
		switch {
		case e.Kind == "claim-started" && !reported(events, i, -1, "assigned"):
			e.Kind = "assigned"
		case e.Kind == "claim-ended" && !reported(events, i, +1, "revoked"):
			e.Kind = "revoked"
		default:
			all = append(all, e)
			continue
		}
		if n, ok := last[e.Who]; ok && all[n].Kind == e.Kind && e.AtMs-all[n].AtMs < claimBurstMs {
			all[n].Partitions = slices.Concat(all[n].Partitions, e.Partitions)
			continue
		}
		last[e.Who], all = len(all), append(all, e)
	}
	return all
}

// reported reports whether the member's nearest event about the same partition, in one direction, is of that kind.
func reported(events []recordedCallback, claim, direction int, kind string) bool {
	c := events[claim]
	for i := claim + direction; i >= 0 && i < len(events); i += direction {
		e := events[i]
		if e.Who == c.Who && slices.ContainsFunc(e.Partitions, func(p string) bool { return slices.Contains(c.Partitions, p) }) {
			return e.Kind == kind
		}
	}
	return false
}

// cooperativeSarama reports whether a sarama member uses cooperative-sticky. That assignor takes partitions in Go's
// random map order (stickyBalanceStrategy.Plan), so only their number can be compared.
func (r recordedRun) cooperativeSarama() bool {
	for _, m := range r.Members {
		if m.Client == "sarama" && strings.Contains(fmt.Sprint(m.Config["partition.assignment.strategy"]), "cooperative-sticky") {
			return true
		}
	}
	return false
}

// partitionCount replaces a list of partitions with its length.
func partitionCount(list string) string {
	return fmt.Sprintf("count=%d", len(strings.FieldsFunc(list, func(r rune) bool { return r == ' ' || r == ',' })))
}

// counted returns the callbacks as they are compared.
func (o *Observed) counted(callbacks []Callback) []Callback {
	if !o.RandomPartitions {
		return callbacks
	}
	callbacks = slices.Clone(callbacks)
	for i := range callbacks {
		callbacks[i].Partitions = partitionCount(callbacks[i].Partitions)
	}
	return callbacks
}
