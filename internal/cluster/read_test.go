package cluster

import (
	"errors"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"simulate/internal/progress"
	"simulate/internal/snapshot"
	"simulate/sim/coordinator"
)

// read reads a cluster with the text of a client.properties.
func read(t *testing.T, address, properties string, o Options) (*snapshot.Snapshot, error) {
	c, err := Connect(address, writeFile(t, filepath.Join(t.TempDir(), "client.properties"), properties))
	if err != nil {
		return nil, err
	}
	defer c.Close()
	return c.Read(t.Context(), o)
}

func generations(s *snapshot.Snapshot, group string) (numbers []int32) {
	for _, c := range s.Changes {
		if c.Group == group && c.Kind == snapshot.Generation {
			numbers = append(numbers, c.Number)
		}
	}
	return numbers
}

func hasNote(s *snapshot.Snapshot, text string) bool {
	return slices.ContainsFunc(s.Notes, func(note string) bool { return strings.Contains(note, text) })
}

func TestReadFetchesOnlyTheGroupsPartition(t *testing.T) {
	f := fake{groups: 100, seconds: 1000, edit: func(request kmsg.Request, _ kmsg.Response) bool {
		fetch, ok := request.(*kmsg.FetchRequest)
		return !ok || fetch.Topics[0].Partitions[0].Partition == coordinator.PartitionOf("group-7", fakePartitions)
	}}
	s := must(read(t, f.start(t), "", Options{Groups: []string{"group-7"}}))
	if len(s.Groups) != 1 || len(s.Groups[0].Members) != fakeMembers || s.Groups[0].Members[0].SessionTimeoutMs != 30_000 {
		t.Errorf("got groups %+v", s.Groups)
	}
	if diff := cmp.Diff([]int32{1, 2, 3, 4, 5}, generations(s, "group-7")); diff != "" {
		t.Error(diff)
	}
	if topic := s.Topics[0]; topic.Partitions != fakeMembers || topic.Records != fakeRate*1000 || topic.PeriodMs/100_000 != 10 {
		t.Errorf("got topic %+v", topic)
	}
}

func TestReadSince(t *testing.T) {
	f := fake{groups: 1, seconds: 1000}
	s := must(read(t, f.start(t), "", Options{Since: time.Now().Add(-500 * time.Second)}))
	if diff := cmp.Diff([]int32{4, 5}, generations(s, "group-0")); diff != "" {
		t.Error(diff)
	}
	if from := s.TakenMs - s.Groups[0].HistoryFromMs; from/100_000 != 5 {
		t.Errorf("the history is said to cover %d ms", from)
	}
}

func TestReadStaysWithinTheLimit(t *testing.T) {
	f := fake{groups: 3, seconds: 1000}
	c := must(Connect(f.start(t), ""))
	defer c.Close()
	for _, limit := range []int{1, 2, 10, 1200, 2999, 3000} {
		var meter progress.Meter
		s := must(c.Describe(t.Context(), nil))
		if err := c.readHistory(progress.With(t.Context(), &meter), s, Options{MaxRecords: limit}); err != nil {
			t.Fatal(err)
		}
		if got := int(meter.Read().Done); got != limit || hasNote(s, "raise --max-records") != (limit < 3000) {
			t.Errorf("limit %d: read %d records, with notes %q", limit, got, s.Notes)
		}
		if got := generations(s, "group-0"); limit == 1200 && !slices.Equal(got, []int32{5}) {
			t.Errorf("got generations %v, want only the newest", got)
		}
	}
}

func withoutReadRight() *fake {
	return &fake{groups: 2, seconds: 100, edit: func(_ kmsg.Request, response kmsg.Response) bool {
		if fetched, ok := response.(*kmsg.FetchResponse); ok {
			fetched.Topics[0].Partitions[0].ErrorCode = kerr.TopicAuthorizationFailed.Code
		}
		return true
	}}
}

func TestReadWithoutTheOffsetsTopic(t *testing.T) {
	s := must(read(t, withoutReadRight().start(t), "", Options{}))
	if !hasNote(s, "Read on the topic __consumer_offsets would add") || len(s.Groups[0].Members) != fakeMembers || len(s.Topics) != 1 {
		t.Errorf("got %+v", s)
	}
}

// Each of two brokers coordinates one group. The offsets topic moves from the first to the second at the first fetch.
func TestReadFromTwoBrokers(t *testing.T) {
	t.Parallel()
	var leader atomic.Int32
	var ports [2]atomic.Int32
	address := ""
	for id := range int32(2) {
		f := fake{groups: 2, seconds: 100, edit: func(_ kmsg.Request, response kmsg.Response) bool {
			switch r := response.(type) {
			case *kmsg.MetadataResponse:
				r.Brokers = []kmsg.MetadataResponseBroker{{Host: "127.0.0.1", Port: ports[0].Load()}, {NodeID: 1, Host: "127.0.0.1", Port: ports[1].Load()}}
				for _, topic := range r.Topics {
					for i := range topic.Partitions {
						topic.Partitions[i].Leader = leader.Load()
					}
				}
			case *kmsg.ListGroupsResponse:
				r.Groups = r.Groups[id : id+1]
			case *kmsg.FetchResponse:
				if leader.Store(1); id == 0 {
					r.Topics[0].Partitions[0].ErrorCode = kerr.NotLeaderForPartition.Code
				}
			}
			return true
		}}
		address = f.start(t)
		ports[id].Store(int32(netip.MustParseAddrPort(address).Port()))
	}
	s := must(read(t, address, "", Options{}))
	if len(generations(s, "group-0")) != 1 || len(generations(s, "group-1")) != 1 {
		t.Errorf("got %+v", s)
	}
}

func TestReadUnderAQuota(t *testing.T) {
	var fetches atomic.Int32
	f := fake{groups: 1, seconds: 100, edit: func(_ kmsg.Request, response kmsg.Response) bool {
		if fetched, ok := response.(*kmsg.FetchResponse); ok && fetches.Add(1) <= 2*retries {
			fetched.Topics, fetched.ThrottleMillis = nil, 1
		}
		return true
	}}
	if got := generations(must(read(t, f.start(t), "", Options{})), "group-0"); len(got) != 1 {
		t.Errorf("got generations %v", got)
	}
}

func TestRateOfRecordsWithOldTimestamps(t *testing.T) {
	t.Parallel()
	var end atomic.Int64
	f := fake{groups: 1, seconds: 100, edit: func(request kmsg.Request, response kmsg.Response) bool {
		if r, ok := request.(*kmsg.ListOffsetsRequest); ok && r.Topics[0].Topic == "orders" {
			p := &response.(*kmsg.ListOffsetsResponse).Topics[0].Partitions[0]
			if at := r.Topics[0].Partitions[0].Timestamp; at == latest {
				p.Offset = end.Add(70)
			} else if at > 0 {
				p.Offset = -1
			}
		}
		return true
	}}
	if topic := must(read(t, f.start(t), "", Options{})).Topics[0]; topic.Records != 70 || topic.PeriodMs >= ratePeriod.Milliseconds() {
		t.Errorf("got %+v, want the growth between two requests", topic)
	}
}

func TestSamplerOutlastsAnOutage(t *testing.T) {
	var down atomic.Bool
	f := fake{groups: 1, seconds: 1, edit: func(kmsg.Request, kmsg.Response) bool { return !down.Load() }}
	c := must(Connect(f.start(t), ""))
	defer c.Close()
	warnings := 0
	next := c.Sampler(nil, func(error) { warnings++ })
	for _, isDown := range []bool{false, true, true, false} {
		down.Store(isDown)
		if s, err := next(t.Context()); err != nil || (s == nil) != isDown {
			t.Errorf("down: %v; got %v, %v", isDown, s, err)
		}
	}
	if warnings != 1 {
		t.Errorf("got %d warnings, want 1", warnings)
	}
}

func TestOtherRequestsNeverReachTheBroker(t *testing.T) {
	var reached atomic.Int32
	f := fake{groups: 1, seconds: 1, edit: func(request kmsg.Request, _ kmsg.Response) bool {
		if kmsg.Key(request.Key()) != kmsg.ApiVersions {
			reached.Add(1)
		}
		return true
	}}
	c := must(Connect(f.start(t), ""))
	defer c.Close()
	for _, request := range []kmsg.Request{
		kmsg.NewPtrJoinGroupRequest(), kmsg.NewPtrConsumerGroupHeartbeatRequest(), kmsg.NewPtrOffsetCommitRequest(),
		kmsg.NewPtrProduceRequest(), kmsg.NewPtrCreateTopicsRequest(), kmsg.NewPtrFindCoordinatorRequest(),
		&kmsg.FetchRequest{Topics: []kmsg.FetchRequestTopic{{Topic: offsetsTopic}, {Topic: "orders"}}},
		&kmsg.MetadataRequest{AllowAutoTopicCreation: true},
	} {
		if _, err := c.kafka.SeedBrokers()[0].Request(t.Context(), request); !errors.Is(err, errNotAllowed) {
			t.Errorf("%T: got %v", request, err)
		}
	}
	if n := reached.Load(); n > 0 {
		t.Errorf("%d requests reached the broker", n)
	}
}
