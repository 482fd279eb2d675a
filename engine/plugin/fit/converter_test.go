package fit

import (
	"fmt"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/extensions"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/record"
)

func typeOf(t *testing.T, text string) record.Type {
	t.Helper()
	out, err := record.ParseType(text)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

func fromJSON(t *testing.T, dt arrow.DataType, text string) arrow.Array {
	t.Helper()
	a, _, err := array.FromJSON(memory.DefaultAllocator, dt, strings.NewReader(text))
	if err != nil {
		t.Fatalf("%s of %s: %v", text, dt, err)
	}
	return a
}

func TestConversions(t *testing.T) {
	t.Parallel()
	ms := &arrow.TimestampType{Unit: arrow.Millisecond}
	ns := &arrow.TimestampType{Unit: arrow.Nanosecond}
	sec := &arrow.TimestampType{Unit: arrow.Second, TimeZone: "UTC"}
	pairList := arrow.ListOf(arrow.StructOf(arrow.Field{Name: "k", Type: arrow.BinaryTypes.String, Nullable: true}, arrow.Field{Name: "v", Type: arrow.PrimitiveTypes.Int64, Nullable: true}))
	d92 := &arrow.Decimal128Type{Precision: 9, Scale: 2}
	for _, c := range []struct {
		from     arrow.DataType
		in       string
		to       string
		want     string
		rejected string
	}{
		{from: arrow.PrimitiveTypes.Int64, in: `[1, null, 300, -128]`, to: "tinyint", want: "[1 (null) 0 -128]", rejected: "2"},
		{from: arrow.PrimitiveTypes.Int8, in: `[1, null]`, to: "bigint", want: "[1 (null)]"},
		{from: arrow.PrimitiveTypes.Uint64, in: `[18446744073709551615, 7]`, to: "bigint", want: "[0 7]", rejected: "0"},
		{from: arrow.PrimitiveTypes.Uint64, in: `[18446744073709551615, null]`, to: "decimal(20,0)", want: "[18446744073709551615 (null)]"},
		{from: arrow.PrimitiveTypes.Uint32, in: `[4294967295]`, to: "int", want: "[0]", rejected: "0"},
		{from: arrow.PrimitiveTypes.Int32, in: `[5, -5]`, to: "decimal(10,2)", want: "[5 -5]"},
		{from: arrow.PrimitiveTypes.Int32, in: `[5, null]`, to: "double", want: "[5 (null)]"},
		{from: arrow.PrimitiveTypes.Int32, in: `[5, null]`, to: "string", want: "[5 (null)]"},
		{from: d92, in: `["1.50", "2.00", null]`, to: "int", want: "[0 2 (null)]", rejected: "0"},
		{from: d92, in: `["1.50", "1234567.25"]`, to: "decimal(7,1)", want: "[1.5 0]", rejected: "1"},
		{from: d92, in: `["-1.25"]`, to: "double", want: "[-1.25]"},
		{from: d92, in: `["1.50"]`, to: "decimal(38,10)", want: "[1.5]"},
		{from: &arrow.Decimal256Type{Precision: 40, Scale: 0}, in: `["1234567890123456789012345678901234567890", "7"]`, to: "decimal(38,0)", want: "[0 7]", rejected: "0"},
		{from: arrow.PrimitiveTypes.Float64, in: `[1e300, 0.5, null]`, to: "float", want: "[0 0.5 (null)]", rejected: "0"},
		{from: arrow.FixedWidthTypes.Float16, in: `[0.5]`, to: "float", want: "[0.5]"},
		{from: arrow.PrimitiveTypes.Float64, in: `[3, null, 0.5, 1e19]`, to: "bigint", want: "[3 (null) 0 0]", rejected: "2 3"},
		{from: arrow.PrimitiveTypes.Float64, in: `[0.1, null]`, to: "decimal(10,2)", want: "[0.1 (null)]"},
		{from: arrow.PrimitiveTypes.Float64, in: `[1.5, 2, null]`, to: "string", want: "[1.5 2.0 (null)]"},
		{from: d92, in: `["1.50", null]`, to: "string", want: "[1.50 (null)]"},
		{from: &arrow.Decimal256Type{Precision: 40, Scale: 1}, in: `["123456789012345678901234567890123456789.5"]`, to: "string", want: "[123456789012345678901234567890123456789.5]"},
		{from: arrow.FixedWidthTypes.Date32, in: `["2020-02-29", null]`, to: "string", want: "[2020-02-29 (null)]"},
		{from: arrow.FixedWidthTypes.Time32s, in: `["01:02:03"]`, to: "string", want: "[01:02:03]"},
		{from: ms, in: `["2020-01-02 03:04:05.678"]`, to: "string", want: "[2020-01-02T03:04:05.678]"},
		{from: arrow.ListOf(arrow.PrimitiveTypes.Int32), in: `[[1, null], null]`, to: "string", want: "[[1,null] (null)]"},
		{from: arrow.ListOf(arrow.PrimitiveTypes.Int32), in: `[[1, null], null]`, to: "array<string>", want: `[["1",null] (null)]`},
		{from: arrow.MapOf(arrow.BinaryTypes.String, arrow.PrimitiveTypes.Int64), in: `[[{"key": "k", "value": 1}], null]`, to: "string", want: `[{"k":1} (null)]`},
		{from: extensions.NewUUIDType(), in: `["00010203-0405-0607-0809-0a0b0c0d0e0f", null]`, to: "string", want: "[00010203-0405-0607-0809-0a0b0c0d0e0f (null)]"},
		{from: extensions.NewUUIDType(), in: `["00010203-0405-0607-0809-0a0b0c0d0e0f", null]`, to: "bytes", want: "[AAECAwQFBgcICQoLDA0ODw== (null)]"},
		{from: arrow.FixedWidthTypes.Time64us, in: `["01:02:03", null]`, to: "time", want: "[01:02:03.000000 (null)]"},
		{from: arrow.BinaryTypes.String, in: `["7", null, "x"]`, to: "int", want: "[7 (null) 0]", rejected: "2"},
		{from: arrow.BinaryTypes.String, in: `["2020-02-29", null]`, to: "date", want: "[2020-02-29 (null)]"},
		{from: arrow.FixedWidthTypes.Boolean, in: `[true, null]`, to: "string", want: "[true (null)]"},
		{from: arrow.BinaryTypes.LargeString, in: `["ä", null]`, to: "string", want: "[ä (null)]"},
		{from: arrow.BinaryTypes.String, in: `["abc"]`, to: "bytes", want: "[YWJj]"},
		{from: arrow.BinaryTypes.Binary, in: `["YWJj", "/w=="]`, to: "string", want: "[abc \xff]", rejected: "1"},
		{from: &arrow.FixedSizeBinaryType{ByteWidth: 3}, in: `["YWJj", null]`, to: "bytes", want: "[YWJj (null)]"},
		{from: ms, in: `["2020-01-02 03:04:05.678", null]`, to: "timestamp", want: "[2020-01-02T03:04:05.678 (null)]"},
		{from: ns, in: `["1969-12-31 23:59:59.999999999"]`, to: "timestamp", want: "[1969-12-31T23:59:59.999999]"},
		{from: sec, in: `["2020-01-02 03:04:05Z"]`, to: "timestamp_tz", want: "[2020-01-02T03:04:05Z]"},
		{from: sec, in: `["9999-01-01 00:00:00Z"]`, to: "timestamp(9)", want: "[1970-01-01T00:00:00]", rejected: "0"},
		{from: ms, in: `["1969-12-31 23:00:00"]`, to: "date", want: "[1969-12-31]"},
		{from: ms, in: `["1969-12-31 23:00:00.5"]`, to: "time", want: "[23:00:00.500000]"},
		{from: arrow.FixedWidthTypes.Date32, in: `["2020-02-29"]`, to: "timestamp", want: "[2020-02-29T00:00:00]"},
		{from: arrow.FixedWidthTypes.Date64, in: `["2020-02-29"]`, to: "date", want: "[2020-02-29]"},
		{from: arrow.FixedWidthTypes.Time32s, in: `["01:02:03"]`, to: "time(9)", want: "[01:02:03.000000000]"},
		{from: arrow.Null, in: `[null, null]`, to: "int", want: "[(null) (null)]"},
		{from: &arrow.DictionaryType{IndexType: arrow.PrimitiveTypes.Int8, ValueType: arrow.BinaryTypes.String}, in: `["a", null, "b", "a"]`, to: "string", want: "[a (null) b a]"},
		{from: &arrow.DictionaryType{IndexType: arrow.PrimitiveTypes.Int8, ValueType: arrow.PrimitiveTypes.Int64}, in: `[1, 1000, 1]`, to: "tinyint", want: "[1 (null) 1]", rejected: "1"},
		{from: arrow.LargeListOf(arrow.PrimitiveTypes.Int64), in: `[[1, 2], null, [], [3, 70000], [4]]`, to: "array<smallint>", want: "[[1,2] (null) [] [3,0] [4]]", rejected: "3"},
		{from: arrow.FixedSizeListOf(2, arrow.PrimitiveTypes.Int64), in: `[[1, 2], null, [3, 4]]`, to: "array<int>", want: "[[1,2] (null) [3,4]]"},
		{from: arrow.MapOf(arrow.BinaryTypes.String, arrow.PrimitiveTypes.Int64), in: `[[{"key": "k", "value": 1}], null]`, to: "map<string, int>", want: `[[{"key":"k","value":1}] (null)]`},
		{from: pairList, in: `[[{"k": "a", "v": 1}, {"k": "b", "v": null}], null, [{"k": null, "v": 2}]]`, to: "map<string, int>",
			want: `[[{"key":"a","value":1},{"key":"b","value":null}] (null) [{"key":"","value":2}]]`, rejected: "2"},
		{from: arrow.StructOf(arrow.Field{Name: "b", Type: arrow.BinaryTypes.String, Nullable: true}), in: `[{"b": "x"}, null]`,
			to: "{a = int, b = string}", want: `[{"a":null,"b":"x"} (null)]`},
		{from: arrow.StructOf(arrow.Field{Name: "A", Type: arrow.PrimitiveTypes.Int64, Nullable: true}, arrow.Field{Name: "b", Type: arrow.BinaryTypes.String, Nullable: true}),
			in: `[{"A": 1, "b": "x"}, null, {"A": null, "b": "y"}]`, to: "{b = string, a = int}", want: `[{"a":1,"b":"x"} (null) {"a":null,"b":"y"}]`},
	} {
		name := fmt.Sprintf("%s as %s", c.from, c.to)
		convert, err := NewConverter(c.from, typeOf(t, c.to))
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		// The same with a slice of the array.
		in := fromJSON(t, c.from, c.in)
		for _, cut := range []int{0, 1} {
			if in.Len() <= 2*cut {
				continue
			}
			part := array.NewSlice(in, int64(cut), int64(in.Len()-cut))
			var rejected []int
			got, err := convert(part, func(row int, err error) { rejected = append(rejected, row+cut) })
			if err != nil {
				t.Errorf("%s: %v", name, err)
				continue
			}
			if want := typeOf(t, c.to).Arrow(); !arrow.TypeEqual(got.DataType(), want) {
				t.Errorf("%s: the result is %s", name, got.DataType())
			}
			var text []string
			for i := range got.Len() {
				text = append(text, got.ValueStr(i))
			}
			if cut == 0 {
				if s := fmt.Sprint(text); s != c.want {
					t.Errorf("%s: %s, want %s", name, s, c.want)
				}
				if s := strings.Trim(fmt.Sprint(rejected), "[]"); s != c.rejected {
					t.Errorf("%s: rejected rows %s, want %s", name, s, c.rejected)
				}
				continue
			}
			whole, _ := convert(in, func(int, error) {})
			for i := range text {
				if w := whole.ValueStr(i + cut); text[i] != w {
					t.Errorf("%s: row %d of a slice is %s, want %s", name, i, text[i], w)
				}
			}
		}
	}
}

func TestImpossibleConversions(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		from arrow.DataType
		to   string
	}{
		{arrow.PrimitiveTypes.Int32, "date"}, {arrow.StructOf(arrow.Field{Name: "a", Type: arrow.BinaryTypes.String}), "map<string, string>"},
		{arrow.FixedWidthTypes.Date32, "time"}, {arrow.FixedWidthTypes.Time64us, "timestamp"}, {arrow.FixedWidthTypes.Boolean, "int"},
		{arrow.PrimitiveTypes.Int32, "array<int>"}, {arrow.ListOf(arrow.FixedWidthTypes.Boolean), "array<int>"}, {arrow.PrimitiveTypes.Int32, "bytes"},
	} {
		if _, err := NewConverter(c.from, typeOf(t, c.to)); err == nil || !strings.Contains(err.Error(), "cannot be read as") {
			t.Errorf("%s as %s: error %v", c.from, c.to, err)
		}
	}
}

func TestTextsAndTimesOutOfRange(t *testing.T) {
	t.Parallel()
	texts := array.NewStringBuilder(memory.DefaultAllocator)
	texts.AppendValues([]string{"ä", "\xc3", "b"}, nil)
	times := array.NewTime64Builder(memory.DefaultAllocator, arrow.FixedWidthTypes.Time64us.(*arrow.Time64Type))
	times.AppendValues([]arrow.Time64{-1_000_000, 86_400_000_000}, nil)
	for _, c := range []struct {
		in       arrow.Array
		to, want string
	}{{texts.NewArray(), "string", "[1]"}, {times.NewArray(), "time", "[0 1]"}} {
		convert, err := NewConverter(c.in.DataType(), typeOf(t, c.to))
		if err != nil {
			t.Fatal(err)
		}
		rejected := []int{}
		got, err := convert(c.in, func(row int, _ error) { rejected = append(rejected, row) })
		if err != nil {
			t.Fatal(err)
		}
		text := fmt.Sprint(rejected)
		got.Release()
		if text != c.want {
			t.Errorf("%s: %s, want %s", c.to, text, c.want)
		}
	}
}

func TestACharacterSplitBetweenRowsIsNotText(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		texts []string
		skip  int64 // rows before the slice
		want  string
	}{
		{nil, 0, "[]"},
		{[]string{"ä", "", "ö", ""}, 0, "[]"},
		{[]string{"a\xc3", "\xa4b"}, 0, "[0 1]"},
		{[]string{"\xe2\x82", "", "\xac", "ä"}, 0, "[0 2]"},
		{[]string{"abc", "ä", "\xc3", "\xa4"}, 1, "[1 2]"},
	} {
		b := array.NewStringBuilder(memory.DefaultAllocator)
		b.AppendValues(c.texts, nil)
		texts := array.NewSlice(b.NewArray(), c.skip, int64(len(c.texts)))
		var rejected []int
		_, err := checkText(texts, func(row int, _ error) { rejected = append(rejected, row) })
		if err != nil || fmt.Sprint(rejected) != c.want {
			t.Errorf("%q: rows %v are rejected, want %s; error %v", c.texts, rejected, c.want, err)
		}
	}
}

func TestFind(t *testing.T) {
	t.Parallel()
	fields := []arrow.Field{{Name: "a"}, {Name: "Id"}, {Name: "ID"}, {Name: "Name"}}
	for name, want := range map[string]int{"a": 0, "A": 0, "ID": 2, "Id": 1, "name": 3, "x": -1} {
		if got, err := FindField(fields, name); err != nil || got != want {
			t.Errorf("%s is column %d, want %d; error %v", name, got, want, err)
		}
	}
	if _, err := FindField(fields, "id"); err == nil || !strings.Contains(err.Error(), `can be "Id" or "ID"`) {
		t.Errorf("error %v for a name that fits two columns", err)
	}
}
