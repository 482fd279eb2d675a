//go:build connectors

package contract

import (
	"fmt"
	"net"
	"path/filepath"
	"strings"
	"testing"

	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/seeds"
)

// databaseCase is the Jdbc connector. block has its connection options, and sql runs a statement with the database's own client.
func databaseCase(block, table string, sql func(string) (string, error)) Case {
	return Case{Keyed: true, SaveModes: true,
		Sink:   fmt.Sprintf("%s, table = %q, generate_sink_sql = true, primary_keys = [id]", block, table),
		Source: fmt.Sprintf("%s, table_path = %q", block, table),
		Refuse: func(table string) error {
			_, err := sql("CREATE TABLE " + table + " (id bigint PRIMARY KEY, name text CHECK (name <> 'bad'))")
			return err
		}}
}

// runDatabase runs all checks, and some again without a key, where only the ledger prevents duplicates.
func runDatabase(t *testing.T, c Case) {
	Run(t, c)
	c.Sink = strings.TrimSuffix(c.Sink, ", primary_keys = [id]")
	c.Keyed = false
	t.Run("without a key", func(t *testing.T) { Run(t, c, seeds.Plus([]string{"cut connection"}, "kill")...) })
}

func TestPostgreSQLKeepsTheContract(t *testing.T) {
	t.Parallel()
	server := parts.Own(t, "postgres")
	e := server.Env
	psql := func(sql string) (string, error) { return Client("psql", e["POSTGRES_URL"], "-Atc", sql) }
	block := fmt.Sprintf(`Jdbc { url = "jdbc:postgresql://@ADDR@/%s", user = %s, password = "@PASSWORD@"`, e["POSTGRES_DB"], e["POSTGRES_USER"])
	c := databaseCase(block, "public.@TABLE@", psql)
	c.Unreadable = block + `, query = "SELECT name::int AS n FROM @TABLE@"`
	c.Addr, c.Password = e["POSTGRES_ADDR"], e["POSTGRES_PASSWORD"]
	c.Restart = restarting(server)
	c.Without = []string{"c_vector"}
	c.WriteOnly = []string{"c_map", "c_row"} // they come back as text
	c.Target = InPostgreSQL(psql)
	c.Tables = func() (string, error) { return psql("SELECT tablename FROM pg_tables") }
	c.Rows = func(table string) (string, error) { return psql("SELECT to_json(t) FROM " + table + " t") }
	c.Thorough = true
	runDatabase(t, c)
}

func TestMySQLKeepsTheContract(t *testing.T) {
	t.Parallel()
	server := parts.Own(t, "mysql")
	e := server.Env
	host, port, _ := net.SplitHostPort(e["MYSQL_ADDR"])
	mysql := func(sql string) (string, error) {
		return Client(e["MYSQL_CLIENT"], "--no-defaults", "--default-character-set=utf8mb4", "--raw", "-NB", "-h"+host, "-P"+port,
			"-u"+e["MYSQL_USER"], "-p"+e["MYSQL_PASSWORD"], e["MYSQL_DB"], "-e", "SET time_zone = '+00:00'; "+sql)
	}
	block := fmt.Sprintf(`Jdbc { url = "jdbc:mysql://@ADDR@/%s", user = %s, password = "@PASSWORD@"`, e["MYSQL_DB"], e["MYSQL_USER"])
	c := databaseCase(block, e["MYSQL_DB"]+".@TABLE@", mysql)
	c.Unreadable = block + `, query = "SELECT UUID_TO_BIN(name) AS n FROM @TABLE@"`
	c.Addr, c.Password = e["MYSQL_ADDR"], e["MYSQL_PASSWORD"]
	c.Restart = restarting(server)
	c.Without = []string{"c_vector"}
	c.WriteOnly = []string{"c_instant", "c_array", "c_map", "c_row"} // they come back as a timestamp in UTC, and as text
	c.Target = InMySQL(mysql)
	c.Tables = func() (string, error) { return mysql("SHOW TABLES") }
	c.Rows = jsonRows(mysql, "SELECT column_name FROM information_schema.columns WHERE table_schema = DATABASE() AND table_name = '%s'", map[string]string{
		"c_boolean":   "CAST(ELT(c_boolean + 1, 'false', 'true') AS JSON)",
		"c_float":     "ROUND(CAST(c_float AS DOUBLE), 7)",
		"c_bytes":     "TO_BASE64(c_bytes)",
		"c_time":      "REPLACE(c_time, '.000000', '')",
		"c_timestamp": "REPLACE(c_timestamp, ' ', 'T')",
		"c_instant":   "DATE_FORMAT(c_instant, '%Y-%m-%dT%T.%fZ')",
		"c_array":     "CAST(c_array AS JSON)",
		"c_map":       "CAST(c_map AS JSON)",
		"c_row":       "CAST(c_row AS JSON)",
	})
	runDatabase(t, c)
}

func TestSQLiteKeepsTheContract(t *testing.T) {
	t.Parallel()
	parts.Own(t, "sqlite") // installs the client
	file := filepath.Join(t.TempDir(), "shared.db")
	sqlite := func(sql string) (string, error) { return Client("sqlite3", "-cmd", ".timeout 60000", file, sql) }
	c := databaseCase(fmt.Sprintf(`Jdbc { url = "jdbc:sqlite:%s"`, file), "@TABLE@", sqlite)
	c.Unreadable = fmt.Sprintf(`Jdbc { url = "jdbc:sqlite:%s", query = "SELECT id FROM @TABLE@ WHERE json_extract(1, name)"`, file)
	c.Without = []string{"c_vector"}
	c.WriteOnly = []string{"c_float", "c_array", "c_map", "c_row"} // they come back as a double, and as text
	c.Target = InSQLite(sqlite)
	c.Tables = func() (string, error) { return sqlite("SELECT name FROM sqlite_schema WHERE type = 'table'") }
	c.Rows = jsonRows(sqlite, "SELECT name FROM pragma_table_info('%s')", map[string]string{
		"c_boolean": "json(CASE c_boolean WHEN 0 THEN 'false' WHEN 1 THEN 'true' END)",
		"c_float":   "round(c_float, 7)",
		// SQLite prints the last digit of the lowest double wrongly, so that value is compared by its mantissa and exponent.
		"c_double":    "json(CASE WHEN c_double = ieee754(-9007199254740991, 971) THEN '-1.7976931348623157e308' WHEN c_double THEN printf('%!.17g', c_double) END)",
		"c_decimal":   "json(c_decimal)",
		"c_timestamp": "replace(c_timestamp, ' ', 'T')",
		"c_array":     "json(c_array)",
		"c_map":       "json(c_map)",
		"c_row":       "json(c_row)",
		"c_bytes":     `iif(c_bytes IS NULL, NULL, '\x' || hex(c_bytes))`,
	})
	runDatabase(t, c)
}

func TestARefusedTypeNamesItsTable(t *testing.T) {
	t.Parallel()
	sh := NewShell(t)
	job := sh.Job("", sh.Input("schema { fields { v = float_vector } }", "{}"), `Jdbc { url = "jdbc:sqlite:a.db", table = points, generate_sink_sql = true }`)
	sh.Fails("table .*points.*: column v: SQLite has no type", sh.Run("check", job))
}
