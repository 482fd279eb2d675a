package views

import (
	"context"
	_ "embed"
	"fmt"
)

//go:embed tables_starts.sql
var startTables string

// Skip is one or more consecutive starts of a saved job that have not happened. N is that of its event.
type Skip struct {
	N, AtMS         int64
	JobKey, Reason  string
	Starts          int64
	FirstMS, LastMS int64 // planned times
}

func (w *Writer) putSkips(ctx context.Context, skips []Skip) error {
	for _, s := range skips {
		const insert = "INSERT OR IGNORE INTO skipped_start VALUES (?, ?, ?, ?, ?, ?, ?)"
		if err := w.exec(ctx, insert, s.N, s.AtMS, s.JobKey, s.Reason, s.Starts, s.FirstMS, s.LastMS); err != nil {
			return fmt.Errorf("skipped start %d: %w", s.N, err)
		}
	}
	return nil
}

// plannedStart is SQL for the time at which run r was due.
const plannedStart = "(SELECT p.planned_ms FROM run_plan p WHERE p.run = r.n)"

var startViews = []view{
	{"skipped_starts", "Starts of saved jobs that did not happen. Consecutive ones may share a row. Those during a pause are not listed.", [][]column{
		text("job_key", "k.job_key", "the job in saved_jobs"),
		text("reason", "k.reason", "missed while the cluster was stopped or overloaded, still_running, queue_full, upstream_rejected, "+
			"would_overwrite newer rows, possibly made before the state was restored, or refused"),
		count("start_count", "k.starts", "how many starts; counting stops at 100,000"),
		instant("first_planned", "k.first_ms", "when the first of them was due"),
		instant("last_planned", "k.last_ms", "when the last of them was due"),
		instant("skipped", "k.at_ms", "when they were given up"),
	}, "skipped_start k"},
}
