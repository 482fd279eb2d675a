package transfer

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
	"syscall"

	"seikan/engine/foundation/retry"
)

// outlook says whether an error goes away by itself.
type outlook int

const (
	unknown outlook = iota // the request is not repeated, but a job may restart
	transient
	permanent
)

// judged is an error that knows its outlook better than its status does.
type judged interface {
	error
	IsTransient() bool
}

type transientError struct{ error }

func (e transientError) Unwrap() error { return e.error }

// IsTransient implements judged.
func (transientError) IsTransient() bool { return true }

// Transient marks an error that may go away, whatever its status.
func Transient(err error) error { return transientError{err} }

// IsTransient reports whether the server of a failed request is offline, unreachable, busy or full.
func IsTransient(err error) bool { return classify(err) == transient }

// IsPermanent reports whether a request fails until a setting or the server changes. An error may be neither permanent nor transient.
func IsPermanent(err error) bool { return classify(err) == permanent }

func classify(err error) outlook {
	if err == nil {
		return unknown
	}
	verdict, isJudged := errors.AsType[judged](err)
	status := StatusOf(err)
	switch {
	case isJudged && verdict.IsTransient():
		return transient
	case isJudged, retry.IsPermanent(err):
		return permanent
	case isBusy(status):
		return transient
	case status == http.StatusPreconditionFailed: // another writer was faster
		return unknown
	case status >= http.StatusMultipleChoices, isWrongAddress(err):
		return permanent
	case errors.Is(err, context.Canceled):
		return unknown
	case isOutage(err):
		return transient
	}
	return unknown
}

func isBusy(status int) bool {
	serverFailed := status >= http.StatusInternalServerError && status != http.StatusNotImplemented
	return serverFailed || status == http.StatusTooManyRequests || status == http.StatusRequestTimeout
}

// wrongAddressTexts are parts of errors that have no type, or that libraries pass on only as text.
var wrongAddressTexts = []string{"no such host", "x509: ", "tls: ", "server gave HTTP response", "malformed HTTP", "invalid header field"}

func isWrongAddress(err error) bool {
	text := err.Error()
	return slices.ContainsFunc(wrongAddressTexts, func(known string) bool { return strings.Contains(text, known) })
}

var outageErrors = []error{context.DeadlineExceeded, os.ErrDeadlineExceeded, io.EOF, io.ErrUnexpectedEOF, net.ErrClosed,
	syscall.ECONNREFUSED, syscall.ECONNRESET, syscall.ECONNABORTED, syscall.EPIPE, syscall.EHOSTUNREACH, syscall.ENETUNREACH,
	syscall.EHOSTDOWN, syscall.ETIMEDOUT, syscall.ESTALE, syscall.ENOSPC, syscall.EDQUOT}

func isOutage(err error) bool {
	if request, ok := errors.AsType[*url.Error](err); ok {
		return request.Op != "parse"
	}
	return errors.As(err, new(*net.DNSError)) || slices.ContainsFunc(outageErrors, func(known error) bool { return errors.Is(err, known) })
}

func isFailedDial(err error) bool {
	op, ok := errors.AsType[*net.OpError](err)
	return ok && (op.Op == "dial" || op.Op == "proxyconnect")
}
