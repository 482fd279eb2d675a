package task

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/runtime/checkpoint"
)

// Sample reads about n rows of a pipeline, applies its transforms and shows what would reach each sink. No sink
// is opened.
func Sample(ctx context.Context, p *plan.Plan, pipeline *plan.Pipeline, n int, show func(*plan.SinkNode, *record.Batch)) error {
	return readFirst(ctx, p, pipeline, pipeline.Source.Source, n, func(c *Subtask, b *record.Batch) error {
		return c.showRows(ctx, b, show)
	})
}

// Trace is Sample for one row at a time, from a source that has tables of the pipeline's own source. It calls read with
// each row, and then show with what that row becomes. A row that a filter leaves out is not shown.
func Trace(ctx context.Context, p *plan.Plan, pipeline *plan.Pipeline, source plugin.Source, n int, read func(*record.Batch),
	show func(*plan.SinkNode, *record.Batch)) error {
	return readFirst(ctx, p, pipeline, source, n, func(c *Subtask, b *record.Batch) error {
		defer b.Release()
		for i := range b.Rows() {
			row := b.Slice(i, i+1)
			read(row)
			if err := c.showRows(ctx, row, show); err != nil {
				return err
			}
		}
		return nil
	})
}

// sampleVisitor gets sampled rows, and the subtask that can transform them. It takes over the batch's reference.
type sampleVisitor func(*Subtask, *record.Batch) error

// readFirst passes about n rows of a source to visit.
func readFirst(ctx context.Context, p *plan.Plan, pipeline *plan.Pipeline, source plugin.Source, n int, visit sampleVisitor) (err error) {
	bad := &BadRows{Budget: p.Env.Dirty, Log: slog.New(slog.DiscardHandler)}
	task := plugin.Task{Pipeline: pipeline.ID, Action: pipeline.Source.Action, Parallelism: 1, Attempt: 1,
		BatchRows: n, First: n, Log: bad.Log, Now: time.Now, Dirty: bad.Add}
	c := newSubtaskWithoutSinks(p, pipeline, task, bad)
	exposure := pipeline.Exposure(0)
	task = exposure.Task(task)
	defer func() { err = exposure.Error(err) }()
	enumerator, err := source.Enumerator(ctx, task, nil)
	if err != nil {
		return fmt.Errorf("%s: %w", pipeline.Source.Action, err)
	}
	splits := NewEnumeration(enumerator, 1, checkpoint.Enumeration{})
	defer func() { err = errors.Join(err, splits.Close(), c.close()) }()
	if err := c.openTransforms(ctx); err != nil {
		return err
	}
	if c.reader, err = source.Reader(ctx, task); err != nil {
		return fmt.Errorf("%s: %w", pipeline.Source.Action, err)
	}
	return c.sample(ctx, splits, n, visit)
}

// sampleTime limits the wait for a source with few rows or none. Transforms may take longer: a language model does.
const sampleTime = 10 * time.Second

func (c *Subtask) sample(ctx context.Context, splits *Enumeration, n int, visit sampleVisitor) error {
	reading, cancel := context.WithTimeout(ctx, sampleTime)
	defer cancel()
	discovery, err := splits.source.Discover(reading)
	if err != nil {
		return fmt.Errorf("find splits: %w", err)
	}
	for _, s := range discovery.Splits {
		if err := c.reader.Add(reading, s); err != nil {
			return err
		}
		for n > 0 && reading.Err() == nil {
			e, err := c.reader.Poll(reading)
			if err != nil {
				return err
			}
			b := e.Batch
			if b == nil {
				continue
			}
			if rows := min(n, b.Rows()); rows > 0 {
				n -= rows
				err = visit(c, b.Slice(0, rows))
			}
			done := b.To.Done
			b.Release()
			if err != nil {
				return err
			}
			if done {
				break
			}
		}
		if n <= 0 || reading.Err() != nil {
			return nil
		}
	}
	return nil
}

// showRows transforms a batch and shows what would reach each sink. It takes over b's reference.
func (c *Subtask) showRows(ctx context.Context, b *record.Batch, show func(*plan.SinkNode, *record.Batch)) error {
	err := c.transformBatch(ctx, b, func(sink int, out *record.Batch) error {
		node := c.cfg.Pipeline.Sinks[sink]
		adjusted, err := withoutTarget(node).Apply(ctx, c.cfg.Pipeline.Exposure(c.sinkVertex(sink)).Task(c.cfg.Task), out)
		if err != nil {
			return err
		}
		defer adjusted.Release()
		show(node, adjusted)
		return nil
	})
	if errors.Is(err, context.DeadlineExceeded) {
		return errors.New("the transforms need more time than a sample may take: run the job with a few rows")
	}
	return err
}
