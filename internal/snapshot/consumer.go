package snapshot

import (
	"cmp"
	"encoding/json"
	"slices"

	"simulate/sim/coordinator"
	"simulate/sim/wire"
)

// The record types of a consumer group (KIP-848).
const (
	epochRecord      = 3
	memberRecord     = 5
	targetRecord     = 6
	assignmentRecord = 8
)

// awayEpoch is the epoch of a static member that has left temporarily.
const awayEpoch = -2

// consumerRecord is a record of a consumer group. Its JSON keys are those of the decoded form in simulate.offsets/1.
type consumerRecord struct {
	kind          int
	group, member string
	tombstone     bool

	Epoch              int32           `json:"epoch"`
	State              int             `json:"state"`
	Assigned           []grant         `json:"assigned"`
	Revoking           []grant         `json:"revoking"`
	Instance           string          `json:"instance"`
	ClientID           string          `json:"client_id"`
	ClientHost         string          `json:"client_host"`
	Topics             []string        `json:"topics"`
	RebalanceTimeoutMs int32           `json:"rebalance_timeout_ms"`
	Assignor           string          `json:"assignor"`
	Classic            *classicSession `json:"classic"`
}

type classicSession struct {
	SessionTimeoutMs int32 `json:"session_timeout_ms"`
}

type grant struct {
	Topic     string `json:"topic_id"`
	Partition int32  `json:"partition"`
}

// consumerRecordOf converts through JSON, because the types of the values are internal to the simulation.
func consumerRecordOf(r *coordinator.ConsumerRecord) *consumerRecord {
	out := &consumerRecord{kind: int(r.Type), group: r.Group, member: r.Key, tombstone: r.Value == nil}
	if text, err := json.Marshal(r.Value); err != nil || json.Unmarshal(text, out) != nil {
		out.kind = 0
	}
	return out
}

func (h *History) consumer(partition int32, r *consumerRecord) {
	g := h.group(r.group, partition)
	if g == nil {
		return
	}
	if g.Protocol != wire.ConsumerProtocol && !r.tombstone {
		g.Protocol, g.ProtocolType, g.Assignor = wire.ConsumerProtocol, "consumer", ""
		if h.retract(g, func(c *Change) bool { return c.Kind == Deleted }) != nil {
			h.add(g, Change{Kind: Converted})
		}
	}
	switch m := g.members[r.member]; {
	case r.kind == memberRecord && !r.tombstone:
		h.described(g, r)
	case r.kind == memberRecord && m != nil:
		h.add(g, g.remove(m, g.latestCommit(func(id string) bool { return id != m.ID })))
	case r.kind == epochRecord && r.tombstone:
		h.add(g, Change{Kind: Deleted})
	case r.tombstone:
	case r.kind == epochRecord:
		h.add(g, Change{Kind: Epoch, Number: r.Epoch})
	case r.kind == targetRecord:
		h.add(g, Change{Kind: Target, Number: r.Epoch})
	case r.kind == assignmentRecord && m != nil:
		h.assigned(g, m, r)
	}
}

// described takes a member's metadata, which is written when it joins or changes its subscription.
func (h *History) described(g *groupHistory, r *consumerRecord) {
	now := &Member{
		ID: r.member, Instance: r.Instance, ClientID: r.ClientID, Host: r.ClientHost, RebalanceTimeoutMs: r.RebalanceTimeoutMs,
		Topics: r.Topics, Classic: r.Classic != nil,
	}
	if now.Classic {
		now.SessionTimeoutMs = r.Classic.SessionTimeoutMs
	}
	g.Assignor = cmp.Or(r.Assignor, g.Assignor)
	if m := g.members[r.member]; m != nil {
		m.Member = now
		return
	}
	g.members[r.member] = &memberHistory{Member: now, lastSeen: h.at}
	c := Change{Kind: Joined, Member: now}
	if old := h.retract(g, func(c *Change) bool {
		return c.Kind == Removed && now.Instance != "" && c.Member.Instance == now.Instance
	}); old != nil {
		c.Kind, c.Previous, c.LastCommitMs = Replaced, old.Member.ID, old.LastCommitMs
	}
	h.add(g, c)
}

func (h *History) assigned(g *groupHistory, m *memberHistory, r *consumerRecord) {
	if m.lastSeen = h.at; r.Epoch == awayEpoch { // every change of a member's state answers its heartbeat
		h.add(g, Change{Kind: Away, Member: m.Member})
		return
	}
	c := Change{Kind: Reconciled, Member: &Member{ID: m.ID}, Number: r.Epoch, State: wire.MemberStable.String()}
	if r.State > 0 && r.State <= int(wire.UnreleasedPartitions) {
		c.State = wire.MemberState(r.State).String()
	}
	var owned []wire.TopicPartition
	for i, p := range slices.Concat(r.Assigned, r.Revoking) {
		if len(m.Topics) == 1 { // commits have had topic IDs only since Kafka 4.1
			p.Topic = m.Topics[0]
			g.progressOf(wire.TopicPartition(p))
		}
		if owned = append(owned, wire.TopicPartition(p)); i < len(r.Assigned) {
			c.Partitions = append(c.Partitions, owned[i].String())
		}
	}
	if g.own(m, owned); len(r.Revoking) == 0 {
		m.revokingSince = 0
	} else {
		m.revokingSince = cmp.Or(m.revokingSince, h.at)
	}
	h.add(g, c)
}
