package history

import (
	"context"
	"log/slog"
	"maps"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"seikan/db/views"
)

// Pusher sends the journal of a node to the holders, which are the nodes that keep the history.
type Pusher struct {
	Journal *Journal
	Log     *slog.Logger
	// Holders returns their addresses.
	Holders func() []string
	// Send passes batches to a holder's Keeper.Receive, and returns a text that is new with each Keeper.
	Send func(ctx context.Context, holder string, batches []views.Batch) (life string, err error)

	holders map[string]*delivery
	sending sync.WaitGroup
}

// delivery is how much of the journal a holder has.
type delivery struct {
	busy atomic.Bool
	last atomic.Int64 // entry
	life string
}

// sendWithin includes the wait for the holder's next pass.
const sendWithin = 15 * time.Second

// push begins to send each holder what it lacks. A holder that does not respond delays no other.
func (p *Pusher) push(ctx context.Context, now time.Time) {
	holders := p.Holders()
	if p.holders == nil {
		p.holders = map[string]*delivery{}
	}
	maps.DeleteFunc(p.holders, func(holder string, _ *delivery) bool { return !slices.Contains(holders, holder) })
	delivered := int64(math.MaxInt64)
	if len(holders) == 0 {
		delivered = 0
	}
	for _, holder := range holders {
		if p.holders[holder] == nil {
			p.holders[holder] = &delivery{}
		}
		d := p.holders[holder]
		delivered = min(delivered, d.last.Load())
		if d.busy.CompareAndSwap(false, true) {
			p.sending.Go(func() { p.deliver(ctx, holder, d) })
		}
	}
	p.Journal.trim(delivered, now)
}

func (p *Pusher) deliver(ctx context.Context, holder string, d *delivery) {
	defer d.busy.Store(false)
	for {
		page := p.Journal.Since(Cursor{Life: p.Journal.Life, After: d.last.Load()})
		if len(page.Batches) == 0 {
			return
		}
		within, cancel := context.WithTimeout(ctx, sendWithin)
		life, err := p.Send(within, holder, page.Batches)
		cancel()
		if err != nil {
			p.Log.Debug("a node has not received the samples of this one yet", "node", holder, "error", err)
			return
		}
		if d.life != "" && d.life != life { // it has restarted, and may have lost its last writes
			page.Last = 0
		}
		d.life = life
		d.last.Store(page.Last)
	}
}
