package checkpoint

import (
	"context"
	"sync"
	"sync/atomic"
	"time"
)

// Vanished indicates that the storage no longer has all objects of a recorded checkpoint.
type Vanished struct{ Checkpoint int64 }

func (Vanished) event() {}

// vanished ends the skipping, so that the next periodic checkpoint is stored.
func (p *Protocol) vanished(e Vanished) {
	if e.Checkpoint == p.recorded {
		p.idle = false
		p.skipping = false
	}
}

const (
	// inlineCheckInterval is the time between the checks of a checkpoint that its row holds in full. Only a state that is restored
	// from a backup needs its manifest.
	inlineCheckInterval = time.Minute
	// presenceTimeout limits one check.
	presenceTimeout = time.Minute
)

// storedObjects are the objects of a checkpoint.
type storedObjects struct {
	checkpoint int64
	names      []string
	inRow      bool      // a restore needs none of them
	checked    time.Time // only Run uses it
	checking   atomic.Bool
}

func objectsOf(m *Manifest, ref Ref) *storedObjects {
	o := &storedObjects{checkpoint: m.Checkpoint, names: []string{ref.Name}, checked: time.Now()}
	for _, blob := range m.StateBlobs() {
		o.names = append(o.names, blob.Name)
	}
	o.inRow = ref.Inline != nil && len(o.names) == 1
	return o
}

// checkPresence looks for the objects of the checkpoint that stands for a skipped one. A rule of the storage may delete them by age.
func (c *Coordinator) checkPresence(ctx context.Context, work *sync.WaitGroup) {
	o := c.objects.Load()
	checkedLately := o.inRow && time.Since(o.checked) < inlineCheckInterval
	if checkedLately || o.checking.Swap(true) {
		return
	}
	o.checked = time.Now()
	work.Go(func() {
		defer o.checking.Store(false)
		ctx, cancel := withResponseTimeout(ctx, presenceTimeout)
		defer cancel()
		var p Presence
		for _, name := range o.names {
			if err := p.check(ctx, c.Blobs, name); err != nil { // an outage is no loss, and a later skip asks again
				c.Log.Debug("cannot check the stored checkpoint", "checkpoint", o.checkpoint, "error", err)
				return
			}
		}
		if p.Missing != "" {
			c.Log.Warn("the checkpoint has vanished from the storage; storing it again", "checkpoint", o.checkpoint, "missing", p.Missing)
			c.Tell(Vanished{o.checkpoint})
		}
	})
}
