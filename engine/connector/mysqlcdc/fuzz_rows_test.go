package mysqlcdc

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/go-mysql-org/go-mysql/mysql"
	"github.com/go-mysql-org/go-mysql/replication"

	"seikan/engine/connector/framework/cdc"
	jdbcmysql "seikan/engine/connector/jdbc/mysql"
	"seikan/engine/record"
)

// tapedRows visits the inserts on the tapes: what follows the name in their table map, and their rows.
func tapedRows(t testing.TB, visit func(mariadb bool, description, rows []byte)) {
	tapedLogs(func(mariadb bool, events []*event) {
		for i, e := range events {
			if (e.kind != writeRowsV1 && e.kind != writeRowsV2) || events[i-1].kind != tableMapEvent {
				continue
			}
			_, _, description, err := tableOf(events[i-1].body)
			check(t, err)
			c := cursor{b: e.body[8:]}
			if e.kind == writeRowsV2 {
				c.take(int(c.uint(2)) - 2)
			}
			c.take((c.length() + 7) / 8)
			visit(mariadb, description.b, c.b)
		}
	})
}

// tapedValues visits each distinct value of the inserts on the tapes, with its type and metadata, and with its length if it has one.
func tapedValues(t testing.TB, visit func(kind byte, meta, value []byte)) {
	isNew := firstTime()
	tapedRows(t, func(_ bool, description, rows []byte) {
		c := cursor{b: description}
		kinds, metadata := c.take(c.length()), c.take(c.length())
		for c = (cursor{b: rows}); len(c.b) > 0; {
			nulls, rest := c.take((len(kinds)+7)/8), cursor{b: metadata}
			for i, kind := range kinds {
				meta, value := rest.b, c.b
				f := formatOf(kind, &rest)
				if c.bad || nulls[i/8]&(1<<(i%8)) != 0 {
					continue
				}
				_, err := f.value(&c)
				check(t, err)
				meta, value = meta[:len(meta)-len(rest.b)], value[:len(value)-len(c.b)]
				if len(value) < maxSeed && isNew(fmt.Sprint(kind, meta, value)) {
					visit(kind, meta, value)
				}
			}
		}
	})
}

const tableID = "\x07\x00\x00\x00\x00\x00\x00\x00" // and the flags

func mapPacket(table, description string) []byte {
	return packetOf(tableMapEvent, 0, tableID+"\x04shop\x00\x01"+table+"\x00"+description)
}

func insertPacket(columns int, rows string) []byte {
	return packetOf(writeRowsV1, 0, tableID+string(mysql.PutLengthEncodedInt(uint64(columns)))+strings.Repeat("\xff", (columns+7)/8)+rows)
}

// secondOpinion returns the rows that go-mysql finds in a table map and an event, or nil if it refuses them.
func secondOpinion(packets ...[]byte) (rows [][]any) {
	defer func() { _ = recover() }() // it does not check bounds
	parser := replication.NewBinlogParser()
	parser.SetTimestampStringLocation(time.UTC)
	parser.SetTableMapOptionalMetaDecodeFunc(func([]byte) error { return nil }) // it allocates whatever a count says
	format := packetOf(formatEvent, 0, "\x04\x005.5.0"+strings.Repeat("\x00", 49)+"\x13"+strings.Repeat("\x08", 40))
	for _, packet := range append([][]byte{format}, packets...) {
		e, err := parser.Parse(slices.Clip(packet[1:]))
		if err != nil {
			return nil
		}
		if inserted, ok := e.Event.(*replication.RowsEvent); ok {
			rows = inserted.Rows
		}
	}
	return rows
}

// FuzzRows decodes any rows of any table map, and compares them with those of go-mysql.
func FuzzRows(f *testing.F) {
	isNew := firstTime()
	tapedRows(f, func(mariadb bool, description, rows []byte) {
		if len(description) < maxSeed && isNew(string(description)) {
			f.Add(mariadb, description, rows[:min(len(rows), maxSeed)])
		}
	})
	tapedValues(f, func(kind byte, meta, value []byte) {
		f.Add(false, slices.Concat([]byte{1, kind, byte(len(meta))}, meta, []byte{1}), append([]byte{0}, value...))
	})
	f.Add(false, []byte{0, 0}, []byte{0})                                                         // rows without columns
	f.Add(false, []byte(oneInt+"\x02\x0b\x08\xfe\xff\xff\xff\xff\xff\xff\xff\xff\x08"), []byte{}) // the collation of column -1
	f.Fuzz(func(t *testing.T, mariadb bool, description, rows []byte) {
		description, rows = description[:min(len(description), maxSeed)], rows[:min(len(rows), maxSeed)]
		defer bounded(t, len(description)+len(rows))()
		m, err := parseTableMap(cursor{b: description}, mariadb)
		if err != nil {
			return
		}
		db := offline(t, mariadb)
		packets := [][]byte{mapPacket("t", string(description)), insertPacket(len(m.columns), string(rows))}
		l := db.logOf([]*record.Schema{db.tableFor(m)}, packets...)
		defer l.Close()
		d, err := l.newDecoder(l.tables[0])
		if err != nil {
			return
		}
		defer d.Release()
		var theirs [][]any
		if suitsGoMySQL(description) && !repeatsName(m) {
			theirs = secondOpinion(packets...)
		}
		for n := 0; n <= len(rows); {
			e, err := l.Next(canceled(), time.Hour)
			if err != nil {
				return
			}
			if e.Kind != cdc.Insert {
				continue
			}
			_ = d.Add(e.After) // a value that is refused becomes null
			for i, raw := range e.After {
				equal(t, "the length of a column", d.into.Field(i).Len(), n+1)
				if theirs != nil {
					compareValue(t, d, i, raw, theirs[n][i])
				}
			}
			n++
		}
		t.Error("the event has more rows than bytes")
	})
}

// suitsGoMySQL reports false for a table map with JSON, whose cycles go-mysql would follow forever (see FuzzJSON), or with a kind of CHAR
// that no server has.
func suitsGoMySQL(description []byte) bool {
	c := cursor{b: description}
	kinds, meta := c.take(c.length()), cursor{b: c.take(c.length())}
	for _, kind := range kinds {
		if kind == typeJSON || (kind == typeString && meta.b[0]|0x30 != typeString && meta.b[0] != typeEnum && meta.b[0] != typeSet) {
			return false
		}
		formatOf(kind, &meta)
	}
	return len(kinds) > 0
}

// repeatsName reports whether two columns have the same name, which no server allows. The decoder finds columns by name, and go-mysql by position.
func repeatsName(m *tableMap) bool {
	for i, name := range m.names {
		if containsFold(m.names[:i], name) {
			return true
		}
	}
	return false
}

// tableFor returns a table that has the columns of a map.
func (db *database) tableFor(m *tableMap) *record.Schema {
	var columns []record.Column
	for i, f := range m.columns {
		c := record.Column{Name: fmt.Sprint("c", i)}
		if m.names != nil {
			c.Name = m.names[i]
		}
		c.Source = cmp.Or(f.source(), map[byte]string{typeEnum: "enum('a','b')", typeSet: "set('a','b')"}[f.kind], "longblob")
		c.Collation = "utf8mb4_bin"
		c.Type, c.Length = jdbcmysql.Type(db.conn.Target, c.Source)
		columns = append(columns, c)
	}
	return emptyTable("t").WithColumns(columns)
}

// compareValue compares a value with that of go-mysql, which knows neither signs nor members nor character sets.
func compareValue(t *testing.T, d *decoder, column int, raw []byte, theirs any) {
	f := d.table.formats[column]
	ours, err := d.value(column, raw)
	switch {
	case raw == nil:
	case err != nil, f.unsigned, !storable(f, raw):
		return
	case f.kind == typeEnum, f.kind == typeSet:
		ours = int64(littleUint(raw))
	case f.kind == typeBit:
		ours = int64(bigUint(raw))
	case f.kind == typeFloat:
		ours = float32(ours.(float64))
	case families[f.kind] == nil:
		ours = raw
	}
	text := func(v any) string {
		if b, ok := v.([]byte); ok {
			v = string(b)
		}
		if f.kind == typeTime2 { // go-mysql leaves out a fraction of zero
			return strings.TrimSuffix(fmt.Sprint(v), "."+strings.Repeat("0", f.a))
		}
		return fmt.Sprint(v)
	}
	if text(ours) != text(theirs) {
		t.Errorf("%x in the format %+v is %q, and %q for go-mysql", raw, f, text(ours), text(theirs))
	}
}

// storable reports false for bytes that no server writes, and for values that go-mysql is known to get wrong.
func storable(f format, raw []byte) bool {
	switch f.kind {
	case typeTime: // it ignores the sign
		return raw[2] < 0x80
	case typeTimestamp2: // it takes the first second of 1970 for the zero date
		return micros(raw[4:]) < 1e6 && bigUint(raw[:4]) > 0
	case typeDateTime2:
		text := string(appendMoment(nil, raw, f))
		_, err := time.Parse(time.DateTime, text)
		return err == nil && raw[0] >= 0x80 && micros(raw[5:]) < 1e6
	case typeTime2:
		fraction := micros(raw[3:])
		if raw[0] < 0x80 && fraction > 0 {
			fraction = []int64{0, 256e4, 65536e2, 1 << 24}[len(raw)-3] - fraction
		}
		return fraction < 1e6
	case typeDecimal:
		return hasDecimalGroups(raw, f.a-f.b, f.b)
	}
	return true
}

// hasDecimalGroups reports whether no group of a decimal number exceeds its digits.
func hasDecimalGroups(raw []byte, whole, scale int) bool {
	c := cursor{b: bytes.Clone(raw)}
	c.b[0] ^= 0x80
	for _, digits := range slices.Concat([]int{whole % 9}, slices.Repeat([]int{9}, whole/9+scale/9), []int{scale % 9}) {
		group := bigUint(c.take(digitBytes[digits]))
		if raw[0] < 0x80 {
			group ^= 1<<(8*digitBytes[digits]) - 1
		}
		if int64(group) >= powers[digits] {
			return false
		}
	}
	return true
}

// FuzzJSON checks that any binary JSON is refused, or becomes a valid text with the value that go-mysql finds.
func FuzzJSON(f *testing.F) {
	tapedValues(f, func(kind byte, _, value []byte) {
		if kind == typeJSON {
			f.Add(value[4:])
		}
	})
	f.Add([]byte{jsonOpaque, typeDecimal, 3, 1, 2, 0}) // the scale exceeds the precision
	f.Fuzz(func(t *testing.T, raw []byte) {
		defer bounded(t, len(raw))()
		text, err := appendJSON(nil, raw)
		if err != nil {
			return
		}
		var ours, theirs any
		if err := json.Unmarshal(text, &ours); err != nil {
			t.Fatalf("the text %q is not JSON: %v", text, err)
		}
		if len(raw) == 0 || slices.Contains(raw, jsonOpaque) || !utf8.Valid(text) { // go-mysql has its own texts for these
			return
		}
		row := append(binary.LittleEndian.AppendUint32([]byte{0}, uint32(len(raw))), raw...)
		rows := secondOpinion(mapPacket("t", "\x01\xf5\x01\x04\x01"), insertPacket(1, string(row)))
		if rows != nil && json.Unmarshal([]byte(rows[0][0].(string)), &theirs) == nil && !reflect.DeepEqual(ours, theirs) {
			t.Errorf("the value is %s, and %s for go-mysql", text, rows[0][0])
		}
	})
}

func TestGoMySQLGivesASecondOpinion(t *testing.T) {
	rows := secondOpinion(mapPacket("t", "\x02\x01\xf5\x01\x04\x01"), insertPacket(2, "\x00\xff\x02\x00\x00\x00\x04\x01"))
	equal(t, "the rows for go-mysql", fmt.Sprint(rows), "[[-1 true]]")
}
