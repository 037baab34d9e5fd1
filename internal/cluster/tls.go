package cluster

import (
	"bytes"
	"crypto"
	"crypto/sha1"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	keystore "github.com/pavlo-v-chernykh/keystore-go/v4"
	"github.com/youmark/pkcs8"
	"software.sslmate.com/src/go-pkcs12"
)

func (s settings) tls() (*tls.Config, error) {
	roots, err := s.roots()
	if err != nil {
		return nil, err
	}
	config := &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}
	certificate, err := s.clientCertificate()
	if err != nil {
		return nil, err
	}
	config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return certificate, nil }
	algorithm, given := s["ssl.endpoint.identification.algorithm"]
	algorithm = strings.TrimSpace(algorithm)
	if s.get("enable.ssl.certificate.verification") == "false" {
		config.InsecureSkipVerify = true
	} else if given && (algorithm == "" || algorithm == "none") { // verify the chain, but not the host name
		config.InsecureSkipVerify = true
		config.VerifyConnection = func(state tls.ConnectionState) error {
			options := x509.VerifyOptions{Roots: roots, Intermediates: x509.NewCertPool()}
			for _, c := range state.PeerCertificates[1:] {
				options.Intermediates.AddCert(c)
			}
			if _, err := state.PeerCertificates[0].Verify(options); err != nil {
				return &tls.CertificateVerificationError{Err: err}
			}
			return nil
		}
	}
	return config, nil
}

// clientCertificate returns the certificate for mutual TLS, which is empty if none is set.
func (s settings) clientCertificate() (*tls.Certificate, error) {
	own := store{wantsKey: true, passwordKey: "ssl.keystore.password", keyPassword: s.get("ssl.key.password", "ssl.keystore.password")}
	err := s.load(&own, "ssl.keystore.location", "ssl.certificate.location", "ssl.key.location",
		"ssl.keystore.certificate.chain", "ssl.keystore.key", "ssl.certificate.pem", "ssl.key.pem")
	if err != nil || own.key == nil && len(own.certificates) == 0 {
		return &tls.Certificate{}, err
	}
	chain := own.chain()
	if len(chain) == 0 {
		return nil, errors.New("mutual TLS needs a private key and its certificate; one is missing, or they do not match")
	}
	return &tls.Certificate{PrivateKey: own.key, Certificate: chain}, nil
}

// roots returns the trusted certificates, or nil for those of the system.
func (s settings) roots() (*x509.CertPool, error) {
	keys := []string{"ssl.truststore.location", "ssl.truststore.certificates", "ssl.ca.pem"}
	if s.get("ssl.ca.location") != "probe" { // librdkafka's word for the system's certificates
		keys = append(keys, "ssl.ca.location")
	}
	trusted := store{passwordKey: "ssl.truststore.password"}
	if err := s.load(&trusted, keys...); err != nil || s.get(keys...) == "" {
		return nil, err
	}
	pool := x509.NewCertPool()
	for _, c := range trusted.certificates {
		pool.AddCert(c)
	}
	return pool, nil
}

// store is a keystore or a truststore.
type store struct {
	wantsKey                 bool
	passwordKey, keyPassword string

	certificates []*x509.Certificate
	key          any
}

// chain returns the key's certificate followed by its issuers. A store has them in any order, among others.
func (s *store) chain() (chain [][]byte) {
	signer, ok := s.key.(crypto.Signer)
	if !ok {
		return nil
	}
	left := slices.Clone(s.certificates)
	i := slices.IndexFunc(left, func(c *x509.Certificate) bool {
		public, ok := c.PublicKey.(interface{ Equal(crypto.PublicKey) bool })
		return ok && public.Equal(signer.Public())
	})
	for i >= 0 {
		last := left[i]
		chain, left = append(chain, last.Raw), slices.DeleteFunc(left, last.Equal)
		i = slices.IndexFunc(left, func(c *x509.Certificate) bool { return bytes.Equal(c.RawSubject, last.RawIssuer) })
	}
	return chain
}

const pemStart = "-----BEGIN"

// load adds the files and the inline PEM that some keys hold. The content decides the format.
func (s settings) load(into *store, keys ...string) (err error) {
	for _, key := range keys {
		content, password := []byte(s.get(key)), s.get(into.passwordKey)
		if len(content) == 0 {
			continue
		}
		// A private key that was pasted in place of a path must not be quoted in an error.
		if strings.HasSuffix(key, ".location") && !bytes.Contains(content, []byte(pemStart)) {
			if content, err = os.ReadFile(s.get(key)); err != nil {
				return fmt.Errorf("%s: %w", key, err)
			}
		}
		format, check := "PKCS12", into.passwordKey
		switch {
		case bytes.Contains(content, []byte(pemStart)):
			format, check, err = "PEM", "ssl.key.password", into.addPEM(content)
		case bytes.HasPrefix(content, []byte{0xFE, 0xED, 0xFE, 0xED}):
			format, err = "JKS", into.addJKS(content, password)
		default:
			err = into.addPKCS12(content, password)
		}
		if err != nil {
			return fmt.Errorf("%s: cannot read it as %s; check its content and %s (%w)", key, format, check, err)
		}
	}
	return nil
}

// pemBlock also matches PEM whose line breaks a properties file has removed.
var pemBlock = regexp.MustCompile(`-----BEGIN ([A-Z ]+)-----([^-]+)-----END`)

func (s *store) addPEM(text []byte) error {
	blocks := pemBlock.FindAllSubmatch(text, -1)
	if len(blocks) == 0 {
		return errors.New("it has no PEM block that can be read; an encrypted key must be PKCS #8")
	}
	for _, found := range blocks {
		der, err := base64.StdEncoding.DecodeString(string(bytes.Join(bytes.Fields(found[2]), nil)))
		if err != nil {
			return err
		}
		switch string(found[1]) {
		case "CERTIFICATE":
			s.addCertificate(der)
		case "PRIVATE KEY":
			s.key, err = x509.ParsePKCS8PrivateKey(der)
		case "ENCRYPTED PRIVATE KEY":
			s.key, err = pkcs8.ParsePKCS8PrivateKey(der, []byte(s.keyPassword))
		case "RSA PRIVATE KEY":
			s.key, err = x509.ParsePKCS1PrivateKey(der)
		case "EC PRIVATE KEY":
			s.key, err = x509.ParseECPrivateKey(der)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// addCertificate skips what Go rejects, such as a few old roots in Java's cacerts.
func (s *store) addCertificate(der []byte) {
	if c, err := x509.ParseCertificate(der); err == nil {
		s.certificates = append(s.certificates, c)
	}
}

// withoutPassword gives a JKS file the checksum of an empty password. Java skips that check if no password is set, and
// truststores are often used that way.
func withoutPassword(jks []byte) []byte {
	const salt = "Mighty Aphrodite" // fixed by the format
	entries := jks[:max(0, len(jks)-sha1.Size)]
	sum := sha1.Sum(slices.Concat([]byte(salt), entries))
	return slices.Concat(entries, sum[:])
}

func (s *store) addJKS(content []byte, password string) error {
	jks := keystore.New(keystore.WithOrderedAliases())
	if password == "" {
		content = withoutPassword(content)
	}
	if err := jks.Load(bytes.NewReader(content), []byte(password)); err != nil {
		return err
	}
	for _, alias := range jks.Aliases() {
		if entry, err := jks.GetTrustedCertificateEntry(alias); err == nil {
			s.addCertificate(entry.Certificate.Content)
			continue
		}
		chain, _ := jks.GetPrivateKeyEntryCertificateChain(alias) // the only other kind of entry
		for _, c := range chain {
			s.addCertificate(c.Content)
		}
		if s.wantsKey && s.key == nil {
			entry, err := jks.GetPrivateKeyEntry(alias, []byte(s.keyPassword))
			if err != nil {
				return fmt.Errorf("ssl.key.password: %w", err)
			}
			if s.key, err = x509.ParsePKCS8PrivateKey(entry.PrivateKey); err != nil {
				return err
			}
		}
	}
	return nil
}

func (s *store) addPKCS12(content []byte, password string) error {
	if key, own, chain, err := pkcs12.DecodeChain(content, password); err == nil {
		s.key, s.certificates = key, append(append(s.certificates, own), chain...)
		return nil
	}
	trusted, err := pkcs12.DecodeTrustStore(content, password)
	s.certificates = append(s.certificates, trusted...)
	return err
}
