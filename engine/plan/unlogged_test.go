package plan_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"testing"

	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/job"
	"seikan/engine/jobfile/option"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// ruled is a plugin.UnloggedSource. Its table t (id, up) cascades deletes from id to up, and generates the column twice.
type ruled struct{ logged }

var _ plugin.UnloggedSource = (*ruled)(nil)

func (*ruled) PassCascades(met []plugin.UnloggedRule, _ func(string) bool) []plugin.UnloggedRule {
	return met
}

func (*ruled) UnloggedRules() []plugin.UnloggedRule {
	cascade := &plugin.Cascade{Columns: []string{"up"}, Parent: "t", ParentColumns: []string{"id"}, OnDelete: "CASCADE"}
	return []plugin.UnloggedRule{
		{Difference: report.Difference{Code: report.ChangesMissed, Table: "t", Cause: "cascade"}, Cascade: cascade},
		{Difference: report.Difference{Code: report.ColumnOmitted, Table: "t", Column: "twice", Cause: "generated"}},
	}
}

func init() {
	plugin.RegisterSource(&plugin.SourceFactory{
		Spec: &option.Spec{Name: "Ruled"},
		New: func(_ context.Context, j plugin.Job, _ *option.Values) (plugin.Source, error) {
			schema := &record.Schema{Path: record.TablePath{Table: "t"}, PrimaryKey: &record.PrimaryKey{Columns: []string{"id"}},
				Columns: []record.Column{{Name: "id", Type: record.Of(record.Int)}, {Name: "up", Type: record.Of(record.Int)}}}
			s := &ruled{logged{odd: odd{tables: []*record.Schema{schema}}, full: true}}
			for _, rule := range s.UnloggedRules() {
				j.Report(rule.Difference)
			}
			return s, nil
		},
	})
}

func TestRulesThatAllTargetsHaveAreNoDifferences(t *testing.T) {
	const (
		cascades  = "up int REFERENCES t ON DELETE CASCADE"
		both      = cascades + ", twice int AS (id * 2)"
		enforced  = "?foreign_keys=on"
		selectAll = `Sql { plugin_input = source, plugin_output = transformed, query = "select * from source" }`
	)
	for _, c := range []struct {
		targets               []string
		parameters, transform string
		want                  string
	}{
		{targets: []string{both}, parameters: enforced},
		{targets: []string{both}, want: "cascade"},
		{targets: []string{cascades + ", twice int"}, parameters: enforced, want: "generated"},
		{targets: []string{"up int REFERENCES t ON DELETE SET NULL"}, parameters: enforced, want: "cascade generated"},
		{targets: []string{"up int, other int REFERENCES t ON DELETE CASCADE"}, parameters: enforced, want: "cascade generated"},
		{targets: []string{cascades, both}, parameters: enforced, want: "generated"},
		{targets: []string{both}, parameters: enforced, transform: selectAll, want: "cascade generated"},
	} {
		var sinks string
		input := "source"
		if c.transform != "" {
			input = "transformed"
		}
		for _, columns := range c.targets {
			path := t.TempDir() + "/out.db"
			db, err := sql.Open("sqlite", path)
			if err != nil {
				t.Fatal(err)
			}
			_, err = db.Exec("CREATE TABLE t (id int PRIMARY KEY, " + columns + ")")
			if err = errors.Join(err, db.Close()); err != nil {
				t.Fatal(err)
			}
			url := "jdbc:sqlite:" + path + c.parameters
			sinks += fmt.Sprintf("Jdbc { plugin_input = %s, url = %q, generate_sink_sql = true }\n", input, url)
		}
		const format = "env { parallelism = 1 }\nsource { Ruled { plugin_output = source } }\ntransform { %s }\nsink { %s }"
		text := fmt.Sprintf(format, c.transform, sinks)
		file, err := job.Parse("job.conf", []byte(text), job.Options{})
		if err != nil {
			t.Fatal(err)
		}
		p, err := plan.Build(t.Context(), file, plugin.Job{})
		if err != nil {
			t.Fatal(err)
		}
		var causes []string
		for _, d := range p.Differences {
			causes = append(causes, d.Cause)
		}
		if got := strings.Join(causes, " "); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
