package cluster

import (
	"crypto/tls"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"simulate/internal/testenv"
)

// failureLimit is the time within which a failure must be reported.
const failureLimit = 15 * time.Second

func wantError(t *testing.T, err error, want string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), secret) {
		t.Errorf("got %v, want %q and no secret", err, want)
	}
}

func (i identity) serverConfig() *tls.Config {
	return &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{i.certificate.Raw}, PrivateKey: i.key}}}
}

func TestFailuresNameTheirCause(t *testing.T) {
	const plain = "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.username=u\nsasl.password=" + secret
	stopAt := func(key kmsg.Key) (f *fake) {
		f = &fake{edit: func(request kmsg.Request, _ kmsg.Response) bool {
			stops := kmsg.Key(request.Key()) == key
			if stops {
				_ = f.listener.Close()
			}
			return !stops
		}}
		return f
	}
	stallAt := func(key kmsg.Key) *fake {
		return &fake{edit: func(request kmsg.Request, _ kmsg.Response) bool {
			if kmsg.Key(request.Key()) == key {
				<-t.Context().Done()
			}
			return true
		}}
	}
	denied := &fake{edit: func(_ kmsg.Request, response kmsg.Response) bool {
		if described, ok := response.(*kmsg.DescribeGroupsResponse); ok {
			described.Groups[0].ErrorCode = kerr.GroupAuthorizationFailed.Code
		}
		return true
	}}
	closedPort := int32(netip.MustParseAddrPort(freeAddress(t)).Port())
	misadvertised := &fake{edit: func(_ kmsg.Request, response kmsg.Response) bool {
		if metadata, ok := response.(*kmsg.MetadataResponse); ok {
			metadata.Brokers[0].Port = closedPort
		}
		return true
	}}
	for _, c := range []struct {
		name                    string
		broker                  *fake
		properties, group, want string
	}{
		{"closed port", nil, "", "*", "connection refused; check the host and port"},
		{"wrong password", &fake{credential: "another"}, plain, "*", "authentication failed"},
		{"untrusted certificate", &fake{tls: newIdentity().serverConfig()}, "security.protocol=SSL", "*", "certificate is not trusted"},
		{"missing TLS", &fake{tls: newIdentity().serverConfig()}, "", "*", "security.protocol"},
		{"needless TLS", &fake{}, "security.protocol=SSL", "*", "security.protocol"},
		{"missing right", denied, "", "billing", "needs Describe on the group"},
		{"unknown group", &fake{}, "", "gruop-0", `no such group; did you mean "group-0"`},
		{"wrong advertised listener", misadvertised, "", "*", "advertised.listeners"},
		{"stops while listing", stopAt(kmsg.ListGroups), "", "*", "stopped"},
		{"stops while fetching", stopAt(kmsg.Fetch), "", "*", "stopped"},
		{"stalls at once", stallAt(kmsg.ApiVersions), "", "*", "stalled"},
		{"stalls while fetching", stallAt(kmsg.Fetch), "", "*", "stalled"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if c.want == "stalled" {
				testenv.Long(t)
			}
			t.Parallel()
			address := freeAddress(t)
			if c.broker != nil {
				c.broker.groups, c.broker.seconds = 1, 10
				address = c.broker.start(t)
			}
			start := time.Now()
			_, err := read(t, address, c.properties, Options{Groups: []string{c.group}})
			if wantError(t, err, c.want); time.Since(start) > failureLimit {
				t.Errorf("took %v", time.Since(start))
			}
			t.Log(err)
		})
	}
}

func TestAnyBootstrapServerIsEnough(t *testing.T) {
	f := fake{groups: 1, seconds: 10}
	live, closed := f.start(t), freeAddress(t)
	for _, servers := range []string{closed + ", PLAINTEXT://" + live, live + "," + closed} {
		if _, err := read(t, servers, "", Options{}); err != nil {
			t.Error(err)
		}
	}
}

func TestAStalledBootstrapServerIsSkipped(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	var first atomic.Pointer[fake] // the library picks one at random
	var servers []string
	for range 2 {
		f := &fake{groups: 1, seconds: 10}
		f.edit = func(kmsg.Request, kmsg.Response) bool {
			if first.CompareAndSwap(nil, f); first.Load() == f {
				<-t.Context().Done()
			}
			return true
		}
		servers = append(servers, f.start(t))
	}
	if _, err := read(t, strings.Join(servers, ","), "", Options{}); err != nil {
		t.Error(err)
	}
}

func TestInvalidAddresses(t *testing.T) {
	for _, servers := range []string{"", "localhost", ":9092", "localhost:", "localhost:http", "a:1,", "sasl://user:" + secret + "@a:1"} {
		_, err := parseServers(servers)
		wantError(t, err, "expected HOST:PORT")
	}
}
