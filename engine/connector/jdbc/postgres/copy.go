package postgres

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/jackc/pgx/v5/pgconn"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/connector/jdbc/postgres/pgbinary"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/record"
)

// pgTable writes to a table by COPY. Rows that may replace others go through a temporary table, from the first time that a key
// already exists: a first load does not pay for it.
type pgTable struct {
	*pgCopy
	keys *pgCopy // for deletes; nil if a key cannot go through COPY
	s    *dialect.Target

	upserts  bool
	merges   bool // through the temporary table
	straight bool // there is no temporary table: rows with known keys are written by statements
	repeated bool // keys may occur several times in a COPY
	keyless  bool // the table has the dialect.IncompleteMark
	staging  string
	changes  *arrayTable // or nil
}

func (t *pgTable) Grows() bool { return !t.merges && t.d.target.Product == jdbcurl.PostgreSQL }

// Required implements dialect.BulkTable. The statements upsert, which needs the key.
func (t *pgTable) Required() bool { return t.keyless }

// pgCopy sends some columns by COPY.
type pgCopy struct {
	d       family
	conn    *sql.Conn
	columns []int // input columns
	names   string
	encoder pgEncoder
	options string // of COPY
}

// pgEncoder writes rows for COPY.
type pgEncoder interface {
	Bind(columns []arrow.Array)
	Row(dst []byte, row int) ([]byte, error)
}

func (d server) Bulk(ctx context.Context, conn *sql.Conn, s *dialect.Target) (dialect.BulkTable, error) {
	tables, err := d.BulkAll(ctx, conn, []*dialect.Target{s})
	if err != nil {
		return nil, err
	}
	return tables[0], nil
}

// BulkAll implements dialect.QuickCatalog.
func (d server) BulkAll(ctx context.Context, conn *sql.Conn, targets []*dialect.Target) ([]dialect.BulkTable, error) {
	// COPY refuses views and tables with row-level security, and ignores rules. The types are those below domains.
	const list = `SELECT r.n, a.attname, b.oid, b.typname, r.marks
FROM (SELECT r.*, (SELECT count(*) FROM pg_constraint WHERE conrelid = r.oid AND conname = '` + dialect.IncompleteMark + `') AS marks
  FROM ` + namedTables + ` JOIN pg_class c ON c.oid = r.oid
  WHERE c.relkind IN ('r', 'p') AND NOT c.relhasrules AND NOT row_security_active(r.oid) OFFSET 0) r
JOIN pg_attribute a ON a.attrelid = r.oid JOIN pg_type t ON t.oid = a.atttypid
JOIN pg_type b ON b.oid = CASE t.typtype WHEN 'd' THEN t.typbasetype ELSE t.oid END WHERE a.attnum > 0 AND NOT a.attisdropped`
	paths := make([]record.TablePath, len(targets))
	types := make([]map[string]uint32, len(targets))
	typeNames := make([]map[string]string, len(targets))
	keyless := make([]bool, len(targets))
	for n, s := range targets {
		paths[n] = s.Path
		types[n] = map[string]uint32{}
		typeNames[n] = map[string]string{}
	}
	err := dialect.Texts(ctx, conn, d, list, []any{d.nameArray(paths)}, func(row []string) {
		n, column := number(row[0]), row[1]
		types[n][column] = uint32(number(row[2]))
		typeNames[n][column] = row[3]
		keyless[n] = number(row[4]) > 0
	})
	if err != nil {
		return nil, err
	}
	tables := make([]dialect.BulkTable, len(targets))
	for n, s := range targets {
		if len(types[n]) == 0 {
			continue
		}
		if t := d.copier(conn, s, types[n]); t != nil {
			t.changes = t.arrayTable(typeNames[n])
			t.keyless = keyless[n]
			tables[n] = t
		}
	}
	return tables, nil
}

// copier returns nil if a value cannot go through COPY. types has the types of the table's columns.
func (d family) copier(conn *sql.Conn, s *dialect.Target, types map[string]uint32) *pgTable {
	columns := s.Stored()
	c := d.newCopy(conn, s, columns, types)
	if c == nil {
		return nil
	}
	t := &pgTable{pgCopy: c, s: s, upserts: s.Upserts()}
	if t.upserts {
		t.keys = d.newCopy(conn, s, s.Keys, types)
		t.merges, t.repeated = deletesFirst(s), deletesFirst(s) // a deferred key would be checked too late to change the way
	}
	h := fnv.New64a() // sessions are shared, and the columns of a table may change
	fmt.Fprint(h, d.Table(s.Path), c.names, s.Keys)
	for _, i := range columns {
		fmt.Fprint(h, types[s.Columns[i]], ",")
		if stored := s.Existing(i); stored != nil { // an older scale would round values
			fmt.Fprint(h, stored.Source, stored.Native)
		}
	}
	t.staging = fmt.Sprintf("seikan_%x", h.Sum64())
	return t
}

func (d family) newCopy(conn *sql.Conn, s *dialect.Target, columns []int, types map[string]uint32) *pgCopy {
	c := &pgCopy{d: d, conn: conn, columns: columns, names: strings.Join(dialect.QuoteAll(d, s.Names(columns)), ", ")}
	var from []record.Type
	var to []pgbinary.Target
	converted := false // a value that the binary format would pass on in its usual form
	for _, i := range columns {
		in := s.Input.Columns[i]
		mayDiffer := in.Type.Kind == record.String || in.LocalZone != nil || s.ShortensFloats(i)
		converted = converted || (mayDiffer && conversion(s, i) != nil)
		oid, ok := types[s.Columns[i]]
		if !ok {
			return nil // the statement will say what is missing
		}
		from = append(from, in.Type)
		to = append(to, pgbinary.Target{Name: s.Columns[i], OID: oid})
	}
	var err error
	if c.encoder, err = pgbinary.NewEncoder(from, to); err == nil && !converted && !d.needsZone(from, to) {
		c.options = "FORMAT binary"
		return c
	}
	text := newPgText(d, s, columns)
	if text == nil {
		return nil
	}
	c.encoder, c.options = text, "FORMAT text"
	return c
}

func (t *pgTable) Put(ctx context.Context, rows []dialect.Piece, refuse func(b *record.Batch, row int, err error)) (int, error) {
	if !t.merges {
		bad, err := t.copy(ctx, t.d.Table(t.s.Path), rows, refuse)
		switch {
		case !t.upserts || pgCode(err) != "23505":
		case t.straight:
			err = errors.Join(dialect.ErrNoBulk, err)
		default:
			t.merges = true
			err = errors.Join(dialect.ErrRaced, err)
		}
		return bad, err
	}
	if err := t.stage(ctx, t.staging, t.names); err != nil {
		return -1, err
	}
	if bad, err := t.copy(ctx, "pg_temp."+t.staging, rows, refuse); err != nil {
		return bad, err
	}
	keys := t.s.Names(t.s.Keys)
	chosen := t.names
	order := " ORDER BY " + t.sorted()
	if t.repeated { // ctid is the order in which the rows came, since the table is always filled from its start
		quoted := strings.Join(dialect.QuoteAll(t.d, keys), ", ")
		chosen = "DISTINCT ON (" + quoted + ") " + t.names
		order = " ORDER BY " + quoted + ", ctid DESC"
	}
	merge := fmt.Sprintf("INSERT INTO %s (%s)%s SELECT %s FROM %s%s%s", t.d.Table(t.s.Path), t.names, t.d.Overriding(), chosen, "pg_temp."+t.staging, order,
		t.s.UpsertClause())
	if deletesFirst(t.s) {
		merge = fmt.Sprintf("DELETE FROM %s t USING pg_temp.%s k WHERE %s; %s", dialect.Only(t.d, t.s.Path, t.s.Info), t.staging, t.same(), merge)
	}
	_, err := t.conn.ExecContext(ctx, merge)
	if !t.repeated && pgCode(err) == "21000" { // a key occurs twice
		t.repeated = true
		return -1, errors.Join(dialect.ErrRaced, err)
	}
	return -1, dialect.Failed(t.d, err, merge)
}

// keptTemporaries limits the temporary tables that a session keeps between transactions, because each commit truncates all of them.
const keptTemporaries = 8

// stage prepares an empty temporary table with some of the table's columns.
func (t *pgTable) stage(ctx context.Context, name, columns string) error {
	onCommit, used := "DROP", false
	_ = t.conn.Raw(func(session any) error { // a lost connection fails below
		c := session.(*pgConn)
		if c.kept == nil {
			c.kept = map[string]bool{}
		}
		used = slices.Contains(c.used, name)
		if !used {
			c.used = append(c.used, name)
		}
		if c.kept[name] || len(c.kept) < keptTemporaries {
			c.kept[name], onCommit = true, "DELETE ROWS"
		}
		return nil
	})
	prepare := fmt.Sprintf("CREATE TEMPORARY TABLE IF NOT EXISTS %s ON COMMIT %s AS SELECT %s FROM %s WITH NO DATA", name, onCommit, columns, t.d.Table(t.s.Path))
	if used {
		prepare += "; TRUNCATE pg_temp." + name
	}
	if _, err := t.conn.ExecContext(ctx, prepare); err != nil {
		if pgCode(err) == "42501" { // no TEMPORARY privilege
			err = errors.Join(dialect.ErrNoBulk, err)
		}
		return dialect.Failed(t.d, err, prepare)
	}
	return nil
}

// sorted returns the key's columns for ORDER BY. Writers that lock rows in one order do not wait for each other in a circle, and
// neighbors in the index cost less.
func (t *pgTable) sorted() string {
	terms := make([]string, len(t.s.Keys))
	for i, k := range t.s.Keys {
		terms[i] = t.d.Ascending(t.d.Quote(t.s.Columns[k]), record.Column{Type: t.s.Input.Columns[k].Type, NotNull: true}, true)
	}
	return strings.Join(terms, ", ")
}

func pgCode(err error) string {
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		return e.Code
	}
	return ""
}

// pgLine finds the line in the context of an error: COPY orders, line 1234, column name.
var pgLine = lazyregexp.New(`^COPY .*, line (\d+)`)

func (c *pgCopy) copy(ctx context.Context, table string, rows []dialect.Piece, refuse func(b *record.Batch, row int, err error)) (int, error) {
	statement := fmt.Sprintf("COPY %s (%s) FROM STDIN (%s)", table, c.names, c.options)
	stream := &pgStream{c: c, rows: rows, refuse: refuse}
	defer stream.stop()
	if _, binary := c.encoder.(*pgbinary.Encoder); binary {
		stream.buf = append(stream.buf, pgbinary.Header...)
		stream.trailer = pgbinary.Trailer
	}
	err := c.conn.Raw(func(session any) error {
		return session.(*pgConn).copyFrom(ctx, statement, stream)
	})
	if err == nil {
		return -1, nil
	}
	bad := -1
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		if m := pgLine.FindStringSubmatch(e.Where); m != nil {
			bad, _ = strconv.Atoi(m[1])
			bad = stream.at(bad - 1)
		}
	}
	return bad, dialect.Failed(c.d, err, statement)
}

// pgStream is the data of a COPY, which it makes as the server takes it.
type pgStream struct {
	mu      sync.Mutex // pgconn may read on for a moment after it has lost the connection
	stopped bool
	c       *pgCopy
	rows    []dialect.Piece
	refuse  func(b *record.Batch, row int, err error)
	buf     []byte
	sent    int // bytes of buf
	piece   int
	row     int
	left    []int // rows that were left out, by their number among all
	count   int
	trailer string
}

// pgChunk is the size at which the stream stops to make rows.
const pgChunk = 128 << 10

func (s *pgStream) stop() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.stopped = true
}

func (s *pgStream) Read(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.stopped {
		return 0, io.ErrClosedPipe
	}
	if s.sent == len(s.buf) {
		s.buf, s.sent = s.buf[:0], 0
		s.fill()
		if len(s.buf) == 0 {
			return 0, io.EOF
		}
	}
	n := copy(p, s.buf[s.sent:])
	s.sent += n
	return n, nil
}

// WriteTo replaces Read for an exchange, which saves a copy and takes fewer system calls. It returns before stop is called.
func (s *pgStream) WriteTo(w io.Writer) (written int64, _ error) {
	for {
		for part := range slices.Chunk(s.buf, 2*pgChunk) { // the exchange copies it, and a row may be large
			n, err := w.Write(part)
			written += int64(n)
			if err != nil {
				return written, err
			}
		}
		s.buf = s.buf[:0]
		s.fill()
		if len(s.buf) == 0 {
			return written, nil
		}
	}
}

func (s *pgStream) fill() {
	for len(s.buf) < pgChunk {
		if s.piece == len(s.rows) {
			s.buf, s.trailer = append(s.buf, s.trailer...), ""
			return
		}
		part := s.rows[s.piece]
		if s.row == 0 {
			columns := make([]arrow.Array, len(s.c.columns))
			for i, c := range s.c.columns {
				columns[i] = part.Batch.Data.Column(c)
			}
			s.c.encoder.Bind(columns)
		}
		var err error
		if s.buf, err = s.c.encoder.Row(s.buf, part.Rows[s.row]); err != nil {
			s.refuse(part.Batch, part.Rows[s.row], err)
			s.left = append(s.left, s.count)
		}
		s.count++
		s.row++
		if s.row == len(part.Rows) {
			s.piece, s.row = s.piece+1, 0
		}
	}
}

// at returns the number among all rows of a row that was sent.
func (s *pgStream) at(sent int) int {
	for _, l := range s.left {
		if l <= sent {
			sent++
		}
	}
	return sent
}
