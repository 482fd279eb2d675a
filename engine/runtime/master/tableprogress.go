package master

import (
	"cmp"
	"time"

	"seikan/db/state"
	"seikan/engine/record"
	"seikan/engine/runtime/rpc"
)

// JobProgress is what the tasks of a job know about its tables.
type JobProgress struct {
	rpc.Progress
	// RowsPerS is what the sources have read in the last minute; 0 before rpc.SteadyAfter.
	RowsPerS float64 `json:"rows_per_s,omitempty"`
	Stalled  bool    `json:"stalled,omitempty"`
}

// reportPending takes the report of a coordinator.
func (l *loads) reportPending(r rpc.TaskReport) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case r.Progress != nil:
		l.job(r.JobID).pending[r.Pipeline] = *r.Progress
	case r.Kind == record.CompletedPoint:
		l.job(r.JobID).pending[r.Pipeline] = rpc.Progress{}
	}
}

// progress is nil until the coordinators have reported, because a table that none of them lists counts as copied.
func (j *jobLoad) progress(now time.Time) *JobProgress {
	rate, known := j.rate(now)
	if !known || len(j.pending) == 0 {
		return nil
	}
	out := &JobProgress{Stalled: rate.StalledMS > 0}
	sources := map[int]bool{}
	for key, t := range j.tasks {
		if _, known := j.pending[key.Pipeline]; !known || t.progress == nil {
			return nil
		}
		out.Add(t.currentProgress())
		newest := t.reports[len(t.reports)-1]
		sources[newest[0].Vertex] = true // the source is a subtask's first vertex
	}
	for _, p := range j.pending {
		out.Add(p)
	}
	out.RowsPerS = j.rateOfLastMinute(sources, now)
	return out
}

// currentProgress returns a subtask's progress. Its source has stayed quiet for as long as the subtask has been idle.
func (t *taskLoad) currentProgress() rpc.Progress {
	p := *t.progress
	if p.Writes != nil {
		p.Writes = new(*p.Writes)
		p.Writes.Quiet += t.confirmed().Sub(t.heard).Milliseconds()
	}
	return p
}

// rateOfLastMinute returns the rows per second that some vertices have sent on, or 0 before rpc.SteadyAfter.
func (j *jobLoad) rateOfLastMinute(vertices map[int]bool, now time.Time) (rowsPerS float64) {
	const samplesPerMinute = int(time.Minute / SampleEvery)
	recent := j.samples[max(0, len(j.samples)-samplesPerMinute):]
	for len(recent) > 0 && now.Sub(recent[0].Begin) > time.Minute+SampleEvery { // idle times have no samples
		recent = recent[1:]
	}
	if len(recent) == 0 {
		return 0
	}
	period := now.Sub(recent[0].Begin)
	if period < rpc.SteadyAfter {
		return 0
	}
	for _, s := range recent {
		for _, v := range s.Vertices {
			if vertices[v.Vertex] {
				rowsPerS += float64(v.RowsOut) / period.Seconds()
			}
		}
	}
	return rowsPerS
}

// TableProgress returns the progress of the jobs for which it is known, by ID. On other nodes the error is ErrNotMaster.
func (c *Cluster) TableProgress() (map[string]*JobProgress, error) {
	leader := c.current()
	if leader == nil {
		return nil, ErrNotMaster
	}
	l := leader.workers.loads
	out := map[string]*JobProgress{}
	l.mu.Lock()
	defer l.mu.Unlock()
	for id, j := range l.jobs {
		out[id] = j.progress(l.now())
	}
	return out, nil
}

// TableStatus is how far a table of a source is. Unknown values are zero.
type TableStatus struct {
	State            state.TableState
	Copied, Estimate int64 // rows, while it waits or is copied
	Left             time.Duration
	LagMS            *int64 // while it follows changes
}

// StatusOf returns the status of a table from which a job has read some rows. stored is its state in the store, which
// only change data capture has. p may be nil.
func (p *JobProgress) StatusOf(job state.Job, table string, read int64, stored state.TableState) TableStatus {
	out := TableStatus{State: stored}
	if job.Status == state.Finished && !stored.NeedsResync() {
		out.State = state.TableDone
	}
	if p == nil || job.Status.Ended() {
		return out
	}
	t := p.Tables[table]
	storedAsPending := stored == state.TableWaiting || stored == state.TableCopying
	switch {
	case stored == state.TableFailed, storedAsPending && !t.Pending: // the stored state stands
	case t.Pending:
		out = TableStatus{State: state.TableWaiting, Copied: t.Copied, Estimate: t.Estimate}
		if t.Copying > 0 {
			out.State = state.TableCopying
		}
		if stored == "" && read > t.Copied { // an earlier attempt has finished some splits
			out.Copied = read
			if t.Estimate > 0 {
				out.Estimate += read - t.Copied
			}
		}
		if !p.Stalled {
			out.Left = t.Left()
		}
	case job.Mode == "STREAMING":
		out.State = cmp.Or(stored, state.TableFollowing)
		out.LagMS = new(max(t.Lag, p.Unread))
	case t.Lag > 0:
		out = TableStatus{State: state.TableCopying, Copied: read, Estimate: read}
	default:
		out.State = cmp.Or(stored, state.TableDone)
	}
	return out
}
