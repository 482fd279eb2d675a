package history

import (
	"context"
	"maps"
	"slices"
	"strings"

	"seikan/db"
	"seikan/db/state"
	"seikan/engine/runtime/master"
)

// tableProgress returns the rows of views.TableProgress.
func (k *Keeper) tableProgress(ctx context.Context, counters map[string]map[string]int64) (rows [][]any, err error) {
	var progress map[string]*master.JobProgress
	if k.Progress != nil {
		progress, _ = k.Progress(ctx) // a master of an earlier release has none
	}
	ctx = db.Stale(ctx)
	captured, err := k.Copy.Jobs.CountTables(ctx)
	for _, id := range slices.Sorted(maps.Keys(counters)) {
		states := map[string]state.TableState{}
		for key := range counters[id] {
			_, table, _ := strings.Cut(key, "#")
			states[table] = ""
		}
		if captured[id] != nil {
			tables, err := k.Copy.Jobs.Tables(ctx, id)
			if err != nil {
				return nil, err
			}
			for _, t := range tables {
				states[t.Name] = t.State
			}
		}
		for _, table := range slices.Sorted(maps.Keys(states)) {
			s := progress[id].StatusOf(k.Copy.live[id].Job, table, counters[id]["SourceReceivedCount#"+table], states[table])
			rows = append(rows, []any{id, table, string(s.State), s.Copied, s.Estimate, s.Left.Milliseconds(), s.LagMS})
		}
	}
	return rows, err
}
