package retry

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"
)

func TestBackoff(t *testing.T) {
	down := errors.New("down")
	closed := make(chan struct{})
	close(closed)
	for _, c := range []struct {
		policy Policy
		err    error
		want   string
	}{
		{Policy{First: time.Second, Max: 3 * time.Second, Attempts: 5}, down, "[0s 1s 3s 6s 9s]"},
		{Policy{First: time.Second, Max: time.Minute, Within: 2 * time.Second}, down, "[0s 1s 3s]"},
		{Policy{Attempts: 2}, After(down, time.Minute), "[0s 1m0s]"},
		{Policy{Pause: Linear(time.Second), Attempts: 4}, down, "[0s 1s 3s 6s]"},
		{Policy{First: time.Hour, Attempts: 2, Wake: closed}, down, "[0s 0s]"},
		{Outage(nil), Permanent(down), "[0s]"},
		{Planning(false, nil), down, "[0s]"},
	} {
		synctest.Test(t, func(t *testing.T) {
			var attempts []time.Duration
			began := time.Now()
			err := c.policy.Do(t.Context(), func() error {
				attempts = append(attempts, time.Since(began))
				return c.err
			})
			if !errors.Is(err, down) || fmt.Sprint(attempts) != c.want {
				t.Errorf("attempts at %v, want %s: %v", attempts, c.want, err)
			}
		})
	}
}

func TestEndOfContext(t *testing.T) {
	down := errors.New("down")
	for _, c := range []struct {
		policy Policy
		want   error
	}{
		{Policy{First: time.Second, Max: time.Minute}, down},
		{Policy{First: time.Second, Max: time.Minute, Interrupted: ContextError}, context.DeadlineExceeded},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
			defer cancel()
			var pauses []time.Duration
			c.policy.OnRetry = func(_ error, pause time.Duration) { pauses = append(pauses, pause) }
			err := c.policy.While(ctx, func() (bool, error) { return true, down })
			if err != c.want || fmt.Sprint(pauses) != "[1s 2s 4s]" {
				t.Errorf("%v after the pauses %v, want %v", err, pauses, c.want)
			}
		})
	}
}
