//go:build databases

package cli_test

import (
	"strings"
	"testing"

	"seikan/appliance/testbed/parts"
)

// A job file for a table of each kind of server, as init writes it, is valid and shows ten rows.
func TestJobFilesForTablesOfServers(t *testing.T) {
	for part, table := range map[string]string{"postgres": "parts/pg_catalog.pg_type", "postgres17": "parts/pg_catalog.pg_type",
		"mysql": "information_schema/COLLATIONS", "mariadb": "information_schema/COLLATIONS"} {
		t.Run(part, func(t *testing.T) {
			name := strings.ToUpper(part)
			e := parts.Env(t, part, name+"_JDBC_URL", name+"_USER", name+"_PASSWORD")
			b := newBench(t)
			server := e[name+"_JDBC_URL"][:strings.LastIndexByte(e[name+"_JDBC_URL"], '/')+1]
			account := "?user=" + e[name+"_USER"] + "&password=" + e[name+"_PASSWORD"]
			database, _, _ := strings.Cut(table, "/")
			b.run("look", server+database+account).check(t, 0, []string{" tables"}, nil)
			made := b.run("init", "Jdbc", "Console", "--from", server+table+account)
			made.check(t, 0, []string{"table_path = "}, nil)
			b.run("check", b.file("made.conf", made.out), "--sample", "10").check(t, 0, []string{"10 rows of", "is valid."}, nil)
		})
	}
}
