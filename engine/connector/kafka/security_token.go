package kafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"golang.org/x/oauth2"
	"golang.org/x/oauth2/clientcredentials"

	"seikan/engine/plugin"
	"seikan/engine/plugin/endpoint"
)

// tokenError is a failure to get a token for the login.
type tokenError struct {
	endpoint string
	error
}

func (e tokenError) Unwrap() error { return e.error }

func (e tokenError) Error() string { return fmt.Sprintf("no token from %s: %v", e.endpoint, e.error) }

// tokens logs in with tokens that an OAuth server gives for the ID and secret of a client, or with the one in a file.
func (c *connection) tokens(job plugin.Job, module loginModule) (sasl.Mechanism, error) {
	const key, id, secret = "sasl.oauthbearer.token.endpoint.url", "sasl.oauthbearer.client.credentials.client.id", "sasl.oauthbearer.client.credentials.client.secret"
	address, err := url.Parse(c.config.text(key))
	if err == nil && address.Scheme == "file" {
		if _, err := endpoint.ReadFile(job, address.Path); err != nil {
			return nil, c.config.problem(key, "", "%v", err)
		}
		c.user = "<subject of the token>"
		return tokenFile(job, address.Path, module.extensions), nil
	}
	if err != nil || address.Host == "" || (address.Scheme != "http" && address.Scheme != "https") {
		return nil, c.config.problem(key, "", "it must be the http or https URL of the token endpoint, or the file URL of a token")
	}
	credentials := clientcredentials.Config{TokenURL: address.String(), AuthStyle: oauth2.AuthStyleInHeader,
		ClientID: cmp.Or(c.config.text(id), module.options["clientid"]), ClientSecret: cmp.Or(c.config.text(secret), module.options["clientsecret"]),
		Scopes: strings.Fields(cmp.Or(c.config.text("sasl.oauthbearer.scope"), module.options["scope"]))}
	if credentials.ClientID == "" || credentials.ClientSecret == "" {
		return nil, c.config.problem("sasl.jaas.config", "", `it needs clientId and clientSecret, as in org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required clientId="..." clientSecret="...";`)
	}
	c.user = credentials.ClientID
	client, err := tokenClient(job, module)
	if err != nil {
		return nil, c.config.problem("sasl.jaas.config", "", "ssl.truststore.location: %v", err)
	}
	var cache tokenCache
	return oauth.Oauth(func(ctx context.Context) (oauth.Auth, error) {
		ctx, cancel := context.WithTimeout(context.WithValue(ctx, oauth2.HTTPClient, client), c.timeout)
		defer cancel()
		token, err := cache.get(ctx, &credentials)
		if err != nil {
			return oauth.Auth{}, tokenError{address.Redacted(), err}
		}
		return oauth.Auth{Token: token, Extensions: module.extensions}, nil
	}), nil
}

// tokenCache shares a token between connections for half of its lifetime, because OAuth servers limit the rate of requests.
type tokenCache struct {
	mu    sync.Mutex
	token string
	until time.Time
}

func (c *tokenCache) get(ctx context.Context, credentials *clientcredentials.Config) (string, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if time.Now().Before(c.until) {
		return c.token, nil
	}
	token, err := credentials.Token(ctx)
	if err != nil {
		return "", err
	}
	if !token.Expiry.IsZero() {
		c.token = token.AccessToken
		c.until = time.Now().Add(time.Until(token.Expiry) / 2)
	}
	return token.AccessToken, nil
}

// tokenClient returns the client for the token endpoint. As in Java, its trust store is an option of the login module.
func tokenClient(job plugin.Job, module loginModule) (*http.Client, error) {
	path := module.options["ssl.truststore.location"]
	if path == "" {
		return http.DefaultClient, nil
	}
	roots, err := endpoint.ReadTruststore(job, path, module.options["ssl.truststore.password"])
	if err != nil && !errors.Is(err, endpoint.ErrNoCertificates) { // an empty store trusts no server
		return nil, err
	}
	trust := endpoint.ClientTLS{Roots: roots}.Config()
	return &http.Client{Transport: &http.Transport{Proxy: http.ProxyFromEnvironment, TLSClientConfig: trust, DisableKeepAlives: true}}, nil
}

// tokenFile reads the token for each login, because another program replaces it before it expires.
func tokenFile(job plugin.Job, path string, extensions map[string]string) sasl.Mechanism {
	return oauth.Oauth(func(context.Context) (oauth.Auth, error) {
		token, err := endpoint.ReadFile(job, path)
		if err != nil {
			return oauth.Auth{}, tokenError{path, err}
		}
		return oauth.Auth{Token: strings.TrimSpace(string(token)), Extensions: extensions}, nil
	})
}
