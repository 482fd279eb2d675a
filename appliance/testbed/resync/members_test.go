//go:build cdc

package resync

import (
	"regexp"
	"strings"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/seeds"
)

func TestACopyKeepsOrReportsAMemberThatTheCatalogMisspells(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	login := regexp.MustCompile(`url = "jdbc:(\w+://)(.*)", username = "(.*)", password = "(.*)"`)
	url := func(d database) string { return login.ReplaceAllString(d.login, "$1$3:$4@$2") }
	for _, c := range []struct {
		from, to, column string
		reports          bool
		accepted         string
	}{
		{from: "mariadb", to: "mariadb", column: "enum('a','😀')", reports: true},
		{from: "mariadb", to: "mariadb", column: "set('a','😀')", reports: true},
		{from: "mariadb", to: "postgres", column: "enum('a','😀')", accepted: "😀"},
		{from: "mariadb", to: "mysql", column: "enum('a','?')", accepted: "?"},
		{from: "mysql", to: "mysql", column: "enum('a','😀')", reports: true},
		{from: "mysql", to: "mysql", column: "enum('a','?') CHARSET latin1", accepted: "?"},
	} {
		t.Run(c.from+" "+c.to, func(t *testing.T) {
			t.Parallel()
			source, target := newDatabase(t, c.from, ""), newDatabase(t, c.to, "")
			source.run("SET NAMES utf8mb4; CREATE TABLE t (id int PRIMARY KEY, e " + c.column + ") CHARSET utf8mb4; INSERT INTO t VALUES (1, 'a')")
			out, err := testbed.Command(t, t.TempDir(), "copy", url(source), url(target), "--follow", "--cutover", "--strict").CombinedOutput()
			if strings.Contains(string(out), "a question mark") != c.reports || (err != nil) != c.reports {
				t.Fatalf("%s: %v\n%s", c.column, err, out)
			}
			if c.accepted != "" {
				target.run("INSERT INTO t VALUES (2, '" + c.accepted + "')")
			}
		})
	}
}
