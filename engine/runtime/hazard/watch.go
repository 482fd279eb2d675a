package hazard

import (
	"context"
	"slices"
	"sync"

	"seikan/db/state"
	"seikan/engine/foundation/report"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/runtime/checkpoint"
)

// watched is a table whose rows are compared with those of earlier runs.
type watched struct {
	place
	appended

	sketches []*checkpoint.Sketch // for each of Earlier; nil if that run has none
}

// loadWatched returns the tables of a pipeline that the save modes have chosen. A job does not fail for its report, so an error is
// only logged.
func loadWatched(ctx context.Context, jobs *state.Jobs, env plan.Env, p *plan.Pipeline, task plugin.Task) (tables []*watched) {
	if jobs == nil || !mayReadAll(env, p) {
		return nil
	}
	for _, at := range watchablePlaces(p) {
		w, err := loadWatchedAt(ctx, jobs, task.JobID, at)
		if err != nil {
			logUnknown(ctx, task.Log, err)
		} else if w != nil {
			tables = append(tables, w)
		}
	}
	return tables
}

func loadWatchedAt(ctx context.Context, jobs *state.Jobs, jobID string, at place) (*watched, error) {
	own, err := at.load(ctx, jobs, jobID)
	if err != nil || own == nil {
		return nil, err
	}
	w := &watched{place: at, appended: *own, sketches: make([]*checkpoint.Sketch, len(own.Earlier))}
	for i, run := range own.Earlier {
		before, err := at.loadOf(ctx, jobs, run)
		if err != nil {
			return nil, err
		}
		if before != nil && own.sharesTarget(before) {
			w.sketches[i] = before.Sketch
		}
	}
	return w, nil
}

// repeated returns the earlier run that the rows are most certain to repeat, or nil. now may be nil.
func (w *watched) repeated(now *checkpoint.Sketch) (found *rerun) {
	for i, run := range w.Earlier {
		shared := compare(w.sketches[i], now, run.OtherQuery)
		if shared == noOverlap || (shared == unknownOverlap && !run.SameSource) {
			continue
		}
		run.sameRows = shared == provenOverlap
		run.hasEqualRows = shared >= likelyOverlap
		if run.sameRows && !run.MayBeGone {
			return &run
		}
		if found == nil {
			found = &run
		}
	}
	return found
}

// difference describes a result of repeated. written is the number of rows that the target may have got from this run.
func (w *watched) difference(ctx context.Context, task plugin.Task, run *rerun, written int64) report.Difference {
	task.Action = w.node().Action
	found, err := appending(ctx, w.table(), task)
	isCertain := err == nil && run.sameRows && !run.MayBeGone && w.areKept(ctx, found, task, written)
	return run.difference(w.place, found, isCertain)
}

// Watch sketches the rows that one writer appends to a table, and looks for those of earlier runs. A nil *Watch does nothing. It is
// not safe for concurrent use.
type Watch struct {
	table   *watched
	refuses bool // see Observe
	sketch  checkpoint.Sketch
	schema  *record.Schema // of the last batch

	wanted map[uint64]bool // the hashes of the earlier runs that were not found yet
	filter []uint64        // a bitmap of their last bits, which spares most rows the map

	hashes, buffer []uint64
}

// filterWords is the length of Watch.filter.
const filterWords = 4096

// Watches returns a function that makes a Watch for a writer of a subtask. It returns nil for most tables.
func Watches(ctx context.Context, jobs *state.Jobs, env plan.Env, p *plan.Pipeline, task plugin.Task) func(plan.Target) *Watch {
	tables := loadWatched(ctx, jobs, env, p, task)
	return func(at plan.Target) *Watch {
		i := slices.IndexFunc(tables, func(w *watched) bool { return w.at == at })
		if i < 0 {
			return nil
		}
		return newWatch(tables[i], env.Strict)
	}
}

func newWatch(table *watched, isStrict bool) *Watch {
	w := &Watch{table: table, refuses: isStrict, wanted: map[uint64]bool{}, filter: make([]uint64, filterWords)}
	for _, earlier := range table.sketches {
		if earlier == nil {
			continue
		}
		for _, hash := range slices.Concat(earlier.Least, earlier.Ends) {
			w.wanted[hash] = true
			w.filter[hash/64%filterWords] |= 1 << (hash % 64)
		}
	}
	return w
}

// Observe takes a batch before it is written. In a strict job, it returns the difference as soon as that is certain, so that the
// target need not get the batch. All else is left to Appends.Judge.
func (w *Watch) Observe(ctx context.Context, task *plugin.Task, b *record.Batch) []report.Difference {
	if w == nil || b.Rows() == 0 {
		return nil
	}
	written := w.sketch.Rows
	found := len(w.sketch.Found)
	w.add(b)
	if !w.refuses || len(w.sketch.Found) == found {
		return nil
	}
	run := w.table.repeated(&w.sketch)
	if run == nil || !run.sameRows || run.MayBeGone {
		return nil
	}
	w.refuses = false // the target is counted only once
	return report.Failures([]report.Difference{w.table.difference(ctx, *task, run, written)})
}

func (w *Watch) add(b *record.Batch) {
	if w.schema == nil {
		w.sketch.Layout = layoutOf(b.Schema)
		w.sketch.Telling = isTelling(b.Schema)
	}
	hasOtherColumns := w.schema != b.Schema && layoutOf(b.Schema) != w.sketch.Layout
	if hasOtherColumns || slices.ContainsFunc(b.Kinds, func(kind record.RowKind) bool { return kind != record.Insert }) {
		w.sketch.Layout = 0
	}
	w.schema = b.Schema
	w.hashes = slices.Grow(w.hashes[:0], b.Rows())[:b.Rows()]
	w.buffer = slices.Grow(w.buffer[:0], b.Rows())[:b.Rows()]
	hashRows(w.hashes, w.buffer, b.Data.Columns())
	addRows(&w.sketch, w.hashes)
	if len(w.wanted) == 0 {
		return
	}
	for _, hash := range w.hashes {
		if w.filter[hash/64%filterWords]&(1<<(hash%64)) != 0 && w.wanted[hash] {
			delete(w.wanted, hash)
			w.sketch.Found = append(w.sketch.Found, hash)
		}
	}
}

// AddTo adds the sketch to the answer to the last barrier. rejected is the number of rows that the writer has rejected.
func (w *Watch) AddTo(a *checkpoint.Account, rejected int64) {
	if w == nil {
		return
	}
	w.sketch.Rejected = rejected
	a.Sketches = append(a.Sketches, checkpoint.TableSketch{Sink: w.table.at.Sink, Table: w.table.at.Table, Sketch: w.sketch})
}

// Appends joins the sketches of the writers of an attempt. Its zero value is ready, and safe for concurrent use.
type Appends struct {
	mu      sync.Mutex
	answers map[int][]checkpoint.TableSketch // by subtask
	judged  []*watched
}

// Ack takes a subtask's answer to a barrier.
func (a *Appends) Ack(ack checkpoint.Ack) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.answers == nil {
		a.answers = map[int][]checkpoint.TableSketch{}
	}
	if len(ack.Account.Sketches) > 0 {
		a.answers[ack.Subtask] = ack.Account.Sketches
	}
}

// sketchOf returns nil if no writer has watched a table.
func (a *Appends) sketchOf(at plan.Target) (joined *checkpoint.Sketch) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, sketches := range a.answers {
		for _, s := range sketches {
			if s.Sink != at.Sink || s.Table != at.Table {
				continue
			}
			if joined == nil {
				joined = new(checkpoint.Sketch)
			}
			joinSketch(joined, s.Sketch)
		}
	}
	return joined
}

// Judge returns the differences for the rows that earlier runs have appended too. Call it when all rows are written, before the last commit. isWhole
// indicates that the attempt has not continued from a checkpoint.
func (a *Appends) Judge(
	ctx context.Context, jobs *state.Jobs, env plan.Env, p *plan.Pipeline, task plugin.Task, isWhole bool,
) (repeated []report.Difference) {
	tables := loadWatched(ctx, jobs, env, p, task)
	for _, w := range tables {
		now := a.sketchOf(w.at)
		run := w.repeated(now)
		if run == nil && !isWhole {
			run = w.repeated(nil)
		}
		written := int64(0)
		if now != nil {
			written = now.Rows - now.Rejected
		}
		if run != nil {
			repeated = append(repeated, w.difference(ctx, task, run, written))
		}
		if isWhole && written > 0 {
			w.Sketch = now
		}
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.judged = tables
	return repeated
}

// Store notes the rows that Judge has seen for later runs. Call it when they are published.
func (a *Appends) Store(ctx context.Context, jobs *state.Jobs, task plugin.Task) {
	a.mu.Lock()
	tables := a.judged
	a.mu.Unlock()
	for _, w := range tables {
		if w.Sketch == nil {
			continue
		}
		task.Action = w.node().Action
		w.After = w.sizeAfter(ctx, task)
		w.Sketch.Found = nil
		w.Earlier = nil
		logUnknown(ctx, task.Log, w.store(ctx, jobs, task.JobID, w.appended))
	}
}

func (w *watched) sizeAfter(ctx context.Context, task plugin.Task) int64 {
	if w.Before == unknownSize {
		return unknownSize
	}
	if !w.InFiles {
		return w.Before + w.Sketch.Rows - w.Sketch.Rejected
	}
	found, _ := appending(ctx, w.table(), task) // after an error, it cannot count
	return sizeOf(ctx, found, task, 0)
}
