package plan_test

import (
	"fmt"
	"testing"

	"seikan/engine/jobfile/job"
	"seikan/engine/plan"
	"seikan/engine/plugin"
)

func TestProgressIsSavedOnlyWhereTheOutputStaysAsItIs(t *testing.T) {
	from := sqliteURL(t, "CREATE TABLE t (id int NOT NULL PRIMARY KEY)")
	files := fmt.Sprintf("LocalFile { path = %q, file_format_type = json", t.TempDir())
	table := fmt.Sprintf("Jdbc { url = %q, generate_sink_sql = true, table = out", sqliteURL(t, "CREATE TABLE out (id int)"))
	for _, c := range []struct {
		env, sink, oldest string
		want              bool
	}{
		{sink: files, want: true},
		{sink: files + ", data_save_mode = DROP_DATA", want: true},
		{sink: table + ", data_save_mode = DROP_DATA", want: true},
		{sink: files, oldest: "0.4.0"},
		{sink: files, env: "checkpoint.interval = 1000"},
		{sink: files, env: "read_limit.rows = 5"},
		{sink: files + ", single_file_mode = true"},
		{sink: files + ", file_name = orders"},
		{sink: files + ", custom_filename = true, is_enable_transaction = false, file_name_expression = orders"},
		{sink: table + ", single_transaction = true"},
		{sink: table + ", data_save_mode = DROP_DATA, is_exactly_once = false"},
		{sink: "Console {"},
	} {
		text := fmt.Sprintf("env { %s }\nsource { Jdbc { url = %q, table_path = t } }\nsink { %s } }", c.env, from, c.sink)
		file, err := job.Parse("job.conf", []byte(text), job.Options{})
		if err != nil {
			t.Fatal(err)
		}
		p, err := plan.Build(t.Context(), file, plugin.Job{OldestRelease: c.oldest})
		if err != nil {
			t.Fatalf("%s\n%v", text, err)
		}
		if got := p.SavesProgress(t.Context(), p.Pipelines[0]); got != c.want {
			t.Errorf("%+v: %v", c, got)
		}
	}
}
