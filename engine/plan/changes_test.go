package plan_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/jobfile/option"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
	_ "seikan/engine/transform/fieldmapper"
	_ "seikan/engine/transform/filterrowkind"
	_ "seikan/engine/transform/metadata"
	_ "seikan/engine/transform/rowkindextractor"
	_ "seikan/engine/transform/script"
)

// logged is a plugin.ChangeSource with the table t (id, state).
type logged struct {
	odd
	full    bool
	omitted []string
}

var _ plugin.ChangeSource = (*logged)(nil)

func (*logged) ExcludedColumns(string) []record.Column { return nil }
func (*logged) RetainedLog() plugin.RetainedLog        { return plugin.RetainedLog{} }

func (s *logged) OmitUnchanged(tables []string) { s.omitted = tables }

func (s *logged) OldRows(context.Context) (map[string]plugin.OldRows, error) {
	if s.full {
		return nil, nil
	}
	return map[string]plugin.OldRows{"t": {Columns: []string{"id"}}}, nil
}

func init() {
	plugin.RegisterSource(&plugin.SourceFactory{
		Spec: &option.Spec{Name: "Logged", Options: []option.Option{{Key: "full", Type: option.Bool}}},
		New: func(_ context.Context, _ plugin.Job, o *option.Values) (plugin.Source, error) {
			schema := &record.Schema{Path: record.TablePath{Table: "t"}, PrimaryKey: &record.PrimaryKey{Columns: []string{"id"}},
				Columns: []record.Column{{Name: "id", Type: record.Of(record.Int)}, {Name: "state", Type: record.Of(record.String)}}}
			return &logged{odd: odd{tables: []*record.Schema{schema}}, full: o.Bool("full")}, nil
		},
	})
}

func TestChangesThatWouldNotArrive(t *testing.T) {
	const open = `Sql { query = "select * from t where state = 'open'" }`
	for _, c := range []struct {
		mirror, full   bool
		transform, key string
		want           string
	}{
		{want: "omits"},
		{key: "id", want: "omits"},
		{key: "state", want: "warning CFG-073"},
		{key: "state", mirror: true, want: "error CFG-073"},
		{key: "state", mirror: true, full: true},
		{transform: open, want: "warning CFG-073, warning CFG-074"},
		{transform: open, full: true, want: "warning CFG-074"},
		{transform: open, mirror: true},
		{transform: open, key: "id, state", mirror: true, want: "error CFG-073, error CFG-073"},
		{transform: `Sql { query = "select id / 2 as id from t where state = 'open'" }`, mirror: true, want: "error CFG-073"},
		{transform: open, mirror: true, full: true},
		{transform: `Script { filter = "state != nil" }`, mirror: true},
		{transform: `Sql { query = "select state, id * 2 as k from t where id > 1" }`, key: "k", mirror: true},
		{transform: `Sql { query = "select id, upper(state) as k from t where id > 1" }`, key: "k", mirror: true, want: "error CFG-073"},
		{transform: `Sql { query = "select id, e from t lateral view explode(split(state, ',')) as e" }`, key: "id, e", full: true, want: "warning CFG-074"},
		{transform: `FieldMapper { field_mapper { state = s, id = k } }`, key: "k", mirror: true},
		{transform: `Metadata { metadata_fields { Table = shard } }`, key: "id, shard", mirror: true},
		{transform: `FilterRowKind { exclude_kinds = [UPDATE_BEFORE] }`, key: "state", mirror: true, full: true, want: "error CFG-073"},
		{transform: `RowKindExtractor { }`, key: "state", mirror: true},
	} {
		if c.key != "" {
			c.key = "primary_keys = [" + c.key + "]"
		}
		text := fmt.Sprintf("env { mirror = %v }\nsource { Logged { full = %v } }\ntransform { %s }\nsink { Jdbc { url = \"jdbc:sqlite:%s/out.db\", generate_sink_sql = true, %s } }",
			c.mirror, c.full, c.transform, t.TempDir(), c.key)
		file, err := job.Parse("job.conf", []byte(text), job.Options{})
		if err != nil {
			t.Fatal(err)
		}
		var problems conf.Diagnostics
		var got []string
		if p, err := plan.Build(t.Context(), file, plugin.Job{}); !errors.As(err, &problems) {
			problems = p.Warnings
			if p.Pipelines[0].Source.Source.(*logged).omitted != nil {
				got = append(got, "omits")
			}
		}
		for _, p := range problems {
			severity := "error "
			if p.Warning {
				severity = "warning "
			}
			got = append(got, severity+p.Code)
		}
		slices.Sort(got)
		if strings.Join(got, ", ") != c.want {
			t.Errorf("%s\n%v: %v", text, got, problems)
		}
	}
}
