package fold

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/record"
)

func TestAChangeReplacesTheLastOneOfItsKey(t *testing.T) {
	var latest Latest[string, int]
	for i, c := range []struct {
		key      string
		earlier  int
		replaced bool
	}{{"a", 0, false}, {"b", 0, false}, {"a", 0, true}, {"a", 2, true}, {"b", 1, true}} {
		if earlier, replaced := latest.Put(c.key, i); earlier != c.earlier || replaced != c.replaced {
			t.Errorf("change %d: got %d and %t, want %d and %t", i, earlier, replaced, c.earlier, c.replaced)
		}
		if last, found := latest.Get(c.key); last != i || !found {
			t.Errorf("change %d: the last change of its key is %d, found: %t", i, last, found)
		}
	}
	latest.Reset()
	if _, found := latest.Get("a"); found {
		t.Error("Reset kept a key")
	}
}

// batchOf returns a batch with a row for each word. A word is a kind and a key: + inserts, - deletes, < and > are the
// rows of an update, and ~ is an update with an unchanged column. The key ? is not whole.
func batchOf(words string) *record.Batch {
	kinds := map[byte]record.RowKind{
		'+': record.Insert, '-': record.Delete, '<': record.UpdateBefore, '>': record.UpdateAfter, '~': record.UpdateAfter,
	}
	b := &record.Batch{}
	keys := array.NewStringBuilder(memory.DefaultAllocator)
	for word := range strings.FieldsSeq(words) {
		var note record.RowNote
		if word[0] == '~' {
			note.Unchanged = []int{1}
		}
		b.Kinds = append(b.Kinds, kinds[word[0]])
		b.Notes = append(b.Notes, note)
		keys.Append(word[1:])
	}
	schema := arrow.NewSchema([]arrow.Field{{Name: "key", Type: arrow.BinaryTypes.String}}, nil)
	b.Data = array.NewRecordBatch(schema, []arrow.Array{keys.NewArray()}, int64(len(b.Kinds)))
	return b
}

func keyOf(b *record.Batch) KeyFunc {
	keys := b.Data.Column(0).(*array.String)
	return func(dst []byte, row int) ([]byte, bool) {
		return append(dst, keys.Value(row)...), keys.Value(row) != "?"
	}
}

func TestOnlyTheLastRowOfEachKeySurvives(t *testing.T) {
	long := strings.Repeat("k", 4096)
	var f Batches // shared, so that each case also shows that the keys of the previous one are forgotten
	for _, c := range []struct {
		name    string
		batches string // separated by |
		want    string // batch.row, oldest first
	}{
		{"no rows", "", ""},
		{"different keys", "+a +b +ab", "0.0 0.1 0.2"},
		{"a repeated key", "+a +b +a", "0.1 0.2"},
		{"several batches", "+a +b | | +c >a", "0.1 2.0 2.1"},
		{"a delete replaces an insert", "+a -a", "0.1"},
		{"an insert replaces a delete", "-a | +a", "1.0"},
		{"the old row of an update is skipped", "+a <a <b >b", "0.0 0.3"},
		{"keys that are not whole", "+? +? -?", "0.0 0.1 0.2"},
		{"the empty key", "+ +", "0.1"},
		{"partial updates keep earlier rows", "+a +a ~a ~a", "0.1 0.2 0.3"},
		{"a whole row replaces partial updates", "+a ~a | >a", "1.0"},
		{"keys larger than a chunk", "+a +" + long + "1 +" + long + "2 +" + long + "1 +a", "0.2 0.3 0.4"},
	} {
		var batches []*record.Batch
		for words := range strings.SplitSeq(c.batches, "|") {
			batches = append(batches, batchOf(words))
		}
		var got []string
		for s := range f.Survivors(batches, keyOf) {
			got = append(got, fmt.Sprintf("%d.%d", s.Batch, s.Row))
			if key, whole := keyOf(batches[s.Batch])(nil, s.Row); !slices.Equal(s.Key, key) || s.Whole != whole {
				t.Errorf("%s: row %d.%d has the key %q, whole: %t", c.name, s.Batch, s.Row, s.Key, s.Whole)
			}
		}
		slices.Reverse(got)
		if !slices.Equal(got, strings.Fields(c.want)) {
			t.Errorf("%s: got %v, want %s", c.name, got, c.want)
		}
	}
}

func TestFoldingDoesNotAllocateForEachRow(t *testing.T) {
	const rows = 2000
	var words strings.Builder
	for row := range rows {
		fmt.Fprintf(&words, "+%040d ", row/2)
	}
	batches := []*record.Batch{batchOf(words.String())}
	f := NewBatches(rows)
	allocations := testing.AllocsPerRun(3, func() {
		for range f.Survivors(batches, keyOf) {
		}
	})
	if allocations > rows/20 {
		t.Errorf("%v allocations for %d rows", allocations, rows)
	}
}

func TestAKeySetAgreesWithAMap(t *testing.T) {
	t.Parallel()
	var set keySet
	for range 2 {
		set.reset()
		want := map[string]bool{}
		for i := range 20_000 {
			key := strings.TrimLeft(fmt.Sprint(i*i%5003), "1") // some are empty, or prefixes of others
			add := i%3 != 0
			if got := set.visit([]byte(key), add); got != want[key] {
				t.Fatalf("step %d: the set has %q: %t", i, key, got)
			}
			want[key] = want[key] || add
		}
	}
}
