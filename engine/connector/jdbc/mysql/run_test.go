package mysql

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/record"
)

func appendPacket(stream []byte, sequence uint8, packet []byte) []byte {
	return append(binary.LittleEndian.AppendUint32(stream, uint32(len(packet))|uint32(sequence)<<24), packet...)
}

// streamReader returns a reader of a column, a text and a hidden key, whose driver has received a stream that begins with packet 250.
func streamReader(t *testing.T, c record.Column, f form, stream []byte) *mysqlReader {
	d := family{target: &jdbcurl.Target{}}
	schema := &record.Schema{Columns: []record.Column{c, {Name: "text", Type: record.Of(record.String)}}}
	into := array.NewRecordBuilder(memory.DefaultAllocator, schema.Arrow())
	appenders, err := Appenders(d.target, schema, into)
	if err != nil {
		t.Fatal(err)
	}
	r := &mysqlReader{schema: schema, layout: into.Schema(), appenders: appenders, forms: []form{f, formText, formDouble}}
	r.rows = textRows{unread: &stream, sequence: new(uint8(250))}
	r.prepare(d, into)
	return r
}

func FuzzRunsAgreeWithSingleRows(f *testing.F) {
	columns := decodedColumns()
	for column := range columns {
		f.Add([]byte(strings.Join(usualAndOddValues, "|")), uint8(column), uint8(column%3))
	}
	for column := range columns {
		f.Add([]byte(strings.Repeat("12|NULL|", 150)+strings.Repeat("y", 300)+"|\xc3|\xa9"), uint8(column), uint8(200))
	}
	f.Fuzz(func(t *testing.T, list []byte, column, runRows uint8) {
		if len(list) >= 1<<16 {
			t.Skip("so long a text ends a run")
		}
		texts := textsOf(list)
		var rows [][][]byte
		for i, text := range texts {
			key := []string{"0", "-0", "0", "1", "1"}[i%5]
			rows = append(rows, [][]byte{text, texts[len(texts)-1-i], []byte(key)})
		}
		for form := range formDouble + 1 {
			compareRuns(t, columns[int(column)%len(columns)], form, rows, int(runRows)+1)
		}
	})
}

func compareRuns(t *testing.T, c record.Column, f form, rows [][][]byte, runRows int) {
	var stream []byte
	for i, row := range rows {
		stream = appendPacket(stream, uint8(250+i), packetOf(row, 1))
	}
	runs, single := streamReader(t, c, f, stream), streamReader(t, c, f, nil)
	if c.Source == "timestamp(6)" {
		runs.zoned, runs.zone = []int{0}, time.FixedZone("", 3600)
	}
	describe := func(r *mysqlReader, row int, err error) string { return fmt.Sprint(row, r.Text(0), r.Text(1), err) }
	for part := range slices.Chunk(rows, runRows) {
		var got, want []string
		wanted := dialect.Run{Rows: len(part)}
		var key any
		for i, row := range part {
			single.texts = slices.Clone(row)
			if runs.zone != nil {
				single.texts[0] = inUTC(row[0], runs.zone)
			}
			size, err := single.Add()
			if err != nil {
				want = append(want, describe(single, i, err))
			}
			if single.Key(2) != key {
				key, wanted.Same = single.Key(2), 0
			}
			wanted.Same++
			wanted.Bytes += size
		}
		invalid := func(row int, err error) { got = append(got, describe(runs, row, err)) }
		run := runs.AddRun(dialect.RunRequest{Rows: runRows, Bytes: 1 << 30, Keys: []int{2}, Invalid: invalid})
		if run != wanted || !slices.Equal(got, want) || describe(runs, 0, nil) != describe(single, 0, nil) {
			t.Fatalf("%s in form %d: got %+v and %q, want %+v and %q", c.Type, f, run, got, wanted, want)
		}
	}
	clear(stream) // the driver reuses its buffer
	if got, want := fmt.Sprint(runs.Batch()), fmt.Sprint(single.Batch()); got != want {
		t.Fatalf("%s in form %d: got %s, want %s", c.Type, f, got, want)
	}
}

// The driver must get whatever is not the next row.
func FuzzARunEndsBeforeAnyOtherPacket(f *testing.F) {
	row := packetOf(textsOf([]byte("1|a|2")), 1)
	const end, failure = "\xfe\x00\x00\x02\x00\x00\x00", "\xff\x25\x05#70100Query execution was interrupted"
	for _, packet := range []string{end, failure, "", string(row), string(row[:5]), string(row) + "\x00", "\x011\xfc\x01"} {
		f.Add(appendPacket(nil, 251, []byte(packet)))
	}
	f.Add(appendPacket(nil, 252, row))
	f.Add(appendPacket(nil, 251, row)[:7])
	f.Fuzz(func(t *testing.T, rest []byte) {
		r := streamReader(t, record.Column{Type: record.Of(record.Int)}, formInteger, append(appendPacket(nil, 250, row), rest...))
		run := r.AddRun(dialect.RunRequest{Rows: 2, Bytes: 1 << 30, Invalid: func(int, error) {}})
		if run.Rows == 2 {
			taken := rest[:len(rest)-len(*r.rows.unread)]
			packet := taken[packetHeader:]
			if !bytes.Equal(taken, appendPacket(nil, 251, packet)) || packet[0] >= lengthIn8 || !splitRow(packet, r.texts) {
				t.Fatalf("%q is taken for a row", taken)
			}
			return
		}
		if run.Rows != 1 || !bytes.Equal(*r.rows.unread, rest) || *r.rows.sequence != 251 {
			t.Fatalf("after %d rows, the driver gets %q as packet %d", run.Rows, *r.rows.unread, *r.rows.sequence)
		}
	})
}
