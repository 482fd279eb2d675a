//go:build cdc

package resync

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"seikan/appliance/testbed/seeds"
)

// TestTheManualOfMySQL runs the statements of connectors/mysql-cdc.md, and the commands of cdc.md that follow the first copy. The job's
// users have only the privileges that these pages grant.
func TestTheManualOfMySQL(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../../web/docs/connectors/mysql-cdc.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, kind := range []string{"mysql", "mariadb"} {
		t.Run(kind, func(t *testing.T) {
			if kind != "mysql" {
				seeds.Variation(t)
			}
			j := newJob(t, kind, "postgres")
			user := j.source.name
			grant := strings.Replace(regexp.MustCompile(`(?m)^GRANT [^;]*`).FindString(string(page)), "shop_reader", user, 1)
			j.source.run("CREATE USER " + user + " IDENTIFIED BY 'secret'; " + grant + "; CREATE TABLE orders (id int PRIMARY KEY, total int); INSERT INTO orders VALUES (0, 1)")
			j.target.run("CREATE USER " + user + " PASSWORD 'secret'; GRANT CREATE ON SCHEMA public TO " + user)
			t.Cleanup(func() {
				j.kill()
				j.source.run("DROP USER " + user)
				j.target.run("DROP OWNED BY " + user + "; DROP USER " + user)
			})
			login := "username = " + user + ", password = secret"
			j.source.login, j.target.login = strings.Split(j.source.login, "username")[0]+login, strings.Split(j.target.login, "username")[0]+login
			j.source.run("CREATE TABLE carts (id int PRIMARY KEY); CREATE TABLE items (id int PRIMARY KEY, FOREIGN KEY (id) REFERENCES carts (id) ON DELETE CASCADE)")
			j.tables = "orders items" // the job cannot repeat the cascades from a table that it lacks
			j.env = "mirror = true"
			j.options = "schema-changes.enabled = true"
			if out := j.seikan("check", j.file()); !strings.Contains(out, "(ON DELETE CASCADE)") {
				t.Errorf("no warning of the cascade:\n%s", out)
			}
			j.tables = "orders carts items"
			j.start()
			const rows = "SELECT * FROM orders ORDER BY id"
			j.equal(rows)
			j.state("orders", "following")
			j.source.run("INSERT INTO carts VALUES (1); SET foreign_key_checks = 0; DELETE FROM carts")
			j.logs("foreign_key_checks = 0", "carts")
			for _, repair := range [][]string{{"jobs", "resync", "resync", "orders", "--yes"}, {"verify", j.file(), "--repair", "--yes"}} {
				j.target.run("UPDATE orders SET id = -1")
				j.seikan(repair...)
				j.equal(rows)
			}
			j.seikan("jobs", "savepoint", j.id())
			<-j.process.Ended
			j.restart()
			for i, m := range regexp.MustCompile("`((?:ALTER|TRUNCATE|DROP) [^`]+)`").FindAllStringSubmatch(string(page), -1) {
				j.source.run(m[1])
				if !strings.HasPrefix(m[1], "DROP") {
					j.source.run(fmt.Sprintf("INSERT INTO orders (id, total) VALUES (%d, 2)", i+1))
					j.equal(rows)
				}
			}
			j.state("orders", "out of sync")
		})
	}
}
