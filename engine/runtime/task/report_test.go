package task

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"testing"

	"seikan/engine/foundation/report"
	"seikan/engine/foundation/report/reporttest"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/runtime/reporting"
)

var rounded = report.Difference{Code: report.ValuesRounded, Table: "t", Count: 1, Cause: "rounded", Remedy: "widen the column"}

// runReported runs an attempt, and returns the last report that it has stored.
func (p *pipeline) runReported() (last report.Report, err error) {
	ctx, cancel := context.WithTimeout(p.t.Context(), patience)
	defer cancel()
	p.storeReport = func(_ context.Context, r report.Report) error {
		last = r
		return nil
	}
	_, err = p.next().Run(ctx)
	return last, err
}

func storedSource(n, rows int) *fakeSource {
	return &fakeSource{schema: table("t"), rounds: splits(n, rows), traits: plugin.SourceTraits{Replayable: true, Stored: true}}
}

func TestTheReportCountsTheRowsOfEachSink(t *testing.T) {
	t.Parallel()
	source := storedSource(3, 100)
	p := newPipeline(t, source, 2, newSink(plugin.TwoPhaseCommit))
	p.interval = millisecond
	p.transform(keepOdd{schema: source.schema}, 0)
	filter := &p.plan.Pipelines[0].Transforms[0].Tables[0]
	filter.Outputs = source.Tables()
	p.sink(newSink(plugin.TwoPhaseCommit), 1, 1)
	r, err := p.runReported()
	if err != nil {
		t.Fatal(err)
	}
	var got [][3]int64
	for _, table := range r.Tables {
		got = append(got, [3]int64{table.Read, table.Filtered, table.Written})
	}
	if want := [][3]int64{{300, 0, 300}, {300, 150, 150}}; !slices.Equal(got, want) || len(r.Differences) > 0 {
		t.Errorf("read, filtered and written are %v, want %v; differences: %v", got, want, r.Differences)
	}
}

// The first attempt fails after its second checkpoint. Each batch is one difference, whichever attempt has written it.
func TestDifferencesAreCountedOnceAcrossRestarts(t *testing.T) {
	t.Parallel()
	sink := newSink(plugin.TwoPhaseCommit)
	p := newPipeline(t, storedSource(4, 50), 1, sink)
	p.interval = millisecond
	p.plan.Env.RowsPerSecond = 2000
	var failed atomic.Bool
	sink.prepare = func(_ context.Context, w *fakeWriter) error {
		if len(w.ids) == 0 {
			return nil
		}
		d := rounded
		d.Count = int64(len(w.ids))
		w.task.Report(d)
		if len(sink.rows()) > 0 && !failed.Swap(true) {
			return errors.New("an outage")
		}
		return nil
	}
	r, err := p.runReported()
	if err != nil {
		r, err = p.runReported()
	}
	if err != nil {
		t.Fatal(err)
	}
	if d := reporttest.Find(t, report.ValuesRounded, r.Differences); d.Count != 200 || r.Tables[0].Written != 200 {
		t.Errorf("%d values of %d rows are reported, want 200 of 200", d.Count, r.Tables[0].Written)
	}
}

func TestAStrictJobFailsBeforeItPublishes(t *testing.T) {
	t.Parallel()
	for _, planned := range []bool{false, true} {
		sink := newSink(plugin.TwoPhaseCommit)
		p := newPipeline(t, storedSource(2, 10), 2, sink)
		p.plan.Env.Strict = true
		if planned {
			p.plan.Differences = []report.Difference{rounded}
		} else {
			sink.write = func(_ context.Context, w *fakeWriter) error {
				w.task.Report(rounded)
				return nil
			}
		}
		r, err := p.runReported()
		if !errors.As(err, new(reporting.StrictError)) || !retry.IsPermanent(err) {
			t.Fatalf("planned %v: the error is %v", planned, err)
		}
		reporttest.Find(t, report.ValuesRounded, r.Differences)
		if rows := sink.rows(); len(rows) > 0 {
			t.Errorf("planned %v: %d rows are published", planned, len(rows))
		}
	}
}
