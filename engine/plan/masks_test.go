package plan_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/change"
	"seikan/engine/jobfile/job"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	_ "seikan/engine/transform/fieldencrypt"
	_ "seikan/engine/transform/mask"
)

// planMasked plans a job for the tables people and orders, which the source returns as "in".
func planMasked(t *testing.T, url, transforms, sinks string, variables map[string]string) (*plan.Plan, error) {
	t.Helper()
	text := fmt.Sprintf(`env { }
		source { Jdbc { plugin_output = in, url = %q
			table_list = [{ table_path = people }, { table_path = orders }] } }
		transform { %s }
		sink { %s }`, url, transforms, sinks)
	file, err := job.Parse("job.conf", []byte(text), job.Options{Variables: variables})
	if err != nil {
		t.Fatal(err)
	}
	return plan.Build(t.Context(), file, plugin.Job{Log: slog.New(slog.DiscardHandler)})
}

func peopleAndOrders(t *testing.T) string {
	return sqliteURL(t, "CREATE TABLE people (id INTEGER PRIMARY KEY, email TEXT, phone TEXT)",
		"CREATE TABLE orders (id INTEGER PRIMARY KEY, email TEXT)")
}

func maskWith(options string) string {
	return `Mask { plugin_input = in, plugin_output = out, ` + options + ` }`
}

const (
	ofPeople    = `table_match_regex = ".*people", `
	behindMasks = `Console { plugin_input = out }`
)

func TestMasksThatMissAreErrors(t *testing.T) {
	t.Parallel()
	url := peopleAndOrders(t)
	const entry = `{ table_path = people, columns { email = hash } }`
	byEmail := fmt.Sprintf(`Jdbc { plugin_input = out, url = %q, generate_sink_sql = true, table = "${table_name}"
		primary_keys = [email] }`, sqliteURL(t))
	for _, c := range []struct{ transforms, sinks, want string }{
		{maskWith(`columns { phone = hash }`), behindMasks, "[phone] in table orders"},
		{maskWith(`table_match_regex = poeple, columns { email = hash }`), behindMasks, "matches no table"},
		{maskWith(`table_transform = [{ table_path = poeple, columns { email = hash } }]`), behindMasks, `no table "poeple"`},
		{maskWith(`table_transform = [` + entry + `, ` + entry + `]`), behindMasks, "listed twice"},
		{maskWith(`columns { email = "keep_last:2" }`), byEmail, "gives different rows the same value"},
	} {
		if _, err := planMasked(t, url, c.transforms, c.sinks, nil); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", c.transforms, err, c.want)
		}
	}
}

func TestFieldEncryptMayMatchNoTable(t *testing.T) {
	t.Parallel()
	const transform = `FieldEncrypt { plugin_input = in, plugin_output = out, table_match_regex = later
		fields = [email], key = "AAAAAAAAAAAAAAAAAAAAAA==" }`
	p, err := planMasked(t, peopleAndOrders(t), transform, behindMasks, nil)
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(fmt.Sprint(p.Warnings), "matches no table") {
		t.Errorf("the warnings are %v", p.Warnings)
	}
}

func TestOnlyPluginsBeforeAMaskAreExposed(t *testing.T) {
	t.Parallel()
	const sinks = behindMasks + "\nConsole { plugin_input = in }"
	p, err := planMasked(t, peopleAndOrders(t), maskWith(ofPeople+`columns { email = hash }`), sinks, nil)
	if err != nil {
		t.Fatal(err)
	}
	const warning = "Sink[1]-Console-MultiTableSink gets unmasked values in email"
	if len(p.Warnings) != 1 || !strings.HasPrefix(p.Warnings[0].Message, warning) {
		t.Errorf("the warnings are %v", p.Warnings)
	}
	pipeline := p.Pipelines[0]
	people, orders := pipeline.Source.Tables[0].Table(), pipeline.Source.Tables[1].Table()
	if !pipeline.Masked(people) || pipeline.Masked(orders) {
		t.Error("only people has masks")
	}
	cells := plugin.Cells{{Column: "id", Text: "1"}, {Column: "email", Text: "a@b"}, {Column: "added", Text: "c"}}
	for _, c := range []struct {
		vertex int
		table  string
		cells  plugin.Cells
		want   string
	}{
		{0, people, cells, "id = 1, email = [withheld], added = [withheld]"},
		{0, people, nil, "[withheld]"},
		{0, orders, cells, "raw"},
		{0, orders, nil, "[withheld]"},
		{pipeline.SinkVertex(0), people, nil, "raw"},
		{pipeline.SinkVertex(1), people, nil, "[withheld]"},
		{pipeline.SinkVertex(1), orders, nil, "raw"},
	} {
		given := plugin.DirtyRow{Table: c.table, Raw: []byte("raw"), Values: []byte("a@b"), Cells: c.cells,
			Err: errors.New("bad a@b")}
		row := pipeline.Exposure(c.vertex).Row(given)
		unchanged := c.want == "raw"
		quotes := strings.Contains(row.Err.Error(), "a@b")
		if string(row.Raw) != c.want || quotes != unchanged || (row.Values != nil) != unchanged {
			t.Errorf("vertex %d, table %s: got %s and %v, want %s", c.vertex, c.table, row.Raw, row.Err, c.want)
		}
	}
	misleading := advice.Errorf("column %q: %s", advice.Column("id"), advice.Value("column email: a@b"))
	row := pipeline.Exposure(0).Row(plugin.DirtyRow{Table: people, Err: misleading})
	if got := advice.Of(row.Err).Error(); !strings.Contains(got, "column id: the row is invalid") || strings.Contains(got, "a@b") {
		t.Errorf("a value that names a column: %s", got)
	}
}

func TestAnotherHashKeyChangesTheMasks(t *testing.T) {
	t.Parallel()
	url := peopleAndOrders(t)
	version := func(key string) change.Version {
		transform := maskWith(`hash_key = "${key}", table_transform = [{ table_path = people, columns { email = hash } }]`)
		p, err := planMasked(t, url, transform, behindMasks, map[string]string{"key": strings.Repeat(key, 32)})
		if err != nil {
			t.Fatal(err)
		}
		return p.Version()
	}
	if changed := changedTables(change.Compare(version("a"), version("a"))); changed != nil {
		t.Errorf("the same key changes %v", changed)
	}
	changed := changedTables(change.Compare(version("a"), version("b")))
	if len(changed) != 1 || !strings.Contains(changed[0], "[masks]") {
		t.Errorf("another key changes %v", changed)
	}
}

func TestStateIsSealedWithMasksOnceAllNodesCanOpenIt(t *testing.T) {
	t.Parallel()
	url := peopleAndOrders(t)
	const mask = "Mask { columns { email = null } }"
	for _, c := range []struct {
		transform, oldest string
		seals             bool
	}{{mask, "", true}, {mask, "0.4.0", true}, {mask, "0.3.0", false}, {"", "", false}} {
		const text = "env { }, source { Jdbc { url = %q, table_path = people } }, transform { %s }, sink { Console { } }"
		file, err := job.Parse("job.conf", fmt.Appendf(nil, text, url, c.transform), job.Options{})
		if err != nil {
			t.Fatal(err)
		}
		key := func(context.Context) ([]byte, error) { return []byte("key"), nil }
		p, err := plan.Build(t.Context(), file, plugin.Job{
			Services:      plugin.Services{HashKey: key},
			Log:           slog.New(slog.DiscardHandler),
			OldestRelease: c.oldest,
		})
		if err != nil || p.Sealer.Active() != c.seals {
			t.Errorf("%+v: %v", c, err)
		}
	}
}
