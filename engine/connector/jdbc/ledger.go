package jdbc

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"errors"
	"fmt"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// LedgerDDL returns the statement that creates the ledger table of a Jdbc sink with is_exactly_once, for users whose
// jobs must not create tables. For other sinks, it returns "".
func LedgerDDL(opts *option.Values) (string, error) {
	if !opts.Given("is_exactly_once") || !opts.Bool("is_exactly_once") {
		return "", nil
	}
	_, d, err := connectionOf(plugin.Job{}, opts, true)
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
	key     []any  // values of the key columns except split_id
	attempt int64
	session string
	dropped bool // the table may be dropped while it is empty, see sink.Finished
}

const ledgerKey = "run_id, pipeline, sink, table_name, replica, split_id"

func newLedger(s *sink, task plugin.Task) *ledger {
	run, action, table := task.RunID, task.Action, s.Input.Table()
	if _, restricted := s.Dialect.(dialect.KeyDeclarer); restricted { // see ledgerDDL
		run, action, table = fitted(run, 60), fitted(action, 100), fitted(table, 150)
	}
	return &ledger{d: s.Dialect, name: s.ledger, attempt: task.Attempt, dropped: s.Dialect.File(s.c.Endpoint) != "", key: []any{run, int64(task.Pipeline), action, table, int64(task.Replica)}}
}

// fitted returns a text that is no longer than size, and still differs from others.
func fitted(text string, size int) string {
	if len(text) <= size {
		return text
	}
	hash := sha256.Sum256([]byte(text))
	return fmt.Sprintf("%s…%x", dialect.Shortened(text, size-20), hash[:8])
}

// create creates the table if it does not exist.
func (l *ledger) create(ctx context.Context, conn *sql.Conn) error {
	var err error
	if l.session, err = l.d.Session(ctx, conn); err != nil {
		return fmt.Errorf("finding the id of the database session: %w", err)
	}
	info, err := l.d.Describe(ctx, conn, record.TablePath{Table: l.name})
	if err != nil || info != nil && info.Schema.Index("written_rows") >= 0 {
		return err
	}
	ddl := l.d.LedgerDDL(l.name)
	if info != nil { // created by an earlier version, which did not count written rows
		ddl = "ALTER TABLE " + l.d.Quote(l.name) + " ADD COLUMN written_rows INTEGER NOT NULL DEFAULT 0"
	}
	if _, err := conn.ExecContext(ctx, ddl); err != nil {
		// Another writer may have been faster.
		if info, again := l.d.Describe(ctx, conn, record.TablePath{Table: l.name}); again == nil && info != nil && info.Schema.Index("written_rows") >= 0 {
			return nil
		}
		return dialect.Failed(l.d, err, ddl)
	}
	return nil
}

// where returns the condition for a split's row and its arguments. first is the number of the first argument.
func (l *ledger) where(first int, split string) (string, []any) {
	columns := strings.Split(ledgerKey, ", ")
	for i, c := range columns {
		columns[i] = c + " = " + l.d.Parameter(first+i)
	}
	return strings.Join(columns, " AND "), append(append([]any{}, l.key...), split)
}

func (l *ledger) exec(ctx context.Context, conn *sql.Conn, statement string, args ...any) (int64, error) {
	result, err := conn.ExecContext(ctx, statement, args...)
	if err != nil {
		return 0, dialect.Failed(l.d, err, statement)
	}
	return result.RowsAffected()
}

// take makes this attempt the owner of a split's row, inside a transaction. It returns the stored position and the
// number of rows written up to there.
func (l *ledger) take(ctx context.Context, conn *sql.Conn, split string) (at record.Position, rows int64, err error) {
	if l.dropped {
		if _, err := l.exec(ctx, conn, l.d.LedgerDDL(l.name)); err != nil {
			return at, 0, err
		}
	}
	table := l.d.Quote(l.name)
	where, args := l.where(4, split)
	statement := fmt.Sprintf("UPDATE %s SET attempt = %s, session = %s WHERE attempt <= %s AND %s",
		table, l.d.Parameter(1), l.d.Parameter(2), l.d.Parameter(3), where)
	n, err := l.exec(ctx, conn, statement, append([]any{l.attempt, l.session, l.attempt}, args...)...)
	if err != nil {
		return at, 0, err
	}
	where, args = l.where(1, split)
	if n == 0 {
		statement := "SELECT attempt FROM " + table + " WHERE " + where
		var newer int64
		switch err := conn.QueryRowContext(ctx, statement, args...).Scan(&newer); {
		case err == nil:
			return at, 0, l.fenced(split, newer)
		case err != sql.ErrNoRows:
			return at, 0, dialect.Failed(l.d, err, statement)
		}
		values := make([]string, len(args)+4)
		for i := range values {
			values[i] = l.d.Parameter(i + 1)
		}
		statement = fmt.Sprintf("INSERT INTO %s (%s, position_rows, done, attempt, session) VALUES (%s)", table, ledgerKey, strings.Join(values, ", "))
		_, err := l.exec(ctx, conn, statement, append(args, int64(0), int64(0), l.attempt, l.session)...)
		if err != nil && l.d.Classify(err) == dialect.RejectedRow { // another attempt has just inserted it
			err = errors.Join(dialect.ErrRaced, err)
		}
		return at, 0, err
	}
	statement = "SELECT position_rows, token, done, written_rows FROM " + table + " WHERE " + where
	if err := conn.QueryRowContext(ctx, statement, args...).Scan(&at.Rows, &at.Token, &at.Done, &rows); err != nil {
		return at, 0, dialect.Failed(l.d, err, statement)
	}
	return at, rows, nil
}

// move stores a position and the number of rows written up to it, in the same transaction as these rows.
func (l *ledger) move(ctx context.Context, conn *sql.Conn, split string, to record.Position, rows int64) error {
	table := l.d.Quote(l.name)
	where, args := l.where(7, split)
	done := int64(0)
	if to.Done {
		done = 1
	}
	statement := fmt.Sprintf("UPDATE %s SET position_rows = %s, token = %s, done = %s, session = %s, written_rows = %s WHERE attempt = %s AND %s",
		table, l.d.Parameter(1), l.d.Parameter(2), l.d.Parameter(3), l.d.Parameter(4), l.d.Parameter(5), l.d.Parameter(6), where)
	n, err := l.exec(ctx, conn, statement, append([]any{to.Rows, to.Token, done, l.session, rows, l.attempt}, args...)...)
	if err != nil || n == 1 {
		return err
	}
	where, args = l.where(1, split)
	statement = "SELECT attempt FROM " + table + " WHERE " + where
	var newer int64
	if err := conn.QueryRowContext(ctx, statement, args...).Scan(&newer); err != nil && err != sql.ErrNoRows {
		return dialect.Failed(l.d, err, statement)
	}
	return l.fenced(split, newer)
}

// savedModes reports whether the save modes were applied before the job started.
func (l *ledger) savedModes(ctx context.Context, conn *sql.Conn) (done bool, err error) {
	where, args := l.where(1, saveModeSplit)
	statement := "SELECT done FROM " + l.d.Quote(l.name) + " WHERE " + where
	if err = conn.QueryRowContext(ctx, statement, args...).Scan(&done); errors.Is(err, sql.ErrNoRows) {
		return false, nil
	}
	return done, dialect.Failed(l.d, err, statement)
}

// forget removes the positions of a sink whose rows were staged and dropped.
func (l *ledger) forget(ctx context.Context, conn *sql.Conn) error {
	info, err := l.d.Describe(ctx, conn, record.TablePath{Table: l.name})
	if err != nil || info == nil {
		return err
	}
	// DELETE would need one more privilege.
	_, err = l.exec(ctx, conn, fmt.Sprintf("UPDATE %s SET position_rows = 0, token = NULL, done = 0, written_rows = 0 WHERE run_id = %s AND pipeline = %s AND sink = %s AND table_name = %s",
		l.d.Quote(l.name), l.d.Parameter(1), l.d.Parameter(2), l.d.Parameter(3), l.d.Parameter(4)), l.key[:4]...)
	return err
}

// ErrFenced means that a newer attempt of the task has taken over. Nothing was written.
var ErrFenced = errors.New("a newer attempt of this task has taken over")

func (l *ledger) fenced(split string, newer int64) error {
	return fmt.Errorf("%w: split %q of table %v is held by attempt %d in ledger table %s, this is attempt %d; its transaction is rolled back",
		ErrFenced, split, l.key[3], newer, l.name, l.attempt)
}

// partsBytes limits the rows that a transform makes of one batch, see record.Batch.Part.
const partsBytes = 512 << 20

// ledgerWriter is a writer that also stores the positions of the written rows.
type ledgerWriter struct {
	*writer
	ledger *ledger
	at     map[string]record.Position // by split, including pending rows
	held   map[string]int64           // number of rows up to there
	moved  map[string]bool
	taken  int64
}

// Resume returns the position up to which the target has the rows of a split, and fences older attempts.
func (w *ledgerWriter) Resume(ctx context.Context, split string) (at record.Position, found bool, err error) {
	var rows int64
	err = dialect.InTransaction(ctx, w.rollbackCtx, w.conn, w.s.Dialect, func(ctx context.Context) (err error) {
		if err := w.begin(ctx); err != nil {
			return err
		}
		at, rows, err = w.ledger.take(ctx, w.conn, split)
		return err
	})
	if err != nil {
		w.failed = true
		return record.Position{}, false, fmt.Errorf("resuming split %q from ledger table %s: %w", split, w.ledger.name, err)
	}
	if w.at == nil {
		w.at, w.held, w.moved = map[string]record.Position{}, map[string]int64{}, map[string]bool{}
	}
	w.at[split], w.held[split] = at, rows
	return at, at.Rows > 0 || at.Done, nil
}

// Held implements plugin.Resumer.
func (w *ledgerWriter) Held(split string) int64 { return w.held[split] }

// Taken implements plugin.Resumer.
func (w *ledgerWriter) Taken() int64 { return w.taken }

func (w *ledgerWriter) Write(ctx context.Context, b *record.Batch) error {
	at, known := w.at[b.Split]
	if !known {
		var err error
		if at, _, err = w.Resume(ctx, b.Split); err != nil {
			return err
		}
	}
	if !b.To.After(at) && !b.IsPart() {
		return nil // already written
	}
	rest := b.Skip(at.Rows)
	defer rest.Release()
	rows := int64(rest.Rows())
	w.taken += rows
	w.held[b.Split] += rows
	if b.IsPart() { // written in one transaction with the rest
		w.add(rest)
		if w.bytes > partsBytes && !w.s.required {
			w.task.Log.Warn("the transforms make so much of a few rows that it does not fit into one transaction; after a failure at this point, some of it is written again", "row", b.From.Rows+1)
			return w.flush(ctx)
		}
		if w.bytes > partsBytes {
			return plugin.Permanent(fmt.Errorf("the transforms make more than %d MiB of row %d and those read with it, which is_exactly_once writes in one transaction; select fewer columns, or turn is_exactly_once off",
				partsBytes>>20, b.From.Rows+1))
		}
		return nil
	}
	w.at[b.Split] = b.To
	if !w.moved[b.Split] {
		w.moved[b.Split] = true
		w.marks++
	}
	return w.writer.Write(ctx, rest)
}

// record stores the positions. The writer calls it inside its transaction.
func (w *ledgerWriter) record(ctx context.Context) error {
	for split := range w.moved {
		if err := w.ledger.move(ctx, w.conn, split, w.at[split], w.held[split]); err != nil {
			return err
		}
	}
	return nil
}

// committed forgets splits that are finished, since their position is in the table. The writer calls it after the
// transaction.
func (w *ledgerWriter) committed() {
	for split := range w.moved {
		if w.at[split].Done {
			delete(w.at, split)
			delete(w.held, split)
		}
	}
	clear(w.moved)
}
