package transfer

import (
	"context"
	"math/rand/v2"
	"net/http"
	"strconv"
	"sync"
	"time"

	"seikan/engine/foundation/retry"
)

const (
	retryBudget = 30 * time.Second
	// firstContactBudget applies while a server has never accepted a connection, because its address may be wrong.
	firstContactBudget = 10 * time.Second
	// restAfterGivingUp is the time in which requests get one attempt, so that the cleanup after a failure does not wait again.
	restAfterGivingUp = 10 * time.Second
)

var backoff = retry.Policy{First: 100 * time.Millisecond, Max: 2 * time.Second}

type budgetKey struct{}

// WithBudget shortens the time for which the requests of a context are repeated.
func WithBudget(ctx context.Context, budget time.Duration) context.Context {
	return context.WithValue(ctx, budgetKey{}, budget)
}

// Retrier applies the retry rule of all object stores to the requests of one store, including their logins: an error that
// IsTransient is repeated with backoff for 30 seconds. The zero value is ready for concurrent use.
type Retrier struct {
	mu       sync.Mutex
	reached  bool
	gaveUpAt time.Time
}

// Do returns the error of the last attempt. The request must be safe to repeat.
func (r *Retrier) Do(ctx context.Context, attempt func() error) error {
	var firstFailure time.Time
	policy := retry.Policy{Pause: func(failures int) time.Duration {
		half := backoff.PauseAfter(failures) / 2
		return half + rand.N(half) // parallel requests must not return together
	}}
	return policy.While(ctx, func() (bool, error) {
		err := attempt()
		if firstFailure.IsZero() {
			firstFailure = time.Now()
		}
		return r.repeats(ctx, err, time.Since(firstFailure)), err
	})
}

// Call is Do for a request with a result.
func Call[T any](ctx context.Context, r *Retrier, attempt func() (T, error)) (result T, err error) {
	err = r.Do(ctx, func() (err error) {
		result, err = attempt()
		return err
	})
	return result, err
}

// repeats records the outcome of an attempt, and reports whether another one follows.
func (r *Retrier) repeats(ctx context.Context, err error, failingFor time.Duration) bool {
	if ctx.Err() != nil {
		return false
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.reached = r.reached || !isFailedDial(err)
	if !IsTransient(err) {
		r.gaveUpAt = time.Time{}
		return false
	}
	if time.Since(r.gaveUpAt) < restAfterGivingUp {
		return false
	}
	if shorter, ok := ctx.Value(budgetKey{}).(time.Duration); ok {
		return failingFor+retry.Delay(err) < shorter
	}
	budget := retryBudget
	if !r.reached {
		budget = firstContactBudget
	}
	if failingFor < budget {
		return true
	}
	r.gaveUpAt = time.Now()
	return false
}

// WithRetryAfter attaches the pause that a response asks for to its error, up to the whole budget.
func WithRetryAfter(err error, response http.Header) error {
	text := response.Get("Retry-After")
	if seconds, invalid := strconv.ParseUint(text, 10, 32); invalid == nil {
		return retry.After(err, min(time.Duration(seconds)*time.Second, retryBudget))
	}
	if at, invalid := http.ParseTime(text); invalid == nil {
		return retry.After(err, min(time.Until(at), retryBudget))
	}
	return err
}
