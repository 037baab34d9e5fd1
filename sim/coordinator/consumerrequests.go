package coordinator

import (
	"simulate/sim/internal/consumergroup"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// consumerHeartbeat handles a ConsumerGroupHeartbeat. A refusal does not wait for earlier writes.
func (s *Shard) consumerHeartbeat(r *wire.Request) {
	s.event.name = "consumer-group-heartbeat"
	response := wire.Response{Ticket: r.Ticket, API: r.API}
	c, refusal := s.heartbeatGroup(r)
	if refusal == nil {
		refusal = s.consumers.Heartbeat(c, r, &response)
	}
	if refusal == nil {
		s.replyAfterWrites(response)
		return
	}
	response.Err, response.Body = refusal.Code, &wire.ConsumerGroupHeartbeatResponse{Message: s.publicMessage(refusal)}
	s.reply(response)
}

// publicMessage returns what a client learns of a refusal. An internal error is only logged.
func (s *Shard) publicMessage(refusal *consumergroup.Refusal) string {
	if refusal.Code != wire.UnknownServerError {
		return refusal.Message
	}
	s.sink.Record(trace.Event{At: s.now, Kind: trace.OperationFailed, Operation: s.event.name, Text: refusal.Message})
	return ""
}

// heartbeatGroup finds the group of a heartbeat. A join creates it or upgrades a classic group.
func (s *Shard) heartbeatGroup(r *wire.Request) (*consumergroup.Group, *consumergroup.Refusal) {
	if s.cfg.Kafka == "3" {
		return nil, &consumergroup.Refusal{Code: wire.UnsupportedVersion}
	}
	if refusal := consumergroup.Validate(&s.cfg.Consumer, r); refusal != nil {
		return nil, refusal
	}
	switch g, ok := s.groups.get(r.Group); {
	case ok && g.consumer != nil:
		return g.consumer, nil
	case ok && r.Generation == wire.JoinEpoch:
		return s.consumers.Upgrade(g.forUpgrade())
	case r.Generation == wire.JoinEpoch:
		return consumergroup.Draft(r.Group), nil
	case !ok && r.Generation > 0:
		return nil, consumergroup.Refuse(wire.GroupIDNotFound, "Consumer group %s not found.", r.Group)
	default:
		return nil, noConsumerGroup(r.Group, ok)
	}
}

func noConsumerGroup(id string, classic bool) *consumergroup.Refusal {
	if classic {
		return consumergroup.Refuse(wire.GroupIDNotFound, "Group %s is not a consumer group.", id)
	}
	return consumergroup.Refuse(wire.GroupIDNotFound, "Group %s not found.", id)
}

// describeConsumerGroups handles a ConsumerGroupDescribe, which reads at the committed offset.
func (s *Shard) describeConsumerGroups(r *wire.Request, unavailable wire.Err) {
	response := &wire.ConsumerGroupDescribeResponse{}
	for _, id := range r.Body.(*wire.DescribeGroupsRequest).Groups {
		d := wire.DescribedConsumerGroup{Group: id, Err: unavailable}
		switch g, ok := s.groups.committed(id); {
		case id == "":
			d.Err = wire.InvalidGroupID
		case unavailable != wire.None:
		case ok && g.consumer != nil:
			d = s.consumers.Describe(g.consumer.Committed())
		default:
			d.Err, d.Message = wire.GroupIDNotFound, noConsumerGroup(id, ok).Message
		}
		response.Groups = append(response.Groups, d)
	}
	s.reply(wire.Response{Ticket: r.Ticket, API: r.API, Body: response})
}

// dispatchConsumer handles the classic requests that a consumer group answers differently. It reports false for others.
func (s *Shard) dispatchConsumer(c *consumergroup.Group, r *wire.Request) bool {
	response := wire.Response{Ticket: r.Ticket, API: r.API}
	switch r.API {
	case wire.SyncGroup:
		s.event.name, s.event.request = "classic-group-sync", newRequest(r)
		if reply, err := s.consumers.Sync(c, r, r.Body.(*wire.SyncGroupRequest)); err != wire.None {
			s.refuse(s.event.request, err, "")
		} else {
			s.event.after = classicReply{s.event.request, reply}
		}
	case wire.Heartbeat:
		s.event.name = "classic-group-heartbeat"
		if response.Err = s.consumers.ClassicHeartbeat(c, r); response.Err == wire.None || response.Err == wire.RebalanceInProgress {
			s.replyAfterWrites(response)
		} else {
			s.reply(response)
		}
	case wire.LeaveGroup:
		s.event.name = "classic-group-leave"
		body := r.Body.(*wire.LeaveGroupRequest)
		results := s.consumers.Leave(c, body)
		leaveResult(&response, r.Version, body.Members, func(i int) wire.Err { return results[i] })
		s.replyAfterWrites(response)
	case wire.OffsetCommit:
		s.event.name = "commit-offset"
		body := r.Body.(*wire.OffsetCommitRequest)
		s.storeOffsets(r, c.LastCommit(r), body, OffsetCommitRecord{}, s.consumers.CheckCommit(c, r, body.Offsets, s.fits))
	default:
		return false
	}
	return true
}

func (s *Shard) joinConsumerGroup(c *consumergroup.Group, r joinRequest) {
	switch reply, refusal := s.consumers.Join(c, r.Request, r.JoinGroupRequest); {
	case refusal == nil:
		s.event.after = classicReply{r.request, reply}
	case refusal.Code == wire.MemberIDRequired:
		s.refuse(r.request, refusal.Code, wire.MemberID(refusal.Message))
	default:
		s.publicMessage(refusal)
		s.refuse(r.request, refusal.Code, "")
	}
}

// classicReply answers a classic member of a consumer group. The pipeline answers it if the write fails.
type classicReply struct {
	request *request
	reply   consumergroup.Reply
}

func (a classicReply) committed(s *Shard) { s.answer(a.request, a.reply()) }

func (classicReply) refused(*Shard, failure) {}

// fenceFetch checks the member of an OffsetFetch against a consumer group. Only version 9 and later name one.
func (s *Shard) fenceFetch(r *wire.Request, latest bool) wire.Err {
	if r.Version < 9 || r.Member == "" && r.Generation < 0 {
		return wire.None
	}
	if c := s.consumerGroup(r.Group); latest && c != nil {
		return c.CheckFetch(r)
	}
	if g, ok := s.groups.committed(r.Group); !latest && ok && g.consumer != nil {
		return g.consumer.Committed().CheckFetch(r)
	}
	return wire.None
}
