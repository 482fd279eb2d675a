package postgres

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"io"
	"testing"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/postgres/pgbinary"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// streamResult reads rows as pgconn does, and counts the notices between them.
type streamResult struct {
	frontend *pgproto3.Frontend
	values   [][]byte
	notices  int
	err      error
}

func (r *streamResult) NextRow() bool {
	for {
		var message pgproto3.BackendMessage
		message, r.err = r.frontend.Receive()
		switch m := message.(type) {
		case *pgproto3.DataRow:
			r.values = m.Values
			return true
		case *pgproto3.NoticeResponse:
			r.notices++
		default:
			return false
		}
	}
}

func (r *streamResult) Values() [][]byte                  { return r.values }
func (r *streamResult) Close() (pgconn.CommandTag, error) { return pgconn.CommandTag{}, r.err }

func TestRunsLoseNoMessageWhereverTheStreamIsCut(t *testing.T) {
	const rows, largeRow = 3000, 1500
	var stream []byte
	send := func(message pgproto3.BackendMessage) {
		var err error
		if stream, err = message.Encode(stream); err != nil {
			t.Fatal(err)
		}
	}
	for i := range rows {
		size := i % 50
		if i == largeRow {
			size = plugin.BatchBytes
		}
		if i%100 == 99 {
			send(&pgproto3.NoticeResponse{Message: "notice"})
		}
		send(&pgproto3.DataRow{Values: [][]byte{binary.BigEndian.AppendUint32(nil, uint32(i)), bytes.Repeat([]byte{dataRow}, size)}})
	}
	send(&pgproto3.CommandComplete{})
	for _, buffer := range []int{100, 1000, 8193, pgReadSize, 4 * plugin.BatchBytes} {
		r := &pgReader{columns: []pgbinary.Column{{OID: pgInt4, Type: record.Of(record.Int)}, {OID: pgVarchar}}}
		r.gate = &MessageGate{in: bufio.NewReaderSize(bytes.NewReader(stream), buffer)}
		r.frontend = pgproto3.NewFrontend(r.gate, io.Discard)
		result := &streamResult{frontend: r.frontend}
		r.result = result
		var err error
		if r.decoder, err = pgbinary.NewDecoder(r.columns[:1], []array.Builder{nil}); err != nil {
			t.Fatal(err)
		}
		admitted, inRuns := 0, 0
		r.Guard(dialect.RowGuard{Admit: func(int64) error {
			admitted++
			return nil
		}})
		for i := 0; r.Next() == nil; i++ {
			if _, err := r.Add(); err != nil {
				t.Fatal(err)
			}
			if i%400 != 7 { // then pgconn reads ahead
				inRuns += r.AddRun(dialect.RunRequest{Rows: i % 90, Bytes: 4 * plugin.BatchBytes}).Rows
			}
		}
		columns, got := r.decoder.Build()
		if got != rows || result.err != nil || result.notices != rows/100 || admitted != 1 || inRuns == 0 {
			t.Fatalf("buffer of %d bytes: %d rows, %d in runs, %d admitted, %d notices, error %v", buffer, got, inRuns, admitted, result.notices, result.err)
		}
		for i, id := range columns[0].(*array.Int32).Int32Values() {
			if int(id) != i {
				t.Fatalf("buffer of %d bytes: row %d has the ID %d", buffer, i, id)
			}
		}
	}
}
