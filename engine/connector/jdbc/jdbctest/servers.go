package jdbctest

import (
	"fmt"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"seikan/appliance/testbed/parts"
)

// Schemas numbers the schemas, databases and users that a test process creates.
var Schemas atomic.Int64

// PostgresDB returns the URL of a new schema on a real server, in which it runs the statements.
func PostgresDB(t testing.TB, statements ...string) string {
	t.Helper()
	return PostgresOf(t, "postgres", statements...)
}

// Postgres17 does the same with a newer server.
func Postgres17(t testing.TB, statements ...string) string {
	t.Helper()
	return PostgresOf(t, "postgres17", statements...)
}

// PostgresOf is PostgresDB on the named part of the test bed.
func PostgresOf(t testing.TB, part string, statements ...string) string {
	t.Helper()
	name := strings.ToUpper(part)
	e := parts.Env(t, part, name+"_JDBC_URL", name+"_USER", name+"_PASSWORD")
	url := fmt.Sprintf("%s?user=%s&password=%s", e[name+"_JDBC_URL"], e[name+"_USER"], e[name+"_PASSWORD"])
	schema := fmt.Sprintf("t%d_%d", os.Getpid(), Schemas.Add(1))
	Exec(t, url, "CREATE SCHEMA "+schema)
	t.Cleanup(func() { Exec(t, url, "DROP SCHEMA "+schema+" CASCADE") })
	url += "&currentSchema=" + schema
	Exec(t, url, statements...)
	return url
}

// PostgresAlone returns the URL of a new database on the named part, in whose schema public it runs the statements. It is for tests
// that list or search all schemas, which in the database of PostgresDB would find those of concurrent tests.
func PostgresAlone(t testing.TB, part string, statements ...string) string {
	t.Helper()
	return newDatabase(t, part, " WITH (FORCE)", statements)
}

// MySQLDB returns the URL of a new database on a real MySQL or MariaDB, in which it runs the statements.
func MySQLDB(t testing.TB, part string, statements ...string) string {
	t.Helper()
	return newDatabase(t, part, "", statements)
}

func newDatabase(t testing.TB, part, dropOptions string, statements []string) string {
	t.Helper()
	name := strings.ToUpper(part)
	e := parts.Env(t, part, name+"_JDBC_URL", name+"_USER", name+"_PASSWORD")
	account := fmt.Sprintf("?user=%s&password=%s", e[name+"_USER"], e[name+"_PASSWORD"])
	server := e[name+"_JDBC_URL"]
	database := fmt.Sprintf("t%d_%d", os.Getpid(), Schemas.Add(1))
	Exec(t, server+account, "CREATE DATABASE "+database)
	t.Cleanup(func() { Exec(t, server+account, "DROP DATABASE "+database+dropOptions) })
	url := server[:strings.LastIndexByte(server, '/')+1] + database + account
	Exec(t, url, statements...)
	return url
}

// OnMySQL runs a test with a new database on each of the servers.
func OnMySQL(t *testing.T, test func(t *testing.T, db string)) {
	for _, part := range []string{"mysql", "mariadb"} {
		t.Run(part, func(t *testing.T) {
			t.Parallel()
			test(t, MySQLDB(t, part))
		})
	}
}
