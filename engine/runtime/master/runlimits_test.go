package master

import (
	"testing"
	"time"

	"seikan/db/state"
)

func uses(connections ...string) func(*JobSnapshot) {
	return func(j *JobSnapshot) { j.Summary.Connections = connections }
}

func TestRunsQueueInOrderForAllTheirConnections(t *testing.T) {
	t.Parallel()
	f := facts().node("a").node("b")
	f.RunLimits = map[string]int{"x": 1, "y": 2}
	f.job("0", state.Pending, uses("x")).job("1", state.Pending, uses("x", "y")).job("2", state.Pending, uses("y")).
		job("3", state.Pending, uses("y")).job("4", state.Pending, uses("unlimited"))
	f.want(t, `0 is RUNNING within 0s
1 holds: waiting for other runs that use connection x (max_batch_runs = 1)
2 is RUNNING within 0s
3 holds: waiting for other runs that use connection y (max_batch_runs = 2)
4 is RUNNING within 0s`)
	f.RunLimits = nil
	f.want(t, "")
}

func TestAFullServerUsesNoRetryWithinItsTimeLimit(t *testing.T) {
	t.Parallel()
	now := time.Unix(1e9, 0)
	full := func(ago time.Duration) state.PastFailure { return state.PastFailure{At: now.Add(-ago), Full: true} }
	other := state.PastFailure{At: now}
	const m = time.Minute
	for name, c := range map[string]struct {
		past            []state.PastFailure
		retries         int64
		pipeline        int64
		failures, waits int64
	}{
		"within the limit":            {[]state.PastFailure{full(0), other, full(59 * m)}, 3, 1, 1, 2},
		"another failure is last":     {[]state.PastFailure{other, full(m), full(2 * m)}, 3, 1, 1, 0},
		"beyond the limit":            {[]state.PastFailure{full(0), full(m), full(2 * m), full(61 * m)}, 3, 1, 3, 0},
		"no retries":                  {[]state.PastFailure{full(0), full(m), full(2 * m)}, 0, 1, 3, 0},
		"no retries, and no rows yet": {[]state.PastFailure{full(0), full(m), full(2 * m)}, 0, saveModePipeline, 0, 3},
	} {
		s := observedStatus{failures: state.FailureHistory{Failures: 3}}
		s.weighFailures(c.past, now, restartPolicy{times: c.retries}, c.pipeline)
		if s.failures.Failures != c.failures || s.fullWaits != c.waits {
			t.Errorf("%s: %d failures and %d waits", name, s.failures.Failures, s.fullWaits)
		}
	}
}
