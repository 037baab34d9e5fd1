package messages

import (
	"fmt"
	"strings"
)

// FieldsOf prints the fields that a message sets, but the library.
func FieldsOf(e *Event) string {
	var b strings.Builder
	text := func(key, value string) {
		if value != "" {
			fmt.Fprintf(&b, " %s=%q", key, value)
		}
	}
	number := func(key string, n int32) {
		if n != Unknown {
			fmt.Fprintf(&b, " %s=%d", key, n)
		}
	}
	number("broker", e.Broker)
	number("partition", e.Partition)
	text("client", e.Client)
	text("group", e.Group)
	text("member", string(e.Member))
	text("other", string(e.Other))
	text("instance", string(e.Instance))
	if len(e.List) > 0 {
		fmt.Fprintf(&b, " list=%q", e.List)
	}
	if len(e.Partitions) == 0 {
		number("count", e.Count)
	}
	if e.Quiet > 0 {
		number("quiet", e.Quiet)
	}
	number("generation", e.Generation)
	number("members", e.Members)
	number("static", e.Static)
	if e.State != 0 {
		fmt.Fprintf(&b, " state=%v", e.State)
	}
	if e.Reason != 0 {
		fmt.Fprintf(&b, " reason=%v", e.Reason)
	}
	text("client-reason", e.ClientReason)
	text("text", e.Text)
	if e.For != 0 {
		fmt.Fprintf(&b, " for=%v", e.For)
	}
	if d := e.Details; d != nil {
		fmt.Fprintf(&b, " details=%q,%q,%v,%v,%v", d.ClientID, d.ClientHost, d.SessionTimeout, d.RebalanceTimeout, d.Protocols)
	}
	if len(e.Partitions) > 0 {
		fmt.Fprintf(&b, " partitions=%q", e.Partitions)
	}
	return b.String()
}
