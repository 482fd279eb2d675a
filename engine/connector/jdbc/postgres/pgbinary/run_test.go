package pgbinary

import (
	"encoding/binary"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/decimal128"
	"github.com/jackc/pgx/v5/pgproto3"

	"seikan/engine/record"
)

var noLimits = Limits{Rows: math.MaxInt, Bytes: math.MaxInt}

func messagesOf(t testing.TB, rows ...[][]byte) (data []byte) {
	for _, values := range rows {
		var err error
		if data, err = (&pgproto3.DataRow{Values: values}).Encode(data); err != nil {
			t.Fatal(err)
		}
	}
	return data
}

func decoderOf(t testing.TB, columns []Column) *Decoder {
	var builders []array.Builder
	for _, c := range columns {
		builders = append(builders, builder(c.Type))
	}
	d, err := NewDecoder(columns, builders)
	if err != nil {
		t.Fatal(err)
	}
	return d
}

// contentOf returns the bytes of a column. Unlike its values, they are equal for NaN.
func contentOf(column arrow.Array) (content []string) {
	for _, data := range append(column.Data().Children(), column.Data()) {
		for _, buffer := range data.Buffers() {
			if buffer != nil {
				content = append(content, string(buffer.Bytes()))
			}
		}
	}
	return append(content, fmt.Sprint(column.Len(), column.NullN()))
}

// wantSameAsRows requires that two runs of some rows yield the values and errors that Row yields.
func wantSameAsRows(t *testing.T, columns []Column, rows [][][]byte) {
	t.Helper()
	byRow, byRun := decoderOf(t, columns), decoderOf(t, columns)
	for range 2 {
		var run Run
		data := messagesOf(t, rows...)
		if length, _ := run.Scan(data, len(columns), noLimits); length != len(data) {
			t.Fatalf("%d of %d bytes are taken for rows", length, len(data))
		}
		wrong := append(byRun.Rows(&run), make([]error, len(rows))...)
		for i, values := range rows {
			if err := byRow.Row(values); fmt.Sprint(err) != fmt.Sprint(wrong[i]) {
				t.Fatalf("%+v, row %x: got the error %v, want %v", columns, values, wrong[i], err)
			}
		}
	}
	got, gotRows := byRun.Build()
	want, wantRows := byRow.Build()
	for i, c := range columns {
		if gotRows != wantRows || !reflect.DeepEqual(contentOf(got[i]), contentOf(want[i])) {
			t.Fatalf("%+v: got %v, want %v", c, got[i], want[i])
		}
	}
}

// randomNumeric is often at the limits of parseShort, and sometimes damaged.
func randomNumeric(r *rand.Rand) []byte {
	count := r.IntN(6)
	signs := []uint16{0, 0, 0, 0, negative, negative, negative, notANumber, infinite, negativeInfinite, 1}
	words := []uint16{uint16(count), uint16(r.IntN(8) - 3), signs[r.IntN(len(signs))], 2}
	for range count {
		digits := []uint16{0, 1, 10, 100, 1000, 9000, 9900, 9999, 9999, uint16(r.IntN(numericBase)), uint16(r.IntN(numericBase))}
		if r.IntN(20) == 0 {
			digits = []uint16{numericBase, 0x8000, 0xffff}
		}
		words = append(words, digits[r.IntN(len(digits))])
	}
	v, _ := binary.Append(nil, binary.BigEndian, words) // the type is valid
	return v
}

func randomValue(r *rand.Rand, oid uint32) []byte {
	text := make([]byte, r.IntN(70))
	for i := range text {
		text[i] = byte(1 + r.IntN(255))
	}
	switch size := sizes[oid]; {
	case r.IntN(10) == 0:
		return nil
	case r.IntN(20) == 0:
		return text
	case oid == numericOID:
		return randomNumeric(r)
	case size == 4:
		edges := []int32{0, math.MaxInt32, math.MinInt32, r.Int32()}
		return binary.BigEndian.AppendUint32(nil, uint32(edges[r.IntN(len(edges))]+r.Int32N(3)-1))
	case size == 8:
		edges := []int64{0, dayMicros, math.MaxInt64, math.MinInt64, math.MaxInt64 - epochMicros, r.Int64()}
		return binary.BigEndian.AppendUint64(nil, uint64(edges[r.IntN(len(edges))]+r.Int64N(3)-1))
	case size > 0:
		return append(text, make([]byte, size)...)[:size]
	}
	return text
}

func TestARunIsDecodedLikeItsRows(t *testing.T) {
	t.Parallel()
	r := rand.New(rand.NewPCG(3, 4))
	oids := append(slices.Sorted(maps.Keys(sizes)), numericOID, numericOID, numericOID, textOID, byteaOID, jsonbOID, 1007)
	for range 200 {
		columns := make([]Column, 1+r.IntN(4))
		for i := range columns {
			oid, precision := oids[r.IntN(len(oids))], 1+r.Int32N(22)
			typ, _ := TypeOf(oid, (precision<<16|r.Int32N(min(precision, 6)+1))+4)
			columns[i] = Column{Name: fmt.Sprint("c", i), OID: oid, Type: typ, Verbatim: r.IntN(3) == 0, Sentinels: r.IntN(3) == 0}
		}
		rows := make([][][]byte, 1+r.IntN(3*blockRows))
		for row := range rows {
			for _, c := range columns {
				rows[row] = append(rows[row], randomValue(r, c.OID))
			}
		}
		wantSameAsRows(t, columns, rows)
	}
}

func TestShortNumericsAreThoseOfTheGeneralParser(t *testing.T) {
	t.Parallel()
	r := rand.New(rand.NewPCG(5, 6))
	taken := 0
	for range 100_000 {
		v, precision := randomNumeric(r), 1+r.IntN(22)
		typ := record.DecimalOf(precision, r.IntN(precision+1))
		followed := binary.BigEndian.AppendUint64(slices.Clip(v), r.Uint64())
		got, ok := parseShort(binary.BigEndian.Uint64(v), binary.BigEndian.Uint64(followed[numericHeader:]), &typ)
		if !ok {
			continue
		}
		taken++
		n, minus, err := parseNumeric(v, typ.Scale)
		want := decimal128.New(int64(n.hi), n.lo)
		if minus {
			want = want.Negate()
		}
		if checkNumeric(v) != nil || err != nil || want != decimal128.FromI64(got) || !want.FitsInPrecision(int32(precision)) {
			t.Fatalf("%x as %s: got %d, want %v and the error %v", v, typ, got, want, err)
		}
	}
	if taken < 10_000 {
		t.Errorf("only %d values are short", taken)
	}
}

func TestARunEndsAtItsLimits(t *testing.T) {
	t.Parallel()
	row := [][]byte{[]byte("ab"), nil} // 10 bytes
	data := messagesOf(t, row, row, row)
	for limits, want := range map[Limits]int{{2, 100}: 2, {0, 100}: 0, {9, 0}: 0, {9, -1}: 0, {9, 10}: 1, {9, 11}: 2, {9, 100}: 3} {
		var run Run
		if length, size := run.Scan(data, 2, limits); run.Len() != want || size != 10*want || length != want*len(data)/3 {
			t.Errorf("%+v: %d rows of %d bytes in %d, want %d rows", limits, run.Len(), size, length, want)
		}
	}
}

// FuzzRun requires that a run has only messages in which pgproto3 finds the same values.
func FuzzRun(f *testing.F) {
	valid := messagesOf(f, [][]byte{{0, 1, 0, 0, 0, 0, 0, 2, 0, 7}, nil}, [][]byte{nil, {}}, [][]byte{{1}, []byte("text")})
	for i := range valid {
		f.Add(valid[:i+1])
		f.Add(slices.Concat(valid[:i], []byte{^valid[i]}, valid[i+1:]))
	}
	columns := []Column{{OID: numericOID, Type: record.DecimalOf(9, 2)}, {OID: textOID, Type: record.Of(record.String)}}
	f.Fuzz(func(t *testing.T, data []byte) {
		var run Run
		length, _ := run.Scan(data, len(columns), noLimits)
		var rows [][][]byte
		for rest := data[:length]; len(rest) > 0; {
			var message pgproto3.DataRow
			end := 1 + binary.BigEndian.Uint32(rest[1:])
			err := message.Decode(rest[5:end])
			if got := run.Values(nil, len(rows)); err != nil || rest[0] != dataRow || !reflect.DeepEqual(got, message.Values) {
				t.Fatalf("%x: got %x, want %x and the error %v", rest[:end], got, message.Values, err)
			}
			rows, rest = append(rows, message.Values), rest[end:]
		}
		wantSameAsRows(t, columns, rows)
	})
}

// BenchmarkRun reads the rows of BenchmarkDecode.
func BenchmarkRun(b *testing.B) {
	types, to, columns := rowsOf(b)
	e, err := NewEncoder(types, to)
	if err != nil {
		b.Fatal(err)
	}
	e.Bind(columns)
	var data []byte
	for i := range 512 {
		row, err := e.Row(nil, 4095-i)
		if err != nil {
			b.Fatal(err)
		}
		data = append(binary.BigEndian.AppendUint32(append(data, dataRow), uint32(len(row)+4)), row...)
	}
	from := make([]Column, len(to))
	for i, c := range to {
		from[i] = Column{Name: c.Name, OID: c.OID, Type: types[i]}
	}
	d := decoderOf(b, from)
	var run Run
	for i := 0; b.Loop(); i++ {
		if i%4096 == 0 {
			d.Build()
		}
		if i%512 == 0 {
			run.Scan(data, len(from), noLimits)
			d.Rows(&run)
		}
	}
}
