package task

import (
	"context"
	"fmt"
	"slices"

	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit/adjust"
	"seikan/engine/record"
)

// Adjuster applies the options rounding and out_of_range of a sink to the rows of one table. A nil Adjuster passes
// all rows unchanged. An Adjuster is not safe for concurrent use.
type Adjuster struct {
	policy  adjust.Policy
	sink    plugin.ResolvedSink
	limited plugin.LimitedSink // nil if the target is not asked
	names   []string           // that the columns of the sink's input have after the schema changes so far

	input *record.Schema // for which table was made; nil after a schema change
	table *adjust.Table
}

// NewAdjuster returns the Adjuster for a table of a sink, or nil if its writer takes the rows as they are.
func NewAdjuster(t plan.SinkTable) *Adjuster {
	if t.Values == (adjust.Policy{}) {
		return nil
	}
	a := &Adjuster{policy: t.Values, sink: t.ResolvedSink, names: t.Schema.Names()}
	if t.Values.NeedsLimits() {
		a.limited = t.LimitedSink
	}
	return a
}

// withoutTarget returns an Adjuster that only replaces or rejects sentinels, or nil if the sink gets none.
func withoutTarget(sink *plan.SinkNode) *Adjuster {
	if policy := sink.Tables[0].Values; policy.Sentinels {
		return &Adjuster{policy: policy}
	}
	return nil
}

// Apply returns the rows of b for the writer. It passes the others to task.Dirty with their original values, and
// reports the changed values. The caller releases the result, and still owns b.
func (a *Adjuster) Apply(ctx context.Context, task plugin.Task, b *record.Batch) (*record.Batch, error) {
	out, _, err := a.apply(ctx, task, b)
	return out, err
}

// apply is Apply, and also returns the number of rejected rows.
func (a *Adjuster) apply(ctx context.Context, task plugin.Task, b *record.Batch) (out *record.Batch, refused int, err error) {
	result, err := a.adjust(ctx, task, b)
	if err != nil {
		return nil, 0, err
	}
	defer result.Batch.Release()
	for row, problem := range result.Rejected {
		if problem == nil {
			continue
		}
		rejected := plugin.DirtyRow{Raw: b.RowText(row), Values: b.EncodeRow(row), Err: retry.Permanent(problem),
			Table: b.Schema.Table(), Split: b.Split, At: record.Position{Rows: b.Ordinal(row)}, Ordinal: b.Ordinal(row)}
		if err := task.Dirty(ctx, rejected); err != nil {
			return nil, 0, err
		}
		refused++
	}
	for _, d := range result.Differences {
		task.Report(d)
	}
	out, err = result.Accepted()
	return out, refused, err
}

// Expected returns the rows that a complete target would have for b. Unlike Apply, it keeps the rows that are rejected,
// and reports nothing. Such rows may have a record.Sentinel, so they need Apply before they are written. The caller
// releases the result, and still owns b. rounded has the columns that have lost digits.
func (a *Adjuster) Expected(ctx context.Context, task plugin.Task,
	b *record.Batch) (_ *record.Batch, rounded []string, _ error) {
	result, err := a.adjust(ctx, task, b)
	for _, d := range result.Differences {
		if d.Code == report.ValuesRounded {
			rounded = append(rounded, d.Column)
		}
	}
	return result.Batch, rounded, err
}

func (a *Adjuster) adjust(ctx context.Context, task plugin.Task, b *record.Batch) (adjust.Result, error) {
	if a == nil || b.Rows() == 0 {
		b.Retain()
		return adjust.Result{Batch: b}, nil
	}
	if a.input == nil || (a.input != b.Schema && !a.input.SameRow(b.Schema)) {
		if err := a.prepare(ctx, task, b.Schema); err != nil {
			return adjust.Result{}, err
		}
	}
	return a.table.Apply(b), nil
}

// prepare makes the table for a version of the input.
func (a *Adjuster) prepare(ctx context.Context, task plugin.Task, input *record.Schema) (err error) {
	var target adjust.Target
	if a.limited != nil {
		if target.Limits, err = a.limited.Limits(ctx, task, input); err != nil {
			return fmt.Errorf("find the limits of the target's columns: %w", err)
		}
	}
	target.Key = a.key()
	if a.table, err = adjust.New(a.policy, input, target); err != nil {
		return retry.Permanent(err)
	}
	a.input = input
	return nil
}

// key returns the columns by which the sink or its target finds a row.
func (a *Adjuster) key() (names []string) {
	var key []int
	if keyed := a.sink.KeyedSink; keyed != nil {
		key = keyed.Key()
	}
	if merging := a.sink.MergingSink; merging != nil {
		key = slices.Concat(key, merging.MergeKey())
	}
	for i, name := range a.names {
		if slices.Contains(key, i) {
			names = append(names, name)
		}
	}
	return names
}

// tableError lets a mirror continue without a table, unless the sink only appends: no resync gives it the missed changes.
func (a *Adjuster) tableError(table string, err error) error {
	if len(a.key()) == 0 {
		return err
	}
	return &plugin.TableError{Table: table, Err: err}
}

// follow notes a schema change, after which the target has other limits.
func (a *Adjuster) follow(change *record.SchemaChange) {
	if a == nil {
		return
	}
	a.input = nil
	for _, step := range change.Changes {
		if i := slices.Index(a.names, step.OldName); i >= 0 && step.Kind == record.RenameColumn {
			a.names[i] = step.Column.Name
		}
	}
}
