package reporting

import (
	"context"
	"fmt"
	"strings"

	"seikan/engine/foundation/notekey"
	"seikan/engine/foundation/release"
	"seikan/engine/plan"
	"seikan/engine/plugin"
)

// This file keeps the one fact that tells whether a pipeline has stopped cleanly: the note notekey.Writing. Each subtask sets it
// before its first row, and the coordinator replaces it when the readers have stopped at a checkpoint. (Invariant 15)

// stopped begins the note of a pipeline whose sinks have got no rows after its last checkpoint. On its own, it says that the targets
// may nevertheless be ahead of that checkpoint, because of an earlier interruption.
const stopped = "stopped"

// stoppedAt is the note of a pipeline whose targets have exactly the rows of a checkpoint.
func stoppedAt(checkpoint int64) string { return fmt.Sprint(stopped, " at ", checkpoint) }

// lastStop is how the earlier attempts of a pipeline have ended.
type lastStop struct {
	clean bool // see plugin.Task.CleanStop
	// whileWriting indicates that an attempt has not reached its last checkpoint. Otherwise, a stop is unclean only if the user
	// has returned to an older checkpoint, or if the interruption was reported before.
	whileWriting bool
}

// rereadsLog reports whether a restart may give the targets changes that they have.
func rereadsLog(p *plan.Pipeline) bool { return p.Source.ChangeSource != nil && !p.ExactlyOnce() }

func needsCleanStop(p *plan.Pipeline, task plugin.Task) bool {
	return task.Notes != nil && (rereadsLog(p) || p.MayRepeat())
}

// NoteWriting must precede the first row that a subtask gives its sinks, because an attempt that is killed cannot say afterwards
// whether it has written any. olderNodes indicates that the plan lacks release.Feeds.
func NoteWriting(ctx context.Context, p *plan.Pipeline, task plugin.Task, olderNodes bool) error {
	if !needsCleanStop(p, task) {
		return nil
	}
	if olderNodes {
		if err := noteWritingForOlder(ctx, p, task); err != nil {
			return err
		}
	}
	return task.Notes.Set(ctx, notekey.Writing(p.ID), task.RunID)
}

// LoadLastStop finds the result of CleanStop. It must precede FindRepeats, and the start of any subtask.
func (a *Account) LoadLastStop(ctx context.Context) error {
	p, task := a.cfg.Pipeline, a.coordinator.Task("")
	if task.Attempt <= 1 || !needsCleanStop(p, task) {
		return nil
	}
	note, err := task.Notes.Get(ctx, notekey.Writing(p.ID))
	if err != nil {
		return err
	}
	last := lastStop{clean: note == stoppedAt(a.cfg.Manifest.Checkpoint)}
	if note == "" {
		if last.clean, err = cleanForOlder(ctx, p, task); err != nil {
			return err
		}
	}
	last.whileWriting = note != "" && !strings.HasPrefix(note, stopped)
	a.lastStop.Store(&last)
	return nil
}

// CleanStop is plugin.Task.CleanStop.
func (a *Account) CleanStop() bool { return a.lastStop.Load().clean }

// NoteStopped records that the readers have stopped at a checkpoint.
func (a *Account) NoteStopped(ctx context.Context, checkpoint int64) {
	p, task := a.cfg.Pipeline, a.coordinator.Task("")
	if a.cfg.Jobs == nil || !needsCleanStop(p, task) {
		return
	}
	clean := !task.Interrupted() || a.hasRecovered()
	notes := map[notekey.Key]string{notekey.Writing(p.ID): stopped}
	switch {
	case !a.cfg.Plan.Has(release.Feeds):
		notes = stopNotesForOlder(p, task, clean)
	case clean:
		notes[notekey.Writing(p.ID)] = stoppedAt(checkpoint)
	}
	if err := a.cfg.Jobs.Notes(task.JobID).SetInAttempt(ctx, int64(p.ID), task.Attempt, notes); err != nil {
		a.cfg.Log.Warn("cannot record the clean stop; the next attempt will report that rows may be repeated", "error", err)
	}
}

// hasRecovered reports whether the newest answers of all subtasks have checkpoint.Ack.Recovered.
func (a *Account) hasRecovered() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	for subtask := range a.cfg.Pipeline.Parallelism {
		if !a.answers[subtask].Recovered {
			return false
		}
	}
	return true
}
