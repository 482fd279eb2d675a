// Package retry is the retry loop of the program, and marks errors as permanent or transient.
//
// Start with Policy.Do. A Policy declares pauses and limits; Outage and Planning are those of jobs. The package never
// decides whether an operation is safe to repeat; that is up to the caller.
package retry

import (
	"cmp"
	"context"
	"log/slog"
	"time"

	"seikan/engine/foundation/outage"
)

// Policy says when and how often to retry. Without Attempts and Within, it retries until the context ends.
type Policy struct {
	// First is the pause after the first failure. Each further pause is twice as long, up to Max.
	First, Max time.Duration
	// Pause, if set, replaces First and Max. It returns the pause after a number of failures, counted from 1.
	Pause func(failures int) time.Duration
	// Wake ends a pause early. It may be nil.
	Wake <-chan struct{}

	// Attempts limits the number of attempts, including the first. 0 means no limit.
	Attempts int
	// Within limits the time since the first failure. 0 means no limit.
	Within time.Duration
	// Retryable tells Do whether another attempt may succeed. nil accepts all errors that are not Permanent.
	Retryable func(error) bool

	// Log gets one warning per outage. It may be nil.
	Log *slog.Logger
	// OnRetry is called before each pause. It may be nil.
	OnRetry func(err error, pause time.Duration)
	// Interrupted returns the result if the context ends between two attempts. nil returns the last attempt's error.
	Interrupted func(ctx context.Context, last error) error
}

// Outage is the policy of a running job: it waits a minute for a server that is restarting or overloaded.
func Outage(log *slog.Logger) Policy {
	return Policy{First: 100 * time.Millisecond, Max: 2 * time.Second, Within: time.Minute, Log: log}
}

// Planning is the policy while a job is planned. Whoever submits a job learns of a failure at once; a job that
// restarts waits.
func Planning(started bool, log *slog.Logger) Policy {
	if started {
		return Outage(log)
	}
	return Policy{Attempts: 1}
}

// Linear returns a Policy.Pause that grows by step after each failure.
func Linear(step time.Duration) func(failures int) time.Duration {
	return func(failures int) time.Duration { return time.Duration(failures) * step }
}

// ContextError is a Policy.Interrupted that returns the error of the context.
func ContextError(ctx context.Context, _ error) error { return ctx.Err() }

// Do calls attempt until it succeeds, its error is not retryable, a limit is reached, or ctx ends. It returns the
// error of the last attempt.
func (p Policy) Do(ctx context.Context, attempt func() error) error {
	return p.While(ctx, func() (bool, error) {
		err := attempt()
		if err == nil || ctx.Err() != nil {
			return false, err
		}
		if p.Retryable != nil {
			return p.Retryable(err), err
		}
		return !IsPermanent(err), err
	})
}

var discard = slog.New(slog.DiscardHandler)

// While is Do for an attempt that decides itself whether it should be repeated, because its error alone does not tell.
func (p Policy) While(ctx context.Context, attempt func() (again bool, err error)) error {
	log := outage.Log{To: cmp.Or(p.Log, discard), What: "a request failed; retrying"}
	var firstFailure time.Time
	for attempts := 1; ; attempts++ {
		again, err := attempt()
		if !again {
			if err == nil {
				log.Note(ctx, nil)
			}
			return err
		}
		if attempts == 1 {
			firstFailure = time.Now()
		}
		outOfTime := p.Within > 0 && time.Since(firstFailure) > p.Within
		if attempts == p.Attempts || outOfTime {
			return err
		}

		log.Note(ctx, err)
		if p.wait(ctx, attempts, err) {
			continue
		}
		if p.Interrupted != nil {
			return p.Interrupted(ctx, err)
		}
		return err
	}
}

// PauseAfter returns the pause after a number of failures, counted from 1.
func (p Policy) PauseAfter(failures int) time.Duration {
	if p.Pause != nil {
		return p.Pause(failures)
	}
	pause := p.First
	for range failures - 1 {
		pause = min(2*pause, p.Max)
		if pause == p.Max || pause == 0 {
			break
		}
	}
	return pause
}

// wait pauses after a failure, and returns false if ctx has ended. It does not use clock.Sleep, which would count an
// outage as idle time.
func (p Policy) wait(ctx context.Context, failures int, err error) bool {
	if ctx.Err() != nil {
		return false
	}
	pause := max(p.PauseAfter(failures), Delay(err))
	if p.OnRetry != nil {
		p.OnRetry(err, pause)
	}
	select {
	case <-ctx.Done():
		return false
	case <-p.Wake:
	case <-time.After(pause):
	}
	return true
}
