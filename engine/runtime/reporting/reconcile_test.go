package reporting

import (
	"fmt"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/foundation/report"
	"seikan/engine/plan"
	"seikan/engine/record"
)

func TestTheVerdictFollowsFromTheEvidence(t *testing.T) {
	t.Parallel()
	const full = "had rows"
	ten := tally{Written: 10}
	checked := tally{Written: 10, keySets: 1, keysChecked: 10}
	watched := func(more tally) evidence {
		e := evidence{tally: checked, notCounted: full, keyed: true, watched: true}
		e.add(more)
		return e
	}
	for name, c := range map[string]struct {
		evidence
		want string // comparison, code, count and replaced rows
		note string
	}{
		"equal":               {evidence{tally: ten, rows: 10}, "counts_match  0 0", ""},
		"fewer with a key":    {evidence{tally: ten, rows: 7, keyed: true}, "counts_differ rows_replaced 3 3", ""},
		"fewer without a key": {evidence{tally: ten, rows: 7}, "counts_differ rows_missing 3 0", ""},
		"fewer unique texts":  {evidence{tally: ten, rows: 7, keyed: true, distinct: true}, "counts_differ rows_replaced 3 3", ""},
		"fewer unique integers": {
			evidence{tally: ten, rows: 7, keyed: true, distinct: true, integers: true}, "counts_differ rows_missing 3 0", "",
		},
		"more":                 {evidence{tally: ten, rows: 12, keyed: true}, "counts_differ rows_extra 2 0", ""},
		"more with a namesake": {evidence{tally: ten, rows: 12, namesake: true}, "not_compared  0 0", "similar name"},
		"changes":              {evidence{tally: tally{Written: 10, Changes: 1}, rows: 4}, "not_compared  0 0", "updates"},
		"read again": {
			evidence{tally: tally{Written: 10, Rereads: true}, rows: 7, keyed: true}, "not_compared  0 0", "restart",
		},
		"appended":             {evidence{tally: ten, notCounted: full}, "not_compared  0 0", full},
		"a count has failed":   {evidence{tally: ten, notCounted: "denied", keyed: true}, "not_compared  0 0", "denied"},
		"the source's own key": {evidence{tally: ten, notCounted: full, keyed: true, distinct: true}, "keys_checked  0 0", full},
		"no key repeats":       {watched(tally{}), "keys_checked  0 0", full},
		"keys repeat":          {watched(tally{keysRepeated: 2}), "keys_checked rows_replaced 2 2", full},
		"keys of changes":      {watched(tally{keysRepeated: 2, Changes: 1}), "not_compared  0 0", "updates"},
		"no memory":            {watched(tally{keysRepeated: 2, keysForgotten: 1}), "not_compared rows_replaced 2 2", "stopped"},
		"parts of documents":   {watched(tally{keysRepeated: 2, disjoint: 10}), "keys_checked  0 0", "merged"},
		"overlapping parts":    {watched(tally{keysRepeated: 2, disjoint: 9}), "keys_checked rows_replaced 2 2", full},
		"two nodes":            {watched(tally{keySets: 1}), "not_compared  0 0", "one node"},
		"a ledger has resumed": {watched(tally{Written: 5}), "not_compared  0 0", "restart"},
		"a repeat is rejected": {watched(tally{keysRepeated: 1, keysRejected: 1}), "not_compared  0 0", "rejected"},
	} {
		v := decide(c.evidence)
		got := fmt.Sprint(v.comparison, " ", v.difference.Code, " ", v.difference.Count, " ", v.replaced)
		if got != c.want || !strings.Contains(v.note, c.note) || (v.comparison == report.NotCompared && v.note == "") {
			t.Errorf("%s: got %q with the note %q, want %q with %q", name, got, v.note, c.want, c.note)
		}
	}
}

// keysOf returns the keys of rows whose columns are given as JSON arrays.
func keysOf(t *testing.T, types []arrow.DataType, columns ...string) BatchKeys {
	t.Helper()
	var fields []arrow.Field
	var arrays []arrow.Array
	var key []int
	for i, text := range columns {
		column, _, err := array.FromJSON(memory.DefaultAllocator, types[i], strings.NewReader("[null,"+text[1:]))
		if err != nil {
			t.Fatal(err)
		}
		fields = append(fields, arrow.Field{Name: fmt.Sprint(i), Type: types[i]})
		arrays = append(arrays, array.NewSlice(column, 1, int64(column.Len()))) // with an offset
		key = append(key, i)
	}
	var keys BatchKeys
	keys.read(&record.Batch{Data: array.NewRecordBatch(arrow.NewSchema(fields, nil), arrays, int64(arrays[0].Len()))}, key)
	return keys
}

func TestEqualKeysAndNoOthersRepeat(t *testing.T) {
	t.Parallel()
	long, text := arrow.PrimitiveTypes.Int64, arrow.BinaryTypes.String
	types := func(list ...arrow.DataType) []arrow.DataType { return list }
	decimal := func(scale int32) []arrow.DataType { return types(&arrow.Decimal128Type{Precision: 9, Scale: scale}) }
	for name, c := range map[string]struct {
		batches []BatchKeys
		want    int64
	}{
		"integers":   {[]BatchKeys{keysOf(t, types(long), "[0, 1, 63, 64, -1, -64, 9223372036854775807, -1, 0, 0]")}, 3},
		"two widths": {[]BatchKeys{keysOf(t, types(long), "[-5, 7]"), keysOf(t, types(arrow.PrimitiveTypes.Int16), "[-5]")}, 1},
		"texts":      {[]BatchKeys{keysOf(t, types(text), `["a", "A", "", "a ", "", "a"]`)}, 2},
		"nulls":      {[]BatchKeys{keysOf(t, types(long, text), "[1, 1, null, null]", `[null, null, "a", "a"]`)}, 0},
		"pairs":      {[]BatchKeys{keysOf(t, types(long, long), "[1, 2, 0, 3, 1]", "[2, 1, 3, 0, 2]")}, 1},
		"texts cut":  {[]BatchKeys{keysOf(t, types(text, text), `["ab", "a"]`, `["c", "bc"]`)}, 0},
		"decimals":   {[]BatchKeys{keysOf(t, decimal(1), `["1.0", "2.0", "2.0"]`), keysOf(t, decimal(2), `["0.10"]`)}, 1},
		"booleans":   {[]BatchKeys{keysOf(t, types(arrow.FixedWidthTypes.Boolean), "[true, false, true]")}, 1},
	} {
		keys := NewKeySets().of(&plan.Destination{})
		var found tally
		for _, b := range c.batches {
			found.add(keys.add(1, 1, b))
		}
		if found.keysRepeated != c.want {
			t.Errorf("%s: %d keys repeat, want %d", name, found.keysRepeated, c.want)
		}
	}
}

// sequence returns n keys from first on: the integers themselves, or hashes.
func sequence(keys *BatchKeys, first, n int, integers bool) BatchKeys {
	keys.integers = integers
	keys.values = keys.values[:0]
	for i := range n {
		value := uint64(first + i)
		if !integers {
			value = scramble(value + 1)
		}
		keys.values = append(keys.values, value)
	}
	return *keys
}

func TestKeySetsShareOneBudget(t *testing.T) {
	t.Parallel()
	var free atomic.Int64
	free.Store(64 << 10)
	var dense, hashed keySet
	var keys BatchKeys
	if repeated, forgotten := dense.add(sequence(&keys, 0, 100_000, true), &free); repeated+forgotten > 0 {
		t.Errorf("of consecutive integers, %d repeat and %d are forgotten", repeated, forgotten)
	}
	repeated, forgotten := hashed.add(sequence(&keys, 0, 10_000, false), &free)
	if repeated > 0 || forgotten == 0 || free.Load() < 0 {
		t.Errorf("of hashes, %d repeat and %d are forgotten, with %d bytes left", repeated, forgotten, free.Load())
	}
	if repeated, _ := hashed.add(sequence(&keys, 0, 10_000, false), &free); repeated != 10_000-forgotten {
		t.Errorf("a full set finds %d of its %d keys", repeated, 10_000-forgotten)
	}
	dense.clear(&free)
	hashed.clear(&free)
	if free.Load() != 64<<10 {
		t.Errorf("%d bytes are free at the end", free.Load())
	}
}

func TestRowsThatARestartWritesAgainDoNotRepeat(t *testing.T) {
	t.Parallel()
	target := NewKeySets().of(&plan.Destination{})
	keys := sequence(&BatchKeys{}, 0, 5, true)
	for i, step := range []struct {
		pipeline int
		attempt  int64
		want     tally
	}{
		{1, 1, tally{keySets: 1}},
		{1, 2, tally{keySets: 1}},
		{1, 1, tally{}}, // a subtask of the old attempt that has not stopped yet
		{1, 2, tally{keysRepeated: 5}},
		{2, 1, tally{keySets: 1, keysRepeated: 5}},
	} {
		if got := target.add(step.pipeline, step.attempt, keys); got != step.want {
			t.Errorf("step %d: got %+v, want %+v", i, got, step.want)
		}
	}
}

// BenchmarkKeySet adds b.N different keys. With -benchtime 100000000x it shows the memory for 100 million rows.
func BenchmarkKeySet(b *testing.B) {
	for name, integers := range map[string]bool{"integers": true, "hashes": false} {
		b.Run(name, func(b *testing.B) {
			sets := NewKeySets()
			target := sets.of(&plan.Destination{})
			var keys BatchKeys
			var found tally
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			for first := 0; first < b.N; first += 4096 {
				found.add(target.add(1, 1, sequence(&keys, first, min(4096, b.N-first), integers)))
			}
			runtime.ReadMemStats(&after)
			if found.keysRepeated > 0 {
				b.Errorf("%d keys repeat", found.keysRepeated)
			}
			b.ReportMetric(float64(keyMemory-sets.free.Load())/(1<<20), "MiB-held")
			b.ReportMetric(float64(after.TotalAlloc-before.TotalAlloc)/(1<<20), "MiB-allocated")
			b.ReportMetric(float64(int64(b.N)-found.keysForgotten), "keys-kept")
		})
	}
}

func TestOnlyAFieldThatIsSetTwiceIsReplaced(t *testing.T) {
	t.Parallel()
	long := record.Of(record.BigInt)
	schema := (&record.Schema{Columns: []record.Column{{Name: "id", Type: long}, {Name: "a", Type: long}}}).Freeze()
	target := &targetKeys{}
	for _, c := range []struct {
		row    string
		absent record.Absent
		want   int64
	}{
		{`{"id": 1, "a": 5}`, nil, 1},
		{`{"id": 1}`, record.Absent{"a": nil}, 1},
		{`{"id": 2, "a": 5}`, nil, 1},
		{`{"id": 1, "a": null}`, nil, 0},
	} {
		data, _, err := array.RecordFromJSON(memory.DefaultAllocator, schema.Arrow(), strings.NewReader("["+c.row+"]"))
		if err != nil {
			t.Fatal(err)
		}
		b := &record.Batch{Schema: schema, Data: data, Notes: []record.RowNote{{Absent: c.absent}}}
		var keys BatchKeys
		keys.read(b, []int{0})
		if got := target.addFields(b, []int{0}, keys); got != c.want {
			t.Errorf("%s: %d rows replace nothing, want %d", c.row, got, c.want)
		}
	}
}
