//go:build cdc

package postgrescdc

import (
	"fmt"
	"strings"
	"testing"

	"seikan/engine/connector/framework/cdc/cdctest"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// TestAJobNeverBlocksTheApplication compares the job's decision with the server's: a table is rejected exactly if publishing it makes
// UPDATE fail. Each case has a schema with a table t.
func TestAJobNeverBlocksTheApplication(t *testing.T) {
	const (
		keyless     = "CREATE TABLE t (id int NOT NULL, n int) PARTITION BY RANGE (id); ALTER TABLE t REPLICA IDENTITY FULL;"
		keyed       = "CREATE TABLE t (id int PRIMARY KEY, n int) PARTITION BY RANGE (id);"
		leaf        = "CREATE TABLE leaf PARTITION OF t DEFAULT;"
		levels      = "CREATE TABLE middle PARTITION OF t DEFAULT PARTITION BY RANGE (id); CREATE TABLE leaf PARTITION OF middle DEFAULT;"
		index       = "CREATE TABLE t (id int PRIMARY KEY, n int); CREATE UNIQUE INDEX i ON t (id); ALTER TABLE t REPLICA IDENTITY USING INDEX i;"
		full        = "ALTER TABLE t REPLICA IDENTITY FULL;"
		stored      = "CREATE TABLE t (id int PRIMARY KEY, n int, twice int NOT NULL GENERATED ALWAYS AS (id * 2) STORED);"
		virtual     = "CREATE TABLE t (id int PRIMARY KEY, n int, twice int GENERATED ALWAYS AS (id * 2) VIRTUAL);"
		deferrable  = "CREATE TABLE t (id int PRIMARY KEY DEFERRABLE, n int);"
		noIdentity  = "no replica identity"
		unpublished = "generated column twice"
	)
	cases := []struct {
		name, create, want string
		only18             bool
	}{
		{name: "deferrable_key", create: deferrable, want: noIdentity},
		{name: "deferrable_full", create: deferrable + full},
		{name: "identity_nothing", create: "CREATE TABLE t (id int PRIMARY KEY, n int); ALTER TABLE t REPLICA IDENTITY NOTHING", want: "REPLICA IDENTITY FULL"},
		{name: "using_index", create: index},
		{name: "dropped_index", create: index + "DROP INDEX i", want: "REPLICA IDENTITY FULL"},
		{name: "invalid_index", create: index + "UPDATE pg_index SET indisvalid = false WHERE indexrelid = 'i'::regclass; ALTER TABLE t SET (fillfactor = 90)", want: noIdentity},
		{name: "keyless_partition", create: keyless + leaf, want: `"leaf" REPLICA IDENTITY FULL`},
		{name: "keyless_subpartition", create: keyless + levels, want: `"leaf" REPLICA IDENTITY FULL`},
		{name: "full_subpartition", create: keyless + levels + "ALTER TABLE leaf REPLICA IDENTITY FULL"},
		{name: "keyed_subpartition", create: keyed + levels},
		{name: "partition_nothing", create: keyed + leaf + "ALTER TABLE leaf REPLICA IDENTITY NOTHING", want: noIdentity},
		{name: "inherited", create: "CREATE TABLE t (id int PRIMARY KEY, n int); CREATE TABLE child () INHERITS (t); INSERT INTO child VALUES (2, 0)"},
		{name: "stored", create: stored},
		{name: "stored_full", create: stored + full, want: unpublished, only18: true},
		{name: "stored_in_index", create: stored + "CREATE UNIQUE INDEX i ON t (id, twice); ALTER TABLE t REPLICA IDENTITY USING INDEX i", want: unpublished, only18: true},
		{name: "stored_full_partition", create: strings.TrimSuffix(stored, ";") + " PARTITION BY RANGE (id);" + leaf + "ALTER TABLE leaf REPLICA IDENTITY FULL", want: unpublished, only18: true},
		{name: "virtual", create: virtual},
		{name: "virtual_full", create: virtual + full, want: unpublished},
	}
	everywhere(t, func(t *testing.T, s *server) {
		is18 := s.rows("SELECT current_setting('server_version_num')::int >= 180000")[0] == "t"
		for _, c := range cases {
			if !is18 && strings.Contains(c.create, "VIRTUAL") {
				continue
			}
			if c.only18 && !is18 {
				c.want = ""
			}
			t.Run(c.name, func(t *testing.T) {
				table := c.name + ".t"
				s.exec("CREATE SCHEMA "+c.name, "SET search_path = "+c.name, c.create, "INSERT INTO t (id, n) VALUES (1, 0)")
				_, checked := cdctest.New(t, cdctest.Job, "Postgres-CDC", s.block(fmt.Sprintf("table-names = [%q], table-names-config = [{ table = %[1]q, primaryKeys = [id] }]", table)))

				// A running job adds tables without a check.
				db := s.database()
				db.job, db.publication.own = cdctest.Job.ID, true
				_, published := db.Prepare(t.Context(), []*record.Schema{{Path: record.TablePath{Schema: c.name, Table: "t"}}})
				if _, err := s.conn.Exec(t.Context(), "UPDATE t SET n = 1; DELETE FROM t WHERE id = 0").ReadAll(); err != nil {
					t.Fatalf("the application is blocked: %v", err)
				}
				if c.want == "" {
					if checked != nil || published != nil {
						t.Errorf("check: %v; start: %v", checked, published)
					}
					return
				}
				cdctest.WantError(t, checked, c.want)
				cdctest.WantError(t, published, "UPDATE and DELETE")
				s.exec("CREATE PUBLICATION " + c.name + " FOR TABLE t")
				if _, err := s.conn.Exec(t.Context(), "UPDATE t SET n = 2").ReadAll(); err == nil || !retry.IsPermanent(published) {
					t.Errorf("rejected (%v), but the server says: %v", published, err)
				}
			})
		}
	})
}

func TestAPatternLeavesOutATableThatItWouldBlock(t *testing.T) {
	t.Parallel()
	s := newServer(t, "postgres", "CREATE TABLE t (id int PRIMARY KEY)", "CREATE TABLE u (id int PRIMARY KEY DEFERRABLE)")
	running := cdctest.Job
	running.Started = true
	cdctest.StartJob(t, running, "Postgres-CDC", s.block(`table-pattern = ".*"`), nil)
	same(t, "published", s.rows("SELECT tablename FROM pg_publication_tables"), "t")
}

func TestACheckWarnsOfTablesThatItAccepts(t *testing.T) {
	t.Parallel()
	s := newServer(t, "postgres18", "CREATE TABLE t (id int PRIMARY KEY)", "CREATE TABLE child () INHERITS (t)",
		"CREATE TABLE p (id int NOT NULL) PARTITION BY RANGE (id)", "ALTER TABLE p REPLICA IDENTITY FULL",
		"CREATE TABLE appended (id int PRIMARY KEY DEFERRABLE)",
		"CREATE TABLE g (id int PRIMARY KEY, body text, twice int GENERATED ALWAYS AS (id * 2) STORED)")
	s.exec("CREATE PUBLICATION "+s.name+" FOR TABLE appended", "INSERT INTO g VALUES (1, '"+large(s, "one")+"')")
	cdctest.WantError(t, s.warnings(one), "inherit from")
	cdctest.WantError(t, s.warnings("table-names = [p], table-names-config = [{ table = p, primaryKeys = [id] }]"), "each new partition")
	cdctest.WantError(t, s.warnings("table-names = [appended]"), "already published", "no replica identity")
	if err := s.warnings("table-names = [g]"); strings.Contains(fmt.Sprint(err), "TOAST values") {
		t.Errorf("REPLICA IDENTITY FULL would block the application, but is advised: %v", err)
	}
}

func TestAPublicationOfTheAdministrator(t *testing.T) {
	everywhere(t, func(t *testing.T, s *server) {
		s.exec("CREATE TABLE t (id int PRIMARY KEY)", "CREATE TABLE u (id int PRIMARY KEY)", "INSERT INTO t VALUES (1)", "INSERT INTO u VALUES (3)",
			"CREATE PUBLICATION shop FOR TABLE t WITH (publish_via_partition_root = true)")
		reader := s.reader("t, u")
		const shop, both = ", debezium { publication.name = shop }", "table-names = [t, u]"
		job := cdctest.Job
		job.JobNotes = memoryNotes{}
		r := cdctest.StartJob(t, job, "Postgres-CDC", reader.block(one+shop), nil)
		r.Rows(1)
		s.exec("INSERT INTO t VALUES (2)")
		same(t, "a change", r.Rows(1), "+I|2")
		saved := r.Checkpoint()
		r.Stop()

		s.exec("ALTER TABLE u OWNER TO "+reader.user, "GRANT CREATE ON DATABASE "+s.name+" TO "+reader.user)
		_, err := cdctest.New(t, cdctest.Job, "Postgres-CDC", reader.block("table-names = [u]"+shop))
		cdctest.WantError(t, err, `ALTER PUBLICATION "shop" ADD TABLE ONLY "public"."u"`)
		s.exec("ALTER PUBLICATION shop ADD TABLE u")
		r = cdctest.StartJob(t, job, "Postgres-CDC", reader.block(both+shop), saved)
		same(t, "one more table", r.Rows(1), "+I|3")
		s.exec("INSERT INTO t VALUES (4)")
		same(t, "from the same slot", r.Rows(1), "+I|4")
		r.Stop()

		if err := r.Source.(plugin.Releaser).Release(t.Context(), false); err != nil {
			t.Error(err)
		}
		same(t, "slots and publications of a canceled job",
			s.rows("SELECT count(*) FROM pg_replication_slots WHERE database = current_database() UNION ALL SELECT count(*) FROM pg_publication"), "0", "1")
	})
}

func TestAStartThatFailsLeavesNoSlot(t *testing.T) {
	t.Parallel()
	s := newServer(t, "postgres", "CREATE TABLE t (id int PRIMARY KEY)",
		"CREATE FUNCTION deny() RETURNS event_trigger LANGUAGE plpgsql AS $$BEGIN RAISE 'no comments'; END$$")
	s.exec("CREATE EVENT TRIGGER deny ON ddl_command_start WHEN TAG IN ('COMMENT') EXECUTE FUNCTION deny()")
	db := s.database()
	db.publication.own = true
	_, err := db.Prepare(t.Context(), []*record.Schema{{Path: record.TablePath{Schema: "public", Table: "t"}}})
	cdctest.WantError(t, err, "no comments")
	same(t, "slots", s.rows("SELECT count(*) FROM pg_replication_slots WHERE database = current_database()"), "0")
}
