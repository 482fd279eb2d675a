package httpapi

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/cause"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/endpoint"
)

// client sends the requests of a block. It is safe for concurrent use.
type client struct {
	url     string // may have placeholders
	origin  *url.URL
	header  http.Header
	params  url.Values
	http    *http.Client
	limiter *rate.Limiter
	policy  retry.Policy

	// logins return a bearer token. The next one is tried if the server refuses a request.
	logins  []endpoint.Request
	mu      sync.Mutex
	token   string
	expires time.Time // zero if unknown
}

func millis(opts *option.Values, key string) time.Duration {
	return time.Duration(opts.Int(key)) * time.Millisecond
}

func newClient(job plugin.Job, opts *option.Values, address string) (*client, error) {
	if opts.Given("resource") && opts.String("resource") != "/" {
		resource := opts.String("resource")
		if decoded, _ := url.PathUnescape(resource); strings.Contains(decoded, "..") || strings.ContainsAny(resource, "?#") {
			return nil, opts.Problem("resource", "", "expected a path below the URL; put parameters into params")
		}
		base, query, _ := strings.Cut(address, "?")
		address = strings.TrimSuffix(strings.TrimSuffix(base, "/")+"/"+strings.TrimPrefix(resource, "/")+"?"+query, "?")
	}
	origin, err := endpoint.ParseURL(address)
	if err != nil {
		return nil, opts.Problem("url", "", "%v", err)
	}
	config, err := endpoint.TLS(job, opts)
	c := &client{url: address, origin: origin, header: http.Header{}, params: url.Values{}, policy: retry.Outage(job.Log),
		http: endpoint.NewClient(config, millis(opts, "connect_timeout_ms"), millis(opts, "socket_timeout_ms")), limiter: rate.NewLimiter(rate.Every(millis(opts, "request_interval_ms")), 1)}
	if previous, ok := job.Previous.(*sink); ok {
		c.http = previous.client.http
		c.limiter = previous.client.limiter
	}
	c.policy.First = max(millis(opts, "retry_backoff_multiplier_ms"), time.Millisecond)
	c.policy.Max = max(millis(opts, "retry_backoff_max_ms"), time.Millisecond)
	if opts.Given("retry") {
		c.policy.Within = 0
		c.policy.Attempts = max(int(opts.Int("retry")), 1)
	}
	for _, p := range opts.Properties("headers") {
		c.header.Set(p.Key, p.Value)
	}
	for _, p := range opts.Properties("params") {
		c.params.Set(p.Key, p.Value)
	}
	if password, _ := origin.User.Password(); origin.User != nil {
		c.header.Set("Authorization", endpoint.BasicAuth(origin.User.Username(), password))
	}
	return c, err
}

// NameOf implements plugin.TableNamer.
func (c *client) NameOf(string) (system, name string) {
	return c.origin.Host, cmp.Or(c.origin.Path, "/")
}

// withParams returns a URL in which params replace the parameters of the same name.
func withParams(address string, params url.Values) string {
	if len(params) == 0 {
		return address
	}
	address, _, _ = strings.Cut(address, "#")
	base, query, _ := strings.Cut(address, "?")
	kept := slices.DeleteFunc(strings.Split(query, "&"), func(pair string) bool {
		name, _, _ := strings.Cut(pair, "=")
		name, _ = url.QueryUnescape(name)
		return pair == "" || params.Has(name)
	})
	return base + "?" + strings.Join(append(kept, params.Encode()), "&")
}

// send sends a request within the rate limit. If the token is refused, it logs in again. Another origin gets nothing but the URL.
func (c *client) send(ctx context.Context, r endpoint.Request) (response endpoint.Response, err error) {
	u, err := endpoint.ParseURL(r.URL)
	if err = cmp.Or(err, c.limiter.Wait(ctx)); err != nil {
		return response, err
	}
	if !endpoint.SameOrigin(u, c.origin) {
		return endpoint.Request{Method: http.MethodGet, URL: r.URL}.Send(ctx, c.http)
	}
	if c.logins == nil {
		return r.Send(ctx, c.http)
	}
	token := ""
	for range 2 {
		if token, err = c.bearer(ctx, token); err != nil {
			return response, advice.AboutSetup(fmt.Errorf("log in: %w", err))
		}
		r.Header = r.Header.Clone()
		r.Header.Set("Authorization", "Bearer "+token)
		if response, err = r.Send(ctx, c.http); endpoint.Status(err) != http.StatusUnauthorized {
			break
		}
	}
	return response, err
}

// mask is r.Mask for a request that was sent with the client's token.
func (c *client) mask(r endpoint.Request, text []byte) string {
	c.mu.Lock()
	defer c.mu.Unlock()
	r.Secrets = append([]string{c.token}, r.Secrets...)
	return r.Mask(text)
}

// causeOfLogin returns the code of a failed request for a token, or "". OAuth refuses wrong credentials with 400 or 401.
func causeOfLogin(err error) cause.Code {
	switch endpoint.Status(err) {
	case http.StatusBadRequest, http.StatusUnauthorized, http.StatusForbidden:
		return cause.LoginRejected
	}
	return ""
}

// bearer returns the current token, or a new one if that has expired or was refused.
func (c *client) bearer(ctx context.Context, refused string) (_ string, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.token != "" && c.token != refused && (c.expires.IsZero() || time.Now().Before(c.expires)) {
		return c.token, nil
	}
	var response endpoint.Response
	for _, login := range c.logins {
		if response, err = login.Send(ctx, c.http); !retry.IsPermanent(err) {
			break
		}
	}
	if retry.IsPermanent(err) { // without its status, which a sink would take for the refusal of a row
		return "", retry.Permanent(causeOfLogin(err).Mark(errors.New(err.Error())))
	} else if err != nil {
		return "", err
	}
	var grant struct {
		OAuth   string      `json:"access_token"`
		MyHours string      `json:"accessToken"`
		Seconds json.Number `json:"expires_in"`
	}
	if json.Unmarshal(response.Body, &grant) != nil || grant.OAuth+grant.MyHours == "" {
		return "", retry.Permanent(errors.New("the response has no access token"))
	}
	c.token = cmp.Or(grant.OAuth, grant.MyHours)
	c.expires = time.Time{}
	if seconds, err := grant.Seconds.Int64(); err == nil {
		c.expires = time.Now().Add(time.Duration(seconds) * 900 * time.Millisecond)
	}
	return c.token, nil
}

const formType = "application/x-www-form-urlencoded"

// authenticator adds the credentials of a block to a client.
type authenticator func(c *client, opts *option.Values)

// oauth tries both ways of RFC 6749 to pass the client's secret, because servers accept only one.
func oauth(c *client, opts *option.Values) {
	if !opts.Given("oauth2_token_url") {
		return
	}
	id := url.QueryEscape(opts.String("oauth2_client_id"))
	secret := url.QueryEscape(opts.String("oauth2_client_secret"))
	form := "grant_type=client_credentials"
	if scope := opts.String("oauth2_scope"); scope != "" {
		form += "&scope=" + url.QueryEscape(scope)
	}
	inForm := endpoint.Request{Method: http.MethodPost, URL: opts.String("oauth2_token_url"), Secrets: []string{opts.String("oauth2_client_secret")},
		Header: http.Header{"Content-Type": {formType}, "Accept": {"application/json"}}, Body: []byte(form + "&client_id=" + id + "&client_secret=" + secret)}
	inHeader := inForm
	inHeader.Header = inForm.Header.Clone()
	inHeader.Body = []byte(form)
	inHeader.Header.Set("Authorization", endpoint.BasicAuth(id, secret))
	c.logins = []endpoint.Request{inHeader, inForm}
}

func (a authenticator) client(job plugin.Job, opts *option.Values) (*client, error) {
	c, err := newClient(job, opts, opts.String("url"))
	if err == nil {
		a(c, opts)
	}
	return c, err
}

// connect accepts the statuses with which a base URL, or an endpoint for POST, answers HEAD.
func (a authenticator) connect(ctx context.Context, job plugin.Job, opts *option.Values, _ string) (plugin.Connection, error) {
	c, err := a.client(job, opts)
	if err == nil {
		_, err = c.send(ctx, endpoint.Request{Method: http.MethodHead, URL: withParams(c.url, c.params), Header: c.header})
	}
	if slices.Contains([]int{400, 404, 405, 501}, endpoint.Status(err)) {
		err = nil
	}
	return plugin.Connection{System: "HTTP", Tables: []string{"/"}, Option: "resource"}, err
}
