// Package orderly tells a source whether the previous attempt of its pipeline has stopped at a checkpoint, so that no target has
// rows beyond it. Without a note, as after a kill or an attempt of an earlier release, the answer must be no.
package orderly

import (
	"context"
	"fmt"

	"seikan/engine/foundation/notekey"
	"seikan/engine/plugin"
)

// Attempt identifies the attempt of a task. A restore from an older checkpoint begins another run, and so matches no earlier one.
func Attempt(task plugin.Task) string { return fmt.Sprint(task.RunID, " ", task.Attempt) }

// NoteStop records that the attempt of a task has stopped at its last checkpoint.
func NoteStop(ctx context.Context, task plugin.Task) error {
	if task.Notes == nil {
		return nil
	}
	return task.Notes.Set(ctx, notekey.Stopped(task.Pipeline), Attempt(task))
}

// Follows reports whether an Attempt directly precedes that of a task, and has stopped at its last checkpoint.
func Follows(ctx context.Context, task plugin.Task, attempt string) (bool, error) {
	task.Attempt--
	if task.Notes == nil || attempt != Attempt(task) {
		return false, nil
	}
	stopped, err := task.Notes.Get(ctx, notekey.Stopped(task.Pipeline))
	return stopped == attempt, err
}
