package condition

import (
	"cmp"
	"slices"

	"seikan/db/state"
	"seikan/engine/foundation/cause"
)

// Failure is a job that has failed, and has not succeeded since.
type Failure struct {
	Job     string
	JobID   string // of the newest run that has failed
	Cause   state.Cause
	SinceMS int64 // the first failure
	LastMS  int64 // the newest one
	Saved   bool
	Paused  bool
	Running bool // it has been started again
}

// Incident is a cause with the jobs that fail for it.
type Incident struct {
	// Cause has a side and a table only if all jobs share them.
	Cause   state.Cause
	SinceMS int64     // the first failure
	LastMS  int64     // the newest one
	Jobs    []Failure // by name; at least one, and none is paused
	Paused  []string  // the paused jobs that have failed for the cause, by name
}

// Incidents groups failures by their cause, the largest incident first, and of equal ones the newer. Further failures of the same
// jobs do not change the order. A job whose cause has no specific code is an incident of its own.
func Incidents(failures []Failure) (out []Incident) {
	failures = slices.SortedStableFunc(slices.Values(failures), func(a, b Failure) int { return cmp.Compare(a.Job, b.Job) })
	byCause := map[state.Cause]int{} // index in out
	for _, f := range failures {
		f.Cause = f.Cause.OrUnknown()
		key, isSpecific := sharedPart(f.Cause)
		at, known := byCause[key]
		if !known || !isSpecific {
			at = len(out)
			byCause[key] = at
			out = append(out, Incident{})
		}
		out[at].add(f)
	}
	out = slices.DeleteFunc(out, func(i Incident) bool { return len(i.Jobs) == 0 })
	slices.SortStableFunc(out, func(a, b Incident) int {
		return cmp.Or(cmp.Compare(len(b.Jobs), len(a.Jobs)), cmp.Compare(b.SinceMS, a.SinceMS))
	})
	return out
}

// sharedPart returns what the causes of an incident have in common. A broken connection fails its readers and writers alike.
func sharedPart(c state.Cause) (_ state.Cause, isSpecific bool) {
	c.Table = ""
	if IsOfConnection(c) {
		c.Side = ""
	}
	code := cause.Code(c.Code)
	return c, code != cause.Unknown && code != cause.Other
}

// IsOfConnection reports whether a cause names a connection, and means that the job could not connect with it.
func IsOfConnection(c state.Cause) bool {
	return c.Connection != "" && cause.Code(c.Code).IsAboutConnection()
}

func (i *Incident) add(f Failure) {
	if f.Paused {
		i.Paused = append(i.Paused, f.Job)
		return
	}
	if len(i.Jobs) == 0 {
		i.Cause, i.SinceMS = f.Cause, f.SinceMS
	}
	if f.Cause.Side != i.Cause.Side {
		i.Cause.Side = ""
	}
	if f.Cause.Table != i.Cause.Table {
		i.Cause.Table = ""
	}
	i.SinceMS = min(i.SinceMS, f.SinceMS)
	i.LastMS = max(i.LastMS, f.LastMS)
	i.Jobs = append(i.Jobs, f)
}
