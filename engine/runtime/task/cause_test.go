package task

import (
	"context"
	"errors"
	"testing"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/cause"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/readiness"
)

type stateError string

func (stateError) Error() string      { return "refused" }
func (e stateError) SQLState() string { return string(e) }

func TestTheCauseNamesTheServerThatRefused(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		err  error
		want state.Cause
	}{
		{stateError("28P01"), state.Cause{Code: "login_rejected", Side: "sink", Connection: "wh"}},
		{readiness.OfSource(stateError("28P01")), state.Cause{Code: "login_rejected", Side: "source", Connection: "fin"}},
		{stateError("42P01"), state.Cause{Code: "target_missing", Side: "sink", Connection: "wh", Table: "t"}},
		{errTest, state.Cause{Code: "other", Side: "sink", Connection: "wh", Table: "t"}},
	} {
		sink := newSink(plugin.AtLeastOnce)
		sink.write = func(context.Context, *fakeWriter) error { return c.err }
		p := newPipeline(t, &fakeSource{schema: table("t"), rounds: splits(1, 10)}, 1)
		p.sink(sink, 0, 0)
		p.plan.Pipelines[0].Source.Connection = "fin"
		p.plan.Pipelines[0].Sinks[0].Connection = "wh"
		_, err := p.run()
		if got := Describe(err).Cause; got != c.want {
			t.Errorf("%v: got %+v, want %+v", err, got, c.want)
		}
	}
}

func TestASourceThatCannotListItsSplitsIsTheCause(t *testing.T) {
	t.Parallel()
	p := newPipeline(t, &fakeSource{schema: table("t"), refusal: stateError("28P01")}, 1)
	p.sink(newSink(plugin.AtLeastOnce), 0, 0)
	p.plan.Pipelines[0].Source.Connection = "fin"
	_, err := p.run()
	want := state.Cause{Code: "login_rejected", Side: "source", Connection: "fin"}
	if got := Describe(err).Cause; got != want {
		t.Errorf("%v: got %+v, want %+v", err, got, want)
	}
}

// SQL's error_code and error_class derive from Failure.Code, which still depends on when the error is met.
func TestAWrongPasswordHasOneCauseAndKeepsItsErrorCodes(t *testing.T) {
	t.Parallel()
	inTask := retry.Permanent(advice.Errorf("connecting: %w", stateError("28P01")))
	problem := new(option.Values).Problem("url", "", "%v", inTask)
	unrelated := conf.Diagnostic{Warning: true, Facts: cause.Facts{Code: cause.FileMissing}}
	later := conf.Diagnostic{Cause: errors.ErrUnsupported, Facts: cause.Facts{Code: cause.DiskFull}}
	for code, err := range map[string]error{"SQLSTATE 28P01": inTask, "CFG-040": conf.Diagnostics{unrelated, problem, later}} {
		if got := Describe(err); got.Code != code || got.Cause != state.CauseOf(cause.LoginRejected) {
			t.Errorf("%s: got %+v", code, got)
		}
	}
}
