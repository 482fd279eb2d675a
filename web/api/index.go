package api

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"seikan/db"
	"seikan/db/state"
	"seikan/engine/foundation/secret"
)

// index holds all jobs in memory, without their files: those of the replicated state, and older ones of the history. It reads
// only what has changed, and of ended jobs only the outlines by which lists count, filter and sort.
type index struct {
	mu    sync.Mutex
	seq   int64 // of the newest write that was read
	watch *state.Watch
	live  map[string]liveEntry // jobs that have not ended
	ended map[string]*entry    // jobs of the state that have ended
	last  time.Time            // when the newest of them ended
	whole time.Time            // when their IDs were compared with the state
	older map[string]*entry    // jobs of the history alone

	byID    map[string]*entry
	order   []*entry         // the newest first
	newest  map[int][]*entry // parts of order; see newestRuns
	awaited bool             // the history has yet to number new jobs
}

type liveEntry struct {
	of *state.LiveJob
	*entry
}

const (
	// skew is how much the clocks of two masters may differ: jobs may end with times before those that were read.
	skew = 10 * time.Second
	// wholeEvery is how often the IDs of all ended jobs may be read. That finds those that were deleted.
	wholeEvery = 10 * time.Second
	// numberedAfter is how long after a submit the history knows the number of the run at the latest.
	numberedAfter = time.Minute
	// mostOlder is how many jobs of the history are listed.
	mostOlder = 20_000
)

// entries returns all jobs, the newest first.
func (a *API) entries(ctx context.Context) ([]*entry, map[string]*entry, error) {
	i := &a.index
	i.mu.Lock()
	defer i.mu.Unlock()
	ctx = db.Stale(context.WithoutCancel(ctx)) // this node's copy is milliseconds behind; others wait for the same answer
	seq, err := a.b.Jobs().Changes(ctx)
	if err != nil {
		return nil, nil, err
	}
	if i.byID != nil && seq == i.seq && !i.awaited {
		return i.order, i.byID, nil
	}
	if i.watch == nil {
		i.watch = a.b.Jobs().Watch()
		i.live = map[string]liveEntry{}
		i.ended = map[string]*entry{}
	}
	jobs, err := i.watch.Read(ctx)
	if err != nil {
		return nil, nil, err
	}
	changed := i.setLive(jobs)
	more, err := a.readEnded(ctx)
	if err != nil {
		return nil, nil, err
	}
	if changed || more || i.awaited || i.byID == nil {
		if err := a.number(ctx); err != nil {
			a.log.Debug("the console does not know the numbers of runs", "error", err)
		}
		i.join()
		i.awaited = slices.ContainsFunc(i.order, func(e *entry) bool {
			return e.job.RunNo == 0 && a.now().UnixMilli()-e.job.SubmittedMS < numberedAfter.Milliseconds()
		})
	}
	i.seq = seq
	return i.order, i.byID, nil
}

// setLive takes the jobs that have not ended.
func (i *index) setLive(jobs []*state.LiveJob) (changed bool) {
	now := make(map[string]liveEntry, len(jobs))
	for _, j := range jobs {
		e := i.live[j.Job.ID]
		if e.of != j {
			e, changed = liveEntry{j, newEntry(j.Job)}, true
		}
		now[j.Job.ID] = e
	}
	changed = changed || len(now) != len(i.live)
	i.live = now
	return changed
}

// readEnded reads the jobs that have ended since the last call, and forgets those that were deleted.
func (a *API) readEnded(ctx context.Context) (changed bool, err error) {
	i := &a.index
	counts, err := a.b.Jobs().Count(ctx)
	if err != nil {
		return false, err
	}
	if changed, err = a.endedSince(ctx, i.last.Add(-skew)); err != nil {
		return false, err
	}
	stored := 0
	for status, n := range counts {
		if status.Ended() {
			stored += n
		}
	}
	differs := len(i.ended) != stored && a.now().Sub(i.whole) >= wholeEvery
	if i.older != nil && !differs {
		return changed, nil
	}
	i.whole = a.now()
	if differs {
		ids, err := a.b.Jobs().EndedIDs(ctx, time.Time{})
		if err != nil {
			return false, err
		}
		if _, err := a.readOutlines(ctx, keepOnly(i.ended, ids)); err != nil {
			return false, err
		}
	}
	if err := a.readOlder(ctx); err != nil {
		a.log.Debug("the console does not show older jobs", "error", err)
	}
	return true, nil
}

// keepOnly deletes the entries with other IDs, and returns the IDs that have no entry.
func keepOnly(entries map[string]*entry, ids []string) (unknown []string) {
	kept := make(map[string]bool, len(ids))
	for _, id := range ids {
		kept[id] = true
		if entries[id] == nil {
			unknown = append(unknown, id)
		}
	}
	maps.DeleteFunc(entries, func(id string, _ *entry) bool { return !kept[id] })
	return unknown
}

// readOutlines adds or updates the given ended jobs. It decodes each distinct plan once.
func (a *API) readOutlines(ctx context.Context, ids []string) (changed bool, err error) {
	i := &a.index
	byShape := map[string]*entry{}
	var unread error
	err = a.b.Jobs().EndedOutlines(ctx, ids, func(row state.Job) {
		if old := i.ended[row.ID]; old != nil && old.row.Version == row.Version {
			return
		}
		if byShape[row.Shape] == nil {
			byShape[row.Shape] = entryOfShape(row.Shape)
		}
		row.Name = secret.Mask(row.Name) // the master may have yet to scrub the name, which is not read again
		e := byShape[row.Shape].forRow(row)
		e.outline = true
		paused, err := a.isPaused(ctx, row)
		if err != nil {
			unread = err
			return
		}
		e.job.Paused = paused
		i.ended[row.ID] = e
		delete(i.older, row.ID) // the ID was used again
		changed = true
		if row.Finished.After(i.last) {
			i.last = row.Finished
		}
	})
	return changed, cmp.Or(err, unread)
}

func (a *API) endedSince(ctx context.Context, since time.Time) (changed bool, err error) {
	i := &a.index
	ids, err := a.b.Jobs().EndedIDs(ctx, since)
	if err != nil {
		return false, err
	}
	if changed, err = a.readOutlines(ctx, ids); err != nil {
		return changed, err
	}
	for id := range i.live { // started again
		if i.ended[id] != nil {
			delete(i.ended, id)
			changed = true
		}
	}
	return changed, nil
}

// join makes the list of all jobs.
func (i *index) join() {
	i.byID = make(map[string]*entry, len(i.live)+len(i.ended)+len(i.older))
	maps.Copy(i.byID, i.older)
	maps.Copy(i.byID, i.ended)
	for id, e := range i.live {
		i.byID[id] = e.entry
	}
	i.newest = map[int][]*entry{}
	i.order = make([]*entry, 0, len(i.byID))
	for _, e := range i.byID {
		i.order = append(i.order, e)
	}
	slices.SortFunc(i.order, func(a, b *entry) int {
		return cmp.Or(cmp.Compare(b.job.SubmittedMS, a.job.SubmittedMS), strings.Compare(b.job.JobID, a.job.JobID))
	})
}

// olderIDs lists those of the history's newest jobs that the state does not have.
func (a *API) olderIDs(ctx context.Context) (ids []string, _ error) {
	err := a.query(ctx, func(r *sql.Rows) error {
		var list []byte
		if err := r.Scan(&list); err != nil {
			return err
		}
		return json.Unmarshal(list, &ids)
	}, `SELECT json_group_array(job_id)
		FROM (SELECT job_id FROM job_runs WHERE is_latest = 1 AND finished_ms IS NOT NULL ORDER BY submitted_ms DESC LIMIT ?)`, mostOlder)
	return slices.DeleteFunc(ids, func(id string) bool {
		_, runs := a.index.live[id]
		return runs || a.index.ended[id] != nil
	}), err
}

// readOlder updates the jobs that only the history knows. It reads each of them once.
func (a *API) readOlder(ctx context.Context) error {
	i := &a.index
	if i.older == nil {
		i.older = map[string]*entry{}
	}
	ids, err := a.olderIDs(ctx)
	if err != nil {
		return err
	}
	unknown, err := json.Marshal(keepOnly(i.older, ids))
	if err != nil {
		return fmt.Errorf("read older jobs: %w", err)
	}
	return a.query(ctx, func(r *sql.Rows) error {
		e := &entry{older: true}
		j := &e.job
		var sources, sinks string
		if err := r.Scan(&j.JobID, &j.JobName, &j.JobMode, &j.Status, &sources, &sinks, &j.SubmittedBy, &j.RunNo, &j.SubmittedMS, &j.StartedMS, &j.FinishedMS,
			&j.SourceRows, &j.SinkRows, &j.RejectedRows, &j.Error, &e.row.RestoredFrom); err != nil {
			return err
		}
		list := func(text string) []string {
			return slices.DeleteFunc(strings.Split(text, ","), func(w string) bool { return w == "" })
		}
		j.SourcePlugins = list(sources)
		j.SinkPlugins = list(sinks)
		j.State = stateOf(state.Status(j.Status))
		e.text = searchText(j.JobName, j.JobID, nil)
		e.row.ID = j.JobID
		e.row.Status = state.Status(j.Status)
		e.row.Error = j.Error
		i.older[j.JobID] = e
		return nil
	}, `SELECT job_id, job_name, job_mode, status, source_plugins, sink_plugins, submitted_by, run_no, submitted_ms, started_ms, finished_ms,
		source_rows, sink_rows, rejected_rows, error_summary, restored_checkpoint_id
		FROM job_runs WHERE is_latest = 1 AND finished_ms IS NOT NULL AND job_id IN (SELECT value FROM json_each(?))`, string(unknown))
}

// number adds what only the history knows of the state's jobs: the numbers of their runs, and who submitted them. The history
// learns of new runs a second later: until then, its newest run of a restored job is the one before.
func (a *API) number(ctx context.Context) error {
	i := &a.index
	ids := []string{}
	for id, e := range i.live {
		if e.job.RunNo == 0 {
			ids = append(ids, id)
		}
	}
	for id, e := range i.ended {
		if e.job.RunNo == 0 {
			ids = append(ids, id)
		}
	}
	if len(ids) == 0 {
		return nil
	}
	names, err := json.Marshal(ids)
	if err != nil {
		return fmt.Errorf("read the numbers of runs: %w", err)
	}
	return a.query(ctx, func(r *sql.Rows) error {
		var id, user string
		var run int
		var submitted int64
		if err := r.Scan(&id, &run, &user, &submitted); err != nil {
			return err
		}
		if l, ok := i.live[id]; ok && submitted >= l.job.SubmittedMS {
			l.entry = l.numbered(run, user)
			i.live[id] = l
		} else if e := i.ended[id]; e != nil && submitted >= e.job.SubmittedMS {
			i.ended[id] = e.numbered(run, user)
		}
		return nil
	}, "SELECT job_id, run_no, submitted_by, submitted_ms FROM job_runs WHERE is_latest = 1 AND job_id IN (SELECT value FROM json_each(?))", string(names))
}
