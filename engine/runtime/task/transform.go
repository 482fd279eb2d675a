package task

import (
	"context"
	"log/slog"
	"slices"
	"sync/atomic"

	"seikan/engine/foundation/advice"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// transform is a vertex of a running pipeline: a transform for each table that reaches it.
type transform struct {
	node   *plan.TransformNode
	tables []plugin.ResolvedTransform // in the order of the node's tables; zero if a table passes unchanged
	task   plugin.Task
	log    *slog.Logger
	slow   bool // see plugin.SlowTransform

	exposure *plan.Exposure
	current  *record.Batch // in apply

	rejected atomic.Int64 // rows, since the flow has last counted them
}

func (c *Subtask) openTransforms(ctx context.Context) error {
	for i, node := range c.cfg.Pipeline.Transforms {
		t := &transform{
			node:     node,
			log:      c.cfg.Task.Log,
			tables:   make([]plugin.ResolvedTransform, len(node.Tables)),
			exposure: c.cfg.Pipeline.Exposure(i + 1),
		}
		t.task = c.withRowLocator(t.exposure.Task(c.task(node.Action, 0, c.reading, &c.passed)))
		reject := t.task.Dirty
		t.task.Dirty = func(ctx context.Context, row plugin.DirtyRow) error {
			t.rejected.Add(1)
			t.addCells(&row)
			return reject(ctx, row)
		}
		c.transforms = append(c.transforms, t) // also if one cannot be opened, so that the others are closed
		for k, table := range node.Tables {
			if table.Options == nil || (c.scans && len(node.Tables) > 1) {
				continue
			}
			var err error
			if t.tables[k], err = t.open(ctx, k, table.Input); err != nil {
				return c.located(inVertex(node.Action, err), i+1)
			}
			if s := t.tables[k].SlowTransform; s != nil {
				c.cfg.Task.BatchRows = min(c.cfg.Task.MaxRows(), max(1, s.BatchRows()))
				c.batch = &pendingBatch{}
				t.slow = true
			}
		}
	}
	return nil
}

// open makes the transform of table k for an input.
func (t *transform) open(ctx context.Context, k int, input *record.Schema) (plugin.ResolvedTransform, error) {
	job := t.node.Job
	job.Log = t.log
	opened, err := t.node.Factory.New(ctx, job, input, t.node.Tables[k].Options)
	return plugin.ResolveTransform(opened), err
}

// slow reports whether barriers may overtake a batch in the transforms.
func (c *Subtask) slow() bool {
	return slices.ContainsFunc(c.transforms, func(t *transform) bool { return t.slow })
}

// apply passes the batches that in turns into to yield, which releases them. The caller releases in.
func (t *transform) apply(ctx context.Context, in *record.Batch, yield func(*record.Batch) error) error {
	k := t.node.Find(in.Schema.Table())
	if k < 0 {
		return advice.Errorf("%s: a batch of table %s, which the plan does not have", advice.Vertex(t.node.Action), in.Schema.Table())
	}
	t.current = in
	defer func() { t.current = nil }()
	if table := &t.node.Tables[k]; t.tables[k].Transform == nil && table.Options != nil { // see Subtask.scans
		opened, err := t.open(ctx, k, table.Input)
		if err != nil {
			return t.failed(err)
		}
		t.tables[k] = opened
	}
	if t.node.Tables[k].DeletesByKey {
		out, err := applyDeletingByKey(ctx, t.tables[k], t.task, in)
		if err != nil {
			return t.failed(err)
		}
		return yield(out)
	}
	yield = deletingFilteredRows(t.node.Job, t.tables[k].RowFilter, yield)
	switch x := &t.tables[k]; {
	case x.Transform == nil:
		in.Retain()
		return yield(in)
	case x.Router != nil:
		out, err := x.Router.Route(ctx, t.task, in)
		if err != nil {
			return t.failed(err)
		}
		return yieldAll(out, yield)
	case x.RowMultiplier != nil:
		var downstream error // of the vertices after the transform
		err := x.RowMultiplier.Multiply(ctx, t.task, in, func(out *record.Batch) error {
			downstream = yield(out)
			return downstream
		})
		if downstream != nil {
			return downstream
		}
		return t.failed(err)
	default:
		if len(t.node.Tables[k].Outputs) == 0 {
			return nil
		}
		out, err := x.Transform.Apply(ctx, t.task, in)
		if err != nil {
			return t.failed(err)
		}
		return yield(out)
	}
}

// yieldAll passes the batches to yield. After an error, it releases the rest.
func yieldAll(batches []*record.Batch, yield func(*record.Batch) error) error {
	for i, b := range batches {
		if err := yield(b); err != nil {
			for _, rest := range batches[i+1:] {
				rest.Release()
			}
			return err
		}
	}
	return nil
}

func (t *transform) failed(err error) error {
	if err == nil {
		return nil
	}
	return inVertex(t.node.Action, t.withoutValues(err))
}

func (t *transform) close() error {
	var first error
	for _, x := range t.tables {
		if x.Transform == nil {
			continue
		}
		if err := x.Transform.Close(); err != nil && first == nil {
			first = err
		}
	}
	return first
}
