package mysql

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unsafe"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/go-sql-driver/mysql"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/record"
)

const (
	insertRows  = 1000    // in a statement; more are not faster
	insertBytes = 1 << 20 // likewise

	finalRows  = 10000 // Doris and StarRocks take no more
	finalBytes = 8 << 20
)

// mysqlTable writes to a table by INSERT statements with many rows, in its own text.
type mysqlTable struct {
	d        dialect.Dialect
	s        *dialect.Target
	conn     *sql.Conn
	columns  []int // input columns
	names    []string
	literals []Literal
	head     string // before the rows
	tail     string // after them
	limit    int    // bytes of a statement
	most     int    // rows of a statement
	final    bool   // there are no transactions
	required bool   // some values cannot be parameters
	enums    []int  // see enumsWithErrorValue
	load     *mysqlLoad
	buf      []byte

	newLoad func(ctx context.Context) (*mysqlLoad, error) // makes load for the first large Put; nil afterwards

	repeatable bool // checkRepeatable has passed
}

func (d family) Bulk(ctx context.Context, conn *sql.Conn, s *dialect.Target) (dialect.BulkTable, error) {
	rules, err := d.statementRules(ctx, conn)
	if err != nil {
		return nil, err
	}
	packet, plain := rules.maxBytes, rules.noBackslashes
	t := &mysqlTable{d: s.Dialect, s: s, conn: conn, columns: s.Stored(), limit: min(insertBytes, packet/2), most: insertRows, final: s.Dialect.Begin() == ""}
	if t.final { // each statement makes a new version of the table, so they should be few
		t.limit, t.most = min(finalBytes, packet/2), finalRows
	}
	described, err := withJSONColumns(ctx, conn, s)
	if err != nil {
		return nil, err
	}
	t.names = s.Names(t.columns)
	for _, c := range t.columns {
		literal, err := d.Literal(s.Input.Columns[c].Type, !plain)
		if err != nil {
			return nil, err
		}
		if document := d.jsonLiteral(described, c, !plain); document != nil {
			literal, t.required = document, true
		}
		if form := compactUUIDOf(s, c); form != nil {
			literal = form.literal
		}
		t.literals = append(t.literals, literal)
	}
	t.head = fmt.Sprintf("INSERT INTO %s (%s) VALUES ", d.Table(s.Path), strings.Join(dialect.QuoteAll(d, t.names), ", "))
	if s.Upserts() {
		t.tail = s.Dialect.Upsert(s.Names(s.Keys), s.Names(s.Updated()))
	}
	if _, itself := s.Dialect.(server); itself { // and not a product that only speaks like it
		t.enums = enumsWithErrorValue(s)
		t.required = t.required || len(t.enums) > 0
		t.newLoad = func(ctx context.Context) (*mysqlLoad, error) { return d.loader(ctx, conn, s, t.columns) }
	}
	return t, nil
}

// statementRules are the settings of a session on which the text of an INSERT depends.
type statementRules struct {
	maxBytes      int
	noBackslashes bool
}

func (d family) statementRules(ctx context.Context, conn *sql.Conn) (statementRules, error) {
	const ask = "SELECT @@max_allowed_packet, @@sql_mode LIKE '%NO_BACKSLASH_ESCAPES%'"
	return dialect.Remember(conn, ask, func() (rules statementRules, err error) {
		err = conn.QueryRowContext(ctx, ask).Scan(&rules.maxBytes, &rules.noBackslashes)
		return rules, dialect.Failed(d, err, ask)
	})
}

// Required implements dialect.BulkTable.
func (t *mysqlTable) Required() bool { return t.required || t.final }

// Grows implements dialect.BulkTable.
func (*mysqlTable) Grows() bool { return false }

// ForChanges implements dialect.BulkTable.
func (*mysqlTable) ForChanges() dialect.BulkTable { return nil }

// ForKnownKeys implements dialect.BulkTable.
func (*mysqlTable) ForKnownKeys() dialect.BulkTable { return nil }

// mysqlRow is a row in the buffer.
type mysqlRow struct {
	b     *record.Batch
	row   int
	count int // number among all rows
	end   int // of its text in the buffer
}

func (t *mysqlTable) Put(ctx context.Context, rows []dialect.Piece, refuse func(b *record.Batch, row int, err error)) (int, error) {
	if !t.final {
		if err := t.exec(ctx, "SAVEPOINT seikan_bulk"); err != nil {
			return -1, err
		}
	}
	if dialect.CountRows(rows) >= loadRows {
		if done, err := t.tryLoad(ctx, rows); done || err != nil {
			return -1, err
		}
	}
	t.buf = append(t.buf[:0], t.head...)
	var waiting []mysqlRow
	send := func() (int, error) {
		if t.final {
			err := t.settle(ctx, waiting, 0, len(waiting), refuse)
			waiting, t.buf = waiting[:0], t.buf[:len(t.head)]
			return -1, err
		}
		bad, err := t.send(ctx, waiting)
		waiting, t.buf = waiting[:0], t.buf[:len(t.head)]
		if err != nil && t.d.Classify(err) == dialect.RejectedRow { // the rows before it are sent again
			err = errors.Join(err, t.exec(ctx, "ROLLBACK TO SAVEPOINT seikan_bulk"))
		}
		return bad, err
	}
	columns := make([]arrow.Array, len(t.columns))
	for _, p := range t.ordered(rows) {
		if t.final && t.s.Upserts() { // of rows with one key in a statement, any may win
			if _, err := send(); err != nil {
				return -1, err
			}
			p.Rows = dialect.LastOfEach(p.Batch, t.s.Keys, slices.Clone(p.Rows))
		}
		for i, c := range t.columns {
			columns[i] = p.Batch.Data.Column(c)
		}
		for i, row := range p.Rows {
			alone := t.errorValues(p.Batch, row) > 0
			if alone {
				if bad, err := send(); err != nil {
					return bad, err
				}
			}
			start := len(t.buf)
			if err := t.print(columns, row); err != nil {
				t.buf = t.buf[:start]
				refuse(p.Batch, row, err)
				continue
			}
			waiting = append(waiting, mysqlRow{p.Batch, row, p.first + i, len(t.buf)})
			if alone || len(waiting) == t.most || len(t.buf) >= t.limit {
				if bad, err := send(); err != nil {
					return bad, err
				}
			}
		}
	}
	return send()
}

// tryLoad reports whether LOAD DATA has written the rows.
func (t *mysqlTable) tryLoad(ctx context.Context, rows []dialect.Piece) (done bool, err error) {
	if t.newLoad != nil {
		if t.load, err = t.newLoad(ctx); err != nil {
			return false, err
		}
		t.newLoad = nil
	}
	if t.load == nil || t.load.strikes >= loadStrikes {
		return false, nil
	}
	if err := dialect.Settle(t.conn); err != nil { // the failure of an earlier statement is no strike
		return false, err
	}
	return t.load.Put(ctx, t, rows)
}

// print appends a row.
func (t *mysqlTable) print(columns []arrow.Array, row int) error {
	t.buf = append(t.buf, '(')
	for i, literal := range t.literals {
		if i > 0 {
			t.buf = append(t.buf, ',')
		}
		if columns[i].IsNull(row) {
			t.buf = append(t.buf, "NULL"...)
			continue
		}
		var err error
		if t.buf, err = literal(t.buf, columns[i], row); err != nil {
			return advice.Errorf("column %s: %w", advice.Column(t.names[i]), err)
		}
	}
	t.buf = append(t.buf, "),"...)
	return nil
}

// send writes the rows in the buffer. If the server refuses one, it returns its number among all rows.
func (t *mysqlTable) send(ctx context.Context, rows []mysqlRow) (int, error) {
	if len(rows) == 0 {
		return -1, nil
	}
	refused := t.insert(ctx, rows, 0, len(rows))
	if refused == nil || t.d.Classify(refused) != dialect.RejectedRow {
		return -1, refused
	}
	if err := t.checkRepeatable(ctx, refused); err != nil {
		return -1, err
	}
	// Most errors name the row. It is tried alone, and otherwise found by halves.
	from, to := 0, len(rows)
	guess := rowOf(refused)
	for to-from > 1 {
		middle := (from + to) / 2
		switch {
		case guess > from && guess < to:
			middle = guess
		case guess == from:
			middle = from + 1
		}
		err := t.insert(ctx, rows, from, middle)
		switch {
		case err == nil:
			from = middle
		case t.d.Classify(err) != dialect.RejectedRow:
			return -1, err
		default:
			to, refused = middle, err
		}
	}
	return rows[from].count, refused
}

// settle writes rows that stay, whatever happens to the others. Those that the server refuses are left out.
func (t *mysqlTable) settle(ctx context.Context, rows []mysqlRow, from, to int, refuse func(b *record.Batch, row int, err error)) error {
	if from == to {
		return nil
	}
	err := t.insert(ctx, rows, from, to)
	switch {
	case err == nil || t.d.Classify(err) != dialect.RejectedRow:
		return err
	case to-from == 1:
		refuse(rows[from].b, rows[from].row, err)
		return nil
	}
	middle := (from + to) / 2
	if err := t.settle(ctx, rows, from, middle, refuse); err != nil {
		return err
	}
	return t.settle(ctx, rows, middle, to, refuse)
}

// mysqlAt finds the row in an error: Data too long for column 'name' at row 3.
var mysqlAt = lazyregexp.New(` at row (\d+)$`)

func rowOf(err error) int {
	if e, ok := errors.AsType[*mysql.MySQLError](err); ok {
		if m := mysqlAt.FindStringSubmatch(e.Message); m != nil {
			n, _ := strconv.Atoi(m[1])
			return n - 1
		}
	}
	return -1
}

// insert writes some of the rows in the buffer.
func (t *mysqlTable) insert(ctx context.Context, rows []mysqlRow, from, to int) error {
	start := len(t.head)
	if from > 0 {
		start = rows[from-1].end
	}
	text := t.buf[:rows[to-1].end-1] // without the last comma
	if from > 0 {
		text = append([]byte(t.head), text[start:]...)
	}
	if t.tail != "" {
		if from == 0 && to == len(rows) {
			text = append(text, t.tail...)
		} else {
			text = append(text[:len(text):len(text)], t.tail...)
		}
	}
	if n := t.errorValues(rows[from].b, rows[from].row); n > 0 {
		return t.insertErrorValues(ctx, string(text), n)
	}
	return t.exec(ctx, unsafe.String(unsafe.SliceData(text), len(text)))
}

// exec runs a statement without arguments.
func (t *mysqlTable) exec(ctx context.Context, statement string) error {
	err := t.conn.Raw(func(c any) error {
		_, err := c.(driver.ExecerContext).ExecContext(ctx, statement, nil)
		return err
	})
	if err != nil {
		return dialect.Failed(t.d, err, t.withoutValues(statement))
	}
	return nil
}

// withoutValues returns a statement up to its rows or keys.
func (t *mysqlTable) withoutValues(statement string) string {
	if strings.HasPrefix(statement, t.head) {
		return t.head + "…"
	}
	if head, _, found := strings.Cut(statement, keysFollow); found {
		return head + keysFollow + "…"
	}
	return statement
}
