package retry

import "errors"

// PermanentError is implemented by the errors that a retry cannot fix, such as a problem of the job file or a refused path.
type PermanentError interface {
	error
	// IsPermanentError marks the type, and does nothing.
	IsPermanentError()
}

type permanent struct{ error }

// Permanent marks an error that a retry cannot fix: a wrong password, a missing table, a row that
// cannot be read. It returns nil for nil.
func Permanent(err error) error {
	if err == nil {
		return nil
	}
	return permanent{err}
}

func (p permanent) Unwrap() error { return p.error }

func (permanent) IsPermanentError() {}

type transient struct{ error }

// Transient marks an error that a retry may fix, although it is reported as a problem of the job file: a server that does not answer
// while a job is planned.
func Transient(err error) error { return transient{err} }

func (t transient) Unwrap() error { return t.error }

// IsPermanent reports whether the chain of err has a PermanentError, and no error that Transient has marked.
func IsPermanent(err error) bool {
	if errors.As(err, new(transient)) {
		return false
	}
	return errors.As(err, new(PermanentError))
}
