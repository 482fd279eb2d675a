package sink

import (
	"cmp"
	"context"
	"crypto/sha256"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// LedgerDDL returns the statement that creates the ledger table of a Jdbc sink with is_exactly_once, for users whose
// jobs must not create tables. For other sinks, it returns "".
func LedgerDDL(opts *option.Values) (string, error) {
	if !opts.Given("is_exactly_once") || !opts.Bool("is_exactly_once") {
		return "", nil
	}
	_, d, err := connection.Parse(plugin.Job{}, opts, true)
	if err != nil {
		return "", err
	}
	return d.LedgerDDL(opts.String("ledger_table")), nil
}

// LedgerDDL returns the same statement for a planned sink. `seikan check` prints it.
func (s *sink) LedgerDDL() string {
	if !s.required {
		return ""
	}
	return s.Dialect.LedgerDDL(s.ledger)
}

// ledger stores the positions of a writer in a table of the target database. Each row belongs to a run, pipeline,
// sink, input table, writer replica and split. It has the attempt that may update it, so an update by an older
// attempt matches no row.
type ledger struct {
	d       dialect.Dialect
	name    string // not quoted
	sink    []any  // values of run_id, pipeline and sink
	replica int64
	attempt int64
	session string
	dropped bool // the table may be dropped while it is empty, see joined.Finished
}

// ledgerRow is the position of a split in a table.
type ledgerRow struct {
	table, split string
	at           record.Position
	rows         int64 // number of rows written up to at
	stored       bool  // the ledger has the row, and this attempt owns it
	moved        bool  // see splitPositions.moved
}

func newLedger(s *sink, task plugin.Task) *ledger {
	l := &ledger{d: s.Dialect, name: s.ledger, replica: int64(task.Replica), attempt: task.Attempt, dropped: s.Dialect.File(s.c.Endpoint) != ""}
	l.sink = []any{l.fitted(task.RunID, 60), int64(task.Pipeline), l.fitted(task.Action, 100)}
	return l
}

// tableName returns the name of an input table in the ledger.
func (l *ledger) tableName(table string) string { return l.fitted(table, 150) }

// fitted returns a text that still differs from others, and is no longer than size if the dialect limits the ledger's key.
func (l *ledger) fitted(text string, size int) string {
	if _, limited := l.d.(dialect.KeyDeclarer); !limited && !dialect.IsBridged(l.d) || len(text) <= size {
		return text
	}
	hash := sha256.Sum256([]byte(text))
	return fmt.Sprintf("%s…%x", dialect.Shortened(text, size-20), hash[:8])
}

// splitName returns the ID of a split in the ledger.
func (l *ledger) splitName(id string) string {
	if !dialect.IsBridged(l.d) {
		return id
	}
	return l.fitted(cmp.Or(id, "-"), 400) // Oracle would store "" as null
}

// sessionColumn returns a name that is reserved in Oracle.
func (l *ledger) sessionColumn() string {
	if dialect.IsBridged(l.d) {
		return l.d.Quote("session")
	}
	return "session"
}

// countsRows reports whether a ledger exists, and has its newest column.
func countsRows(info *dialect.TableInfo) bool {
	return info != nil && slices.Contains(fold(info.Schema.Names()), "written_rows")
}

// create creates the table if it does not exist.
func (l *ledger) create(ctx context.Context, conn *sql.Conn) error {
	var err error
	if l.session, err = l.d.Session(ctx, conn); err != nil {
		return fmt.Errorf("finding the id of the database session: %w", err)
	}
	info, err := l.d.Describe(ctx, conn, record.TablePath{Table: l.name})
	if err != nil || countsRows(info) {
		return err
	}
	ddl := l.d.LedgerDDL(l.name)
	if info != nil { // created by an earlier version, which did not count written rows
		ddl = "ALTER TABLE " + l.d.Quote(l.name) + " ADD COLUMN written_rows INTEGER NOT NULL DEFAULT 0"
	}
	if _, err := conn.ExecContext(ctx, ddl); err != nil {
		// Another writer may have been faster.
		if info, again := l.d.Describe(ctx, conn, record.TablePath{Table: l.name}); again == nil && countsRows(info) {
			return nil
		}
		return dialect.Failed(l.d, err, ddl)
	}
	return nil
}

// where returns the condition for the rows of the sink, and all arguments of a statement: before, then those of the condition. more are
// further pairs of the start of a comparison and its value.
func (l *ledger) where(before []any, more ...any) (string, []any) {
	pairs := append([]any{"run_id =", l.sink[0], "pipeline =", l.sink[1], "sink =", l.sink[2]}, more...)
	args := slices.Clone(before)
	var terms []string
	for pair := range slices.Chunk(pairs, 2) {
		args = append(args, pair[1])
		terms = append(terms, pair[0].(string)+" "+l.d.Parameter(len(args)))
	}
	return " WHERE " + strings.Join(terms, " AND "), args
}

// key returns the pairs of where that select a row.
func (l *ledger) key(r *ledgerRow) []any {
	return []any{"table_name =", r.table, "replica =", l.replica, "split_id =", l.splitName(r.split)}
}

func (l *ledger) exec(ctx context.Context, conn *sql.Conn, statement string, args ...any) (int64, error) {
	result, err := conn.ExecContext(ctx, statement, args...)
	if err != nil {
		return 0, dialect.Failed(l.d, err, statement)
	}
	return result.RowsAffected()
}

// own makes this attempt the owner of the selected rows and returns them by table. It fails if a newer attempt owns one.
func (l *ledger) own(ctx context.Context, conn *sql.Conn, split string, selection []any) (map[string]*ledgerRow, error) {
	where, args := l.where([]any{l.attempt, l.session}, append(slices.Clip(selection), "attempt <=", l.attempt)...)
	if _, err := l.exec(ctx, conn, fmt.Sprintf("UPDATE %s SET attempt = %s, %s = %s%s", l.d.Quote(l.name), l.d.Parameter(1), l.sessionColumn(), l.d.Parameter(2), where), args...); err != nil {
		return nil, err
	}
	where, args = l.where(nil, selection...)
	statement := "SELECT table_name, position_rows, token, done, written_rows, attempt FROM " + l.d.Quote(l.name) + where
	rows, err := conn.QueryContext(ctx, statement, args...)
	if err != nil {
		return nil, dialect.Failed(l.d, err, statement)
	}
	defer rows.Close()
	found := map[string]*ledgerRow{}
	for rows.Next() {
		r := &ledgerRow{split: split, stored: true}
		var attempt int64
		switch err := rows.Scan(&r.table, &r.at.Rows, &r.at.Token, &r.at.Done, &r.rows, &attempt); {
		case err != nil:
			return nil, dialect.Failed(l.d, err, statement)
		case attempt > l.attempt:
			return nil, l.fenced(r, attempt)
		case attempt < l.attempt: // inserted since the UPDATE
			return nil, dialect.ErrRaced
		}
		found[r.table] = r
	}
	return found, dialect.Failed(l.d, rows.Err(), statement)
}

// take makes this attempt the owner of a row, which it inserts or reads, inside a transaction.
func (l *ledger) take(ctx context.Context, conn *sql.Conn, r *ledgerRow) error {
	if l.dropped {
		if _, err := l.exec(ctx, conn, l.d.LedgerDDL(l.name)); err != nil {
			return err
		}
	}
	found, err := l.own(ctx, conn, r.split, l.key(r))
	if err != nil {
		return err
	}
	for _, stored := range found {
		*r = *stored
		return nil
	}
	if err = l.insert(ctx, conn, []*ledgerRow{r}); err != nil && l.d.Classify(err) == dialect.RejectedRow { // another attempt has just inserted it
		err = errors.Join(dialect.ErrRaced, err)
	}
	r.stored = err == nil
	return err
}

// takeAll makes this attempt the owner of all rows of a split and returns them by table, inside a transaction.
func (l *ledger) takeAll(ctx context.Context, conn *sql.Conn, split string) (map[string]*ledgerRow, error) {
	return l.own(ctx, conn, split, []any{"replica =", l.replica, "split_id =", l.splitName(split)})
}

// values returns those of position_rows, token, done, written_rows and session.
func (l *ledger) values(r *ledgerRow) []any {
	done := int64(0)
	if r.at.Done {
		done = 1
	}
	return []any{r.at.Rows, r.at.Token, done, r.rows, l.session}
}

// ledgerRowsPerInsert keeps an INSERT below the limit of parameters of every database.
const ledgerRowsPerInsert = 200

func (l *ledger) insert(ctx context.Context, conn *sql.Conn, rows []*ledgerRow) error {
	size := ledgerRowsPerInsert
	if dialect.IsBridged(l.d) {
		size = 1
	}
	for some := range slices.Chunk(rows, size) {
		var tuples []string
		var args []any
		for _, r := range some {
			var parameters []string
			for _, v := range slices.Concat(l.sink, []any{r.table, l.replica, l.splitName(r.split), l.attempt}, l.values(r)) {
				args = append(args, v)
				parameters = append(parameters, l.d.Parameter(len(args)))
			}
			tuples = append(tuples, "("+strings.Join(parameters, ", ")+")")
		}
		insert := "INSERT INTO " + l.d.Quote(l.name) + " (run_id, pipeline, sink, table_name, replica, split_id, attempt, position_rows, token, done, written_rows, " + l.sessionColumn() + ") VALUES "
		if _, err := conn.ExecContext(ctx, insert+strings.Join(tuples, ", "), args...); err != nil {
			return dialect.Failed(l.d, err, insert+"…")
		}
	}
	return nil
}

// store writes positions, in the same transaction as their rows. It fails with ErrFenced if another attempt has one of them.
func (l *ledger) store(ctx context.Context, conn *sql.Conn, rows []*ledgerRow) error {
	var missing []*ledgerRow
	for _, r := range rows {
		if !r.stored {
			missing = append(missing, r)
		} else if err := l.update(ctx, conn, r); err != nil {
			return err
		}
	}
	err := l.insert(ctx, conn, missing)
	if err != nil && l.d.Classify(err) == dialect.RejectedRow {
		return fmt.Errorf("%w: ledger table %s already has a position that attempt %d was to insert; its transaction is rolled back (%v)", ErrFenced, l.name, l.attempt, err)
	}
	return err
}

func (l *ledger) update(ctx context.Context, conn *sql.Conn, r *ledgerRow) error {
	where, args := l.where(l.values(r), append(l.key(r), "attempt =", l.attempt)...)
	statement := fmt.Sprintf("UPDATE %s SET position_rows = %s, token = %s, done = %s, written_rows = %s, %s = %s%s",
		l.d.Quote(l.name), l.d.Parameter(1), l.d.Parameter(2), l.d.Parameter(3), l.d.Parameter(4), l.sessionColumn(), l.d.Parameter(5), where)
	if n, err := l.exec(ctx, conn, statement, args...); err != nil || n == 1 {
		return err
	}
	where, args = l.where(nil, l.key(r)...)
	statement = "SELECT attempt FROM " + l.d.Quote(l.name) + where
	var owner int64
	if err := conn.QueryRowContext(ctx, statement, args...).Scan(&owner); err != nil && err != sql.ErrNoRows {
		return dialect.Failed(l.d, err, statement)
	}
	if owner == l.attempt { // MySQL may count only the rows that an UPDATE changes
		return nil
	}
	return l.fenced(r, owner)
}

// texts returns the distinct values of a column in the selected rows, without null.
func (l *ledger) texts(ctx context.Context, conn *sql.Conn, column string, selection ...any) (map[string]bool, error) {
	where, args := l.where(nil, selection...)
	statement := "SELECT DISTINCT " + column + " FROM " + l.d.Quote(l.name) + where + " AND " + column + " IS NOT NULL"
	rows, err := conn.QueryContext(ctx, statement, args...)
	if err != nil {
		return nil, dialect.Failed(l.d, err, statement)
	}
	defer rows.Close()
	found := map[string]bool{}
	for rows.Next() {
		var text string
		if err := rows.Scan(&text); err != nil {
			return nil, dialect.Failed(l.d, err, statement)
		}
		found[text] = true
	}
	return found, dialect.Failed(l.d, rows.Err(), statement)
}

// savedModes returns the tables whose save modes were applied before the job started, by their names in the ledger.
func (l *ledger) savedModes(ctx context.Context, conn *sql.Conn) (map[string]bool, error) {
	return l.texts(ctx, conn, "table_name", "replica =", l.replica, "split_id =", l.splitName(saveModeSplit), "done =", int64(1))
}

// forget removes the positions of an input table whose rows were staged and dropped.
func (l *ledger) forget(ctx context.Context, conn *sql.Conn, table string) error {
	info, err := l.d.Describe(ctx, conn, record.TablePath{Table: l.name})
	if err != nil || info == nil {
		return err
	}
	// DELETE would need one more privilege.
	where, args := l.where(nil, "table_name =", l.tableName(table))
	_, err = l.exec(ctx, conn, "UPDATE "+l.d.Quote(l.name)+" SET position_rows = 0, token = NULL, done = 0, written_rows = 0"+where, args...)
	return err
}

// ErrFenced means that a newer attempt of the task has taken over. Nothing was written.
var ErrFenced = errors.New("a newer attempt of this task has taken over")

func (l *ledger) fenced(r *ledgerRow, newer int64) error {
	return fmt.Errorf("%w: split %q of table %s is held by attempt %d in ledger table %s, this is attempt %d; its transaction is rolled back",
		ErrFenced, r.split, r.table, newer, l.name, l.attempt)
}
