package wait

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// recorder keeps the message with which a test would end.
type recorder struct {
	testing.TB
	message string
}

func (r *recorder) Fatalf(format string, args ...any) { r.message = fmt.Sprintf(format, args...) }

func TestWaitEndsWhenTheConditionHolds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		calls := 0
		For(t, "the third call", func() bool {
			calls++
			return calls == 3
		})
		if calls != 3 {
			t.Errorf("%d calls", calls)
		}
	})
}

func TestOnlyAWaitForAStateFailsAsATimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := &recorder{TB: t}
		NoError(r, "the node is ready", func() error { return errors.New("connection refused") })
		if want := TimedOut + " the node is ready: connection refused"; r.message != want {
			t.Errorf("got %q, want %q", r.message, want)
		}
		Equal(r, "orders", func() string { return "row 7 is missing" })
		if strings.Contains(r.message, TimedOut) || !strings.Contains(r.message, "row 7 is missing") {
			t.Errorf("got %q", r.message)
		}
	})
}

func TestASlowCheckIsPolledLessOften(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct{ elapsed, checkTime, want time.Duration }{
		{0, 0, ms},
		{80 * ms, ms, 10 * ms},
		{time.Minute, ms, 150 * ms},
		{40 * ms, 40 * ms, 120 * ms},
		{time.Minute, time.Second, 500 * ms},
	} {
		if got := pause(c.elapsed, c.checkTime); got != c.want {
			t.Errorf("after %v and a check of %v: got %v, want %v", c.elapsed, c.checkTime, got, c.want)
		}
	}
}
