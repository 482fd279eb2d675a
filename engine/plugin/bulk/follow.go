package bulk

import (
	"context"
	"fmt"
	"sync"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

// ChangeSchema implements plugin.SchemaChanger. Records that are already in the target stay as they are: the source copies
// them again or marks the table out of sync, see plugin.SchemalessSink.
func (w *writer) ChangeSchema(ctx context.Context, table int, change *record.SchemaChange) error {
	s := w.tables[table]
	k := s.keyed
	remakes := k != nil && k.exclusive && k.facts.New != nil
	followsKey := remakes && k.facts.DerivedKey
	oldKey, newKey := schemadiff.Key(change.Before), schemadiff.Key(change.After)
	movesKey := followsKey && k.facts.KeyInField && len(change.Changes) > 0 && !schemadiff.SameSet(oldKey, newKey)
	changesKey := movesKey || (len(s.KeyColumns) > 0 && schemadiff.Has(change.Changes, record.ChangeKey))
	switch {
	case followsKey && newKey == nil: // the source reports the loss of its key
		return nil
	case changesKey && !(followsKey && change.Disposable):
		const text = "%s: the primary key of %s has changed, and the target cannot follow; %s"
		return retry.Permanent(advice.Errorf(text, advice.Plain(s.Name), advice.Table(change.After.Table()), advice.Text(plugin.StartAnew)))
	case remakes:
		return w.remake(ctx, table, change, movesKey)
	case k == nil || !k.KeepsOldFields():
		w.task.Log.Warn("the columns of a table have changed; rows that are already in the target keep their old fields",
			"table", change.After.Table(), "target", s.Name)
	case !k.facts.Whole:
		w.reportOldFields(s, change)
	}
	return nil
}

// reportOldFields reports the fields that not even a resync removes, because the sink merges rows into records.
func (w *writer) reportOldFields(s *Sink, change *record.SchemaChange) {
	for _, c := range change.Changes {
		if c.Kind != record.DropColumn && c.Kind != record.RenameColumn {
			continue
		}
		w.task.Report(report.Difference{
			Code:    report.SchemaDiffers,
			Table:   change.After.Table(),
			Column:  c.OldName,
			Cause:   "a column was dropped or renamed, and rows that are already in the target keep their old fields",
			Remedy:  setExclusive,
			Example: s.Name,
		})
	}
}

// remaking serializes the use of options, which all writers of a table share.
var remaking sync.Mutex

// remake gives this writer a sink for the new columns of a table, and adapts the target. clears deletes its records first.
func (w *writer) remake(ctx context.Context, table int, change *record.SchemaChange, clears bool) error {
	if err := w.drain(ctx); err != nil {
		return err
	}
	old := w.tables[table].keyed
	job := old.job
	job.OnAppend = nil
	if key := schemadiff.Key(change.After); key != nil { // otherwise, the key that the plan has derived stays
		job.Key.Columns = key
	}
	remaking.Lock()
	made, err := old.facts.New(ctx, job, change.After, old.opts)
	remaking.Unlock()
	if err != nil {
		return retry.Permanent(fmt.Errorf("%s cannot follow the change: %w", old.Name, err))
	}
	s := baseOf(made)
	if old.facts.Upserts && !s.keyed.facts.Upserts { // it would add rows that the target has
		const text = "%s: the key of %s has changed; copy the table again with the new key"
		return retry.Permanent(fmt.Errorf(text, old.Name, change.After.Table()))
	}
	s.keyed.shared = old.shared
	w.tables[table] = s
	w.begun[table] = false
	if len(change.Changes) == 0 || old.shared {
		return nil
	}
	return retry.Outage(w.task.Log).Do(ctx, func() error {
		if clears {
			if err := w.sweep(ctx, s, nil); err != nil {
				return err
			}
		}
		if alter := s.keyed.facts.Alter; alter != nil {
			return alter(ctx, w.task, change)
		}
		return nil
	})
}

var setExclusive = advice.Define("if the target holds only this table, %s, and submit the job again",
	advice.Set("exclusive", "true").InSink())
