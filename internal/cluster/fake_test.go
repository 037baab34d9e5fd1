package cluster

import (
	"crypto/tls"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"simulate/sim/assignors"
	"simulate/sim/coordinator"
	"simulate/sim/wire"
)

// fake is a broker on loopback. It computes its records on demand, so their number costs no memory. Each group, from
// group-0 on, writes one record a second: a generation that replaces a member, and then commits.
type fake struct {
	groups, seconds int
	tls             *tls.Config
	credential      string // that SASL must present, if set

	// edit can change a response. If it returns false, the connection is closed instead.
	edit func(kmsg.Request, kmsg.Response) bool

	listener net.Listener
	hosted   [fakePartitions][]string // the groups of each offsets partition
	startMs  int64
}

const (
	fakePartitions    = 50
	fakeMembers       = 3
	fakeRate          = 20 // records a second in the topic "orders"
	secondsGeneration = 200
)

func (f *fake) start(t testing.TB) string {
	f.listener = must(net.Listen("tcp", "127.0.0.1:0"))
	if f.tls != nil {
		f.listener = tls.NewListener(f.listener, f.tls)
	}
	t.Cleanup(func() { _ = f.listener.Close() })
	f.startMs = time.Now().UnixMilli() - int64(f.seconds)*1000
	for i := range f.groups {
		name := fmt.Sprint("group-", i)
		p := coordinator.PartitionOf(name, fakePartitions)
		f.hosted[p] = append(f.hosted[p], name)
	}
	go func() {
		for conn, err := f.listener.Accept(); err == nil; conn, err = f.listener.Accept() {
			go f.serve(conn)
		}
	}()
	return f.listener.Addr().String()
}

func (f *fake) serve(conn net.Conn) {
	defer func() { _ = conn.Close() }()
	for {
		frame := make([]byte, 4, 1<<16)
		if _, err := io.ReadFull(conn, frame); err != nil || binary.BigEndian.Uint32(frame) > 1<<15 {
			return
		}
		frame = frame[:4+binary.BigEndian.Uint32(frame)]
		if _, err := io.ReadFull(conn, frame[4:]); err != nil {
			return
		}
		request, id, err := decodeRequest(frame)
		if err != nil {
			return
		}
		response := f.answer(request)
		if f.edit != nil && !f.edit(request, response) {
			return
		}
		out := binary.BigEndian.AppendUint32(make([]byte, 4), uint32(id))
		if response.IsFlexible() && kmsg.Key(response.Key()) != kmsg.ApiVersions {
			out = append(out, 0) // no tags
		}
		out = response.AppendTo(out)
		binary.BigEndian.PutUint32(out, uint32(len(out)-4))
		if _, err := conn.Write(out); err != nil {
			return
		}
	}
}

func (f *fake) answer(request kmsg.Request) kmsg.Response {
	response := request.ResponseKind()
	switch r := response.(type) {
	case *kmsg.ApiVersionsResponse: // it accepts more than the allow-list
		for key := range kmsg.ConsumerGroupDescribe.Int16() + 1 {
			if known := kmsg.RequestForKey(key); known != nil {
				r.ApiKeys = append(r.ApiKeys, kmsg.ApiVersionsResponseApiKey{ApiKey: key, MaxVersion: known.MaxVersion()})
			}
		}
	case *kmsg.SASLAuthenticateResponse:
		if !strings.Contains(string(request.(*kmsg.SASLAuthenticateRequest).SASLAuthBytes), f.credential) {
			r.ErrorCode = kerr.SaslAuthenticationFailed.Code
		}
	case *kmsg.MetadataResponse:
		r.Brokers = []kmsg.MetadataResponseBroker{{Host: "127.0.0.1", Port: int32(f.listener.Addr().(*net.TCPAddr).Port)}}
		for _, t := range request.(*kmsg.MetadataRequest).Topics {
			topic := kmsg.MetadataResponseTopic{Topic: t.Topic}
			for p := range map[string]int32{offsetsTopic: fakePartitions, "orders": fakeMembers}[*t.Topic] {
				topic.Partitions = append(topic.Partitions, kmsg.MetadataResponseTopicPartition{Partition: p})
			}
			r.Topics = append(r.Topics, topic)
		}
	case *kmsg.ListGroupsResponse:
		for i := range f.groups {
			r.Groups = append(r.Groups, kmsg.ListGroupsResponseGroup{Group: fmt.Sprint("group-", i)})
		}
	case *kmsg.DescribeGroupsResponse:
		for _, name := range request.(*kmsg.DescribeGroupsRequest).Groups {
			g := kmsg.DescribeGroupsResponseGroup{Group: name, State: "Stable", ProtocolType: consumerType, Protocol: "range"}
			for _, m := range generationAt(name, f.seconds-1, 0).Members {
				g.Members = append(g.Members, kmsg.DescribeGroupsResponseGroupMember{MemberID: string(m.Member), ProtocolMetadata: m.Subscription})
			}
			r.Groups = append(r.Groups, g)
		}
	case *kmsg.ListOffsetsResponse:
		for _, t := range request.(*kmsg.ListOffsetsRequest).Topics {
			topic := kmsg.ListOffsetsResponseTopic{Topic: t.Topic}
			for _, p := range t.Partitions {
				topic.Partitions = append(topic.Partitions, f.position(t.Topic, p))
			}
			r.Topics = append(r.Topics, topic)
		}
	case *kmsg.FetchResponse:
		p := request.(*kmsg.FetchRequest).Topics[0].Partitions[0]
		one := kmsg.NewFetchResponseTopicPartition()
		one.Partition, one.RecordBatches = p.Partition, f.batches(p)
		r.Topics = []kmsg.FetchResponseTopic{{Topic: offsetsTopic, Partitions: []kmsg.FetchResponseTopicPartition{one}}}
	}
	return response
}

func (f *fake) position(topic string, p kmsg.ListOffsetsRequestTopicPartition) kmsg.ListOffsetsResponseTopicPartition {
	perSecond := int64(len(f.hosted[p.Partition]))
	if topic != offsetsTopic {
		perSecond = map[int32]int64{0: fakeRate}[p.Partition]
	}
	second := max(0, (p.Timestamp-f.startMs)/1000)
	if p.Timestamp == latest {
		second = int64(f.seconds)
	}
	return kmsg.ListOffsetsResponseTopicPartition{Partition: p.Partition, Offset: second * perSecond, Timestamp: f.startMs + second*1000}
}

// generationAt returns the generation of a group in a second.
func generationAt(group string, second int, atMs int64) coordinator.GroupMetadataRecord {
	n := second / secondsGeneration
	r := coordinator.GroupMetadataRecord{
		Group: group, ProtocolType: consumerType, Protocol: "range", Generation: wire.Generation(n + 1), StateTimestampMs: atMs,
		Leader: wire.MemberID(fmt.Sprint("member-", n)),
	}
	for i := range fakeMembers {
		r.Members = append(r.Members, coordinator.MemberRecord{
			Member: wire.MemberID(fmt.Sprint("member-", n+i)), ClientID: "app", ClientHost: "/127.0.0.1",
			SessionTimeoutMs: 30_000, RebalanceTimeoutMs: 240_000,
			Subscription: assignors.EncodeSubscription(assignors.Subscription{Topics: []string{"orders"}}, 0),
			Assignment:   assignors.EncodeAssignment([]wire.TopicPartition{{Topic: "orders", Partition: int32(i)}}, nil, 0),
		})
	}
	return r
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// batches returns one batch for each second.
func (f *fake) batches(p kmsg.FetchRequestTopicPartition) (out []byte) {
	groups := f.hosted[p.Partition]
	for second := int(p.FetchOffset) / len(groups); second < f.seconds && len(out) < int(p.PartitionMaxBytes); second++ {
		at := f.startMs + int64(second)*1000
		batch := kmsg.RecordBatch{
			FirstOffset: int64(second * len(groups)), Magic: 2, NumRecords: int32(len(groups)), LastOffsetDelta: int32(len(groups) - 1),
			FirstTimestamp: at, MaxTimestamp: at, ProducerID: -1,
		}
		for i, name := range groups {
			commit := &coordinator.OffsetCommitRecord{Group: name, CommitTimestampMs: at, ExpireTimestampMs: -1}
			commit.Topic, commit.Partition = "orders", int32(second%fakeMembers)
			record := kmsg.Record{OffsetDelta: int32(i)}
			if record.Key, record.Value = coordinator.Encode(commit); second%secondsGeneration == 0 {
				record.Key, record.Value = coordinator.Encode(generationAt(name, second, at))
			}
			body := record.AppendTo(nil)[1:] // without the length, which is 0
			batch.Records = append(binary.AppendVarint(batch.Records, int64(len(body))), body...)
		}
		const lengthAt, crcAt = 8, 17
		encoded := batch.AppendTo(nil)
		binary.BigEndian.PutUint32(encoded[lengthAt:], uint32(len(encoded)-lengthAt-4))
		binary.BigEndian.PutUint32(encoded[crcAt:], crc32.Checksum(encoded[crcAt+4:], castagnoli))
		out = append(out, encoded...)
	}
	return out
}
