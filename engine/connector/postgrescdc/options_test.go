//go:build cdc

package postgrescdc

import (
	"fmt"
	"strings"
	"testing"

	"seikan/engine/connector/framework/cdc/cdctest"
	"seikan/engine/foundation/schemachange"
	"seikan/engine/plugin"
	"seikan/engine/plugin/pathguard"
	"seikan/engine/plugin/plugintest"
)

// TestOptions shows the effect of each option.
func TestOptions(t *testing.T) {
	t.Parallel()
	s := newServer(t, "postgres", "CREATE TABLE t (id int PRIMARY KEY, code text NOT NULL)", "CREATE TABLE u (id int PRIMARY KEY)", "CREATE SCHEMA other", "CREATE TABLE other.t (id int PRIMARY KEY)",
		"INSERT INTO t VALUES (1, 'a')", "INSERT INTO u VALUES (2)", "INSERT INTO other.t VALUES (3)")
	plain := s.block("")
	slots := 0
	// first returns the first rows of a block in which some texts are replaced. Each has its own slot.
	first := func(t *testing.T, n int, options string, replace ...string) []string {
		t.Helper()
		slots++
		block := strings.NewReplacer(append(replace, "slot.name = "+s.name, fmt.Sprintf("slot.name = %s_%d", s.name, slots))...).Replace(plain + options)
		r := cdctest.Start(t, "Postgres-CDC", block, nil)
		defer r.Stop()
		return r.Rows(n)
	}
	refused := func(parts []string, options string, replace ...string) func(t *testing.T) {
		return func(t *testing.T) {
			_, err := cdctest.New(t, cdctest.Job, "Postgres-CDC", strings.NewReplacer(replace...).Replace(plain+options))
			cdctest.WantError(t, err, parts...)
		}
	}
	rows := func(options string, want ...string) func(t *testing.T) {
		return func(t *testing.T) { same(t, options, first(t, len(want), options), want...) }
	}
	url := fmt.Sprintf("jdbc:postgresql://%s/%s", s.address, s.name)
	policies := func(t *testing.T) {
		cdctest.Policies(t, s.exec, func(options string, from *cdctest.Saved) *cdctest.Run {
			if from == nil {
				slots++
			}
			block := strings.Replace(plain+"table-names = [changing], "+options, "slot.name = "+s.name, fmt.Sprintf("slot.name = %s_%d", s.name, slots), 1)
			return cdctest.Start(t, "Postgres-CDC", block, from)
		})
	}
	cdctest.Options(t, "Postgres-CDC", map[string]func(t *testing.T){
		"table-discovery.interval-millis": func(t *testing.T) {
			own := newServer(t, "postgres")
			cdctest.NewTables(t, "Postgres-CDC", own.block(`table-pattern = ".*[.]found_.*"`), own.exec)
		},
		"generated-columns": func(t *testing.T) {
			own := newServer(t, "postgres", "CREATE TABLE t (id int PRIMARY KEY, twice int GENERATED ALWAYS AS (id * 2) STORED)",
				"INSERT INTO t VALUES (1)")
			r := own.follow(one+", generated-columns = copy", nil)
			defer r.Stop()
			same(t, "the snapshot", r.Rows(1), "+I|1|2")
			own.exec("INSERT INTO t VALUES (2); DELETE FROM t")
			same(t, "a row that the table no longer has", r.Rows(3)[:1], "+I|2|4")
		},
		"generated-columns-except": func(t *testing.T) {
			own := newServer(t, "postgres", "CREATE TABLE t (id int PRIMARY KEY, twice int GENERATED ALWAYS AS (id * 2) STORED)",
				"INSERT INTO t VALUES (1)")
			r := own.follow(one+`, generated-columns = copy, generated-columns-except = ["`+own.name+`.public.t"]`, nil)
			defer r.Stop()
			same(t, "the snapshot", r.Rows(1), "+I|1")
			own.exec("INSERT INTO t VALUES (2)")
			same(t, "a change", r.Rows(1), "+I|2")
		},
		"base-url":           refused([]string{"does not exist"}, one, url, url+"_none"),
		"username":           refused([]string{"nobody"}, one, "username = "+s.user, "username = nobody"),
		"password":           refused([]string{"password authentication failed"}, one, s.password, "wrong"),
		"connect.timeout.ms": refused([]string{"connect.timeout.ms"}, one+", connect.timeout.ms = 1"),
		"database-names": func(t *testing.T) {
			same(t, "rows", first(t, 1, one+", database-names = ["+s.name+"]", url, strings.TrimSuffix(url, s.name)+"postgres"), "+I|1|a")
			refused([]string{"one database"}, one+", database-names = [a, b]")(t)
		},
		"table-names":   rows(`table-names = [t, "public.u"]`, "+I|1|a", "+I|2"),
		"table-pattern": rows(`table-pattern = ".*\\.u"`, "+I|2"),
		"schema-name": func(t *testing.T) {
			rows(`table-names = [t], schema-name = [other]`, "+I|3")(t)
			rows(`table-pattern = ".*\\.t", schema-name = [other]`, "+I|3")(t)
		},
		"table-exclude-pattern":          rows(`table-pattern = ".*[.][tu]", table-exclude-pattern = ".*[.]t"`, "+I|2"),
		"table-names-config.table":       refused([]string{`"public"."t" REPLICA IDENTITY FULL`}, one+`, table-names-config = [ { table = "public.t", primaryKeys = [code] } ]`),
		"table-names-config.primaryKeys": refused([]string{"(none)"}, one+`, table-names-config = [ { table = "public.t", primaryKeys = [none] } ]`),
		"snapshot.split.size": func(t *testing.T) {
			s.exec("CREATE TABLE many AS SELECT i AS id FROM generate_series(1, 100) i", "ALTER TABLE many ADD PRIMARY KEY (id)", "ANALYZE many")
			r := cdctest.Start(t, "Postgres-CDC", plain+`table-names = [many], snapshot.split.size = 10`, nil)
			if _, err := r.Step(); err != nil || len(r.Checkpoint().Splits) < 9 {
				t.Errorf("%d splits, %v", len(r.Checkpoint().Splits), err)
			}
		},
		"startup.mode": func(t *testing.T) {
			s.exec(fmt.Sprintf("CREATE PUBLICATION %s_e FOR TABLE t", s.name), fmt.Sprintf("SELECT pg_create_logical_replication_slot('%s_e', 'pgoutput')", s.name), "INSERT INTO t VALUES (10, 'kept')")
			slot := []string{"slot.name = " + s.name, "slot.name = " + s.name + "_e"}
			r := cdctest.Start(t, "Postgres-CDC", strings.NewReplacer(slot...).Replace(plain+one+", startup.mode = earliest"), nil)
			same(t, "earliest", r.Rows(1), "+I|10|kept")
			r.Stop()
			r = cdctest.Start(t, "Postgres-CDC", plain+one+", startup.mode = latest", nil)
			s.exec("INSERT INTO t VALUES (11, 'new')")
			same(t, "latest", r.Rows(1), "+I|11|new")
			s.exec("DELETE FROM t WHERE id > 9")
		},
		"slot.name": func(t *testing.T) {
			first(t, 1, one)
			same(t, "slot", s.rows(fmt.Sprintf("SELECT plugin FROM pg_replication_slots WHERE slot_name = '%s_%d'", s.name, slots)), "pgoutput")
		},
		"schema-changes.enabled": policies,
		"schema-changes.policy":  func(*testing.T) {}, // tested with schema-changes.enabled
		"debezium.publication.name": func(t *testing.T) {
			first(t, 1, one+", debezium { publication.name = mine }")
			same(t, "tables", s.rows("SELECT tablename FROM pg_publication_tables WHERE pubname = 'mine'"), "t")
		},
		"debezium.publication.autocreate.mode": refused([]string{"publication theirs", "disabled"}, one+", debezium { publication.name = theirs, publication.autocreate.mode = disabled }"),
	})
}

func TestConnectionForm(t *testing.T) {
	t.Parallel()
	s := newServer(t, "postgres", "CREATE TABLE orders (id int)", "CREATE TABLE people (id int)")
	found, err := plugintest.Connect(t, "source", "Postgres-CDC", s.block(""), "ORD", pathguard.Paths{})
	if err != nil || !strings.HasPrefix(found.System, "PostgreSQL 15") || found.Option != "table-names" || len(found.Tables) != 1 || !strings.HasSuffix(found.Tables[0], "orders") {
		t.Errorf("%+v %v", found, err)
	}
}

// TestACheckSaysWhatIsMissing has each mistake, and part of the statement that helps.
func TestACheckSaysWhatIsMissing(t *testing.T) {
	t.Parallel()
	s := newServer(t, "postgres", "CREATE TABLE keyless (id int)", "CREATE TABLE hidden (id int PRIMARY KEY)", "CREATE UNLOGGED TABLE fast (id int PRIMARY KEY)",
		"CREATE TABLE p (id int PRIMARY KEY) PARTITION BY RANGE (id)", "CREATE TABLE p1 PARTITION OF p FOR VALUES FROM (0) TO (9)", "CREATE VIEW v AS SELECT * FROM hidden")
	reader := s.name + "_reader"
	s.exec("CREATE ROLE "+reader+" LOGIN PASSWORD 'x'", "GRANT SELECT ON p TO "+reader)
	t.Cleanup(func() { s.exec("DROP OWNED BY "+reader, "DROP ROLE "+reader) })
	weak := strings.NewReplacer("username = "+s.user, "username = "+reader, s.password, "x").Replace(s.block(""))
	for name, c := range map[string]struct {
		block string
		want  []string
	}{
		"no key":         {s.block("table-names = [keyless], keyless-tables = reject"), []string{"no primary key", `ALTER TABLE "public"."keyless" ADD PRIMARY KEY`}},
		"no identity":    {s.block(`table-names = [keyless], table-names-config = [ { table = keyless, primaryKeys = [id] } ]`), []string{`ALTER TABLE "public"."keyless" REPLICA IDENTITY FULL`}},
		"unlogged":       {s.block("table-names = [fast]"), []string{"SET LOGGED"}},
		"partition":      {s.block("table-names = [p1]"), []string{"is a partition", "name p"}},
		"view":           {s.block("table-names = [v]"), []string{"is not a table"}},
		"no table":       {s.block("table-names = [hiden]"), []string{"did you mean", "hidden"}},
		"other database": {s.block(`table-names = ["shop.public.p"]`), []string{"shop.public.p is not in database"}},
		"no rights":      {weak + "table-names = [hidden]", []string{"GRANT SELECT", `ALTER ROLE "` + reader + `" REPLICATION`, "CREATE PUBLICATION"}},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := cdctest.New(t, plugin.Job{Streaming: true, Parallelism: 1}, "Postgres-CDC", c.block)
			cdctest.WantError(t, err, c.want...)
		})
	}
}

func TestSchemaChangesOfEnv(t *testing.T) {
	t.Parallel()
	s := newServer(t, "postgres")
	block := s.block("") + "table-names = [changing]"
	cdctest.Approvals(t, s.exec, func(job plugin.Job) *cdctest.Run {
		slot := "slot.name = " + s.name
		return cdctest.StartJob(t, job, "Postgres-CDC", strings.Replace(block, slot, slot+"_"+string(job.SchemaChanges), 1), nil)
	})
	job := cdctest.Job
	job.SchemaChanges = schemachange.Ask
	_, err := cdctest.New(t, job, "Postgres-CDC", block+", schema-changes.enabled = true")
	cdctest.WantError(t, err, "conflicts with schema-changes = ask")
}

func TestSnapshotOnlyLeavesNothingOnTheServer(t *testing.T) {
	t.Parallel()
	s := newServer(t, "postgres", "CREATE TABLE t (id int, twice int GENERATED ALWAYS AS (2 * id) STORED)", "INSERT INTO t VALUES (1)")
	cdctest.SnapshotOnly(t, "Postgres-CDC", s.block("table-names = [t]"), "+I|1|2")
	const left = "SELECT pubname FROM pg_publication UNION SELECT slot_name FROM pg_replication_slots WHERE database = current_database()"
	same(t, "slots and publications", s.rows(left))
}

func TestCommittedOffsetContinuesASlotThatExists(t *testing.T) {
	t.Parallel()
	s := newServer(t, "postgres", "CREATE TABLE t (id int PRIMARY KEY)", "CREATE PUBLICATION theirs FOR TABLE t")
	block := s.block("table-names = [t], startup.mode = committed-offset")
	_, err := cdctest.New(t, cdctest.Job, "Postgres-CDC", block)
	cdctest.WantError(t, err, "does not exist or has no position")
	s.exec("INSERT INTO t VALUES (1)", fmt.Sprintf("SELECT pg_create_logical_replication_slot('%s', 'pgoutput')", s.name), "INSERT INTO t VALUES (2)")
	_, err = cdctest.New(t, cdctest.Job, "Postgres-CDC", block)
	cdctest.WantError(t, err, "publication dbz_publication does not exist")
	r := cdctest.Start(t, "Postgres-CDC", block+", debezium { publication.name = theirs }", nil)
	same(t, "the changes in the slot", r.Rows(1), "+I|2")
}
