package expr

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/record"
	"seikan/engine/transform/expr/syntax"
)

// There is a fast path for columns of ASCII texts, and for concatenated columns without nulls. A single text that is
// not ASCII, or a single null, forces the slow path for all rows. Both give the same results.
func TestShortWaysSayWhatTheLongOnesSay(t *testing.T) {
	t.Parallel()
	schema := (&record.Schema{Columns: []record.Column{{Name: "s", Type: record.Of(record.String)}, {Name: "u", Type: record.Of(record.String)}}}).Freeze()
	r := rand.New(rand.NewPCG(7, 8))
	column := func(last []any, n int) *record.Batch {
		r := rand.New(rand.NewPCG(9, uint64(n)))
		b := array.NewRecordBuilder(memory.DefaultAllocator, schema.Arrow())
		defer b.Release()
		for range n {
			text := "0123456789abcdefghij"[:r.IntN(21)]
			if s := b.Field(0).(*array.StringBuilder); r.IntN(5) == 0 {
				s.AppendNull()
			} else {
				s.Append(text)
			}
			b.Field(1).(*array.StringBuilder).Append(text)
		}
		for i, v := range last {
			if s := b.Field(i).(*array.StringBuilder); v == nil {
				s.AppendNull()
			} else {
				s.Append(v.(string))
			}
		}
		return record.NewBatch(schema, b.NewRecordBatch())
	}
	numbers := []int64{0, 1, -1, 2, 5, -5, 10, 20, 21, -20, -21, 100, -100, math.MaxInt64, math.MinInt64 + 1}
	for round := range 300 {
		from := numbers[r.IntN(len(numbers))]
		length := numbers[r.IntN(len(numbers))]
		text := fmt.Sprintf("SUBSTRING(s, %d, %d)", from, length)
		switch round % 4 {
		case 1:
			text = fmt.Sprintf("SUBSTRING(s, %d)", from)
		case 2:
			text = "CONCAT(u, '/', u, SUBSTRING('xyz', 2))"
		}
		e, err := syntax.ParseExpr(text)
		if err != nil {
			t.Fatal(err)
		}
		for _, mode := range []Mode{ZETA, ANSI} {
			p, err := Compile(e, schema, mode)
			if err != nil {
				t.Fatalf("%s: %v", text, err)
			}
			n := r.IntN(50)
			short, err := p.Eval(t.Context(), column(nil, n))
			if err != nil {
				t.Fatalf("%s: %v", text, err)
			}
			long, err := p.Eval(t.Context(), column([]any{"äß😀", nil}, n))
			if err != nil {
				t.Fatalf("%s: %v", text, err)
			}
			for i := range n {
				if x, y := short.ValueStr(i), long.ValueStr(i); x != y || short.IsNull(i) != long.IsNull(i) {
					t.Fatalf("%s, row %d: %q the short way, %q the long one", text, i, x, y)
				}
			}
		}
	}
}
