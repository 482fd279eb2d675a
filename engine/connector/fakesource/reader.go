package fakesource

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"seikan/engine/foundation/clock"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// reader reads its splits one after another.
type reader struct {
	source  *source
	maxRows int64 // maximum number of rows in a batch
	waiting []plugin.Split
	split   plugin.Split // the current split, if rows is set
	rows    *rows
	at      record.Position
	pause   time.Duration // time left until the next split
	idle    time.Duration // how long the last idle Poll waited
}

const (
	minIdle = plugin.Linger
	maxIdle = 500 * time.Millisecond // a barrier waits no longer than this
)

func (r *reader) Add(_ context.Context, split plugin.Split) error {
	r.waiting = append(r.waiting, split)
	r.idle = 0
	return nil
}

func (r *reader) Poll(ctx context.Context) (record.Event, error) {
	if r.rows == nil {
		if ready, err := r.next(ctx); err != nil || !ready {
			return record.Event{}, err
		}
	}
	b, err := r.rows.batch(r.at.Rows, r.maxRows)
	if err != nil {
		return record.Event{}, fmt.Errorf("generating row %d of split %s: %w", r.at.Rows+1, r.split.ID, err)
	}
	b.Split, b.From = r.split.ID, r.at
	r.at.Rows += int64(b.Rows())
	r.at.Done = r.at.Rows >= r.rows.count
	b.To = r.at
	if r.at.Done {
		r.rows, r.pause = nil, r.rows.interval
	}
	return record.Event{Batch: b}, nil
}

// next opens the next split. If there is none, or it is not due yet, it waits briefly.
func (r *reader) next(ctx context.Context) (ready bool, err error) {
	if len(r.waiting) == 0 {
		r.idle = min(max(2*r.idle, minIdle), maxIdle)
		return false, clock.Sleep(ctx, r.idle)
	}
	if r.pause > 0 {
		step := min(r.pause, maxIdle)
		if err := clock.Sleep(ctx, step); err != nil {
			return false, err
		}
		r.pause -= step
		if r.pause > 0 {
			return false, nil
		}
	}
	r.split, r.waiting = r.waiting[0], r.waiting[1:]
	t := r.source.find(r.split.Table)
	if t == nil {
		return false, retry.Permanent(fmt.Errorf("split %s belongs to table %q, which the job file no longer has", r.split.ID, r.split.Table))
	}
	var b bounds
	if err := json.Unmarshal(r.split.Data, &b); err != nil {
		return false, fmt.Errorf("reading the bounds of split %s: %w", r.split.ID, err)
	}
	if r.rows, err = t.open(b); err != nil {
		return false, fmt.Errorf("opening split %s: %w", r.split.ID, err)
	}
	r.at = r.split.At
	return true, nil
}

func (r *reader) Close() error { return nil }
