package kafka

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
)

// A cancel deletes the checkpoints of a job, so a restore starts by start_mode again, and cannot know which messages the job has read.

// reportSkippedAfterCancel reports the gap of a table that starts after the last message, if its job is restored after a cancel.
func reportSkippedAfterCancel(task plugin.Task, table string) {
	if task.DeletedCheckpoint == 0 {
		return
	}
	task.ReportFor(table, report.Difference{Code: report.InputSkipped,
		Cause: "the job was canceled and lost its offsets, so it starts after the last message and may have missed messages",
		Remedy: "copy them in a batch job, with start_mode = timestamp " +
			"and the times of the cancel and the restore in start_mode.timestamp and start_mode.end_timestamp"})
}

// reportExpiredAfterCancel reports the partitions that start right after deleted messages, if the job is restored after a cancel.
func reportExpiredAfterCancel(ctx context.Context, task plugin.Task, table string, l offsetLister, from offsets) error {
	if task.DeletedCheckpoint == 0 {
		return nil
	}
	oldest, err := l.list(ctx, logStart)
	if err != nil {
		return err
	}
	for _, topic := range slices.Sorted(maps.Keys(oldest)) {
		for _, n := range slices.Sorted(maps.Keys(oldest[topic])) {
			first := oldest[topic][n]
			if first == 0 || from[topic][n] != first {
				continue
			}
			task.ReportFor(table, report.Difference{Code: report.InputSkipped,
				Example: fmt.Sprintf("topic %s, partition %d, before offset %d", topic, n, first),
				Cause:   "the job was canceled and lost its offsets, so it may have missed messages that have expired since",
				Remedy:  "produce the missing messages again; a stop with a savepoint keeps the offsets"})
		}
	}
	return nil
}
