// Package retry repeats operations with exponential backoff.
package retry

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"time"

	"seikan/engine/foundation/outage"
)

// Policy says when and how often to retry. Without Attempts and Within, it retries until the context ends.
type Policy struct {
	First, Max time.Duration // pause after the first failure, and the limit up to which the pause doubles
	Attempts   int           // including the first; 0 means no limit
	Within     time.Duration // since the first failure; 0 means no limit
	// Retryable reports whether another attempt may succeed. nil accepts all errors that are not Permanent.
	Retryable func(error) bool
	Log       *slog.Logger // gets one warning per outage; may be nil
}

// Outage is the policy of a running job: it waits a minute for a server that is restarting or overloaded.
func Outage(log *slog.Logger) Policy {
	return Policy{First: 100 * time.Millisecond, Max: 2 * time.Second, Within: time.Minute, Log: log}
}

// Planning is the policy while a job is planned. Whoever submits a job learns of a failure at once; a job that restarts waits.
func Planning(started bool, log *slog.Logger) Policy {
	if started {
		return Outage(log)
	}
	return Policy{Attempts: 1}
}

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

// Do calls attempt until it succeeds, the policy gives up, or ctx ends. It returns the error of the last attempt.
func (p Policy) Do(ctx context.Context, attempt func() error) error {
	log := outage.Log{To: cmp.Or(p.Log, slog.New(slog.DiscardHandler)), What: "a request failed; retrying"}
	var since time.Time
	for n, pause := 1, p.First; ; n, pause = n+1, min(2*pause, p.Max) {
		err := attempt()
		if n == 1 {
			since = time.Now()
		}
		if err != nil && (ctx.Err() != nil || !p.retries(err) || n == p.Attempts || p.Within > 0 && time.Since(since) > p.Within) {
			return err
		}
		log.Note(ctx, err)
		if err == nil {
			return nil
		}
		select { // not clock.Sleep, which would count an outage as idle time
		case <-ctx.Done():
			return err
		case <-time.After(max(pause, Delay(err))):
		}
	}
}

func (p Policy) retries(err error) bool {
	if p.Retryable != nil {
		return p.Retryable(err)
	}
	return !IsPermanent(err)
}
