//go:build databases

package dryrun

import (
	"crypto/sha256"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
)

// database is a new, empty database.
type database struct {
	plugin string
	engine string // follows the columns in CREATE TABLE
	exec   func(statement string)
	rows   func(query string) []string
	// contents returns the definitions of all tables, or a digest of them.
	contents func() []string
	// login returns the options that connect to the database. If limited, the user has random privileges for the tables so far.
	login func(r *rand.Rand, limited bool) string
}

func jdbcDatabase(t *testing.T, url, catalog string) database {
	return database{
		plugin:   "Jdbc",
		exec:     func(statement string) { jdbctest.Exec(t, url, statement) },
		rows:     func(query string) []string { return jdbctest.Rows(t, url, query) },
		contents: func() []string { return jdbctest.Rows(t, url, catalog) },
	}
}

var account = regexp.MustCompile("user=[^&]*&password=[^&]*")

// limitedLogin returns a database.login whose limited user is created by create, and gets most of some grants.
func limitedLogin(t *testing.T, url string, create func(user string), grants ...string) func(*rand.Rand, bool) string {
	return func(r *rand.Rand, limited bool) string {
		if !limited {
			return fmt.Sprintf("url = %q", url)
		}
		user := fmt.Sprintf("dry%d_%d", os.Getpid(), jdbctest.Schemas.Add(1))
		create(user)
		var statements []string
		for _, grant := range grants {
			if r.IntN(4) > 0 {
				statements = append(statements, "GRANT "+grant+" TO "+user)
			}
		}
		t.Log(statements)
		jdbctest.Exec(t, url, statements...)
		return fmt.Sprintf("url = %q", account.ReplaceAllLiteralString(url, "user="+user+"&password=another-secret"))
	}
}

func postgres(t *testing.T) database {
	url := jdbctest.PostgresDB(t)
	schema := url[strings.LastIndexByte(url, '=')+1:]
	d := jdbcDatabase(t, url, `SELECT c.oid::text, relname::text, attname::text, format_type(atttypid, atttypmod)
FROM pg_class c JOIN pg_attribute ON attrelid = c.oid WHERE relnamespace = current_schema()::regnamespace ORDER BY 2, 3`)
	create := func(user string) {
		jdbctest.Exec(t, url, "CREATE ROLE "+user+" LOGIN PASSWORD 'another-secret'", "GRANT USAGE ON SCHEMA "+schema+" TO "+user)
		t.Cleanup(func() { jdbctest.Exec(t, url, "DROP OWNED BY "+user, "DROP ROLE "+user) })
	}
	on := " ON ALL TABLES IN SCHEMA " + schema
	d.login = limitedLogin(t, url, create, "CREATE ON SCHEMA "+schema, "SELECT"+on, "INSERT"+on, "UPDATE"+on, "DELETE, TRUNCATE"+on)
	return d
}

func mysql(t *testing.T) database {
	url := jdbctest.MySQLDB(t, "mysql")
	d := jdbcDatabase(t, url,
		"SELECT table_name, column_name, column_type FROM information_schema.columns WHERE table_schema = DATABASE() ORDER BY 1, 2")
	create := func(user string) {
		jdbctest.Exec(t, url, "CREATE USER "+user+" IDENTIFIED BY 'another-secret'", "GRANT DELETE ON * TO "+user)
		t.Cleanup(func() { jdbctest.Exec(t, url, "DROP USER "+user) })
	}
	d.login = limitedLogin(t, url, create, "CREATE ON *", "SELECT ON *", "INSERT ON *", "UPDATE ON *", "DROP ON *", "ALTER, LOCK TABLES ON *")
	return d
}

func sqlite(t *testing.T) database {
	path := filepath.Join(t.TempDir(), "shop.db")
	d := jdbcDatabase(t, path, "")
	d.login = func(*rand.Rand, bool) string { return fmt.Sprintf("url = %q", jdbctest.URL(path)) }
	d.contents = func() (digests []string) {
		for _, name := range []string{path, path + "-wal"} {
			data, err := os.ReadFile(name)
			digests = append(digests, fmt.Sprintf("%x %v", sha256.Sum256(data), err))
		}
		return digests
	}
	return d
}

func clickhouse(t *testing.T, env map[string]string) database {
	server := env["CLICKHOUSE_HTTP"]
	name := fmt.Sprint("dry", jdbctest.Schemas.Add(1))
	ask := func(in, query string) []string {
		answer, err := http.Post(server+"/?database="+in, "text/plain", strings.NewReader(query))
		if err != nil {
			t.Fatal(err)
		}
		defer answer.Body.Close()
		text, err := io.ReadAll(answer.Body)
		if err != nil || answer.StatusCode != http.StatusOK {
			t.Fatalf("%s: %s: %v", query, text, err)
		}
		return strings.Fields(string(text))
	}
	ask(env["CLICKHOUSE_DB"], "CREATE DATABASE "+name)
	return database{
		plugin: "Clickhouse",
		engine: " ENGINE = MergeTree ORDER BY id",
		exec:   func(statement string) { ask(name, statement) },
		rows:   func(query string) []string { return ask(name, query) },
		contents: func() []string {
			return ask(name, "SELECT uuid, create_table_query FROM system.tables WHERE database = currentDatabase() ORDER BY name")
		},
		login: func(r *rand.Rand, limited bool) string {
			user := env["CLICKHOUSE_USER"]
			if limited {
				user = oneOf(r, "reader", "inserter", "creator")
			}
			return fmt.Sprintf("host = %q, database = %s, username = %s, password = %q",
				strings.TrimPrefix(server, "http://"), name, user, env["CLICKHOUSE_PASSWORD"])
		},
	}
}
