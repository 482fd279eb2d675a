package bearer

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"syscall"
	"time"

	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/retry"
	"seikan/storage/transfer"
)

const (
	metadataDialTimeout = 2 * time.Second
	firstAnswerTimeout  = 4 * time.Second
	maxResponseBytes    = 1 << 20
)

// ErrNoMetadata is the failure of a login outside a cloud, or during an outage of the metadata service.
var ErrNoMetadata = errors.New("no credentials are set, and no metadata service answers")

// DialMetadata opens all connections to metadata services. Tests replace it.
var DialMetadata = (&net.Dialer{Timeout: metadataDialTimeout}).DialContext

// Transport carries the requests that a vendor's library sends for one login. It keeps the last outcome, because the libraries'
// errors lose the status and may quote secrets. It is not safe for concurrent use.
type Transport struct {
	// Metadata says that the service is the machine's own, which is never reached through a proxy.
	Metadata bool
	// Body is that of the last response.
	Body []byte

	failure error
}

// Client returns a client that follows no redirects, and needs no Close.
func (t *Transport) Client() *http.Client {
	return &http.Client{Transport: t, Timeout: loginTimeout,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
}

// RoundTrip implements http.RoundTripper.
func (t *Transport) RoundTrip(r *http.Request) (*http.Response, error) {
	var response *http.Response
	err := Briefly(t.wasDropped).Do(r.Context(), func() (err error) {
		response, err = t.exchange(r)
		return err
	})
	switch {
	case err != nil && t.Metadata:
		t.failure = fmt.Errorf("%w: %w", ErrNoMetadata, err)
		return nil, ErrNoMetadata // Google's library would retry the cause
	case err != nil:
		t.failure = &url.Error{Op: r.Method, URL: r.URL.Host, Err: err}
	case response.StatusCode >= http.StatusMultipleChoices:
		t.failure = transfer.WithRetryAfter(refusal(response.StatusCode, t.Body), response.Header)
	default:
		t.failure = nil
	}
	return response, err
}

// Briefly returns the policy for an error that is a fault of the metadata service in a cloud, but lasts for ever outside.
func Briefly(retryable func(error) bool) retry.Policy {
	return retry.Policy{First: 200 * time.Millisecond, Max: time.Second, Within: 2 * time.Second, Retryable: retryable}
}

// wasDropped reports whether a metadata service, or a firewall in its place, has closed the connection.
func (t *Transport) wasDropped(err error) bool {
	return t.Metadata && (errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, syscall.ECONNRESET))
}

func (t *Transport) exchange(r *http.Request) (*http.Response, error) {
	network := transfer.HTTPTransport()
	if t.Metadata {
		network = &http.Transport{DialContext: DialMetadata}
		ctx, cancel := metadataContext(r.Context())
		defer cancel()
		r = r.WithContext(ctx)
	}
	network.DisableKeepAlives = true
	response, err := network.RoundTrip(r)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if t.Body, err = io.ReadAll(io.LimitReader(response.Body, maxResponseBytes)); err != nil {
		return nil, err
	}
	response.Body = io.NopCloser(bytes.NewReader(t.Body))
	return response, nil
}

// metadataContext limits the wait of a first login, because outside a cloud a firewall may accept the connection and never answer.
func metadataContext(ctx context.Context) (context.Context, context.CancelFunc) {
	if IsFirstLogin(ctx) {
		return context.WithTimeout(ctx, firstAnswerTimeout)
	}
	return context.WithCancel(ctx)
}

func refusal(status int, body []byte) error {
	var refused struct {
		Code        string `json:"error"`
		Description string `json:"error_description"`
	}
	_ = json.Unmarshal(body, &refused) // any other body is not worth quoting
	return &transfer.ResponseError{Status: status, Code: refused.Code, Message: refused.Description}
}

// tokenLike matches the tokens that a library may quote from a response or from a program's output.
var tokenLike = lazyregexp.New(`[\w.-]{64,}`)

// Explain returns why the library has failed with err, on one line and without tokens or the secrets.
func (t *Transport) Explain(err error, secrets ...string) error {
	clean := func(text string) string {
		return tokenLike.ReplaceAllString(transfer.Summarize(text, secrets...), "***")
	}
	if t.failure == nil {
		return errors.New(clean(err.Error()))
	}
	if refused, ok := errors.AsType[*transfer.ResponseError](t.failure); ok {
		refused.Message = clean(refused.Message)
	}
	return t.failure
}
