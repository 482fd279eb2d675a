package task

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/cause"
	"seikan/engine/foundation/pause"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/runtime/checkpoint"
)

// Enumeration hands out the splits of one pipeline and remembers which are left to read.
type Enumeration struct {
	source      plugin.ResolvedEnumerator
	exposure    *plan.Exposure // of source
	place       cause.Facts    // of source, for the cause of a failure
	parallelism int
	watches     bool // source only looks for new splits of a stream, which has no effect
	mu          sync.Mutex
	state       *plugin.State // of source, after the last Discover
	done        bool          // source has no more splits
	caughtUp    bool          // source has no more splits for this attempt
	withheld    bool          // readers get nothing yet
	outdated    bool          // source wants a new plan

	absent   map[int]bool // subtasks that must ask for a split before any gets one
	waiting  []plugin.Split
	assigned map[string]*assignment
	open     int   // assigned and not read to their end
	saved    int64 // newest barrier with a Snapshot
	changed  chan struct{}

	handover handover // for a source that continues where its splits end
	reports  tableReports
	marked   *enumerationMark // of the newest Snapshot; nil if that was out of date already

	total, finished Progress
	tables          map[string]*tableSplits
	logRead         time.Time // when a section of the log last ended, or the attempt began
	dividing        string    // the table of the newest split, which may get more
}

// Progress counts splits and their estimated size.
type Progress struct {
	Splits int   `json:"Splits"`
	Bytes  int64 `json:"Bytes"`
	Rows   int64 `json:"Rows"`
}

func (p *Progress) add(s plugin.Split) {
	p.Splits++
	p.Bytes += s.Bytes
	p.Rows += s.Rows
}

// assignment is a split that a subtask has taken.
type assignment struct {
	split    plugin.Split
	passed   int64 // newest barrier that its reader had passed when it took the split
	finished bool
}

// withHeld adds to splits how many of their rows each writer's target already held at the checkpoint. mustHold is
// plugin.Split.MustHold.
func withHeld(splits []plugin.Split, writers []checkpoint.WriterState, mustHold bool) []plugin.Split {
	held := map[string]map[string]int64{} // by split and writer
	for _, w := range writers {
		for split, n := range w.Held {
			if held[split] == nil {
				held[split] = map[string]int64{}
			}
			held[split][writerKey(w.Sink, w.Table, w.Replica)] += n
			mustHold = mustHold && w.HeldIsStored
		}
	}
	if len(held) == 0 {
		return splits
	}
	out := slices.Clone(splits)
	for i := range out {
		if h := held[out[i].ID]; h != nil {
			out[i].Held = h
			out[i].MustHold = mustHold
		}
	}
	return out
}

// NewEnumeration continues a checkpoint's enumeration, or starts a new one if restored is zero. source is nil
// when restored is done.
func NewEnumeration(source plugin.Enumerator, parallelism int, restored checkpoint.Enumeration) *Enumeration {
	e := &Enumeration{
		source:      plugin.ResolveEnumerator(source),
		parallelism: parallelism,
		state:       restored.State,
		done:        restored.Done || source == nil,
		assigned:    map[string]*assignment{},
		tables:      map[string]*tableSplits{},
		changed:     make(chan struct{}),
		logRead:     time.Now(),
	}
	e.handover.wakeup = make(chan struct{}, 1)
	e.handover.listener = e.source.SplitListener
	e.reports.open(e.source, restored.State != nil)
	for _, s := range restored.Splits {
		e.countSplit(s)
		if s.At.Done && e.handover.listener != nil {
			e.countFinished(s, s.At)
			e.handover.read = append(e.handover.read, readSplit{Split: s, passed: -1})
			continue
		}
		e.waiting = append(e.waiting, s)
	}
	return e
}

// maxWaitingSplits is how many splits may wait for a reader before the source is asked for more, so that
// millions of files fill neither memory nor manifests.
const maxWaitingSplits = 1024

// Run asks the source for splits until it has no more or ctx ends. It pauses as long as the source says, and
// otherwise only when nothing was found.
func (e *Enumeration) Run(ctx context.Context) error {
	for !e.exhausted() {
		more, again, err := e.discover(ctx)
		if err != nil || e.exhausted() {
			return err
		}
		if more {
			continue
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(again):
		case <-e.handover.wakeup:
		}
	}
	return nil
}

// discover asks the source for splits once. more says that it wants to be asked again at once, otherwise again is when.
func (e *Enumeration) discover(ctx context.Context) (more bool, again time.Duration, err error) {
	if err := e.awaitRoom(ctx); err != nil {
		return false, 0, err
	}
	d, err := e.askSource(ctx)
	if err != nil {
		return false, 0, err
	}
	if err := e.found(d); err != nil {
		return false, 0, err
	}
	again = d.Again
	if again <= 0 {
		again = time.Second
	}
	return !d.Done && d.Again <= 0 && len(d.Splits) > 0, again, nil
}

// askSource tells the source which splits have been read, and asks it for more. It waits while the task is paused.
func (e *Enumeration) askSource(ctx context.Context) (d plugin.Discovery, err error) {
	gate := pause.From(ctx)
	if err := gate.Wait(ctx); err != nil {
		return d, err
	}
	if !e.watches {
		if err := gate.Begin(ctx, busyEnumerating); err != nil {
			return d, err
		}
		defer gate.End(busyEnumerating)
	}
	if err := e.report(ctx); err != nil {
		return d, err
	}
	if d, err = e.source.Enumerator.Discover(ctx); err != nil {
		return d, e.place.Mark(advice.Errorf("find what to read: %w", e.exposure.Error(handlingRows(err))))
	}
	return d, nil
}

// awaitRoom waits until readers have taken enough of the waiting splits.
func (e *Enumeration) awaitRoom(ctx context.Context) error {
	for {
		e.mu.Lock()
		full := len(e.waiting)+len(e.handover.found) >= maxWaitingSplits && !e.withheld
		changed := e.changed
		e.mu.Unlock()
		if !full {
			return ctx.Err()
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-changed:
		}
	}
}

func (e *Enumeration) exhausted() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.done || e.caughtUp
}

// exhaustedSource reports whether the source has ended for good.
func (e *Enumeration) exhaustedSource() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.done
}

// found records the result of Discover, together with the state that the source has after it.
func (e *Enumeration) found(d plugin.Discovery) error {
	state, err := e.source.Enumerator.Snapshot()
	if err != nil {
		return fmt.Errorf("snapshot the enumerator: %w", err)
	}
	report := e.reports.take()
	e.mu.Lock()
	defer e.mu.Unlock()
	e.reports.found(report)
	e.state = &state
	e.done = d.Done
	e.caughtUp = d.CaughtUp
	e.outdated = e.outdated || d.Replan
	e.handover.read = slices.DeleteFunc(e.handover.read, func(r readSplit) bool { return r.reported })
	for _, s := range d.Splits {
		e.countSplit(s)
	}
	if e.handover.saved && !e.withheld {
		e.handover.add(d.Splits)
	} else {
		e.waiting = append(e.waiting, d.Splits...)
	}
	e.notify()
	return nil
}

// notify wakes everyone who waits on Changed; e.mu is held.
func (e *Enumeration) notify() {
	close(e.changed)
	e.changed = make(chan struct{})
}

// Changed is closed when Next or Drained may give another answer.
func (e *Enumeration) Changed() <-chan struct{} {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.changed
}

// awaitAllSubtasks keeps the splits back until each subtask has opened its writers. One that cannot connect restarts the pipeline, which
// would repeat the rows that the others have written meanwhile.
func (e *Enumeration) awaitAllSubtasks() {
	e.absent = map[int]bool{}
	for subtask := range e.parallelism {
		e.absent[subtask] = true
	}
}

// Next gives a split to a subtask. (Splits)
func (e *Enumeration) Next(_ context.Context, subtask int, passed int64) (s plugin.Split, ok bool, err error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.absent[subtask] {
		delete(e.absent, subtask)
		e.notify()
	}
	if e.withheld || len(e.absent) > 0 {
		return plugin.Split{}, false, nil
	}
	for i, s := range e.waiting {
		if s.Owner > 0 && (s.Owner-1)%e.parallelism != subtask {
			continue
		}
		if i == 0 { // the usual case, in which the others need not move
			e.waiting[0] = plugin.Split{}
			e.waiting = e.waiting[1:]
		} else {
			e.waiting = slices.Delete(e.waiting, i, i+1)
		}
		if len(e.waiting) == maxWaitingSplits-1 {
			e.notify()
		}
		e.assigned[s.ID] = &assignment{split: s, passed: passed}
		e.open++
		if t := e.tables[s.Table]; t.began.IsZero() {
			t.began = time.Now()
		}
		return s, true, nil
	}
	return plugin.Split{}, false, nil
}

// Finished indicates that a split was read to its end. (Splits)
func (e *Enumeration) Finished(split string, end record.Position, passed int64) {
	e.mu.Lock()
	defer e.mu.Unlock()
	a := e.assigned[split]
	if a == nil || a.finished {
		return
	}
	if e.handover.listener != nil && !e.done {
		r := readSplit{Split: a.split, passed: passed}
		r.At = end
		e.handover.read = append(e.handover.read, r)
		e.handover.wake()
	}
	a.finished = true
	e.open--
	e.countFinished(a.split, end)
	if a.passed <= e.saved { // no Snapshot will need it; without checkpoints there may be none for a long time
		delete(e.assigned, split)
	}
	e.notify()
}

// Drained indicates that every split has been read and no more will come.
func (e *Enumeration) Drained() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return (e.done || e.caughtUp) && len(e.waiting) == 0 && len(e.handover.found) == 0 && e.open == 0
}

// Outdated indicates that the source has other tables than the plan.
func (e *Enumeration) Outdated() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.outdated
}

// Snapshot returns what is left to read once all readers have passed the barrier and saved their own splits:
// those that nobody has taken, and those taken after the barrier.
func (e *Enumeration) Snapshot(barrier int64) checkpoint.Enumeration {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.saved = max(e.saved, barrier)
	e.reports.snapshot(barrier)
	e.marked = e.mark()
	out := checkpoint.Enumeration{State: e.state, Done: e.done}
	out.Splits = append(out.Splits, e.waiting...)
	for id, a := range e.assigned {
		switch {
		case a.passed >= barrier:
			out.Splits = append(out.Splits, a.split)
			e.marked = nil
		case a.finished:
			delete(e.assigned, id)
		}
	}
	out.Splits = append(out.Splits, e.handover.snapshot(barrier)...)
	return out
}

// sourceState returns the newest state of the source's enumerator, or nil.
func (e *Enumeration) sourceState() *plugin.State {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.state
}

// Progress returns how much work is known and how much of it is done.
func (e *Enumeration) Progress() (total, finished Progress) {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.total, e.finished
}

// Close closes the source's enumerator.
func (e *Enumeration) Close() error {
	if e.source.Enumerator == nil {
		return nil
	}
	return e.source.Enumerator.Close()
}
