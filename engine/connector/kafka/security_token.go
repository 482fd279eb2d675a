package kafka

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"strings"

	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"golang.org/x/oauth2"
	"golang.org/x/oauth2/clientcredentials"
)

// tokenError is a failure to get a token for the login.
type tokenError struct {
	endpoint string
	error
}

func (e tokenError) Unwrap() error { return e.error }

func (e tokenError) Error() string { return fmt.Sprintf("no token from %s: %v", e.endpoint, e.error) }

// tokens logs in with tokens that an OAuth server gives for the ID and secret of a client.
func (c *connection) tokens(module loginModule) (sasl.Mechanism, error) {
	const key, id, secret = "sasl.oauthbearer.token.endpoint.url", "sasl.oauthbearer.client.credentials.client.id", "sasl.oauthbearer.client.credentials.client.secret"
	endpoint, err := url.Parse(c.config.text(key))
	if err != nil || endpoint.Host == "" || endpoint.Scheme != "http" && endpoint.Scheme != "https" {
		return nil, c.config.problem(key, "", "it must be the http or https URL of the token endpoint")
	}
	credentials := clientcredentials.Config{TokenURL: endpoint.String(), AuthStyle: oauth2.AuthStyleInHeader,
		ClientID: cmp.Or(c.config.text(id), module.options["clientid"]), ClientSecret: cmp.Or(c.config.text(secret), module.options["clientsecret"]),
		Scopes: strings.Fields(cmp.Or(c.config.text("sasl.oauthbearer.scope"), module.options["scope"]))}
	if credentials.ClientID == "" || credentials.ClientSecret == "" {
		return nil, c.config.problem("sasl.jaas.config", "", `it needs clientId and clientSecret, as in org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required clientId="..." clientSecret="...";`)
	}
	c.user = credentials.ClientID
	return oauth.Oauth(func(ctx context.Context) (oauth.Auth, error) {
		ctx, cancel := context.WithTimeout(ctx, c.timeout)
		defer cancel()
		token, err := credentials.Token(ctx)
		if err != nil {
			return oauth.Auth{}, tokenError{endpoint.Redacted(), err}
		}
		return oauth.Auth{Token: token.AccessToken, Extensions: module.extensions}, nil
	}), nil
}
