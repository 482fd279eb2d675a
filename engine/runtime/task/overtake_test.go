package task

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/clock"
	"seikan/engine/jobfile/option"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// hourly needs an hour for each batch, after it has rejected the rows whose number ends in 7.
type hourly struct {
	schema  *record.Schema
	applied *[]int64                   // first row of each batch
	hook    func(call int) (err error) // after half an hour
}

func (t hourly) Schema() *record.Schema { return t.schema }
func (t hourly) BatchRows() int         { return 4 }
func (t hourly) Close() error           { return nil }
func (t hourly) Apply(ctx context.Context, task plugin.Task, in *record.Batch) (*record.Batch, error) {
	ids := in.Data.Column(0).(*array.Int64)
	*t.applied = append(*t.applied, ids.Value(0))
	keep := make([]bool, in.Rows())
	for i := range keep {
		if id := ids.Value(i); id%10 != 7 {
			keep[i] = true
		} else if err := task.Dirty(ctx, plugin.DirtyRow{Raw: fmt.Append(nil, id), Err: errTest}); err != nil {
			return nil, err
		}
	}
	if err := clock.Sleep(ctx, time.Hour/2); err != nil {
		return nil, err
	}
	if err := t.hook(len(*t.applied)); err != nil {
		return nil, err
	}
	if err := clock.Sleep(ctx, time.Hour/2); err != nil {
		return nil, err
	}
	return record.Filter(in, keep)
}

// slow puts a transform before the sinks.
func (p *pipeline) slow(t hourly) {
	p.plan.Pipelines[0].Transforms = []*plan.TransformNode{{Action: "Transform[0]-Slow", Inputs: []int{0}, Tables: []plan.TransformTable{{Input: t.schema, Options: &option.Values{}, Outputs: []*record.Schema{t.schema}}},
		Factory: &plugin.TransformFactory{New: func(context.Context, plugin.Job, *record.Schema, *option.Values) (plugin.Transform, error) {
			return t, nil
		}}}}
}

// Checkpoints pass a transform that needs an hour for a batch. After a savepoint and a failure, only the batch
// in progress is applied again, and each rejected row is kept and counted once.
func TestCheckpointsOvertakeASlowTransform(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		source := &fakeSource{schema: table("t"), rounds: splits(1, 40), bad: func(id int64) bool { return id%10 == 3 }}
		sink := newSink(plugin.TwoPhaseCommit)
		p := newPipeline(t, source, 1)
		p.sink(sink, 0, 1)
		letters := p.dirty(plan.Dirty{MaxCount: 8})
		p.interval = 10 * time.Minute
		p.timeout = time.Minute
		p.plan.Env.TolerableFailures = 0
		var applied []int64
		var a *Attempt
		slow := hourly{source.schema, &applied, func(call int) error {
			switch call {
			case 3:
				a.Savepoint()
			case 6:
				return errTest
			}
			return nil
		}}
		p.slow(slow)
		bad := &BadRows{Budget: p.plan.Env.Dirty} // lives as long as the process
		for _, want := range []struct {
			kind record.BarrierKind
			err  error
		}{{record.Savepoint, nil}, {"", errTest}, {record.CompletedPoint, nil}} {
			a = p.next()
			a.bad = bad
			began := time.Now()
			kind, err := a.Run(t.Context())
			if kind != want.kind || !errors.Is(err, want.err) {
				t.Fatalf("ended as %q, %v", kind, err)
			}
			if took := time.Since(began); kind == record.Savepoint && took > 2*time.Hour+31*time.Minute {
				t.Errorf("the savepoint waited for the transform: %v", took)
			}
		}
		if want := []int64{0, 5, 9, 9, 14, 18, 18, 22, 27, 31, 36}; !slices.Equal(applied, want) {
			t.Errorf("batches were applied from rows %v, expected %v", applied, want)
		}
		rejected := func(id int64) bool { return id%10 == 3 || id%10 == 7 }
		wantOnce(t, sink.rows(), 1, 40, func(id int64) bool { return !rejected(id) })
		wantOnce(t, letters.rows(), 1, 40, rejected)
		if n := Sum(a.Map(), "DirtyCount"); n != 8 {
			t.Errorf("%d rejected rows are counted, and there are 8", n)
		}
		if n := Sum(a.Map(), "SourceReceivedCount"); n != 40 {
			t.Errorf("%d rows are counted as read, and there are 40", n)
		}
	})
}

// Only the source has to be quick.
func TestSampleWaitsForASlowTransform(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		p := newPipeline(t, &fakeSource{schema: table("t"), rounds: splits(1, 40)}, 1)
		p.sink(newSink(plugin.TwoPhaseCommit), 0, 1)
		p.slow(hourly{p.source.schema, new([]int64), func(int) error { return nil }})
		rows := 0
		show := func(_ *plan.SinkNode, b *record.Batch) { rows += b.Rows() }
		if err := Sample(t.Context(), p.plan, p.plan.Pipelines[0], 3, show); err != nil || rows != 3 {
			t.Errorf("%d rows: %v", rows, err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if err := Sample(ctx, p.plan, p.plan.Pipelines[0], 3, show); err == nil || !strings.Contains(err.Error(), "need more time") {
			t.Error(err)
		}
	})
}
