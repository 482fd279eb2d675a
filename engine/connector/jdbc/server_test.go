package jdbc

import (
	"fmt"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"seikan/appliance/testbed/parts"
)

var schemas atomic.Int64

// postgresDB returns the URL of a new schema on a real server, in which it runs the statements.
func postgresDB(t testing.TB, statements ...string) string {
	t.Helper()
	return postgresOf(t, "postgres", statements...)
}

// postgres17 does the same with a newer server.
func postgres17(t testing.TB, statements ...string) string {
	t.Helper()
	return postgresOf(t, "postgres17", statements...)
}

func postgresOf(t testing.TB, part string, statements ...string) string {
	t.Helper()
	name := strings.ToUpper(part)
	e := parts.Env(t, part, name+"_JDBC_URL", name+"_USER", name+"_PASSWORD")
	url := fmt.Sprintf("%s?user=%s&password=%s", e[name+"_JDBC_URL"], e[name+"_USER"], e[name+"_PASSWORD"])
	schema := fmt.Sprintf("t%d_%d", os.Getpid(), schemas.Add(1))
	exec(t, url, "CREATE SCHEMA "+schema)
	t.Cleanup(func() { exec(t, url, "DROP SCHEMA "+schema+" CASCADE") })
	url += "&currentSchema=" + schema
	exec(t, url, statements...)
	return url
}

// mysqlServer returns the URL of a new database on a real MySQL or MariaDB, in which it runs the statements.
func mysqlServer(t testing.TB, part string, statements ...string) string {
	t.Helper()
	name := strings.ToUpper(part)
	e := parts.Env(t, part, name+"_JDBC_URL", name+"_USER", name+"_PASSWORD")
	account := fmt.Sprintf("?user=%s&password=%s", e[name+"_USER"], e[name+"_PASSWORD"])
	server := e[name+"_JDBC_URL"]
	database := fmt.Sprintf("t%d_%d", os.Getpid(), schemas.Add(1))
	exec(t, server+account, "CREATE DATABASE "+database)
	t.Cleanup(func() { exec(t, server+account, "DROP DATABASE "+database) })
	url := server[:strings.LastIndexByte(server, '/')+1] + database + account
	exec(t, url, statements...)
	return url
}
