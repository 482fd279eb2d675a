package hosted

import (
	"slices"
	"testing"

	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

func TestTheRisksOfCDCSourcesAreReported(t *testing.T) {
	exact := conf.ObjectOf("exactly_once", "true")
	for _, c := range []struct {
		name     string
		options  *conf.Node
		position string
		want     []report.Code
	}{
		{"Pulsar", conf.ObjectOf(), "saved", nil},
		{"MySQL-CDC", exact, "", nil},
		{"MySQL-CDC", exact, "saved", []report.Code{report.ChangesMissed}},
		{"MySQL-CDC", conf.ObjectOf(), "", []report.Code{report.ChangesMissed}},
		{"MySQL-CDC", conf.ObjectOf("exactly_once", "true", "schema-changes.enabled", "false"), "", []report.Code{report.SchemaDiffers}},
		{"SqlServer-CDC", exact, "", []report.Code{report.SchemaDiffers}},
		{"Other-CDC", conf.ObjectOf("exactly_once", "true", "schema", conf.ObjectOf()), "", nil},
	} {
		s := &source{block: &block{connector: connector{name: c.name}}, options: c.options}
		r := reader{source: s, task: plugintest.Task(t, 1)}
		r.reportRestart(plugin.Split{At: record.Position{Token: []byte(c.position)}})
		var got []report.Code
		for _, d := range append(s.risks(), r.task.Differences.List()...) {
			if d.Treatment().Listed {
				got = append(got, d.Code)
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s %s at %q: got %v, want %v", c.name, conf.JSON(c.options), c.position, got, c.want)
		}
	}
}
