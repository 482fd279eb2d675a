package sink

import (
	"fmt"
	"testing"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/connector/jdbc/mysql"
	"seikan/engine/connector/jdbc/postgres"
	"seikan/engine/connector/jdbc/sqlite"
	"seikan/engine/record"
)

func TestTheTableOfAStatement(t *testing.T) {
	mysqlSyntax := mysql.New(&jdbcurl.Target{Product: jdbcurl.MySQL})
	t.Parallel()
	input := &record.Schema{Columns: []record.Column{{Name: "id"}, {Name: "name"}}}
	for _, c := range []struct {
		d           dialect.Dialect
		query, want string
	}{
		{mysqlSyntax, "insert into Shop.Users(ID, `full name`) values(?,?)", "Shop.Users [ID full name] false"},
		{postgres.New(&jdbcurl.Target{Product: jdbcurl.PostgreSQL}), `INSERT INTO Users ("Id", Name) VALUES (?, ?) ON CONFLICT (id) DO UPDATE SET name = excluded.name`, "users [Id name] true"},
		{sqlite.New(), "insert or replace into users (n) values (:name)", "users [ n] true"},
		{mysqlSyntax, "replace into users (id, name) values (?, ?)", "users [id name] true"},
		{mysqlSyntax, "insert into users (id, name) values (?, upper(?))", ""},
		{mysqlSyntax, "insert into users values (?, ?)", ""},
		{mysqlSyntax, "update users set name = :name where id = :id", ""},
	} {
		o, err := parseUserStatement(c.d, c.query, input)
		if err != nil {
			t.Fatal(err)
		}
		got := ""
		if table, names, updates, ok := o.inserts(c.d, 2); ok {
			got = fmt.Sprint(table, " ", names, " ", updates)
		}
		if got != c.want {
			t.Errorf("%s: %q, not %q", c.query, got, c.want)
		}
	}
}

func TestStringsAndCommentsInAStatementHaveNoParameters(t *testing.T) {
	t.Parallel()
	pg := postgres.New(&jdbcurl.Target{Product: jdbcurl.PostgreSQL})
	my := mysql.New(&jdbcurl.Target{Product: jdbcurl.MySQL})
	input := &record.Schema{Columns: []record.Column{{Name: "id"}}}
	for _, c := range []struct {
		d           dialect.Dialect
		query, want string
	}{
		{pg, `insert into t values (?, $$really??$$)`, `insert into t values ($1, $$really??$$)`},
		{pg, `insert into t values (:id, $a$it's :id$a$)`, `insert into t values ($1, $a$it's :id$a$)`},
		{pg, `insert into t values (?, '{}'::jsonb ?? 'a')`, `insert into t values ($1, '{}'::jsonb ? 'a')`},
		{my, "insert into t # why?\nvalues (?)", "insert into t # why?\nvalues (?)"},
	} {
		o, err := parseUserStatement(c.d, c.query, input)
		if err != nil {
			t.Fatalf("%s: %v", c.query, err)
		}
		if got := o.text(c.d); got != c.want {
			t.Errorf("%s became %s", c.query, got)
		}
	}
}
