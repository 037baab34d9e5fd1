package conformance

import (
	"cmp"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"simulate/sim/coordinator"
	"simulate/sim/internal/consumergroup"
	"simulate/sim/wire"
)

// Replies, records and states of consumer groups are compared as canonical JSON, so no recorded field is overlooked.

type object = map[string]any

// canonical returns JSON with sorted keys and lists: every list of a consumer group is a set.
func canonical(v any) string {
	var tree any
	if err := json.Unmarshal([]byte(marshal(v)), &tree); err != nil {
		panic(err)
	}
	sortLists(tree)
	return marshal(tree)
}

func marshal(v any) string {
	text, err := json.Marshal(v)
	if err != nil {
		panic(err)
	}
	return string(text)
}

func sortLists(tree any) {
	switch tree := tree.(type) {
	case object:
		for key, child := range tree {
			// Recordings sort partitions, and list their epochs in the same order.
			if key != "partitions" && key != "assignmentEpochs" {
				sortLists(child)
			}
		}
	case []any:
		keyed := make([]string, len(tree))
		for i, child := range tree {
			sortLists(child)
			keyed[i] = marshal(child)
		}
		slices.Sort(keyed)
		for i, text := range keyed {
			tree[i] = json.RawMessage(text)
		}
	}
}

// consumerHead is what tells an entry of a consumer group from a classic one.
type consumerHead struct {
	At                      int64 `json:"t"`
	Reply                   int
	API, Type, Group, Error string
	State                   *string
}

func readHead(data []byte) (head consumerHead, consumer bool) {
	text := string(data)
	if !strings.Contains(text, `"type":"consumer`) && !strings.Contains(text, `"api":"consumer-`) {
		return head, false
	}
	err := json.Unmarshal(data, &head)
	return head, err == nil && strings.HasPrefix(head.API+head.Type, "consumer")
}

// UnmarshalJSON reads a reply of either protocol.
func (r *Reply) UnmarshalJSON(data []byte) error {
	if h, ok := readHead(data); ok {
		*r = Reply{At: h.At, Req: h.Reply, API: h.API, Error: h.Error, Consumer: canonical(json.RawMessage(data))}
		return nil
	}
	type classic Reply
	return strict(data, (*classic)(r))
}

// UnmarshalJSON reads a record of either group type.
func (r *Record) UnmarshalJSON(data []byte) error {
	if h, ok := readHead(data); ok {
		*r = Record{Type: h.Type, Consumer: canonical(json.RawMessage(data))}
		return nil
	}
	type classic Record
	return strict(data, (*classic)(r))
}

// UnmarshalJSON reads the state of either group type.
func (g *GroupState) UnmarshalJSON(data []byte) error {
	if h, ok := readHead(data); ok {
		*g = GroupState{Group: h.Group, State: h.State, Consumer: canonical(json.RawMessage(data))}
		return nil
	}
	type classic GroupState
	return json.Unmarshal(data, (*classic)(g))
}

// consumerHeartbeat decodes the line of a heartbeat, in which null differs from empty.
func consumerHeartbeat(op *Op, r *wire.Request) {
	in := struct {
		InstanceID, RackID, Regex *string
		Assignor                  string
		RebalanceTimeoutMs        int32
		Topics                    []string
		Owned                     *Topics
	}{RebalanceTimeoutMs: -1}
	if err := json.Unmarshal(op.line, &in); err != nil {
		panic("conformance: malformed heartbeat: " + err.Error())
	}
	// "" is null on our wire. Kafka refuses a blank string as it does an empty one.
	text := func(s *string) string {
		if s == nil {
			return ""
		}
		return cmp.Or(*s, " ")
	}
	body := &wire.ConsumerGroupHeartbeatRequest{
		Rack: text(in.RackID), RebalanceTimeoutMs: in.RebalanceTimeoutMs, Topics: in.Topics, Regex: in.Regex, Assignor: in.Assignor,
	}
	if in.Owned != nil {
		body.Owned = append([]wire.TopicPartition{}, *in.Owned...)
	}
	r.API, r.Body, r.Instance, r.ClientID = wire.ConsumerGroupHeartbeat, body, wire.InstanceID(text(in.InstanceID)), cmp.Or(op.Client, "c1")
}

var joiningID = regexp.MustCompile(`(?:\] (?:Static m|M)ember|Created a new member) ([\w-]{22}) `)

// unnamedID returns the member ID that Kafka made up for a heartbeat whose response was refused or delayed. A recording
// names an ID only once a response carries it, so this one is taken from the log.
func unnamedID(op *Op) string {
	if op.Op != "consumer-heartbeat" || op.Member != "" {
		return ""
	}
	for _, o := range op.Out {
		if o.Log != nil && joiningID.MatchString(o.Log.Text) {
			return joiningID.FindStringSubmatch(o.Log.Text)[1]
		}
	}
	return ""
}

func setNonZero[T comparable](o object, key string, v T) {
	var zero T
	if v != zero {
		o[key] = v
	}
}

func notNull(list []string) []string { return append([]string{}, list...) }

func byTopic(list []wire.TopicPartition) map[string][]int32 {
	topics := map[string][]int32{}
	for _, tp := range list {
		topics[tp.Topic] = append(topics[tp.Topic], tp.Partition)
	}
	return topics
}

func (n names) consumerReply(reply Reply, r wire.Response) Reply {
	reply.API = "consumer-heartbeat"
	o := object{"memberId": given(n.name(r.Member)), "memberEpoch": r.Generation, "heartbeatIntervalMs": 0}
	switch body := r.Body.(type) {
	case *wire.ConsumerGroupHeartbeatResponse:
		setNonZero(o, "message", n.inText(body.Message))
		if o["heartbeatIntervalMs"] = body.HeartbeatIntervalMs; body.Assignment != nil {
			o["assignment"] = byTopic(body.Assignment)
		}
	case *wire.ConsumerGroupDescribeResponse:
		groups := map[string]object{}
		for _, g := range body.Groups {
			groups[g.Group] = n.describedConsumerGroup(g)
		}
		reply.API, o = "consumer-describe", object{"groups": slices.AppendSeq([]object{}, maps.Values(groups))}
	}
	o["t"], o["reply"], o["api"], o["error"] = reply.At, reply.Req, reply.API, reply.Error
	reply.Consumer = canonical(o)
	return reply
}

func (n names) describedConsumerGroup(g wire.DescribedConsumerGroup) object {
	members := []object{}
	for _, m := range g.Members {
		members = append(members, object{
			"memberId": n.name(m.Member), "instanceId": given(m.Instance), "memberEpoch": m.Epoch, "clientId": m.ClientID,
			"clientHost": m.ClientHost, "topics": notNull(m.Topics), "regex": m.Regex, "memberType": map[bool]int{true: 0, false: 1}[m.Classic],
			"assignment": byTopic(m.Assignment), "targetAssignment": byTopic(m.Target),
		})
	}
	o := object{
		"group": g.Group, "error": g.Err.String(), "state": "", "groupEpoch": g.Epoch, "assignmentEpoch": g.AssignmentEpoch,
		"assignor": g.Assignor, "members": members,
	}
	if setNonZero(o, "message", g.Message); g.Err == wire.None {
		o["state"] = g.State.String()
	}
	return o
}

// hashName numbers metadata hashes in order of appearance, as recordings do.
func (n names) hashName(hash string) string {
	if hash != "0" && n.hashes[hash] == "" {
		n.hashes[hash] = fmt.Sprint("H", len(n.hashes)+1)
	}
	return cmp.Or(n.hashes[hash], hash)
}

func (n names) consumerRecord(r *coordinator.ConsumerRecord) Record {
	o := object{"type": r.Type.String(), "groupId": r.Group, "value": nil}
	if r.Type == consumergroup.RegexRecord {
		o["regularExpression"] = r.Key
	} else {
		setNonZero(o, "memberId", n.name(wire.MemberID(r.Key)))
	}
	if r.Value != nil {
		o["value"] = n.consumerValue(r.Value)
	}
	return Record{Type: r.Type.String(), Consumer: canonical(o)}
}

func (n names) consumerValue(value consumergroup.Value) object {
	o := object{"version": 0}
	switch v := value.(type) {
	case *consumergroup.Epoch:
		if o["epoch"] = v.Epoch; v.MetadataHash != 0 {
			o["metadataHash"] = n.hashName(strconv.FormatInt(v.MetadataHash, 10))
		}
	case *consumergroup.TargetEpoch:
		o["assignmentEpoch"] = v.Epoch
		setNonZero(o, "assignmentTimestamp", v.TimestampMs)
	case *consumergroup.Target:
		o["topicPartitions"] = n.recordedGrants(grantsOf(v), false)
	case *consumergroup.Assignment:
		o["memberEpoch"], o["previousMemberEpoch"], o["state"] = v.Epoch, v.PreviousEpoch, v.State
		o["assignedPartitions"], o["partitionsPendingRevocation"] = n.recordedGrants(v.Assigned, true), n.recordedGrants(v.Revoking, true)
	case *consumergroup.Resolution:
		o["topics"], o["version"], o["timestamp"] = notNull(v.Topics), v.Version, v.TimestampMs
	case *consumergroup.Metadata:
		o["instanceId"], o["rackId"], o["clientId"], o["clientHost"] = given(v.Instance), given(v.Rack), v.ClientID, v.ClientHost
		o["subscribedTopicNames"], o["subscribedTopicRegex"] = notNull(v.Topics), v.Regex
		o["rebalanceTimeoutMs"], o["serverAssignor"] = v.RebalanceTimeoutMs, given(v.Assignor)
		if o["classicMemberMetadata"] = nil; v.Classic != nil {
			var protocols []Protocol
			for _, p := range v.Classic.Protocols {
				protocols = append(protocols, Protocol{p.Name, hex.EncodeToString(p.Metadata)})
			}
			o["classicMemberMetadata"] = object{"sessionTimeoutMs": v.Classic.SessionTimeoutMs, "supportedProtocols": protocols}
		}
	}
	return o
}

func grantsOf(t *consumergroup.Target) (list []consumergroup.Grant) {
	for _, p := range t.Partitions {
		list = append(list, consumergroup.Grant{Partition: p})
	}
	slices.SortFunc(list, func(a, b consumergroup.Grant) int { return cmp.Compare(a.Index, b.Index) })
	return list
}

func (n names) recordedGrants(list []consumergroup.Grant, withEpochs bool) []object {
	partitions, epochs := map[wire.UUID][]int32{}, map[wire.UUID][]wire.Generation{}
	for _, g := range list {
		partitions[g.Topic], epochs[g.Topic] = append(partitions[g.Topic], g.Index), append(epochs[g.Topic], g.Epoch)
	}
	topics := []object{}
	for id := range partitions {
		o := object{"topicId": n.topics.Name(id), "partitions": partitions[id]}
		if withEpochs {
			o["assignmentEpochs"] = epochs[id]
		}
		topics = append(topics, o)
	}
	return topics
}

func (n names) grantsByTopic(list []consumergroup.Grant) map[string][]int32 {
	topics := map[string][]int32{}
	for _, g := range list {
		name := n.topics.Name(g.Topic)
		topics[name] = append(topics[name], g.Index)
	}
	return topics
}

func (n names) consumerState(group string, s coordinator.ConsumerSnapshot) GroupState {
	members := []object{}
	for _, m := range s.Members {
		o := object{
			"id": n.name(m.ID), "epoch": m.Epoch, "previousEpoch": m.PreviousEpoch, "state": m.State.String(),
			"topics": notNull(m.Topics), "rebalance": m.RebalanceTimeoutMs, "assigned": n.grantsByTopic(m.Assigned),
		}
		setNonZero(o, "instanceId", m.Instance)
		setNonZero(o, "regex", m.Regex)
		setNonZero(o, "assignor", m.Assignor)
		if len(m.Revoking) > 0 {
			o["revoking"] = n.grantsByTopic(m.Revoking)
		}
		if m.Target != nil {
			o["target"] = n.grantsByTopic(grantsOf(m.Target))
		}
		members = append(members, o)
	}
	o := object{"group": group, "type": "consumer", "state": s.State.String(), "groupEpoch": s.Epoch, "assignmentEpoch": s.AssignmentEpoch, "members": members}
	regexes := object{}
	for regex, resolved := range s.Regexes {
		if o["regexes"], regexes[regex] = regexes, nil; resolved != nil {
			regexes[regex] = notNull(resolved.Topics)
		}
	}
	return GroupState{Group: group, State: new(s.State.String()), Consumer: canonical(o)}
}

// changeTopics applies a metadata op. Recorders give the nth topic the ID Uuid(7, n).
func (h *host) changeTopics(op *Op) {
	var changes []coordinator.TopicChange
	for _, name := range slices.Sorted(maps.Keys(op.Create)) {
		h.created++
		id := wire.UUID{7: 7, 14: byte(h.created >> 8), 15: byte(h.created)}
		changes = append(changes, coordinator.TopicChange{Name: name, ID: id, Partitions: op.Create[name]})
	}
	for name, count := range op.Resize {
		changes = append(changes, coordinator.TopicChange{Name: name, Partitions: count})
	}
	for _, name := range op.Delete {
		changes = append(changes, coordinator.TopicChange{Name: name})
	}
	h.topics = h.topics.With(changes...)
	h.shard.SetTopics(h.topics)
}
