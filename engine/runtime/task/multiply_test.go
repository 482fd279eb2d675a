package task

import (
	"context"
	"errors"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/jobfile/option"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// thrice makes three rows of each, in parts that are as large as a flow holds.
type thrice struct{ schema *record.Schema }

func (t thrice) Schema() *record.Schema { return t.schema }
func (t thrice) Close() error           { return nil }
func (t thrice) Apply(context.Context, plugin.Task, *record.Batch) (*record.Batch, error) {
	return nil, errors.New("Multiply takes its place")
}

func (t thrice) Multiply(_ context.Context, _ plugin.Task, in *record.Batch, yield func(*record.Batch) error) error {
	for from := 0; from == 0 || from < 3*in.Rows(); from += 7 {
		var index []int32
		for i := from; i < min(from+7, 3*in.Rows()); i++ {
			index = append(index, int32(i/3))
		}
		ids, err := record.Take(in.Data.Column(0), index)
		if err != nil {
			return err
		}
		part, err := in.Expand(t.schema, []arrow.Array{ids}, index)
		if err != nil {
			return err
		}
		part.Bytes = heldBytes
		if err := yield(part); err != nil {
			return err
		}
	}
	return nil
}

func (p *pipeline) multiply(inputs ...int) {
	s, pl := p.source.schema, p.plan.Pipelines[0]
	pl.Transforms = append(pl.Transforms, &plan.TransformNode{Action: "Transform-Thrice", Inputs: inputs, Tables: []plan.TransformTable{{Input: s, Options: &option.Values{}, Outputs: []*record.Schema{s}}},
		Factory: &plugin.TransformFactory{New: func(context.Context, plugin.Job, *record.Schema, *option.Values) (plugin.Transform, error) {
			return thrice{s}, nil
		}}})
}

// Sinks get the parts before the transform is done. A failure between them neither loses nor repeats rows.
func TestPartsOfALargeBatchAreWrittenOnce(t *testing.T) {
	t.Parallel()
	for name, guarantee := range map[string]plugin.Guarantee{"ledger": plugin.Ledger, "two-phase commit": plugin.TwoPhaseCommit} {
		source := &fakeSource{schema: table("t"), traits: plugin.SourceTraits{Replayable: true}, rounds: splits(1, 45)}
		sink, writes := newSink(guarantee), 0
		sink.write = func(context.Context, *fakeWriter) error {
			writes++
			if writes == 3 || writes == 12 {
				return errTest
			}
			return nil
		}
		p := newPipeline(t, source, 1)
		p.multiply(0)
		p.transform(keepOdd{schema: source.schema}, 1)
		p.sink(sink, 0, 1, 2) // by two ways
		for failures := 0; ; failures++ {
			_, err := p.run()
			if err == nil && failures == 2 {
				break
			}
			if !errors.Is(err, errTest) {
				t.Fatalf("%s: after %d failures: %v", name, failures, err)
			}
		}
		times := map[int64]int{}
		for _, id := range sink.rows() {
			times[id]++
		}
		for id := range int64(45) {
			want := 3
			if odd(id) {
				want = 6
			}
			if times[id] != want {
				t.Errorf("%s: row %d came %d times, not %d", name, id, times[id], want)
			}
		}
	}
}
