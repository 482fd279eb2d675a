//go:build databases

package replaytest

import (
	"context"
	"database/sql"
	"fmt"
	"strings"
	"testing"

	_ "github.com/go-sql-driver/mysql" // registers the driver
	"github.com/jackc/pgx/v5/pgconn"

	"seikan/appliance/testbed/parts"
)

func init() {
	createDatabase = func(t *testing.T, part, name string) live {
		key := strings.ToUpper(part)
		env := parts.Env(t, part, key+"_ADDR", key+"_USER", key+"_PASSWORD")
		l := live{address: env[key+"_ADDR"], user: env[key+"_USER"], password: env[key+"_PASSWORD"]}
		exec := l.execMySQL
		if isPostgres(part) {
			exec = l.execPostgres
		}
		exec(t, "DROP DATABASE IF EXISTS "+name)
		exec(t, "CREATE DATABASE "+name)
		t.Cleanup(func() { exec(t, "DROP DATABASE "+name) })
		return l
	}
}

func (l live) execMySQL(t *testing.T, statement string) {
	db, err := sql.Open("mysql", fmt.Sprintf("%s:%s@tcp(%s)/", l.user, l.password, l.address))
	must(t, err)
	defer db.Close()
	_, err = db.Exec(statement)
	must(t, err)
}

func (l live) execPostgres(t *testing.T, statement string) {
	ctx := context.WithoutCancel(t.Context())
	conn, err := pgconn.Connect(ctx, fmt.Sprintf("postgres://%s:%s@%s/postgres?sslmode=disable", l.user, l.password, l.address))
	must(t, err)
	defer conn.Close(ctx)
	must(t, conn.Exec(ctx, statement).Close())
}
