package postgrescdc

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"maps"
	"math/big"
	"reflect"
	"runtime/metrics"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/jackc/pgx/v5/pgtype"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/connector/jdbc/postgres/pgbinary"
	jdbcsource "seikan/engine/connector/jdbc/source"
	"seikan/engine/record"
)

// played returns the scenes of a file's scripts at their ends, if they have read the log.
func played(t testing.TB, file string) (out []*scene) {
	tapes, err := readTapes(file)
	must(t, "read the tapes", err)
	for _, script := range readScripts(t, file) {
		s := newScene(t, tapes[script.name], nil)
		s.play(script.text)
		if s.receiver != nil {
			out = append(out, s)
		}
	}
	return out
}

// limitAllocation returns a function that fails if the memory allocated until then is out of proportion to an input.
func limitAllocation(t *testing.T, input []byte) func() {
	allocated := func() uint64 {
		sample := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}}
		metrics.Read(sample)
		return sample[0].Value.Uint64()
	}
	before := allocated()
	return func() {
		if n := allocated() - before; n > 16<<20+uint64(len(input))<<12 {
			t.Errorf("%d bytes were allocated for an input of %d", n, len(input))
		}
	}
}

// detached returns a copy of the scene's receiver that never polls, and whose queries fail.
func (s *scene) detached(into *chunk) *receiver {
	ctx, cancel := context.WithCancel(s.ctx)
	cancel()
	r := &receiver{watcher: s.receiver.watcher, relations: maps.Clone(s.receiver.relations), chunk: into}
	r.s = &stream{db: s.db, tables: s.tables, catalog: s.receiver.s.catalog, text: s.receiver.s.text, ctx: ctx}
	r.poll = time.Now().Add(time.Hour)
	r.byOID = maps.Clone(r.byOID)
	r.tables = slices.Clone(r.tables)
	for i := range r.tables {
		r.tables[i].sees = func(*cdc.Transaction) bool { return true }
	}
	return r
}

// FuzzMessages passes a sequence of pgoutput messages to the receiver of one of the scripts.
func FuzzMessages(f *testing.F) {
	separator := []byte("\xfe|")
	scenes := slices.Concat(played(f, "rows"), played(f, "values"), played(f, "generated"))
	for i, s := range scenes {
		var messages [][]byte
		for _, m := range s.messages {
			if len(m.data) < 1000 {
				messages = append(messages, m.data[len(xlogData(nil)):])
			}
		}
		f.Add(uint8(i), bytes.Join(messages, separator))
	}
	f.Add(uint8(0), []byte("R\x00\x00\x00\x00\x00\x00d\x00\x00\xfe|T\xff\xff\xff\xff\x00")) // four billion tables
	formerRow := scenes[0].change('I', "N\x00\x03nnn")[len(xlogData(nil)):]
	f.Add(uint8(0), slices.Concat([]byte(otherTable), separator, formerRow))
	reused := &chunk{values: [][]byte{}}
	f.Fuzz(func(t *testing.T, script uint8, messages []byte) {
		defer limitAllocation(t, messages)()
		reused.reset()
		r := scenes[int(script)%len(scenes)].detached(reused)
		for message := range bytes.SplitSeq(messages, separator) {
			before := len(r.chunk.events)
			r.pending = false
			if r.handleCopyData(xlogData(message)) != nil {
				return
			}
			for i := before; i < len(r.chunk.events); i++ {
				checkEvent(t, r, i)
			}
		}
	})
}

func checkEvent(t *testing.T, r *receiver, index int) {
	e := r.chunk.events[index]
	table := r.tables[e.Table]
	if (e.After != nil) != (e.Kind == cdc.Insert || e.Kind == cdc.Update) || (e.Kind != cdc.Update && (e.Before != nil) != (e.Kind == cdc.Delete)) {
		t.Fatalf("an event of kind %d has the old row %q and the new row %q", e.Kind, e.Before, e.After)
	}
	for _, row := range [][][]byte{e.Before, e.After} {
		if row != nil && len(row) != len(table.Columns) {
			t.Fatalf("a row has %d values, and its table %d columns", len(row), len(table.Columns))
		}
	}
	isLookedUp := slices.ContainsFunc(r.chunk.missing, func(m incompleteUpdate) bool { return m.event == index })
	if slices.ContainsFunc(e.Before, isUnchanged) || (!isLookedUp && slices.ContainsFunc(e.After, isUnchanged)) {
		t.Fatalf("the mark of an unchanged value would be delivered in %q or %q", e.Before, e.After)
	}
	if e.Kind == cdc.Columns {
		if r.s.db.definitionOf(e.Schema, nil).Assumed != table.Assumed {
			t.Fatalf("the facts of a new definition cannot be read again: %s", e.Schema.Options)
		}
		if table.entry != nil {
			c := table.atCatalog(table.entry, nil)
			c.schema = c.stored()
			if again := c.atCatalog(table.entry, nil); len(again.steps) > 0 || again.effect != 0 {
				t.Fatalf("a definition that has reached the catalog changes again: %v, %q", again.steps, again.reasons)
			}
		}
	}
}

// decoderOf returns a decoder for one column of a type.
func decoderOf(oid uint32, c record.Column) *decoder {
	db := &database{conn: &jdbcsource.Connection{}}
	db.conn.Target = &jdbcurl.Target{}
	s := &stream{db: db, layouts: []*layout{{columns: []column{{oid: oid}}}}}
	return &decoder{s: s, schema: &record.Schema{Columns: []record.Column{c}}}
}

// FuzzValues decodes a value in binary format, and compares the result with that of pgtype.
func FuzzValues(f *testing.F) {
	for _, s := range played(f, "values") {
		for _, key := range slices.Sorted(maps.Keys(s.replica)) {
			for i, v := range s.replica[key] {
				c := s.receiver.tables[0].Columns[i]
				if _, known := pgbinary.TypeOf(c.Base, -1); known && v != nil && len(v) < 200 {
					f.Add(uint16(c.Base), uint8(18), v)
				}
			}
		}
	}
	types := pgtype.NewMap()
	f.Fuzz(func(t *testing.T, oid uint16, scale uint8, value []byte) {
		typ, _ := pgbinary.TypeOf(uint32(oid), 38<<16+int32(scale%39)+4)
		d := decoderOf(uint32(oid), record.Column{Name: "a", Type: typ})
		defer d.Release()
		checkAllocation := limitAllocation(t, value)
		err := d.Add([][]byte{value})
		d.Key(0, value)
		d.Text(0, value)
		batch := d.Build()
		defer batch.Release()
		checkAllocation()
		if n := batch.Column(0).Len(); n != 1 {
			t.Fatalf("one value became %d", n)
		}
		if err == nil {
			checkValue(t, types, uint32(oid), value, batch.Column(0), 0)
		}
	})
}

// checkValue compares a decoded value with what pgtype makes of the same bytes.
func checkValue(t *testing.T, types *pgtype.Map, oid uint32, value []byte, decoded arrow.Array, row int) {
	if decoded.IsNull(row) != (value == nil) {
		t.Fatalf("the value %q is null: %t", value, decoded.IsNull(row))
	}
	typ, known := types.TypeForOID(oid)
	if !known || value == nil {
		return
	}
	scan := func(into any) bool { return types.Scan(oid, pgtype.BinaryFormatCode, value, into) == nil }
	var got, want any
	var instant time.Time
	switch a := decoded.(type) {
	case *array.List:
		_, elements, err := splitArray(value) // pgtype allocates whatever the header asks for
		if err != nil {
			return
		}
		from, to := a.ValueOffsets(row)
		for i := range int(to - from) {
			checkValue(t, types, typ.Codec.(*pgtype.ArrayCodec).ElementType.OID, elements[i], a.ListValues(), int(from)+i)
		}
	case *array.Int16, *array.Int32, *array.Int64, *array.Binary:
		got = decoded.GetOneForMarshal(row)
		scan(&want)
	case *array.Float32:
		got = a.Value(row)
		scan(&want)
	case *array.Float64:
		got = a.Value(row)
		scan(&want)
	case *array.Date32:
		if scan(&instant) && instant.Year() <= 5874897 { // the server's last year
			got, want = int64(a.Value(row))*86400, instant.Unix()
		}
	case *array.Timestamp:
		if scan(&instant) { // it fails outside the server's range
			got, want = int64(a.Value(row)), instant.UnixMicro()
		}
	case *array.Time64:
		if clock := new(pgtype.Time); scan(clock) {
			got, want = int64(a.Value(row)), clock.Microseconds
		}
	case *array.String:
		if text := ""; (oid == uuidOID || oid == textOID || oid == pgtype.JSONBOID) && scan(&text) {
			got, want = a.Value(row), text
		}
	case *array.Decimal128:
		if n := new(pgtype.Numeric); isCanonicalNumeric(value) && scan(n) {
			got = scaled(a.Value(row).BigInt(), -a.DataType().(*arrow.Decimal128Type).Scale)
			want = scaled(n.Int, n.Exp)
			numeral, _ := pgbinary.AppendNumeral(nil, value, 2)
			if exact, ok := new(big.Rat).SetString(string(numeral)); !ok || exact.String() != want {
				t.Fatalf("%x is the numeral %s, but %s for pgtype", value, numeral, want)
			}
		}
	}
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Fatalf("the %s %x is %v, but %v for pgtype", typ.Name, value, got, want)
	}
}

func scaled(n *big.Int, exponent int32) string {
	out, _ := new(big.Rat).SetString(fmt.Sprintf("%de%d", n, exponent))
	return out.String()
}

// isCanonicalNumeric reports whether a number has valid digits, no leading zero, and a scale that shows all digits.
func isCanonicalNumeric(v []byte) bool {
	field := func(i int) int { return int(int16(binary.BigEndian.Uint16(v[2*i:]))) }
	digits := field(0)
	if digits <= 0 || len(v) != 8+2*digits || field(4) == 0 {
		return false
	}
	for i := range digits {
		if field(4+i) < 0 || field(4+i) > 9999 {
			return false
		}
	}
	last := strings.TrimRight(fmt.Sprintf("%04d", field(3+digits)), "0")
	return field(3) < 100 && field(3) >= max(0, 4*(digits-field(1)-2)+len(last))
}

// FuzzArrayText checks that pgtype reads the same array from the binary format and from the text that is made of it.
func FuzzArrayText(f *testing.F) {
	f.Add(words(0, 0, textOID))
	f.Add(joinArray(words(1, 1, textOID, 6, 1), [][]byte{nil, {}, []byte("nUll"), []byte(`a"\`), []byte("{,}"), []byte(" é")}))
	f.Add(joinArray(words(2, 0, textOID, 2, -1, 1, 5), [][]byte{{'a'}, {'b'}}))
	f.Add(words(2, 0, textOID, 1<<24, 1, 0, 1)) // millions of empty rows
	types := pgtype.NewMap()
	f.Fuzz(func(t *testing.T, value []byte) {
		checkAllocation := limitAllocation(t, value)
		text, err := arrayText(value)
		header, elements, splitErr := splitArray(value)
		checkAllocation()
		if err != nil || t.Failed() {
			return
		}
		if splitErr != nil || !bytes.Equal(joinArray(header, elements), value) {
			t.Fatalf("the array %s differs after it is split and joined; error %v", text, splitErr)
		}
		if !utf8.Valid(text) || len(elements) == 0 {
			return
		}
		var got, want pgtype.Array[pgtype.Text]
		must(t, "read the text "+string(text), types.Scan(pgtype.TextArrayOID, pgtype.TextFormatCode, text, &got))
		must(t, "read the binary format", types.Scan(pgtype.TextArrayOID, pgtype.BinaryFormatCode, value, &want))
		if !reflect.DeepEqual(got, want) {
			t.Fatalf("the text %s is the array %v, want %v", text, got, want)
		}
	})
}

func words(numbers ...int32) []byte {
	out, _ := binary.Append(nil, binary.BigEndian, numbers) // they have a fixed size
	return out
}

// FuzzPositions parses a text as an LSN and as a snapshot.
func FuzzPositions(f *testing.F) {
	for _, seed := range []string{"16/B374D848", "FFFFFFFF/FFFFFFFF", "10:20:10,14", "4294967290:4294967300:4294967297", "10:20:1x"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if n, err := parseLSN(cdc.Offset(text)); err == nil {
			if again, err := parseLSN(n.offset()); err != nil || again != n {
				t.Fatalf("%q is printed as %s, which is parsed as %s; error %v", text, n, again, err)
			}
		}
		sees, err := new(database).Contains(text)
		if err != nil {
			return
		}
		var numbers []uint64 // xmin, xmax, and the running transactions
		for _, field := range strings.FieldsFunc(text, func(r rune) bool { return r == ':' || r == ',' }) {
			n, err := strconv.ParseUint(field, 10, 64)
			must(t, "a number of an accepted snapshot", err)
			numbers = append(numbers, n)
		}
		for _, n := range numbers[1:] {
			if n >= numbers[0] && numbers[1]-n < 1<<31 && sees(&cdc.Transaction{Number: uint64(uint32(n))}) {
				t.Fatalf("snapshot %s sees transaction %d", text, n)
			}
		}
	})
}
