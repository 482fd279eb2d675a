package history

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"seikan/db/state"
	"seikan/db/views"
)

// The marks of the history database.
const (
	markEvent = "event"       // the ID up to which events were copied
	markLife  = "incarnation" // how many incarnations the state had
	markBase  = "event_base"  // tells apart two restores of one backup, which have equally many
)

// start continues where an earlier process ended. If this node has missed something, it copies all jobs.
func (c *Copy) start(ctx context.Context) (err error) {
	c.seq = -1
	c.live = newLiveJobs()
	c.known = map[views.StartKey]bool{}
	if c.numbering, err = c.Jobs.EventNumbering(ctx); err != nil {
		return fmt.Errorf("copy the history: %w", err)
	}
	if err := c.startIncarnation(ctx); err != nil {
		return err
	}
	if c.event, err = c.To.Mark(ctx, markEvent); err != nil {
		return err
	}
	first, err := c.Jobs.FirstEvent(ctx)
	if err != nil {
		return fmt.Errorf("copy the history: %w", err)
	}
	expired := c.event > 0 && first > c.event+1
	if expired && c.missed != nil {
		if err := c.missed(ctx); err != nil {
			return err
		}
	}
	c.rest = nil
	if c.event == 0 || expired {
		last, err := c.Jobs.LastEvent(ctx)
		if err != nil {
			return fmt.Errorf("copy the history: %w", err)
		}
		c.rest, c.event = &rest{event: c.event, until: last}, last
	}
	c.started = true
	return nil
}

// isReplaying reports whether the replica is still replaying writes that an earlier process has copied. Its jobs must not be copied yet:
// a run that has ended and expired since would stay unfinished in the history.
func (c *Copy) isReplaying(ctx context.Context) (bool, error) {
	if hasCopied := c.seq >= 0; hasCopied {
		return false, nil
	}
	last, err := c.Jobs.LastEvent(ctx)
	if err != nil {
		return false, fmt.Errorf("copy the history: %w", err)
	}
	return last < c.event, nil
}

// startIncarnation moves the marks to the beginning if the state came from a backup, and uses IDs again.
func (c *Copy) startIncarnation(ctx context.Context) error {
	marks := map[string]int64{markLife: int64(len(c.numbering)), markBase: c.numbering.Base()}
	restored := false
	for name, value := range marks {
		stored, err := c.To.Mark(ctx, name)
		if err != nil {
			return err
		}
		restored = restored || stored != value
	}
	if err := c.startReports(ctx, restored); err != nil || !restored {
		return err
	}
	marks[markEvent] = 0
	return c.To.Put(ctx, views.Batch{Marks: marks})
}

// errStartOver says that the events of the state do not continue those that were copied.
var errStartOver = errors.New("the state was restored, or events have expired")

// nextEvents returns the events after those that were copied, or errStartOver.
func (c *Copy) nextEvents(ctx context.Context) ([]state.Event, error) {
	events, err := c.Jobs.EventsFrom(ctx, c.event, atOnce)
	if err != nil {
		return nil, err
	}
	numbering, err := c.Jobs.EventNumbering(ctx)
	if err != nil {
		return nil, err
	}
	if !slices.Equal(numbering, c.numbering) {
		return nil, errStartOver
	}
	if len(events) == 0 || events[0].ID == c.event+1 {
		return events, nil
	}
	first, err := c.Jobs.FirstEvent(ctx)
	if err == nil && first > c.event+1 {
		err = errStartOver
	}
	return events, err
}

// eventMarks returns the marks which say that all events up to an ID were copied.
func (c *Copy) eventMarks(id int64) map[string]int64 {
	return map[string]int64{markEvent: id, views.MarkEventsUntil: c.numbering.Until(id)}
}
