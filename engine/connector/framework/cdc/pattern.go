package cdc

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/clock"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Catalog finds the tables of a job in its database.
type Catalog struct {
	// List returns the tables that the options name, or that match now.
	List func(ctx context.Context) ([]CapturedTable, error)
	// Inspect returns a permanent error if one of the tables cannot be followed.
	Inspect func(ctx context.Context, tables []*record.Schema) error
}

// Pattern finds the tables of a job with table-pattern. They come and go while the job runs: the log is then read up to its present end, and the
// job is planned again, as if it was restored.
type Pattern struct {
	list    func(ctx context.Context) ([]CapturedTable, error)
	inspect func(ctx context.Context, tables []CapturedTable) error // see Catalog.Inspect
	every   time.Duration
	listed  bool             // the job has table-names instead, some of which are missing
	leftOut map[string]error // why the plan lacks a matching table, by name
	warned  sync.Map         // names of the left-out tables that were logged
	log     *slog.Logger     // for the rules that the targets lack; nil until the job has started
}

// NewPattern returns the pattern of a database that can follow all tables that it lists. With an interval of 0, a running job does not look for others.
func NewPattern(list func(ctx context.Context) ([]CapturedTable, error), every time.Duration) *Pattern {
	return &Pattern{list: list, every: every, inspect: func(context.Context, []CapturedTable) error { return nil }}
}

// OpenCapture returns a Capture for some tables. excluded reports whether the job leaves a column out, and may be nil.
type OpenCapture func(ctx context.Context, tables []CapturedTable, excluded func(table *record.Schema, column string) bool) (Capture, error)

// NewCapture returns the Capture for the tables of a job, and the job's Pattern if it has one. A running job does not
// fail because of a new matching table that cannot be followed, such as one without a key: the table is left out.
// The spec of opts must include Options.
// missing reports whether an error of open says that a table does not exist.
func NewCapture(ctx context.Context, job plugin.Job, opts *option.Values, c Catalog, missing func(error) bool, open OpenCapture) (Capture, *Pattern, error) {
	if err := checkUnsupported(job, opts); err != nil {
		return nil, nil, err
	}
	origins := new(knownOrigins)
	excluded, err := excludedColumns(opts, origins)
	if err == nil && excluded != nil {
		err = origins.load(ctx, job)
	}
	if err != nil {
		return nil, nil, err
	}
	finder := NewPattern(c.List, time.Duration(opts.Int("table-discovery.interval-millis"))*time.Millisecond)
	finder.inspect = func(ctx context.Context, tables []CapturedTable) error {
		capture, err := open(ctx, tables, excluded)
		if err != nil {
			return err
		}
		return c.Inspect(ctx, capture.Tables())
	}
	var p *Pattern
	if opts.String("table-pattern") != "" {
		p = finder
	}
	if p != nil && job.Started {
		p.log = job.Log
	}
	var saved progress
	if p != nil && !job.Started {
		if saved, err = savedProgress(ctx, job); err != nil {
			return nil, nil, err
		}
	}
	isRestored := saved.Tables != nil
	var capture Capture
	var tables []CapturedTable
	listed := false
	policy := retry.Policy{First: listPause, Max: listPause, Attempts: listAttempts}
	err = policy.While(ctx, func() (vanished bool, err error) {
		tables, err = c.List(ctx)
		if err == nil && p != nil && (job.Started || isRestored) {
			tables, err = p.leaveOut(ctx, tables)
		}
		listed = err == nil
		if !listed {
			return false, err
		}
		if capture, err = open(ctx, tables, excluded); err != nil {
			return missing(err) && (p != nil || job.Started), err
		}
		checkExcluded(opts, capture)
		if err := origins.pass(ctx, job, capture); err != nil {
			return false, err
		}
		return p.missesTable(missing), nil
	})
	if !listed {
		return nil, nil, err
	}
	if err == nil && isRestored {
		err = p.reviewLeftOut(job, &saved)
	}
	if err == nil && !job.Started {
		return capture, p, checkMessageKeys(opts, capture.Tables())
	}
	if p != nil || !missing(err) || job.Saved == nil {
		return capture, p, err
	}
	openSome := func(some []CapturedTable) (Capture, error) { return open(ctx, some, excluded) }
	capture, err = finder.withoutDropped(ctx, job, tables, missing, openSome)
	return capture, finder, err
}

// withoutDropped opens the tables that a job lists, apart from the missing ones that its checkpoint knows: a job that had not
// been stopped would go on without these, too. p then waits for them to return.
func (p *Pattern) withoutDropped(
	ctx context.Context, job plugin.Job, tables []CapturedTable,
	missing func(error) bool, open func([]CapturedTable) (Capture, error),
) (Capture, error) {
	saved, err := savedProgress(ctx, job)
	if err != nil {
		return nil, err
	}
	probe := &Pattern{inspect: func(_ context.Context, some []CapturedTable) error {
		_, err := open(some)
		return err
	}}
	leftOut := map[string]error{}
	if tables, err = probe.usable(ctx, tables, leftOut); err != nil {
		return nil, err
	}
	p.listed = true
	for _, name := range slices.Sorted(maps.Keys(leftOut)) {
		if !missing(leftOut[name]) || !saved.knows(name) || len(tables) == 0 {
			return nil, fmt.Errorf("table-names: %w", leftOut[name])
		}
		p.warned.Store(name, true)
		job.Report(Abandoned(name))
	}
	return open(tables)
}

// Matches reports whether a source is a result of NewSource whose tables are those that match a pattern.
func Matches(s plugin.Source) bool {
	own, ok := s.(*source)
	return ok && own.pattern != nil && !own.pattern.listed
}

// knows reports whether the job has or has had a table.
func (p *progress) knows(table string) bool {
	hasState := p.States[table] != tableState{}
	return hasState || indexOf(p.Tables, table) >= 0 || slices.Contains(p.Removed, table)
}

// A table may vanish after it was listed, or be missing for a moment while a migration replaces it. The tables are then listed again.
const (
	listAttempts = 20
	listPause    = 100 * time.Millisecond
)

// leaveOut returns the tables that a running job can follow. It fails if all tables are left out.
func (p *Pattern) leaveOut(ctx context.Context, tables []CapturedTable) ([]CapturedTable, error) {
	p.leftOut = map[string]error{}
	tables, err := p.usable(ctx, tables, p.leftOut)
	if err == nil && len(tables) == 0 && len(p.leftOut) > 0 {
		err = p.leftOut[slices.Min(slices.Collect(maps.Keys(p.leftOut)))]
	}
	return tables, err
}

// reviewLeftOut reports the tables that a restored job leaves out, as it did or would have done while it ran. It refuses the restore if
// the job has been following one of them.
func (p *Pattern) reviewLeftOut(job plugin.Job, saved *progress) error {
	for _, name := range slices.Sorted(maps.Keys(p.leftOut)) {
		if indexOf(saved.Tables, name) >= 0 && saved.States[name].Failure == "" {
			return p.leftOut[name]
		}
		job.Report(leftOutTable(name, p.leftOut[name]))
	}
	return nil
}

// leftOutTable returns the difference for a matching table that is left out.
func leftOutTable(table string, why error) report.Difference {
	return report.Difference{
		Code:    report.InputSkipped,
		Table:   table,
		Cause:   "a table matches table-pattern, but is not copied",
		Remedy:  "correct the table as the job's log says, or name it in table-exclude-pattern",
		Example: why.Error(),
	}
}

// missesTable reports whether a table was left out because it was not found. p may be nil.
func (p *Pattern) missesTable(missing func(error) bool) bool {
	return p != nil && slices.ContainsFunc(slices.Collect(maps.Values(p.leftOut)), missing)
}

// usable returns the tables that can be followed, and records in leftOut why the others cannot. It finds those by
// bisection, so that the usual case needs one inspection.
func (p *Pattern) usable(ctx context.Context, tables []CapturedTable, leftOut map[string]error) ([]CapturedTable, error) {
	if len(tables) == 0 {
		return nil, nil
	}
	err := p.inspect(ctx, tables)
	switch {
	case !retry.IsPermanent(err):
		return tables, err
	case len(tables) == 1:
		leftOut[tables[0].Path.String()] = err
		return nil, nil
	}
	first, err := p.usable(ctx, tables[:len(tables)/2], leftOut)
	if err != nil {
		return nil, err
	}
	second, err := p.usable(ctx, tables[len(tables)/2:], leftOut)
	return slices.Concat(first, second), err
}

// checkNotLeftOut fails the job if the new plan has left out a table that is already being copied. Otherwise its copy would silently go stale.
func (p *Pattern) checkNotLeftOut(table string) error {
	if p == nil || p.leftOut[table] == nil {
		return nil
	}
	return retry.Permanent(advice.Errorf("table %s can no longer be followed: %w", advice.Table(table), p.leftOut[table]))
}

// changes returns the tables that match now and are not among known, and those among known that are gone.
func (p *Pattern) changes(ctx context.Context, known []string, to report.Reporter) (added, gone []string, err error) {
	tables, err := p.list(ctx)
	if err != nil {
		return nil, nil, err
	}
	missing := map[string]bool{}
	for _, name := range known {
		missing[name] = true
	}
	tables = slices.DeleteFunc(tables, func(t CapturedTable) bool {
		old := missing[t.Path.String()]
		delete(missing, t.Path.String())
		return old
	})
	leftOut := map[string]error{}
	if tables, err = p.usable(ctx, tables, leftOut); err != nil {
		return nil, nil, err
	}
	for name, why := range leftOut {
		if _, before := p.warned.LoadOrStore(name, true); !before {
			to(leftOutTable(name, why))
		}
	}
	for _, t := range tables {
		added = append(added, t.Path.String())
	}
	return added, slices.Sorted(maps.Keys(missing)), nil
}

// watch ends the section once other tables match the pattern.
func (f *follower) watch(ctx context.Context) {
	s, log := f.reader.source, f.reader.task.Log
	if log == nil {
		log = slog.New(slog.DiscardHandler)
	}
	var known []string
	for _, t := range s.capture.Tables() {
		known = append(known, t.Table())
	}
	for clock.Sleep(ctx, s.pattern.every) == nil {
		added, gone, err := s.pattern.changes(ctx, known, f.reader.task.Report)
		if err == nil && len(added)+len(gone) > 0 {
			err = f.regroupAtEnd(ctx)
			if err == nil {
				log.Info("other tables match table-pattern; the job continues with them", "new", added, "gone", gone)
				return
			}
		}
		if err != nil && ctx.Err() == nil {
			log.Warn("cannot look for new tables; retrying", "error", err)
		}
	}
}
