package retry

import (
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"
)

func TestBackoff(t *testing.T) {
	down := errors.New("down")
	for _, c := range []struct {
		policy Policy
		err    error
		want   string
	}{
		{Policy{First: time.Second, Max: 3 * time.Second, Attempts: 5}, down, "[0s 1s 3s 6s 9s]"},
		{Policy{First: time.Second, Max: time.Minute, Within: 2 * time.Second}, down, "[0s 1s 3s]"},
		{Policy{Attempts: 2}, After(down, time.Minute), "[0s 1m0s]"},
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
