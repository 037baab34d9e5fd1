package cluster

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	keystore "github.com/pavlo-v-chernykh/keystore-go/v4"
	"github.com/youmark/pkcs8"
	"software.sslmate.com/src/go-pkcs12"
)

// check reads a broker with each client.properties, and expects success or the error that the map gives.
func check(t *testing.T, f *fake, cases map[string]string) {
	t.Helper()
	f.groups, f.seconds = 1, 10
	address := f.start(t)
	for properties, want := range cases {
		if _, err := read(t, address, properties, Options{}); want != "" {
			wantError(t, err, want)
		} else if err != nil {
			t.Errorf("%v\n%s", err, properties)
		}
	}
}

// jks returns a store with a trusted certificate, and a key whose password is not the store's.
func jks(t *testing.T, trusted, own identity) []byte {
	store, out := keystore.New(), bytes.Buffer{}
	entry := func(i identity) keystore.Certificate {
		return keystore.Certificate{Type: "X509", Content: i.certificate.Raw}
	}
	key := keystore.PrivateKeyEntry{PrivateKey: must(x509.MarshalPKCS8PrivateKey(own.key)), CertificateChain: []keystore.Certificate{entry(own)}}
	for _, err := range []error{
		store.SetTrustedCertificateEntry("ca", keystore.TrustedCertificateEntry{Certificate: entry(trusted)}),
		store.SetPrivateKeyEntry("own", key, []byte(secret+"-key")),
		store.Store(&out, []byte(secret)),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	return out.Bytes()
}

func TestMutualTLS(t *testing.T) {
	server, client, dir := newIdentity(), newIdentity(), t.TempDir()
	config := server.serverConfig()
	config.ClientAuth, config.ClientCAs = tls.RequireAndVerifyClientCert, x509.NewCertPool()
	config.ClientCAs.AddCert(client.certificate)
	files := 0
	file := func(key, content string) string {
		files++
		return key + "=" + filepath.ToSlash(writeFile(t, filepath.Join(dir, fmt.Sprint(files)), content)) + "\n"
	}
	inline := func(key, text string) string { return key + "=" + strings.ReplaceAll(text, "\n", " \\\n  ") + "\n" }
	const ssl = "security.protocol=ssl\n"
	const passwords = "ssl.truststore.password=" + secret + "\nssl.keystore.password=" + secret + "\n"
	trust := ssl + file("ssl.ca.location", server.certificatePEM())
	certificate := file("ssl.certificate.location", client.certificatePEM())
	own := certificate + file("ssl.key.location", client.keyPEM())
	encrypted := certificate + file("ssl.key.location", toPEM("ENCRYPTED PRIVATE KEY", must(pkcs8.MarshalPrivateKey(client.key, []byte(secret), nil))))
	p12 := file("ssl.keystore.location", string(must(pkcs12.Modern.Encode(client.key, client.certificate, nil, secret))))
	p12Trust := file("ssl.truststore.location", string(must(pkcs12.Modern.EncodeTrustStore([]*x509.Certificate{server.certificate}, secret))))
	both := string(jks(t, server, client))
	jksTrust, jksOwn := file("ssl.truststore.location", both), file("ssl.keystore.location", both)
	inlined := inline("ssl.truststore.certificates", server.certificatePEM()) + inline("ssl.keystore.key", client.keyPEM()) +
		inline("ssl.keystore.certificate.chain", client.certificatePEM())
	const anyHost = "ssl.endpoint.identification.algorithm=\n"
	check(t, &fake{tls: config}, map[string]string{
		trust + own:   "",
		ssl + inlined: "",
		trust + encrypted + "ssl.key.password=" + secret:                               "",
		trust + file("ssl.keystore.location", client.keyPEM()+client.certificatePEM()): "",
		ssl + passwords + p12 + p12Trust:                                               "",
		ssl + passwords + jksTrust + jksOwn + "ssl.key.password=" + secret + "-key":    "",
		ssl + jksTrust + own:  "",
		trust + own + anyHost: "",
		ssl + own + "enable.ssl.certificate.verification=false": "",

		ssl + own + anyHost:        "not trusted",
		trust + encrypted:          "ssl.key.password",
		trust + p12:                "ssl.keystore.password",
		trust + passwords + jksOwn: "ssl.key.password",
		trust + certificate + file("ssl.key.location", server.keyPEM()): "do not match",
		ssl + "ssl.truststore.location=missing.jks":                     "ssl.truststore.location: open missing.jks",
	})
}

func TestPasswords(t *testing.T) {
	const sasl = "security.protocol=SASL_PLAINTEXT\n"
	const plain, jaas = sasl + "sasl.mechanism=PLAIN\n", "sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required "
	check(t, &fake{credential: "\x00me\x00" + secret + ` ;\"=`}, map[string]string{
		plain + jaas + `username="me" password="` + secret + ` ;\\\\\\"=";`:                     "",
		sasl + "sasl.mechanisms=plain\r\nsasl.username=me\r\nsasl.password=" + secret + ` ;\"=`: "",

		plain + jaas + "username='me' password='" + secret + "';":  "authentication failed",
		plain + jaas + `username="me" password="${env:PASSWORD}";`: "config providers",
		plain + "sasl.password=" + secret:                          "needs a username",
		sasl:                                                       "GSSAPI (the default) is not supported",
		sasl + "sasl.mechanism=AWS_MSK_IAM":                        "AWS_MSK_IAM is not supported",
		sasl + "sasl.mechanism=OAUTHBEARER":                        "only with client credentials",
		"security.protocol=TLS":                                    `"TLS" is unknown`,
		"password=" + secret + `\u12`:                              "not a properties file",
	})
}

func TestOAuth(t *testing.T) {
	endpoint := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if id, password, _ := r.BasicAuth(); id != "me" || password != secret || r.FormValue("scope") != "kafka" {
			http.Error(w, secret, http.StatusUnauthorized)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		_, _ = fmt.Fprint(w, `{"access_token": "granted"}`)
	}))
	defer endpoint.Close()
	const key = "\nsasl.oauthbearer."
	oauth := "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=OAUTHBEARER" + key + "token.endpoint.url=" + endpoint.URL
	librdkafka := oauth + key + "client.id=me" + key + "client.secret=" + secret + key + "extensions=cluster=a"
	java := oauth + "\nsasl.jaas.config=Module required clientId='me' clientSecret='" + secret + "' scope=kafka extension_cluster=a;"
	check(t, &fake{credential: "Bearer granted\x01cluster=a"}, map[string]string{
		java:                             "",
		librdkafka + key + "scope=kafka": "",
		librdkafka:                       "the token endpoint answered 401",
		java + key + "token.endpoint.url=http://" + freeAddress(t) + "/" + secret: "token.endpoint.url failed",
	})
}
