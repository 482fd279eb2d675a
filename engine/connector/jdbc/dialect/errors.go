package dialect

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"syscall"

	"seikan/engine/foundation/retry"
)

// WrongCertificate reports whether a connection has failed because the server's certificate is not the expected one.
func WrongCertificate(err error) bool {
	return errors.As(err, new(*tls.CertificateVerificationError)) || errors.As(err, new(x509.UnknownAuthorityError)) || errors.As(err, new(x509.HostnameError))
}

// CertificateHint returns what to do about the certificate of a server, or "".
func CertificateHint(err error) string {
	switch {
	case errors.As(err, new(x509.HostnameError)):
		return "name the server in the url option as in its certificate, or set sslMode=verify-ca there to accept any name"
	case errors.As(err, new(x509.UnknownAuthorityError)):
		return "set the CA certificate file (PEM) as sslrootcert in the url option"
	}
	return ""
}

// LostHint returns what an error of a driver means if the connection is gone, or "". lost is the driver's own error for that.
func LostHint(err, lost error) string {
	for _, e := range []error{lost, io.EOF, io.ErrUnexpectedEOF, net.ErrClosed, syscall.ECONNRESET, syscall.EPIPE} {
		if errors.Is(err, e) {
			return "the connection to the server is lost"
		}
	}
	return ""
}

// Failure is the kind of a database error.
type Failure uint8

// The kinds of errors.
const (
	Transient   Failure = iota // a retry may help
	Permanent                  // a retry cannot help: invalid SQL, missing table
	RejectedRow                // the rows of the statement violate a constraint
	Locked                     // another session holds the lock
	Raced                      // the transaction lost against another one, such as in a deadlock, and can be repeated at once
)

// maxShown is the maximum length of the SQL text in a message.
const maxShown = 2000

// Failed wraps a database error with the statement that caused it.
func Failed(d Dialect, err error, statement string) error {
	if err == nil {
		return nil
	}
	if len(statement) > maxShown {
		statement = statement[:maxShown] + "…"
	}
	return Annotate(d, &StatementError{statement, err}, statement, "%s statement failed: %s", d.Name(),
		strings.ReplaceAll(statement, "\n", " ")) // summaries show one line, and the cause follows the statement
}

// StatementError is the error of a driver within the result of Failed.
type StatementError struct {
	Statement string
	Err       error
}

// Error returns the text of Err.
func (e *StatementError) Error() string { return e.Err.Error() }

// Unwrap returns Err.
func (e *StatementError) Unwrap() error { return e.Err }

// Annotate wraps an error with what was tried, and with what to do about it.
func Annotate(d Dialect, err error, statement, format string, args ...any) error {
	if err == nil {
		return nil
	}
	wrapped := fmt.Errorf(format+": %w", append(args, err)...)
	if hint := d.Hint(err, statement); hint != "" {
		wrapped = fmt.Errorf("%w; %s", wrapped, hint)
	}
	if kind := d.Classify(err); kind == Permanent || kind == RejectedRow {
		return retry.Permanent(wrapped)
	}
	return wrapped
}

// SetupError is an error of a connection that trying again cannot help.
type SetupError struct{ Err error }

// Error returns the text of Err.
func (e SetupError) Error() string { return e.Err.Error() }

// Unwrap returns Err.
func (e SetupError) Unwrap() error { return e.Err }
