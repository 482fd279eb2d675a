package task

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"reflect"
	"strings"
	"syscall"
	"testing"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/cause"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
)

type sqlError struct{}

func (sqlError) Error() string    { return "ERROR: deadlock detected (SQLSTATE 40P01)" }
func (sqlError) SQLState() string { return "40P01" }

func TestDescribeBeginsWithTheRootCause(t *testing.T) {
	t.Parallel()
	const noFile = "a file or directory does not exist"
	missing := &fs.PathError{Op: "open", Path: "/in", Err: syscall.ENOENT}
	for _, c := range []struct {
		err  error
		want state.Failure
	}{
		{fmt.Errorf("Sink[0]-Jdbc: table t: %w", sqlError{}), state.Failure{RootCause: sqlError{}.Error(), Code: "SQLSTATE 40P01", Summary: "the database rolled a transaction back"}},
		{fmt.Errorf("Source[0]: %w", retry.Permanent(fmt.Errorf("list files: %w", missing))), state.Failure{RootCause: "open /in: no such file or directory", Permanent: true, Summary: noFile}},
		{fmt.Errorf("Source[0]: %w", fmt.Errorf("line 3 of /in: %w", io.ErrUnexpectedEOF)), state.Failure{RootCause: "line 3 of /in: unexpected EOF", Summary: "a connection or file ended unexpectedly"}},
		{fmt.Errorf("write: %w (the unit has ReadOnlyPaths=/)", missing), state.Failure{RootCause: "write: open /in: no such file or directory (the unit has ReadOnlyPaths=/)", Summary: noFile}},
		{fmt.Errorf("Sink[0]: %w", fmt.Errorf("connect: %w", advice.Errorf("directory /x not found; create it: %w", missing))), state.Failure{RootCause: "directory /x not found; create it: open /in: no such file or directory", Summary: noFile}},
		{advice.Errorf("table %s: %w", "a; b", missing), state.Failure{RootCause: missing.Error(), Summary: noFile}},
		{errors.Join(fmt.Errorf("a: %w", missing), errTest), state.Failure{RootCause: "open /in: no such file or directory", Summary: noFile}},
		{fmt.Errorf("plan: %w", conf.Diagnostics{{Warning: true, Message: "odd"}, {Code: "CFG-020", Pos: conf.Pos{File: "job.json", Line: 7, Col: 2}, Message: "url is missing"}}),
			state.Failure{RootCause: "url is missing", Code: "CFG-020", Line: 7, Permanent: true, Summary: "a source, transform or sink cannot work as configured"}},
	} {
		c.want.Parts = advice.Pack(c.err)
		c.want.Cause = state.CauseOf(cause.OfSummary(c.want.Summary))
		if got := Describe(c.err); !reflect.DeepEqual(*got, c.want) {
			t.Errorf("%q: %+v\nwant %+v", c.err, *got, c.want)
		}
	}
}

// Errors of a running pipeline name their vertex, whichever goroutine they occur on.
func TestFailureNamesItsVertex(t *testing.T) {
	t.Parallel()
	for vertex, fail := range map[int]func(*pipeline, *fakeSource, *fakeSink){
		1: func(_ *pipeline, s *fakeSource, _ *fakeSink) { s.bad = func(int64) bool { panic("out of range") } },
		2: func(p *pipeline, s *fakeSource, _ *fakeSink) {
			p.plan.Pipelines[0].Transforms = nil
			p.transform(keepOdd{schema: s.schema, fail: errTest}, 0)
		},
		3: func(_ *pipeline, _ *fakeSource, s *fakeSink) {
			s.write = func(context.Context, *fakeWriter) error { return errTest }
		},
	} {
		source := &fakeSource{schema: table("t"), rounds: splits(1, 100)}
		sink := newSink(plugin.AtLeastOnce)
		p := newPipeline(t, source, 1)
		p.transform(keepOdd{schema: source.schema}, 0)
		p.sink(sink, 0, 1)
		fail(p, source, sink)
		_, err := p.run()
		got := Describe(err)
		if got.Vertex != vertex {
			t.Errorf("vertex %d, not %d: %v", got.Vertex, vertex, err)
		}
		if side := []string{cause.Source, cause.Transform, cause.Sink}[vertex-1]; got.Cause.Side != side {
			t.Errorf("the cause is %+v, not on the side %s", got.Cause, side)
		}
		if panics := vertex == 1; panics != strings.Contains(got.Stack, "failure_test.go") || (panics && got.RootCause != "panic: out of range") {
			t.Errorf("%+v", got)
		}
	}
}
