package task

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/foundation/report"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
	"seikan/engine/plugin/fit/adjust"
	"seikan/engine/record"
)

// limitedSink holds numbers up to greatest in its first column.
type limitedSink struct {
	*fakeSink
	greatest string
	key      []int
}

func (s *limitedSink) Limits(_ context.Context, _ plugin.Task, input *record.Schema) ([]fit.Limits, error) {
	limits := make([]fit.Limits, len(input.Columns))
	limits[0].Max = s.greatest
	return limits, nil
}

func (s *limitedSink) MergeKey() []int { return s.key }

func TestAdjustedAndRejectedRowsAreCounted(t *testing.T) {
	t.Parallel()
	const rows, fitting = 100, 25
	for _, guarantee := range []plugin.Guarantee{plugin.Ledger, plugin.TwoPhaseCommit} {
		source := storedSource(1, rows)
		source.schema = (&record.Schema{Path: source.schema.Path, Columns: source.schema.Columns}).Freeze() // without a key
		clamped, keyed := newSink(guarantee), newSink(guarantee)
		p := newPipeline(t, source, 1, clamped, keyed)
		p.plan.Env.Dirty.MaxCount = rows
		for i, sink := range []*limitedSink{{clamped, "24", nil}, {keyed, "24", []int{0}}} {
			planned := &p.plan.Pipelines[0].Sinks[i].Tables[0]
			planned.ResolvedSink = plugin.ResolveSink(sink)
			planned.Values = adjust.Policy{Range: adjust.Clamp}
		}
		r, err := p.runReported()
		if err != nil {
			t.Fatal(err)
		}
		wantOnce(t, keyed.rows(), 1, rows, func(id int64) bool { return id < fitting })
		if got := clamped.rows(); len(got) != rows || slices.Max(got) != fitting-1 {
			t.Errorf("%s: the clamped rows are %v", guarantee, got)
		}
		var counts [][3]int64
		for _, table := range r.Tables {
			counts = append(counts, [3]int64{table.Read, table.Written, table.Rejected})
		}
		if want := [][3]int64{{rows, rows, 0}, {rows, fitting, rows - fitting}}; !slices.Equal(counts, want) {
			t.Errorf("%s: read, written and rejected are %v, want %v", guarantee, counts, want)
		}
		changed := func(d report.Difference) bool { return d.Code == report.ValuesChanged && d.Count == rows-fitting }
		if !slices.ContainsFunc(r.Differences, changed) {
			t.Errorf("%s: differences %+v", guarantee, r.Differences)
		}
	}
}

func TestAnAdjusterFollowsTheKeyAndTheLimitsOfASchemaChange(t *testing.T) {
	t.Parallel()
	named := func(column string) *record.Schema {
		return (&record.Schema{Columns: []record.Column{{Name: column, Type: record.Of(record.BigInt)}}}).Freeze()
	}
	before, after := named("id"), named("number")
	sink := &limitedSink{greatest: "5", key: []int{0}}
	a := NewAdjuster(plan.SinkTable{Schema: before, ResolvedSink: plugin.ResolveSink(sink), Values: adjust.Policy{Range: adjust.Null}})
	accepted := func(schema *record.Schema) int {
		task := plugin.Task{Dirty: func(context.Context, plugin.DirtyRow) error { return nil }}
		out, err := a.Apply(t.Context(), task, numbers(schema, 3, 7, 9))
		if err != nil {
			t.Fatal(err)
		}
		return out.Rows()
	}
	if n := accepted(before); n != 1 {
		t.Errorf("%d rows before the change, want 1", n)
	}
	sink.greatest = "8"
	rename := record.ColumnChange{Kind: record.RenameColumn, OldName: "id", Column: after.Columns[0]}
	a.follow(&record.SchemaChange{Before: before, After: after, Changes: []record.ColumnChange{rename}})
	if n := accepted(after); n != 2 {
		t.Errorf("%d rows after the change, want 2", n)
	}
}

func TestOnlyASinkWithAKeyLetsAMirrorStopTheTable(t *testing.T) {
	t.Parallel()
	schema := &record.Schema{Columns: []record.Column{{Name: "id", Type: record.Of(record.BigInt)}}}
	for _, key := range [][]int{nil, {0}} {
		a := NewAdjuster(plan.SinkTable{Schema: schema,
			ResolvedSink: plugin.ResolveSink(&limitedSink{key: key}), Values: adjust.Policy{Range: adjust.Null}})
		var failed *plugin.TableError
		if stops := errors.As(a.tableError("t", errors.New("rejected")), &failed); stops != (key != nil) {
			t.Errorf("with the key %v, the table is stopped: %t", key, stops)
		}
	}
}

func numbers(schema *record.Schema, values ...int64) *record.Batch {
	b := array.NewRecordBuilder(memory.DefaultAllocator, schema.Arrow())
	defer b.Release()
	b.Field(0).(*array.Int64Builder).AppendValues(values, nil)
	return record.NewBatch(schema, b.NewRecordBatch())
}
