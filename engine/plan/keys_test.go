package plan_test

import (
	"database/sql"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"seikan/engine/foundation/report"
	"seikan/engine/foundation/report/reporttest"
	"seikan/engine/jobfile/job"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	_ "seikan/engine/transform/filter"
	_ "seikan/engine/transform/replace"
	_ "seikan/engine/transform/tablemerge"
)

// sqliteURL returns the URL of a new database after some statements.
func sqliteURL(t *testing.T, statements ...string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "keys.db")
	db, err := sql.Open("sqlite", path)
	if err != nil {
		t.Fatal(err)
	}
	_, err = db.Exec("PRAGMA synchronous = OFF; " + strings.Join(statements, "; "))
	if err = errors.Join(err, db.Close()); err != nil {
		t.Fatal(err)
	}
	return "jdbc:sqlite:" + path
}

// planCopy plans a job that writes to the table out of a SQLite database.
func planCopy(t *testing.T, common plugin.Job, source, transform, target, sinkOptions string) *plan.Plan {
	t.Helper()
	const layout = "env { mirror = %v }\nsource { %s }\ntransform { %s }\n" +
		"sink { Jdbc { url = %q, generate_sink_sql = true, table = out, %s } }"
	text := fmt.Sprintf(layout, common.Mirror, source, transform, target, sinkOptions)
	file, err := job.Parse("job.conf", []byte(text), job.Options{})
	if err != nil {
		t.Fatal(err)
	}
	p, err := plan.Build(t.Context(), file, common)
	if err != nil {
		t.Fatalf("%s\n%v", text, err)
	}
	return p
}

// usedKey returns the columns by which the first sink of a plan finds rows.
func usedKey(p *plan.Plan) string {
	table := p.Pipelines[0].Sinks[0].Tables[0]
	var names []string
	for _, column := range table.Sink.(plugin.KeyedSink).Key() {
		names = append(names, table.Schema.Columns[column].Name)
	}
	return strings.Join(names, " ")
}

func TestTheKeyOfASinkAndItsOrigin(t *testing.T) {
	from := sqliteURL(t,
		"CREATE TABLE t (id int NOT NULL PRIMARY KEY, v text)",
		"CREATE TABLE t2 (id int NOT NULL PRIMARY KEY, v text)",
		"CREATE TABLE indexed (id int NOT NULL UNIQUE, v text)",
		"CREATE TABLE plain (id int, v text)")
	const (
		table   = "table_path = t"
		query   = `table_path = t, query = "select id, v from t"`
		both    = "table_list = [{table_path = t}, {table_path = t2}]"
		renamed = `Sql { query = "select id as k, v from t" }`
		asks    = `primary_keys = ["${primary_key}"]`
	)
	for _, c := range []struct {
		source, transform, sink, existing string
		job                               plugin.Job
		key                               string
		origin                            plugin.KeyOrigin
	}{
		{source: table, key: "id", origin: plugin.DeclaredKey},
		{source: "table_path = plain"},
		{source: "table_path = indexed", key: "id", origin: plugin.DeclaredKey},
		{source: table, sink: "primary_keys = [v]", key: "v", origin: plugin.NamedKey},
		{source: table, sink: "primary_keys = [v, id]", key: "v id", origin: plugin.DeclaredKey},
		{source: both, key: "id", origin: plugin.MergedKey},
		{source: both, transform: "TableMerge { table = m }", key: "id", origin: plugin.MergedKey},
		{source: table, transform: `Sql { query = "select id / 2 as id, v from t" }`, key: "id", origin: plugin.ComputedKey},
		{source: table, transform: `Sql { query = "select id, v from t where v > 'a'" }`, key: "id", origin: plugin.DeclaredKey},
		{source: table, transform: "Replace { replace_field = v, pattern = a, replacement = b }", key: "id", origin: plugin.DeclaredKey},
		{source: table, transform: "Filter { include_fields = [v] }"},
		{source: table, transform: renamed},
		{source: table, transform: renamed, sink: asks, key: "k", origin: plugin.DeclaredKey},
		{source: table, transform: `Sql { query = "select id as k, e from t lateral view explode(split(v, ',')) as e" }`, sink: asks},
		{source: query, key: "id", origin: plugin.DeclaredKey},
		{source: query, transform: "FieldRename { convert_case = UPPER }", key: "ID", origin: plugin.DeclaredKey},
		{source: query, existing: "id int PRIMARY KEY, v text", key: "id", origin: plugin.DeclaredKey},
		{source: query, existing: "id int, v text"},
		{source: query, existing: "id int, v text", sink: "schema_save_mode = RECREATE_SCHEMA", key: "id", origin: plugin.DeclaredKey},
		{source: query, sink: "enable_upsert = false"},
		{source: query, job: plugin.Job{OldDefaults: true}},
		{source: query, job: plugin.Job{OldestRelease: "0.2.0"}},
		{source: `query = "select id, v from t"`},
		{source: `table_path = t, query = "select a.id, b.v from t a, t b"`},
		{source: `table_list = [{table_path = t, query = "select * from t"}, {table_path = t2, query = "select * from t2"}]`},
	} {
		create := "CREATE TABLE other (id int)"
		if c.existing != "" {
			create = "CREATE TABLE out (" + c.existing + ")"
		}
		source := fmt.Sprintf("Jdbc { url = %q, %s }", from, c.source)
		p := planCopy(t, c.job, source, c.transform, sqliteURL(t, create), c.sink)
		origin := p.Pipelines[0].Sinks[0].Tables[0].KeyOrigin
		if key := usedKey(p); key != c.key || origin != c.origin || len(p.Differences) > 0 {
			t.Errorf("%s | %s | %s | %s: key %q of origin %d, want %q of %d; differences: %v",
				c.source, c.transform, c.sink, c.existing, key, origin, c.key, c.origin, p.Differences)
		}
	}
}

func TestABatchJobWithAUniqueIndexIsPlannedWithoutItsTarget(t *testing.T) {
	source := fmt.Sprintf("Jdbc { url = %q, table_path = t }", sqliteURL(t, "CREATE TABLE t (id int NOT NULL UNIQUE)"))
	server, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	go func() { // a database that is restarting
		for conn, err := server.Accept(); err == nil; conn, err = server.Accept() {
			conn.Close()
		}
	}()
	target := "jdbc:postgresql://" + server.Addr().String() + "/db"
	if key := usedKey(planCopy(t, plugin.Job{ID: "1"}, source, "", target, "user = u, is_exactly_once = false")); key != "id" {
		t.Errorf("the sink uses the key %q", key)
	}
}

func TestChangesSayWhenTheTargetLacksTheirKey(t *testing.T) {
	const renamed = `Sql { query = "select id as k, state from t" }`
	p := planCopy(t, plugin.Job{}, "Logged {}", renamed, sqliteURL(t, "CREATE TABLE out (k int, state text)"), "")
	if key := usedKey(p); key != "" {
		t.Errorf("the sink uses the key %s", key)
	}
	reporttest.Remedy(t, report.KeyNotUsed, p.Differences, func(report.Difference) []report.Difference {
		p := planCopy(t, plugin.Job{}, "Logged {}", renamed, sqliteURL(t, "CREATE TABLE other (id int)"), "primary_keys = [k]")
		if !p.Pipelines[0].Sinks[0].Overwrites {
			t.Error("the sink does not replace rows")
		}
		return p.Differences
	})
}

func TestAMirrorIsTheRemedyForDeletesThatAFilterDrops(t *testing.T) {
	build := func(mirror bool) (deletesByKey bool, differences []report.Difference) {
		target := sqliteURL(t, "CREATE TABLE other (id int)")
		p := planCopy(t, plugin.Job{Mirror: mirror}, "Logged {}", `Sql { query = "select * from t where state = 'open'" }`, target, "")
		return p.Pipelines[0].Transforms[0].Tables[0].DeletesByKey, p.Differences
	}
	deletes, before := build(false)
	advisesOther := func(d report.Difference) bool { return !strings.Contains(d.Remedy, "mirror = true") }
	if deletes || slices.ContainsFunc(before, advisesOther) {
		t.Errorf("without mirror, the filter deletes: %v; differences: %v", deletes, before)
	}
	reporttest.Remedy(t, report.ChangesMissed, before, func(report.Difference) []report.Difference {
		deletes, after := build(true)
		if !deletes {
			t.Error("the filter of a mirror does not delete")
		}
		return after
	})
}
