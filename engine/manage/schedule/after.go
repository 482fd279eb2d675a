package schedule

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/job"
)

// StartOf returns the time that the newest start stands for, in the zone of its run_date.
func StartOf(s state.SavedJob) time.Time {
	if times, err := Parse(s.Times, s.Zone); err == nil {
		return s.Started.In(times.Zone())
	}
	return s.Started.In(time.FixedZone("", s.Origin.Offset))
}

// StartsFollowers reports whether the step that Decide returns for s passes on a finished run. The caller must store the result
// of Follow for each job that runs after s in the write of that step, so that the run starts each of them once.
func StartsFollowers(s state.SavedJob, f Facts) bool {
	return s.Origin.Awaited && !s.Origin.Backfill && f.Last.Status == state.Finished
}

// Follow returns a job with a start for the finished run of the job that it runs after. The start has the date, time and period
// of that run. A job that is paused, or did not follow yet when the run finished, stays as it is. rejected is how many rows
// the run has rejected; a job that skips such a run gets a problem instead of a start.
func Follow(follower, upstream state.SavedJob, run state.Job, rejected int64) state.SavedJob {
	if follower.Paused || run.Finished.Before(follower.Done) {
		return follower
	}
	if rejected > 0 && follower.AfterRejected == state.SkipStart {
		follower.SetProblem(advice.New("the start is skipped, because run %s of %s has rejected rows", run.ID, upstream.Name))
		follower.Step.SkipOne(state.SkipUpstreamRejected, upstream.Started)
		return follower
	}
	given := upstream.Origin.Given.Values()
	maps.DeleteFunc(given, func(name, _ string) bool { return !slices.Contains(job.StartVariables, name) })
	if !enqueue(&follower, state.Start{At: StartOf(upstream), Given: state.ParametersOf(given), Period: PeriodOf(upstream)}) {
		follower.Skipped++
		follower.Step.SkipOne(state.SkipQueueFull, upstream.Started)
	}
	return follower
}

// Depth returns how many jobs run before a job, or an error if one of them is unknown or they form a cycle. after has all jobs,
// each with the job that it runs after or "".
func Depth(name string, after map[string]string) (int, error) {
	chain := []string{name}
	for next := after[name]; next != ""; next = after[next] {
		if slices.Contains(chain, next) {
			return 0, fmt.Errorf("the jobs would form a cycle: %s", strings.Join(append(chain, next), " after "))
		}
		if _, known := after[next]; !known {
			return 0, fmt.Errorf("job %s cannot run after %.70q: there is no such saved job", chain[len(chain)-1], next)
		}
		chain = append(chain, next)
	}
	return len(chain) - 1, nil
}
