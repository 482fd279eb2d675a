package checkpoint

import (
	"errors"
	"slices"
	"testing"
	"time"

	"seikan/engine/record"
)

// offeredSteps take the checkpoint of an offered move.
var offeredSteps = []Event{MoveOffered{Within: time.Second}, Allocated{1, 1}, Ack{Checkpoint: 1}, Enumerated{Checkpoint: 1}, Stored{1}, Recorded{1}, Committed{1}}

// outcome is what the decisions of a protocol amount to.
type outcome struct{ held, stays, finished, failed bool }

func (o *outcome) follow(p *Protocol, now time.Duration, events ...Event) {
	for _, e := range events {
		for _, d := range p.Step(now, e) {
			switch d := d.(type) {
			case Send:
				o.held = d.Barrier.Hold || d.Barrier.Kind != record.Checkpoint
			case Stay:
				o.stays = true
			case Finish:
				o.finished = true
			case Fail:
				o.failed = true
			}
		}
	}
}

func TestAnOfferedMoveEndsTheAttemptOnlyFromItsCheckpoint(t *testing.T) {
	t.Parallel()
	var moved outcome
	moved.follow(NewProtocol(Config{Subtasks: 1}, 0), 0, offeredSteps...)
	if moved != (outcome{held: true, finished: true}) {
		t.Errorf("without a fault: %+v", moved)
	}
	for done := 1; done < len(offeredSteps); done++ {
		faults := []Event{Tick{}}
		if !slices.ContainsFunc(offeredSteps[:done], func(e Event) bool { return e == Event(Recorded{1}) }) {
			faults = append(faults, Failed{Checkpoint: int64(min(1, done-1)), Try: 1, Err: errors.New("an outage")})
		}
		for _, fault := range faults {
			var got outcome
			p := NewProtocol(Config{Subtasks: 1, Tolerable: 0}, 0)
			got.follow(p, 0, offeredSteps[:done]...)
			got.follow(p, time.Second, fault)
			got.follow(p, time.Second, offeredSteps[done:]...)
			if got != (outcome{stays: true}) {
				t.Errorf("%T after %T: %+v", fault, offeredSteps[done-1], got)
			}
		}
	}
}
