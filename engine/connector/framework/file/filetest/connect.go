package filetest

import (
	"slices"
	"strings"
	"testing"

	"seikan/engine/connector/framework/file"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
	"seikan/engine/record/infer"
)

// connections tests the connection of sources and sinks.
func connections(t *testing.T, c Case) {
	dir := c.dir(t)
	c.put(t, dir, map[string]string{"orders/a.csv": "1", "orders/b.json": "1", "orders/2024/c.csv": "1", "orders/.hidden": "1"})
	for _, try := range []struct{ kind, path, search, tables, problem string }{
		{"source", "/orders", "", "/orders/2024 /orders/a.csv /orders/b.json", ""},
		{"source", "/orders/", "CSV", "/orders/a.csv", ""},
		{"source", "/orders/a.csv", "", "/orders/a.csv", ""},
		{"source", "/none", "", "", "/none does not exist"},
		{"sink", "/orders", "", "/orders/2024", ""},
		{"sink", "/new/${table_name}", "", "", ""},
		{"sink", "/orders/a.csv", "", "", "is a file"},
	} {
		got, err := c.connect(t, try.kind, "path = \""+dir+try.path+"\"", try.search)
		if try.problem != "" {
			if err == nil || !strings.Contains(err.Error(), try.problem) {
				t.Errorf("%s %s: %v", try.kind, try.path, err)
			}
			continue
		}
		slices.Sort(got.Tables)
		if tables := strings.ReplaceAll(strings.Join(got.Tables, " "), dir, ""); err != nil || tables != try.tables || got.Option != "path" {
			t.Errorf("%s %s: %q %+v, %v", try.kind, try.path, tables, got, err)
		}
	}
	if got := c.files(t, dir); len(got) != 4 {
		t.Errorf("the test left something behind: %q", got)
	}
}

// Connect tests the connection of a source or sink with the options in block.
func Connect(t *testing.T, c file.Connector, kind, block string) (plugin.Connection, error) {
	t.Helper()
	return Case{Connector: c}.connect(t, kind, block, "")
}

func (c Case) connect(t *testing.T, kind, block, search string) (plugin.Connection, error) {
	t.Helper()
	spec := file.SourceFactory(c.Connector).Spec
	test := file.SourceFactory(c.Connector).Connect
	if kind == "sink" {
		spec = file.SinkFactory(c.Connector).Spec
		test = file.SinkFactory(c.Connector).Connect
	}
	return test(t.Context(), plugin.Job{}, c.parse(t, spec.ForConnection(), "", block), search)
}

// look tests that options are found by looking at files.
func look(t *testing.T, c Case) {
	dir := c.dir(t)
	c.put(t, dir, map[string]string{"a.csv": "id;day\n1;2024-05-01\n2;2024-05-02\n", "b.csv": "id;day\n3;2024-05-03\n"})
	v, err := conf.Parse("job.conf", []byte(c.Options+"\npath = \""+dir+"\""), conf.Options{})
	if err != nil {
		t.Fatal(err)
	}
	s, err := file.SourceFactory(c.Connector).Inspect(t.Context(), plugin.Job{}, v, 1<<20)
	if err != nil {
		t.Fatal(err)
	}
	d, err := s.Values.Declare(infer.Target{})
	if err != nil || s.Format != "csv" || s.Files != 2 || len(d.Columns) != 2 || d.Columns[1].Name != "day" || d.Columns[1].Type.String() != "DATE" {
		t.Errorf("%+v", s)
	}
}
