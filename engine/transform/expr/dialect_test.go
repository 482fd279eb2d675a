package expr

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/decimal128"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/record"
)

// dialectRow returns a batch with the row, two times, for which testdata/dialect.tsv has the results.
func dialectRow(t testing.TB) *record.Batch {
	t.Helper()
	integer := record.Of(record.Int)
	big := record.Of(record.BigInt)
	double := record.Of(record.Double)
	text := record.Of(record.String)
	stamp := record.Of(record.Timestamp)
	money := record.DecimalOf(10, 2)
	decimal := func(s string, p int32) decimal128.Num {
		n, err := decimal128.FromString(s, p, 2)
		if err != nil {
			t.Fatal(err)
		}
		return n
	}
	micros := func(s string) arrow.Timestamp {
		at, err := time.Parse(time.DateTime, s)
		if err != nil {
			t.Fatal(err)
		}
		return arrow.Timestamp(at.UnixMicro())
	}
	row := []struct {
		name  string
		typ   record.Type
		value any
	}{
		{"i", integer, int32(42)}, {"zero", integer, int32(0)}, {"least", integer, int32(-2147483648)}, {"most", integer, int32(2147483647)}, {"ni", integer, nil},
		{"big", big, int64(3000000001)}, {"l", big, int64(9007199254740993)}, {"d", double, 2.5}, {"zd", double, 0.0},
		{"dec", money, decimal("12.34", 10)}, {"ten", money, decimal("10.00", 10)}, {"three", money, decimal("3.00", 10)}, {"cent", money, decimal("0.01", 10)},
		{"wide", record.DecimalOf(38, 2), decimal("123456789012345678.99", 38)}, {"s", text, "Hello"}, {"five", text, "5"}, {"nstr", text, nil},
		{"b", record.Of(record.Boolean), true}, {"dt", record.Of(record.Date), arrow.Date32FromTime(time.Date(2024, 2, 29, 0, 0, 0, 0, time.UTC))},
		{"ts", stamp, micros("2024-02-29 13:14:15")}, {"mid", stamp, micros("2024-03-31 02:30:00")},
	}
	schema := &record.Schema{Path: record.TablePath{Table: "t"}}
	for _, c := range row {
		schema.Columns = append(schema.Columns, record.Column{Name: c.name, Type: c.typ})
	}
	b := array.NewRecordBuilder(memory.DefaultAllocator, schema.Freeze().Arrow())
	defer b.Release()
	for range 2 {
		for k, c := range row {
			if c.value == nil {
				b.Field(k).AppendNull()
				continue
			}
			switch f := b.Field(k).(type) {
			case *array.Int32Builder:
				f.Append(c.value.(int32))
			case *array.Int64Builder:
				f.Append(c.value.(int64))
			case *array.Float64Builder:
				f.Append(c.value.(float64))
			case *array.Decimal128Builder:
				f.Append(c.value.(decimal128.Num))
			case *array.StringBuilder:
				f.Append(c.value.(string))
			case *array.BooleanBuilder:
				f.Append(c.value.(bool))
			case *array.Date32Builder:
				f.Append(c.value.(arrow.Date32))
			case *array.TimestampBuilder:
				f.Append(c.value.(arrow.Timestamp))
			}
		}
	}
	return record.NewBatch(schema, b.NewRecordBatch())
}

// TestDialect checks value and type of every expression in testdata/dialect.tsv, computed as a constant where possible
// and row by row, and for both values of the engine option.
func TestDialect(t *testing.T) {
	t.Parallel()
	b := dialectRow(t)
	in, err := os.ReadFile("testdata/dialect.tsv")
	if err != nil {
		t.Fatal(err)
	}
	seen := 0
	for line := range strings.Lines(string(in)) {
		line = strings.TrimSuffix(line, "\n")
		if line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		seen++
		cells := append(strings.Split(line, "\t"), "", "", "")
		text, wrong := cells[0], ""
		for _, mode := range []Mode{ZETA, ANSI} {
			want := strings.TrimSpace(cells[2] + " " + cells[1])
			if mode == ANSI && cells[3] != "" {
				want = cells[2] + " " + cells[3]
			}
			for _, unfolded := range []bool{false, true} {
				if got := plainResult(result(t, text, b, mode, unfolded)); got != want && wrong == "" {
					wrong = fmt.Sprintf("%s is %s, not %s (engine %s, row by row: %t)", text, got, want, mode, unfolded)
				}
			}
		}
		if wrong != "" {
			t.Error(wrong)
		}
	}
	if seen < 150 {
		t.Errorf("only %d expressions", seen)
	}
}

// plainResult turns what result returns into the form of dialect.tsv: DECIMAL(10,2) 1.50, row error, or refused.
func plainResult(s string) string {
	switch {
	case strings.HasPrefix(s, "error: "):
		return "refused"
	case strings.Contains(s, " row error: "):
		return "row error"
	}
	s = strings.Replace(s, " NULL", " null", 1)
	if args, ok := strings.CutPrefix(s, "Decimal("); ok {
		return "DECIMAL(" + strings.Replace(args, ", ", ",", 1)
	}
	return s
}
