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
	"time"

	"golang.org/x/sync/errgroup"

	"seikan/db/state"
	"seikan/engine/foundation/cause"
	"seikan/engine/foundation/failpoint"
	"seikan/engine/foundation/secret"
	"seikan/engine/runtime/task"
)

// concurrentJobs is how many jobs have their actions written at the same time.
const concurrentJobs = 16

// act carries out the actions of one step: those of each job in their order, and many jobs at the same time. It
// reports whether it has changed a row.
func (l *leadership) act(ctx context.Context, actions []Action) (acted bool, err error) {
	writes := map[string][]Action{}
	waiting := map[string]Wait{}
	for _, a := range actions {
		switch a := a.(type) {
		case Hold:
			waiting[a.JobID] = a.Reason
		case Plan:
			l.planner.start(ctx, a.JobID)
		default:
			id := jobOf(a)
			writes[id] = append(writes[id], a)
		}
	}
	if err := l.recordWaiting(ctx, waiting); err != nil {
		return false, err
	}

	var changed atomic.Bool
	group, groupCtx := errgroup.WithContext(ctx)
	group.SetLimit(concurrentJobs)
	for _, id := range slices.Sorted(maps.Keys(writes)) {
		group.Go(func() error {
			for _, a := range writes[id] {
				err := l.carryOut(groupCtx, a)
				if errors.Is(err, state.ErrConflict) {
					continue // the next snapshot shows the change that got in between
				}
				if err != nil {
					return err
				}
				changed.Store(true)
				l.markProgress()
			}
			return nil
		})
	}
	err = group.Wait()
	return changed.Load(), err
}

// recordWaiting remembers why each waiting job waits, and logs the jobs that have waited for some time.
func (l *leadership) recordWaiting(ctx context.Context, reasons map[string]Wait) error {
	l.mu.Lock()
	l.waiting = reasons
	l.mu.Unlock()
	for _, id := range l.waitingLog.due(reasons, l.now()) {
		reason := reasons[id].String()
		l.cluster.Log.Warn("the job waits", "job", id, "reason", l.loggedError(ctx, id, reason))
		if reasons[id].Kind != Retrying {
			continue
		}
		known, err := l.jobs.Messages(ctx, id) // the parts of the error say whether it quotes rows
		if err != nil {
			return err
		}
		if err := l.jobs.AddWarning(ctx, id, reasons[id].messageWith(known.Parts(reasons[id].Detail))); err != nil {
			return err
		}
	}
	return nil
}

// jobOf returns the ID of the job that an action plans, changes or holds.
func jobOf(a Action) string {
	switch a := a.(type) {
	case Plan:
		return a.JobID
	case Move:
		return a.JobID
	case Begin:
		return a.JobID
	case Save:
		return a.Pipeline.JobID
	case End:
		return a.JobID
	case Rebalance:
		return a.Pipeline.JobID
	case AbandonMove:
		return a.Pipeline.JobID
	case Hold:
		return a.JobID
	}
	return ""
}

// carryOut writes one action to the state store. The write fails with state.ErrDeposed if another master has taken a
// later epoch. (Invariant 6)
func (l *leadership) carryOut(ctx context.Context, a Action) error {
	switch a := a.(type) {
	case Move:
		return l.moveJob(ctx, a)
	case Begin:
		return l.placeAttempt(ctx, a)
	case Save:
		return l.savePipeline(ctx, a)
	case End:
		return l.endJob(ctx, a)
	case AbandonMove:
		return l.recordAbandonedMove(ctx, a)
	}
	return nil
}

func (l *leadership) recordAbandonedMove(ctx context.Context, a AbandonMove) error {
	p := a.Pipeline
	l.cluster.Log.Warn("move abandoned", "job", p.JobID, "pipeline", p.ID, "reason", a.Reason)
	message := fmt.Sprintf("pipeline %d could not be moved to balance the cluster: %s", p.ID, a.Reason)
	return l.jobs.AddEvent(ctx, p.JobID, state.WarningKind, message, "")
}

func (l *leadership) moveJob(ctx context.Context, m Move) error {
	failpoint.Point("job.move.before")
	_, err := l.jobs.Move(ctx, m.JobID, m.Move)
	failpoint.Point("job.move.after")
	return err
}

func (l *leadership) placeAttempt(ctx context.Context, b Begin) error {
	placement, err := json.Marshal(b.Placement)
	if err != nil {
		return err
	}
	failpoint.Point("pipeline.place.before")
	row, err := l.jobs.PlaceAttempt(ctx, b.JobID, int64(b.Pipeline), b.After, string(placement), b.Within)
	failpoint.Point("pipeline.place.after")
	l.mu.Lock()
	l.inDoubt.note(b, err, l.now())
	l.mu.Unlock()
	if err != nil {
		return err
	}
	if b.Pipeline != saveModePipeline {
		l.cluster.Log.Info("pipeline placed",
			"job", b.JobID, "pipeline", b.Pipeline, "attempt", row.Attempt, "on", b.Placement.addrs())
	}
	return nil
}

func (l *leadership) savePipeline(ctx context.Context, s Save) error {
	p := s.Pipeline
	failpoint.Point("pipeline.save.before")
	_, err := l.jobs.SavePipeline(ctx, p, s.failures()...)
	failpoint.Point("pipeline.save.after")
	if err != nil {
		return err
	}
	switch {
	case s.Failure == state.ReasonMoved:
		l.cluster.Log.Info("pipeline moved", "job", p.JobID, "pipeline", p.ID, "attempt", p.Attempt, "why", p.Failure.Message(p.Error))
	case p.Status == state.PipelineFailed:
		l.cluster.Log.Warn("pipeline failed", "job", p.JobID, "pipeline", p.ID, "attempt", p.Attempt, "error", p.Failure.Message(p.Error))
	}
	return nil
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

// endJob stores a job's final status and counters.
func (l *leadership) endJob(ctx context.Context, e End) error {
	counters := l.counters.final(ctx, e.JobID)
	metrics, err := json.Marshal(counters)
	if err != nil {
		return fmt.Errorf("encode the job's counters: %w", err)
	}
	if e.Status == state.Failed {
		e.Error += l.publishedRemark(ctx, e.JobID)
	}
	failpoint.Point("job.finish.before")
	job, err := l.jobs.FinishJob(ctx, e.JobID, e.Status, e.Error, string(metrics))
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
	if e.Status == state.Failed { // monitoring that alerts on errors must see a failed job
		level = slog.LevelError
	}
	attrs := []any{"job", e.JobID, "status", e.Status, "name", secret.Mask(job.Name),
		"rows_read", task.Sum(counters, "SourceReceivedCount"), "rows_written", task.Sum(counters, "SinkWriteCount")}
	if !job.Started.IsZero() {
		attrs = append(attrs, "duration", job.Finished.Sub(job.Started).Round(time.Millisecond))
	}
	if e.Error != "" {
		attrs = append(attrs, "error", l.loggedError(ctx, e.JobID, e.Error))
	}
	l.cluster.Log.Log(ctx, level, "job ended", attrs...)
	signal(l.jobEnded)
	return nil
}

// failForcedCancel fails a canceled job whose uncommitted work could not be committed in time.
func failForcedCancel(reason error) state.Move {
	message := fmt.Sprintf("the cancel was forced after %v: %v; restoring the job (-r) commits them first",
		cancelWithin, reason)
	return state.Move{To: state.Failing, Allowed: immediately, Error: message, Failure: &state.Failure{Cause: state.CauseOf(cause.TimeLimit)}}
}
