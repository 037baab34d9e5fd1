package cluster

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/magiconair/properties"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
	"golang.org/x/oauth2"
	"golang.org/x/oauth2/clientcredentials"
)

// settings is a client.properties in the spelling of the Java client or of librdkafka. An error may name a key, but never
// the value of a credential.
type settings map[string]string

// rawLine matches the settings that only librdkafka has and that can hold a backslash, which it takes literally.
var rawLine = regexp.MustCompile(`(?m)^\s*(sasl\.(username|password|oauthbearer\.client\.secret)|(ssl|https)\.(ca|key|certificate)\.location)\s*=.*`)

func readSettings(path string) (settings, error) {
	if path == "" {
		return settings{}, nil
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	loader := properties.Loader{Encoding: properties.UTF8, DisableExpansion: true}
	if !utf8.Valid(text) {
		loader.Encoding = properties.ISO_8859_1
	}
	escape := func(line string) string { return strings.ReplaceAll(line, `\`, `\\`) }
	p, err := loader.LoadBytes([]byte(rawLine.ReplaceAllStringFunc(strings.TrimPrefix(string(text), "\ufeff"), escape)))
	if err != nil { // its message can quote the file
		return nil, errors.New("not a properties file; write one key=value on each line")
	}
	return p.Map(), nil
}

// get returns the value of the first key that is set.
func (s settings) get(keys ...string) string {
	for _, key := range keys {
		if value := strings.TrimSpace(s[key]); value != "" {
			return value
		}
	}
	return ""
}

// security returns the TLS configuration and the SASL mechanism. Each is nil if it is not used.
func (s settings) security() (secure *tls.Config, mechanism sasl.Mechanism, err error) {
	protocol := strings.ToUpper(cmp.Or(s.get("security.protocol"), "PLAINTEXT"))
	switch protocol {
	case "PLAINTEXT", "SASL_PLAINTEXT":
	case "SSL", "SASL_SSL":
		secure, err = s.tls()
	default:
		err = fmt.Errorf("security.protocol %q is unknown; use PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL", protocol)
	}
	if err == nil && strings.HasPrefix(protocol, "SASL_") {
		mechanism, err = s.mechanism()
	}
	return secure, mechanism, err
}

var jaasOption = regexp.MustCompile(`([\w.]+)\s*=\s*("(?:[^"\\]|\\.)*"|'[^']*'|[^\s;]+)`)

// jaas returns the options of sasl.jaas.config.
func (s settings) jaas() settings {
	options := settings{}
	for _, found := range jaasOption.FindAllStringSubmatch(s["sasl.jaas.config"], -1) {
		value := found[2]
		if text, err := strconv.Unquote(value); err == nil {
			value = text
		} else if len(value) > 1 && strings.ContainsAny(value[:1], `"'`) {
			value = value[1 : len(value)-1]
		}
		options[found[1]] = value
	}
	return options
}

var configProvider = regexp.MustCompile(`^\$\{\w+:.*\}$`)

func (s settings) mechanism() (sasl.Mechanism, error) {
	name, jaas := cmp.Or(strings.ToUpper(s.get("sasl.mechanism", "sasl.mechanisms")), "GSSAPI (the default)"), s.jaas()
	user, password := cmp.Or(jaas["username"], s.get("sasl.username")), cmp.Or(jaas["password"], s.get("sasl.password"))
	switch {
	case name == "OAUTHBEARER":
		return s.oauth(jaas)
	case name != "PLAIN" && name != "SCRAM-SHA-256" && name != "SCRAM-SHA-512":
		return nil, fmt.Errorf("sasl.mechanism %s is not supported; use PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER", name)
	case user == "" || password == "":
		return nil, fmt.Errorf("%s needs a username and a password; set sasl.jaas.config, or sasl.username and sasl.password", name)
	case configProvider.MatchString(user), configProvider.MatchString(password):
		return nil, errors.New("config providers such as ${file:...} are not supported; put the credentials in this file")
	case name == "PLAIN":
		return plain.Auth{User: user, Pass: password}.AsMechanism(), nil
	}
	auth := scram.Auth{User: user, Pass: password, IsToken: jaas["tokenauth"] == "true"}
	if name == "SCRAM-SHA-256" {
		return auth.AsSha256Mechanism(), nil
	}
	return auth.AsSha512Mechanism(), nil
}

// tokenError is a failure to get an OAuth token.
type tokenError struct{ why string }

func (e *tokenError) Error() string { return "no OAuth token: " + e.why }

// oauth returns the client credentials grant.
func (s settings) oauth(jaas settings) (sasl.Mechanism, error) {
	const prefix, java = "sasl.oauthbearer.", "sasl.oauthbearer.client.credentials.client."
	grant := clientcredentials.Config{
		TokenURL:     cmp.Or(s.get(prefix+"token.endpoint.url"), jaas["oauth.token.endpoint.uri"]),
		ClientID:     cmp.Or(s.get(java+"id", prefix+"client.id"), jaas.get("clientId", "oauth.client.id")),
		ClientSecret: cmp.Or(s.get(java+"secret", prefix+"client.secret"), jaas.get("clientSecret", "oauth.client.secret")),
		Scopes:       strings.Fields(cmp.Or(s.get(prefix+"scope"), jaas.get("scope", "oauth.scope"))),
	}
	if !strings.HasPrefix(grant.TokenURL, "http") || grant.ClientID == "" || grant.ClientSecret == "" {
		return nil, errors.New("OAUTHBEARER is supported only with client credentials; " +
			"set " + prefix + "token.endpoint.url, a client ID and a secret")
	}
	extensions := map[string]string{}
	for key, value := range jaas {
		if name, ok := strings.CutPrefix(key, "extension_"); ok {
			extensions[name] = value
		}
	}
	for pair := range strings.SplitSeq(s.get(prefix+"extensions"), ",") {
		if name, value, ok := strings.Cut(strings.TrimSpace(pair), "="); ok {
			extensions[name] = value
		}
	}
	jaas["ssl.ca.location"] = s.get("https.ca.location")
	roots, err := jaas.roots() // the endpoint has a truststore of its own
	if err != nil {
		return nil, err
	}
	client := &http.Client{
		Transport: &http.Transport{Proxy: http.ProxyFromEnvironment, TLSClientConfig: &tls.Config{RootCAs: roots}},
		Timeout:   dialTimeout,
	}
	tokens := grant.TokenSource(context.WithValue(context.Background(), oauth2.HTTPClient, client))
	return oauth.Oauth(func(context.Context) (oauth.Auth, error) {
		token, err := tokens.Token()
		if refused, ok := errors.AsType[*oauth2.RetrieveError](err); ok { // its body can repeat the request
			return oauth.Auth{}, &tokenError{"the token endpoint answered " + refused.Response.Status + "; check the client ID, secret and scope"}
		} else if failed, ok := errors.AsType[*url.Error](err); ok { // the URL can hold a secret
			return oauth.Auth{}, &tokenError{"the request to " + prefix + "token.endpoint.url failed: " + failed.Err.Error()}
		} else if err != nil {
			return oauth.Auth{}, &tokenError{"the token endpoint's answer has no access token"}
		}
		return oauth.Auth{Token: token.AccessToken, Extensions: extensions}, nil
	}), nil
}
