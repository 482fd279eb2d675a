package cli_test

import (
	"fmt"
	"log/slog"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	_ "seikan/engine/connector/localfile"
	"seikan/engine/jobfile/change"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/jobgen"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	_ "seikan/engine/transform/fieldrename"
	_ "seikan/engine/transform/filter"
	_ "seikan/engine/transform/sql"
)

// wizard drafts and edits jobs between the SQLite databases shop and new, and the folders of a bench.
type wizard struct{ *bench }

func (w wizard) place(name string) (jobgen.Endpoint, error) {
	if name == "files" {
		return jobgen.NamedEndpoint(name, plugin.FindSpec("source", "LocalFile"), conf.ObjectOf(), "")
	}
	return jobgen.NamedEndpoint(name, plugin.FindSpec("source", "Jdbc"), conf.ObjectOf("url", w.url(name)), "")
}

func (w wizard) url(name string) string { return "jdbc:sqlite:" + w.dir + "/" + name + ".db" }

func (w wizard) must(text string, err error) string {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
	return text
}

// draft returns a new job file, and the choices that it reads as.
func (w wizard) draft(g jobgen.Guided) (string, jobgen.Reopened) {
	w.t.Helper()
	from, _ := w.place(g.Source) // both kinds have a scheme
	to, _ := w.place(g.Target)
	text := w.must(g.Text(w.t.Context(), from, to))
	reopened, err := jobgen.Reopen(text, w.place)
	if err != nil {
		w.t.Fatalf("%v in\n%s", err, text)
	}
	return text, reopened
}

// standalone returns a job file that has the addresses of its connections.
func (w wizard) standalone(text string) string {
	return strings.NewReplacer(`connection = "shop"`, fmt.Sprintf("url = %q", w.url("shop")),
		`connection = "new"`, fmt.Sprintf("url = %q", w.url("new")), `connection = "files"`, "").Replace(text)
}

func (w wizard) runJob(text string) {
	w.t.Helper()
	w.run("run", w.file("job.conf", w.standalone(text))).check(w.t, 0, nil, nil)
}

func (w wizard) version(text string) change.Version {
	w.t.Helper()
	file, err := job.Parse("job.conf", []byte(w.standalone(text)), job.Local(nil))
	if err != nil {
		w.t.Fatal(err)
	}
	p, err := plan.Build(w.t.Context(), file, plugin.Job{Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		w.t.Fatalf("%v in\n%s", err, text)
	}
	return p.Version()
}

func TestAnEditOfOneTableLeavesTheOthersUnchanged(t *testing.T) {
	w := wizard{newBench(t)}
	w.wantSQLite(clients, "2")
	cursor := jobgen.TableChoice{Cursor: "id"}
	columns := map[string]jobgen.TableChoice{"users": cursor, "plans": cursor}
	text, reopened := w.draft(jobgen.Guided{Name: "j", Source: "shop", Target: "new", Tables: []string{"users", "plans"}, Columns: columns})
	if reopened.Custom != nil {
		t.Errorf("a new job has custom parts: %+v", reopened.Custom)
	}
	before := w.version(text)
	for _, choice := range []jobgen.TableChoice{
		{Exclude: []string{"phone"}},
		{Rename: map[string]string{"phone": "tel"}},
		{Types: map[string]string{"changed": "string"}},
		{Masks: map[string]string{"phone": "null"}},
		{Where: "id > 1"},
		{Key: []string{"email"}},
		{Target: "people"},
	} {
		choice.Cursor = "id"
		g := *reopened.Job
		g.Columns = maps.Clone(columns)
		g.Columns["users"] = choice
		for _, table := range change.Compare(before, w.version(w.must(g.Rewrite(text, w.place)))) {
			if (table.Kind == change.Unchanged) != (table.Table == "plans") {
				t.Errorf("%+v: table %s is %s", choice, table.Table, table.Kind)
			}
		}
	}
}

func TestEditedNamesAndOverlapTakeEffect(t *testing.T) {
	w := wizard{newBench(t)}
	w.wantSQLite(clients+"; CREATE TABLE orders (id INTEGER PRIMARY KEY, buyer INT REFERENCES users (id)); SELECT 2", "2")
	text, reopened := w.draft(jobgen.Guided{Name: "j", Source: "shop", Target: "new", Tables: []string{"users", "orders"}})
	g := reopened.Job
	g.TableNames = "shop_${table_name}"
	g.SchemaChanges = "apply"
	g.Columns["users"] = jobgen.TableChoice{Target: "people", Cursor: "changed", Overlap: 1}
	text = w.must(g.Rewrite(text, w.place))
	w.runJob(text)
	w.wantSQLite(`INSERT INTO users VALUES (3, 'late', NULL, 2), (4, 'too late', NULL, 0); ALTER TABLE orders ADD note TEXT; SELECT 1`, "1")
	w.runJob(text)
	w.wantSQLite("ATTACH '"+w.dir+`/new.db' AS new; SELECT (SELECT group_concat(id ORDER BY id) FROM new.people) || ' ' ||
		(SELECT "table" FROM pragma_foreign_key_list('shop_orders', 'new')) || ' ' ||
		(SELECT group_concat(name) FROM pragma_table_info('shop_orders', 'new'))`, "1,2,3 people id,buyer,note")
}

func TestAnEditKeepsAnIncrementalCopyRepeatable(t *testing.T) {
	type choices = map[string]jobgen.TableChoice
	w := wizard{newBench(t)}
	w.wantSQLite(clients+"; CREATE TABLE notes (n INT); SELECT 2", "2")
	incremental := choices{"log": {Cursor: "changed"}}
	for _, c := range []struct {
		before, after choices
		added         []string
		want          string
	}{
		{incremental, nil, nil, "table log has neither a key nor a cursor"},
		{incremental, incremental, []string{"notes"}, "table notes has neither a key nor a cursor"},
		{nil, incremental, nil, "table log has no key"},
		{incremental, incremental, []string{"plans"}, "<nil>"},
		{incremental, choices{"log": {Key: []string{"email"}}}, nil, "<nil>"},
		{nil, choices{"users": {Cursor: "id"}}, nil, "<nil>"},
	} {
		g := jobgen.Guided{Name: "j", Source: "shop", Target: "new", Tables: []string{"users", "log"}, Columns: c.before}
		text, _ := w.draft(g)
		g.Tables = append(g.Tables, c.added...)
		g.Columns = c.after
		err := jobgen.CheckRepetition(t.Context(), text, w.must(g.Rewrite(text, w.place)), w.place)
		if !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%+v: got %v", c, err)
		}
	}
}

func TestNewJobNamesFoldersAndReadsASeparator(t *testing.T) {
	w := wizard{newBench(t)}
	w.wantSQLite(clients, "2")
	text, reopened := w.draft(jobgen.Guided{Name: "j", Source: "shop", Target: "files", Within: w.dir + "/out", Tables: []string{"users", "plans"},
		TableNames: "${table_name}_daily", Columns: map[string]jobgen.TableChoice{"users": {Target: "people"}}})
	if reopened.Custom != nil || reopened.Job.Columns["users"].Target != "people" {
		t.Errorf("got %+v, %+v from\n%s", reopened.Job, reopened.Custom, text)
	}
	w.runJob(text)
	for _, folder := range []string{"people", "plans_daily"} {
		if files, err := os.ReadDir(w.dir + "/out/" + folder); len(files) == 0 {
			t.Errorf("%s has no files: %v", folder, err)
		}
	}

	file := w.file("in.csv", "id~name\n1~a,b\n2~c,d\n")
	text, reopened = w.draft(jobgen.Guided{Name: "j", Source: "files", Target: "new", Within: "t", Tables: []string{file}, Delimiter: "~"})
	if !slices.Equal(reopened.Job.Tables, []string{file}) {
		t.Errorf("got %+v from\n%s", reopened.Job, text)
	}
	reopened.Job.Columns[file] = jobgen.TableChoice{Where: "id > 1", Rename: map[string]string{"name": "label"}}
	w.runJob(w.must(reopened.Job.Rewrite(text, w.place)))
	w.wantSQLite("ATTACH '"+w.dir+`/new.db' AS new; SELECT group_concat(label) FROM new.t`, "c,d")
}
