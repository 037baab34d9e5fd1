package cluster

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	"golang.org/x/sync/errgroup"

	"simulate/incident/logs"
	"simulate/internal/snapshot"
	"simulate/sim/assignors"
	"simulate/sim/scenario"
	"simulate/sim/wire"
)

const (
	groupsPerRequest = 100 // keeps each request short for the coordinator
	brokersAtOnce    = 8
	consumerType     = "consumer" // the protocol type of consumers; Connect has another
)

// hosted is what one broker tells of the groups that it coordinates.
type hosted struct {
	snapshot.Snapshot
	listed []string // also those that were not selected
}

// Describe returns the groups that match the patterns, with a sample of each one that could be described.
func (c *Client) Describe(ctx context.Context, patterns []string) (*snapshot.Snapshot, error) {
	if _, err := c.metadata(ctx); err != nil {
		return nil, err
	}
	parts := make([]hosted, len(c.brokers))
	work, working := errgroup.WithContext(ctx)
	work.SetLimit(brokersAtOnce)
	for i, broker := range slices.Sorted(maps.Keys(c.brokers)) {
		work.Go(func() error { return c.describeHosted(working, &parts[i], broker, patterns) })
	}
	if err := work.Wait(); err != nil {
		return nil, err
	}
	s := &snapshot.Snapshot{Name: c.address(), TakenMs: time.Now().UnixMilli()}
	var listed []string
	for _, p := range parts {
		s.Groups, s.Changes, listed = append(s.Groups, p.Groups...), append(s.Changes, p.Changes...), append(listed, p.listed...)
		for _, note := range p.Notes {
			s.Note(note)
		}
	}
	for i := range s.Changes {
		s.Changes[i].AtMs = s.TakenMs
	}
	slices.SortFunc(s.Groups, func(a, b snapshot.Group) int { return cmp.Compare(a.Name, b.Name) })
	slices.SortFunc(s.Changes, func(a, b snapshot.Change) int { return cmp.Compare(a.Group, b.Group) })
	// While a group moves to another coordinator, both can list it.
	s.Groups = slices.CompactFunc(s.Groups, func(a, b snapshot.Group) bool { return a.Name == b.Name })
	s.Changes = slices.CompactFunc(s.Changes, func(a, b snapshot.Change) bool { return a.Group == b.Group })
	for _, pattern := range patterns {
		if !slices.ContainsFunc(listed, func(name string) bool { return logs.Matches([]string{pattern}, name) }) {
			return nil, c.notListed(ctx, pattern, listed)
		}
	}
	if len(s.Groups) == 0 {
		why := append(s.Notes, "the cluster has none, or this principal lacks Describe on them")
		return nil, fmt.Errorf("%s: no consumer groups found; %s", c.address(), why[0])
	}
	return s, nil
}

func (c *Client) describeHosted(ctx context.Context, h *hosted, broker int32, patterns []string) error {
	groups, err := c.listGroups(ctx, broker)
	if err != nil {
		return err
	}
	var classic, consumer []string
	for _, g := range groups {
		h.listed = append(h.listed, g.Group)
		switch {
		case !logs.Matches(patterns, g.Group):
		case strings.EqualFold(g.GroupType, wire.ConsumerProtocol):
			consumer = append(consumer, g.Group)
		case g.GroupType == "", strings.EqualFold(g.GroupType, wire.ClassicProtocol):
			classic = append(classic, g.Group)
		default:
			h.Note("share groups and streams groups (KIP-1071) are not read")
		}
	}
	if err := c.describeClassic(ctx, h, broker, classic); err != nil {
		return err
	}
	return c.describeConsumer(ctx, h, broker, consumer)
}

// A broker that is loading its groups, or a partition that is changing its leader, is asked again.
const (
	retries      = 6
	retryBackoff = time.Second / 2
)

func (c *Client) listGroups(ctx context.Context, broker int32) ([]kmsg.ListGroupsResponseGroup, error) {
	for attempt := 0; ; attempt++ {
		response, err := ask[*kmsg.ListGroupsResponse](ctx, c, broker, kmsg.NewPtrListGroupsRequest())
		if err != nil {
			return nil, err
		}
		if err = kerr.ErrorForCode(response.ErrorCode); err == nil {
			return response.Groups, nil
		}
		if !kerr.IsRetriable(err) || attempt == retries || sleep(ctx, retryBackoff) != nil {
			return nil, fmt.Errorf("broker %d cannot list its groups: %w", broker, err)
		}
	}
}

func (c *Client) firstBroker() int32 { return slices.Min(slices.Collect(maps.Keys(c.brokers))) }

// notListed tells a missing right from an unknown group. Any broker checks the right, not only the coordinator.
func (c *Client) notListed(ctx context.Context, group string, listed []string) error {
	request := kmsg.NewPtrDescribeGroupsRequest()
	request.Groups = []string{group}
	r, err := ask[*kmsg.DescribeGroupsResponse](ctx, c, c.firstBroker(), request)
	if err == nil && len(r.Groups) == 1 && r.Groups[0].ErrorCode == kerr.GroupAuthorizationFailed.Code {
		return fmt.Errorf("--group %s: not authorized; this principal needs Describe on the group", scenario.Brief(group))
	}
	slices.Sort(listed)
	hint := cmp.Or(scenario.DidYouMean(group, listed), "; run simulate analyze without --group to list the groups")
	return fmt.Errorf("--group %s: the cluster has no such group%s", scenario.Brief(group), hint)
}

// add adds a group. If it could not be described, it gets a note instead of a sample.
func (h *hosted) add(g snapshot.Group, errorCode int16, state string, epoch int32) {
	slices.SortFunc(g.Members, func(a, b snapshot.Member) int { return cmp.Compare(a.ID, b.ID) })
	h.Groups = append(h.Groups, g)
	switch errorCode {
	case 0:
		h.Changes = append(h.Changes, snapshot.Change{
			Group: g.Name, Kind: snapshot.Sampled, Protocol: g.Protocol, State: state, Members: len(g.Members), Number: epoch,
		})
	case kerr.GroupAuthorizationFailed.Code:
		h.Note("Describe on the groups would add their state and members")
	case kerr.TopicAuthorizationFailed.Code:
		h.Note("Describe on the subscribed topics would add the state and members of KIP-848 groups")
	default:
		h.Note("a group could not be described: " + kerr.TypedErrorForCode(errorCode).Message)
	}
}

func (c *Client) describeClassic(ctx context.Context, h *hosted, broker int32, names []string) error {
	for some := range slices.Chunk(names, groupsPerRequest) {
		request := kmsg.NewPtrDescribeGroupsRequest()
		request.Groups = some
		response, err := ask[*kmsg.DescribeGroupsResponse](ctx, c, broker, request)
		if err != nil {
			return err
		}
		for _, d := range response.Groups {
			g := snapshot.Group{Name: d.Group, Protocol: wire.ClassicProtocol, ProtocolType: d.ProtocolType, Assignor: d.Protocol}
			for _, m := range d.Members {
				member := snapshot.Member{ID: m.MemberID, Instance: text(m.InstanceID), ClientID: m.ClientID, Host: m.ClientHost}
				if d.ProtocolType == consumerType {
					member.Topics = classicTopics(m)
				}
				g.Members = append(g.Members, member)
			}
			h.add(g, d.ErrorCode, d.State, 0)
		}
	}
	return nil
}

// classicTopics returns a member's subscription. During a rebalance, the broker tells only its old assignment.
func classicTopics(m kmsg.DescribeGroupsResponseGroupMember) (topics []string) {
	if subscription, err := assignors.DecodeSubscription(m.ProtocolMetadata); err == nil && len(subscription.Topics) > 0 {
		return subscription.Topics
	}
	partitions, _, _ := assignors.DecodeAssignment(m.MemberAssignment) // a new member has none
	for _, p := range partitions {
		topics = append(topics, p.Topic)
	}
	slices.Sort(topics)
	return slices.Compact(topics)
}

func (c *Client) describeConsumer(ctx context.Context, h *hosted, broker int32, names []string) error {
	for some := range slices.Chunk(names, groupsPerRequest) {
		request := kmsg.NewPtrConsumerGroupDescribeRequest()
		request.Groups = some
		response, err := ask[*kmsg.ConsumerGroupDescribeResponse](ctx, c, broker, request)
		if err != nil {
			return err
		}
		for _, d := range response.Groups {
			g := snapshot.Group{Name: d.Group, Protocol: wire.ConsumerProtocol, ProtocolType: consumerType, Assignor: d.AssignorName}
			for _, m := range d.Members {
				g.Members = append(g.Members, consumerMember(m, response.Version))
			}
			h.add(g, d.ErrorCode, d.State, d.Epoch)
		}
	}
	return nil
}

func consumerMember(m kmsg.ConsumerGroupDescribeResponseGroupMember, version int16) snapshot.Member {
	const classicMemberType = 0 // since version 1
	member := snapshot.Member{
		ID: m.MemberID, Instance: text(m.InstanceID), ClientID: m.ClientID, Host: m.ClientHost, Topics: m.SubscribedTopics,
		Epoch: m.MemberEpoch, Classic: version >= 1 && m.MemberType == classicMemberType,
	}
	target := map[string][]int32{}
	for _, t := range m.TargetAssignment.TopicPartitions {
		target[t.Topic] = t.Partitions
	}
	for _, t := range m.Assignment.TopicPartitions {
		member.Topics = append(member.Topics, t.Topic) // the topics of a pattern show only here
		for _, p := range t.Partitions {
			if !slices.Contains(target[t.Topic], p) {
				member.Revoking = append(member.Revoking, fmt.Sprintf("%s-%d", t.Topic, p))
			}
		}
	}
	slices.Sort(member.Topics)
	slices.Sort(member.Revoking)
	member.Topics = slices.Compact(member.Topics)
	return member
}

// readConfigs adds the simulated settings of one broker, and those of each KIP-848 group.
func (c *Client) readConfigs(ctx context.Context, s *snapshot.Snapshot) error {
	type resource = kmsg.DescribeConfigsRequestResource
	broker := c.firstBroker()
	resources := []resource{{ResourceType: kmsg.ConfigResourceTypeBroker, ResourceName: strconv.Itoa(int(broker))}}
	for _, g := range s.Groups {
		if g.Protocol == wire.ConsumerProtocol {
			resources = append(resources, resource{ResourceType: kmsg.ConfigResourceTypeGroupConfig, ResourceName: g.Name})
		}
	}
	simulated := scenario.SettingKinds()
	for some := range slices.Chunk(resources, groupsPerRequest) {
		request := kmsg.NewPtrDescribeConfigsRequest()
		request.Resources = some
		response, err := ask[*kmsg.DescribeConfigsResponse](ctx, c, broker, request)
		if isUnsupported(err) {
			s.Note("the broker does not describe its settings, so its limits are assumed")
			return nil
		} else if err != nil {
			return err
		}
		for _, r := range response.Resources {
			prefix, into, missing := "broker.", &s.Broker, "DescribeConfigs on the cluster would add the broker's limits"
			if g := s.Group(r.ResourceName); g != nil && r.ResourceType == kmsg.ConfigResourceTypeGroupConfig {
				prefix, into = "config.", &g.Config
				missing = "DescribeConfigs on KIP-848 groups would add their session timeout and heartbeat interval"
			}
			if r.ErrorCode != 0 {
				s.Note(missing)
				continue
			}
			*into = map[string]string{}
			for _, setting := range r.Configs {
				if simulated[prefix+setting.Name] != 0 && setting.Value != nil && !setting.IsSensitive {
					(*into)[setting.Name] = *setting.Value
				}
			}
		}
	}
	return nil
}
