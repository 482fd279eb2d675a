package cutover

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/foundation/secret"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/feed"
	"seikan/engine/record"
	"seikan/engine/runtime/fault"
	"seikan/engine/runtime/reporting"
)

// Verifier compares the rows of a job's targets with those of its sources.
type Verifier func(ctx context.Context, jobID string, p *plan.Plan, scope Scope) ([]VerifiedTarget, error)

// Scope narrows a comparison. The zero value compares all tables of a job that has caught up, at full speed.
type Scope struct {
	Table         string // of the source; "" for all
	RowsPerSecond int
	// CatchUp is set while the job follows changes. It returns when the job has written those that preceded the call.
	CatchUp func(context.Context) error
}

// VerifiedTarget is the result of comparing all rows of a target with its source.
type VerifiedTarget struct {
	Target                  string   // such as "table orders"
	Tables                  []string // of the source
	Missing, Changed, Extra int64
	More                    bool  // there may be more differences
	Unreadable              error // why the target was not compared; it has no Tables then
}

// countTimeout limits how long a cutover counts the rows of its targets.
const countTimeout = 12 * time.Hour

// tolerance says how a target may differ from its source without stopping a cutover.
type tolerance struct {
	keepsOthers bool  // the job does not delete the rows that only the target has
	rejected    int64 // rows that the job has rejected, and that the user may have discarded
}

// excess returns how many of the differing rows are not tolerated.
func (t tolerance) excess(missing, changed, extra int64) int64 {
	if t.keepsOthers {
		extra = 0
	}
	return max(0, missing+changed+extra-t.rejected)
}

// countedPair is a target table with its only table of the source.
type countedPair struct {
	at       plan.Target
	source   string
	filtered bool
	want     int64 // rows of the source that reach the target
}

// rowCheck compares the rows of a pipeline for its cutover.
type rowCheck struct {
	*Attempt
	counters map[string]int64
	states   map[string]plugin.TableStatus
	results  map[plan.Target]reporting.ComparedTable
	problems []state.CutoverProblem
	counted  map[string]bool // tables of the source whose targets have a row for each of theirs
}

// checkRows compares the numbers of rows and, with Verify, the rows themselves. A write to the source explains any difference,
// and is reported instead.
func (a *Attempt) checkRows(ctx context.Context) ([]state.CutoverProblem, error) {
	c := a.newRowCheck()
	err := c.count(ctx)
	if err == nil && len(c.problems) == 0 && a.progress.Verify {
		err = c.verifyAsRequested(ctx)
	}
	if written, err := a.checkWrites(ctx); err != nil || len(written) > 0 {
		return written, err
	}
	if err == nil && len(c.problems) == 0 {
		a.account.SetCompared(c.results)
	}
	return c.problems, err
}

// verifyAsRequested compares all rows. Unless the user has asked for that, the counts suffice for targets that cannot be read.
func (c *rowCheck) verifyAsRequested(ctx context.Context) error {
	progress := &c.progress
	if progress.ByDefault && len(c.counted) == 0 {
		progress.Verify = false
		return nil
	}
	err := c.verify(ctx, progress.ByDefault)
	switch {
	case err == nil:
		return nil
	case progress.ByDefault && retry.IsPermanent(err):
		progress.Verify = false
		progress.Note = "not all values were compared: " + fault.Truncate(secret.Conceal(advice.Of(err).WithoutRows().Error()), fault.LongestReason)
		return nil
	}
	return fmt.Errorf("%w; with --verify=false, the cutover only counts them", err)
}

func (a *Attempt) newRowCheck() *rowCheck {
	c := &rowCheck{Attempt: a, states: map[string]plugin.TableStatus{}, results: map[plan.Target]reporting.ComparedTable{}}
	c.counters = a.account.Counters()
	c.counted = map[string]bool{}
	for _, t := range a.coordinator.TableStates() {
		c.states[t.Table] = t
	}
	return c
}

func (a *Attempt) doubtsRows() bool {
	for _, s := range a.coordinator.Sinks() {
		for _, g := range s.Groups() {
			if sink := g.Completer; sink != nil && sink.DoubtsRows() {
				return true
			}
		}
	}
	return false
}

// checkDoubtedRows compares all rows if a target may have changed some by itself, which their number does not show.
func (a *Attempt) checkDoubtedRows(ctx context.Context) ([]state.CutoverProblem, error) {
	if (a.progress.Verify && !a.progress.ByDefault) || !a.doubtsRows() {
		return nil, nil
	}
	const doubt = "a foreign key that only the target has may have changed rows"
	a.cfg.Log.Info(doubt + ", so all rows are compared")
	c := a.newRowCheck()
	if err := c.verify(ctx, false); err != nil {
		return nil, advice.Errorf("%s; drop the key, and resync its table: %w", doubt, err)
	}
	if written, err := a.checkWrites(ctx); err != nil || len(written) > 0 {
		return written, err
	}
	for i, p := range c.problems { // the key would refuse the rows of the resync
		remedy := advice.New("drop the foreign keys that only the target has; then %s", p.RemedyParts.In(p.Remedy))
		c.problems[i] = p.Explained(p.ReasonParts.In(p.Reason), remedy)
	}
	return c.problems, nil
}

func (c *rowCheck) toleranceOf(table string) tolerance {
	cfg := c.cfg
	leftover := c.states[table].Leftover
	mirrors := cfg.Plan.Env.Mirror && len(cfg.Pipeline.Prunes(table)) > 0 && (leftover == "" || leftover == feed.LostRows)
	return tolerance{keepsOthers: !mirrors, rejected: c.rejectedRows(table)}
}

// rejectedRows adds up the rejected rows of a table of the source, under each name that its rows have.
func (c *rowCheck) rejectedRows(table string) int64 {
	p := c.cfg.Pipeline
	rows := c.counters["DirtyCount#"+table]
	for _, at := range p.Targets(table) {
		if name := p.Sinks[at.Sink].Tables[at.Table].Table; name != table {
			rows += c.counters["DirtyCount#"+name]
		}
	}
	return rows
}

func (c *rowCheck) differs(table string, rows int64, reason error) {
	status := c.states[table]
	status.Table = table
	problem := state.CutoverProblem{Code: state.RowsDiffer, Table: table, Count: rows}
	c.problems = append(c.problems, problem.Explained(reason, resyncRemedy(c.cfg.Task.JobID, status)))
}

func (c *rowCheck) skip(at plan.Target, why string) {
	c.results[at] = reporting.ComparedTable{Comparison: report.NotCompared, Note: why}
	c.progress.NotCompared++
}

// count compares the number of rows in each target that allows it.
func (c *rowCheck) count(ctx context.Context) error {
	progress := &c.progress
	progress.Tables = 0
	progress.Rows = 0
	progress.NotCompared = 0
	pairs := c.countablePairs()
	var counts map[plan.Target]plugin.TargetCount
	both, inner := errgroup.WithContext(ctx)
	both.Go(func() error { return fault.CatchPanic(c.cfg.Log, func() error { return c.countSources(inner, pairs) }) })
	both.Go(func() error {
		wanted := map[plan.Target]bool{}
		for _, pair := range pairs {
			wanted[pair.at] = true
		}
		counts = reporting.CountTables(inner, c.coordinator.Task(""), c.cfg.Pipeline, wanted, 0, countTimeout)
		return nil
	})
	sourceErr := both.Wait()
	for _, pair := range pairs {
		got := counts[pair.at]
		var why plugin.Uncountable
		switch {
		case errors.As(sourceErr, &why), errors.As(got.Err, &why):
			c.skip(pair.at, string(why))
		case sourceErr != nil:
			return fmt.Errorf("count the rows of the source: %w", sourceErr)
		case got.Err != nil:
			return fmt.Errorf("count the rows of the target of %s: %w", pair.source, got.Err)
		default:
			c.judge(pair, got.Rows)
		}
	}
	return nil
}

// judge takes the number of rows that a target has.
func (c *rowCheck) judge(pair *countedPair, got int64) {
	at := pair.at
	c.counted[pair.source] = true
	if rows := c.toleranceOf(pair.source).excess(max(0, pair.want-got), 0, max(0, got-pair.want)); rows > 0 {
		reason := advice.Errorf("the numbers of rows differ: %d in the source, %d in the target", pair.want, got)
		c.differs(pair.source, rows, reason)
		return
	}
	result := reporting.ComparedTable{Comparison: report.CountsMatch, InTarget: &got}
	if got != pair.want {
		result.Comparison = report.NotCompared
		result.Note = "the numbers of rows differ only by rejected rows, or by rows that the job does not delete"
	}
	if got > pair.want && c.toleranceOf(pair.source).keepsOthers && c.states[pair.source].Leftover == "" { // a leftover is reported already
		c.account.Unenforced.Report(c.cfg.Log, report.Difference{
			Code:   report.RowsExtra,
			Table:  pair.source,
			Count:  got - pair.want,
			Cause:  "the target has rows that the source lacks, such as an installer's, and the job does not delete them",
			Remedy: "delete these rows if the application must not see them; seikan verify lists them",
		})
	}
	c.results[at] = result
	c.progress.Tables++
	c.progress.Rows += pair.want
}

// countablePairs returns the targets that have one row for each row that reaches them, and skips the others.
func (c *rowCheck) countablePairs() (pairs []*countedPair) {
	p := c.cfg.Pipeline
	for i, s := range p.Sinks {
		for k, table := range s.Tables {
			at := plan.Target{Sink: i, Table: k}
			if table.CountedSink == nil {
				c.skip(at, "the rows of the target cannot be counted")
				continue
			}
			if !keepsRowsApart(table) {
				c.skip(at, "several rows of the source may have the same key in the target")
				continue
			}
			pairs = append(pairs, &countedPair{
				at:       at,
				source:   table.Derivation.Source.Table(),
				filtered: table.Derivation.Filtered,
			})
		}
	}
	return pairs
}

// keepsRowsApart reports whether a target gets the rows of one table, and no row replaces another. A key that is converted or
// hashed still tells the rows apart.
func keepsRowsApart(t plan.SinkTable) bool {
	keyed := t.KeyedSink
	switch {
	case t.Derivation == nil:
		return false
	case !t.KeyOrigin.MayRepeat():
		return true
	case t.KeyOrigin == plugin.MergedKey || keyed == nil || t.Derivation.Source.PrimaryKey == nil:
		return false
	}
	return !slices.ContainsFunc(t.Derivation.Source.PrimaryKey.Columns, func(name string) bool {
		column := t.Derivation.Of(name)
		at := t.Schema.Index(column.Name)
		return column.Values == plugin.Replaced || at < 0 || !slices.Contains(keyed.Key(), at)
	})
}

// countSources sets countedPair.want. It reads the source only if the server cannot count, or does not know the filters.
func (c *rowCheck) countSources(ctx context.Context, pairs []*countedPair) error {
	if len(pairs) == 0 {
		return nil
	}
	const unreadable = plugin.Uncountable("the tables of the source cannot be read separately from their changes")
	captured := c.cfg.Pipeline.Source.SnapshotSource
	if captured == nil {
		return unreadable
	}
	source, err := captured.Snapshot(ctx)
	if err != nil {
		return errors.Join(unreadable, err)
	}
	counter := plugin.ResolveSource(source).TableCounter
	if counter == nil || slices.ContainsFunc(pairs, func(p *countedPair) bool { return p.filtered }) {
		return c.countByReading(ctx, source, pairs)
	}
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(reporting.CountsAtOnce)
	for _, pair := range pairs {
		group.Go(func() (err error) {
			pair.want, err = counter.CountTable(ctx, pair.source)
			return err
		})
	}
	return group.Wait()
}

func (c *rowCheck) countByReading(ctx context.Context, source plugin.Source, pairs []*countedPair) error {
	type stream struct {
		sink  *plan.SinkNode
		table string // "" for the only one
	}
	streamOf := func(sink *plan.SinkNode, table string) stream {
		if len(sink.Tables) == 1 {
			return stream{sink: sink}
		}
		return stream{sink, table}
	}
	rows := map[stream]int64{}
	err := c.coordinator.Scan(ctx, source, func(sink *plan.SinkNode, b *record.Batch) error {
		rows[streamOf(sink, b.Schema.Table())] += int64(b.Rows())
		return nil
	})
	for _, pair := range pairs {
		sink := c.cfg.Pipeline.Sinks[pair.at.Sink]
		pair.want = rows[streamOf(sink, sink.Tables[pair.at.Table].Table)]
	}
	return err
}

// verify compares all rows by key and value. onlyCounted disregards the tables whose targets need not equal them, such as a history.
func (c *rowCheck) verify(ctx context.Context, onlyCounted bool) error {
	cfg := c.cfg
	targets, err := cfg.Verify(ctx, cfg.Task.JobID, cfg.Plan, Scope{})
	if err != nil {
		return fmt.Errorf("compare the rows: %w", err)
	}
	var unreadable error
	for _, t := range targets {
		unreadable = cmp.Or(unreadable, t.Unreadable)
		for _, table := range t.Tables {
			if onlyCounted && !c.counted[table] {
				continue
			}
			allowed := c.toleranceOf(table)
			rows := allowed.excess(t.Missing, t.Changed, t.Extra)
			switch {
			case rows > 0:
				reason := advice.Errorf("rows differ: missing %d, changed %d, extra %d", t.Missing, t.Changed, t.Extra)
				c.differs(table, rows, reason)
			case t.More:
				c.differs(table, 0, advice.New("not all rows could be compared"))
			}
		}
	}
	if unreadable != nil {
		return fmt.Errorf("compare the rows: %w", unreadable)
	}
	return nil
}
