package history

import (
	"context"
	"time"

	"seikan/db/views"
	"seikan/engine/foundation/clock"
	"seikan/engine/runtime/rpc"
)

// Recorder samples a node in each step. Every node has one, whether or not it keeps the history.
type Recorder struct {
	Sampler *Sampler
	// Tasks returns the reports of the node's tasks, Usage what the node uses, and Self describes it.
	Tasks func() []rpc.TaskReport
	Usage func() views.Usage
	Self  func() views.Node
	// Restarted indicates that an earlier process of this node may have recorded the present step.
	Restarted bool

	sampled time.Time // begin of the present step
	told    bool      // what Self returns
}

// Step returns the samples of a step that has passed since the last call, if there is one.
func (r *Recorder) Step(now time.Time) []views.Batch {
	past := r.sampled
	r.sampled = now.Truncate(step)
	if past.IsZero() || past.Equal(r.sampled) {
		return nil
	}
	var b views.Batch
	full := !now.Truncate(minute).Equal(past.Truncate(minute))
	r.Sampler.Sample(r.Tasks(), r.Usage(), past, now, full, &b)
	if full || !r.told {
		b.Nodes = []views.Node{r.Self()}
		r.told = true
	}
	return []views.Batch{b}
}

// Run adds each step to the pusher's journal and pushes it, until ctx ends.
func (r *Recorder) Run(ctx context.Context, p *Pusher) {
	defer p.sending.Wait()
	// A step that is recorded again would replace itself. What tasks do meanwhile counts for the next one.
	if r.Restarted && clock.Sleep(ctx, time.Until(time.Now().Truncate(step).Add(step))) != nil {
		return
	}
	for more := true; more; more = clock.Sleep(ctx, min(step, time.Until(r.sampled.Add(step)))) == nil {
		now := time.Now()
		for _, b := range r.Step(now) {
			p.Journal.add(b, now)
		}
		p.push(ctx, now)
	}
}

// flushWithin is how long a holder that does not respond delays a stopping node.
const flushWithin = 2 * time.Second

// Flush ends the open step and minute, and sends the holders what they lack. It is called once, after Run has returned.
func (r *Recorder) Flush(ctx context.Context, p *Pusher, now time.Time) {
	if r.sampled.IsZero() {
		return
	}
	var b views.Batch
	r.Sampler.wholeMinute = false
	r.Sampler.Sample(r.Tasks(), r.Usage(), r.sampled, now, true, &b)
	p.Journal.add(b, now)
	ctx, cancel := context.WithTimeout(ctx, flushWithin)
	defer cancel()
	p.push(ctx, now)
	p.sending.Wait()
}
