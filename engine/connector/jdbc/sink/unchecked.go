package sink

import (
	"cmp"
	"context"
	"slices"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// Topics have no common order, so a child may arrive before its parent, or after the parent's delete. No order of writing satisfies
// the foreign keys then. Once a key between two tables of the job has refused a row, the transaction is repeated without the checks
// for that table, as a replica would write.
//
// A cascade refuses nothing, but an early delete of a parent would take newer children with it. So deletes do not cascade if the
// topics have the deletes of the children, too. MySQL does not log those.

func uncheckedStrategy(v verb) strategy {
	if v == remove {
		return uncheckedDeletes
	}
	return uncheckedPuts
}

// unchecked runs statements, without the checks of foreign keys if the table has adopted a strategy.
func (w *tableWriter) unchecked(ctx context.Context, s strategy, run func() error) error {
	if !w.strategies.has(s) || w.isUnchecked {
		return run()
	}
	traits := w.d.Traits()
	if err := w.exec(ctx, traits.SuspendForeignKeys); err != nil {
		return err
	}
	w.isUnchecked = true
	err := run()
	w.isUnchecked = false
	if err != nil && traits.AbortsOnError { // the rollback resumes the checks
		return err
	}
	return cmp.Or(w.exec(context.WithoutCancel(ctx), traits.ResumeForeignKeys), err) // a session without its checks must not go on
}

// maySuspend reports whether the user may suspend foreign keys. It runs between two transactions.
func (w *writer) maySuspend(ctx context.Context) (bool, error) {
	traits := w.d.Traits()
	if w.suspends || traits.SuspendForeignKeys == "" {
		return w.suspends, nil
	}
	err := w.transaction(ctx, func(ctx context.Context) error {
		return dialect.ExecAll(ctx, w.conn, w.d, traits.SuspendForeignKeys, traits.ResumeForeignKeys)
	})
	if retry.IsPermanent(err) && traits.SuspendPrivilege != "" {
		return false, nil
	}
	w.suspends = err == nil
	return w.suspends, err
}

// uncheck adopts uncheckedPuts or uncheckedDeletes. Without the privilege, the job stops, because the refused row is valid and must not
// be rejected.
func (w *writer) uncheck(ctx context.Context, t *tableWriter, s strategy) error {
	allowed, err := w.maySuspend(ctx)
	if err == nil && !allowed {
		refused := advice.Errorf("a foreign key has refused a change of table %s, because topics have no common order", advice.Table(t.s.table()))
		return retry.Permanent(advice.Add(refused, "%s, or drop the foreign key; then resume the job", advice.Plain(w.d.Traits().SuspendPrivilege)))
	}
	if err == nil {
		w.adoptUnchecked(t, s)
	}
	return err
}

var checkOutsideRows = advice.Define("look in that table for rows without a parent; copy it in the same job, or drop its foreign key")

// adoptUnchecked adopts a strategy. A server suspends all keys or none, so those of tables outside the job do not act either.
func (w *writer) adoptUnchecked(t *tableWriter, s strategy) {
	t.strategies.add(s)
	if s == uncheckedDeletes && t.outsideChild != "" {
		w.task.Report(report.Difference{Code: report.TargetDiscards,
			Table: t.s.Input.Table(), Remedy: checkOutsideRows, Example: t.outsideChild,
			Cause: "rows are deleted without regard to the foreign key of a table outside the job, because topics have no common order"})
	}
}

// dropUniqueKey is the remedy for a unique value that two rows have only because the change of one is still on its way. Deleting
// the other row could lose it, because it may be the newer one.
var dropUniqueKey = advice.New("partitions have no common order, so a value that moves to another row can arrive before the old row " +
	"gives it up; drop the unique index in the target, and resume the job")

var dropCascade = advice.Define("compare the tables with the source database; drop the foreign key in the target, and copy the topics to empty tables")

// suspendCascades keeps the waiting deletes from cascading, or reports that they do.
func (w *writer) suspendCascades(ctx context.Context) error {
	block := w.first.block
	hasDeletes := func(b *record.Batch) bool { return slices.Contains(b.Kinds, record.Delete) }
	for _, t := range w.waiting {
		if !block.unordered || !t.cascadesInJob || !slices.ContainsFunc(t.pending, hasDeletes) {
			continue
		}
		if block.hasCascades && !w.first.singleTransaction {
			allowed, err := w.maySuspend(ctx)
			if err != nil {
				return err
			}
			if allowed {
				w.adoptUnchecked(t, uncheckedDeletes)
				continue
			}
		}
		w.task.Report(report.Difference{Code: report.TargetDiscards, Table: t.s.Input.Table(), Remedy: dropCascade,
			Cause: "a delete cascades in the target, and topics have no common order, so it may remove rows that the source still has"})
	}
	return nil
}
