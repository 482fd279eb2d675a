package config

import (
	"time"

	"seikan/engine/jobfile/option"
)

// History limits the history of jobs, in addition to HistoryJobExpire.
type History struct {
	MaxJobs    int64         // ended jobs to keep at most
	MaxEvents  int64         // events to keep at most
	Restorable time.Duration // how long a failed job can be restored
	Archive    bool          // write history to the checkpoint storage before deleting it
	ArchiveAge time.Duration // after which archive files are deleted; 0 means never
	// Kept is how long each node's history database keeps runs, events and checkpoints; MetricsKept is for metrics.
	Kept, MetricsKept time.Duration
}

// StateSize limits the size of the state database, in bytes.
type StateSize struct {
	Warn int64 // from this size on, the log has warnings
	Max  int64 // from this size on, the cluster accepts no new jobs
}

const day = 24 * time.Hour

func (l *loader) history(s *option.Values) {
	h, size := s.Object("history"), s.Object("state")
	l.cfg.History = History{MaxJobs: h.Int("max-jobs"), MaxEvents: h.Int("max-events"), Restorable: time.Duration(h.Int("restorable-days")) * day,
		Archive: h.Bool("archive"), ArchiveAge: time.Duration(h.Int("archive-days")) * day,
		Kept: time.Duration(h.Int("keep-days")) * day, MetricsKept: time.Duration(h.Int("metrics-days")) * day}
	l.cfg.State = StateSize{Warn: l.size(size, "warn-bytes"), Max: l.size(size, "max-bytes")}
	if l.cfg.State.Max > 0 && l.cfg.State.Warn > l.cfg.State.Max {
		l.problems.Add(size.Problem("warn-bytes", "expected at most max-bytes", "warn-bytes is higher than max-bytes, so jobs are rejected before the first warning"))
	}
}

func historySections() []option.Option {
	return []option.Option{
		section("history", "How long the history of jobs is kept, in addition to `history-job-expire-minutes`. A job with a savepoint is kept until the savepoint is deleted.",
			whole("max-jobs", 100_000, 1, 10_000_000, "Maximum number of ended jobs, and of ended runs; the oldest are deleted first."),
			whole("max-events", 1_000_000, 1000, 100_000_000, "Maximum number of events."),
			whole("restorable-days", 30, 0, 36500, "Days for which a failed job keeps its checkpoints, so that it can be restored."),
			whole("keep-days", 400, 1, 36500, "Days for which the history database keeps ended runs, events and checkpoints for the console."),
			whole("metrics-days", 30, 1, 36500, "Days for which per-minute metrics are kept."),
			toggle("archive", true, "Write ended runs and events to Parquet files in `seikan/history/` of the checkpoint storage before they are deleted from the state."),
			whole("archive-days", 365, 0, 36500, "Days after which these files are deleted. 0 means never.")),
		section("state", "Size of the state database: the space in use, as in the metric `seikan_state_bytes`.",
			text("warn-bytes", "1g", "Size at which warnings begin."),
			text("max-bytes", "4g", "Size at which new jobs are rejected; running jobs continue. 0 means no limit.")),
	}
}
