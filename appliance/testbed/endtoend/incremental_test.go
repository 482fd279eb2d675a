//go:build processes

package endtoend

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"seikan/db/state"
	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/jobfile/change"
	"seikan/engine/jobfile/job"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/runtime/master"
	"seikan/engine/runtime/revision"
)

// editedJob is a job that reads only what is new, and whose file changes between its runs.
type editedJob struct {
	t              *testing.T
	local          *master.Local
	source, target string // SQLite files
	runs           int
	variables      map[string]string
	last           change.Version
}

func newEditedJob(t *testing.T) *editedJob {
	t.Parallel()
	rows := jdbctest.Series("a", "id INTEGER PRIMARY KEY, changed INTEGER NOT NULL UNIQUE, note TEXT", 100, "i, i, 'n'")
	return &editedJob{t: t, local: jobs(t), source: jdbctest.SQLiteFile(t, rows...), target: jdbctest.SQLiteFile(t, "VACUUM")}
}

func (j *editedJob) check(err error) {
	j.t.Helper()
	if err != nil {
		j.t.Fatal(err)
	}
}

func (j *editedJob) add(id int) {
	jdbctest.Exec(j.t, j.source, fmt.Sprintf("INSERT INTO a VALUES (%d, %[1]d, 'n')", id))
}

func (j *editedJob) fromTable(options string) string {
	return fmt.Sprintf("Jdbc { url = %q, table_path = a, incremental_column = changed\n%s }", jdbctest.URL(j.source), options)
}

func (j *editedJob) toTable(options string) string {
	return fmt.Sprintf("Jdbc { url = %q, generate_sink_sql = true\n%s }", jdbctest.URL(j.target), options)
}

// toCheckedTable is toTable for a target that enforces its foreign keys.
func (j *editedJob) toCheckedTable(options string) string {
	return fmt.Sprintf("Jdbc { url = %q, generate_sink_sql = true\n%s }", jdbctest.URL(j.target)+"?foreign_keys=on", options)
}

func (j *editedJob) plan(source, sink string) *plan.Plan {
	j.t.Helper()
	text := fmt.Sprintf("env { parallelism = 2, job.retry.times = 0 }\nsource { %s }\nsink { %s }", source, sink)
	file, err := job.Parse("job.conf", []byte(text), job.Local(j.variables))
	j.check(err)
	p, err := plan.Build(j.t.Context(), file, plugin.Job{ID: strconv.Itoa(j.runs), Log: j.local.Log})
	j.check(err)
	return p
}

// run returns the error of a run, or the codes of its differences. With prune, it requests the deletion of rows.
func (j *editedJob) run(source, sink string, s state.Submit, prune bool) string {
	j.t.Helper()
	ctx, restore := j.t.Context(), s.RestoredFrom != ""
	record := j.local.Jobs.Restart
	if !restore {
		j.runs++
		record = j.local.Jobs.CreateJob
	}
	p := j.plan(source, sink)
	s.ID = strconv.Itoa(j.runs)
	s.Name = "edited"
	s.Mode = "BATCH"
	if prune {
		approval, err := json.Marshal(change.Approval{Delete: change.Compare(j.last, p.Version()).Deletions()})
		j.check(err)
		s.Approval = string(approval)
	}
	j.last = p.Version()
	row, err := record(ctx, s, state.RandomID())
	j.check(err)
	run, err := j.local.Start(ctx, p, row, restore)
	j.check(err)
	out, err := run.Wait(ctx)
	j.check(err)
	if out.Err != nil {
		return out.Err.Error()
	}
	report, err := j.local.Jobs.Report(ctx, s.ID)
	j.check(err)
	var codes []string
	for _, d := range report.Differences {
		codes = append(codes, string(d.Code))
	}
	return strings.Join(codes, " ")
}

// expect runs the job, and checks its outcome and "ROWS|DISTINCT IDS" of a table.
func (j *editedJob) expect(source, sink, outcome, table, counts string) {
	j.t.Helper()
	if got := j.run(source, sink, state.Submit{}, false); got != outcome {
		j.t.Fatalf("run %d: got %q, want %q", j.runs, got, outcome)
	}
	j.has(table, counts)
}

func (j *editedJob) has(table, counts string) {
	j.t.Helper()
	if got := jdbctest.Rows(j.t, j.target, "SELECT count(*), count(DISTINCT id) FROM "+table); got[0] != counts {
		j.t.Fatalf("run %d: table %s has %s, want %s", j.runs, table, got[0], counts)
	}
}

func TestP13CursorFollowsTheTarget(t *testing.T) {
	j := newEditedJob(t)
	jdbctest.Exec(t, j.target, "CREATE TABLE log (id INTEGER, changed INTEGER, note TEXT)")
	all, log := j.fromTable(""), j.toTable(`query = "INSERT INTO log VALUES (?, ?, ?)", generate_sink_sql = false`)
	j.expect(all, log, "", "log", "100|100")
	j.add(101)
	j.expect(all, j.toTable("table = raw"), "", "raw", "101|101")
	j.add(102)
	j.run(all, j.toTable("table = backfill"), state.Submit{NoCursors: true}, false)
	j.has("backfill", "102|102")
	j.expect(all, log, "", "log", "102|102")
	j.add(103)
	j.expect(j.fromTable(`where_condition = "where id > 5"`), log, "out_of_sync", "log", "103|103")
	j.expect(all, log, "out_of_sync", "log", "103|103")
}

func TestP13AnEditedJobWithoutACursor(t *testing.T) {
	j := newEditedJob(t)
	sink := j.toCheckedTable("table = a, primary_keys = [id]")
	saved := func(source string, deletes bool) string {
		before, err := j.last.Encode()
		j.check(err)
		approval := change.Approval{Before: before}
		if deletes {
			approval.Delete = change.Compare(j.last, j.plan(source, sink).Version()).Deletions()
		}
		text, err := json.Marshal(approval)
		j.check(err)
		return j.run(source, sink, state.Submit{Approval: string(text)}, false)
	}
	filtered := func(after int) string {
		return fmt.Sprintf(`Jdbc { url = %q, table_path = a, where_condition = "where id > %d" }`, jdbctest.URL(j.source), after)
	}
	withoutNote := fmt.Sprintf("Jdbc { url = %q, table_path = a }", jdbctest.URL(j.source)) +
		" }\ntransform { Filter { exclude_fields = [note] }" // plan closes the block
	j.expect(withoutNote, sink, "", "a", "100|100")
	if got := saved(filtered(5), false); got != "rows_extra" { // the target gets the column note
		t.Fatalf("got %q, want rows_extra", got)
	}
	if got := saved(filtered(10), true); got != "" {
		t.Fatalf("got %q after the deletion", got)
	}
	j.has("a", "90|90")

	jdbctest.Exec(t, j.target, referenceRow15...)
	saved(filtered(20), true)
	j.has("a", "81|81")
	report, err := j.local.Jobs.Report(t.Context(), strconv.Itoa(j.runs))
	j.check(err)
	if left := revision.ReportedLeftovers(report.Differences); len(left) != 1 {
		t.Errorf("the next run learns of %v from %v, want the referenced row", left, report.Differences)
	}
}

// referenceRow15 keeps a row of the target from being deleted.
var referenceRow15 = []string{"CREATE TABLE child (id INTEGER REFERENCES a)", "INSERT INTO child VALUES (15)"}

func TestP13EveryRunReportsRowsThatAForeignKeyHasKept(t *testing.T) {
	j := newEditedJob(t)
	sink := j.toCheckedTable("table = a")
	filtered := j.fromTable(`where_condition = "where id > 20"`)
	j.expect(j.fromTable(""), sink, "", "a", "100|100")
	jdbctest.Exec(t, j.target, referenceRow15...)
	if got := j.run(filtered, sink, state.Submit{}, true); !strings.Contains(got, "rows_extra") {
		t.Fatalf("the deletion: got %q, want rows_extra", got)
	}
	j.expect(filtered, sink, "rows_extra", "a", "81|81")
	jdbctest.Exec(t, j.target, "DELETE FROM child", "DELETE FROM a")
	j.expect(filtered, sink, "", "a", "80|80")
}

func TestP13RowsOutsideANewFilter(t *testing.T) {
	j := newEditedJob(t)
	sink := j.toTable("table = a")
	above := func(id int) string {
		return j.fromTable(fmt.Sprintf("where_condition = \"where id > %d\", split.size = 10", id))
	}
	j.expect(j.fromTable(""), sink, "", "a", "100|100")
	j.expect(above(10), sink, "rows_extra", "a", "100|100")
	j.expect(above(10), sink, "rows_extra", "a", "100|100")
	jdbctest.Exec(t, j.target, "DELETE FROM a")
	j.expect(above(10), sink, "", "a", "90|90")

	jdbctest.Exec(t, j.target, "CREATE TRIGGER stop BEFORE UPDATE ON a WHEN new.id = 70 BEGIN SELECT RAISE(ABORT, 'stop'); END")
	if got := j.run(above(20), sink, state.Submit{}, true); !strings.Contains(got, "stop") {
		t.Fatalf("the copy does not fail: %q", got)
	}
	j.has("a", "90|90")
	jdbctest.Exec(t, j.target, "DROP TRIGGER stop")
	if got := j.run(above(20), sink, state.Submit{RestoredFrom: "latest"}, false); got != "" {
		t.Fatalf("the restored copy: %q", got)
	}
	j.has("a", "80|80")
	j.add(101)
	j.expect(above(20), sink, "", "a", "81|81")
	jdbctest.WantRows(t, jdbctest.Rows(t, j.target, "SELECT name FROM sqlite_master WHERE name LIKE '%seikan_keys%'"))
}

func TestP13AddedColumnReachesTheTarget(t *testing.T) {
	j := newEditedJob(t)
	selecting := func(columns string) string { return j.fromTable(`query = "SELECT ` + columns + ` FROM a"`) }
	const options = "table = a, primary_keys = [id]"
	j.expect(selecting("id, changed"), j.toTable(options), "", "a", "100|100")
	if got := j.run(selecting("*"), j.toTable(options), state.Submit{}, false); !strings.Contains(got, "evolve_schema") {
		t.Fatalf("no remedy for the missing column: %q", got)
	}
	j.run(selecting("*"), j.toTable(options+", evolve_schema = true"), state.Submit{}, false)
	j.has("a WHERE note = 'n'", "100|100")
}

func TestP13DeliveredFilesFollowTheTarget(t *testing.T) {
	j := newEditedJob(t)
	in, out := t.TempDir(), t.TempDir()
	source := fmt.Sprintf("LocalFile { path = %q, file_format_type = csv, discovery_mode = new\n"+
		"schema { fields { id = int } } }", in)
	for n, c := range []struct{ written, day, folder, want string }{
		{"${day}", "mon", "mon", "0"},
		{"${day}", "tue", "tue", "1"},
		{"all", "wed", "all", "0 1 2"},
		{"${day}", "thu", "thu", "2 3"},
	} {
		j.check(os.WriteFile(filepath.Join(in, strconv.Itoa(n)), fmt.Appendln(nil, n), 0o600))
		j.variables = map[string]string{"day": c.day}
		sink := fmt.Sprintf(`LocalFile { path = "%s/%s", tmp_path = "%[1]s/tmp", file_format_type = csv }`, out, c.written)
		if got := j.run(source, sink, state.Submit{}, false); got != "" {
			t.Fatalf("%s: %q", c.day, got)
		}
		files, err := filepath.Glob(filepath.Join(out, c.folder, "*"))
		j.check(err)
		var rows []string
		for _, f := range files {
			text, err := os.ReadFile(f)
			j.check(err)
			rows = append(rows, strings.Fields(string(text))...)
		}
		slices.Sort(rows)
		if got := strings.Join(rows, " "); got != c.want {
			t.Errorf("%s has %q, want %q", c.folder, got, c.want)
		}
	}
}
