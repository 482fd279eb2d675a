package advice

import (
	"crypto/tls"
	"errors"
	"io/fs"
	"net"
	"slices"
	"strings"
	"syscall"
)

// SetupError is an error that knows whether it is about connecting, options or privileges, and so quotes no row.
type SetupError interface {
	error
	IsAboutSetup() bool
}

type setupError struct{ error }

func (e setupError) Unwrap() error      { return e.error }
func (e setupError) IsAboutSetup() bool { return true }

// AboutSetup marks an error as one about connecting, options or privileges, which everybody may read even if it arises while rows
// are handled. A Value in the error or its wrappers cancels the mark. It returns nil for nil.
func AboutSetup(err error) error {
	if err == nil {
		return nil
	}
	return setupError{err}
}

// WhileHandlingRows is AboutRows, except for an error that is known to be about connecting, options or privileges.
func WhileHandlingRows(err error) error {
	if isAboutSetup(err) {
		return err
	}
	return AboutRows(err)
}

// setupStates are the classes and codes of SQLSTATE for connections, logins, resources, privileges and missing objects. Class 42
// as a whole is not among them, because a syntax error quotes the statement.
var setupStates = []string{"08", "28", "3D", "3F", "53", "57", "42501", "42P01", "42S02"}

// isAboutSetup follows the chain of err. Of joined errors, each must be about the setup.
func isAboutSetup(err error) bool {
	switch e := err.(type) {
	case *net.OpError, *net.DNSError, *tls.CertificateVerificationError:
		return true
	case syscall.Errno:
		return e == syscall.ENOSPC || errors.Is(e, fs.ErrPermission)
	case SetupError:
		if e.IsAboutSetup() {
			return true
		}
	}
	if sql, ok := err.(interface{ SQLState() string }); ok && sql.SQLState() != "" {
		return slices.ContainsFunc(setupStates, func(prefix string) bool { return strings.HasPrefix(sql.SQLState(), prefix) })
	}
	switch e := err.(type) {
	case interface{ Unwrap() error }:
		return isAboutSetup(e.Unwrap())
	case interface{ Unwrap() []error }:
		return areAboutSetup(err.Error(), e.Unwrap())
	case interface{ Timeout() bool }:
		return e.Timeout()
	}
	return errors.Is(err, fs.ErrPermission)
}

// areAboutSetup is isAboutSetup for the errors that one error wraps. Those that its text leaves out do not count.
func areAboutSetup(text string, errs []error) bool {
	mayQuote := func(err error) bool { return err != nil && !isAboutSetup(err) && strings.Contains(text, err.Error()) }
	return slices.ContainsFunc(errs, isAboutSetup) && !slices.ContainsFunc(errs, mayQuote)
}
