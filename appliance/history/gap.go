package history

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"time"

	"seikan/db/views"
	"seikan/engine/foundation/clock"
)

// Gap is what a node has missed, since it joined late or was offline, and gets from another node.
type Gap struct {
	Log *slog.Logger
	Now func() time.Time
	// Others asks the other nodes what they have. It returns false while not all of them answer.
	Others func(ctx context.Context) (map[string]Coverage, bool)
	// Fetch gets the history of a time from a node, as a file.
	Fetch func(ctx context.Context, node string, since, until time.Time) (path string, err error)

	parts    chan part
	adopting sync.Mutex
}

// Coverage says which history a node has.
type Coverage struct {
	Missing time.Time // since when it lacks history itself; zero: it has everything
	Oldest  time.Time // of what it has
}

type part struct {
	path   string
	merged chan error
}

// findGap returns since when this node lacks history, zero if it has everything. The journals of other nodes fill short gaps.
func findGap(ctx context.Context, to *views.Writer, now time.Time) (time.Time, error) {
	since, err := to.Mark(ctx, views.MarkGap)
	if err != nil {
		return time.Time{}, err
	}
	last, err := to.Mark(ctx, views.MarkAsOf)
	if err != nil {
		return time.Time{}, err
	}
	away := time.UnixMilli(last)
	switch {
	case last == 0:
		since = 1
	case now.Sub(away) > journalKept-step && (since == 0 || since > last):
		since = away.Add(-journalKept).UnixMilli()
	}
	if since == 0 {
		return time.Time{}, nil
	}
	return time.UnixMilli(since), to.Put(ctx, views.Batch{Marks: map[string]int64{views.MarkGap: since}})
}

// widenGap notes that events have left the state before this node copied them, so that findGap asks other nodes for them.
func widenGap(ctx context.Context, to *views.Writer) error {
	last, err := to.LastCopiedEventMS(ctx)
	if err != nil {
		return err
	}
	known, err := to.Mark(ctx, views.MarkGap)
	if err != nil {
		return err
	}
	since := max(1, last-(countFor+journalKept).Milliseconds()) // the count of a repeated query is recorded up to countFor after its time
	if known > 0 {
		since = min(since, known)
	}
	return to.Put(ctx, views.Batch{Marks: map[string]int64{views.MarkGap: since}})
}

const (
	gapRetry = 10 * time.Second
	// gapPatience is how long to wait for nodes that do not answer.
	gapPatience = 10 * time.Minute
	recentParts = 30 * 24 * time.Hour // have metrics
)

// fill gets what is missing, the newest first, and reports whether nothing is missing any more.
func (g *Gap) fill(ctx context.Context, since, oldest time.Time) bool {
	for began := g.Now(); ; {
		others, all := g.Others(ctx)
		from, best := "", since
		for node, has := range others {
			if has.Missing.IsZero() || has.Missing.After(best) {
				from, best = node, has.Missing
				if has.Missing.IsZero() {
					break
				}
			}
		}
		if from != "" {
			begin := since
			for _, limit := range []time.Time{oldest, others[from].Oldest} {
				if begin.Before(limit) {
					begin = limit
				}
			}
			err := g.fillFrom(ctx, from, begin, g.Now())
			if err == nil {
				return true
			}
			g.Log.Debug("older history could not be copied yet", "node", from, "error", err)
		}
		// Without a node that knows more there is nothing older: the cluster is new, or all nodes were offline.
		if from == "" && (all || g.Now().Sub(began) > gapPatience) {
			return true
		}
		if clock.Sleep(ctx, gapRetry) != nil {
			return false
		}
	}
}

func (g *Gap) fillFrom(ctx context.Context, node string, since, now time.Time) error {
	parts := 0
	for until := now; until.After(since); {
		length := 24 * time.Hour
		if now.Sub(until) > recentParts {
			length *= 30
		}
		begin := until.Add(-length)
		if begin.Before(since) {
			begin = since
		}
		path, err := g.Fetch(ctx, node, begin, until)
		if err != nil {
			return err
		}
		if path != "" {
			p := part{path, make(chan error, 1)}
			select {
			case g.parts <- p:
				err = <-p.merged
			case <-ctx.Done():
				err = ctx.Err()
			}
			if err = errors.Join(err, os.Remove(path)); err != nil {
				return fmt.Errorf("history of %s: %w", begin.Format(time.DateOnly), err)
			}
			parts++
		}
		until = begin
	}
	g.Log.Info("copied older history of jobs from another node", "node", node, "since", since.UTC().Format(time.DateTime), "parts", parts)
	return nil
}
