package adjust

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/format/json"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

var (
	allow  = Policy{Rounding: DropDigits}
	exact  = Policy{Rounding: RejectDigits}
	clamps = Policy{Range: Clamp}
	nulls  = Policy{Range: Null}

	money   = fit.Limits{Declared: "decimal(4,2)", Min: "-99.99", Max: "99.99", Precision: scale(2)}
	tiny    = fit.Limits{Min: "0", Max: "255", Precision: scale(0)}
	long    = fit.Limits{Min: "-9223372036854775808", Max: "9223372036854775807", Precision: scale(0)}
	single  = fit.Limits{Precision: fit.Precision{Kind: record.Decimal, Bits: 32}}
	double  = fit.Limits{Precision: fit.Precision{Kind: record.Decimal, Bits: 64}, Infinite: true}
	days    = fit.Limits{Min: "1900-01-01", Max: "2299-12-31", Precision: fit.Precision{Kind: record.Date}}
	millis  = fit.Limits{Precision: fit.Precision{Kind: record.Timestamp, Scale: 3}}
	seconds = fit.Limits{Min: "1970-01-01 00:00:01", Max: "2038-01-19 03:14:07.999999", Precision: fit.Precision{Kind: record.Timestamp}}
	clock   = fit.Limits{Min: "-838:59:59", Max: "838:59:59", Precision: fit.Precision{Kind: record.Time, Scale: 1}}
)

func scale(digits int) fit.Precision {
	return fit.Precision{Kind: record.Decimal, Fixed: true, Scale: digits}
}

func of(kind record.Kind) record.Column { return record.Column{Name: "v", Type: record.Of(kind)} }

func decimal(p, s int) record.Column { return record.Column{Name: "v", Type: record.DecimalOf(p, s)} }

func add(t *testing.T, to array.Builder, typ record.Type, text string) {
	t.Helper()
	sentinels := map[string]record.Sentinel{
		"infinity": record.Infinity, "-infinity": record.MinusInfinity, "nan": record.NaN, "zero": record.ZeroDate,
	}
	s := sentinels[text]
	switch {
	case text == "null":
		to.AppendNull()
	case typ.Kind == record.Array:
		list := to.(*array.ListBuilder)
		list.Append(true)
		for element := range strings.SplitSeq(text, ";") {
			add(t, list.ValueBuilder(), *typ.Elem, element)
		}
	case s != record.NoSentinel && typ.Kind == record.Date:
		to.(*array.Date32Builder).Append(s.Date())
	case s != record.NoSentinel && typ.Kind == record.Decimal:
		to.(*array.Decimal128Builder).Append(s.Decimal())
	case s != record.NoSentinel:
		to.(*array.TimestampBuilder).Append(s.Timestamp())
	default:
		if err := textvalue.Appender(typ, textvalue.Options{})(to, []byte(text)); err != nil {
			t.Fatal(err)
		}
	}
}

// batch returns rows whose values are separated by |, as a slice of longer arrays.
func batch(t *testing.T, schema *record.Schema, rows ...string) *record.Batch {
	t.Helper()
	b := array.NewRecordBuilder(memory.DefaultAllocator, schema.Arrow())
	for _, row := range append([]string{rows[0]}, rows...) {
		for i, text := range strings.Split(row, "|") {
			add(t, b.Field(i), schema.Columns[i].Type, text)
		}
	}
	return record.NewBatch(schema, b.NewRecordBatch()).Slice(1, len(rows)+1)
}

func rowsOf(b *record.Batch) (out []string) {
	for row := range b.Rows() {
		var values []string
		for i, c := range b.Schema.Columns {
			text := "null"
			if column := b.Data.Column(i); column.IsValid(row) {
				text = string(textvalue.Printer(c.Type, textvalue.Options{DateTime: textvalue.DateTimeDashShort})(nil, column, row))
			}
			values = append(values, text)
		}
		out = append(out, strings.Join(values, "|"))
	}
	return out
}

func apply(t *testing.T, p Policy, to Target, b *record.Batch) Result {
	t.Helper()
	table, err := New(p, b.Schema, to)
	if err != nil {
		t.Fatal(err)
	}
	return table.Apply(b)
}

func TestValues(t *testing.T) {
	t.Parallel()
	west := time.FixedZone("west", -5*60*60)
	shown := of(record.Timestamp)
	shown.Zone = west
	westernDays := days
	westernDays.Precision.Zone = west
	numeral := of(record.String)
	numeral.Numeral = &record.Numeral{}
	required := of(record.Date)
	required.NotNull = true
	verbatim := of(record.Date)
	verbatim.Verbatim = true
	nanos := record.Column{Name: "v", Type: record.Type{Kind: record.Timestamp, Scale: 9}}
	both := Policy{Rounding: DropDigits, Range: Null}
	for _, c := range []struct {
		policy      Policy
		in          record.Column
		limits      fit.Limits
		value, want string // want begins with ! for a part of an error
	}{
		{nulls, of(record.Double), fit.Limits{Infinite: true, NoNaN: true}, "NaN", "null"},
		{nulls, of(record.Double), fit.Limits{Infinite: true, NoNaN: true}, "Infinity", "Infinity"},
		{nulls, numeral, fit.Limits{Min: "-9.9", Max: "9.9"}, "Infinity", "null"},
		{clamps, numeral, fit.Limits{Min: "-9.9", Max: "9.9"}, "-10", "-9.9"},
		{clamps, of(record.Double), json.Types.Limits("number"), "NaN", "NaN"},
		{allow, decimal(10, 4), money, "1.005", "1.0100"},
		{allow, decimal(10, 4), money, "-1.005", "-1.0100"},
		{allow, decimal(10, 4), money, "1.0049", "1.0000"},
		{allow, decimal(38, 30), money, "-1.005", "-1.010000000000000000000000000000"},
		{allow, decimal(4, 3), money, "9.999", "10.000"},
		{allow, decimal(5, 3), money, "99.999", "!99.999 is beyond the range of decimal(4,2); set out_of_range"},
		{allow, decimal(10, 4), money, "100", "100.0000"}, // the writer rejects it
		{exact, decimal(10, 4), money, "1.005", "!1.0050 has more digits than decimal(4,2) keeps"},
		{exact, decimal(10, 4), money, "1.5", "1.5000"},
		{clamps, decimal(10, 4), money, "1.005", "1.0050"},
		{clamps, decimal(10, 4), money, "-100", "-99.9900"},
		{both, decimal(10, 4), money, "99.994", "99.9900"},
		{both, decimal(10, 4), money, "99.995", "null"},
		{nulls, decimal(10, 4), money, "99.994", "99.9940"},
		{clamps, decimal(10, 4), money, "infinity", "99.9900"},
		{clamps, decimal(3, 1), fit.Limits{}, "-infinity", "-99.9"},
		{clamps, decimal(10, 4), money, "nan", "!NaN cannot be clamped"},
		{nulls, decimal(10, 4), money, "nan", "null"},
		{clamps, of(record.Int), tiny, "256", "255"},
		{clamps, of(record.TinyInt), tiny, "-1", "0"},
		{clamps, of(record.BigInt), money, "100", "99"},
		{clamps, of(record.BigInt), seconds, "5", "5"},
		{exact, of(record.BigInt), double, "9007199254740993", "!more digits"},
		{allow, of(record.BigInt), double, "9007199254740993", "9007199254740992"},
		{allow, of(record.Double), money, "1.005", "1.01"},
		{allow, of(record.Double), tiny, "2.5", "3.0"},
		{allow, of(record.Double), single, "0.123456789", "0.12345679"},
		{exact, of(record.Double), single, "0.1", "0.1"},
		{clamps, of(record.Double), long, "1e30", "9.223372036854775E18"},
		{clamps, of(record.Float), money, "-Infinity", "-99.99"},
		{clamps, of(record.Double), single, "1e300", "3.4028234663852886E38"},
		{clamps, of(record.Double), double, "Infinity", "Infinity"},
		{nulls, of(record.Double), money, "NaN", "null"},
		{allow, of(record.Double), money, "NaN", "NaN"},
		{allow, numeral, money, "-1.005", "-1.01"},
		{clamps, numeral, money, strings.Repeat("9", 50), "99.99"},
		{clamps, numeral, money, "-Infinity", "-99.99"},
		{nulls, numeral, money, "NaN", "null"},
		{nulls, numeral, fit.Limits{}, "NaN", "NaN"},
		{allow, of(record.Timestamp), millis, "1969-12-31 23:59:59.999999", "1969-12-31 23:59:59.999"},
		{allow, nanos, millis, "2024-01-01 10:00:00.123999999", "2024-01-01 10:00:00.123"},
		{allow, of(record.Time), clock, "23:59:59.99", "23:59:59.9"},
		{allow, of(record.Timestamp), days, "2024-01-01 23:00:00", "2024-01-01 00:00:00"},
		{allow, of(record.TimestampTZ), westernDays, "2024-01-02T03:00:00Z", "2024-01-01T05:00:00Z"},
		{exact, of(record.Timestamp), millis, "2024-01-01 10:00:00.1234", "!set rounding = ALLOW"},
		{clamps, of(record.Timestamp), seconds, "9999-12-31 00:00:00", "2038-01-19 03:14:07"},
		{clamps, of(record.Timestamp), seconds, "2038-01-19 03:14:07.5", "2038-01-19 03:14:07.5"},
		{clamps, shown, seconds, "infinity", "2038-01-18 22:14:07"},
		{clamps, nanos, days, "1800-01-01 10:00:00", "1900-01-01 00:00:00"},
		{clamps, of(record.Date), seconds, "1970-01-01", "1970-01-02"},
		{clamps, of(record.Date), days, "9999-12-31", "2299-12-31"},
		{clamps, of(record.Date), days, "zero", "1900-01-01"},
		{clamps, of(record.Date), fit.Limits{Infinite: true}, "-infinity", "0001-01-01"},
		{clamps, of(record.Timestamp), fit.Limits{}, "infinity", "9999-12-31 23:59:59.999999"},
		{clamps, of(record.Timestamp), millis, "infinity", "9999-12-31 23:59:59.999"},
		{clamps, verbatim, days, "9999-12-31", "9999-12-31"},
		{nulls, of(record.Date), days, "1899-12-31", "null"},
		{nulls, of(record.Date), days, "null", "null"},
		{nulls, required, days, "infinity", "!the column is NOT NULL"},
		{Policy{Sentinels: true}, of(record.Date), days, "infinity", "!infinity is beyond the range of the target; set out_of_range"},
		{Policy{Sentinels: true}, decimal(5, 2), money, "nan", "!NaN is beyond"},
		{Policy{Sentinels: true}, of(record.Date), days, "9999-12-31", "9999-12-31"},
	} {
		in := batch(t, &record.Schema{Columns: []record.Column{c.in}}, c.value)
		before := string(in.RowText(0))
		result := apply(t, c.policy, Target{Limits: []fit.Limits{c.limits}}, in)
		name := fmt.Sprintf("%+v, %s %s into %+v", c.policy, c.in.Type, c.value, c.limits)
		problem, fails := strings.CutPrefix(c.want, "!")
		switch {
		case string(in.RowText(0)) != before:
			t.Errorf("%s: the input has changed", name)
		case fails != (result.Rejected != nil), fails && !strings.Contains(result.Rejected[0].Error(), problem):
			t.Errorf("%s: rejected with %v, want %s", name, result.Rejected, c.want)
		case !fails && rowsOf(result.Batch)[0] != c.want:
			t.Errorf("%s: got %s, want %s", name, rowsOf(result.Batch)[0], c.want)
		case !fails && (len(result.Differences) == 0) != (string(result.Batch.RowText(0)) == before):
			t.Errorf("%s: differences %+v", name, result.Differences)
		}
	}
}

func TestChangesKeepTheirKeysAndPositions(t *testing.T) {
	t.Parallel()
	schema := &record.Schema{Path: record.TablePath{Table: "t"}, PrimaryKey: &record.PrimaryKey{Columns: []string{"id"}},
		Columns: []record.Column{{Name: "id", Type: record.Of(record.Int)}, of(record.Int), {Name: "n", Type: record.DecimalOf(5, 2)}}}
	in := batch(t, schema, "1|300|1", "300|300|1", "2|400|1", "2|500|1", "3|1|1", "3|600|nan", "4|1|nan")
	in.Kinds = []record.RowKind{
		record.Insert, record.Insert, record.UpdateBefore, record.UpdateAfter, record.UpdateBefore, record.UpdateAfter, record.Delete,
	}
	in.Ordinals = nil
	in.To.Rows = 7
	limits := []fit.Limits{tiny, tiny, money}
	result := apply(t, clamps, Target{Limits: limits, Key: []string{"id"}}, in)
	out, err := result.Accepted()
	if err != nil {
		t.Fatal(err)
	}
	if want := []string{"1|255|1.00", "2|255|1.00", "2|255|1.00", "4|1|null"}; !slices.Equal(rowsOf(out), want) {
		t.Errorf("rows %q, want %q", rowsOf(out), want)
	}
	keepsKinds := out.BeginsUpdate(1) && out.Kind(3) == record.Delete
	if !slices.Equal(out.Ordinals, []int64{1, 3, 4, 7}) || out.To.Rows != 7 || !keepsKinds {
		t.Errorf("the rows have lost their places: %+v", out)
	}
	if !strings.Contains(result.Rejected[1].Error(), "a value in a key is never changed") {
		t.Errorf("rejected with %v", result.Rejected[1])
	}
	if d := result.Differences; len(d) != 1 || d[0].Table != "t" || d[0].Column != "v" || d[0].Count != 2 || d[0].Example != "300" {
		t.Errorf("differences %+v, want the two new values of v", d)
	}
	if appended := apply(t, clamps, Target{Limits: limits}, in); appended.Rejected[1] == nil || appended.Rejected[6] == nil {
		t.Errorf("a sink without a key gets a changed primary key, or a delete with a lost value: %v", appended.Rejected)
	}
}

func TestElementsOfArrays(t *testing.T) {
	t.Parallel()
	schema := &record.Schema{Columns: []record.Column{{Name: "v", Type: record.ArrayOf(record.DecimalOf(5, 1))}}}
	limits := money
	limits.Precision.Array = true
	result := apply(t, clamps, Target{Limits: []fit.Limits{limits}}, batch(t, schema, "1;infinity;null;-500", "null", "nan", "2"))
	out, err := result.Accepted()
	if err != nil {
		t.Fatal(err)
	}
	want := rowsOf(batch(t, schema, "1;99.9;null;-99.9", "null", "2"))
	if !slices.Equal(rowsOf(out), want) || result.Differences[0].Count != 2 {
		t.Errorf("rows %q with %+v, want %q", rowsOf(out), result.Differences, want)
	}
}
