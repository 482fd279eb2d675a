// Package condition finds what is wrong with the jobs and nodes of a cluster. It is pure and has no thresholds: the console's overview
// and the alert rules each decide from which size a condition needs attention.
package condition

import (
	"slices"
	"time"

	"seikan/db/state"
	"seikan/engine/manage/schedule"
)

// Kind says what is wrong.
type Kind int

// The kinds of conditions, each with the meaning of Condition.Size.
const (
	Failed         Kind = iota + 1 // milliseconds since the newest failure of a saved job that is failing, or of another job's newest run
	Stalled                        // milliseconds for which rows have waited while none was written
	Lagging                        // milliseconds by which the slowest sink is behind
	RejectedRows                   // rows that are neither written nor discarded, in all runs of a job
	CleanupPending                 // cleanups of a job that have failed
	NodeLost                       // milliseconds for which a node has not responded
	PeriodMissing                  // milliseconds since the start of the oldest period that no run of a job has finished
	OutOfSync                      // milliseconds since the last delivery of a batch job has reported a table as out of sync
)

// Condition is one thing that is wrong with a job or a node.
type Condition struct {
	Kind    Kind
	Subject string // name of the job, or address of the node
	JobID   string // of the newest run that has the condition; empty for CleanupPending, NodeLost and PeriodMissing
	SinceMS int64
	Size    int64 // see the kinds

	MostInRun int64          // of RejectedRows: the rows of the run that keeps the most
	Cleanup   *state.Cleanup // of CleanupPending: the oldest
}

// Facts are what conditions are found in.
type Facts struct {
	NowMS    int64
	Saved    []Saved              // their runs are not asked whether they have failed
	Runs     []Run                // of each job, the newest first
	Rejected []state.KeptRejected // the oldest first
	Cleanups []state.Cleanup      // the oldest first
	Offline  []OfflineNode
	Missing  []MissingPeriod
	Unsynced []state.UnsyncedBatch
}

// Saved is a saved job.
type Saved struct {
	Name   string
	JobID  string // of its newest start
	Health Health
}

// MissingPeriod is the oldest period that no run of a saved job has finished; see schedule.OldestMissing.
type MissingPeriod struct {
	Job     string
	SinceMS int64 // its start
}

// Run is a run of a job.
type Run struct {
	Job, ID          string
	Failed           bool
	EndedMS          int64
	StalledMS, LagMS int64 // not positive if unknown
}

// OfflineNode is a member that does not respond, although the caller expects it to.
type OfflineNode struct {
	Addr    string
	SinceMS int64
}

// Find returns all conditions. Those of one kind have the order of their facts.
func Find(f Facts) []Condition {
	out := slices.Concat(ofSaved(f.Saved, f.NowMS), ofRuns(f), ofRejectedRows(f.Rejected), ofCleanups(f.Cleanups))
	for _, n := range f.Offline {
		out = append(out, Condition{Kind: NodeLost, Subject: n.Addr, SinceMS: n.SinceMS, Size: f.NowMS - n.SinceMS})
	}
	for _, m := range f.Missing {
		out = append(out, Condition{Kind: PeriodMissing, Subject: m.Job, SinceMS: m.SinceMS, Size: f.NowMS - m.SinceMS})
	}
	for _, u := range f.Unsynced {
		since := u.Finished.UnixMilli()
		out = append(out, Condition{Kind: OutOfSync, Subject: u.Name, JobID: u.JobID, SinceMS: since, Size: f.NowMS - since})
	}
	return out
}

// AddMissing adds the missing period of a saved job, if it has one. run is its active or last run, or zero.
func (f *Facts) AddMissing(s state.SavedJob, run state.Job) {
	var runs []state.Job
	if run.ID != "" {
		runs = append(runs, run)
	}
	if oldest, found := schedule.OldestMissing(s, schedule.FactsOf(s, runs, time.UnixMilli(f.NowMS))); found {
		f.Missing = append(f.Missing, MissingPeriod{s.Name, oldest.From * 1000})
	}
}

func ofSaved(saved []Saved, nowMS int64) (out []Condition) {
	for _, s := range saved {
		if h := s.Health; h.Failing {
			out = append(out, Condition{Kind: Failed, Subject: s.Name, JobID: h.FailedJobID, SinceMS: h.FailingSinceMS, Size: nowMS - h.FailedMS})
		}
	}
	return out
}

func ofRuns(f Facts) (out []Condition) {
	nowMS := f.NowMS
	decided := map[string]bool{} // by name: the job is saved, or has a newer run
	isSavedRun := map[string]bool{}
	for _, s := range f.Saved {
		decided[s.Name] = true
		isSavedRun[s.JobID] = true
	}
	for _, r := range f.Runs {
		add := func(kind Kind, forMS int64) {
			out = append(out, Condition{Kind: kind, Subject: r.Job, JobID: r.ID, SinceMS: nowMS - forMS, Size: forMS})
		}
		if r.Failed && !decided[r.Job] && !isSavedRun[r.ID] {
			add(Failed, nowMS-r.EndedMS)
		}
		if r.StalledMS > 0 {
			add(Stalled, r.StalledMS)
		}
		if r.LagMS > 0 {
			add(Lagging, r.LagMS)
		}
		decided[r.Job] = true
	}
	return out
}

func ofRejectedRows(kept []state.KeptRejected) (out []Condition) {
	byJob := map[string]int{} // index in out
	for _, k := range kept {
		if _, known := byJob[k.Name]; !known {
			byJob[k.Name] = len(out)
			out = append(out, Condition{Kind: RejectedRows, Subject: k.Name, SinceMS: k.Since.UnixMilli()})
		}
		c := &out[byJob[k.Name]]
		c.JobID = k.JobID
		c.Size += k.Rows
		c.MostInRun = max(c.MostInRun, k.Rows)
	}
	return out
}

func ofCleanups(cleanups []state.Cleanup) (out []Condition) {
	byJob := map[string]int{} // index in out
	for _, c := range cleanups {
		if !c.IsIssue() {
			continue
		}
		if _, known := byJob[c.Job]; !known {
			byJob[c.Job] = len(out)
			out = append(out, Condition{Kind: CleanupPending, Subject: c.Job, SinceMS: c.CreatedMS, Cleanup: &c})
		}
		out[byJob[c.Job]].Size++
	}
	return out
}

// Set has the conditions of one job, run or node. A condition that does not hold has the Size 0.
type Set map[Kind]Condition

// Has reports whether a condition holds.
func (s Set) Has(kind Kind) bool {
	_, holds := s[kind]
	return holds
}

// BySubject groups conditions by their job or node. It is for facts with at most one run of each job.
func BySubject(all []Condition) map[string]Set {
	return group(all, func(c Condition) string { return c.Subject })
}

// ByRun groups conditions by their JobID.
func ByRun(all []Condition) map[string]Set {
	return group(all, func(c Condition) string { return c.JobID })
}

func group(all []Condition, keyOf func(Condition) string) map[string]Set {
	out := map[string]Set{}
	for _, c := range all {
		key := keyOf(c)
		if out[key] == nil {
			out[key] = Set{}
		}
		out[key][c.Kind] = c
	}
	return out
}
