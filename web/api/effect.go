package api

import (
	"context"
	"fmt"
	"math"
	"slices"

	"seikan/db"
	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/manage/jobs"
	"seikan/engine/manage/submit"
)

// The codes of lines of an Effect of a job.
const (
	// EffectWritten: rows up to a checkpoint (checkpoint_id, at_ms) stay written.
	EffectWritten = "written_until_checkpoint"
	// EffectSinceCheckpoint: about this many rows were read since the newest checkpoint. The target may lack them.
	EffectSinceCheckpoint = "rows_since_checkpoint"
	// EffectUncovered: this many rows were read, and there is no checkpoint yet. The target may lack them.
	EffectUncovered = "rows_uncovered"
	// EffectCheckpointsGone: the job's checkpoints are deleted, so it cannot resume where it stopped.
	EffectCheckpointsGone = "position_lost"
	// EffectSavepointStays: the job can be restored from a savepoint (checkpoint_id, at_ms), which is older than its last rows.
	EffectSavepointStays = "savepoint_remains"
	// EffectSavepointInstead: to resume the job later, stop it with a savepoint.
	EffectSavepointInstead = "savepoint_instead"
	// EffectNotStarted: the job has not started, so it has written nothing.
	EffectNotStarted = "not_started"
	// EffectCheckpointsStay: the job has not started since it was restored, and keeps its checkpoints.
	EffectCheckpointsStay = "checkpoints_kept"
	// EffectFlushed: rows in flight are written first.
	EffectFlushed = "in_flight_written"
	// EffectSavepoint: the savepoint is kept, and the job can be restored from it.
	EffectSavepoint = "savepoint_kept"
	// EffectExactSavepoint: the same, and restoring from the savepoint loses or repeats no rows.
	EffectExactSavepoint = "savepoint_exact"
	// EffectStartsOver: the job starts from the beginning.
	EffectStartsOver = "starts_over"
	// EffectFromCheckpoint: the job reads again from a checkpoint (checkpoint_id, at_ms).
	EffectFromCheckpoint = "reads_from_checkpoint"
	// EffectFromSavepoint: the job reads again from a savepoint (checkpoint_id, at_ms).
	EffectFromSavepoint = "reads_from_savepoint"
	// EffectRepeated: sinks (names) may get rows since then a second time. rows is about how many, if that is known.
	EffectRepeated = "rows_repeated"
	// EffectOverwritten: sinks (names) get rows since then a second time, and overwrite them by their key.
	EffectOverwritten = "rows_overwritten"
	// EffectTables: so many tables have these rows (tables); the first ones are named.
	EffectTables = "tables_affected"
	// EffectStops: the job is stopped first.
	EffectStops = "stops_first"
	// EffectNoRepeats: no sink gets a row twice.
	EffectNoRepeats = "no_rows_repeated"
	// EffectCheckpointsDeleted: newer checkpoints (names) are deleted.
	EffectCheckpointsDeleted = "checkpoints_deleted"
	// EffectSavepointsDeleted: newer savepoints (names) are deleted.
	EffectSavepointsDeleted = "savepoints_deleted"
	// EffectWritesAgain: the job writes all rows to its sinks (names) again.
	EffectWritesAgain = "writes_again"
	// EffectReplaces: the save mode of a sink deletes what its target holds.
	EffectReplaces = "replaces_data"
)

// jobEffect implements GetEffect.
func (a *API) jobEffect(c *Call) error {
	action, err := oneOf(c, "action", "savepoint", "cancel", "restore", "rerun")
	if err != nil {
		return err
	}
	e, err := a.find(c)
	if err != nil {
		return err
	}
	h, err := submit.ReadHistory(c.ctx(), a.b.Jobs(), e.job.JobID)
	if err != nil {
		return refused(err)
	}
	f := jobFacts{job: e.now(a.running(c.ctx())), history: h, delivery: e.delivery, now: a.now().UnixMilli()}
	out := Effect{Allowed: true, Lines: []EffectLine{}}
	switch action {
	case "cancel", "savepoint":
		if h.Job.Status.Ended() {
			out.Allowed = false
			out.Reason = c.translate(advice.New("The job is %s.", h.Job.Status))
			break
		}
		if action == "cancel" {
			out.Lines = f.cancel()
		} else {
			out.Lines = f.savepoint()
		}
	case "restore":
		from := int64(atoi(c.QueryParam("checkpoint")))
		r, err := canGoBack(h, from)
		if err != nil {
			out.Allowed, out.Reason = false, preferredWording(c.Request()).sentence(err)
			break
		}
		f.written = a.writtenSince(c.ctx(), e, f.checkpoint(from))
		out.Lines = f.restore(from, r)
	case "rerun":
		if !h.Job.Status.Ended() {
			out.Allowed, out.Reason = false, c.translate(stillRuns(h.Job))
			break
		}
		if err := jobs.CheckNotCutOver(c.ctx(), a.b.Jobs(), h.Job.ID); err != nil {
			out.Allowed, out.Reason = false, preferredWording(c.Request()).sentence(err)
			break
		}
		f.replaces = e.replaces
		out.Lines = f.startOver()
	default:
		return badParameter("action: expected savepoint, cancel, restore or rerun.")
	}
	return c.answer(out)
}

// actions returns what can be done with a job.
func (a *API) actions(ctx context.Context, e *entry) ([]string, error) {
	if e.older || e.job.CutOver || a.b.Control() == nil {
		return []string{}, nil
	}
	saved := false
	if e.row.Status.Ended() && e.row.Status != state.Finished {
		all, err := a.b.Jobs().Checkpoints(db.Stale(ctx), e.row.ID, 10_000)
		if err != nil {
			return nil, err
		}
		saved = slices.ContainsFunc(all, func(k state.Checkpoint) bool { return k.Status == state.CheckpointCompleted })
	}
	return actionsOf(e.row, saved), nil
}

// actionsOf returns what can be done with a job, the most useful action first. saved says that it has a checkpoint or savepoint.
func actionsOf(row state.Job, saved bool) []string {
	switch {
	case row.Status.Ended() && saved:
		return []string{"restore", "rerun"}
	case row.Status.Ended():
		return []string{"rerun"}
	case row.Desired == state.WantCancel || row.Status == state.Canceling || row.Status == state.Failing:
		return []string{}
	case row.Desired == state.WantSavepoint || row.Status == state.DoingSavepoint:
		return []string{"cancel"}
	}
	return []string{"savepoint", "cancel"}
}

// jobFacts is what the effect of an action depends on.
type jobFacts struct {
	job      Job
	history  submit.History
	delivery string // see JobDetails
	now      int64
	written  []rewritten // since the checkpoint to restore it from
	replaces bool        // a sink deletes what its target holds before it starts over
}

// newest returns the newest completed checkpoint that passes; nil: there is none.
func (f jobFacts) newest(passes func(state.Checkpoint) bool) *state.Checkpoint {
	i := slices.IndexFunc(f.history.Checkpoints, func(k state.Checkpoint) bool { return k.Status == state.CheckpointCompleted && passes(k) })
	if i < 0 {
		return nil
	}
	return &f.history.Checkpoints[i]
}

func isAny(state.Checkpoint) bool         { return true }
func isSavepoint(k state.Checkpoint) bool { return k.Kind == state.Savepoint }

func isCheckpoint(k state.Checkpoint) bool { return k.Kind != state.Savepoint }

// cancel deletes the checkpoints of a job, but not its savepoints.
func (f jobFacts) cancel() (out []EffectLine) {
	last, savepoint := f.newest(isAny), f.newest(isSavepoint)
	if last == nil && !f.started() {
		return []EffectLine{{Kind: "kept", Code: EffectNotStarted}}
	}
	code := EffectUncovered
	if last != nil {
		code = EffectSinceCheckpoint
		out = append(out, EffectLine{Kind: "kept", Code: EffectWritten, Values: valuesOf(*last)})
	}
	if rows := f.rowsSince(last); rows > 0 {
		out = append(out, EffectLine{Kind: "lost", Code: code, Values: map[string]float64{"rows": rows}})
	}
	if f.newest(isCheckpoint) != nil {
		out = append(out, EffectLine{Kind: "lost", Code: EffectCheckpointsGone})
	}
	if savepoint != nil {
		return append(out, EffectLine{Kind: "undo", Code: EffectSavepointStays, Values: valuesOf(*savepoint)})
	}
	return append(out, EffectLine{Kind: "undo", Code: EffectSavepointInstead})
}

func (f jobFacts) savepoint() []EffectLine {
	switch {
	case f.started() && (f.delivery == "exactly-once" || f.delivery == "at-least-once"):
		return []EffectLine{{Kind: "kept", Code: EffectFlushed}, {Kind: "undo", Code: EffectExactSavepoint}}
	case f.started():
		return []EffectLine{{Kind: "kept", Code: EffectFlushed}, {Kind: "undo", Code: EffectSavepoint}}
	case f.history.Job.RestoredFrom != "":
		return []EffectLine{{Kind: "kept", Code: EffectCheckpointsStay}}
	}
	return []EffectLine{{Kind: "kept", Code: EffectNotStarted}}
}

func (f jobFacts) started() bool {
	return slices.Contains([]state.Status{state.Running, state.DoingSavepoint, state.Failing, state.Canceling}, f.history.Job.Status)
}

// rowsSince estimates how many rows were read since a checkpoint, or in this run if there is none.
func (f jobFacts) rowsSince(k *state.Checkpoint) float64 {
	all := float64(f.job.SourceRows)
	if k == nil || f.job.SourceRowsPerS == nil || f.job.StartedMS == nil {
		return all
	}
	since := max(k.Triggered.UnixMilli(), *f.job.StartedMS)
	return min(all, math.Round(*f.job.SourceRowsPerS*float64(max(f.now-since, 0))/1000))
}

// checkpoint returns the one to restore from; 0 is the newest.
func (f jobFacts) checkpoint(from int64) *state.Checkpoint {
	return f.newest(func(k state.Checkpoint) bool { return from == 0 || k.ID == from })
}

func (f jobFacts) restore(from int64, r submit.Restore) []EffectLine {
	at := f.checkpoint(from)
	if at == nil && !r.WritesAgain() {
		return []EffectLine{{Kind: "undo", Code: EffectStartsOver}, {Kind: "kept", Code: EffectNoRepeats}}
	}
	if at == nil {
		return f.startOver()
	}
	var out []EffectLine
	if !f.history.Job.Status.Ended() {
		out = append(out, EffectLine{Kind: "undo", Code: EffectStops})
	}
	resumes := EffectLine{Kind: "kept", Code: EffectFromCheckpoint, Values: valuesOf(*at)}
	if isSavepoint(*at) {
		resumes.Code = EffectFromSavepoint
	}
	out = append(out, resumes)
	if r.WritesAgain() {
		out = append(out, f.repeats(r)...)
	} else {
		out = append(out, EffectLine{Kind: "kept", Code: EffectNoRepeats})
	}
	for _, l := range []struct {
		code string
		is   func(state.Checkpoint) bool
	}{{EffectCheckpointsDeleted, isCheckpoint}, {EffectSavepointsDeleted, isSavepoint}} {
		var names []string
		for _, k := range slices.Backward(r.Discarded) { // the highest number comes first, and every pipeline may have one
			if name := fmt.Sprint(k.ID); l.is(k) && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
		if len(names) > 0 {
			out = append(out, EffectLine{Kind: "lost", Code: l.code, Names: names})
		}
	}
	return out
}

func (f jobFacts) startOver() []EffectLine {
	out := []EffectLine{{Kind: "undo", Code: EffectStartsOver}}
	if f.replaces {
		out = append(out, EffectLine{Kind: "lost", Code: EffectReplaces})
	}
	if !f.replaces || len(f.job.SinkPlugins) > 1 { // the others may get rows twice
		out = append(out, EffectLine{Kind: "lost", Code: EffectWritesAgain, Names: f.job.SinkPlugins})
	}
	return out
}

func stillRuns(row state.Job) *advice.Message {
	return advice.New("The job is still %s. Stop it before you rerun it.", row.Status)
}

func valuesOf(k state.Checkpoint) map[string]float64 {
	return map[string]float64{"checkpoint_id": float64(k.ID), "at_ms": float64(k.Triggered.UnixMilli())}
}
