package bulk

import (
	"cmp"
	"context"
	"slices"
	"time"

	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

var (
	changesAppended = report.Difference{
		Code:   report.ChangesAppended,
		Cause:  "the target is append-only, so updates and deletes are sent like inserts",
		Remedy: "add the transform RowKindExtractor, whose column tells them apart",
	}
	keysMayCollide = report.Difference{
		Code:   report.KeysMayMerge,
		Cause:  "a part of a key contains the separator, so different rows may get the same key and overwrite each other",
		Remedy: "copy to an empty target with another separator: key_delimiter in Elasticsearch, a key such as t:{a}|{b} in Redis",
	}
)

// tally counts the differences of single changes, because plugin.Task.Report is too slow for each row.
type tally map[tallied]int64

type tallied struct {
	difference *report.Difference
	table      string
	sink       int
}

// add counts the differences of c.
func (t tally) add(c *Change) {
	if c.Differs != nil {
		t[tallied{c.Differs, c.batch.Schema.Table(), c.table}]++
		c.Differs = nil
	}
	for _, d := range c.Also {
		t[tallied{d, c.batch.Schema.Table(), c.table}]++
	}
	c.Also = nil
}

// flush reports the counts and resets them.
func (t tally) flush(task plugin.Task, tables []*Sink) {
	for key, count := range t {
		d := *key.difference
		d.Table, d.Count = key.table, count
		d.Example = cmp.Or(d.Example, tables[key.sink].Name)
		task.Report(d)
	}
	clear(t)
}

// askMissesEvery limits how often a writer calls Facts.Misses for a table.
const askMissesEvery = time.Minute

// changeWatch is the state of a table whose sink has Facts.Misses.
type changeWatch struct {
	table   string
	changed bool // rows were updated or deleted since asked
	asked   time.Time
}

// watchChanges notes whether a batch changes records that the target already has.
func (w *writer) watchChanges(table int, b *record.Batch) {
	k := w.tables[table].keyed
	isChange := func(kind record.RowKind) bool { return kind != record.Insert }
	if k == nil || k.facts.Misses == nil || !slices.ContainsFunc(b.Kinds, isChange) {
		return
	}
	watch := w.watches[table]
	watch.table, watch.changed = b.Schema.Table(), true
	w.watches[table] = watch
}

// reportMisses reports the tables whose changes may have missed their records.
func (w *writer) reportMisses(ctx context.Context, final bool) {
	for table, watch := range w.watches {
		if asks := watch.due() || (final && watch.changed); !asks {
			continue
		}
		w.watches[table] = changeWatch{asked: time.Now()}
		if d := w.tables[table].keyed.facts.Misses(ctx); d != nil {
			d.Table = watch.table
			w.task.Report(*d)
		}
	}
}

func (c changeWatch) due() bool { return c.changed && time.Since(c.asked) >= askMissesEvery }

var _ plugin.DeferringWriter = (*writer)(nil)

// PrepareDue asks an idle pipeline for a checkpoint, at which the last changes are checked for misses.
func (w *writer) PrepareDue() bool {
	for _, watch := range w.watches {
		if watch.due() {
			return true
		}
	}
	return false
}
