package history

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/outage"
	"seikan/engine/runtime/rpc"
)

// TaskEvents records the starts and ends of this node's tasks as events for event-report-http. Tasks never wait
// for it: if too many events arrive at once, some are dropped.
type TaskEvents struct {
	jobs *state.Jobs
	log  *slog.Logger
	in   chan state.Event
	lost outage.Log
}

// NewTaskEvents returns a TaskEvents that writes to jobs.
func NewTaskEvents(jobs *state.Jobs, log *slog.Logger) *TaskEvents {
	return &TaskEvents{jobs: jobs, log: log, in: make(chan state.Event, reportKept), lost: outage.Log{To: log, What: "events of tasks are lost while the state cannot be written"}}
}

// kindsOf returns SeaTunnel's names for an event. SeaTunnel has none for the start of a writer.
func kindsOf(role rpc.Role, begun bool) []string {
	switch {
	case role == rpc.Coordinator && begun:
		return []string{"LIFECYCLE_ENUMERATOR_OPEN"}
	case role == rpc.Coordinator:
		return []string{"LIFECYCLE_ENUMERATOR_CLOSE"}
	case role == rpc.Subtask && begun:
		return []string{"LIFECYCLE_READER_OPEN"}
	case role == rpc.Subtask:
		return []string{"LIFECYCLE_READER_CLOSE", "LIFECYCLE_WRITER_CLOSE"}
	}
	return nil
}

// Take records that a task has started or ended. It is a worker.Config.Event.
func (l *TaskEvents) Take(t rpc.TaskSpec, begun bool) {
	for _, kind := range kindsOf(t.Role, begun) {
		detail := fmt.Sprintf(`{"pipelineId":%d,"subtask":%d,"attempt":%d}`, t.Pipeline, t.Subtask, t.Attempt)
		select {
		case l.in <- state.Event{JobID: t.JobID, Kind: kind, Detail: detail}:
		default:
		}
	}
}

// oneWrite is the maximum number of events in one write.
const oneWrite = 100

// Run writes the events until ctx ends.
func (l *TaskEvents) Run(ctx context.Context) {
	for {
		var some []state.Event
		select {
		case <-ctx.Done():
			return
		case e := <-l.in:
			some = append(some, e)
		}
		for more := true; more && len(some) < oneWrite; {
			select {
			case e := <-l.in:
				some = append(some, e)
			default:
				more = false
			}
		}
		within, cancel := context.WithTimeout(ctx, 30*time.Second)
		err := l.jobs.AddEvents(within, some)
		cancel()
		if err != nil {
			err = fmt.Errorf("%d events: %w", len(some), err)
		}
		l.lost.Note(ctx, err)
	}
}
