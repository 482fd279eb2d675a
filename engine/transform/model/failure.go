package model

import (
	"bytes"
	"encoding/json"
	"errors"
	"net"
	"net/http"
	"time"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// kind says what can be done about a request that failed.
type kind int

const (
	broken   kind = iota // try it again
	limited              // the same, later, and hold back all other requests until then
	slow                 // it took too long: ask about fewer items
	refused              // the service does not want one of its items
	hopeless             // no request can succeed: a wrong key, address or model
)

// failure is the error of one request.
type failure struct {
	error
	kind  kind
	after time.Duration // until the service takes requests again; 0: it did not say
}

func (f failure) Unwrap() error { return f.error }

// Refusal is the error of a request that has no usable answer, although the service works. Other items, or fewer of
// them, may be answered.
type Refusal struct{ error }

// Refuse makes a Refusal of an error.
func Refuse(err error) error { return Refusal{err} }

// Unwrap returns the error that Refuse was given.
func (r Refusal) Unwrap() error { return r.error }

var (
	noCredit = lazyregexp.New(`(?i)insufficient.?(quota|balance|credit)|exceeded.?(your.)?current.?quota|credit balance`)
	// aboutItem is what services say about a single text, with many a status: llama.cpp answers 500 to a long one.
	aboutItem = lazyregexp.New(`(?i)content.?(filter|policy|management)|moderation|flagged|inspection.?failed|context.?(size|length|window)|` +
		`(input|prompt|text|request|message|body)[^"]{0,80} (too (large|big)|larger than)`)
	// aboutSetup tells a 400 that every request would get from one about a text.
	aboutSetup = lazyregexp.New(`(?i)api.?key|unsupported.?(parameter|value)|operation.?not.?supported|(invalid|unknown|no such).model|model.not.found|model[^",;]{0,80} not (exist|found|valid)`)
)

// kindOf judges a response with an error status.
func kindOf(status int, body []byte) kind {
	switch {
	case status == http.StatusUnauthorized, status == http.StatusNotFound, status == http.StatusNotImplemented, noCredit.Match(body):
		return hopeless
	case status == http.StatusRequestEntityTooLarge, aboutItem.Match(body):
		return refused
	case status == http.StatusTooManyRequests, status == http.StatusServiceUnavailable, status == 529: // Anthropic's "overloaded"
		return limited
	case status == http.StatusRequestTimeout, status >= 500:
		return broken
	case (status == http.StatusBadRequest || status == http.StatusUnprocessableEntity) && !aboutSetup.Match(body):
		return refused
	}
	return hopeless
}

// advice says what to check after a response with an error status that every request would get.
func (c *Client) advice(status int) string {
	switch status {
	case http.StatusUnauthorized, http.StatusForbidden:
		if c.provider == custom {
			return "; check custom_request_headers"
		}
		return "; check api_key"
	case http.StatusNotFound, http.StatusMethodNotAllowed:
		return "; check api_path and model"
	}
	return ""
}

// responseError is the failure that a response stands for; nil if it is none. Gateways such as OpenRouter's send errors
// with status 200, and their own status in the body.
func (c *Client) responseError(resp *http.Response, body []byte) error {
	status := resp.StatusCode
	if status >= 200 && status <= 299 {
		var found struct{ Error struct{ Code int } }
		if !bytes.HasPrefix(bytes.TrimSpace(body), []byte(`{"error"`)) || json.Unmarshal(body, &found) != nil || found.Error.Code < 400 {
			return nil
		}
		status = found.Error.Code
	}
	f := failure{kind: kindOf(status, body)}
	if f.kind == limited {
		f.after = pauseOf(resp.Header, body, time.Now())
	}
	f.error = advice.Errorf("the service answered %d %s: %s",
		status, advice.Plain(http.StatusText(status)), advice.Server(c.excerpt(body)))
	if f.kind == hopeless {
		f.error = advice.Errorf("%w%s", f.error, advice.Plain(c.advice(status)))
	}
	if status == http.StatusUnauthorized {
		f.error = advice.AboutSetup(f.error)
	}
	return f
}

// transportError is the failure of a request without a response.
func (c *Client) transportError(err error) error {
	f := failure{error: advice.AboutSetup(errors.New(c.hide(err.Error())))}
	if timeout, ok := errors.AsType[net.Error](err); ok && timeout.Timeout() {
		f.kind = slow
	}
	return f
}

func never(err error) error { return failure{error: err, kind: hopeless} }

// verdict returns the error for the caller if a request need not be tried again: a Refusal, or a permanent error.
func (f failure) verdict(several bool) error {
	switch {
	case f.kind == refused, f.kind == slow && several:
		return Refuse(f.error)
	case f.kind == hopeless:
		return retry.Permanent(f.error)
	}
	return nil
}

// InTable adds the name of the table, if it has one, to an error.
func InTable(s *record.Schema, err error) error {
	if s.Table() == "" {
		return err
	}
	return advice.Errorf("table %s: %w", advice.Table(s.Table()), err)
}
