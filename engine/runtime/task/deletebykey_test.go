package task

import (
	"context"
	"slices"
	"testing"

	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// oddIDs keeps the rows of plugintest.Batch that have an odd ID, and says that it computes their name.
type oddIDs struct{ plugin.Transform }

func (oddIDs) CopiedFrom(column int) int { return []int{0, -1}[column] }

func (oddIDs) Apply(_ context.Context, _ plugin.Task, in *record.Batch) (*record.Batch, error) {
	keep := make([]bool, in.Rows())
	for row := range keep {
		keep[row] = in.Ordinal(row)%2 == 1
	}
	return record.Filter(in, keep)
}

func TestAFilterThatDeletesByKey(t *testing.T) {
	const insert, before, after, remove = record.Insert, record.UpdateBefore, record.UpdateAfter, record.Delete
	for _, c := range []struct {
		kinds []record.RowKind
		want  []string
	}{
		{[]record.RowKind{insert, insert, after, after, remove, remove},
			[]string{"+I|1|name 1", "+U|3|name 3", "-D|4|∅", "-D|5|∅", "-D|6|∅"}},
		{[]record.RowKind{before, after, insert}, []string{"-D|2|∅", "+I|3|name 3"}},
		{[]record.RowKind{remove, insert}, []string{"-D|1|∅"}},
	} {
		in := plugintest.Batch(plugintest.Schema(), "0", 0, int64(len(c.kinds)))
		in.Kinds = c.kinds
		out, err := applyDeletingByKey(t.Context(), plugin.ResolveTransform(oddIDs{}), plugin.Task{}, in)
		if err != nil {
			t.Fatal(err)
		}
		if got := plugintest.Rows(out); !slices.Equal(got, c.want) {
			t.Errorf("%v: got %v, want %v", c.kinds, got, c.want)
		}
		for row, kind := range out.Kinds {
			isFiltered := c.kinds[out.Ordinal(row)-1] != remove
			if kind == remove && out.Note(row).Unpaired != isFiltered {
				t.Errorf("%v: row %d has the note %+v", c.kinds, row, out.Note(row))
			}
		}
		out.Release()
		in.Release()
	}
}
