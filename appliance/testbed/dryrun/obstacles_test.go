//go:build databases

package dryrun

import (
	"cmp"
	"fmt"
	"os"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
)

// restricted creates a PostgreSQL user with all privileges for the tables so far, and returns the name and the options to log in.
func restricted(t *testing.T, d database) (user, login string) {
	user = fmt.Sprintf("dry%d_%d", os.Getpid(), jdbctest.Schemas.Add(1))
	schema := d.rows("SELECT current_schema()::text")[0]
	d.exec("CREATE ROLE " + user + " LOGIN PASSWORD 'another-secret'")
	t.Cleanup(func() { d.exec("DROP OWNED BY " + user + "; DROP ROLE " + user) })
	d.exec(fmt.Sprintf("GRANT USAGE ON SCHEMA %s TO %s; GRANT ALL ON ALL TABLES IN SCHEMA %[1]s TO %[2]s", schema, user))
	return user, account.ReplaceAllLiteralString(d.login(nil, false), "user="+user+"&password=another-secret")
}

func TestObstacles(t *testing.T) {
	const (
		plain     = "CREATE TABLE c (id int); "
		required  = "CREATE TABLE c (id int, x int NOT NULL)"
		secured   = plain + "ALTER TABLE c ENABLE ROW LEVEL SECURITY; "
		mustExist = "table = c, schema_save_mode = ERROR_WHEN_SCHEMA_NOT_EXIST"
		fill      = "give the column a default"
	)
	for name, c := range map[string]struct {
		target         func(*testing.T) database
		setup, reads   string
		sinks          string // their options, separated by |
		limited        bool
		forUser        string // a statement with the name of the limited user
		check, run     int
		found, runSays string
	}{
		"required in PostgreSQL": {target: postgres, setup: required, run: 1, found: fill, runSays: fill},
		"required in MySQL":      {target: mysql, setup: required, run: 1, found: fill, runSays: fill},
		"required in SQLite":     {target: sqlite, setup: required, run: 1, found: fill, runSays: fill},
		"required without rows":  {target: sqlite, setup: required, reads: `query = "SELECT id FROM a WHERE id = 0"`, found: fill},
		"identity":               {target: postgres, setup: "CREATE TABLE c (id int, x int GENERATED ALWAYS AS IDENTITY)", limited: true},
		"auto-increment":         {target: mysql, setup: "CREATE TABLE c (id int, x serial, y enum('a') NOT NULL)"},
		"rowid":                  {target: sqlite, setup: "CREATE TABLE c (id int, x integer NOT NULL PRIMARY KEY)"},
		"sequence": {target: postgres, setup: "CREATE TABLE c (id int, x serial)", limited: true, run: 1,
			found: "GRANT USAGE"},
		"no policy": {target: postgres, setup: secured, limited: true, run: 1, found: "no policy"},
		"policy":    {target: postgres, setup: secured + "CREATE POLICY p ON c USING (true)", limited: true},
		"read-only": {target: postgres, setup: plain, limited: true, run: 1, found: "is read-only",
			forUser: "ALTER ROLE %s SET default_transaction_read_only = on"},
		"ledger": {target: postgres, setup: plain + "CREATE TABLE seikan_ledger (attempt int)", limited: true,
			forUser: "REVOKE ALL ON seikan_ledger FROM %s", runSays: "GRANT SELECT, INSERT, UPDATE, DELETE ON TABLE"},
		"uuid": {target: postgres, setup: "CREATE TABLE c (id uuid)", run: 1, found: "UUID column"},
		"view": {target: postgres, setup: plain + "CREATE VIEW v AS TABLE c", sinks: "table = c, schema_save_mode = RECREATE_SCHEMA",
			check: 3, run: 1, found: "views depend"},
		"long name": {target: mysql, sinks: "table = " + strings.Repeat("x", 65), check: 3, run: 1, found: "64 characters"},
		"shared": {target: sqlite, reads: "table_list = [{ table_path = a }, { table_path = b }]",
			check: 3, run: 1, found: "without the column z"},
		"created before": {target: postgres, sinks: "table = c|" + mustExist},
		"created later":  {target: postgres, sinks: mustExist + "|table = c", check: 3, run: 1, found: "not exist"},
		"created by SQL": {target: postgres, found: "not exist",
			sinks: `table = d, data_save_mode = CUSTOM_PROCESSING, custom_sql = "` + plain + `"|` + mustExist},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			source, target := sqlite(t), c.target(t)
			source.exec("CREATE TABLE a (id int); INSERT INTO a VALUES (1); CREATE TABLE b (id int, z int)")
			if c.setup != "" {
				target.exec(c.setup)
			}
			user, login := "", target.login(nil, false)
			if c.limited {
				user, login = restricted(t, target)
			}
			if c.forUser != "" {
				target.exec(fmt.Sprintf(c.forUser, user))
			}
			var sinks strings.Builder
			for options := range strings.SplitSeq(cmp.Or(c.sinks, "table = c"), "|") {
				fmt.Fprintf(&sinks, "Jdbc { plugin_input = o, generate_sink_sql = true, %s, %s }\n", login, options)
			}
			seikan := commandFor(t, fmt.Sprintf("env { job.retry.times = 0 }\nsource { Jdbc { plugin_output = o, %s, %s } }\nsink { %s }",
				source.login(nil, false), cmp.Or(c.reads, "table_path = a"), &sinks))
			expect := func(command string, want int, text string) string {
				code, said := seikan(command)
				if code != want || !strings.Contains(said, text) {
					t.Errorf("%s exits with %d, want %d and %q", command, code, want, text)
				}
				return said
			}
			if said := expect("check", c.check, c.found); c.found == "" && strings.Contains(said, doubted) {
				t.Error("the check doubts a good job")
			}
			if c.check != 0 {
				expect("--check", 0, c.found)
			}
			expect("run", c.run, c.runSays)
		})
	}
}

func TestLenientCheckFailsForAWrongLogin(t *testing.T) {
	login := account.ReplaceAllLiteralString(postgres(t).login(nil, false), "user=nobody&password=wrong")
	seikan := commandFor(t, "source { FakeSource { schema { fields { id = int } } } }\n"+
		"sink { Jdbc { generate_sink_sql = true, is_exactly_once = false, table = c, "+login+" } }")
	if code, said := seikan("--check"); code != 1 || !strings.Contains(said, "SQLSTATE 28") {
		t.Errorf("the check exits with %d, want 1 for the login", code)
	}
}
