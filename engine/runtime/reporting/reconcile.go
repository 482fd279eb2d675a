package reporting

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"seikan/engine/foundation/notekey"
	"seikan/engine/foundation/report"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/runtime/checkpoint"
	"seikan/engine/runtime/fault"
)

// At the end of a batch run, each target is compared with the rows that were written to it:
//
//  1. reconcile_start.go notes which targets are empty after the save modes.
//  2. For the others, reconcile_keys.go looks for keys that repeat, in the sets of reconcile_keyset.go.
//  3. reconcile_count.go counts the targets that were empty.
//  4. This file collects that evidence, from which reconcile_decide.go draws the conclusion.
//
// Nothing here fails a job. What cannot be found out becomes a note in the report.

// CountTimeout limits how long a pipeline that has written all rows waits for its targets to be counted.
const CountTimeout = 15 * time.Minute

// compared is the result of comparing the targets of a pipeline.
type compared struct {
	tables      map[plan.Target]ComparedTable
	differences []report.Difference
}

// ComparedTable is the part of a report.Table that the comparison decides.
type ComparedTable struct {
	Comparison report.Comparison
	Note       string
	Replaced   int64
	InTarget   *int64
}

// SetCompared puts the results of a comparison with the source into the report, in place of those of CompareTargets.
func (a *Account) SetCompared(tables map[plan.Target]ComparedTable) {
	a.compared.Store(&compared{tables: tables})
}

// CompareTargets compares the targets of a pipeline whose rows are all committed, for its report.
func (a *Account) CompareTargets(ctx context.Context) {
	c := a.newComparison(ctx)
	c.addOtherPipelines(ctx)
	for t, count := range countTargets(ctx, c.task, c.countable(), 0, CountTimeout) {
		c.evidence[t].rows = count.Rows
		if count.Err != nil {
			c.evidence[t].notCounted = whyNotCounted(count.Err)
		}
	}
	c.conclude()
}

// Approve fails a strict job before its last checkpoint publishes rows that are known to have replaced each other, or to
// be missing. (checkpoint.Coordinator.Approve)
func (a *Account) Approve(ctx context.Context, m *checkpoint.Manifest) error {
	if !a.cfg.Plan.Env.Strict || m.Kind != record.CompletedPoint || len(m.Commits) == 0 {
		return nil
	}
	// Counting must not make the checkpoint expire. A table that takes longer is counted after the commit.
	counting, cancel := context.WithTimeout(ctx, cmp.Or(a.cfg.Timeout/2, CountTimeout))
	defer cancel()
	c := a.newComparison(counting)
	for _, t := range c.countable() {
		c.countStaged(counting, t)
	}
	differs := func(t *comparedTarget) bool { return decide(*c.evidence[t]).difference.Code != "" }
	if !slices.ContainsFunc(c.targets, differs) {
		return nil
	}
	c.conclude()
	return a.CheckStrict(ctx)
}

// describeComparison says how the rows of a target were compared with those written.
func (a *Account) describeComparison(at plan.Target, t *report.Table, excluded string) {
	t.Comparison = report.NotCompared
	unfinished := "the run has not read its source to the end"
	if a.LiveCounters == nil {
		unfinished += ", and rows are counted only up to its last checkpoint"
	}
	t.Note = cmp.Or(excluded, unfinished)
	if table, ok := a.compared.Load().tables[at]; ok {
		t.Comparison = table.Comparison
		t.Note = table.Note
		t.Replaced = table.Replaced
		t.InTarget = table.InTarget
	}
}

// comparison collects the evidence about the targets of a pipeline.
type comparison struct {
	account  *Account
	task     plugin.Task
	targets  []*comparedTarget
	evidence map[*comparedTarget]*evidence
}

// newComparison starts from what the subtasks have counted and what is known about the start of the run.
func (a *Account) newComparison(ctx context.Context) *comparison {
	p := a.cfg.Pipeline
	c := &comparison{account: a, task: a.coordinator.Task(""), targets: targetsOf(p), evidence: map[*comparedTarget]*evidence{}}
	if len(c.targets) == 0 {
		return c
	}
	starts := LoadStarts(ctx, c.task)
	counters, counts := a.totals()
	traits := p.Source.Source.Traits()
	rereads := a.cfg.Manifest.Checkpoint > 0 && (traits.Rereads || !traits.Replayable)
	for _, t := range c.targets {
		e := evidenceOf(t, starts[t.ID])
		e.Rereads = rereads
		e.apart = len(t.Pipelines) > 1 && a.cfg.Clustered
		for _, at := range t.tables {
			step := plan.Step{Vertex: p.SinkVertex(at.Sink), Table: t.table(at).Table}
			e.Written += countRows(p, []plan.Step{step}, counters, counts).Written
			if counts[CountKey(lateStart, step)] > 0 {
				e.incomplete = true
				e.notCounted = cmp.Or(e.notCounted, "it is not known how many rows were written")
			}
			for name, n := range e.counts() {
				*n += counts[CountKey(name, step)]
			}
		}
		c.evidence[t] = &e
	}
	return c
}

// evidenceOf returns what the plan and the start of the run say about a target.
func evidenceOf(t *comparedTarget, start TargetStart) evidence {
	e := evidence{
		name:     t.Name,
		distinct: t.Distinct,
		integers: true,
		shared:   t.Tables > 1,
		namesake: t.Namesake,
	}
	for _, at := range t.tables {
		table := t.table(at)
		e.keyed = e.keyed || len(table.ReplacingKey) > 0
		e.watched = e.watched || (MayRepeatKeys(table) && !start.Empty)
		for _, column := range table.ReplacingKey {
			e.integers = e.integers && table.Schema.Columns[column].Type.Kind.Integer()
		}
	}
	if t.sink().CountedSink == nil {
		e.notCounted = "the sink cannot count its target"
	} else if !start.Empty {
		e.notCounted = cmp.Or(start.NotCounted, "it is not known whether the target was empty before the run")
	}
	return e
}

// countable returns the targets whose count says something.
func (c *comparison) countable() (targets []*comparedTarget) {
	for _, t := range c.targets {
		if e := c.evidence[t]; e.notCounted == "" && e.Changes == 0 {
			targets = append(targets, t)
		}
	}
	return targets
}

// countStaged counts the rows that are to replace those of a target, if the sink can do that.
func (c *comparison) countStaged(ctx context.Context, t *comparedTarget) {
	e := c.evidence[t]
	e.notCounted = "the run has failed before it published its rows"
	staged := t.sink().StagedCounter
	if staged == nil || len(t.Pipelines) > 1 {
		return
	}
	err := fault.CatchPanic(c.task.Log, func() (err error) {
		e.rows, err = staged.CountStaged(ctx, c.account.coordinator.Task(t.node().Action))
		return err
	})
	if err == nil { // otherwise the target is counted after the commit
		e.notCounted = ""
	}
}

// addOtherPipelines leaves each target that pipelines share to the one that finishes last, and gives that one the
// tallies of the others.
func (c *comparison) addOtherPipelines(ctx context.Context) {
	own := map[string]tally{}
	var shared []*comparedTarget
	for _, t := range c.targets {
		if len(t.Pipelines) > 1 && c.evidence[t].notCounted == "" {
			own[t.ID] = c.evidence[t].tally
			shared = append(shared, t)
		}
	}
	if len(shared) == 0 {
		return
	}
	stored := storeNote(ctx, c.task, notekey.Tallies(c.task.Pipeline, c.task.RunID), own)
	tallies := map[int]map[string]tally{}
	for _, t := range shared {
		others, last, err := c.otherTallies(ctx, t, tallies)
		switch err = cmp.Or(stored, err); {
		case err != nil:
			c.evidence[t].notCounted = whyNotCounted(err)
		case !last:
			c.evidence[t].notCounted = "several pipelines write to the target, and the one that finishes last counts it"
		default:
			c.evidence[t].add(others)
		}
	}
}

// otherTallies returns the sum of the other pipelines that write to a target, and whether this one is the last. tallies
// has the notes that were read before.
func (c *comparison) otherTallies(
	ctx context.Context, t *comparedTarget, tallies map[int]map[string]tally,
) (sum tally, last bool, err error) {
	for _, pipeline := range t.Pipelines {
		if pipeline == c.task.Pipeline {
			continue
		}
		other, read := tallies[pipeline]
		if !read {
			if _, err := loadNote(ctx, c.task, notekey.Tallies(pipeline, c.task.RunID), &other); err != nil {
				return sum, false, err
			}
			tallies[pipeline] = other
		}
		written, finished := other[t.ID]
		if !finished {
			return sum, false, nil
		}
		sum.add(written)
	}
	// Pipelines that finish at the same time all get here.
	key := notekey.CountingPipeline(t.Pipelines, c.task.RunID)
	last, err = c.account.cfg.Claim(ctx, key, fmt.Sprint(c.task.Pipeline))
	return sum, last, err
}

// conclude puts the verdicts into the report. The first table of a shared target gets its difference and replaced rows.
func (c *comparison) conclude() {
	out := &compared{tables: map[plan.Target]ComparedTable{}}
	for _, t := range c.targets {
		e := c.evidence[t]
		v := decide(*e)
		table := ComparedTable{Comparison: v.comparison, Note: v.note, Replaced: v.replaced}
		if e.notCounted == "" && e.Changes == 0 {
			table.InTarget = &e.rows
		}
		if e.shared && table.Comparison != report.NotCompared {
			covers := fmt.Sprintf("the comparison covers all %d tables that share the target", t.Tables)
			table.Note = strings.TrimPrefix(table.Note+"; "+covers, "; ")
		}
		if d := v.difference; d.Code != "" {
			d.Table = t.table(t.tables[0]).Table
			d.Log(c.task.Log)
			out.differences = append(out.differences, d)
		}
		for _, at := range t.tables {
			out.tables[at] = table
			table.Replaced = 0
		}
	}
	c.account.compared.Store(out)
}

// OnlyWritten returns a function that reports whether the target of a table's route is proven to have no other rows than this run
// has written. All rows must be committed.
func (a *Account) OnlyWritten(ctx context.Context) func(table string, route int) bool {
	c := sync.OnceValue(func() *comparison { return a.newComparison(ctx) })
	return func(table string, route int) bool { return a.hasOnlyWritten(ctx, c(), table, route) }
}

func (a *Account) hasOnlyWritten(ctx context.Context, c *comparison, table string, route int) bool {
	at := a.cfg.Pipeline.Targets(table)[route]
	i := slices.IndexFunc(c.targets, func(t *comparedTarget) bool { return slices.Contains(t.tables, at) })
	if i < 0 {
		return false
	}
	t := c.targets[i]
	e := c.evidence[t]
	v := decideByKeys(*e)
	counted := t.sink().CountedSink
	isExact := v.comparison == report.KeysChecked && e.Changes == 0 && !e.Rereads && !e.incomplete && !e.shared
	if counted == nil || !isExact {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, CountTimeout)
	defer cancel()
	rows, err := counted.CountTarget(ctx, a.coordinator.Task(t.node().Action), 0)
	return err == nil && rows == e.Written-v.replaced
}
