package mysql

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/record"
)

func TestTheDriverHasTheReviewedVersion(t *testing.T) {
	t.Parallel()
	module, err := os.ReadFile("../../../../go.mod")
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Contains(module, []byte("\tgithub.com/go-sql-driver/mysql v1.11.0\n")) {
		t.Fatal("compare text_rows.go and scan with the new driver's buffer, readPacket, readRowPacket and textRows.Next, then update this test")
	}
}

// packetOf encodes a row with lengths of at least a number of bytes.
func packetOf(texts [][]byte, lengthBytes int) (packet []byte) {
	for _, text := range texts {
		length := binary.LittleEndian.AppendUint64(nil, uint64(len(text)))
		switch {
		case text == nil:
			packet = append(packet, nullValue)
		case lengthBytes <= 1 && len(text) < nullValue:
			packet = append(packet, length[0])
		case lengthBytes <= 2 && len(text) < 1<<16:
			packet = append(append(packet, lengthIn2), length[:2]...)
		case lengthBytes <= 3 && len(text) < 1<<24:
			packet = append(append(packet, lengthIn3), length[:3]...)
		default:
			packet = append(append(packet, lengthIn8), length...)
		}
		packet = append(packet, text...)
	}
	return packet
}

// textsOf splits a list at its bars. NULL stands for null.
func textsOf(list []byte) [][]byte {
	texts := bytes.Split(append([]byte{}, list...), []byte("|"))
	for i, text := range texts {
		if string(text) == "NULL" {
			texts[i] = nil
		}
	}
	return texts
}

func FuzzOnlyAWholeRowIsSplit(f *testing.F) {
	for _, list := range []string{"", "NULL", "a||NULL|\xfb\xff", "\xff", "\xfe\xff\xff\xff\xff\xff\xff\xff\xff", strings.Repeat("x", 70_000) + "|y"} {
		f.Add([]byte(list))
	}
	f.Fuzz(func(t *testing.T, list []byte) {
		want := textsOf(list)
		got := make([][]byte, len(want))
		splitRow(list, got) // any bytes are safe
		for _, lengthBytes := range []int{1, 2, 3, 8} {
			packet := packetOf(want, lengthBytes)
			if !splitRow(packet, got) || !reflect.DeepEqual(got, want) {
				t.Fatalf("%.100q is split into %.100q", packet, got)
			}
			for cut := range min(len(packet), 100) {
				if splitRow(packet[:cut], got) || splitRow(packet[:len(packet)-1-cut], got) {
					t.Fatalf("a part of %.100q is taken for a row", packet)
				}
			}
			if splitRow(append(packet, 0), got) {
				t.Fatalf("%.100q is taken with a further value", packet)
			}
		}
	})
}

// decodedColumns has a column for each decoder.
func decodedColumns() []record.Column {
	stamp, instant := record.Column{Type: record.Of(record.Timestamp)}, record.Column{Type: record.Of(record.TimestampTZ)}
	span := record.Column{Type: record.Of(record.String)}
	stamp.Source = "timestamp(6)"
	instant.Verbatim = true
	span.Source = "time(3)"
	columns := []record.Column{stamp, instant, span, {Type: record.DecimalOf(20, 0)}, {Type: record.DecimalOf(4, 2)}, {Type: record.DecimalOf(20, 4)}}
	for _, kind := range []record.Kind{
		record.Boolean, record.TinyInt, record.SmallInt, record.Int, record.BigInt, record.Float, record.Double,
		record.String, record.Bytes, record.Date, record.Time, record.Timestamp,
	} {
		columns = append(columns, record.Column{Type: record.Of(kind)})
	}
	return columns
}

// readerOf returns a reader of one column whose rows the caller sets.
func readerOf(t *testing.T, d family, c record.Column, f form, decodes bool) *mysqlReader {
	schema := &record.Schema{Columns: []record.Column{c}}
	into := array.NewRecordBuilder(memory.DefaultAllocator, schema.Arrow())
	appenders, err := Appenders(d.target, schema, into)
	if err != nil {
		t.Fatal(err)
	}
	r := &mysqlReader{schema: schema, layout: into.Schema(), appenders: appenders, forms: []form{f}}
	r.prepare(d, into)
	if !decodes {
		r.decoders[0] = noDecoder{into.Field(0)}
	}
	return r
}

// usualAndOddValues are lists for textsOf.
var usualAndOddValues = []string{
	"NULL|0|1|2|NULL|-128|128|007|32768|2147483648|-9223372036854775808|18446744073709551615|NULL|5",
	"1.50|NULL|100.00|0.001|-0|1e39|1.7976931348623157e308|1e999|1.2345678",
	"12345678|123456789|1234567890123456|12345678901234567|1234567a|a12345678|1:|/1|99.99|9.9|.99|1.5x|-1.50|+1.50|12345678.1234|123456789.1234",
	"a|NULL||é|\xff|NULL|b|c|d|e|f|g|h|NULL",
	"2026-01-02|NULL|0000-00-00|2026-02-00|2021-02-30|1969-12-31|NULL",
	"2026-03-08 07:00:00.000006|NULL|0000-00-00 00:00:00|1969-12-31 23:59:59.5|23:59:59.500|24:00:00|-01:00:00.000",
}

// The snapshot of a table must have the values, and reject the rows, that its binary log does.
func FuzzDecodersAgreeWithAppenders(f *testing.F) {
	columns := decodedColumns()
	targets := []*jdbcurl.Target{{Zone: time.FixedZone("", 19800), Sentinels: true}, {ZeroDates: jdbcurl.ZeroIsNull}, {ZeroDates: jdbcurl.ZeroIsFirst}}
	for column := range columns {
		for target := range targets {
			f.Add([]byte(strings.Join(usualAndOddValues, "|")), uint8(column), uint8(target), []uint8{0, 2, 200}[target])
		}
	}
	f.Fuzz(func(t *testing.T, list []byte, column, target, batchRows uint8) {
		c := columns[int(column)%len(columns)]
		d := family{target: targets[int(target)%len(targets)]}
		for form := range formDouble + 1 {
			compareReaders(t, readerOf(t, d, c, form, true), readerOf(t, d, c, form, false), list, int(batchRows)+1)
		}
	})
}

func compareReaders(t *testing.T, decoding, appending *mysqlReader, list []byte, batchRows int) {
	name := fmt.Sprintf("%s in form %d", decoding.schema.Columns[0].Type, decoding.forms[0])
	var checks []func()
	endBatch := func() {
		got, want := decoding.Batch(), appending.Batch()
		checks = append(checks, func() { // later batches must not change this one
			if !arrow.TypeEqual(got.Column(0).DataType(), want.Column(0).DataType()) || fmt.Sprint(got) != fmt.Sprint(want) {
				t.Fatalf("%s: got %v, want %v", name, got, want)
			}
		})
	}
	for row, text := range textsOf(list) {
		decoding.texts = [][]byte{bytes.Clone(text)}
		appending.texts = [][]byte{text}
		if got, want := fmt.Sprint(decoding.Add()), fmt.Sprint(appending.Add()); got != want {
			t.Fatalf("%s, %q: got %s, want %s", name, text, got, want)
		}
		clear(decoding.texts[0]) // the driver reuses its buffer
		if (row+1)%batchRows == 0 {
			endBatch()
		}
	}
	endBatch()
	for _, check := range checks {
		check()
	}
}

func TestOrdinaryValuesAreNotBoxed(t *testing.T) {
	for kind, text := range map[record.Kind]string{record.BigInt: "123456", record.Double: "1.5", record.String: "é", record.Timestamp: "2026-01-02 03:04:05"} {
		f := map[record.Kind]form{record.BigInt: formInteger, record.Double: formDouble}[kind]
		r := readerOf(t, family{}, record.Column{Type: record.Of(kind)}, f, true)
		r.texts = [][]byte{[]byte(text)}
		if n := testing.AllocsPerRun(1000, func() { _, _ = r.Add() }); n > 0 {
			t.Errorf("%s: %v allocations for each value", kind, n)
		}
	}
}
