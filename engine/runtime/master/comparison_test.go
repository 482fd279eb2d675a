package master

import (
	"database/sql"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"seikan/db/local"
	"seikan/db/state"
	_ "seikan/engine/connector/jdbc"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/report/reporttest"
	"seikan/engine/jobfile/job"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	blobs "seikan/storage/local"
)

// copying runs jobs from one SQLite database to another. The source has the tables a and b, whose IDs overlap in 2 and 3.
type copying struct {
	t        *testing.T
	local    *Local
	from, to string
	env      string
	jobs     int
	during   func(state.Job) // is called while a job runs; may be nil
}

func newCopying(t *testing.T, target ...string) *copying {
	t.Helper()
	store, err := local.Open(filepath.Join(t.TempDir(), "local.db"), local.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = store.Close() }) // the directory is removed anyway
	kept, err := blobs.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	return &copying{
		t:     t,
		local: &Local{Jobs: state.New(store, time.Now, state.RandomID), Blobs: kept, Log: slog.New(slog.DiscardHandler), Retained: 3},
		from: database(t,
			"CREATE TABLE a (id INTEGER PRIMARY KEY, city TEXT)", "INSERT INTO a VALUES (1, 'Nara'), (2, 'Nara'), (3, 'Kobe')",
			"CREATE TABLE b (id INTEGER PRIMARY KEY, city TEXT)", "INSERT INTO b VALUES (2, 'Ise'), (3, 'Uji'), (4, 'Otsu')"),
		to: database(t, target...),
	}
}

const (
	tableA     = "table_path = a"
	bothTables = "table_list = [{ table_path = a }, { table_path = b }]"
	createT    = "CREATE TABLE t (id INTEGER PRIMARY KEY, city TEXT)"
)

// run runs a new job with one pipeline for each source.
func (c *copying) run(want state.Status, sink string, sources ...string) report.Report {
	c.t.Helper()
	c.jobs++
	row, err := c.local.Jobs.CreateJob(c.t.Context(), c.submit(), fmt.Sprint("create ", c.jobs))
	if err != nil {
		c.t.Fatal(err)
	}
	return c.start(row, want, sink, sources)
}

func (c *copying) submit() state.Submit {
	return state.Submit{ID: fmt.Sprint(c.jobs), Name: "copy", Mode: "BATCH"}
}

// restore continues the last job.
func (c *copying) restore(sink string, sources ...string) report.Report {
	c.t.Helper()
	submit := c.submit()
	submit.RestoredFrom = "latest"
	row, err := c.local.Jobs.Restart(c.t.Context(), submit, "restore")
	if err != nil {
		c.t.Fatal(err)
	}
	return c.start(row, state.Finished, sink, sources)
}

func (c *copying) start(row state.Job, want state.Status, sink string, sources []string) report.Report {
	t, ctx := c.t, c.t.Context()
	t.Helper()
	text := "env { job.retry.times = 0\n" + c.env + " }\nsource {\n"
	var outputs []string
	for i, source := range sources {
		outputs = append(outputs, fmt.Sprint("s", i))
		text += fmt.Sprintf("Jdbc { url = %q, plugin_output = s%d, %s }\n", "jdbc:sqlite:"+c.from, i, source)
	}
	text += fmt.Sprintf("}\nsink { Jdbc { url = %q, plugin_input = [%s], generate_sink_sql = true, %s } }",
		"jdbc:sqlite:"+c.to, strings.Join(outputs, ", "), sink)
	file, err := job.Parse("job.conf", []byte(text), job.Local(nil))
	if err != nil {
		t.Fatal(err)
	}
	p, err := plan.Build(ctx, file, plugin.Job{ID: row.ID, Log: c.local.Log})
	if err != nil {
		t.Fatal(err)
	}
	run, err := c.local.Start(ctx, p, row, row.RunNo > 1)
	if err != nil {
		t.Fatal(err)
	}
	if c.during != nil {
		go c.during(row)
	}
	out, err := run.Wait(ctx)
	if err != nil || out.Job.Status != want {
		t.Fatalf("the job has ended %s, want %s: %v, %v", out.Job.Status, want, out.Err, err)
	}
	r, err := c.local.Jobs.Report(ctx, row.ID)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// want compares the comparisons of a report's tables, its replaced rows, and its differences with their counts.
func (c *copying) want(r report.Report, want string) {
	c.t.Helper()
	var got []string
	var replaced int64
	for _, table := range r.Tables {
		got = append(got, string(table.Comparison))
		replaced += table.Replaced
	}
	slices.Sort(got)
	got = append(got, fmt.Sprint("replaced=", replaced))
	for _, d := range r.Differences {
		got = append(got, fmt.Sprint(d.Code, "=", d.Count))
	}
	if strings.Join(got, " ") != want {
		c.t.Errorf("got %q, want %q: %+v", got, want, r)
	}
}

func (c *copying) wantRows(statement string, want ...string) {
	c.t.Helper()
	if got := query(c.t, c.to, statement); !slices.Equal(got, want) {
		c.t.Errorf("%s: got %v, want %v", statement, got, want)
	}
}

// database returns the path of a new SQLite database.
func database(t *testing.T, statements ...string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "data.db")
	for _, statement := range statements {
		query(t, path, statement)
	}
	return path
}

// query runs a statement, and returns the values of its only column, if it has one.
func query(t *testing.T, path, statement string) (values []string) {
	t.Helper()
	db, err := sql.Open("sqlite", path)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	rows, err := db.QueryContext(t.Context(), statement)
	if err != nil {
		t.Fatalf("%s: %v", statement, err)
	}
	defer rows.Close()
	for rows.Next() {
		var value string
		if err := rows.Scan(&value); err != nil {
			t.Fatal(err)
		}
		values = append(values, value)
	}
	if err := rows.Err(); err != nil {
		t.Fatalf("%s: %v", statement, err)
	}
	return values
}

func TestAFaithfulCopyHasNoDifference(t *testing.T) {
	t.Parallel()
	c := newCopying(t)
	c.env = "strict = true, parallelism = 2"
	r := c.run(state.Finished, "", bothTables)
	c.want(r, "counts_match counts_match replaced=0")
	if rows := r.Tables[0].InTarget; rows == nil || *rows != 3 {
		t.Errorf("the first table is %+v", r.Tables[0])
	}
	c.want(c.run(state.Finished, "", bothTables), "keys_checked keys_checked replaced=0")
	c.want(c.run(state.Finished, "data_save_mode = DROP_DATA", bothTables), "counts_match counts_match replaced=0")
}

func TestTablesThatShareATargetAreComparedTogether(t *testing.T) {
	t.Parallel()
	c := newCopying(t)
	c.env = "parallelism = 2"
	counted := c.run(state.Finished, "table = t", bothTables)
	c.want(counted, "counts_differ counts_differ replaced=2 rows_replaced=2")
	c.wantRows("SELECT count(*) FROM t", "4")
	c.want(c.run(state.Finished, "table = t", bothTables), "keys_checked keys_checked replaced=2 rows_replaced=2")
	reporttest.Remedy(t, report.RowsReplaced, counted.Differences, func(report.Difference) []report.Difference {
		r := c.run(state.Finished, `table = "t_${table_name}"`, bothTables)
		c.wantRows("SELECT count(*) FROM (SELECT id FROM t_a UNION ALL SELECT id FROM t_b)", "6")
		return r.Differences
	})
}

func TestThePipelineThatFinishesLastCountsASharedTarget(t *testing.T) {
	t.Parallel()
	c := newCopying(t)
	c.want(c.run(state.Finished, "table = t", tableA, "table_path = b"), "counts_differ not_compared replaced=2 rows_replaced=2")
	r := c.run(state.Finished, "table = t", tableA, "table_path = b")
	if replaced := r.Tables[0].Replaced + r.Tables[1].Replaced; replaced != 2 {
		t.Errorf("%d rows are replaced in a target that had rows: %+v", replaced, r)
	}
}

func TestAKeyThatRepeatsIsReported(t *testing.T) {
	t.Parallel()
	c := newCopying(t)
	r := c.run(state.Finished, "table = t, primary_keys = [city]", tableA)
	c.want(r, "counts_differ replaced=1 rows_replaced=1")
	c.want(c.run(state.Finished, "table = t, primary_keys = [city]", tableA), "keys_checked replaced=1 rows_replaced=1")
	reporttest.Remedy(t, report.RowsReplaced, r.Differences, func(report.Difference) []report.Difference {
		query(t, c.to, "DROP TABLE t")
		r := c.run(state.Finished, "table = t, primary_keys = [city, id]", tableA)
		c.wantRows("SELECT count(*) FROM t", "3")
		return r.Differences
	})
}

func TestRowsThatATriggerDropsOrAddsAreReported(t *testing.T) {
	t.Parallel()
	for code, trigger := range map[report.Code]string{
		report.RowsMissing: "BEFORE INSERT ON t WHEN new.id = 2 BEGIN SELECT RAISE(IGNORE); END",
		report.RowsExtra:   "AFTER INSERT ON t WHEN new.id = 2 BEGIN INSERT INTO t VALUES (9, 'Gifu'); END",
	} {
		c := newCopying(t, createT, "CREATE TRIGGER meddling "+trigger)
		r := c.run(state.Finished, "table = t", tableA)
		c.want(r, "counts_differ replaced=0 "+string(code)+"=1")
		reporttest.Remedy(t, code, r.Differences, func(report.Difference) []report.Difference {
			query(t, c.to, "DROP TRIGGER meddling")
			r := c.run(state.Finished, "table = t, data_save_mode = DROP_DATA", tableA)
			c.wantRows("SELECT id FROM t ORDER BY id", "1", "2", "3")
			return r.Differences
		})
	}
}

func TestRejectedRowsArriveOnceTheCauseIsCorrected(t *testing.T) {
	t.Parallel()
	c := newCopying(t, createT, "CREATE UNIQUE INDEX one_per_city ON t (city)")
	c.env = "dirty.max-count = 1"
	r := c.run(state.Finished, "table = t", tableA)
	c.wantRows("SELECT count(*) FROM t", "2")
	reporttest.Remedy(t, report.RowsRejected, r.Differences, func(report.Difference) []report.Difference {
		query(t, c.to, "DROP INDEX one_per_city")
		r := c.run(state.Finished, "table = t", tableA)
		c.wantRows("SELECT id FROM t ORDER BY id", "1", "2", "3")
		return r.Differences
	})
}

func TestAStrictJobKeepsTheOldRowsIfNewOnesMerge(t *testing.T) {
	t.Parallel()
	c := newCopying(t, createT, "INSERT INTO t VALUES (9, 'Gifu')")
	c.env = "strict = true"
	r := c.run(state.Failed, "table = t, data_save_mode = DROP_DATA", bothTables)
	c.want(r, "counts_differ counts_differ replaced=2 rows_replaced=2")
	c.wantRows("SELECT id FROM t", "9")
}

func TestARestoredJobKnowsThatItsTargetWasEmpty(t *testing.T) {
	t.Parallel()
	c := newCopying(t, "CREATE TABLE t (id INTEGER, city TEXT)",
		"CREATE TRIGGER outage BEFORE INSERT ON t WHEN new.city = 'Otsu' BEGIN SELECT RAISE(ABORT, 'refused'); END")
	const sink = "table = t, enable_upsert = false, batch_size = 1"
	c.run(state.Failed, sink, bothTables)
	if rows := query(t, c.to, "SELECT id FROM t"); len(rows) == 0 {
		t.Fatal("the first run has written nothing")
	}
	query(t, c.to, "DROP TRIGGER outage")
	c.want(c.restore(sink, bothTables), "counts_match counts_match replaced=0")
	c.wantRows("SELECT count(*) FROM t", "6")
}

// A job file appends to a target without the source's key.
func TestAnUnusedKeyIsReportedOnceTheTargetHasRows(t *testing.T) {
	t.Parallel()
	c := newCopying(t, "CREATE TABLE t (id INTEGER, city TEXT)")
	const source = `table_path = a, query = "SELECT id, city FROM a"`
	c.env = "strict = true"
	c.want(c.run(state.Finished, "table = t", source), "counts_match replaced=0")
	c.want(c.run(state.Failed, "table = t", source), "not_compared replaced=0 key_not_used=0")
	c.wantRows("SELECT count(*) FROM t", "3")
}

func TestARunThatFailsInItsSaveModesHasAReport(t *testing.T) {
	t.Parallel()
	c := newCopying(t, createT, "INSERT INTO t VALUES (9, 'Gifu')")
	c.want(c.run(state.Failed, "table = t, data_save_mode = ERROR_WHEN_DATA_EXISTS", tableA), "not_compared replaced=0")
}

func TestAFileThatTheJobCreatesIsCountedAfterARestore(t *testing.T) {
	t.Parallel()
	c := newCopying(t)
	c.to = filepath.Join(t.TempDir(), "new.db")
	c.env = "strict = true"
	const sink = "table = t, primary_keys = [city]"
	c.want(c.run(state.Failed, sink, tableA), "counts_differ replaced=1 rows_replaced=1")
	c.env = ""
	c.want(c.restore(sink, tableA), "counts_differ replaced=1 rows_replaced=1")
}
