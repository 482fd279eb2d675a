package sink

import (
	"context"
	"errors"
	"slices"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/record"
)

// Behind a JDBC driver, a refused statement may undo any part of its transaction, and a rollback to a savepoint may succeed
// although nothing is left. So a transaction in which a statement has failed is never committed.
//
// Repeating it for each refused row would take quadratic time. Instead, a rehearsal writes the rows one by one, notes all that
// are refused, and is rolled back. The next attempt rejects those rows without sending them.
//
// If a refusal ends the rehearsal's transaction, the remaining rows are tried in a new one, which lacks the earlier rows. A
// refusal that their absence could explain does not count: it ends the rehearsal, and a later one judges that row.

// errRepeat ends an attempt in which a statement has failed.
var errRepeat = errors.New("the transaction must be repeated without its refused rows")

// operation identifies the statement for a row in all attempts that have the same strategies.
type operation struct {
	table   *tableWriter
	verb    verb
	folded  bool
	split   string
	ordinal int64
	repeats int // the earlier operations of the attempt that agree in the other fields
}

// rehearsal is what a transaction knows about the rows that a Bridged database refuses. The zero value knows of none.
type rehearsal struct {
	active  bool // the current attempt is a rehearsal
	refused map[operation]error

	// These last for one attempt.
	tables     []*tableWriter
	seen       map[operation]int
	current    operation
	failed     bool // a statement has failed
	incomplete bool // earlier rows may have been rolled back
	linked     bool // foreign keys or triggers may join the tables; it is set with incomplete
}

// begin starts an attempt that writes some tables.
func (r *rehearsal) begin(tables []*tableWriter) {
	*r = rehearsal{active: r.active, refused: r.refused, tables: tables}
	if r.refused != nil {
		r.seen = map[operation]int{}
	}
}

// advance follows errRepeat: rehearsals alternate with usual attempts. The repetitions end, because a rehearsal either notes
// another row or is committed.
func (r *rehearsal) advance() {
	r.active = !r.active
	if r.refused == nil {
		r.refused = map[operation]error{}
	}
}

// knownRefusal is called before each row is bound. It returns the error with which a rehearsal has refused it, or nil.
func (w *tableWriter) knownRefusal(v verb, b *record.Batch, row int) error {
	r := &w.rehearsal
	if r.seen == nil {
		return nil
	}
	first := operation{table: w, verb: v, folded: w.fold.active, split: b.Split, ordinal: b.Ordinal(row)}
	r.current = first
	r.current.repeats = r.seen[first]
	r.seen[first]++
	return r.refused[r.current]
}

// rehearseAfter is continueAfter for a Bridged database.
func (w *tableWriter) rehearseAfter(ctx context.Context, d dialect.Bridged, cause error) error {
	r := &w.rehearsal
	if !r.active || (r.incomplete && w.mayLackEarlierRows(cause)) {
		return errRepeat
	}
	r.failed = true
	r.refused[r.current] = cause
	if d.KeepsTransaction(ctx, w.conn) {
		return nil
	}
	if err := w.exec(ctx, "ROLLBACK"); err != nil {
		return err
	}
	if !r.incomplete {
		r.incomplete = true
		r.linked = w.mayBeLinked(ctx, d, r.tables)
	}
	return w.exec(ctx, w.d.Begin())
}

// mayLackEarlierRows reports whether the database might have accepted a row after the earlier rows of the transaction.
func (w *tableWriter) mayLackEarlierRows(refusal error) bool {
	if w.rehearsal.linked || w.s.Info == nil {
		return true
	}
	// An earlier row may free a unique value, or get its holder refused by another key.
	valuesStayTaken := !w.changes && !w.s.Upserts() && len(dialect.KeysOf(w.s.Info.Schema)) <= 1
	return w.d.Duplicate(refusal) && !valuesStayTaken
}

// mayBeLinked is false if the tables have no triggers, and no foreign key leads from one of them to another one, or to itself.
func (s *session) mayBeLinked(ctx context.Context, d dialect.Bridged, tables []*tableWriter) bool {
	isWritten := func(name string) bool {
		return slices.ContainsFunc(tables, func(t *tableWriter) bool { return s.d.SameName(t.s.Path.Table, name) })
	}
	return slices.ContainsFunc(tables, func(t *tableWriter) bool {
		if t.s.own != nil { // it may write any table
			return true
		}
		if found, err := d.HasTriggers(ctx, s.conn, t.s.Path); found || err != nil {
			return true
		}
		children, err := d.Children(ctx, s.conn, t.s.Path)
		return err != nil || slices.ContainsFunc(children, isWritten)
	})
}

// sharesTransactions reports whether a transaction that writes several tables can be repeated after a refused row.
func sharesTransactions(d dialect.Dialect) bool { return d.Traits().Savepoints || dialect.IsBridged(d) }
