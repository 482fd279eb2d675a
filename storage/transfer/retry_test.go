package transfer

import (
	"errors"
	"net"
	"net/http"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

func TestRequestsAreRepeatedByStatusWithinABudget(t *testing.T) {
	refused := &net.OpError{Op: "dial", Err: syscall.ECONNREFUSED}
	busy := &ResponseError{Status: http.StatusTooManyRequests}
	synctest.Test(t, func(t *testing.T) { // its clock is simulated
		var r Retrier
		for _, c := range []struct {
			name        string
			after, want time.Duration
			err         error
		}{
			{"a server that was never reached", 0, firstContactBudget, refused},
			{"the cleanup after that", 0, 0, refused},
			{"throttling", time.Minute, retryBudget, busy},
			{"a conflict", 0, 0, &ResponseError{Status: http.StatusConflict}},
			{"an outage", 0, retryBudget, refused},
			{"an unknown error", time.Minute, 0, errors.New("unknown")},
			{"an unknown host", 0, 0, &net.DNSError{Err: "no such host", IsNotFound: true}},
			{"Retry-After", 0, 40 * time.Second, WithRetryAfter(busy, http.Header{"Retry-After": {"20"}})},
			{"a huge Retry-After", time.Minute, retryBudget, WithRetryAfter(busy, http.Header{"Retry-After": {"86400"}})},
		} {
			<-time.After(c.after)
			began := time.Now()
			err := r.Do(t.Context(), func() error { return c.err })
			if took := time.Since(began); err != c.err || took < c.want || took > c.want+min(c.want, backoff.Max) {
				t.Errorf("%s was repeated for %v, want %v; error %v", c.name, took, c.want, err)
			}
		}
	})
}
