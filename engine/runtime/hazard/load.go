package hazard

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/notekey"
	"seikan/engine/plugin"
)

// A load that has not finished may have left rows. A target with a ledger knows exactly, whichever machine asks. For any target, the
// state has a note with the number of rows before the load.

// Load is a copy that appends files or a table to one table. It cannot be resumed, because its input may be corrected after a failure.
type Load struct {
	Input
	// Atomic indicates that the rows are written in one transaction.
	Atomic bool
	// IntoEmpty indicates that the target of an Atomic load has no rows.
	IntoEmpty bool
	// FromServer indicates that the input is a table or a query. The target is then counted only if it has no ledger.
	FromServer bool
}

// Input recognizes the files of a Load, even after some rows were corrected.
type Input interface {
	// Sample returns the hashes of the first rows. It may be empty.
	Sample(ctx context.Context) []uint64
	// Contains reports whether the input has at least half of the rows of a sample. That is true of an empty one.
	Contains(ctx context.Context, sample []uint64) (bool, error)
}

const (
	// countWithin limits the wait for the count of a target, which may be large, or whose outage may have failed the copy.
	countWithin = 10 * time.Second
	// commitWithin limits the wait for the transaction of a killed load.
	commitWithin = time.Minute
)

// leftRows describes a load that has left rows in its target, or may if it is killed. The state and the target store it.
type leftRows struct {
	Before int64    `json:"before"` // rows of the target before the load; 0 if they were not counted
	Sample []uint64 `json:"sample"` // see Input
	// Uncounted indicates that Before does not tell whether the load has committed. A kill is too rare to count a large table before
	// each atomic load.
	Uncounted bool `json:"uncounted,omitempty"`
	// CommitsAt is the number of the checkpoint at which an Uncounted load commits, or 0 if the target keeps a record of the load.
	// The state records a checkpoint before its barrier, so the commit is in doubt from then on.
	CommitsAt int64  `json:"commits_at,omitempty"`
	JobID     string `json:"job,omitempty"`
	SameJob   string `json:"same_job,omitempty"` // see Guard.sameJob
}

func (n leftRows) encode() []byte {
	text, _ := json.Marshal(n) // only numbers and texts
	return text
}

// earlierLoad is an unfinished load that the state or the target knows of.
type earlierLoad struct {
	leftRows
	began    time.Time
	isLocal  bool                   // the state has its note
	record   *plugin.UnfinishedLoad // nil if the target has none
	surveyor plugin.Surveyor        // that has the record
}

// loadState is what a Guard keeps between the review and the end of a run.
type loadState struct {
	target  *target // of an Intent.Load, or nil
	note    leftRows
	counted bool          // note.Before is known
	settled []earlierLoad // those that no later run needs to consider once this one begins
}

// tracksLoads reports whether a repeated run could be recognized, and would read the same rows.
func (g *Guard) tracksLoads(t *target) bool {
	return g.Name+g.File != "" && !g.Plan.Env.Streaming && !t.pipeline.Source.Source.Traits().OnlyNew && t.sink != g.Plan.Dirty
}

// sameJob identifies the job without showing its name, which may have paths, to the readers of a target.
func (g *Guard) sameJob() string {
	return fmt.Sprintf("%.8x", sha256.Sum256([]byte(g.Name+"\x00"+g.File)))
}

// findLeftRows returns target.left.
func (g *Guard) findLeftRows(ctx context.Context, t *target, past history) (left *earlierLoad, _ error) {
	if !past.isNew || !g.tracksLoads(t) {
		return nil, nil
	}
	isLoad := g.notesLoad(t)
	if isLoad {
		g.describeLoad(ctx, t)
	}
	loads, err := g.earlierLoads(ctx, t, past, isLoad)
	if err != nil {
		return nil, err
	}
	for _, earlier := range loads {
		repeats := false
		if isLoad {
			repeats, err = g.repeats(ctx, earlier)
		} else if earlier.SameJob == g.sameJob() {
			repeats = earlier.record.Rows > 0 && t.keepsOldRows(ctx)
		}
		if err != nil {
			return nil, fmt.Errorf("find out whether job %s has left rows of this input: %w", earlier.JobID, err)
		}
		if repeats {
			left = cmp.Or(left, &earlier)
			g.load.settled = append(g.load.settled, earlier)
		}
	}
	if left == nil && g.Intent.Load == nil && !g.Intent.Copy {
		return g.unrecordedLoad(ctx, t, past)
	}
	return left, nil
}

// unrecordedLoad returns the newest unfinished run of a job that may have left rows in a target which has no ledger to tell.
func (g *Guard) unrecordedLoad(ctx context.Context, t *target, past history) (*earlierLoad, error) {
	if t.sink.Guarantee != plugin.AtLeastOnce || len(past.runs) == 0 || past.lastFinished() || !readsAgain(t.pipeline) {
		return nil, nil
	}
	writer, _, err := g.Jobs.LastRun(ctx, g.Name, g.File, state.WritingRuns)
	i := slices.IndexFunc(past.runs, func(run state.Job) bool {
		wasKilled := !run.Started.IsZero() && run.Metrics == ""
		return run.Status.Ended() && run.Status != state.Finished && (run.ID == writer.ID || wasKilled)
	})
	if err != nil || i < 0 || !t.keepsOldRows(ctx) {
		return nil, err
	}
	return &earlierLoad{leftRows: leftRows{JobID: past.runs[i].ID}, began: past.runs[i].Submitted}, nil
}

// notesLoad reports whether the state gets a note of the run as a Load into a target.
func (g *Guard) notesLoad(t *target) bool {
	load := g.Intent.Load
	if load == nil || t.sink.Overwrites || t.table(0).TablePreparer == nil {
		return false
	}
	return !load.FromServer || (!t.RecordsLoads && keepsRepeats(t.sink, t.group.Tables[0]))
}

// keepsOldRows reports whether any table appends, and is not known to be empty.
func (t *target) keepsOldRows(ctx context.Context) bool {
	return slices.ContainsFunc(t.group.Tables, func(table int) bool { return keepsOldRows(ctx, t.sink, table) })
}

// describeLoad prepares the note of an Intent.Load.
func (g *Guard) describeLoad(ctx context.Context, t *target) {
	l := &g.load
	l.target = t
	if !g.isAtomic() {
		limited, cancel := context.WithTimeout(ctx, countWithin)
		defer cancel()
		l.note.Before, l.counted = t.countRows(limited)
	}
	l.note.Uncounted = g.isAtomic() && !g.Intent.Load.IntoEmpty
	l.note.Sample = g.Intent.Load.Sample(ctx)
	if !l.note.Uncounted || t.RecordsLoads {
		return
	}
	l.note.CommitsAt = 1
	if savesSplits := t.sink.Guarantee == plugin.Ledger && t.pipeline.Source.Source.Traits().Varies; savesSplits {
		l.note.CommitsAt++
	}
}

// isAtomic reports whether the rows appear in the target together.
func (g *Guard) isAtomic() bool {
	return g.Intent.Load.Atomic || g.load.target.sink.Guarantee == plugin.TwoPhaseCommit
}

// earlierLoads returns the loads since the job has last finished, and those of other jobs into the same tables.
func (g *Guard) earlierLoads(ctx context.Context, t *target, past history, withNotes bool) (loads []earlierLoad, err error) {
	var lastFinished time.Time
	if i := slices.IndexFunc(past.runs, func(run state.Job) bool { return run.Status == state.Finished }); i >= 0 {
		lastFinished = past.runs[i].Finished
	}
	isRunning := map[string]bool{g.JobID: true}
	for _, run := range past.runs {
		isRunning[run.ID] = !run.Status.Ended()
	}
	if withNotes {
		if loads, err = g.notedLoads(ctx, past.runs, g.sameJob()); err != nil {
			return nil, err
		}
	}
	if withNotes && !t.RecordsLoads { // otherwise the target tells
		others, err := g.loadsOfOtherFiles(ctx)
		if err != nil {
			return nil, err
		}
		loads = append(loads, others...)
	}
	for _, record := range t.Loads {
		earlier := earlierLoad{began: record.Began, record: &record, surveyor: t.group.Surveyor}
		if err := json.Unmarshal(record.Note, &earlier.leftRows); err != nil {
			return nil, fmt.Errorf("read the ledger's record of run %s: %w", record.RunID, err)
		}
		known := slices.IndexFunc(loads, func(other earlierLoad) bool { return other.JobID == earlier.JobID })
		switch {
		case isRunning[earlier.JobID]:
		case known >= 0:
			loads[known].record, loads[known].surveyor = earlier.record, earlier.surveyor
		case earlier.SameJob == g.sameJob() && earlier.began.Before(lastFinished):
			g.load.settled = append(g.load.settled, earlier)
		default:
			loads = append(loads, earlier)
		}
	}
	return loads, nil
}

// notedLoads returns the loads that the state knows of among some runs, which are unfinished or the last finished one.
func (g *Guard) notedLoads(ctx context.Context, runs []state.Job, sameJob string) (loads []earlierLoad, _ error) {
	for _, run := range runs {
		if run.Status == state.Finished {
			break
		}
		text, err := g.Jobs.Notes(run.ID).Get(ctx, notekey.LeftRows())
		earlier := earlierLoad{began: run.Submitted, isLocal: true}
		if text != "" {
			err = json.Unmarshal([]byte(text), &earlier.leftRows)
		}
		if err != nil {
			return nil, fmt.Errorf("read the note of job %s: %w", run.ID, err)
		}
		earlier.JobID, earlier.SameJob = run.ID, sameJob
		if text != "" && !(earlier.Uncounted && !run.Status.Ended()) {
			loads = append(loads, earlier)
		}
	}
	return loads, nil
}

// loadsOfOtherFiles returns the unfinished loads into the same target under other names, because a corrected file often gets one.
func (g *Guard) loadsOfOtherFiles(ctx context.Context) (loads []earlierLoad, _ error) {
	if g.Jobs == nil || g.Name == "" {
		return nil, nil
	}
	last, err := g.lastCopies(ctx, g.Name)
	if err != nil {
		return nil, err
	}
	for _, named := range last {
		if named.Name == g.Name || named.Status == state.Finished {
			continue
		}
		runs, err := g.runsSinceFinished(ctx, named.Name, "")
		if err != nil {
			return nil, err
		}
		noted, err := g.notedLoads(ctx, runs, "")
		if err != nil {
			return nil, err
		}
		loads = append(loads, noted...)
	}
	return loads, nil
}

// repeats reports whether the target may still have rows of this input from an earlier load.
func (g *Guard) repeats(ctx context.Context, earlier earlierLoad) (bool, error) {
	beginsAlike := sharesHalf(earlier.Sample, g.load.note.Sample)
	if !beginsAlike && earlier.SameJob != g.sameJob() {
		return false, nil
	}
	if g.Intent.Confirmed {
		return true, nil
	}
	if mayHaveCommitted, err := g.hasReachedCommit(ctx, earlier); err != nil || !mayHaveCommitted {
		return false, err
	}
	committed, err := earlier.committedRows(ctx)
	if err != nil {
		return false, err
	}
	// A table that cannot roll back may have more rows than the ledger knows of, so a count of this machine takes precedence.
	if ledgerDecides := earlier.Uncounted || !earlier.isLocal; ledgerDecides && committed == 0 {
		return false, nil
	}
	rows, known := g.load.target.countRows(ctx)
	if known && rows <= earlier.Before {
		g.load.settled = append(g.load.settled, earlier)
		return false, nil
	}
	if known && earlier.Uncounted { // so that the next run notices when the user has deleted the rows
		earlier.Before = max(0, rows-committed)
		earlier.Uncounted = false
		if err := g.storeNote(ctx, earlier, earlier.encode()); err != nil {
			return false, err
		}
	}
	if beginsAlike {
		return true, nil
	}
	return g.Intent.Load.Contains(ctx, earlier.Sample)
}

// hasReachedCommit reports whether a load has begun the checkpoint leftRows.CommitsAt. It is true of a load without one.
func (g *Guard) hasReachedCommit(ctx context.Context, e earlierLoad) (bool, error) {
	if e.CommitsAt == 0 {
		return true, nil
	}
	pipelines, err := g.Jobs.Pipelines(ctx, e.JobID)
	return slices.ContainsFunc(pipelines, func(p state.Pipeline) bool { return p.LastCheckpoint >= e.CommitsAt }), err
}

// sharesHalf reports whether other has at least half of the rows of a sample that is not empty.
func sharesHalf(sample, other []uint64) bool {
	missing := slices.DeleteFunc(slices.Clone(sample), func(hash uint64) bool { return slices.Contains(other, hash) })
	return len(sample) > 0 && len(missing) <= len(sample)/2
}

// committedRows returns the least number of rows that the load has committed according to the target.
func (e earlierLoad) committedRows(ctx context.Context) (int64, error) {
	if e.record == nil { // a load removes its record after its last commit
		return 1, nil
	}
	limited, cancel := context.WithTimeout(ctx, commitWithin)
	defer cancel()
	rows, err := e.surveyor.CommittedRows(limited, *e.record)
	if err != nil {
		return 0, advice.Add(err, "if that job still has a session in the target, wait for its end, or end the session")
	}
	return rows, nil
}

// storeNote replaces the note of an earlier load wherever it is.
func (g *Guard) storeNote(ctx context.Context, e earlierLoad, note []byte) error {
	if e.isLocal {
		if err := g.Jobs.Notes(e.JobID).Set(ctx, notekey.LeftRows(), string(note)); err != nil {
			return err
		}
	}
	if e.record == nil {
		return nil
	}
	return e.surveyor.UpdateLoad(ctx, plugin.UnfinishedLoad{RunID: e.record.RunID, Note: note})
}

// countRows returns the number of rows in all tables, if they tell.
func (t *target) countRows(ctx context.Context) (sum int64, known bool) {
	for i := range t.group.Tables {
		rows, err := countRows(ctx, t.table(i))
		if err != nil {
			return 0, false
		}
		sum += rows
	}
	return sum, true
}

// loadNote returns plugin.Task.LoadNote.
func (g *Guard) loadNote() []byte {
	if !slices.ContainsFunc(g.found.targets, func(t target) bool { return g.tracksLoads(&t) }) {
		return nil
	}
	note := g.load.note
	note.Uncounted = note.Uncounted || g.load.target == nil
	note.JobID, note.SameJob = g.JobID, g.sameJob()
	return note.encode()
}

// beginLoad follows the save modes. It notes that the run leaves rows if it is killed.
func (g *Guard) beginLoad(ctx context.Context) error {
	for _, earlier := range g.load.settled {
		if err := g.storeNote(ctx, earlier, nil); err != nil {
			return err
		}
	}
	if g.load.target == nil {
		return nil
	}
	return g.Jobs.Notes(g.JobID).Set(ctx, notekey.LeftRows(), string(g.load.note.encode()))
}

// EndLoad follows an Intent.Load that has not finished, and has published some rows according to its counters. It notes and
// returns how many rows the load has left. Even an atomic one may fail after its commit, as with env.strict.
func (g *Guard) EndLoad(ctx context.Context, published int64) (left int64, _ error) {
	l := g.load
	if l.target == nil {
		return 0, nil
	}
	ctx = context.WithoutCancel(ctx)
	limited, cancel := context.WithTimeout(ctx, countWithin)
	defer cancel()
	left = published
	if l.counted { // a write that has failed may have stored some of its rows
		rows, known := l.target.countRows(limited)
		if !known { // the next run counts
			return left, nil
		}
		left = max(0, rows-l.note.Before)
	}
	if left == 0 {
		return 0, g.Jobs.Notes(g.JobID).Set(ctx, notekey.LeftRows(), "")
	}
	if g.isAtomic() {
		rows, _ := l.target.countRows(limited)
		l.note = leftRows{Before: max(0, rows-left), Sample: g.Intent.Load.Sample(limited)}
	}
	return left, g.Jobs.Notes(g.JobID).Set(ctx, notekey.LeftRows(), string(l.note.encode()))
}
