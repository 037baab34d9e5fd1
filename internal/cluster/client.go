// Package cluster reads consumer groups and their history from a Kafka cluster into a snapshot. It only reads: every
// connection enforces the allow-list in readonly.go.
package cluster

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
)

const (
	dialTimeout    = 4 * time.Second
	requestTimeout = 10 * time.Second
)

// Client is a connection to a cluster. Its methods must not be called concurrently.
type Client struct {
	kafka     *kgo.Client
	seeds     []string
	tls, sasl bool
	brokers   map[int32]string // their addresses; nil until a broker has answered
}

// Connect returns a client for a list of HOST:PORT. config is the path of a client.properties, or "".
func Connect(servers, config string) (*Client, error) {
	seeds, err := parseServers(servers)
	if err != nil {
		return nil, err
	}
	s, err := readSettings(config)
	if err != nil {
		return nil, fmt.Errorf("--command-config: %w", err)
	}
	secure, mechanism, err := s.security()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", config, err)
	}
	versions := kversion.Stable()
	versions.SetMaxKeyVersion(kmsg.Fetch.Int16(), lastFetchByName)
	options := []kgo.Opt{
		kgo.SeedBrokers(seeds...), kgo.ClientID(cmp.Or(s.get("client.id"), "simulate")), kgo.Dialer(dialer(secure)),
		kgo.MaxVersions(versions), kgo.DisableClientMetrics(), kgo.RequestRetries(0),
	}
	if mechanism != nil {
		options = append(options, kgo.SASL(mechanism))
	}
	kafka, err := kgo.NewClient(options...)
	if err != nil {
		return nil, fmt.Errorf("--bootstrap-server: %w", err)
	}
	return &Client{kafka: kafka, seeds: seeds, tls: secure != nil, sasl: mechanism != nil}, nil
}

// parseServers does not quote its input in an error, because a URL can hold a password.
func parseServers(servers string) (seeds []string, err error) {
	for server := range strings.SplitSeq(servers, ",") {
		server = strings.TrimSpace(server)
		if _, address, ok := strings.Cut(server, "://"); ok { // as in SASL_SSL://kafka:9093
			server = address
		}
		host, port, _ := net.SplitHostPort(server)
		if _, err := strconv.ParseUint(port, 10, 16); err != nil || host == "" || strings.Contains(host, "@") {
			return nil, errors.New("--bootstrap-server: expected HOST:PORT, or several separated by commas")
		}
		seeds = append(seeds, server)
	}
	return seeds, nil
}

// Close closes the connections.
func (c *Client) Close() { c.kafka.Close() }

func (c *Client) address() string { return strings.Join(c.seeds, ",") }

func dialer(secure *tls.Config) func(ctx context.Context, network, address string) (net.Conn, error) {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := (&net.Dialer{Timeout: dialTimeout}).DialContext(ctx, network, address)
		if err != nil {
			return nil, err
		} else if secure == nil {
			return readOnly{conn}, nil
		}
		config := secure.Clone()
		config.ServerName, _, _ = net.SplitHostPort(address) // it was just dialled
		encrypted := tls.Client(conn, config)
		if err := encrypted.HandshakeContext(ctx); err != nil { // a busy broker can need longer than dialTimeout
			_ = conn.Close()
			return nil, err
		}
		return readOnly{encrypted}, nil
	}
}

// sendWithin returns in time, although the library's handshake ignores the context.
func sendWithin(ctx context.Context, timeout time.Duration, to kmsg.Requestor, request kmsg.Request) (kmsg.Response, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	var response kmsg.Response
	done := make(chan error, 1)
	go func() {
		var err error
		response, err = to.Request(ctx, request)
		done <- err
	}()
	select {
	case err := <-done:
		if deadline, _ := ctx.Deadline(); err != nil && time.Now().After(deadline) { // the library's last attempt had no time
			err = context.DeadlineExceeded
		}
		return response, err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// sendToAny tries one broker after the other, while they are unreachable or stalled.
func (c *Client) sendToAny(ctx context.Context, request *kmsg.MetadataRequest) (response kmsg.Response, err error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	for range len(c.seeds) + len(c.brokers) {
		own := *request // a stalled attempt may still use its copy
		response, err = sendWithin(ctx, requestTimeout/time.Duration(min(2, len(c.seeds))), c.kafka, &own)
		if unanswered := isDialError(err) || errors.Is(err, context.DeadlineExceeded); !unanswered || ctx.Err() != nil {
			break
		}
	}
	return response, err
}

// anyBroker as a broker ID lets the client choose where a Metadata request goes.
const anyBroker = -1

// ask sends a request to a broker. Its error is a *failure, or that of ctx.
func ask[Response kmsg.Response](ctx context.Context, c *Client, broker int32, request kmsg.Request) (Response, error) {
	var answer kmsg.Response
	var err error
	if broker == anyBroker {
		answer, err = c.sendToAny(ctx, request.(*kmsg.MetadataRequest))
	} else {
		answer, err = sendWithin(ctx, requestTimeout, c.kafka.Broker(int(broker)), request)
	}
	response, _ := answer.(Response)
	if err == nil || ctx.Err() != nil {
		return response, ctx.Err()
	}
	where := c.address()
	if address := c.brokers[broker]; address != "" {
		where = fmt.Sprintf("broker %d at %s", broker, address)
	}
	return response, &failure{where + ": " + c.explain(err), err}
}

// metadata returns topics, and learns the brokers.
func (c *Client) metadata(ctx context.Context, topics ...string) ([]kmsg.MetadataResponseTopic, error) {
	request := kmsg.NewPtrMetadataRequest()
	request.Topics = []kmsg.MetadataRequestTopic{} // nil would ask for all
	for _, name := range topics {
		request.Topics = append(request.Topics, kmsg.MetadataRequestTopic{Topic: &name})
	}
	response, err := ask[*kmsg.MetadataResponse](ctx, c, anyBroker, request)
	if err != nil {
		return nil, err
	}
	if len(response.Brokers) == 0 {
		return nil, fmt.Errorf("%s: the cluster has no active broker", c.address())
	}
	c.brokers = map[int32]string{}
	for _, b := range response.Brokers {
		c.brokers[b.NodeID] = net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port)))
	}
	return response.Topics, nil
}

func sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
	return ctx.Err()
}

func text(s *string) string {
	if s == nil {
		return ""
	}
	return *s
}
