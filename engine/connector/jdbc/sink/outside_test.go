//go:build databases

package sink

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/connector/jdbc/source"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

func withForeignKeys(t *testing.T, test func(t *testing.T, db string)) {
	t.Parallel()
	for name, create := range map[string]func(t testing.TB) string{
		"SQLite":     func(t testing.TB) string { return jdbctest.URL(jdbctest.SQLiteFile(t)) + "?foreign_keys=on" },
		"PostgreSQL": func(t testing.TB) string { return jdbctest.PostgresDB(t) },
		"MySQL":      func(t testing.TB) string { return jdbctest.MySQLDB(t, "mysql") },
		"MariaDB":    func(t testing.TB) string { return jdbctest.MySQLDB(t, "mariadb") },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, create(t))
		})
	}
}

func childOf(name, parent, onDelete string) string {
	return tableFor(name, "FOREIGN KEY (ref) REFERENCES "+parent+" (id) ON DELETE "+onDelete)
}

// markedMirror is a replica that records why its tables are out of sync.
type markedMirror struct {
	*replica
	writer *writer
	marks  map[string]string
}

func newMarkedMirror(t *testing.T, db string, tables ...string) markedMirror {
	m := markedMirror{replica: newReplica(t, db, true, "is_exactly_once = false", tables...), marks: map[string]string{}}
	m.writer = m.w.(*writer)
	m.writer.task.OutOfSync = func(_ context.Context, table, reason string, _ bool) error {
		m.marks[table] = reason
		return nil
	}
	return m
}

func (m markedMirror) act(kind record.ActionKind, tables ...int) {
	m.Helper()
	for _, table := range tables {
		m.must(m.writer.Act(m.Context(), table, record.TableAction{Kind: kind, Pass: 1}))
	}
	m.must(m.apply())
}

// resync copies no rows into the first table.
func (m markedMirror) resync() {
	m.Helper()
	m.act(record.BeginPass, 0)
	m.act(record.EndPass, 0)
}

// marked checks and forgets why the first table is out of sync. With "", it must not be.
func (m markedMirror) marked(part string) {
	m.Helper()
	if got := m.marks[m.inputs[0].Table()]; !strings.Contains(got, part) || (part == "" && got != "") {
		m.Errorf("the reason for being out of sync is %q, want one with %q", got, part)
	}
	clear(m.marks)
}

func (m markedMirror) repair(rows ...string) error {
	s, err := m.writer.first.RepairSink()
	m.must(err)
	return write(m, s, plugintest.Task(m.T, 1), batch(m, m.inputs[0], rows...))
}

func TestOwnDeletionsSpareOutsideTables(t *testing.T) {
	withForeignKeys(t, func(t *testing.T, db string) {
		jdbctest.Exec(t, db, tableFor("users"), childOf("orders", "users", "CASCADE"),
			childOf("invoices", "orders", "CASCADE"), childOf("notes", "users", "SET NULL"),
			"INSERT INTO users VALUES (1, 0, 'a'), (2, 0, 'b'), (3, 0, 'c'), (4, 0, 'd')",
			"INSERT INTO orders VALUES (10, 1, 'a'), (11, 1, 'b'), (30, 3, 'c'), (40, 4, 'd')",
			"INSERT INTO invoices VALUES (7, 10, 'x')", "INSERT INTO notes VALUES (8, 2, 'y')")
		m := newMarkedMirror(t, db, "users", "orders")
		jdbctest.WantError(t, m.repair("-D|3|∅|∅", "-D|1|∅|∅"), "invoices")
		m.must(m.repair("-D|4|∅|∅"))
		m.has("users", "1|0|a 2|0|b 3|0|c")

		m.resync()
		m.marked("notes")
		m.has("users", "1|0|a 2|0|b")
		m.act(record.Clear, 0, 1)
		m.marked("notes")
		m.has("orders", "10|1|a")
		jdbctest.WantError(t, emptyTogether(t.Context(), m.writer.first.siblings(), slog.New(slog.DiscardHandler)), "foreign key")
		m.has("notes", "8|2|y")

		jdbctest.Exec(t, db, "DELETE FROM notes")
		m.resync()
		m.marked("invoices")
		m.has("invoices", "7|10|x")
		m.must(m.apply("0 -D|1|0|a"))
		m.has("invoices", "")
	})
}

func TestAPassFollowsATreeToAnOutsideTable(t *testing.T) {
	withForeignKeys(t, func(t *testing.T, db string) {
		rows := "(1, NULL, 'a'), (2, NULL, 'a')"
		for id := 3; id <= 20; id++ { // the odd and the even rows form two branches
			rows += fmt.Sprintf(", (%d, %d, 'a')", id, id-2)
		}
		jdbctest.Exec(t, db, childOf("tree", "tree", "CASCADE"), childOf("notes", "tree", "CASCADE"),
			"INSERT INTO tree VALUES "+rows, "INSERT INTO notes VALUES (1, 19, 'x')")
		m := newMarkedMirror(t, db, "tree")
		m.resync()
		m.marked("notes")
		m.has("notes", "1|19|x")
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT count(*), min(id % 2) FROM tree"), "10|1")
		jdbctest.Exec(t, db, "DELETE FROM notes")
		m.resync()
		m.marked("")
		m.has("tree", "")
	})
}

func TestAChangedKeyDeletesNoOutsideRows(t *testing.T) {
	withForeignKeys(t, func(t *testing.T, db string) {
		jdbctest.Exec(t, db, tableFor("users"), childOf("moving", "users", "CASCADE ON UPDATE CASCADE"), childOf("notes", "users", "CASCADE"),
			"INSERT INTO users VALUES (1, 0, 'a'), (2, 0, 'b'), (3, 0, 'c')",
			"INSERT INTO moving VALUES (7, 1, 'x')", "INSERT INTO notes VALUES (8, 2, 'y')")
		m := newMarkedMirror(t, db, "users")
		m.must(m.apply("0 -D|1|0|a~", "0 +I|11|0|a", "0 -U|3|0|c", "0 +U|13|0|c"))
		m.marked("")
		m.must(m.apply("0 -D|2|0|b~", "0 +I|12|0|b"))
		m.marked("notes")
		m.has("users", "2|0|b 11|0|a 12|0|b 13|0|c")
		m.has("moving", "7|11|x")
		m.has("notes", "8|2|y")
	})
}

// Row 2 gets another parent. Whether that succeeds depends on when the database runs its cascades.
func TestAReplacementSparesOutsideTables(t *testing.T) {
	withForeignKeys(t, func(t *testing.T, db string) {
		jdbctest.Exec(t, db, childOf("t", "t", "CASCADE"), childOf("notes", "t", "CASCADE"),
			"INSERT INTO t VALUES (1, NULL, 'a'), (2, 1, 'b')", "INSERT INTO notes VALUES (8, 2, 'y')")
		in := jdbctest.SchemaOf("id int", "ref int", "note string")
		for _, mode := range []string{"data_save_mode = DROP_DATA", "schema_save_mode = RECREATE_SCHEMA"} {
			task := plugintest.Task(t, 1)
			task.JobID = mode
			err := write(t, mustSink(t, db, in, generated+mode), task, batch(t, in, "+I|3|∅|c", "+I|2|3|b"))
			if strings.Contains(db, "sqlite") {
				jdbctest.WantError(t, err, "notes")
			}
			jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT id FROM notes"), "8")
		}
		drop, err := mustSink(t, db, in, generated).(plugin.Dropper).FindDrop(t.Context(), "")
		if err != nil || drop.Do(t.Context()) == nil {
			t.Errorf("the drop of a referenced table is not found, or succeeds: %v", err)
		}
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT id FROM notes"), "8")
	})
}

func TestAPassSparesTheReferrersOfAPartition(t *testing.T) {
	t.Parallel()
	db := jdbctest.PostgresDB(t, tableFor("users")+" PARTITION BY RANGE (id)", "CREATE TABLE rest PARTITION OF users DEFAULT",
		childOf("notes", "rest", "SET DEFAULT"), childOf("logins", "users", "CASCADE"),
		"INSERT INTO users VALUES (1, 0, 'a'), (2, 0, 'b'), (3, 0, 'c')",
		"INSERT INTO notes VALUES (7, 1, 'x')", "INSERT INTO logins VALUES (8, 2, 'y')")
	for _, table := range []string{"users", "rest"} {
		m := newMarkedMirror(t, db, table)
		m.resync()
		m.marked("notes")
		m.has("users", "1|0|a 2|0|b")
	}
}

func TestAPassSparesRowsThatTheUserCannotSee(t *testing.T) {
	t.Parallel()
	const role = "pg_signal_backend" // a predefined role without privileges on tables
	db := jdbctest.PostgresDB(t, tableFor("users"), childOf("notes", "users", "CASCADE"), "GRANT ALL ON users TO "+role,
		"INSERT INTO users VALUES (1, 0, 'a')", "INSERT INTO notes VALUES (7, 1, 'x')")
	m := newMarkedMirror(t, db, "users")
	jdbctest.Exec(t, db, "GRANT USAGE ON SCHEMA "+jdbctest.Rows(t, db, "SELECT current_schema()::text")[0]+" TO "+role)
	m.must(m.writer.exec(t.Context(), "SET ROLE "+role))
	for _, change := range []string{"SELECT 1", "GRANT SELECT ON notes TO " + role + "; ALTER TABLE notes ENABLE ROW LEVEL SECURITY"} {
		jdbctest.Exec(t, db, change)
		m.act(record.Clear, 0)
		m.marked("cannot see")
		m.has("notes", "7|1|x")
	}
}

// counts checks how many rows of the first table a count and a comparison find.
func (m markedMirror) counts(want int) {
	m.Helper()
	s, task := m.writer.first, plugintest.Task(m.T, 1)
	counted, err := s.CountTarget(m.Context(), task, 0)
	m.must(err)
	written, err := s.ReadBack(jdbctest.Options(m, Spec(), m.db, generated))
	m.must(err)
	opts, _ := source.Spec().Parse(written.Block)
	comparison := jdbctest.Job(m)
	comparison.Inherited = written.Inherited
	target, err := source.New(m.Context(), comparison, opts)
	m.must(err)
	rows, err := jdbctest.ReadAll(m, target, task, jdbctest.SplitsOf(m, target)...)
	m.must(err)
	if counted != int64(want) || len(rows) != want {
		m.Errorf("%d rows are counted and %d are compared, want %d", counted, len(rows), want)
	}
}

func TestChangesSpareInheritingTables(t *testing.T) {
	t.Parallel()
	db := jdbctest.PostgresDB(t, tableFor("t"), "CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END'",
		"CREATE TRIGGER stamp BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION f()")
	m := newMarkedMirror(t, db, "t")
	m.must(m.apply("0 +I|1|0|a", "0 +I|2|0|b"))
	jdbctest.Exec(t, db, "CREATE TABLE archive () INHERITS (t)", "INSERT INTO archive SELECT * FROM t")
	m.must(m.apply("0 -D|1|0|a", "0 +U|2|5|∅?"))
	m.has("ONLY t", "2|5|b")
	m.counts(1)
	m.resync()
	m.marked("")
	m.must(m.writer.first.truncate(t.Context(), m.writer.conn))
	m.has("t", "1|0|a 2|0|b")
}

func TestChangesFollowRoutedRows(t *testing.T) {
	t.Parallel()
	const function = "CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO part VALUES (NEW.*); %s RETURN NULL; END';" +
		"CREATE TRIGGER route %s INSERT ON t FOR EACH ROW EXECUTE FUNCTION f()"
	for name, routing := range map[string]string{
		"before": fmt.Sprintf(function, "", "BEFORE"),
		"after":  fmt.Sprintf(function, "DELETE FROM ONLY t WHERE id = NEW.id;", "AFTER"),
		"rule":   "CREATE RULE route AS ON INSERT TO t DO INSTEAD INSERT INTO part VALUES (NEW.*)",
	} {
		t.Run(name, func(t *testing.T) {
			db := jdbctest.PostgresDB(t, tableFor("t"))
			m := newMarkedMirror(t, db, "t")
			m.must(m.apply("0 +I|1|0|a"))
			jdbctest.Exec(t, db, "CREATE TABLE part () INHERITS (t)", routing, "INSERT INTO t VALUES (2, 0, 'b'), (3, 0, 'c')")
			m.writer.tables[0].routingRead = time.Time{}
			m.must(m.apply("0 -D|2|0|b", "0 +U|3|5|∅?"))
			m.has("t", "1|0|a 3|5|c")
			m.counts(2)
			m.act(record.Clear, 0)
			m.marked("inherit")
			m.has("t", "3|5|c")
		})
	}
}

func TestARowThatLeavesAFilterDeletesNoOutsideRows(t *testing.T) {
	withForeignKeys(t, func(t *testing.T, db string) {
		jdbctest.Exec(t, db, tableFor("users"), childOf("notes", "users", "CASCADE"),
			"INSERT INTO users VALUES (1, 0, 'a'), (2, 0, 'b'), (3, 0, 'c')", "INSERT INTO notes VALUES (7, 2, 'x'), (8, 3, 'y')")
		m := newMarkedMirror(t, db, "users")
		m.must(m.apply("0 -D|1|0|a!", "0 -D|3|0|c"))
		m.marked("")
		m.must(m.apply("0 -D|2|0|b!", "0 +I|2|0|b"))
		m.marked("")
		m.must(m.apply("0 -D|2|0|b!", "0 +I|4|0|d"))
		m.marked("notes")
		m.has("users", "2|0|b 4|0|d")
		m.has("notes", "7|2|x")
	})
}

func TestARowThatLeavesAFilterChangesNoOtherRows(t *testing.T) {
	withForeignKeys(t, func(t *testing.T, db string) {
		jdbctest.Exec(t, db, tableFor("users"), childOf("orders", "users", "CASCADE"),
			childOf("posts", "users", "SET NULL"), childOf("bills", "users", "RESTRICT"),
			"INSERT INTO users VALUES (1, 0, 'a'), (2, 0, 'b'), (3, 0, 'c'), (4, 0, 'd'), (5, 0, 'e'), (6, 0, 'f')",
			"INSERT INTO orders VALUES (10, 1, 'a'), (40, 4, 'd'), (60, 6, 'f')",
			"INSERT INTO posts VALUES (20, 2, 'b')", "INSERT INTO bills VALUES (30, 3, 'c')")
		m := newMarkedMirror(t, db, "users", "orders", "posts")
		m.must(m.apply("0 -D|4|0|d!", "0 -D|5|0|e!", "1 -D|40|4|d!"))
		m.must(m.apply("0 -D|6|0|f!", "1 -D|60|6|f", "0 -D|6|0|f", "0 +I|6|0|new"))
		m.marked("")
		for i, child := range []string{"orders", "posts", "bills"} {
			m.must(m.apply(fmt.Sprintf("0 -D|%d|0|∅!", i+1)))
			m.marked(child)
		}
		m.has("users", "1|0|a 2|0|b 3|0|c 6|0|new")
		m.has("orders", "10|1|a")
		m.has("posts", "20|2|b")

		m.writer.tables[0].s.Derivation = &plugin.Derivation{Filtered: true}
		jdbctest.Exec(t, db, "DELETE FROM bills", "DROP TABLE bills")
		m.resync()
		m.marked("drop the foreign key; then resync")
		m.has("users", "1|0|a 2|0|b")
		jdbctest.Exec(t, db, "DELETE FROM orders", "DELETE FROM posts")
		m.resync()
		m.marked("")
		m.has("users", "")
	})
}

func TestRowsThatReferOnlyToEachOtherLeaveAFilter(t *testing.T) {
	withForeignKeys(t, func(t *testing.T, db string) {
		for i, onDelete := range []string{"CASCADE", "SET NULL", "NO ACTION", "RESTRICT"} {
			table := fmt.Sprint("t", i)
			jdbctest.Exec(t, db, childOf(table, table, onDelete),
				"INSERT INTO "+table+" VALUES (1, 1, 'a'), (2, NULL, 'b'), (3, 2, 'c'), (4, 4, 'd'), (5, 4, 'e'), (6, 5, 'f')",
				"UPDATE "+table+" SET ref = 3 WHERE id = 2")
			m := newMarkedMirror(t, db, table)
			m.must(m.apply("0 -D|4|4|d!", "0 -D|5|4|e!"))
			m.marked(table)
			m.must(m.apply("0 -D|2|3|b!"))
			m.marked(table)
			m.must(m.apply("0 -D|1|1|a!", "0 -D|2|3|b!", "0 -D|3|2|c!"))
			want, mark := "", ""
			switch isSQLite := strings.HasPrefix(db, "jdbc:sqlite"); {
			case isSQLite && onDelete == "RESTRICT":
				want, mark = "2|3|b 3|2|c ", table
			case !isSQLite && !strings.HasPrefix(db, "jdbc:postgresql") && i >= 2:
				want, mark = "1|1|a 2|3|b 3|2|c ", table
			}
			m.marked(mark)
			m.has(table, want+"4|4|d 5|4|e 6|5|f")
		}
	})
}
