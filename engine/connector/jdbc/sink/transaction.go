package sink

import (
	"context"
	"errors"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/refusal"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

// transaction writes buffered rows and their positions, in as many attempts as it takes to commit them once.
type transaction struct {
	w    *writer
	only *unit // nil for all waiting tables

	units   []*unit        // of the current attempt
	tables  []*tableWriter // of those units
	reached []*tableWriter // that their cascades may change

	// savepointPerUnit keeps the rows of other units when one is repeated. Transactions of changes are small and
	// frequent, so they save these round trips until a unit has failed.
	savepointPerUnit bool
	// checksAtOnce finds the rows that a deferred constraint has refused at COMMIT.
	checksAtOnce bool

	resumed int // see resumePipelines
}

// commit writes the rows of the waiting tables, or of the only unit that is given, in one transaction. It repeats a
// transaction that finds a table locked, up to max_retries times.
func (w *writer) commit(ctx context.Context, only *unit) error {
	tx := transaction{w: w, only: only, savepointPerUnit: !w.changes}
	// The commit of a long transaction comes too late to reject single rows.
	tx.checksAtOnce = w.long != nil && w.first.block.rejects && w.d.Traits().CheckAtOnce != ""
	for tries := 1; ; tries++ {
		err := tx.write(ctx)
		if err == nil {
			for _, u := range tx.units {
				u.noteOwners()
			}
			return nil
		}
		if tries > w.first.retries || w.d.Classify(err) != dialect.Locked {
			return tx.explain(err, tries)
		}
	}
}

// write commits the rows. It repeats an attempt only after a table has adopted a strategy, which nextStrategy allows
// a limited number of times, or for a rehearsal.
func (tx *transaction) write(ctx context.Context) error {
	defer func() { tx.w.rehearsal = rehearsal{} }()
	for {
		tx.divide()
		failed := tx.attempt(ctx)
		if failed == nil || tx.w.long.Lost() {
			return failed
		}
		if errors.Is(failed, errRepeat) {
			tx.w.rehearsal.advance()
			continue
		}
		tx.w.rehearsal = rehearsal{} // with another strategy, the database may accept the rows
		adopted, err := tx.changeStrategy(ctx, failed)
		if err != nil {
			return inTable(failedTable(failed), err)
		}
		if !adopted {
			return failed
		}
	}
}

// divide finds the units of an attempt. A strategy may have changed the ties between the tables.
func (tx *transaction) divide() {
	tx.reached = tx.w.tieCascades()
	if tx.only != nil {
		tx.units = []*unit{tx.only}
	} else {
		tx.units = tx.w.units()
	}
	tx.tables = nil
	for _, u := range tx.units {
		tx.tables = append(tx.tables, u.tables...)
	}
}

// changeStrategy answers the error of an attempt that is rolled back. It reports whether a strategy was adopted.
func (tx *transaction) changeStrategy(ctx context.Context, failed error) (bool, error) {
	table := failedTable(failed)
	change, requested := errors.AsType[*strategyChange](failed)
	if !requested {
		if built, err := table.stopDeferringKey(ctx, failed); built {
			return true, err
		}
		held, err := tx.holdOrphans(ctx, table, failed)
		if held || err != nil {
			return held, err
		}
		if tx.stopDeferring(table, failed) {
			return true, nil
		}
		return table.relax(ctx, failed)
	}
	if err := tx.adopt(ctx, change); err != nil {
		return false, err
	}
	if change.next.needsNewTransaction() {
		return true, nil
	}
	_, err := tx.holdOrphans(ctx, table, change.cause) // the table may hold rows although the failed step could not
	return true, err
}

// adopt makes a table use a strategy from the next attempt on. The failed attempt must be rolled back.
func (tx *transaction) adopt(ctx context.Context, change *strategyChange) error {
	w, t := tx.w, change.table
	switch change.next {
	case holdRows:
		defer tx.resumePipelines(t)
		return w.hold(ctx, t, true)
	case reloadForeignKeys:
		t.strategies.add(reloadForeignKeys)
		w.tied = false
		return w.tie(ctx)
	case uncheckedPuts, uncheckedDeletes:
		return w.uncheck(ctx, t, change.next)
	case sourceOrder:
		for _, other := range tx.tables {
			if other.link == t.link {
				other.strategies.add(sourceOrder)
			}
		}
	default:
		t.strategies.add(change.next)
	}
	return nil
}

// holdOrphans adopts holdRows or an unchecked strategy if a foreign key has failed the transaction, and reports whether a table did. failed is
// nil for a deferred key, which fails at COMMIT: then every table may have the orphan.
func (tx *transaction) holdOrphans(ctx context.Context, failed *tableWriter, cause error) (bool, error) {
	if !isOrphan(tx.w.d, cause) {
		return false, nil
	}
	suspects := tx.tables
	if failed != nil {
		suspects = []*tableWriter{failed}
	}
	adopted := false
	for _, t := range suspects {
		var err error
		switch next := nextStrategy(t.strategies, orphanTransaction, t.facts()); next {
		case holdRows:
			err = tx.w.hold(ctx, t, failed != nil)
		case uncheckedPuts, uncheckedDeletes:
			err = tx.w.uncheck(ctx, t, next)
		default:
			continue
		}
		if err != nil {
			return false, err
		}
		adopted = true
	}
	return adopted, nil
}

// stopDeferring reports whether the next attempt checks deferred constraints at once. That lets a job which allows
// rejected rows reject those that have failed the COMMIT.
func (tx *transaction) stopDeferring(failed *tableWriter, cause error) bool {
	w := tx.w
	refusedAtCommit := failed == nil && w.d.Classify(cause) == dialect.RejectedRow
	if tx.checksAtOnce || !refusedAtCommit || !w.first.block.rejects || w.d.Traits().CheckAtOnce == "" {
		return false
	}
	tx.checksAtOnce = true
	return true
}

// writeWithoutTriggers is one attempt, between BEGIN and COMMIT.
func (tx *transaction) writeWithoutTriggers(ctx context.Context) error {
	var written []*sink
	for _, t := range slices.Concat(tx.tables, tx.reached) {
		written = append(written, t.s)
	}
	return tx.w.triggers.without(ctx, tx.w.conn, written, tx.writeAll)
}

// writeAll writes the rows and their positions. Rejected rows are reported last, so that one too many still
// prevents the commit.
func (tx *transaction) writeAll(ctx context.Context) error {
	w := tx.w
	w.rehearsal.begin(tx.tables)
	if tx.checksAtOnce {
		if err := w.exec(ctx, w.d.Traits().CheckAtOnce); err != nil {
			return err
		}
	}
	for _, t := range tx.tables {
		if !t.stages() {
			continue
		}
		if err := t.choose(ctx); err != nil {
			return inTable(t, err)
		}
	}
	if err := tx.writeUnits(ctx); err != nil {
		tx.savepointPerUnit = true
		return err
	}
	for _, t := range tx.tables {
		if len(t.rejected) > 0 && t.mayRelax() {
			return inTable(t, errMayRelax)
		}
		if err := t.recordKeys(ctx); err != nil {
			return inTable(t, err)
		}
	}
	if w.rehearsal.failed {
		return errRepeat
	}
	if w.record != nil {
		if err := w.record(ctx); err != nil {
			return err
		}
	}
	if err := dialect.Settle(w.conn); err != nil {
		return err
	}
	for _, t := range tx.tables {
		for _, row := range t.rejected {
			row.KeyRecorded = true // see recordKeys
			if err := w.task.Dirty(ctx, row); err != nil {
				return inTable(t, err)
			}
		}
		if err := t.reportMissingRow(ctx, w.record != nil); err != nil {
			return err
		}
	}
	return nil
}

func (tx *transaction) writeUnits(ctx context.Context) error {
	for i, u := range tx.units {
		var err error
		cheapToRepeat := i == 0 && !u.ordered // repeating the whole transaction costs no more
		if tx.savepointPerUnit && tx.w.d.Traits().Savepoints && !cheapToRepeat {
			err = tx.writeInSavepoint(ctx, u)
		} else {
			err = u.write(ctx)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// writeInSavepoint writes a unit, and repeats it alone after a lost race or with another strategy.
func (tx *transaction) writeInSavepoint(ctx context.Context, u *unit) error {
	w := tx.w
	if err := w.exec(ctx, "SAVEPOINT seikan_table"); err != nil {
		return inTable(u.tables[0], err)
	}
	racesLeft := dialect.MaxRaces * len(u.tables)
	for {
		failed := u.write(ctx)
		if failed == nil {
			break
		}
		var repeatable bool
		change, requested := errors.AsType[*strategyChange](failed)
		switch {
		case requested:
			repeatable = !change.next.needsNewTransaction()
		case errors.Is(failed, dialect.ErrRaced):
			racesLeft--
			repeatable = racesLeft > 0
		}
		if !repeatable {
			return failed
		}
		if err := w.exec(ctx, "ROLLBACK TO SAVEPOINT seikan_table"); err != nil {
			return failed // the whole transaction is repeated instead
		}
		if requested {
			if err := tx.adopt(ctx, change); err != nil {
				return err
			}
		}
	}
	if len(w.waiting) <= tablesPerTransaction {
		return nil
	}
	return inTable(u.tables[0], w.exec(ctx, "RELEASE SAVEPOINT seikan_table")) // each holds a lock in PostgreSQL
}

// tableFailure is an error of the statements of one table.
type tableFailure struct {
	table *tableWriter
	err   error
}

func (f *tableFailure) Error() string { return f.err.Error() }

func (f *tableFailure) Unwrap() error { return f.err }

// inTable notes in which table an error occurred. It returns err itself if either is nil.
func inTable(t *tableWriter, err error) error {
	if t == nil || err == nil {
		return err
	}
	return &tableFailure{table: t, err: err}
}

// failedTable returns the table in which an error occurred, or nil if it concerns the whole transaction.
func failedTable(err error) *tableWriter {
	if f, ok := errors.AsType[*tableFailure](err); ok {
		return f.table
	}
	return nil
}

// explain adds what the transaction was writing to its final error.
func (tx *transaction) explain(err error, tries int) error {
	t := failedTable(err)
	subject := tx.subject(t)
	if tries > 1 {
		subject = advice.New("%s, %d times", subject, tries)
	}
	if _, namesTable := errors.AsType[*refusal.Error](err); !namesTable {
		err = advice.Errorf("%s: %w", subject, err)
	}
	if t == nil {
		return err
	}
	if t.forUser != nil {
		err = advice.Errorf("run in the target: %s; %w", advice.Plain(strings.Join(t.forUser, "; ")), err)
	}
	return t.blame(err)
}

// subject names the table that has failed or, if that is nil, all that the transaction writes.
func (tx *transaction) subject(failed *tableWriter) *advice.Message {
	switch {
	case failed != nil:
		return failed.s.writing()
	case len(tx.tables) == 0:
		return advice.New("writing ledger table %s", advice.Plain(tx.w.first.ledger))
	case len(tx.tables) == 1:
		return tx.tables[0].s.writing()
	}
	return advice.New("%s and %d more", tx.tables[0].s.writing(), len(tx.tables)-1)
}

// blame marks a permanent error as one that concerns only this table.
func (w *tableWriter) blame(err error) error {
	if !retry.IsPermanent(err) {
		return err
	}
	return &plugin.TableError{Table: w.s.Input.Table(), Err: err}
}
