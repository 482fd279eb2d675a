package dialect

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"net"
	"strings"
	"syscall"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/cause"
	"seikan/engine/foundation/retry"
)

// WrongCertificate reports whether a connection has failed because the server's certificate is not the expected one.
func WrongCertificate(err error) bool {
	return errors.As(err, new(*tls.CertificateVerificationError)) || errors.As(err, new(x509.UnknownAuthorityError)) || errors.As(err, new(x509.HostnameError))
}

// Phrases for the hints about connections, whose form in the console has labels instead of option keys.
var (
	InURL = advice.New("in the url option").For(advice.Console, "in the URL").
		For(advice.Copy, "in the URL")
	CheckLogin = advice.New("check the options user and password").For(advice.Console, "check the user and the password").
			For(advice.Copy, "check the user and the password")
	CheckDatabase = advice.New("the url option names the database; a new target needs CREATE DATABASE first").
			For(advice.Console, "check the name of the database").
			For(advice.Copy, "check the name of the database")
)

// FillColumn is the remedy for a column that needs a value which the job does not write.
var FillColumn = advice.New("give the column a default in the target, or add it to the rows with a query or a transform")

// Verify names the comparison of rows in a remedy.
var Verify = advice.New("seikan verify").For(advice.Console, "Compare rows")

// CertificateHint returns what to do about the certificate of a server, or nil.
func CertificateHint(err error) *advice.Message {
	switch {
	case errors.As(err, new(x509.HostnameError)):
		return advice.New("name the server %s as in its certificate, or set sslMode=verify-ca there to accept any name", InURL)
	case errors.As(err, new(x509.UnknownAuthorityError)):
		return advice.New("set the CA certificate file (PEM) as sslrootcert %s", InURL)
	}
	return nil
}

// NeedsGrant returns the hint for a missing privilege on an object of a kind such as TABLE.
func NeedsGrant(privilege, kind, object string) *advice.Message {
	return advice.New("the job's user needs GRANT %s ON %s %s", advice.Plain(privilege), advice.Plain(kind), advice.Server(object))
}

// LostHint returns what an error of a driver means if the connection is gone, or nil. lost is the driver's own error for that.
func LostHint(err, lost error) *advice.Message {
	for _, e := range []error{lost, io.EOF, io.ErrUnexpectedEOF, net.ErrClosed, syscall.ECONNRESET, syscall.EPIPE} {
		if errors.Is(err, e) {
			return advice.New("the connection to the server is lost")
		}
	}
	return nil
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

// Topic says what the text of a database error may reveal.
type Topic uint8

// The topics of errors.
const (
	AnyTopic   Topic = iota // left to advice.WhileHandlingRows, which knows SQLSTATE and the errors of networks
	SetupTopic              // connections, privileges, locks or missing objects; the text quotes no row
	RowTopic                // the text may quote a row, whatever its code
)

// maxShown is the maximum length of the SQL text in a message.
const maxShown = 2000

// Failed wraps a database error with the statement that caused it. The statement must not have values of rows.
func Failed(d Dialect, err error, statement string) error {
	if err == nil {
		return nil
	}
	if len(statement) > maxShown {
		statement = statement[:maxShown] + "…"
	}
	line := strings.ReplaceAll(statement, "\n", " ") // summaries show one line, and the cause follows the statement
	failed := advice.New("%s statement failed", advice.Plain(d.Name()))
	return Annotate(d, &StatementError{statement, err}, statement, "%s: %s", failed, advice.Server(line))
}

// NotConnected wraps the error of an attempt to connect to an address.
func NotConnected(d Dialect, err error, address string) error {
	err = Annotate(d, err, "", "connecting to %s", advice.Plain(address))
	switch code := cause.Of(err).Code; {
	case code == cause.Timeout:
		err = cause.Unreachable.Mark(err)
	case !code.IsAboutConnection():
		err = cause.ConnectionFailed.Mark(err)
	}
	return advice.AboutSetup(err)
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

// Annotate wraps an error with what was tried, and with what to do about it. format and args are those of advice.New.
func Annotate(d Dialect, err error, statement, format string, args ...any) error {
	if err == nil {
		return nil
	}
	wrapped := advice.Errorf("%s: %w", advice.New(format, args...), typed(d, err))
	if hint := d.Hint(err, statement); hint != nil {
		wrapped = advice.Errorf("%w; %s", wrapped, hint)
	}
	wrapped = d.Cause(err).Mark(wrapped)
	if d.Full(err) {
		return retry.Full(wrapped)
	}
	if kind := d.Classify(err); kind == Permanent || kind == RejectedRow {
		return retry.Permanent(wrapped)
	}
	return wrapped
}

// typed returns an error as the text of a server, unless it has parts of its own, and marks its topic.
func typed(d Dialect, err error) error {
	if _, hasParts := errors.AsType[advice.Structured](err); !hasParts {
		err = advice.Server(err)
	}
	topic := d.Topic(err)
	switch {
	case topic == RowTopic, d.Classify(err) == RejectedRow:
		return advice.AboutRows(err)
	case topic == SetupTopic:
		return advice.AboutSetup(err)
	}
	return err
}

// SetupError is an error of a connection that trying again cannot help.
type SetupError struct{ Err error }

// Error returns the text of Err.
func (e SetupError) Error() string { return e.Err.Error() }

// Unwrap returns Err.
func (e SetupError) Unwrap() error { return e.Err }

// IsAboutSetup implements advice.SetupError.
func (SetupError) IsAboutSetup() bool { return true }
