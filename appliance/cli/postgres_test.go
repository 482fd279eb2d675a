//go:build cdc || kafka

package cli_test

import (
	"context"
	"fmt"
	"os"
	"testing"

	"github.com/jackc/pgx/v5"

	"seikan/appliance/testbed/parts"
)

// postgresDatabase is a new database on the shared server.
type postgresDatabase struct {
	t         *testing.T
	name, url string
	options   string // of Postgres-CDC
}

func newPostgres(t *testing.T, prefix, script string) postgresDatabase {
	e := parts.Env(t, "postgres", "POSTGRES_ADDR", "POSTGRES_USER", "POSTGRES_PASSWORD")
	name := fmt.Sprintf("%s_%d", prefix, os.Getpid())
	server := fmt.Sprintf("postgres://%s:%s@%s/", e["POSTGRES_USER"], e["POSTGRES_PASSWORD"], e["POSTGRES_ADDR"])
	admin := postgresDatabase{t: t, url: server + "postgres"}
	admin.exec("CREATE DATABASE " + name)
	t.Cleanup(func() {
		admin.exec("SELECT pg_terminate_backend(active_pid, 60000) FROM pg_replication_slots WHERE database = '" + name + "'")
		admin.exec("DROP DATABASE " + name + " WITH (FORCE)")
	})
	d := postgresDatabase{t: t, name: name, url: server + name,
		options: fmt.Sprintf(`base-url = "jdbc:postgresql://%s/%s", username = %q, password = %q`, e["POSTGRES_ADDR"], name, e["POSTGRES_USER"], e["POSTGRES_PASSWORD"])}
	d.exec(script)
	return d
}

func (d postgresDatabase) connected(statements string, do func(*pgx.Conn) error) {
	d.t.Helper()
	c, err := pgx.Connect(context.Background(), d.url)
	if err == nil {
		defer c.Close(context.Background())
		err = do(c)
	}
	if err != nil {
		d.t.Fatalf("%s: %v", statements, err)
	}
}

func (d postgresDatabase) exec(statements string) {
	d.t.Helper()
	d.connected(statements, func(c *pgx.Conn) error {
		_, err := c.Exec(context.Background(), statements)
		return err
	})
}

func (d postgresDatabase) value(query string) (text string) {
	d.t.Helper()
	d.connected(query, func(c *pgx.Conn) error { return c.QueryRow(context.Background(), query).Scan(&text) })
	return text
}
