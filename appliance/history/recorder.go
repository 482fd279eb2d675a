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
	for more := true; more; more = clock.Sleep(ctx, min(step, time.Until(r.sampled.Add(step)))) == nil {
		now := time.Now()
		for _, b := range r.Step(now) {
			p.Journal.add(b, now)
		}
		p.push(ctx, now)
	}
}
