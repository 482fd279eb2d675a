package record_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/record"
)

// changes returns a batch of rows such as "-Ua", whose only column is the key if keyed is set.
func changes(t *testing.T, keyed bool, text string) *record.Batch {
	schema := &record.Schema{Columns: []record.Column{{Name: "k", Type: record.Of(record.String)}}}
	if keyed {
		schema.PrimaryKey = &record.PrimaryKey{Columns: []string{"k"}}
	}
	values := array.NewRecordBuilder(memory.DefaultAllocator, schema.Arrow())
	var kinds []record.RowKind
	for row := range strings.FieldsSeq(text) {
		kind, err := record.ParseRowKind(row[:2])
		if err != nil {
			t.Fatal(err)
		}
		kinds = append(kinds, kind)
		values.Field(0).(*array.StringBuilder).Append(row[2:])
	}
	b := record.NewBatch(schema, values.NewRecordBatch())
	b.Kinds = kinds
	return b
}

func shown(b *record.Batch) string {
	var rows []string
	for i := range b.Rows() {
		rows = append(rows, b.Kind(i).Short()+b.Data.Column(0).ValueStr(i))
	}
	return strings.Join(rows, " ")
}

func TestRowsOfDifferentUpdatesAreNoPair(t *testing.T) {
	b, err := record.Filter(changes(t, false, "-Ua +Ub -Uc +Ud -Ue +Uf +Ug"), []bool{true, false, false, true, true, true, true})
	if err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprint(slices.Collect(b.Updates())); got != "[{2 3 4}]" {
		t.Errorf("updates: %s", got)
	}
	if got := shown(b.Crossed()) + ", " + shown(b); got != "-Da +Id -Ue +Uf +Ug, -Ua +Ud -Ue +Uf +Ug" {
		t.Error(got)
	}
}

func TestPartsHaveWholeUpdates(t *testing.T) {
	for keyed, want := range map[bool][]string{false: {"", "-Ua +Ub -Ua +Ua"}, true: {"+Ib", "-Da -Ua +Ua"}} {
		parts, err := record.Partition(changes(t, keyed, "-Ua +Ub -Ua +Ua"), 2)
		if err != nil {
			t.Fatal(err)
		}
		if got := slices.Sorted(slices.Values([]string{shown(parts[0]), shown(parts[1])})); !slices.Equal(got, want) {
			t.Errorf("with a key: %v: %q", keyed, got)
		}
	}
}
