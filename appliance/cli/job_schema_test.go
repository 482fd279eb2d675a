package cli_test

import (
	"fmt"
	"testing"

	"seikan/appliance/testbed/seeds"
	"seikan/db/state"
)

// schemaJob creates the table users in shop.db, and returns the file of a job that copies it to the table out of the same
// database.
func (b *bench) schemaJob(env, source, transform, sink string) string {
	b.wantSQLite(`CREATE TABLE IF NOT EXISTS users (id int PRIMARY KEY, mail text, fax text);
		INSERT OR IGNORE INTO users(id, mail) VALUES (1, 'a'); SELECT 1`, "1")
	url := "jdbc:sqlite:" + b.dir + "/shop.db"
	return b.file("users.conf", fmt.Sprintf(`env { job.name = users, job.retry.times = 0
%s }
source { Jdbc { url = %q, table_path = users
%s } }
transform { %s }
sink { Jdbc { url = %q, table = out, generate_sink_sql = true
%s } }`, env, url, source, transform, url, sink))
}

const columnsOfOut = "SELECT group_concat(name, ' ') FROM pragma_table_info('out')"

func (b *bench) schemaChangeID() string {
	var changes []state.SchemaChange
	b.decode(&changes, "jobs", "schema", "users", "-o", "json")
	if len(changes) != 1 {
		b.t.Fatalf("the changes are %+v", changes)
	}
	return changes[0].ID
}

func TestAnIncrementalJobCopiesWhatItMissedAfterAnApproval(t *testing.T) {
	b := newBench(t)
	file := b.schemaJob("schema-changes = ask", "incremental_column = id", "FieldRename { prefix = u_ }", "")
	b.wantSQLite("UPDATE users SET fax = 'f'; SELECT 1", "1")
	b.run("run", file).check(t, 0, nil, nil)
	b.wantSQLite("ALTER TABLE users ADD level int; ALTER TABLE users DROP fax; INSERT INTO users VALUES (2, 'b', 2); SELECT 1", "1")
	b.run("run", file).check(t, 0, []string{"until the change is approved"}, nil)
	b.wantSQLite(columnsOfOut, "u_id u_mail u_fax")
	b.wantSQLite("SELECT group_concat(u_mail || coalesce(u_fax, '-')) FROM out", "af,b-")
	b.run("jobs", "schema", "users").
		check(t, 0, []string{"waits for approval", "dropped  fax", "added    level", "copies the table again"}, nil)

	shown := b.schemaChangeID()
	b.wantSQLite("ALTER TABLE users ADD city text; UPDATE users SET level = id, city = 'Faro'; SELECT 1", "1")
	b.run("run", file).check(t, 0, nil, nil)
	b.run("jobs", "schema", "users", "--approve", "--change", shown).check(t, 1, nil, []string{"changed again"})
	b.run("jobs", "schema", "users", "--approve", "users").check(t, 0, []string{"the next run applies"}, nil)
	b.run("run", file, "--strict").check(t, 0, []string{"the approval leaves"}, nil)
	b.wantSQLite("SELECT group_concat(u_level || u_city || coalesce(u_fax, '-')) FROM out", "1Farof,2Faro-")
	b.run("jobs", "schema", "users").check(t, 0, []string{"no schema changes"}, nil)
}

func TestApplyAsksBeforeItDropsAColumn(t *testing.T) {
	b := newBench(t)
	file := b.schemaJob("schema-changes = apply", "", "", "")
	b.run("run", file).check(t, 0, nil, nil)
	b.wantSQLite("ALTER TABLE users ADD level int; UPDATE users SET level = 7, fax = 'f'; SELECT 1", "1")
	b.run("run", file).check(t, 0, nil, nil)
	b.wantSQLite("SELECT level FROM out", "7")
	b.wantSQLite("ALTER TABLE users DROP fax; SELECT 1", "1")
	b.run("run", file).check(t, 0, nil, nil)
	b.run("jobs", "schema", "users", "--ignore").check(t, 0, []string{"ignored"}, nil)
	b.run("run", file).check(t, 0, []string{"is ignored"}, nil)
	b.wantSQLite(columnsOfOut, "id mail fax level")
	b.wantSQLite("SELECT coalesce(fax, '-') FROM out", "f")
	b.run("jobs", "schema", "users", "--approve", "--drop-columns").check(t, 1, nil, []string{"nothing was changed"})
	b.run("jobs", "schema", "users", "--approve", "--drop-columns", "--yes").check(t, 0, nil, nil)
	b.run("run", file).check(t, 0, nil, nil)
	b.wantSQLite(columnsOfOut, "id mail level")
	b.run("run", b.schemaJob("schema-changes = ask", "", "", "evolve_schema = true")).check(t, 3, nil, []string{"conflicts with"})
}

func TestANewColumnOfAMaskedTableWaits(t *testing.T) {
	b := newBench(t)
	file := b.schemaJob("", "", `Mask { columns { mail = "null" } }`, "evolve_schema = true")
	b.run("run", file).check(t, 0, nil, nil)
	b.wantSQLite("ALTER TABLE users ADD mobile text; UPDATE users SET mobile = '555-0100'; SELECT 1", "1")
	b.run("run", file).check(t, 0, nil, nil)
	b.wantSQLite(columnsOfOut, "id mail fax")
	file = b.schemaJob("", "", `Mask { columns { mail = "null", mobile = "keep_last:2" } }`, "evolve_schema = true")
	b.run("run", file).check(t, 1, nil, []string{"cannot run with the old columns"})
	b.run("jobs", "schema", "users", "--approve").check(t, 0, nil, []string{"The table has masks"})
	b.run("run", file).check(t, 0, nil, nil)
	b.wantSQLite("SELECT mobile LIKE '%00' AND mobile NOT LIKE '555%' FROM out", "1")
}

func TestANewColumnWaitsAlthoughItsSourceHasMoved(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	t.Run("swapped", func(t *testing.T) { moveSourceAndAddColumn(t, "teams", "users") })
	t.Run("to a new pipeline", func(t *testing.T) { moveSourceAndAddColumn(t, "teams", "rooms", "users") })
}

// moveSourceAndAddColumn runs a job that reads users and teams, and then one that reads the tables of order.
func moveSourceAndAddColumn(t *testing.T, order ...string) {
	b := newBench(t)
	b.wantSQLite(`CREATE TABLE users (id int PRIMARY KEY); CREATE TABLE teams (id int PRIMARY KEY);
			CREATE TABLE rooms (id int PRIMARY KEY); INSERT INTO users VALUES (1); SELECT 1`, "1")
	jobOf := func(tables ...string) string {
		url := "jdbc:sqlite:" + b.dir + "/shop.db"
		var sources, sinks string
		for _, table := range tables {
			sources += fmt.Sprintf("Jdbc { url = %q, table_path = %[2]s, plugin_output = %[2]s }\n", url, table)
			sinks += fmt.Sprintf("Jdbc { url = %q, table = out_%[2]s, plugin_input = %[2]s, generate_sink_sql = true }\n", url, table)
		}
		const format = "env { job.name = users, schema-changes = ask }\nsource { %s }\nsink { %s }"
		return b.file("users.conf", fmt.Sprintf(format, sources, sinks))
	}
	const columns = "SELECT group_concat(name, ' ') FROM pragma_table_info('out_users')"
	b.run("run", jobOf("users", "teams")).check(t, 0, nil, nil)
	b.wantSQLite("ALTER TABLE users ADD mobile text; SELECT 1", "1")
	file := jobOf(order...)
	for range 2 {
		b.run("run", file).check(t, 0, []string{"until the change is approved"}, nil)
		b.wantSQLite(columns, "id")
	}
	b.run("jobs", "schema", "users", "--approve").check(t, 0, nil, nil)
	b.run("run", file).check(t, 0, nil, nil)
	b.wantSQLite(columns, "id mobile")
}

func TestATransformGetsNullForADroppedColumn(t *testing.T) {
	b := newBench(t)
	file := b.schemaJob("schema-changes = ignore", "", "Filter { include_fields = [id, fax] }", "")
	b.run("run", file).check(t, 0, nil, nil)
	b.wantSQLite("ALTER TABLE users DROP fax; INSERT INTO users VALUES (2, 'b'); SELECT 1", "1")
	b.run("run", file).check(t, 0, []string{"is ignored"}, nil)
	b.wantSQLite("SELECT count(*) || ' ' || count(fax) FROM out", "2 0")
}

func TestAChangeSaysThatADroppedColumnLosesItsValues(t *testing.T) {
	b := newBench(t)
	file := b.schemaJob("schema-changes = ask", "", "", "data_save_mode = DROP_DATA")
	b.run("run", file).check(t, 0, nil, nil)
	b.wantSQLite("ALTER TABLE users DROP fax; SELECT 1", "1")
	b.run("run", file).check(t, 0, nil, nil)
	b.run("jobs", "schema", "users").check(t, 0, []string{"loses its values in dropped columns"}, nil)
	b.run("jobs", "schema", "users", "--approve").check(t, 0, nil, nil)
	b.run("run", file).check(t, 0, nil, nil)
	b.run("jobs", "report", "users").check(t, 0, []string{"values_nulled", "fax"}, nil)
}
