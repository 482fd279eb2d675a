package replaytest

import (
	"database/sql"
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/record"
)

// Endpoint returns that of a sink with the URL of a server.
func Endpoint(t *testing.T, url string) dialect.Endpoint {
	t.Helper()
	target, _, err := jdbcurl.Parse(url, nil)
	must(t, err)
	return dialect.Endpoint{URL: url, Target: target, Timeout: patience, Write: true, Generated: true}
}

// Session is a connection whose methods end the test after an error.
type Session struct {
	*Golden
	Conn     *sql.Conn
	Endpoint dialect.Endpoint
	t        *testing.T
	d        dialect.Dialect
}

// Connect opens a session until the end of the test.
func Connect(t *testing.T, g *Golden, d dialect.Dialect, e dialect.Endpoint) *Session {
	t.Helper()
	db, err := d.Open(e)
	must(t, err)
	t.Cleanup(func() { db.Close() })
	conn, err := db.Conn(t.Context())
	must(t, err)
	t.Cleanup(func() { conn.Close() })
	return &Session{Golden: g, Conn: conn, Endpoint: e, t: t, d: d}
}

// Exec runs statements.
func (s *Session) Exec(statements ...string) {
	s.t.Helper()
	must(s.t, dialect.ExecAll(s.t.Context(), s.Conn, s.d, statements...))
}

// Apply checks statements under a label, and runs them.
func (s *Session) Apply(label string, statements ...string) {
	s.t.Helper()
	s.Check("%s", label)(statements)
	s.Exec(statements...)
}

// Must returns the statements of a call that must not fail.
func (s *Session) Must(statements []string, err error) []string {
	s.t.Helper()
	must(s.t, err)
	return statements
}

// Rows returns those of a query, with bars between the values and semicolons between the rows. Null is the empty text.
func (s *Session) Rows(query string, args ...any) string {
	s.t.Helper()
	var rows []string
	must(s.t, dialect.Texts(s.t.Context(), s.Conn, s.d, query, args, func(row []string) { rows = append(rows, strings.Join(row, "|")) }))
	return strings.Join(rows, "; ")
}

// Want fails the test unless a query has some Rows. Unlike a result of Check, they cannot change by -update.
func (s *Session) Want(rows, query string, args ...any) {
	s.t.Helper()
	if got := s.Rows(query, args...); got != rows {
		s.t.Errorf("the rows of %s are %q, want %q", query, got, rows)
	}
}

// Describe returns the definition of a table that must exist.
func (s *Session) Describe(table string) *dialect.TableInfo {
	s.t.Helper()
	info, err := s.d.Describe(s.t.Context(), s.Conn, Path(table))
	if info == nil || err != nil {
		s.t.Fatalf("table %s is not described: %v", table, err)
	}
	return info
}

// Target returns a table as the target of rows that have its own columns.
func (s *Session) Target(table string, keys ...int) *dialect.Target {
	s.t.Helper()
	info := s.Describe(table)
	return &dialect.Target{Dialect: s.d, Input: info.Schema, Path: Path(table), Info: info, Columns: info.Schema.Names(), Keys: keys, Upsert: true}
}

// Bulk returns the writer of a target, or nil.
func (s *Session) Bulk(target *dialect.Target) dialect.BulkTable {
	s.t.Helper()
	table, err := s.d.Abilities().BulkWriter.Bulk(s.t.Context(), s.Conn, target)
	must(s.t, err)
	return table
}

// Refuse checks a row that a dialect.BulkTable leaves out.
func (s *Session) Refuse(_ *record.Batch, row int, err error) { s.Check("refused row %d", row)(err) }

// Moves returns those of some tables from the staging tables TABLE_new.
func (s *Session) Moves(replace bool, tables ...string) dialect.Moves {
	s.t.Helper()
	keys, err := s.d.Abilities().Native.ForeignKeys(s.t.Context(), s.Conn, Paths(tables...))
	must(s.t, err)
	m := dialect.Moves{Dialect: s.d, Replace: replace, ForeignKeys: keys}
	for i, table := range tables {
		m.Tables = append(m.Tables, dialect.ReplacingMove(Path(table+"_new"), Path(table), s.Describe(table)))
		m.Tables[i].Index = i
	}
	return m
}

// Read checks what the dialect's reader makes of a query, and returns the rows.
func (s *Session) Read(schema *record.Schema, query string, args ...any) []dialect.Piece {
	s.t.Helper()
	r, err := s.d.ReadRows(s.t.Context(), s.Conn, query, args, schema, array.NewRecordBuilder(memory.DefaultAllocator, schema.Arrow()))
	must(s.t, err)
	for err = r.Next(); err == nil; err = r.Next() {
		var keys, texts []any
		for i := range schema.Columns {
			keys, texts = append(keys, r.Key(i)), append(texts, r.Text(i))
		}
		size, err := r.Add()
		s.Check("keys, texts and size of a row")(keys, texts, size, err)
	}
	if !errors.Is(err, io.EOF) {
		s.t.Fatalf("reading %s: %v", query, err)
	}
	must(s.t, r.Close())
	data := r.Batch()
	s.Check("columns read")(data.Columns())
	return whole(record.NewBatch(schema, data))
}
