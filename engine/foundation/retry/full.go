package retry

import "errors"

type full struct{ error }

func (f full) Unwrap() error { return f.error }

// Full marks the error of a server that has no connection free. A job on a cluster waits for one without using its retries.
func Full(err error) error { return full{err} }

// IsFull reports whether Full has marked an error in the chain of err.
func IsFull(err error) bool { return errors.As(err, new(full)) }
