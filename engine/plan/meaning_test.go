package plan_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/job"
	"seikan/engine/jobfile/option"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// The source Meant has the tables that its option names. In each, id has UUIDs. Only in the tables called east*, doc has
// JSON and at shows instants.
func init() {
	plugin.RegisterSource(&plugin.SourceFactory{
		Spec: &option.Spec{Name: "Meant", Options: []option.Option{{Key: "names", Type: option.String}}},
		New: func(_ context.Context, _ plugin.Job, o *option.Values) (plugin.Source, error) {
			var source odd
			for name := range strings.FieldsSeq(o.String("names")) {
				id := record.Column{Name: "id", Type: record.Of(record.String), Meaning: record.Meaning{Content: record.UUID}}
				doc := record.Column{Name: "doc", Type: record.Of(record.String)}
				at := record.Column{Name: "at", Type: record.Of(record.Timestamp)}
				if strings.HasPrefix(name, "east") {
					doc.Content = record.JSON
					at.Zone = time.FixedZone("+08:00", 8*3600)
				}
				table := &record.Schema{Path: record.TablePath{Table: name}, Columns: []record.Column{id, doc, at}}
				source.tables = append(source.tables, table)
			}
			return source, nil
		},
	})
}

func TestMergedTablesKeepOnlyACommonMeaning(t *testing.T) {
	const (
		two    = "Meant { names = east, plugin_output = a }\nMeant { names = west, plugin_output = b }"
		layout = "env {}\nsource { %s }\ntransform { %s }\nsink { Jdbc { url = %q, generate_sink_sql = true, %s } }"
		merge  = "TableMerge { table = m }"
		joined = `Sql { plugin_input = [a, b], plugin_output = c, query = "select * from a" }`
	)
	for _, c := range []struct {
		source, transform, sink string
		want                    string // the meanings in the first table of the first sink
		shifted                 bool
	}{
		{`Meant { names = "east west" }`, "", `table = "${table_name}"`, "uuid json +08:00", false},
		{`Meant { names = "east east2" }`, merge, "table = t", "uuid json +08:00", false},
		{`Meant { names = "east east2" }`, "", "table = t", "uuid json +08:00", false},
		{`Meant { names = "east east2 west" }`, merge, "table = t", "uuid", true},
		{`Meant { names = "east west" }`, "", "table = t", "uuid +08:00", false},
		{two, "", "table = t, plugin_input = [a, b]", "uuid +08:00", false},
		{two, joined, "table = t, plugin_input = c", "uuid", true},
	} {
		text := fmt.Sprintf(layout, c.source, c.transform, sqliteURL(t), c.sink)
		file, err := job.Parse("job.conf", []byte(text), job.Options{})
		if err != nil {
			t.Fatal(err)
		}
		p, err := plan.Build(t.Context(), file, plugin.Job{})
		if err != nil {
			t.Fatalf("%s\n%v", text, err)
		}
		var got []string
		for _, column := range p.Pipelines[0].Sinks[0].Tables[0].Schema.Columns {
			if column.Content != "" {
				got = append(got, string(column.Content))
			}
			if column.Zone != nil {
				got = append(got, column.Zone.String())
			}
		}
		shifted := slices.ContainsFunc(p.Differences, func(d report.Difference) bool { return d.Code == report.TimesShifted })
		if strings.Join(got, " ") != c.want || shifted != c.shifted {
			t.Errorf("%s\ngot %q, and the differences %v", text, got, p.Differences)
		}
	}
}
