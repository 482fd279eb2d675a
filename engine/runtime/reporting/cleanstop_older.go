package reporting

import (
	"context"
	"strings"

	"seikan/engine/foundation/notekey"
	"seikan/engine/plan"
	"seikan/engine/plugin"
)

// Releases 0.4.0 and 0.5.0 have further notes for a source with a log, and empty notekey.Writing at a stop. Only this file knows
// them. They are read while that note is empty, and written while such a node may run a task of the pipeline.

// cleanForOlder reports whether the notes of those releases allow plugin.Task.CleanStop.
func cleanForOlder(ctx context.Context, p *plan.Pipeline, task plugin.Task) (bool, error) {
	if !rereadsLog(p) {
		return true, nil
	}
	if !p.MayRepeat() { // 0.5.0 sets no notekey.Writing then
		last, err := task.Notes.Get(ctx, notekey.Stopped(p.ID))
		if err != nil || last != task.PreviousAttemptID() {
			return false, err
		}
	}
	began, err := task.Notes.Get(ctx, notekey.LogBegan(p.ID))
	if err != nil || began == "" {
		return err == nil, err
	}
	ended, err := task.Notes.Get(ctx, notekey.LogStopped(p.ID))
	isSameRun := strings.HasPrefix(began, task.RunID+" ") // a restore from an older checkpoint begins another run
	return ended == began && isSameRun, err
}

func noteWritingForOlder(ctx context.Context, p *plan.Pipeline, task plugin.Task) error {
	if !rereadsLog(p) {
		return nil
	}
	return task.Notes.Set(ctx, notekey.LogBegan(p.ID), task.AttemptID())
}

func stopNotesForOlder(p *plan.Pipeline, task plugin.Task, clean bool) map[notekey.Key]string {
	notes := map[notekey.Key]string{notekey.Writing(p.ID): ""}
	if !rereadsLog(p) {
		return notes
	}
	notes[notekey.Stopped(p.ID)] = task.AttemptID()
	notes[notekey.LogBegan(p.ID)] = task.AttemptID()
	if clean {
		notes[notekey.LogStopped(p.ID)] = task.AttemptID()
	}
	return notes
}
