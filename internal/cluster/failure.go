package cluster

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"net"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

// failure is a request without an answer, with the cause in the user's terms.
type failure struct {
	text string
	err  error
}

func (f *failure) Error() string { return f.text }
func (f *failure) Unwrap() error { return f.err }

func is[E error](err error) bool {
	_, ok := errors.AsType[E](err)
	return ok
}

func isDialError(err error) bool {
	op, ok := errors.AsType[*net.OpError](err)
	return ok && op.Op == "dial"
}

// says is for the errors that the libraries do not export, or that differ between operating systems.
func says(err error, text string) bool { return err != nil && strings.Contains(err.Error(), text) }

// isUnsupported reports whether a broker does not have a request.
func isUnsupported(err error) bool {
	return errors.Is(err, kerr.UnsupportedVersion) || says(errors.Unwrap(err), "broker is too old")
}

// explain names the cause of an error, and what to check.
func (c *Client) explain(err error) string {
	network, _ := errors.AsType[net.Error](err)
	timedOut := network != nil && network.Timeout()
	closed := errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || is[*kgo.ErrFirstReadEOF](err) ||
		is[*net.OpError](err) && !isDialError(err) && !timedOut || says(err, "broker struct chosen to issue this request has died")
	notTLS := is[tls.RecordHeaderError](err) || says(err, "invalid large response size") || says(err, "invalid negative response size")
	bootstrapped, check := c.brokers != nil, "check the host and port, and that the broker is running"
	if bootstrapped {
		check = "the broker has stopped, or its advertised.listeners cannot be reached from here"
	}
	switch {
	case is[*tokenError](err):
		return err.Error()
	case errors.Is(err, kerr.SaslAuthenticationFailed):
		return "authentication failed; check the username and password, or the OAuth client, in --command-config"
	case errors.Is(err, kerr.UnsupportedSaslMechanism):
		return "the broker does not enable this SASL mechanism; check sasl.mechanism"
	case errors.Is(err, kerr.IllegalSaslState):
		return "this listener does not use SASL; check security.protocol"
	case is[x509.UnknownAuthorityError](err):
		return "the broker's certificate is not trusted; set ssl.truststore.location or ssl.ca.location to its CA"
	case is[x509.HostnameError](err):
		return "the broker's certificate is for another host name (" + err.Error() + ")"
	case is[*tls.CertificateVerificationError](err):
		return "the broker's certificate is not valid (" + err.Error() + ")"
	case says(err, "remote error: tls"):
		return "the broker rejected the TLS handshake; check the client certificate in ssl.keystore.location (" + err.Error() + ")"
	case is[*net.DNSError](err) && !bootstrapped:
		return "the host name cannot be resolved"
	case is[*net.DNSError](err):
		return "the host name in the broker's advertised.listeners cannot be resolved from here"
	case isDialError(err) && says(err, "refused"):
		return "connection refused; " + check
	case isDialError(err):
		return "unreachable; " + check
	case timedOut:
		return "no answer within " + requestTimeout.String() + "; the broker is stalled or unreachable"
	case closed && bootstrapped:
		return "the broker closed the connection; it may have stopped"
	case closed && c.tls && c.sasl:
		return "the broker closed the connection; check the credentials, and that this listener uses SASL_SSL"
	case closed || notTLS:
		return "the broker rejected the connection; set this listener's security.protocol (TLS, SASL) in --command-config"
	case errors.Is(err, errNotAllowed):
		return "the broker is too old to be read without side effects; Kafka 1.0 or later is needed"
	}
	return err.Error()
}
