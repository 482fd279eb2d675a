package plan_test

import (
	"context"
	"fmt"
	"testing"

	"seikan/engine/jobfile/job"
	"seikan/engine/jobfile/option"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// probe is a sink that keeps what the plan has told it.
type probe struct {
	plugin.Sink
	job plugin.Job
}

func (probe) Join([]plugin.Sink) plugin.JoinedSink { return nil }

func init() {
	plugin.RegisterSink(&plugin.SinkFactory{
		Spec: &option.Spec{Name: "Probe"},
		New: func(_ context.Context, j plugin.Job, _ *record.Schema, _ *option.Values) (plugin.Sink, error) {
			return probe{job: j}, nil
		},
	})
}

func TestASinkLearnsWhetherItGetsAHistory(t *testing.T) {
	const extract = "RowKindExtractor { plugin_input = changes, plugin_output = log }\n"
	for _, c := range []struct {
		transforms, input string
		want              bool
	}{
		{"", "changes", false},
		{extract, "log", true},
		{extract + `Sql { plugin_input = log, plugin_output = some, query = "select id from log" }`, "some", true},
		{extract, "changes", false},
		{"RowKindExtractor { plugin_input = changes, plugin_output = log, table_match_regex = other }", "log", false},
		{"FilterRowKind { plugin_input = changes, plugin_output = new, include_kinds = [INSERT] }", "new", false},
	} {
		text := fmt.Sprintf("env {}\nsource { Logged { plugin_output = changes } }\ntransform { %s }\nsink { Probe { plugin_input = %s }", c.transforms, c.input)
		if c.transforms == extract {
			text += "\nProbe { plugin_input = log }"
		}
		file, err := job.Parse("job.conf", []byte(text+" }"), job.Options{})
		if err != nil {
			t.Fatal(err)
		}
		p, err := plan.Build(t.Context(), file, plugin.Job{})
		if err != nil {
			t.Fatal(err)
		}
		if got := p.Pipelines[0].Sinks[0].Tables[0].Sink.(probe).job.History; got != c.want {
			t.Errorf("%s\nHistory is %v", text, got)
		}
	}
}
