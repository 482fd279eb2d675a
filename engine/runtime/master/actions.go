package master

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"seikan/db/state"
	"seikan/engine/foundation/failpoint"
)

// act carries out the actions of one step: those of each job in their order, and many jobs at the same time. It
// says whether anything was changed.
func (l *leadership) act(ctx context.Context, actions []Action) (acted bool, err error) {
	byJob := map[string][]Action{}
	held := map[string]string{}
	for _, a := range actions {
		if h, ok := a.(Hold); ok {
			held[h.JobID] = h.Reason
			continue
		}
		if p, ok := a.(Plan); ok { // runs beside the control loop
			l.planner.start(ctx, p.JobID)
			continue
		}
		id := jobOf(a)
		byJob[id] = append(byJob[id], a)
	}
	l.mu.Lock()
	l.waiting = held
	l.mu.Unlock()
	for _, id := range l.waitingLog.due(held, l.now()) {
		l.cluster.Log.Warn("the job waits", "job", id, "reason", held[id])
		if !IsRetrying(held[id]) {
			continue
		}
		if err := l.jobs.AddEvent(ctx, id, state.WarningKind, held[id], ""); err != nil {
			return false, err
		}
	}
	var done atomic.Int64
	group, inner := errgroup.WithContext(ctx)
	group.SetLimit(16)
	for _, id := range slices.Sorted(maps.Keys(byJob)) {
		group.Go(func() error {
			for _, a := range byJob[id] {
				switch err := l.carryOut(inner, a); {
				case err == nil:
					done.Add(1)
					l.markProgress()
				case !errors.Is(err, state.ErrConflict): // the next snapshot shows the change that got in between
					return err
				}
			}
			return nil
		})
	}
	err = group.Wait()
	return done.Load() > 0, err
}

func jobOf(a Action) string {
	switch a := a.(type) {
	case Move:
		return a.JobID
	case Begin:
		return a.JobID
	case Save:
		return a.Pipeline.JobID
	case End:
		return a.JobID
	case Hold:
		return a.JobID
	}
	return ""
}

// carryOut writes one action to the state store.
func (l *leadership) carryOut(ctx context.Context, a Action) error {
	var err error
	switch a := a.(type) {
	case Move:
		failpoint.Point("job.move.before")
		_, err = l.jobs.Move(ctx, a.JobID, a.Move)
		failpoint.Point("job.move.after")
	case Begin:
		var text []byte
		if text, err = json.Marshal(a.Placement); err == nil {
			var row state.Pipeline
			failpoint.Point("pipeline.place.before")
			row, err = l.jobs.PlaceAttempt(ctx, a.JobID, int64(a.Pipeline), a.After, string(text), a.Within)
			failpoint.Point("pipeline.place.after")
			l.mu.Lock()
			l.inDoubt.note(a, err, l.now())
			l.mu.Unlock()
			if err == nil && a.Pipeline > 0 {
				l.cluster.Log.Info("pipeline placed", "job", a.JobID, "pipeline", a.Pipeline, "attempt", row.Attempt, "on", a.Placement.addrs())
			}
		}
	case Save:
		failpoint.Point("pipeline.save.before")
		_, err = l.jobs.SavePipeline(ctx, a.Pipeline, a.failures()...)
		failpoint.Point("pipeline.save.after")
		switch {
		case err != nil:
		case a.Failure == state.ReasonMoved:
			l.cluster.Log.Info("pipeline moved", "job", a.Pipeline.JobID, "pipeline", a.Pipeline.ID, "attempt", a.Pipeline.Attempt, "why", a.Pipeline.Error)
		case a.Pipeline.Status == state.PipelineFailed:
			l.cluster.Log.Warn("pipeline failed", "job", a.Pipeline.JobID, "pipeline", a.Pipeline.ID, "attempt", a.Pipeline.Attempt, "error", a.Pipeline.Error)
		}
	case End:
		err = l.end(ctx, a)
	}
	return err
}

// addrs are the addresses of a placement's nodes.
func (p Placement) addrs() []string {
	var out []string
	for _, at := range p {
		out = append(out, at.Addr)
	}
	slices.Sort(out)
	return slices.Compact(out)
}

func (a Save) failures() []state.FailureReason {
	if a.Failure == "" {
		return nil
	}
	return []state.FailureReason{a.Failure}
}

func (l *leadership) end(ctx context.Context, e End) error {
	metrics, err := json.Marshal(l.counters.final(ctx, e.JobID))
	if err != nil {
		return fmt.Errorf("encode the job's counters: %w", err)
	}
	if e.Status == state.Failed {
		e.Error += l.publishedRemark(ctx, e.JobID)
	}
	failpoint.Point("job.finish.before")
	_, err = l.jobs.FinishJob(ctx, e.JobID, e.Status, e.Error, string(metrics))
	failpoint.Point("job.finish.after")
	if e.Forced && errors.Is(err, state.ErrUnacknowledged) {
		l.cluster.Log.Warn("cancel forced; uncommitted work remains", "job", e.JobID, "error", err)
		_, err = l.jobs.Move(ctx, e.JobID, failForcedCancel(err))
		return err
	}
	if err != nil {
		return err
	}
	level := slog.LevelInfo
	if e.Status == state.Failed { // whoever alarms on errors must see it
		level = slog.LevelError
	}
	facts := []any{"job", e.JobID, "status", e.Status}
	if e.Error != "" {
		facts = append(facts, "error", e.Error)
	}
	l.cluster.Log.Log(ctx, level, "job ended", facts...)
	select {
	case l.jobEnded <- struct{}{}:
	default:
	}
	return nil
}

// failForcedCancel fails a canceled job whose uncommitted work could not be committed in time.
func failForcedCancel(reason error) state.Move {
	return state.Move{To: state.Failing, Allowed: immediately,
		Error: fmt.Sprintf("the cancel was forced after %v: %v; restoring the job (-r) commits them first", cancelWithin, reason)}
}
