package alert

import (
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/manage/condition"
	"seikan/engine/runtime/master"
)

// Facts are what the rules are applied to. Their texts become part of alerts, so none may quote an error or a row.
type Facts struct {
	Now       time.Time
	Jobs      map[string]*JobFacts     // by name: the saved and running jobs, and those with an alert or a rule
	Ended     []EndedRun               // since the last evaluation, in order
	Offline   map[string]time.Duration // for how long each member has not responded, by address; 0: it does
	Successes map[string]int64         // when jobs last finished, in milliseconds
	Cleanups  []state.Cleanup          // the oldest first; alerts leave out their problems
	Kept      []state.KeptRejected     // the oldest first
	Unsynced  []state.UnsyncedBatch
	CountedAt time.Time // Kept includes the rows that were rejected until then
}

// conditions returns what is wrong at present, except for failures: see checkFailed.
func (f *Facts) conditions() []condition.Condition {
	facts := condition.Facts{NowMS: f.Now.UnixMilli(), Rejected: f.Kept, Cleanups: f.Cleanups, Unsynced: f.Unsynced}
	for name, j := range f.Jobs {
		facts.AddMissing(j.Saved, j.Run)
		if j.measured() {
			facts.Runs = append(facts.Runs, condition.Run{Job: name, ID: j.Run.ID, StalledMS: j.Rate.StalledMS, LagMS: j.Rate.LagMS})
		}
	}
	for addr, offline := range f.Offline {
		if offline > 0 {
			facts.Offline = append(facts.Offline, condition.OfflineNode{Addr: addr, SinceMS: facts.NowMS - offline.Milliseconds()})
		}
	}
	return condition.Find(facts)
}

// JobFacts describe a job.
type JobFacts struct {
	Saved             state.SavedJob  // zero if it is not saved
	Run               state.Job       // the one that is running, or else the newest start of a saved job
	Rate              *master.JobRate // nil: unknown
	Counted           bool            // Written and Rejected are known
	Written, Rejected int64           // in this run
	Unsynced          int             // tables that need a resync
	SchemaChanges     int             // tables whose schema changes wait for approval
	Difference        string          // one that the last comparison has found
	Removed           bool            // the saved job was removed, and has not run since
	Recovered         bool            // the streaming run has completed a checkpoint
	Outage            *advice.Message // what keeps failing, once a run that is retried without limit has used up the usual retries

	Report state.ReportSummary // of the streaming run

	Health  condition.Health // of a saved job
	Failure *advice.Message  // why it is failing; nil unless an alert may fire for that
}

func (j *JobFacts) running() bool { return j.Run.ID != "" && !j.Run.Status.Ended() }

// measured reports whether the rate and the counters of the run are known.
func (j *JobFacts) measured() bool { return j.Rate != nil && j.Counted }

func (j *JobFacts) restartedSince(a state.Alert) bool { return j.Run.Submitted.UnixMilli() > a.FiredMS }

// progressedSince reports whether the job has moved on since an alert fired. A new attempt resets the lag and the time
// of a stall, so a good measurement alone does not end their alerts.
func (j *JobFacts) progressedSince(a state.Alert) bool {
	return j.Written+j.Rejected > a.Progress || j.restartedSince(a) || j.Recovered
}

// EndedRun is a run that has ended.
type EndedRun struct {
	Name, JobID     string
	Cause           *advice.Message // nil unless the run has failed
	Status          state.Status
	RunNo, Rejected int64
	Report          state.ReportSummary
}
