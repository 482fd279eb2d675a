package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"seikan/db/state"
	"seikan/engine/manage/jobgen"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/runtime/master"
	"seikan/engine/runtime/task"
)

const (
	// leftRowsNote is the key of a job's note with its leftRows. The note is empty if the job has left none.
	leftRowsNote = "left rows"
	// unfinishedLoads is how many earlier runs of a copy are examined.
	unfinishedLoads = 100
	// recountWithin limits the wait for a target whose outage may have failed the copy.
	recountWithin = 10 * time.Second

	leftRowsRemedy = "delete them first, or add --replace to replace all rows of the target, or --yes to add all rows anyway"
)

// leftRows describes a load that has left rows in its target, or will if it is killed.
type leftRows struct {
	Before int64    `json:"before"` // rows of the target before the load; 0 if they were not counted
	Sample []uint64 `json:"sample"` // see jobgen.Load.Sample
}

// loadGuard keeps a copy of files from appending the rows that an unfinished run has left. A nil guard does nothing.
type loadGuard struct {
	load      *jobgen.Load
	name      string // of the job
	confirmed bool   // by --yes

	sink    *plan.SinkNode // nil unless it appends
	note    leftRows
	counted bool  // note.Before is known
	left    int64 // rows that this run has left without finishing
}

// guard returns the loadGuard of a job, or nil if it needs none.
func (r *copyRequest) guard(name string, j *jobgen.Job) *loadGuard {
	if j.Load == nil {
		return nil
	}
	return &loadGuard{load: j.Load, name: name, confirmed: r.yes}
}

// approve fails if the plan would add rows that an unfinished run has added.
func (g *loadGuard) approve(ctx context.Context, jobs *state.Jobs, p *plan.Plan) error {
	if g == nil || !master.AddsAgain(p) {
		return nil
	}
	g.sink = p.Pipelines[0].Sinks[0]
	if !g.atomic() {
		g.note.Before, g.counted = g.count(ctx)
	}
	if g.detectsKill() {
		g.note.Sample = g.load.Sample(ctx)
	}
	if g.confirmed {
		return nil
	}
	runs, err := jobs.SameJob(ctx, g.name, "", unfinishedLoads)
	if err != nil {
		return err
	}
	for _, run := range runs {
		if run.Status == state.Finished {
			break
		}
		repeats, err := g.repeats(ctx, jobs.Notes(run.ID))
		if err != nil {
			return fmt.Errorf("find out whether job %s has left rows of this input: %w", run.ID, err)
		}
		if repeats {
			return fmt.Errorf("job %s of %s did not finish and seems to have left rows of this input in the target, which this copy would add again"+
				"\n  nothing was written; %s", run.ID, run.Submitted.Local().Format(boxTime), leftRowsRemedy)
		}
	}
	return nil
}

// atomic reports whether the rows appear in the target together.
func (g *loadGuard) atomic() bool { return g.load.Atomic || g.sink.Guarantee == plugin.TwoPhaseCommit }

// detectsKill reports whether the next run can tell from a count that this one was killed after a commit. For an atomic
// load, that is too rare to count a target that has rows.
func (g *loadGuard) detectsKill() bool { return !g.atomic() || g.load.IntoEmpty }

// repeats reports whether the target may still have rows of this input from the run with some notes.
func (g *loadGuard) repeats(ctx context.Context, notes state.Notes) (bool, error) {
	text, err := notes.Get(ctx, leftRowsNote)
	if text == "" {
		return false, err
	}
	var earlier leftRows
	if err := json.Unmarshal([]byte(text), &earlier); err != nil {
		return false, err
	}
	if rows, known := g.count(ctx); g.load.IntoEmpty || (known && rows <= earlier.Before) {
		return false, notes.Set(ctx, leftRowsNote, "")
	}
	return g.load.Contains(ctx, earlier.Sample)
}

// count returns the number of rows in the target tables, if they tell.
func (g *loadGuard) count(ctx context.Context) (sum int64, known bool) {
	for _, table := range g.sink.Tables {
		rows, err := countRows(ctx, table.ResolvedSink)
		if err != nil {
			return 0, false
		}
		sum += rows
	}
	return sum, true
}

// begin notes that the run leaves rows if it is killed.
func (g *loadGuard) begin(ctx context.Context, notes state.Notes, log *slog.Logger) {
	if g != nil && g.sink != nil && g.detectsKill() {
		g.record(ctx, notes, log, true)
	}
}

// end notes whether a run that has not finished has left rows. Even an atomic one may fail after its commit, as with --strict.
func (g *loadGuard) end(ctx context.Context, notes state.Notes, log *slog.Logger, out master.Outcome) {
	if g == nil || g.sink == nil || out.Job.Status == state.Finished {
		return
	}
	ctx = context.WithoutCancel(ctx)
	limited, cancel := context.WithTimeout(ctx, recountWithin)
	defer cancel()
	if partial, ok := errors.AsType[*master.PartialError](out.Err); ok {
		g.left = partial.Appended
	} else if g.sink.Guarantee != plugin.TwoPhaseCommit {
		g.left = task.Sum(out.Counters, "SinkWriteCount")
	}
	if g.counted { // a write that has failed may have stored some of its rows
		rows, known := g.count(limited)
		if !known { // the next run counts
			return
		}
		g.left = max(0, rows-g.note.Before)
	}
	if g.atomic() && g.left > 0 {
		rows, _ := g.count(limited)
		g.note = leftRows{Before: max(0, rows-g.left), Sample: g.load.Sample(limited)}
	}
	g.record(ctx, notes, log, g.left > 0)
}

func (g *loadGuard) record(ctx context.Context, notes state.Notes, log *slog.Logger, leavesRows bool) {
	var text []byte
	if leavesRows {
		text, _ = json.Marshal(g.note) // only numbers
	}
	if err := notes.Set(ctx, leftRowsNote, string(text)); err != nil {
		log.Warn("cannot record whether the copy leaves rows; check the target before repeating it", "error", err)
	}
}
