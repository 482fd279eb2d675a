package transfer

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"strings"
	"syscall"

	"seikan/storage"
)

// Failure returns a storage.Error for an operation on the store at where. complete means that no
// hint is needed, since err was wrapped before or ctx has ended.
func Failure(ctx context.Context, op, where, name string, err error) (e *storage.Error, complete bool) {
	if done, ok := errors.AsType[*storage.Error](err); ok {
		return &storage.Error{Op: op, Path: done.Path, Hint: done.Hint, Err: done.Err}, true
	}
	e = &storage.Error{Op: op, Path: where, Err: Brief(err)}
	if name != "" {
		e.Path += "/" + name
	}
	ended := ctx.Err()
	if ended != nil && !errors.Is(err, ended) {
		e.Err = fmt.Errorf("%w: %w", ended, e.Err)
	}
	return e, ended != nil
}

// Unreachable explains why a server could not be reached, or returns "" if it was reached.
func Unreachable(err error) string {
	var dns *net.DNSError
	var op *net.OpError
	switch {
	case errors.As(err, &dns):
		return "DNS has no address for the host " + dns.Name
	case errors.Is(err, syscall.ECONNREFUSED):
		return "connection refused"
	case strings.Contains(err.Error(), "server gave HTTP response to HTTPS client"):
		return "the server speaks http, not https"
	case strings.Contains(err.Error(), "tls: ") || strings.Contains(err.Error(), "x509: "):
		return "the TLS handshake failed"
	case errors.As(err, &op) && op.Op == "dial":
		return "the host cannot be reached"
	}
	return ""
}

// shortError is an error with a shorter text.
type shortError struct {
	text string
	err  error
}

func (e *shortError) Error() string { return e.text }

func (e *shortError) Unwrap() error { return e.err }

// Brief shortens the error of a request without a response, without the details that SDKs add.
func Brief(err error) error {
	var u *url.Error
	if !errors.As(err, &u) {
		return err
	}
	where := u.URL
	if at, perr := url.Parse(u.URL); perr == nil {
		where = at.Host
	}
	return &shortError{strings.ToUpper(u.Op) + " to " + where + ": " + u.Err.Error(), err}
}
