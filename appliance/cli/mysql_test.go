//go:build databases

package cli_test

import (
	"database/sql"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5"

	"seikan/appliance/testbed/parts"
)

// The table goes from MySQL to PostgreSQL and, with another schema as its source, back to MySQL.
func TestExamplesWithMySQLRun(t *testing.T) {
	pg := parts.Env(t, "postgres", "POSTGRES_URL", "POSTGRES_JDBC_URL", "POSTGRES_USER", "POSTGRES_PASSWORD")
	my := parts.Env(t, "mysql", "MYSQL_ADDR", "MYSQL_JDBC_URL", "MYSQL_USER", "MYSQL_PASSWORD")
	config := mysql.NewConfig()
	config.Net = "tcp"
	config.Addr = my["MYSQL_ADDR"]
	config.User = my["MYSQL_USER"]
	config.Passwd = my["MYSQL_PASSWORD"]
	connector, err := mysql.NewConnector(config)
	if err != nil {
		t.Fatal(err)
	}
	db := sql.OpenDB(connector)
	defer db.Close()
	target, err := pgx.Connect(t.Context(), pg["POSTGRES_URL"])
	if err != nil {
		t.Fatal(err)
	}
	defer target.Close(t.Context())
	name := fmt.Sprintf("examples_my%d", os.Getpid())
	if _, err := target.Exec(t.Context(), "CREATE SCHEMA "+name); err != nil {
		t.Fatal(err)
	}
	run := func(statement string) {
		t.Helper()
		if _, err := db.Exec(statement); err != nil {
			t.Fatalf("%s: %v", statement, err)
		}
	}
	run("CREATE DATABASE " + name)
	run("CREATE DATABASE " + name + "_back")
	run("CREATE TABLE " + name + ".airports (code char(3) PRIMARY KEY, name varchar(50) NOT NULL, opened date, runway decimal(8,2), KEY (name)) DEFAULT CHARACTER SET utf8mb4")
	run("INSERT INTO " + name + ".airports VALUES ('ZRH', 'Zürich', '1948-06-14', 3700), ('TXL', 'Berlin-Tegel', NULL, 3023.5), ('cph', 'København', '1925-04-20', NULL)")
	base := my["MYSQL_JDBC_URL"][:len(my["MYSQL_JDBC_URL"])-len(filepath.Base(my["MYSQL_JDBC_URL"]))]
	mine := func(database string) string {
		return base + database + "?user=" + my["MYSQL_USER"] + "&password=" + my["MYSQL_PASSWORD"]
	}
	other := pg["POSTGRES_JDBC_URL"] + "?currentSchema=" + name
	b := newBench(t)
	for _, c := range [][3]string{{"mysql-to-postgres", mine(name), other}, {"postgres-to-mysql", other, mine(name + "_back")}} {
		args := []string{filepath.Join("..", "..", "packaging", "home", "examples", "databases", c[0]+".conf"), "-i", "from=" + c[1], "-i", "to=" + c[2],
			"-i", "user=" + pg["POSTGRES_USER"], "-i", "password=" + pg["POSTGRES_PASSWORD"]}
		b.run(append([]string{"check", "--sample", "1"}, args...)...).check(t, 0, []string{"is valid."}, nil)
		b.run(append([]string{"run"}, args...)...).check(t, 0, []string{"end with state FINISHED"}, nil)
		b.run(append([]string{"verify"}, args...)...).check(t, 0, []string{"no differences"}, nil)
	}
	var same int
	if err := db.QueryRow(fmt.Sprintf("SELECT COUNT(*) FROM %[1]s.airports a JOIN %[1]s_back.airports b ON a.code = b.code AND a.name = b.name AND a.opened <=> b.opened AND a.runway <=> b.runway", name)).Scan(&same); err != nil || same != 3 {
		t.Errorf("%d of 3 airports came back: %v", same, err)
	}
	run("DROP DATABASE " + name)
	run("DROP DATABASE " + name + "_back")
	if _, err := target.Exec(t.Context(), "DROP SCHEMA "+name+" CASCADE"); err != nil {
		t.Fatal(err)
	}
}
