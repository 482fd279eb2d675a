//go:build cdc

package postgrescdc

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"seikan/engine/connector/framework/cdc/cdctest"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/report/reporttest"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
)

// TestGapsAreRejectedWithMirror has a schema and a publication for each case, and a user who only reads.
func TestGapsAreRejectedWithMirror(t *testing.T) {
	t.Parallel()
	s := newServer(t, "postgres", plain)
	reader := s.reader("t")
	for _, c := range []struct{ name, create, publish, want, help string }{
		{"filtered", plain, "t WHERE (id > 1)", "row filter", "ADD TABLE ONLY"},
		{"listed", plain, "t (id, a)", "omits (b)", "ADD TABLE ONLY"},
		{"inserts", plain, "t WITH (publish = 'insert')", "some kinds of changes", "SET (publish = "},
		{"leaves", partitioned, "t", "names of its partitions", "publish_via_partition_root = true"},
		{"fast", partitioned + "; ALTER TABLE p0 SET UNLOGGED", "t WITH (publish_via_partition_root)", "unlogged", "SET LOGGED"},
		{"parent", plain + "; CREATE TABLE child () INHERITS (t)", "ONLY t", "inherit from", "inheriting tables"},
		{"secured", plain + "; ALTER TABLE t ENABLE ROW LEVEL SECURITY", "t", "row-level security", "BYPASSRLS"},
	} {
		s.exec(fmt.Sprintf("CREATE SCHEMA %[1]s; SET search_path = %[1]s; %[2]s; CREATE PUBLICATION %[1]s FOR TABLE %[3]s; GRANT USAGE ON SCHEMA %[1]s TO %[4]s; GRANT SELECT ON t TO %[4]s",
			c.name, c.create, c.publish, reader.user))
		options := fmt.Sprintf(`table-names = ["%[1]s.t"], debezium { publication.name = %[1]s }`, c.name)
		cdctest.WantError(t, reader.warnings(options), c.want, c.help)
		_, err := cdctest.New(t, plugin.Job{Streaming: true, Mirror: true}, "Postgres-CDC", reader.block(options))
		cdctest.WantError(t, err, c.want, c.help)
	}
	s.exec("RESET search_path; CREATE TABLE g (id int PRIMARY KEY, twice int GENERATED ALWAYS AS (id * 2) STORED); CREATE TABLE some_columns (id int PRIMARY KEY, a int)",
		"GRANT SELECT (id) ON some_columns TO "+reader.user)
	cdctest.WantError(t, s.warnings("table-names = [g]"), "generated column twice")
	followed := func(want string) []report.Difference {
		job := cdctest.Job
		job.Differences = new(report.Set)
		job.Started = true // as in the plans of a cluster's workers
		source, err := cdctest.New(t, job, "Postgres-CDC", s.block("table-names = [g]"))
		if err != nil {
			t.Fatal(err)
		}
		same(t, "columns", source.Tables()[0].Names(), strings.Fields(want)...)
		return job.Differences.List()
	}
	reporttest.Remedy(t, report.ColumnOmitted, followed("id"), func(d report.Difference) []report.Difference {
		s.exec("ALTER TABLE g ALTER COLUMN " + d.Column + " DROP EXPRESSION")
		return followed("id twice")
	})
	_, err := cdctest.New(t, cdctest.Job, "Postgres-CDC", reader.block("table-names = [some_columns]"))
	cdctest.WantError(t, err, `GRANT SELECT ON "public"."some_columns"`)
	_, err = cdctest.New(t, plugin.Job{Streaming: true, Reserve: func(string) bool { return false }}, "Postgres-CDC", s.block(one))
	cdctest.WantError(t, err, "another source of the job has slot")
}

func TestAMirrorCopiesInheritedRowsOnce(t *testing.T) {
	t.Parallel()
	s := newServer(t, "postgres", plain, "CREATE TABLE u (PRIMARY KEY (id)) INHERITS (t); INSERT INTO u VALUES (2)")
	job := cdctest.Job
	job.Mirror = true
	r := cdctest.StartJob(t, job, "Postgres-CDC", s.block("table-names = [t, u]"), nil)
	same(t, "copied", r.Rows(2), "+I|1|1|x", "+I|2|∅|∅")
	s.exec("DELETE FROM t")
	same(t, "followed", r.Rows(2), "-D|1|∅|∅", "-D|2|∅|∅")
}

func TestNamesWithDots(t *testing.T) {
	t.Parallel()
	s := newServer(t, "postgres", `CREATE SCHEMA "a.b"; CREATE TABLE "a.b"."log.""2026" (id int PRIMARY KEY); INSERT INTO "a.b"."log.""2026" VALUES (1)`)
	r := s.follow(`table-pattern = ".*"`, nil)
	same(t, "copied", r.Rows(1), "+I|1")
	s.exec(`INSERT INTO "a.b"."log.""2026" VALUES (2)`)
	same(t, "followed", r.Rows(1), "+I|2")
}

func TestOnlyTheSameJobTakesOverASlot(t *testing.T) {
	t.Parallel()
	s := newServer(t, "postgres", plain)
	var log strings.Builder
	start := func(id, name, options string) error {
		job := plugin.Job{
			EarlierRuns: plugin.EarlierRuns{Identity: func(context.Context) (string, error) { return name, nil }},
			ID:          id,
			Streaming:   true,
			Log:         slog.New(slog.NewTextHandler(&log, nil)),
		}
		source, err := cdctest.New(t, job, "Postgres-CDC", s.block(one+options))
		if err != nil {
			return err
		}
		e, err := source.Enumerator(t.Context(), plugintest.Task(t, 1), nil)
		if err != nil {
			return err
		}
		return e.Close()
	}
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	must(start("1", "shop", ""))
	for _, options := range []string{"", ", startup.mode = earliest", ", debezium { publication.name = other }"} {
		cdctest.WantError(t, start("2", "crm", options), "belongs to job 1", "pg_drop_replication_slot")
	}
	must(start("3", "shop", ""))
	cdctest.WantError(t, fmt.Errorf("%s", &log), "starts over", "earlier=1")

	s.exec("COMMENT ON PUBLICATION " + s.name + " IS 'Seikan job 3'") // format 2, so it may be the same job
	must(start("4", "", ""))
	must(start("4", "", ""))
	cdctest.WantError(t, start("5", "", ""), "belongs to job 4")
	s.exec("SELECT pg_drop_replication_slot('" + s.name + "')")
	must(start("5", "", ""))
}

func TestConformance(t *testing.T) {
	t.Parallel()
	s := newServer(t, "postgres", "CREATE TABLE t (id int PRIMARY KEY, name text); INSERT INTO t SELECT i, 'row ' || i FROM generate_series(1, 30) i; ANALYZE t")
	plugintest.Source(t, plugintest.SourceCase{Rows: 30, New: func(t *testing.T) plugin.Source {
		source, err := cdctest.New(t, cdctest.Job, "Postgres-CDC", s.block(one+", snapshot.split.size = 15"))
		if err != nil {
			t.Fatal(err)
		}
		return source
	}})
}
