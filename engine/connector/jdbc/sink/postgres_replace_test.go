//go:build databases

package sink

import (
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin/plugintest"
)

// What other sessions have attached to a table must outlive its rows.
func TestPostgresTablesKeepWhatIsAttachedToThem(t *testing.T) {
	t.Parallel()
	schema := jdbctest.SchemaOf("id int", "name string")
	for name, c := range map[string]struct {
		also []string
		want string // id and name of the rows in the end
	}{
		"nothing":  {nil, "0 n0,1 n1,2 n2"},
		"a view":   {[]string{"CREATE VIEW v AS SELECT id FROM t"}, "0 n0,1 n1,2 n2"},
		"a grant":  {[]string{"GRANT SELECT (name) ON t TO PUBLIC"}, "0 n0,1 n1,2 n2"},
		"a serial": {[]string{"ALTER TABLE t ADD COLUMN n bigserial"}, "0 n0,1 n1,2 n2"},
		"a trigger": {[]string{"CREATE FUNCTION up() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.name = upper(NEW.name); RETURN NEW; END'",
			"CREATE TRIGGER up BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION up()"}, "0 N0,1 N1,2 N2"},
		"a foreign key": {[]string{"CREATE TABLE child (id int REFERENCES t)", "INSERT INTO child VALUES (1)"}, "0 n0,1 n1,2 n2"},
		"generated":     {[]string{"ALTER TABLE t ADD COLUMN twice int GENERATED ALWAYS AS (id * 2) STORED"}, "0 n0,1 n1,2 n2"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			db := jdbctest.PostgresDB(t, "CREATE TABLE t (id int PRIMARY KEY, name text NOT NULL DEFAULT 'x')", "CREATE INDEX by_name ON t (name)", "COMMENT ON TABLE t IS 'ours'",
				"INSERT INTO t (id, name) VALUES (1, 'old'), (100, 'gone')")
			jdbctest.Exec(t, db, c.also...)
			const attached = `SELECT 'index ' || indexname || indexdef FROM pg_indexes WHERE schemaname = current_schema() UNION ALL
				SELECT 'trigger ' || tgname FROM pg_trigger WHERE tgrelid = 't'::regclass AND NOT tgisinternal UNION ALL
				SELECT 'key ' || conname || pg_get_constraintdef(oid) FROM pg_constraint WHERE connamespace = current_schema()::regnamespace UNION ALL
				SELECT 'view ' || viewname FROM pg_views WHERE schemaname = current_schema() UNION ALL
				SELECT 'default ' || attname || coalesce(pg_get_expr(adbin, adrelid), '') || coalesce(attacl::text, '') FROM pg_attribute LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum WHERE attrelid = 't'::regclass AND attnum > 0 UNION ALL
				SELECT 'comment ' || obj_description('t'::regclass, 'pg_class') ORDER BY 1`
			before := jdbctest.Rows(t, db, attached)
			id := jdbctest.Rows(t, db, "SELECT 't'::regclass::oid")
			if err := write(t, mustSink(t, db, schema, dropping), plugintest.Task(t, 1), batch(t, schema, many(3, nil)...)); err != nil {
				t.Fatal(err)
			}
			jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT string_agg(id || ' ' || name, ',' ORDER BY id) FROM t"), c.want)
			jdbctest.WantRows(t, jdbctest.Rows(t, db, attached), before...)
			if same := jdbctest.Rows(t, db, "SELECT 't'::regclass::oid")[0] == id[0]; same == (name == "nothing" || name == "generated") {
				t.Errorf("the table is the same one: %t", same)
			}
			noTraces(t, db)
		})
	}
}

func TestARecreatedPostgresTableHasItsNames(t *testing.T) {
	t.Parallel()
	schema := jdbctest.SchemaOf("id int", "name string")
	db := jdbctest.PostgresDB(t)
	long := "t" + strings.Repeat("_very_long", 6)
	for range 2 {
		text := "generate_sink_sql = true\n schema_save_mode = RECREATE_SCHEMA\n primary_keys = [id]\n table = " + long
		if err := write(t, mustSink(t, db, schema, text), plugintest.Task(t, 1), batch(t, schema, many(3, nil)...)); err != nil {
			t.Fatal(err)
		}
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT count(*) FROM "+long), "3")
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT indexname FROM pg_indexes WHERE schemaname = current_schema()"), long[:58]+"_pkey")
	}
	noTraces(t, db)
}
