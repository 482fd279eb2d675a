package task

import (
	"context"
	"slices"

	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// flow takes one batch of the reader through the transforms to the sinks.
type flow struct {
	subtask *Subtask
	deliver func(sink int, out *record.Batch) error
	held    []delivery // not delivered yet
	bytes   int64
	dropped []transformRows
}

// delivery is a batch for a sink.
type delivery struct {
	sink  int
	batch *record.Batch
}

// heldBytes is how much the transforms may make of one batch before a part of it goes to the sinks.
const heldBytes = 8 * plugin.BatchBytes

// transformBatch calls deliver with each batch that b turns into for a sink. The batch is valid during the call.
// deliver is called after all transforms, or earlier for the parts of a large result: not if there is a slow transform,
// because barriers may overtake b until it ends. It takes over b's reference.
func (c *Subtask) transformBatch(ctx context.Context, b *record.Batch, deliver func(sink int, out *record.Batch) error) error {
	f := &flow{subtask: c, deliver: deliver}
	defer func() {
		for _, d := range f.held {
			d.batch.Release()
		}
	}()
	if err := f.pass(ctx, 0, b); err != nil {
		return err
	}
	c.addTransformRows(f.dropped)
	return f.send(true)
}

// pass gives b, an output of vertex v, to the sinks and transforms that read this vertex. It takes over b's reference.
func (f *flow) pass(ctx context.Context, v int, b *record.Batch) error {
	defer b.Release()
	p, meter := f.subtask.cfg.Pipeline, f.subtask.meter
	for i, s := range p.Sinks {
		if slices.Contains(s.Inputs, v) {
			b.Retain()
			f.held = append(f.held, delivery{i, b})
			f.bytes += b.Bytes
		}
	}
	for i, t := range p.Transforms {
		if !slices.Contains(t.Inputs, v) {
			continue
		}
		if b.Data == nil { // no rows, only a new position
			b.Retain()
			if err := f.pass(ctx, i+1, b); err != nil {
				return err
			}
			continue
		}
		meter.enter(workOf(i + 1))
		passed := 0
		err := f.subtask.apply(ctx, f.subtask.transforms[i], b, func(out *record.Batch) error {
			passed += out.Rows()
			meter.rows[i+1].out.Add(int64(out.Rows()))
			if out.Pass != b.Pass { // a transform that makes its own batches does not know it
				out.Pass = b.Pass
			}
			if err := f.pass(ctx, i+1, out); err != nil {
				return err
			}
			if f.bytes >= heldBytes && !f.subtask.slow() {
				if err := f.send(false); err != nil {
					return err
				}
			}
			meter.enter(workOf(i + 1))
			return nil
		})
		if err != nil {
			return err
		}
		meter.rows[i+1].in.Add(int64(b.Rows()))
		meter.rows[i+1].bytesIn.Add(b.Bytes)
		f.noteDropped(i, b, passed)
	}
	return nil
}

// noteDropped notes the rows of a batch that a transform has not passed on.
func (f *flow) noteDropped(transform int, in *record.Batch, passed int) {
	t := f.subtask.transforms[transform]
	rejected := t.rejected.Swap(0)
	filtered := max(int64(in.Rows()-passed)-rejected, 0) // a transform may make several rows of one
	if filtered == 0 && rejected == 0 {
		return
	}
	table := t.node.Tables[t.node.Find(in.Schema.Table())].Input.Table()
	f.dropped = append(f.dropped, transformRows{plan.Step{Vertex: transform + 1, Table: table}, filtered, rejected})
}

// send delivers the batches. A sink may get several that come from the same rows of a split. Only the last for each of
// its tables moves the position in the split, so that a ledger stores it together with all of these rows. Unless end is
// set, that last batch stays held.
func (f *flow) send(end bool) error {
	all := f.held
	last := make([]bool, len(all))
	markLastOfTargets(all, last)
	f.held, f.bytes = nil, 0
	for i, d := range all {
		if last[i] && !end {
			f.held = append(f.held, d)
			f.bytes += d.batch.Bytes
			continue
		}
		out := d.batch
		if !last[i] {
			out = out.Part()
		}
		err := f.deliver(d.sink, out)
		d.batch.Release()
		if err != nil {
			for _, d := range all[i+1:] {
				d.batch.Release()
			}
			return err
		}
	}
	return nil
}

// markLastOfTargets sets last[i] if no later delivery is for the same sink and table as all[i].
func markLastOfTargets(all []delivery, last []bool) {
	var seen []target
	for i, d := range slices.Backward(all) {
		to := target{sink: d.sink}
		if d.batch.Schema != nil {
			to.table = d.batch.Schema.Table()
		}
		last[i] = !slices.Contains(seen, to)
		if last[i] {
			seen = append(seen, to)
		}
	}
}
