package endpoint

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/cause"
	"seikan/engine/foundation/retry"
	"seikan/engine/foundation/secret"
	"seikan/engine/foundation/tcp"
)

// MaxResponse is the size limit of a response body, in bytes.
const MaxResponse = 256 << 20

// NewClient returns a client that honors the proxy variables. It follows a redirect to another origin only for GET, and then
// without the request's headers. It follows no redirect that would drop a request's body.
func NewClient(config *tls.Config, connect, request time.Duration) *http.Client {
	transport := &http.Transport{
		Proxy:               http.ProxyFromEnvironment,
		DialContext:         (&tcp.Dialer{Timeout: connect}).DialContext,
		TLSClientConfig:     config,
		TLSHandshakeTimeout: connect,
		IdleConnTimeout:     30 * time.Second,
		MaxIdleConnsPerHost: 16,
	}
	return &http.Client{Timeout: request, CheckRedirect: checkRedirect, Transport: transport}
}

func checkRedirect(next *http.Request, via []*http.Request) error {
	const maxRedirects = 10
	first := via[0]
	foreign := !SameOrigin(first.URL, next.URL)
	dropsBody := next.Method != first.Method
	sendsDataElsewhere := foreign && first.Method != http.MethodGet
	if len(via) == maxRedirects || dropsBody || sendsDataElsewhere {
		return http.ErrUseLastResponse
	}
	if foreign {
		clear(next.Header)
	}
	return nil
}

// SameOrigin reports whether two URLs have the same scheme, host and port.
func SameOrigin(a, b *url.URL) bool {
	return a.Scheme == b.Scheme && strings.EqualFold(a.Hostname(), b.Hostname()) && portOf(a) == portOf(b)
}

var defaultPorts = map[string]string{"http": "80", "https": "443"}

func portOf(u *url.URL) string { return cmp.Or(u.Port(), defaultPorts[u.Scheme]) }

// ParseURL parses an HTTP or HTTPS URL. The error does not quote the URL, which may be a secret.
func ParseURL(text string) (*url.URL, error) {
	u, err := url.Parse(strings.ReplaceAll(text, " ", "%20"))
	if err != nil || u.Host == "" || (u.Scheme != "http" && u.Scheme != "https") {
		return nil, retry.Permanent(errors.New("invalid URL: expected http://HOST/PATH or https://HOST/PATH"))
	}
	return u, nil
}

// BasicAuth returns the value of an Authorization header.
func BasicAuth(user, password string) string {
	return "Basic " + base64.StdEncoding.EncodeToString([]byte(user+":"+password))
}

// Request is an HTTP request that can be sent repeatedly. A body is JSON unless Header says otherwise.
type Request struct {
	Method, URL string
	Header      http.Header
	Body        []byte
	// Secrets are masked if an error response repeats them, as are the values of Header and of the URL's parameters.
	Secrets []string
	// PublicQuery indicates that the URL's parameters need no masking.
	PublicQuery bool
}

// Response is a complete response with a 2xx status.
type Response struct {
	Status int
	URL    *url.URL // after redirects
	Header http.Header
	Body   []byte
}

type statusError struct {
	error
	status int
}

// Parts implements advice.Structured.
func (e statusError) Parts() *advice.Message { return advice.Of(e.error) }

// IsAboutSetup reports whether the server has refused the login or a privilege.
func (e statusError) IsAboutSetup() bool {
	return e.status == http.StatusUnauthorized || e.status == http.StatusForbidden || e.status == http.StatusProxyAuthRequired
}

// CauseFacts implements cause.Carrier.
func (e statusError) CauseFacts() cause.Facts { return cause.Facts{Code: CauseOfStatus(e.status)} }

// CauseOfStatus returns the code of a failure that an HTTP status tells, or "".
func CauseOfStatus(status int) cause.Code {
	switch status {
	case http.StatusUnauthorized, http.StatusProxyAuthRequired:
		return cause.LoginRejected
	case http.StatusForbidden:
		return cause.PermissionDenied
	}
	return ""
}

// Status returns the HTTP status that caused an error of Send, or 0.
func Status(err error) int {
	e, _ := errors.AsType[statusError](err)
	return e.status
}

// Send sends the request once. Errors name only the host. They are permanent unless a retry may help, and carry the retry.Delay
// that the server has asked for.
func (r Request) Send(ctx context.Context, client *http.Client) (Response, error) {
	response, err := r.Open(ctx, client)
	if err != nil {
		return Response{}, err
	}
	body, err := readBody(response)
	if err != nil {
		return Response{}, err
	}
	return Response{response.StatusCode, response.Request.URL, response.Header, body}, nil
}

func readBody(response *http.Response) ([]byte, error) {
	defer response.Body.Close()
	body, err := io.ReadAll(io.LimitReader(response.Body, MaxResponse+1))
	switch host := response.Request.URL.Host; {
	case err != nil:
		return nil, fmt.Errorf("%s: %w", host, err)
	case len(body) > MaxResponse:
		return nil, retry.Permanent(fmt.Errorf("%s: the response exceeds %d MiB; request smaller pages", host, MaxResponse>>20))
	}
	return body, nil
}

// Open is Send for a response that is streamed. The caller closes its body.
func (r Request) Open(ctx context.Context, client *http.Client) (*http.Response, error) {
	u, err := ParseURL(r.URL)
	if err != nil {
		return nil, err
	}
	request, err := http.NewRequestWithContext(ctx, r.Method, u.String(), bytes.NewReader(r.Body))
	if err != nil {
		return nil, retry.Permanent(err)
	}
	if r.Body != nil {
		request.Header.Set("Content-Type", "application/json")
	}
	maps.Copy(request.Header, r.Header)
	request.Host = cmp.Or(r.Header.Get("Host"), request.Host)
	request.Header.Del("Accept-Encoding") // the transport decompresses only if it sets this header
	response, err := client.Do(request)
	if detail, ok := errors.AsType[*url.Error](err); ok {
		err = detail.Err
	}
	if err != nil {
		return nil, Classify(fmt.Errorf("%s: %w", u.Host, err))
	}
	if response.StatusCode/100 == 2 {
		return response, nil
	}
	return nil, r.refusal(u, response)
}

// refusal reads a response whose status is not 2xx, and returns its error.
func (r Request) refusal(u *url.URL, response *http.Response) error {
	body, err := readBody(response)
	if err != nil {
		return err
	}
	status := response.StatusCode
	pause := retryAfter(response.Header, time.Now())
	answer := advice.Server(r.mask(u, body))
	err = statusError{advice.Errorf("%s: %s %.500s", advice.Plain(u.Host), advice.Plain(response.Status), answer), status}
	throttled := status == http.StatusTooManyRequests || (status == http.StatusForbidden && pause > 0)
	if throttled || status >= 500 || status == http.StatusRequestTimeout {
		return retry.After(err, pause)
	}
	return retry.Permanent(err)
}

// Mask returns a part of the response to r on one line, and without the secrets of r, so that a message can quote it.
func (r Request) Mask(text []byte) string {
	u, err := ParseURL(r.URL)
	if err != nil {
		return secret.Masked
	}
	return r.mask(u, text)
}

func (r Request) mask(u *url.URL, body []byte) string {
	const shortestSecret = 6
	text := string(body[:min(len(body), 16<<10)])
	for word := range strings.FieldsSeq(strings.Join(r.secrets(u), " ")) {
		if len(word) >= shortestSecret {
			text = strings.NewReplacer(word, secret.Masked, url.QueryEscape(word), secret.Masked).Replace(text)
		}
	}
	return strings.Join(strings.Fields(text), " ")
}

// secrets returns all values of the request that may be secret.
func (r Request) secrets(u *url.URL) []string {
	var out []string
	for _, values := range r.Header {
		out = append(out, values...)
	}
	if !r.PublicQuery {
		for _, values := range u.Query() {
			out = append(out, values...)
		}
	}
	out = append(out, r.Secrets...)
	password, _ := u.User.Password()
	return append(out, password, BasicAuth(u.User.Username(), password))
}

// retryAfter returns the pause that a response asks for, at most an hour.
func retryAfter(header http.Header, now time.Time) (pause time.Duration) {
	if seconds, err := strconv.ParseInt(header.Get("Retry-After"), 10, 32); err == nil {
		pause = time.Duration(seconds) * time.Second
	} else if at, err := http.ParseTime(header.Get("Retry-After")); err == nil {
		pause = at.Sub(now)
	} else if at, err := strconv.ParseInt(header.Get("X-Ratelimit-Reset"), 10, 64); err == nil && header.Get("X-Ratelimit-Remaining") == "0" {
		pause = time.Unix(at+1, 0).Sub(now)
	}
	return min(max(pause, 0), time.Hour)
}
