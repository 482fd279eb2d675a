package elasticsearch

import (
	"context"
	"fmt"
	"slices"
	"time"

	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// searchedIDs stays below the default of index.max_terms_count.
const searchedIDs = 10_000

// aliasState has the indexes of an alias that get no writes, such as those before a rollover.
type aliasState struct {
	name  string
	older []string
	asked time.Time
}

// askAliasEvery limits how often a sink looks for a rollover.
const askAliasEvery = time.Minute

// olderIndexes returns aliasState.older, which is empty for a plain index.
func (s *sink) olderIndexes(ctx context.Context, name string) []string {
	if known := s.alias.Load(); known != nil && known.name == name && time.Since(known.asked) < askAliasEvery {
		return known.older
	}
	indexes, err := s.target.definitionsAt(ctx, indexPath(name)+"/_alias")
	if err != nil && !retry.IsPermanent(err) { // the next batch asks again; a writer may also lack the privilege
		return nil
	}
	found := &aliasState{name: name, asked: time.Now()}
	for _, d := range indexes {
		if d.Aliases[name] != nil && d.name != writeIndex(name, indexes).name {
			found.older = append(found.older, d.name)
		}
	}
	if found.older != nil {
		s.target.refresh(ctx, name)
	}
	s.alias.Store(found)
	return found.older
}

// reportDoubles reports the inserts of a batch that should replace a document in an older index of the alias. The server adds them to
// the write index instead. target.misses covers updates and deletes.
func (s *sink) reportDoubles(ctx context.Context, task plugin.Task, b *record.Batch, d *documents) error {
	if s.id == nil || s.target.perRow {
		return nil
	}
	older := s.olderIndexes(ctx, d.index)
	if older == nil {
		return nil
	}
	var ids []string
	for row := range b.Rows() {
		if id, _, err := d.idOf(row); err == nil && b.Kind(row) == record.Insert { // the encoder rejects a row without an ID
			ids = append(ids, string(id))
		}
	}
	for some := range slices.Chunk(ids, searchedIDs) {
		filters := []object{{"terms": object{idField: some}}, {"terms": object{"_index": older}}}
		var found struct{ Count int64 }
		err := s.policy(task).Do(ctx, func() error {
			return s.target.call(ctx, "POST", indexPath(d.index)+"/_count", object{"query": object{"bool": object{"filter": filters}}}, &found)
		})
		if retry.IsPermanent(err) { // a writer may lack the privilege
			return nil
		}
		if err != nil {
			return fmt.Errorf("search the older indexes of the alias: %w", err)
		}
		if found.Count > 0 {
			task.ReportFor(b.Schema.Table(), report.Difference{Code: report.RowsExtra, Count: found.Count, Example: d.index,
				Cause:  "an older index of the alias has a document with the same ID, which stays beside the new one",
				Remedy: writeToOneIndex})
		}
	}
	return nil
}

const writeToOneIndex = `write to one index, or name the index by a column that never changes, as in index = "orders-${month}"`
