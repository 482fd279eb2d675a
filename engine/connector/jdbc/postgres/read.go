package postgres

import (
	"bytes"
	"context"
	"database/sql"
	"database/sql/driver"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/postgres/pgbinary"
	"seikan/engine/record"
)

// resultReader is what is used of a pgconn.ResultReader.
type resultReader interface {
	NextRow() bool
	Values() [][]byte
	Close() (pgconn.CommandTag, error)
}

// pgResults gives the rows of a query one after another.
type pgResults struct {
	result  resultReader
	values  [][]byte
	gate    *MessageGate
	skipped *dialect.SkippedRow
}

var (
	_ dialect.GuardedReader  = (*pgResults)(nil)
	_ dialect.SkippingReader = (*pgResults)(nil)
)

func (r *pgResults) Guard(guard dialect.RowGuard) {
	admit := guard.Admit
	guard.Admit = func(bytes int64) error {
		clear(r.values) // they must not keep the buffer of the previous row while this one waits for room
		return admit(bytes)
	}
	r.gate.Guard(guard)
}

func (r *pgResults) Skipped() *dialect.SkippedRow { return r.skipped }

func (r *pgResults) Next() error {
	found := r.result.NextRow()
	r.gate.single = false // unless a run follows
	if found {
		r.values = r.result.Values()
		r.skipped = r.gate.TakeSkipped()
		return nil
	}
	if err := r.Close(); err != nil {
		return err
	}
	return io.EOF
}

func (r *pgResults) Close() error {
	r.gate.single = false
	_, err := r.result.Close()
	r.gate.Guard(dialect.RowGuard{})
	r.gate.TakeSkipped() // of a row that nobody has asked for
	return err
}

// pgReader has the rows of a query, in binary format where Seikan knows it.
type pgReader struct {
	pgResults
	columns []pgbinary.Column
	formats []int16
	decoder *pgbinary.Decoder
	schema  *arrow.Schema

	frontend *pgproto3.Frontend
	run      pgbinary.Run
	ofRun    [][]byte // room for the values of a row of the run
	earlier  [][]byte // likewise
}

var _ dialect.RunReader = (*pgReader)(nil)

func (d family) ReadRows(ctx context.Context, conn *sql.Conn, statement string, args []any, schema *record.Schema, into *array.RecordBuilder) (dialect.RowReader, error) {
	named := make([]driver.NamedValue, len(args))
	for i, a := range args {
		named[i].Value = a
	}
	r := &pgReader{schema: schema.Arrow()}
	err := conn.Raw(func(c any) (err error) {
		conn := c.(*pgConn)
		if conn.IsClosed() {
			return errLost
		}
		values, formats, err := pgArguments(named)
		if err != nil {
			return err
		}
		if err := conn.enter(ctx); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, conn.leaveAfter(err)) }()
		// The types must be known to choose the formats.
		fields, err := conn.fieldsOf(ctx, statement)
		if err != nil {
			return err
		}
		for i, f := range fields {
			c := pgbinary.Column{Name: f.Name, OID: f.DataTypeOID, Sentinels: d.target != nil && d.target.Sentinels}
			if i < len(schema.Columns) {
				c.Type = schema.Columns[i].Type
				c.Verbatim = schema.Columns[i].Verbatim
				if d.target != nil {
					c.Rounded = pgbinary.Rounding(d.target.Rounded, schema, i)
				}
			}
			r.columns = append(r.columns, c)
		}
		r.formats = pgbinary.Formats(r.columns)
		if r.decoder, err = pgbinary.NewDecoder(r.columns[:len(schema.Columns)], into.Fields()); err != nil {
			return err
		}
		r.gate = GateOf(conn.PgConn)
		r.frontend = conn.Frontend()
		r.gate.single = true
		r.result, err = conn.read(ctx, statement, values, formats, r.formats)
		r.gate.single = err == nil
		return err
	})
	if err != nil {
		return nil, dialect.Failed(d, err, statement)
	}
	return r, nil
}

// PreferIndex lets the next query read a range of a table along its index, if the rows lie in about that order. The planner doubts that of
// indexes with several columns. It would sort each range, in temporary files, and send no row until then.
func (d server) PreferIndex(ctx context.Context, conn *sql.Conn, path record.TablePath, column string) error {
	scattered, err := d.Scattered(ctx, conn, path, column)
	if err != nil {
		return err
	}
	costs := "SELECT set_config('random_page_cost', current_setting('seq_page_cost'), true)"
	if scattered {
		costs = fmt.Sprintf(scatteredCosts, stringLiteral(d.Table(path)))
	}
	costs += "; " + withoutJIT
	return dialect.Failed(d, conn.Raw(func(c any) error { return c.(*pgConn).enterWith(ctx, costs) }), costs)
}

// scatteredCosts makes the planner count the pages that an index scan copies from the kernel's cache, one for each row. Sorting takes half
// as long then. The size of the table limits the temporary files that this may cause.
const scatteredCosts = `SELECT set_config('effective_cache_size', current_setting('shared_buffers'), true),
  set_config('max_parallel_workers_per_gather', '0', true)
WHERE current_setting('temp_file_limit') = '-1' AND pg_relation_size(to_regclass(%s)) BETWEEN 1 AND 2 ^ 30`

// withoutJIT saves each session the loading of a compiler, which cannot speed up a query that only returns columns.
const withoutJIT = "SELECT set_config('jit', 'off', true) WHERE current_setting('jit', true) = 'on'"

func (r *pgReader) Add() (bytes int, err error) {
	for _, v := range r.values {
		bytes += len(v) + 4
	}
	return bytes, r.decoder.Row(r.values)
}

// AddRun decodes rows in the buffer of the gate. pgconn never sees them, and need not: it keeps no state about rows. It gets all other
// messages, and the row at the end of the buffer, so it alone waits for the server and handles failures.
func (r *pgReader) AddRun(request dialect.RunRequest) dialect.Run {
	r.gate.single = true
	if r.frontend.ReadBufferLen() > 0 { // pgconn has earlier rows
		return dialect.Run{}
	}
	length, size := r.run.Scan(r.gate.unread(), len(r.columns), pgbinary.Limits{Rows: request.Rows, Bytes: request.Bytes})
	if length == 0 {
		return dialect.Run{}
	}
	r.gate.withhold(length)
	r.skipped = nil
	for row, err := range r.decoder.Rows(&r.run) {
		if err != nil {
			r.moveTo(row)
			request.Invalid(row, err)
		}
	}
	r.moveTo(r.run.Len() - 1)
	return dialect.Run{Rows: r.run.Len(), Bytes: size, Same: r.sameAtEnd(request.Keys)}
}

// moveTo makes a row of the run the current one.
func (r *pgReader) moveTo(row int) {
	r.ofRun = r.run.Values(r.ofRun, row)
	r.values = r.ofRun
}

// sameAtEnd returns how many rows at the end of the run have the keys of its last row, which is the current one.
func (r *pgReader) sameAtEnd(keys []int) int {
	differs := func(column int) bool {
		a, b := r.values[column], r.earlier[column]
		return (a == nil) != (b == nil) || !bytes.Equal(a, b)
	}
	rows := r.run.Len()
	for same := 1; same < rows && len(keys) > 0; same++ {
		r.earlier = r.run.Values(r.earlier, rows-1-same)
		if slices.ContainsFunc(keys, differs) {
			return same
		}
	}
	return rows
}

func (r *pgReader) Batch() arrow.RecordBatch {
	columns, rows := r.decoder.Build()
	defer func() {
		for _, c := range columns {
			c.Release()
		}
	}()
	return array.NewRecordBatch(r.schema, columns, int64(rows))
}

func (r *pgReader) Key(column int) driver.Value { return r.Kept(column, r.values[column]) }

func (r *pgReader) Keep(column int, buf []byte) []byte {
	v := r.values[column]
	switch {
	case v == nil:
		return nil
	case buf == nil: // an empty value is not null
		buf = make([]byte, 0, 16)
	}
	return append(buf[:0], v...)
}

// Kept returns texts as such, because the database may compare them without regard to case. The server takes other values back
// in binary format.
func (r *pgReader) Kept(column int, v []byte) driver.Value {
	switch {
	case v == nil:
		return nil
	case r.columns[column].Text():
		return string(v)
	}
	return append([]byte{}, v...)
}

func (r *pgReader) Text(column int) string {
	v := r.values[column]
	c := r.columns[column]
	switch {
	case v == nil:
		return "null"
	case r.formats[column] == 0 || (c.Type.Kind == record.String && c.OID != pgUUID):
		return strconv.Quote(string(v))
	case c.Type.Kind == record.SmallInt && len(v) == 2:
		return fmt.Sprint(int16(binary.BigEndian.Uint16(v)))
	case c.Type.Kind == record.Int && len(v) == 4:
		return fmt.Sprint(int32(binary.BigEndian.Uint32(v)))
	case c.Type.Kind == record.BigInt && len(v) == 8:
		return fmt.Sprint(int64(binary.BigEndian.Uint64(v)))
	}
	return fmt.Sprintf("x'%x'", v)
}
