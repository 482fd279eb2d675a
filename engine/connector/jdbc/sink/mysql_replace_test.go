//go:build databases

package sink

import (
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin/plugintest"
)

// The catalog shows triggers, and the foreign keys of other databases, only to users with privileges on them.
func TestMySQLTablesKeepWhatTheUserCannotSee(t *testing.T) {
	t.Parallel()
	const least = "SELECT, INSERT, CREATE, ALTER, DROP, DELETE, LOCK TABLES"
	schema := jdbctest.SchemaOf("id int", "name string")
	for name, c := range map[string]struct {
		grant, global string
		trigger       bool // in place of a foreign key
	}{
		"a trigger":                           {grant: least + ", UPDATE", trigger: true},
		"a trigger, with REFERENCES":          {grant: least + ", UPDATE", global: "REFERENCES", trigger: true},
		"a foreign key to it":                 {grant: least + ", TRIGGER"},
		"a foreign key to it, with SELECT":    {grant: least + ", TRIGGER, UPDATE", global: "SELECT"},
		"a foreign key to it that is visible": {grant: least + ", TRIGGER, UPDATE", global: "REFERENCES"},
	} {
		for _, part := range []string{"mysql", "mariadb"} {
			t.Run(name+"/"+part, func(t *testing.T) {
				t.Parallel()
				db := jdbctest.MySQLDB(t, part, "CREATE TABLE t (id int PRIMARY KEY, name varchar(20) UNIQUE)", "INSERT INTO t VALUES (1, 'old'), (100, 'gone')", "CREATE TABLE log (id int)")
				other := jdbctest.MySQLDB(t, part)
				user := mysqlAs(t, db, c.grant)
				if c.global != "" {
					jdbctest.Exec(t, db, "GRANT "+c.global+" ON *.* TO '"+userOf(user)+"'@'127.0.0.1'")
				} else if !c.trigger { // a unique value moves to another row
					jdbctest.Exec(t, db, "INSERT INTO t VALUES (2, 'n1')")
				}
				if c.trigger {
					jdbctest.Exec(t, db, "CREATE TRIGGER w AFTER INSERT ON t FOR EACH ROW INSERT INTO log VALUES (new.id)")
				} else {
					jdbctest.Exec(t, other, "CREATE TABLE child (id int, FOREIGN KEY (id) REFERENCES "+jdbctest.Rows(t, db, "SELECT DATABASE()")[0]+".t (id) ON DELETE CASCADE)", "INSERT INTO child VALUES (1), (100)")
				}
				err := write(t, defaultSink(t, user, schema, dropping), plugintest.Task(t, 1), batch(t, schema, many(3, nil)...))
				if !c.trigger && (c.global == "REFERENCES" || (c.global == "SELECT" && part == "mysql")) { // the user sees that the key cascades
					if err == nil || !strings.Contains(err.Error(), "child") {
						t.Errorf("got %v, want an error that names the other table", err)
					}
					jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT id, name FROM t ORDER BY id"), "1|old", "100|gone")
					jdbctest.WantRows(t, jdbctest.Rows(t, other, "SELECT id FROM child ORDER BY id"), "1", "100")
					return
				}
				if err != nil {
					t.Fatal(err)
				}
				jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT id, name FROM t ORDER BY id"), "0|n0", "1|n1", "2|n2")
				if c.trigger {
					jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT event_object_table FROM information_schema.triggers WHERE trigger_schema = DATABASE()"), "t")
					return
				}
				jdbctest.WantRows(t, jdbctest.Rows(t, other, "SELECT referenced_table_name FROM information_schema.referential_constraints WHERE constraint_schema = DATABASE()"), "t")
				jdbctest.WantRows(t, jdbctest.Rows(t, other, "SELECT id FROM child ORDER BY id"), "1", "100")
			})
		}
	}
}

func TestAHiddenTriggerDeletesNoRowsOfOtherTables(t *testing.T) {
	t.Parallel()
	db := jdbctest.MySQLDB(t, "mysql", "CREATE TABLE t (id int PRIMARY KEY, name varchar(20))", "INSERT INTO t VALUES (1, 'old')", "CREATE TABLE other (id int)",
		"INSERT INTO other VALUES (1)", "CREATE TRIGGER w AFTER DELETE ON t FOR EACH ROW DELETE FROM other WHERE id = old.id")
	schema := jdbctest.SchemaOf("id int", "name string")
	user := mysqlAs(t, db, "SELECT, INSERT, CREATE, ALTER, DROP, DELETE, LOCK TABLES")
	err := write(t, defaultSink(t, user, schema, dropping), plugintest.Task(t, 1), batch(t, schema, many(3, nil)...))
	if err == nil || !strings.Contains(err.Error(), "grant TRIGGER") {
		t.Errorf("got %v, want a request for the privilege", err)
	}
	jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT id, name FROM t"), "1|old")
	jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT id FROM other"), "1")
}

// What other sessions have attached to a table must outlive its rows.
func TestMySQLTablesKeepWhatIsAttachedToThem(t *testing.T) {
	t.Parallel()
	schema := jdbctest.SchemaOf("id int", "name string")
	for name, also := range map[string][]string{
		"nothing":               nil,
		"a view":                {"CREATE VIEW v AS SELECT id FROM t"},
		"a trigger":             {"CREATE TABLE log (id int)", "CREATE TRIGGER w AFTER INSERT ON t FOR EACH ROW INSERT INTO log VALUES (new.id)"},
		"a foreign key":         {"CREATE TABLE parent (id int PRIMARY KEY)", "INSERT INTO parent VALUES (0), (1), (2), (100)", "ALTER TABLE t ADD FOREIGN KEY (id) REFERENCES parent (id)"},
		"a foreign key to it":   {"CREATE TABLE child (id int, FOREIGN KEY (id) REFERENCES t (id))", "INSERT INTO child VALUES (1)"},
		"a generated column":    {"ALTER TABLE t ADD COLUMN twice int AS (id * 2) STORED"},
		"an automatic sequence": {"ALTER TABLE t ADD COLUMN n int NOT NULL AUTO_INCREMENT UNIQUE"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			jdbctest.OnMySQL(t, func(t *testing.T, db string) {
				jdbctest.Exec(t, db, "CREATE TABLE t (id int PRIMARY KEY, name varchar(20) NOT NULL DEFAULT 'x' COMMENT 'theirs', KEY by_name (name)) COMMENT = 'ours'", "INSERT INTO t VALUES (1, 'old'), (100, 'gone')")
				jdbctest.Exec(t, db, also...)
				user := mysqlAs(t, db, "SELECT") // and on this table alone
				jdbctest.Exec(t, db, "GRANT UPDATE (name) ON t TO '"+userOf(user)+"'@'127.0.0.1'")
				const attached = `SELECT CONCAT('index ', index_name, column_name) FROM information_schema.statistics WHERE table_schema = DATABASE() AND table_name = 't' UNION ALL
					SELECT CONCAT('trigger ', trigger_name) FROM information_schema.triggers WHERE event_object_schema = DATABASE() UNION ALL
					SELECT CONCAT('key ', constraint_name, table_name, referenced_table_name) FROM information_schema.referential_constraints WHERE constraint_schema = DATABASE() UNION ALL
					SELECT CONCAT('grant ', grantee, column_name, privilege_type) FROM information_schema.column_privileges WHERE table_schema = DATABASE() UNION ALL
					SELECT CONCAT('column ', column_name, column_type, extra, column_comment, COALESCE(column_default, '')) FROM information_schema.columns WHERE table_schema = DATABASE() AND table_name = 't' UNION ALL
					SELECT CONCAT('comment ', table_comment) FROM information_schema.tables WHERE table_schema = DATABASE() AND table_name = 't' ORDER BY 1`
				before := jdbctest.Rows(t, db, attached)
				if err := write(t, defaultSink(t, db, schema, dropping), plugintest.Task(t, 1), batch(t, schema, many(3, nil)...)); err != nil {
					t.Fatal(err)
				}
				jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT id, name FROM t ORDER BY id"), "0|n0", "1|n1", "2|n2")
				jdbctest.WantRows(t, jdbctest.Rows(t, db, attached), before...)
				if name == "a view" {
					jdbctest.WantRows(t, jdbctest.Rows(t, user, "SELECT count(*) FROM v"), "3")
				}
				jdbctest.Exec(t, user, "UPDATE t SET name = 'mine' WHERE id = 1")
			})
		})
	}
}
