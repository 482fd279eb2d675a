package sink

import (
	"errors"
	"slices"
)

// A table is first written in the fastest way: folded by key, in bulk, and without savepoints. If that fails, the
// writer rolls back and repeats the rows with one more strategy: nextStrategy chooses it, and transaction.adopt puts
// it into effect. Strategies add up until the commit, and each has a limit, so the repetitions end. A refused row for
// which no strategy is left is rejected.

// strategy is one departure from the fastest way to write a table. The constants are in the order of preference.
type strategy uint8

const (
	noStrategy strategy = iota

	// holdRows writes to a staging table until the referenced rows have arrived, see heldrows.go.
	holdRows
	// refill deletes the folded rows before it inserts them, so that they can exchange unique values.
	refill
	// refillOthers repeats a refill without the keys that were refused in it, which keep their old rows.
	refillOthers
	// upsertInPlace overrides refill, if the rows cannot be deleted.
	upsertInPlace
	// unfold writes every change, and not only the last one of each key.
	unfold
	// reloadForeignKeys looks for foreign keys that the target has got since the writer read them.
	reloadForeignKeys
	// uncheckedPuts inserts and updates without checking foreign keys, see unchecked.go.
	uncheckedPuts
	// uncheckedDeletes also deletes that way.
	uncheckedDeletes
	// sourceOrder writes the changes of tied tables one at a time, in the order of the source, see order.go.
	sourceOrder
	// savepointPerStatement lets a transaction continue after a refused row, where any error aborts it.
	savepointPerStatement

	strategyCount
)

// failure is a reason for which the rows of a table could not be written with its current strategies.
type failure uint8

const (
	orphanRow         failure = iota // a foreign key has refused a row
	duplicateRow                     // a unique key has refused a row
	invalidRow                       // the database has refused a row for another reason
	bulkDeleteRefused                // it has refused one of the rows of a bulk delete
	refillForbidden                  // the DELETE of a refill cannot succeed, for example without the privilege
	refillLostRows                   // a refill has deleted rows whose new versions were refused
	keysConflated                    // the target takes a deleted key and a written one for equal
	orphanTransaction                // a foreign key has failed the whole transaction, for example at COMMIT

	failureCount
)

// tableFacts are what a table, its buffered rows and its dialect allow at the moment of a failure.
type tableFacts struct {
	mayHold       bool // the rows can wait in a staging table
	hasHolder     bool // they do, and the failed statement only updated an older version in the table itself
	folded        bool // the failed statement wrote folded rows
	changes       bool // the order of the rows matters
	tied          bool // foreign keys or a common target tie the table to others, or to itself
	unordered     bool // the changes of tied tables arrive in any order, and the session may turn off foreign keys
	transactional bool // the database can roll back
	abortsOnError bool // a failed statement aborts the transaction
	keysApart     int  // number of keys that were refused while folded
}

// strategyUses counts how often a table has adopted each strategy.
type strategyUses [strategyCount]int

func (u *strategyUses) has(s strategy) bool { return u[s] > 0 }

func (u *strategyUses) add(s strategy) { u[s]++ }

// nextStrategy returns the first strategy that may overcome a failure and is not used up, or noStrategy.
func nextStrategy(used strategyUses, f failure, table tableFacts) strategy {
	for s := noStrategy + 1; s < strategyCount; s++ {
		if used[s] < s.limit(table) && s.helps(f, table) {
			return s
		}
	}
	return noStrategy
}

// limit returns how often a table may adopt the strategy for one transaction.
func (s strategy) limit(table tableFacts) int {
	if s == refillOthers { // each repetition leaves out at least one more key
		return table.keysApart
	}
	return 1
}

// helps reports whether the strategy may overcome a failure.
func (s strategy) helps(f failure, table tableFacts) bool {
	if table.hasHolder && s != savepointPerStatement {
		return false
	}
	switch s {
	case holdRows:
		return (f == orphanRow || f == orphanTransaction) && table.mayHold
	case refill:
		return f == duplicateRow && table.folded && table.transactional
	case refillOthers:
		return f == refillLostRows
	case upsertInPlace:
		return f == refillForbidden
	case unfold:
		return f == keysConflated
	case reloadForeignKeys:
		return f == orphanRow && (table.changes || table.unordered) && !table.tied
	case uncheckedPuts, uncheckedDeletes:
		return (f == orphanRow || f == orphanTransaction) && table.unordered && table.tied
	case sourceOrder:
		return (f == orphanRow || f == duplicateRow) && table.changes && table.tied
	case savepointPerStatement:
		refused := f == orphanRow || f == duplicateRow || f == invalidRow || f == bulkDeleteRefused
		return refused && table.abortsOnError
	}
	return false
}

// needsNewTransaction reports whether the strategy changes where rows go or how tables are grouped. For the others,
// it is enough to roll back the rows of one unit.
func (s strategy) needsNewTransaction() bool {
	return s == holdRows || s == reloadForeignKeys || s == sourceOrder || s == uncheckedPuts || s == uncheckedDeletes
}

// strategyChange is the error that ends an attempt, so that its rows are written again with another strategy. It does
// not unwrap to its cause, which the callers in between would take for a refused row or a lost race.
type strategyChange struct {
	table *tableWriter // may also be the writer of a table's held rows or keys
	next  strategy
	cause error
}

func (c *strategyChange) Error() string { return c.cause.Error() }

func isStrategyChange(err error) bool {
	_, ok := errors.AsType[*strategyChange](err)
	return ok
}

// escalate returns a *strategyChange if another strategy may overcome a failure, and otherwise its cause.
func (w *tableWriter) escalate(f failure, cause error) error {
	next := nextStrategy(w.strategies, f, w.facts())
	if next == noStrategy {
		return cause
	}
	return &strategyChange{table: w, next: next, cause: cause}
}

// escalateRefusal is escalate for an error of the kind dialect.RejectedRow.
func (w *tableWriter) escalateRefusal(refused error) error {
	native := w.d.Abilities().Native
	switch {
	case isOrphan(w.d, refused), w.s.block.unordered && native != nil && native.HasChildren(refused):
		return w.escalate(orphanRow, refused)
	case w.d.Duplicate(refused):
		return w.escalate(duplicateRow, refused)
	}
	return w.escalate(invalidRow, refused)
}

func (w *tableWriter) facts() tableFacts {
	return tableFacts{
		mayHold:       w.mayHold(),
		hasHolder:     w.holder != nil,
		folded:        w.fold.active,
		changes:       w.changes && slices.ContainsFunc(w.pending, isChanges), // pending may be only one step
		tied:          w.link != nil,
		unordered:     w.s.block.unordered && w.d.Traits().SuspendForeignKeys != "",
		transactional: w.d.Begin() != "",
		abortsOnError: w.d.Traits().AbortsOnError,
		keysApart:     len(w.fold.apart),
	}
}

// resetStrategies returns to the fastest way after a commit. Whether rows are held is decided only once, except in
// change data capture, whose staging tables come and go.
func (w *tableWriter) resetStrategies() {
	decided := w.strategies.has(holdRows) && !w.s.block.captured
	w.strategies = strategyUses{}
	if decided {
		w.strategies.add(holdRows)
	}
}
