package retry

import (
	"errors"
	"time"
)

type delayed struct {
	error
	pause time.Duration
}

func (d delayed) Unwrap() error { return d.error }

// After marks an error whose server has asked for a pause before the next attempt.
func After(err error, pause time.Duration) error { return delayed{err, pause} }

// Delay returns the pause that After has attached to an error, or 0.
func Delay(err error) time.Duration {
	d, _ := errors.AsType[delayed](err)
	return d.pause
}
