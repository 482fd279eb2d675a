package hazard

import (
	"context"
	"encoding/json"
	"hash/fnv"
	"io"
	"slices"

	"seikan/db/state"
	"seikan/engine/foundation/notekey"
	"seikan/engine/jobfile/change"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/runtime/checkpoint"
)

const (
	// watchedTables is the number of the first tables of a sink whose rows are compared. It limits the notes of a run.
	watchedTables = 8
	// comparedRuns is the number of earlier runs that a run is compared with.
	comparedRuns = 32

	// firstCount limits the count of a target of which nothing is known, and laterCount that of one which is known to be large.
	firstCount = 1_000_000
	laterCount = 50_000

	unknownSize = -1
)

// place is a table of a sink.
type place struct {
	pipeline *plan.Pipeline
	at       plan.Target
}

func (p place) node() *plan.SinkNode  { return p.pipeline.Sinks[p.at.Sink] }
func (p place) table() plan.SinkTable { return p.node().Tables[p.at.Table] }
func (p place) key() notekey.Key      { return notekey.Appended(p.pipeline.ID, p.at.Sink, p.at.Table) }

// isWatchable reports whether the rows of a table can be compared. That is so even if this run replaces the old ones.
func (p place) isWatchable() bool {
	return p.at.Table < watchedTables && p.table().Destination != nil && keepsRepeats(p.node(), p.at.Table)
}

func watchablePlaces(p *plan.Pipeline) (places []place) {
	for i, sink := range p.Sinks {
		for table := range min(len(sink.Tables), watchedTables) {
			if at := (place{p, plan.Target{Sink: i, Table: table}}); at.isWatchable() {
				places = append(places, at)
			}
		}
	}
	return places
}

// identify returns appended.Target. sinks is Reruns.sinks.
func (p place) identify(sinks uint64) uint64 {
	hash := fnv.New64a()
	if t := p.table(); t.TableNamer != nil || sinks != 0 { // otherwise the ID has the name of the copy's source
		_, _ = io.WriteString(hash, t.Destination.ID)
	}
	return hash.Sum64() ^ sinks
}

// location returns appended.Location.
func (p place) location(ctx context.Context) string {
	writer := p.table().DataWriter
	if writer == nil {
		return ""
	}
	within := writer.Writes(ctx).Within
	if len(within) == 0 {
		return ""
	}
	return change.Digest(within[len(within)-1])
}

// appended says what a run adds to a target. It is a stored format.
type appended struct {
	Target   uint64 `json:"target"`             // the same for runs with the same target and the same sinks
	Location string `json:"location,omitempty"` // a digest of the target that is the same in all jobs, or ""

	// Before and After are the sizes of the target, or unknownSize. After is valid if there is a Sketch.
	Before  int64 `json:"before"`
	After   int64 `json:"after"`
	InFiles bool  `json:"in_files,omitempty"` // see plugin.Appending.CountsFiles
	Carried bool  `json:"carried,omitempty"`  // Before was not counted: it is After of the last run

	Earlier []rerun            `json:"earlier,omitempty"` // the runs to compare with, until the end of this one
	Sketch  *checkpoint.Sketch `json:"sketch,omitempty"`  // from then on
}

// sharesTarget reports whether two runs have appended to the same target.
func (a *appended) sharesTarget(other *appended) bool {
	return a.Target == other.Target || (a.Location != "" && a.Location == other.Location)
}

// load returns nil if a run has not watched the table.
func (p place) load(ctx context.Context, jobs *state.Jobs, jobID string) (found *appended, _ error) {
	text, err := jobs.Notes(jobID).Get(ctx, p.key())
	if err != nil || text == "" {
		return nil, err
	}
	err = json.Unmarshal([]byte(text), &found)
	return found, err
}

// loadOf is load for an earlier run.
func (p place) loadOf(ctx context.Context, jobs *state.Jobs, run rerun) (*appended, error) {
	if run.At != nil {
		p.at = plan.Target{Sink: run.At.Sink, Table: run.At.Table}
	}
	return p.load(ctx, jobs, run.Job)
}

func (p place) store(ctx context.Context, jobs *state.Jobs, jobID string, a appended) error {
	text, err := json.Marshal(a)
	if err != nil {
		return err
	}
	return jobs.Notes(jobID).Set(ctx, p.key(), string(text))
}

// sizeOf returns unknownSize if a target cannot be counted.
func sizeOf(ctx context.Context, found plugin.Appending, task plugin.Task, limit int64) int64 {
	if found.Count == nil {
		return unknownSize
	}
	size, err := found.Count(ctx, task, limit)
	if err != nil {
		return unknownSize
	}
	return size
}

// measure sets Before for a target that has rows. last is the newest run with a sketch, or nil.
func (a *appended) measure(ctx context.Context, found plugin.Appending, task plugin.Task, last *appended) {
	isLarge := last != nil && (last.After == unknownSize || last.After >= laterCount)
	limit := int64(firstCount)
	if isLarge {
		limit = laterCount
	}
	a.Before = sizeOf(ctx, found, task, limit)
	if a.Before != limit {
		return
	}
	a.Before = unknownSize
	if isLarge {
		a.Before = last.After
		a.Carried = true
	}
}

// areKept reports whether the target is known to have no fewer rows than at Before. It may have written rows of this run.
func (a *appended) areKept(ctx context.Context, found plugin.Appending, task plugin.Task, written int64) bool {
	if a.Before == unknownSize {
		return false
	}
	if !a.Carried {
		return sizeOf(ctx, found, task, a.Before) >= a.Before
	}
	size := sizeOf(ctx, found, task, a.Before+written)
	return size == a.Before || size >= a.Before+written
}

// lookBack sets Before and Earlier for a target that has rows. It leaves out the runs before the target was last empty, and marks
// those since which it has shrunk.
func (h *Reruns) lookBack(ctx context.Context, at place, found plugin.Appending, task plugin.Task, own *appended) error {
	var records []*appended // nil for a run without a sketch
	var last *appended
	for _, run := range h.since(at) {
		before, err := at.loadOf(ctx, h.guard.Jobs, run)
		if err != nil {
			return err
		}
		if before != nil && (!own.sharesTarget(before) || before.Sketch == nil) {
			before = nil
		}
		if before == nil && !run.SameSource {
			continue
		}
		if last == nil {
			last = before
		}
		records = append(records, before)
		own.Earlier = append(own.Earlier, run)
		if before != nil && before.Before == 0 {
			break
		}
	}
	own.measure(ctx, found, task, last)
	size := own.Before
	var hasShrunk, isUnknown bool
	for i, before := range records {
		if before != nil {
			isUnknown = isUnknown || size == unknownSize || before.After == unknownSize
			hasShrunk = hasShrunk || (size != unknownSize && size < before.After)
			size = before.Before
		}
		own.Earlier[i].hasShrunk = hasShrunk
		own.Earlier[i].MayBeGone = hasShrunk || isUnknown
	}
	if isFirstRun := at.pipeline.Source.Source.Traits().OnlyNew; isFirstRun {
		own.Earlier = own.Earlier[slices.IndexFunc(records, own.beginsLike)+1:]
	}
	return nil
}

// beginsLike reports whether the target is back at its size before an earlier run, as after a restore. earlier may be nil.
func (a *appended) beginsLike(earlier *appended) bool {
	areCounted := earlier != nil && !earlier.Carried && !a.Carried && a.Before != unknownSize
	return areCounted && earlier.Before == a.Before
}
