package pgbinary

import (
	"encoding/binary"
	"encoding/hex"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/decimal128"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/record"
)

// builder returns a builder for a column of type t.
func builder(t record.Type) array.Builder {
	return array.NewBuilder(memory.DefaultAllocator, t.Arrow())
}

// decode returns the value that v has in a column, as text.
func decode(t *testing.T, oid uint32, modifier int32, v []byte) string {
	t.Helper()
	typ, _ := TypeOf(oid, modifier)
	b := builder(typ)
	defer b.Release()
	d, err := NewDecoder([]Column{{Name: "c", OID: oid, Type: typ}}, []array.Builder{b})
	if err != nil {
		t.Fatal(err)
	}
	if err := d.Row([][]byte{v}); err != nil {
		if columns, rows := d.Build(); rows != 1 || columns[0].Len() != 1 {
			t.Errorf("%x: %d rows and %d values after an error", v, rows, columns[0].Len())
		}
		return err.Error()
	}
	columns, _ := d.Build()
	return typ.String() + " " + columns[0].ValueStr(0)
}

// The values are as PostgreSQL 15 sends them.
func TestValuesOfTheServer(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		oid      uint32
		modifier int32
		hex      string
		want     string
	}{
		{boolOID, -1, "01", "BOOLEAN true"},
		{int2OID, -1, "8000", "SMALLINT -32768"},
		{int4OID, -1, "7fffffff", "INT 2147483647"},
		{int8OID, -1, "ffffffffffffffff", "BIGINT -1"},
		{oidOID, -1, "ffffffff", "BIGINT 4294967295"},
		{float8OID, -1, "7ff8000000000000", "DOUBLE NaN"},
		{moneyOID, -1, "00000000000004d2", "Decimal(30, 2) 12.34"},
		{numericOID, (10<<16 | 2) + 4, "000200000000000200010d48", "Decimal(10, 2) 1.34"},
		{numericOID, (10<<16 | 2) + 4, "0002000040000002000100c8", "Decimal(10, 2) -1.02"},
		{numericOID, (10<<16 | 2) + 4, "0000000000000002", "Decimal(10, 2) 0"},
		{numericOID, 38<<16 + 4, "000100090000000003e7", "more than 38 digits before the point"},
		{numericOID, (10<<16 | 2) + 4, "00000000c0000000", "NaN has no equivalent"},
		{numericOID, (10<<16 | 2) + 4, "00000000d0000000", "infinity has no equivalent"},
		{numericOID, (10<<16 | 2) + 4, "00020000000000030001000a", "more than 2 digits after the point"},
		{numericOID, (4<<16 | 2) + 4, "0001000000000000007b", "more than 2 digits before the point"},
		{textOID, -1, "c3a4", "STRING ä"},
		{jsonbOID, -1, "017b7d", "STRING {}"},
		{uuidOID, -1, "550e8400e29b41d4a716446655440000", "STRING 550e8400-e29b-41d4-a716-446655440000"},
		{byteaOID, -1, "00ff", "BYTES AP8="},
		{dateOID, -1, "00002245", "DATE 2024-01-08"},
		{dateOID, -1, "7fffffff", "infinity has no equivalent"},
		{timestampOID, -1, "8000000000000000", "infinity has no equivalent"},
		{timestampOID, -1, "0000000000000001", "TIMESTAMP 2000-01-01T00:00:00.000001"},
		{timestamptzOID, -1, "ffffffffffffffff", "TIMESTAMP_TZ 1999-12-31T23:59:59.999999Z"},
		{timeOID, -1, "0000000000989680", "TIME 00:00:10.000000"},
		{int4OID, -1, "7fff", "a value of type 23 has 2 bytes"},
		{1007, -1, "0000000100000001000000170000000200000001" + "00000004" + "00000005" + "ffffffff", "ARRAY<INT> [5,null]"},
		{1007, -1, "000000000000000000000017", "ARRAY<INT> []"},
		{1007, -1, "000000020000000000000017" + "00000001000000010000000100000001" + "0000000400000005", "2 dimensions"},
		{1007, -1, "0000000100000000000000177fffffff00000001" + "0000000400000005", "2147483647 elements in 8 bytes"},
	} {
		v, err := hex.DecodeString(c.hex)
		if err != nil {
			t.Fatal(err)
		}
		if got := decode(t, c.oid, c.modifier, v); !strings.Contains(got, c.want) {
			t.Errorf("type %d, %s: %s, want %s", c.oid, c.hex, got, c.want)
		}
	}
}

func TestSentinels(t *testing.T) {
	t.Parallel()
	const dateArrayOID = 1182
	for _, c := range []struct {
		oid  uint32
		hex  string
		want record.Sentinel
	}{
		{dateOID, "7fffffff", record.Infinity},
		{dateOID, "80000000", record.MinusInfinity},
		{dateOID, "00002245", record.NoSentinel},
		{timestampOID, "8000000000000000", record.MinusInfinity},
		{timestamptzOID, "7fffffffffffffff", record.Infinity},
		{numericOID, "00000000c0000000", record.NaN},
		{numericOID, "00000000d0000000", record.Infinity},
		{numericOID, "00000000f0000000", record.MinusInfinity},
		{dateArrayOID, "00000001000000000000043a0000000100000001" + "0000000480000000", record.MinusInfinity},
	} {
		v, err := hex.DecodeString(c.hex)
		if err != nil {
			t.Fatal(err)
		}
		typ, _ := TypeOf(c.oid, -1)
		d, err := NewDecoder([]Column{{Name: "c", OID: c.oid, Type: typ, Sentinels: true}}, []array.Builder{builder(typ)})
		if err == nil {
			err = d.Row([][]byte{v})
		}
		if err != nil {
			t.Fatal(err)
		}
		columns, _ := d.Build()
		values := columns[0]
		if list, ok := values.(*array.List); ok {
			values = list.ListValues()
		}
		if got := record.SentinelAt(values, 0); got != c.want {
			t.Errorf("type %d, %s: %q, want %q", c.oid, c.hex, got, c.want)
		}
	}
}

// transfer encodes a column for a target and decodes it again.
func transfer(t *testing.T, from record.Type, col arrow.Array, oid uint32, modifier int32) (arrow.Array, error) {
	t.Helper()
	e, err := NewEncoder([]record.Type{from}, []Target{{"c", oid}})
	if err != nil {
		t.Fatal(err)
	}
	e.Bind([]arrow.Array{col})
	typ, _ := TypeOf(oid, modifier)
	b := builder(typ)
	defer b.Release()
	d, err := NewDecoder([]Column{{Name: "c", OID: oid, Type: typ}}, []array.Builder{b})
	if err != nil {
		t.Fatal(err)
	}
	for row := range col.Len() {
		out, err := e.Row([]byte("before"), row)
		if err != nil {
			if string(out) != "before" {
				t.Errorf("a part of the rejected row stays: %q", out)
			}
			return nil, err
		}
		out = out[len("before"):]
		if fields := binary.BigEndian.Uint16(out); fields != 1 {
			t.Fatalf("%d fields", fields)
		}
		size, value := int32(binary.BigEndian.Uint32(out[2:])), out[6:]
		if size < 0 {
			value = nil
		} else if int(size) != len(value) {
			t.Fatalf("%d bytes of %d", size, len(value))
		}
		if err := d.Row([][]byte{value}); err != nil {
			return nil, err
		}
	}
	columns, _ := d.Build()
	return columns[0], nil
}

func TestValuesThatFitAreTheSameAfterward(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		typ    string
		values string // as JSON
		oid    uint32
		want   string // an error, or "" if the values are the same
	}{
		{"boolean", `[true, false, null]`, boolOID, ""},
		{"smallint", `[-32768, 32767]`, int2OID, ""},
		{"int", `[-2147483648, null]`, int4OID, ""},
		{"bigint", `[9223372036854775807]`, int8OID, ""},
		{"float", `[1.1, null]`, float4OID, ""},
		{"double", `[1.1, -1e300]`, float8OID, ""},
		{"string", `["ä😀", "", null]`, textOID, ""},
		{"string", `["{\"a\": 1}"]`, jsonbOID, ""},
		{"string", `["550e8400-e29b-41d4-a716-446655440000"]`, uuidOID, ""},
		{"bytes", `["AP8=", null]`, byteaOID, ""},
		{"date", `["0001-01-01", "9999-12-31"]`, dateOID, ""},
		{"time", `["23:59:59.999999"]`, timeOID, ""},
		{"timestamp", `["1900-01-01 00:00:00.000001", null]`, timestampOID, ""},
		{"timestamp_tz", `["2024-03-31T01:00:00Z"]`, timestamptzOID, ""},
		{"array<string>", `[["a", null, ""], [], null]`, 1009, ""},
		{"array<bigint>", `[[1, 2]]`, 1016, ""},
		{"int", `[32768]`, int2OID, "column c: 32768 is out of range for smallint"},
		{"bigint", `[2147483648]`, int4OID, "2147483648 is out of range for integer"},
		{"double", `[1e300]`, float4OID, "out of range for real"},
		{"string", `["a\u0000b"]`, textOID, "character 2 is NUL"},
		{"string", `["x"]`, uuidOID, `"x" is not a UUID`},
		{"array<int>", `[[1, 99999]]`, 1005, "element 2: 99999 is out of range for smallint"},
	} {
		typ, err := record.ParseType(c.typ)
		if err != nil {
			t.Fatal(err)
		}
		col, _, err := array.FromJSON(memory.DefaultAllocator, typ.Arrow(), strings.NewReader(c.values))
		if err != nil {
			t.Fatal(c.typ, err)
		}
		got, err := transfer(t, typ, col, c.oid, -1)
		switch {
		case c.want != "":
			if err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("%s %s: %v, want %s", c.typ, c.values, err, c.want)
			}
		case err != nil:
			t.Errorf("%s %s: %v", c.typ, c.values, err)
		case !array.Equal(col, got):
			t.Errorf("%s %s became %s", c.typ, c.values, got)
		}
	}
}

func TestOtherTypesOfTheSourceAreConverted(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		typ, value string
		oid        uint32
		want       string
	}{
		{"tinyint", `7`, int8OID, "7"},
		{"int", `-7`, float8OID, "-7"},
		{"bigint", `9223372036854775807`, numericOID, "9223372036854775807"},
		{"int", `5`, textOID, "5"},
		{"date", `"2024-02-29"`, timestampOID, "2024-02-29T00:00:00"},
		{"timestamp", `"2024-02-29 10:00:00"`, textOID, "2024-02-29 10:00:00"},
	} {
		typ, err := record.ParseType(c.typ)
		if err != nil {
			t.Fatal(err)
		}
		col, _, err := array.FromJSON(memory.DefaultAllocator, typ.Arrow(), strings.NewReader("["+c.value+"]"))
		if err != nil {
			t.Fatal(err)
		}
		got, err := transfer(t, typ, col, c.oid, -1)
		if err != nil || got.ValueStr(0) != c.want {
			t.Errorf("%s %s: %v, %v, want %s", c.typ, c.value, got, err, c.want)
		}
	}
	for from, oid := range map[string]uint32{"string": int4OID, "timestamp": dateOID, "double": numericOID, "array<array<int>>": 1007, "row": int4OID} {
		typ, err := record.ParseType(strings.Replace(from, "row", "map<string, int>", 1))
		if err != nil {
			t.Fatal(err)
		}
		if _, err := NewEncoder([]record.Type{typ}, []Target{{"c", oid}}); err == nil {
			t.Errorf("%s is written as type %d", from, oid)
		}
	}
}

func TestNullsAndPartsOfColumnsStayInTheirRows(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		typ    record.Type
		oid    uint32
		values string
	}{
		{record.Of(record.Int), int4OID, `[1, null, -3, null, 5, 6, 7, 8, 9, 10]`},
		{record.Of(record.BigInt), int8OID, `[null, 2, 3, 4, 5, 6, 7, 8, null, null]`},
		{record.Of(record.Double), float8OID, `[1.5, null, 0, -0.25, 5, 6, 7, 8, 9, 1e300]`},
		{record.Of(record.Date), dateOID, `["1970-01-01", null, "1999-12-31", "2000-01-01", "2024-02-29", null, null, "2030-01-01", null, "2031-01-01"]`},
		{record.Of(record.Timestamp), timestampOID, `[null, "1999-12-31 23:59:59.999999", "2000-01-01 00:00:00", null, null, null, null, null, null, null]`},
		{record.DecimalOf(20, 2), numericOID, `["0.00", null, "-1.05", "10000.00", "99990000.01", "0.10", "123456789012345678.90", "1.00", "20000.50", null]`},
		{record.Of(record.String), textOID, `["", null, "a", "bc", "\u0000", "ä", null, "", "x", null]`},
		{record.Of(record.Bytes), byteaOID, `["", null, "AP8=", "AA==", null, null, null, null, "AP8=", null]`},
	} {
		whole, _, err := array.FromJSON(memory.DefaultAllocator, c.typ.Arrow(), strings.NewReader(c.values))
		if err != nil {
			t.Fatal(c.typ, err)
		}
		for _, from := range []int64{0, 1, 3} {
			part := array.NewSlice(whole, from, int64(whole.Len()))
			clean := part
			if c.oid == textOID { // without the one that PostgreSQL refuses
				clean = array.NewSlice(whole, 5, int64(whole.Len()))
				if _, err := transfer(t, c.typ, part, c.oid, -1); err == nil || !strings.Contains(err.Error(), "NUL") {
					t.Errorf("a NUL is sent: %v", err)
				}
			}
			modifier := int32(-1)
			if c.oid == numericOID {
				modifier = (20<<16 | 2) + 4
			}
			got, err := transfer(t, c.typ, clean, c.oid, modifier)
			if err != nil || !array.Equal(got, clean) {
				t.Errorf("%s from %d: %v %v, want %v", c.typ, from, got, err, clean)
			}
		}
	}
}

func TestALargeTextTakesNoRoomInTheNextBatch(t *testing.T) {
	t.Parallel()
	typ := record.Of(record.String)
	d, err := NewDecoder([]Column{{Name: "c", OID: textOID, Type: typ}}, []array.Builder{builder(typ)})
	if err != nil {
		t.Fatal(err)
	}
	if err := d.Row([][]byte{make([]byte, 16*maxRoom)}); err != nil {
		t.Fatal(err)
	}
	d.Build()
	if room := cap(d.cells[0].bytes); room > 2*maxRoom {
		t.Errorf("%d bytes are kept for the next texts", room)
	}
}

func FuzzDecoder(f *testing.F) {
	for oid := range elements {
		f.Add(oid, []byte{0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 23, 0, 0, 0, 1, 0, 0, 0, 1, 0, 0, 0, 4, 0, 0, 0, 5})
	}
	f.Add(uint32(numericOID), []byte{0, 2, 0, 0, 0, 0, 0, 2, 0, 1, 13, 72})
	f.Fuzz(func(t *testing.T, oid uint32, v []byte) {
		if _, ok := TypeOf(oid, -1); ok && v != nil {
			decode(t, oid, -1, v)
			typ, _ := TypeOf(oid, -1)
			wantSameAsRows(t, []Column{{OID: oid, Type: typ}}, [][][]byte{{v}, {nil}, {v}, {v}})
		}
	})
}

func rowsOf(b *testing.B) (types []record.Type, to []Target, columns []arrow.Array) {
	const n = 4096
	add := func(typ record.Type, oid uint32, fill func(b array.Builder, i int)) {
		c := builder(typ)
		for i := range n {
			fill(c, i)
		}
		types = append(types, typ)
		to = append(to, Target{"c", oid})
		columns = append(columns, c.NewArray())
	}
	for range 4 {
		add(record.Of(record.BigInt), int8OID, func(b array.Builder, i int) { b.(*array.Int64Builder).Append(int64(i)) })
		add(record.DecimalOf(12, 2), numericOID, func(b array.Builder, i int) {
			b.(*array.Decimal128Builder).Append(decimal128.FromI64(int64(i) * 12345))
		})
		add(record.Of(record.Date), dateOID, func(b array.Builder, i int) { b.(*array.Date32Builder).Append(arrow.Date32(i)) })
		add(record.Of(record.String), textOID, func(b array.Builder, _ int) { b.(*array.StringBuilder).Append("DELIVER IN PERSON") })
	}
	return types, to, columns
}

// BenchmarkEncode writes rows with 16 columns.
func BenchmarkEncode(b *testing.B) {
	types, to, columns := rowsOf(b)
	e, err := NewEncoder(types, to)
	if err != nil {
		b.Fatal(err)
	}
	var out []byte
	for i := 0; b.Loop(); i++ {
		if row := i % 4096; row == 0 {
			out = out[:0]
			e.Bind(columns)
		}
		if out, err = e.Row(out, i%4096); err != nil {
			b.Fatal(err)
		}
	}
}

// BenchmarkDecode reads the same rows.
func BenchmarkDecode(b *testing.B) {
	types, to, columns := rowsOf(b)
	e, err := NewEncoder(types, to)
	if err != nil {
		b.Fatal(err)
	}
	e.Bind(columns)
	out, err := e.Row(nil, 4095)
	if err != nil {
		b.Fatal(err)
	}
	values := make([][]byte, len(to))
	for i, rest := 0, out[2:]; i < len(values); i++ {
		size := binary.BigEndian.Uint32(rest)
		values[i], rest = rest[4:4+size], rest[4+size:]
	}
	into := make([]array.Builder, len(to))
	from := make([]Column, len(to))
	for i, c := range to {
		into[i] = builder(types[i])
		from[i] = Column{Name: c.Name, OID: c.OID, Type: types[i]}
	}
	d, err := NewDecoder(from, into)
	if err != nil {
		b.Fatal(err)
	}
	for i := 0; b.Loop(); i++ {
		if i%4096 == 0 {
			columns, _ := d.Build()
			for _, c := range columns {
				c.Release()
			}
		}
		if err := d.Row(values); err != nil {
			b.Fatal(err)
		}
	}
}
