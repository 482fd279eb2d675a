package sso

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"
)

// OIDCConfig describes an OpenID Connect provider, and the client that is registered there.
type OIDCConfig struct {
	Issuer       string // "": there is no provider
	ClientID     string
	ClientSecret string // "": a public client
	CA           string // PEM file; "": the certificates of the system
	Label        string // the provider's name on the sign-in page
	// PublicURL is the address at which browsers open the cluster, without a slash at the end.
	PublicURL string
	// Scopes are requested besides openid. Empty: those of defaultScopes that the provider supports.
	Scopes                 []string
	Prompt                 string
	NameClaim, GroupsClaim string
}

// The paths at which a browser begins a sign-in, and to which the provider sends it back.
const (
	StartPath    = "/console/sso/start"
	CallbackPath = "/console/sso/callback"
)

const googleIssuer = "https://accounts.google.com"

var defaultScopes = []string{"profile", "email", "groups", oidc.ScopeOfflineAccess}

// discoveryValid is how long the provider's metadata and signing keys are kept. An unknown key is fetched at once; this time
// limits the trust in a key that the provider has withdrawn.
const discoveryValid = 5 * time.Minute

// Provider is an OpenID Connect provider.
type Provider struct {
	config     OIDCConfig
	clock      func() time.Time
	discovered atomic.Pointer[discovery]
}

// NewProvider returns the provider that c describes.
func NewProvider(c OIDCConfig, clock func() time.Time) *Provider {
	return &Provider{config: c, clock: clock}
}

// discovery is what follows from the provider's metadata.
type discovery struct {
	at       time.Time
	client   *http.Client
	provider *oidc.Provider
	oauth    oauth2.Config
	metadata struct {
		Keys        string   `json:"jwks_uri"`
		Scopes      []string `json:"scopes_supported"`
		Grants      []string `json:"grant_types_supported"`
		Challenges  []string `json:"code_challenge_methods_supported"`
		AuthMethods []string `json:"token_endpoint_auth_methods_supported"`
	}
}

func (p *Provider) discover(ctx context.Context) (*discovery, error) {
	now := p.clock()
	if d := p.discovered.Load(); d != nil && now.Sub(d.at) < discoveryValid {
		return d, nil
	}
	client, err := newClient(p.config.CA)
	if err != nil {
		return nil, err
	}
	d := &discovery{at: now, client: client}
	if d.provider, err = oidc.NewProvider(oidc.ClientContext(ctx, client), p.config.Issuer); err == nil {
		err = d.provider.Claims(&d.metadata)
	}
	if err == nil {
		err = CheckHTTPS(d.provider.Endpoint().AuthURL)
	}
	if err != nil {
		return nil, fmt.Errorf("read the metadata of %s: %.300s", p.config.Issuer, err)
	}
	d.oauth = oauth2.Config{
		ClientID:     p.config.ClientID,
		ClientSecret: p.config.ClientSecret,
		Endpoint:     d.provider.Endpoint(),
		RedirectURL:  p.config.PublicURL + CallbackPath,
		Scopes:       scopes(p.config.Scopes, d.metadata.Scopes),
	}
	// Without a style, the library repeats each failed request in the other one, which spends a code or a refresh token twice.
	d.oauth.Endpoint.AuthStyle = oauth2.AuthStyleInParams
	basic := len(d.metadata.AuthMethods) == 0 || slices.Contains(d.metadata.AuthMethods, "client_secret_basic")
	if basic && p.config.ClientSecret != "" {
		d.oauth.Endpoint.AuthStyle = oauth2.AuthStyleInHeader
	}
	p.discovered.Store(d)
	return d, nil
}

// scopes returns the scopes to request.
func scopes(configured, supported []string) []string {
	if len(supported) == 0 {
		supported = []string{"profile", "email"}
	}
	if len(configured) == 0 {
		configured = slices.DeleteFunc(slices.Clone(defaultScopes), func(s string) bool { return !slices.Contains(supported, s) })
	}
	if slices.Contains(configured, oidc.ScopeOpenID) {
		return configured
	}
	return append([]string{oidc.ScopeOpenID}, configured...)
}

// Flow has the secrets of a sign-in that has begun. They bind the provider's response to one browser.
type Flow struct {
	State    string `json:"state"`
	Nonce    string `json:"nonce"`
	Verifier string `json:"verifier"` // of PKCE
}

// Begin returns a new flow, and the provider's page on which the user signs in.
func (p *Provider) Begin(ctx context.Context) (flow Flow, page string, err error) {
	ctx, cancel := context.WithTimeout(ctx, Timeout)
	defer cancel()
	d, err := p.discover(ctx)
	if err != nil {
		return flow, "", err
	}
	flow = Flow{State: rand.Text(), Nonce: rand.Text(), Verifier: oauth2.GenerateVerifier()}
	options := []oauth2.AuthCodeOption{oidc.Nonce(flow.Nonce), oauth2.S256ChallengeOption(flow.Verifier)}
	prompt := p.config.Prompt
	if prompt == "" && p.config.Issuer == googleIssuer {
		prompt = "consent" // or only a user's first sign-in gets a refresh token
	}
	if prompt != "" {
		options = append(options, oauth2.SetAuthURLParam("prompt", prompt))
	}
	if !slices.Contains(d.oauth.Scopes, oidc.ScopeOfflineAccess) {
		options = append(options, oauth2.AccessTypeOffline) // Google's request for a refresh token, which other providers ignore
	}
	return flow, d.oauth.AuthCodeURL(flow.State, options...), nil
}

// Finish returns who has signed in. callback is the query with which the browser has returned; the caller has compared its state.
func (p *Provider) Finish(ctx context.Context, flow Flow, callback url.Values) (Identity, error) {
	if callback.Has("iss") && callback.Get("iss") != p.config.Issuer { // RFC 9207
		return Identity{}, fmt.Errorf("%w: it comes from the issuer %.100q", ErrInvalid, callback.Get("iss"))
	}
	ctx, cancel := context.WithTimeout(ctx, Timeout)
	defer cancel()
	d, err := p.discover(ctx)
	if err != nil {
		return Identity{}, err
	}
	ctx = oidc.ClientContext(ctx, d.client)
	token, err := d.oauth.Exchange(ctx, callback.Get("code"), oauth2.VerifierOption(flow.Verifier))
	if errorCode(err) == invalidGrant {
		return Identity{}, fmt.Errorf("%w: the authorization code is wrong, used or expired", ErrInvalid)
	}
	if err != nil {
		return Identity{}, p.tokenError(err)
	}
	id, found, err := p.verify(ctx, d, token)
	if err != nil {
		return Identity{}, err
	}
	if id.Nonce != flow.Nonce {
		return Identity{}, fmt.Errorf("%w: the ID token has the nonce of another sign-in", ErrInvalid)
	}
	if found.get(p.config.NameClaim) == nil || found.get(p.config.GroupsClaim) == nil {
		if err := p.addUserInfo(ctx, d, token, id.Subject, found); err != nil {
			return Identity{}, err
		}
	}
	user := Identity{Subject: id.Subject, Name: found.name(p.config.NameClaim), Refresh: token.RefreshToken}
	return found.withGroups(user, p.config.GroupsClaim)
}

// Refresh returns the present groups of a subject, or ErrSignInAgain. A refresh token may be valid only once, so the caller must
// keep the new one of the result even if there is an error.
func (p *Provider) Refresh(ctx context.Context, subject, refresh string) (Identity, error) {
	user := Identity{Subject: subject}
	ctx, cancel := context.WithTimeout(ctx, Timeout)
	defer cancel()
	d, err := p.discover(ctx)
	if err != nil {
		return user, err
	}
	ctx = oidc.ClientContext(ctx, d.client)
	token, err := d.oauth.TokenSource(ctx, &oauth2.Token{RefreshToken: refresh}).Token()
	if err != nil {
		return user, p.tokenError(err)
	}
	user.Refresh = token.RefreshToken
	found := claims{}
	hasIDToken := rawIDToken(token) != "" // optional in the response to a refresh
	if hasIDToken {
		var id *oidc.IDToken
		if id, found, err = p.verify(ctx, d, token); err != nil {
			return user, err
		}
		if id.Subject != subject {
			return user, fmt.Errorf("%w: the refreshed ID token is that of another user", ErrInvalid)
		}
	}
	if found.get(p.config.GroupsClaim) == nil {
		if err := p.addUserInfo(ctx, d, token, subject, found); err != nil {
			return user, err
		}
	}
	return found.withGroups(user, p.config.GroupsClaim)
}

func rawIDToken(token *oauth2.Token) string {
	raw, _ := token.Extra("id_token").(string)
	return raw
}

// verify checks the signature, issuer, audience and expiration of the ID token of a response.
func (p *Provider) verify(ctx context.Context, d *discovery, token *oauth2.Token) (*oidc.IDToken, claims, error) {
	id, err := d.provider.Verifier(&oidc.Config{ClientID: p.config.ClientID, Now: p.clock}).Verify(ctx, rawIDToken(token))
	found := claims{}
	if err == nil {
		err = id.Claims(&found)
	}
	if err != nil {
		return nil, nil, fmt.Errorf("%w: %.300s", ErrInvalid, err)
	}
	party, named := found["azp"]
	switch {
	case id.Subject == "":
		return nil, nil, fmt.Errorf("%w: the ID token has no subject", ErrInvalid)
	case (named || len(id.Audience) > 1) && party != p.config.ClientID:
		return nil, nil, fmt.Errorf("%w: the ID token was issued to another client", ErrInvalid)
	}
	return id, found, nil
}

// addUserInfo adds the claims that only the UserInfo endpoint has, if there is such an endpoint.
func (p *Provider) addUserInfo(ctx context.Context, d *discovery, token *oauth2.Token, subject string, found claims) error {
	if d.provider.UserInfoEndpoint() == "" {
		return nil
	}
	info, err := d.provider.UserInfo(ctx, oauth2.StaticTokenSource(token))
	if errors.Is(err, ErrSignInAgain) {
		return err
	}
	more := claims{}
	if err == nil {
		err = info.Claims(&more)
	}
	if err != nil {
		return fmt.Errorf("read %s: %.300s", d.provider.UserInfoEndpoint(), without(err.Error(), token.AccessToken))
	}
	if info.Subject != subject {
		return fmt.Errorf("%w: the UserInfo endpoint describes another user", ErrInvalid)
	}
	for name, value := range more {
		if found[name] == nil {
			found[name] = value
		}
	}
	return nil
}

// invalidGrant is the error code for an authorization code or a refresh token that is wrong, used, expired or revoked.
const invalidGrant = "invalid_grant"

// errorCode returns the OAuth error code of a request to the token endpoint; "" if there is none.
func errorCode(err error) string {
	if refused, ok := errors.AsType[*oauth2.RetrieveError](err); ok {
		return refused.ErrorCode
	}
	return ""
}

// tokenError describes a failed request to the token endpoint without the response's body, which may repeat secrets of the request.
// The error is ErrSignInAgain if the provider refuses the user.
func (p *Provider) tokenError(err error) error {
	var refused *oauth2.RetrieveError
	if !errors.As(err, &refused) {
		return fmt.Errorf("ask the token endpoint of %s: %w", p.config.Issuer, err)
	}
	status := refused.Response.StatusCode
	code := without(refused.ErrorCode, p.config.ClientSecret)
	err = fmt.Errorf("the token endpoint of %s answers with status %d and error %.40q", p.config.Issuer, status, code)
	if isOutage(status, refused.ErrorCode) {
		return err
	}
	return fmt.Errorf("%w: %w", ErrSignInAgain, err)
}

// isOutage reports whether an error of the token endpoint concerns the provider or the client, and says nothing about the user.
func isOutage(status int, code string) bool {
	if status >= http.StatusInternalServerError || status == http.StatusTooManyRequests || status == http.StatusRequestTimeout {
		return true
	}
	switch code {
	case invalidGrant:
		return false
	case "": // the answer of a proxy
		return true
	case "invalid_client", "unauthorized_client", "server_error", "temporarily_unavailable":
		return true
	}
	return status == http.StatusUnauthorized // the client's authentication has failed (RFC 6749, section 5.2)
}

// without masks a secret in a text of the provider.
func without(text, secret string) string {
	if secret == "" {
		return text
	}
	return strings.ReplaceAll(text, secret, "******")
}
