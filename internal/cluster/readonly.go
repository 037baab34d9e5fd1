package cluster

import (
	"encoding/binary"
	"errors"
	"net"
	"slices"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// allowed lists the requests that the client can send. FindCoordinator is not among them, because it creates
// __consumer_offsets on a new cluster.
var allowed = []kmsg.Key{
	kmsg.ApiVersions, kmsg.SASLHandshake, kmsg.SASLAuthenticate, kmsg.Metadata, kmsg.ListGroups, kmsg.DescribeGroups,
	kmsg.ConsumerGroupDescribe, kmsg.DescribeConfigs, kmsg.ListOffsets, kmsg.Fetch,
}

// offsetsTopic is the only topic whose records are fetched.
const offsetsTopic = "__consumer_offsets"

const (
	lastFetchByName        = 12 // later versions identify a topic by its ID
	firstMetadataNoCreates = 4  // earlier versions cannot turn off automatic topic creation
)

var errNotAllowed = errors.New("the request is not in the read-only allow-list")

// readOnly is a connection that sends only allowed requests. It checks the bytes, so it also covers the requests that
// the library sends by itself. The library writes one whole request at a time.
type readOnly struct{ net.Conn }

func (c readOnly) Write(frame []byte) (int, error) {
	request, _, err := decodeRequest(frame)
	if err != nil || !isAllowed(request) {
		return 0, errNotAllowed
	}
	return c.Conn.Write(frame)
}

func isAllowed(request kmsg.Request) bool {
	switch r := request.(type) {
	case *kmsg.FetchRequest:
		return !slices.ContainsFunc(r.Topics, func(t kmsg.FetchRequestTopic) bool { return t.Topic != offsetsTopic })
	case *kmsg.MetadataRequest:
		return r.Version >= firstMetadataNoCreates && !r.AllowAutoTopicCreation
	}
	return slices.Contains(allowed, kmsg.Key(request.Key()))
}

// decodeRequest decodes a request with its size and header.
func decodeRequest(frame []byte) (request kmsg.Request, correlationID int32, err error) {
	if len(frame) < 4 || int(binary.BigEndian.Uint32(frame)) != len(frame)-4 {
		return nil, 0, errors.New("not one whole request")
	}
	header := kbin.Reader{Src: frame[4:]}
	if request = kmsg.RequestForKey(header.Int16()); request == nil {
		return nil, 0, errors.New("unknown request")
	}
	request.SetVersion(header.Int16())
	correlationID = header.Int32()
	header.NullableString() // the client ID
	if request.IsFlexible() {
		kmsg.SkipTags(&header)
	}
	return request, correlationID, errors.Join(header.Complete(), request.ReadFrom(header.Src))
}
