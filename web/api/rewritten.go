package api

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"slices"
	"time"

	"seikan/db/state"
	"seikan/engine/manage/submit"
)

// rewritten is what a job has written to a table since a checkpoint. If it resumes there, it writes that again.
type rewritten struct {
	sink, table string
	rows        float64
}

// writtenSince reads what a job has written since a checkpoint; nil if that is unknown.
func (a *API) writtenSince(ctx context.Context, e *entry, k *state.Checkpoint) []rewritten {
	if k == nil {
		return nil
	}
	sinks := map[int]string{}
	for _, v := range e.dag.Vertices {
		if v.Type == "sink" {
			sinks[v.ID] = v.Plugin()
		}
	}
	view := "metrics_1m"
	if a.now().Sub(k.Triggered) < time.Hour {
		view = "metrics_5s"
	}
	var out []rewritten
	err := a.query(ctx, func(r *sql.Rows) error {
		var vertex int
		var w rewritten
		if err := r.Scan(&vertex, &w.table, &w.rows); err != nil {
			return err
		}
		w.sink = sinks[vertex]
		if w.sink != "" && w.rows > 0 {
			out = append(out, w)
		}
		return nil
	}, fmt.Sprintf("SELECT vertex_id, table_path, sum(rows_out) FROM %s WHERE job_id = ? AND bucket_ms >= ? GROUP BY vertex_id, table_path", view), e.job.JobID, k.Triggered.UnixMilli())
	if err != nil {
		a.log.Debug("it is unknown what a job has written since a checkpoint", "job", e.job.JobID, "error", err)
	}
	return out
}

// mostTables is how many tables a confirmation names.
const mostTables = 5

// repeats says which rows are written again, whether they overwrite themselves, and in which tables they are.
func (f jobFacts) repeats(r submit.Restore) (out []EffectLine) {
	again := EffectLine{Kind: "lost", Code: EffectRepeated}
	over := EffectLine{Kind: "kept", Code: EffectOverwritten}
	rows, tables := map[string]float64{}, map[string]float64{}
	for _, w := range f.written {
		rows[w.sink] += w.rows
		if w.table != "" {
			tables[w.table] += w.rows
		}
	}
	for line, targets := range map[*EffectLine][]submit.Target{&again: r.Repeats, &over: r.Overwrites} {
		for _, t := range targets {
			if slices.Contains(line.Names, t.Plugin) {
				continue
			}
			line.Names = append(line.Names, t.Plugin)
			if rows[t.Plugin] > 0 {
				if line.Values == nil {
					line.Values = map[string]float64{}
				}
				line.Values["rows"] += rows[t.Plugin]
			}
		}
	}
	if len(again.Names) > 0 {
		out = append(out, again)
	}
	if len(over.Names) > 0 {
		out = append(out, over)
	}
	if len(tables) > 0 {
		names := make([]string, 0, len(tables))
		for name := range tables {
			names = append(names, name)
		}
		slices.SortFunc(names, func(a, b string) int { return cmp.Or(cmp.Compare(tables[b], tables[a]), cmp.Compare(a, b)) })
		out = append(out, EffectLine{Kind: "undo", Code: EffectTables, Values: map[string]float64{"tables": float64(len(names))}, Names: names[:min(len(names), mostTables)]})
	}
	return out
}
