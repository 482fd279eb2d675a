//go:build cdc

package mysqlcdc

import (
	"regexp"
	"strings"
	"testing"

	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/seeds"
	"seikan/engine/connector/framework/cdc/cdctest"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// TestRowsHaveTheMembersOfTheirTime runs on MySQL and MariaDB, each with and without members in the table maps.
func TestRowsHaveTheMembersOfTheirTime(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		part, metadata string
		own            bool
	}{{"mysql", "MINIMAL", false}, {"mysql", "FULL", true}, {"mariadb", "FULL", false}, {"mariadb", "NO_LOG", true}} {
		t.Run(c.part+"/"+c.metadata, func(t *testing.T) {
			if c.own {
				seeds.Variation(t)
			}
			t.Parallel()
			key := strings.ToUpper(c.part)
			env := parts.Env(t, c.part, key+"_ADDR", key+"_USER", key+"_PASSWORD")
			if c.own {
				env = parts.Own(t, c.part).Env
				databaseOn(t, key, env, "SET GLOBAL binlog_row_metadata = "+c.metadata)
			}
			for name, test := range map[string]func(t *testing.T, s *server, full bool){
				"running": membersWhileRunning, "restored": membersAcrossARestore, "stale checkpoint": membersOfAStaleCheckpoint,
				"spelling": membersAsWritten, "swapped": membersOfASwappedTable, "unlogged": membersThatAreNotLogged,
				"wide characters": membersThatTheCatalogMisspells,
			} {
				t.Run(name, func(t *testing.T) {
					test(t, databaseOn(t, key, env, "CREATE TABLE t (id int PRIMARY KEY, state enum('open','paid'), roles set('admin','editor'))",
						"INSERT INTO t VALUES (1, 'open', 'editor')"), c.metadata == "FULL")
				})
			}
		})
	}
}

// followCopied returns a run that has copied t and read one change.
func (s *server) followCopied(options string) *cdctest.Run {
	s.t.Helper()
	r := s.follow(options, nil)
	r.Rows(1)
	s.exec("DELETE FROM t")
	r.Rows(1)
	return r
}

func membersWhileRunning(t *testing.T, s *server, _ bool) {
	freeze := s.followCopied("table-names = [t], schema-changes.policy = freeze")
	evolve := s.follow("table-names = [t], schema-changes.enabled = true, startup.mode = latest", nil)
	s.exec("ALTER TABLE t MODIFY state enum('open','paid','sent')", "INSERT INTO t VALUES (2, 'sent', 'editor')")
	same(t, "appended", freeze.Rows(1), "+I|2|sent|editor")
	same(t, "appended", evolve.Rows(1), "+I|2|sent|editor")
	s.exec("ALTER TABLE t MODIFY roles set('guest','admin','editor')", "INSERT INTO t VALUES (3, 'open', 'guest,editor')")
	same(t, "in front", freeze.Rows(1), "+I|3|open|guest,editor")
	same(t, "in front", evolve.Rows(1), "+I|3|open|guest,editor")
	var retyped []string
	for _, change := range append(freeze.Changes, evolve.Changes...) {
		for _, c := range change.Changes {
			if c.Kind == record.ModifyColumn {
				retyped = append(retyped, c.Column.Source)
			}
		}
	}
	same(t, "changes for the target", retyped, "enum('open','paid','sent')", "set('guest','admin','editor')")
}

func membersAcrossARestore(t *testing.T, s *server, _ bool) {
	r := s.followCopied("table-names = [t]")
	saved := r.Checkpoint()
	r.Stop()
	s.exec("INSERT INTO t VALUES (2, 'paid', 'admin')", "ALTER TABLE t COMMENT 'no column changes'", "INSERT INTO t VALUES (3, 'paid', 'admin')",
		"ALTER TABLE t MODIFY state enum('open','paid','sent')", "INSERT INTO t VALUES (4, 'paid', ''), (5, 'sent', 'editor')",
		"ALTER TABLE t MODIFY state enum('new','open','paid','sent'), MODIFY roles set('editor','admin')", "INSERT INTO t VALUES (6, 'paid', 'editor')",
		"ALTER TABLE t MODIFY state varchar(10)", "INSERT INTO t VALUES (7, 'text', 'admin')",
		"ALTER TABLE t MODIFY state enum('text','sent','paid')", "INSERT INTO t VALUES (8, 'paid', 'admin')")
	r = s.follow("table-names = [t]", saved)
	same(t, "restored", r.Rows(7), "+I|2|paid|admin", "+I|3|paid|admin", "+I|4|paid|", "+I|5|sent|editor", "+I|6|paid|editor", "+I|7|text|admin", "+I|8|paid|admin")
}

// The release with format 2 moved its position past a change of members, and kept the old ones in its checkpoints, which have no collations.
func membersOfAStaleCheckpoint(t *testing.T, s *server, _ bool) {
	r := s.followCopied("table-names = [t]")
	s.exec("ALTER TABLE t MODIFY state enum('new','open','paid')", "INSERT INTO t VALUES (2, 'new', 'admin')")
	r.Rows(1)
	saved := r.Checkpoint()
	r.Stop()
	data := regexp.MustCompile(`,"Collation":"\w+"|'new',`).ReplaceAll(saved.Splits[0].Data, nil)
	if !strings.Contains(string(data), "enum('open','paid')") {
		t.Fatalf("the section does not have the old members: %s", data)
	}
	saved.Splits[0].Data = data
	s.exec("INSERT INTO t VALUES (3, 'open', 'admin')", "ALTER TABLE t MODIFY roles set('editor','admin')", "INSERT INTO t VALUES (4, 'paid', 'admin')")
	same(t, "restored", s.follow("table-names = [t]", saved).Rows(2), "+I|3|open|admin", "+I|4|paid|admin")
}

func membersAsWritten(t *testing.T, s *server, _ bool) {
	s.exec(`ALTER TABLE t MODIFY state enum('open','App\\User','a'',''b')`)
	r := s.followCopied("table-names = [t]")
	saved := r.Checkpoint()
	r.Stop()
	var want []string
	for _, alter := range []string{
		"DO 0",
		`ALTER TABLE t MODIFY state enum("blank  ",'😀','5\%')`,
		`SET sql_mode = 'NO_BACKSLASH_ESCAPES'; ALTER TABLE t MODIFY state enum('a\','b\n','c'); SET sql_mode = DEFAULT`,
		"SET NAMES latin1; ALTER TABLE t MODIFY state enum('\xe4','\xf6','u') CHARACTER SET latin1; SET NAMES utf8mb4",
		"ALTER TABLE t MODIFY state enum(x'61','ö','c') CHARACTER SET utf8mb4",
	} {
		s.exec(alter, "INSERT INTO t VALUES (1, 1, ''), (2, 2, ''), (3, 3, '')")
		var rows string
		if err := s.db.QueryRow("SELECT GROUP_CONCAT('+I|', id, '|', state, '|' ORDER BY id SEPARATOR '~') FROM t").Scan(&rows); err != nil {
			t.Fatal(err)
		}
		want = append(want, strings.Split(rows, "~")...)
		s.exec("TRUNCATE t")
	}
	same(t, "members", s.follow("table-names = [t]", saved).Rows(len(want)), want...)
}

func membersThatTheCatalogMisspells(t *testing.T, s *server, _ bool) {
	s.exec("DELETE FROM t", "ALTER TABLE t MODIFY state enum('?','a😀','b😁'), MODIFY roles set('a','b😀','c😁')", "INSERT INTO t VALUES (1, '?', '')")
	r := s.followCopied("table-names = [t]")
	s.exec("INSERT INTO t VALUES (2, 'a😀', 'a,c😁'), (3, '?', NULL)")
	same(t, "first rows", r.Rows(2), "+I|2|a😀|a,c😁", "+I|3|?|∅")
	s.exec("BEGIN; INSERT INTO t VALUES (4, 'b😁', ''); DELETE FROM t WHERE id = 4; COMMIT")
	vanished := r.Rows(2)
	if s.part == "mariadb" {
		same(t, "a member that no row has any longer", vanished, "+I|4|b😁|", "-D|4|b😁|")
	}
	s.exec("INSERT INTO t VALUES (5, 'b😁', 'b😀,c😁')")
	same(t, "a member that no row had", r.Rows(1), "+I|5|b😁|b😀,c😁")
}

func membersOfASwappedTable(t *testing.T, s *server, _ bool) {
	swap := func(members string) {
		s.exec("CREATE TABLE shadow LIKE t", "ALTER TABLE shadow MODIFY state enum("+members+")", "RENAME TABLE t TO old, shadow TO t", "DROP TABLE old")
	}
	const options = "table-names = [t]"
	r := s.followCopied(options)
	swap("'new','open','paid'")
	s.exec("INSERT INTO t VALUES (2, 'open', 'admin')")
	same(t, "swapped", r.Rows(1), "+I|2|open|admin")
	saved := r.Checkpoint()
	r.Stop()
	s.exec("DROP TABLE t", "CREATE TABLE t (id int PRIMARY KEY, state enum('paid','open'), roles set('admin','editor'))", "INSERT INTO t VALUES (3, 'paid', 'admin')")
	swap("'open','paid'")
	s.exec("INSERT INTO t VALUES (4, 'open', 'admin')", "ALTER TABLE t MODIFY state enum('sent','paid','open')")
	r = s.follow(options, saved)
	same(t, "created again, swapped and altered", r.Rows(2), "+I|3|paid|admin", "+I|4|open|admin")
}

func membersThatAreNotLogged(t *testing.T, s *server, full bool) {
	r := s.followCopied("table-names = [t]")
	s.exec("SET sql_log_bin = 0", "ALTER TABLE t MODIFY state enum('open','paid','sent'), MODIFY roles set('admin','editor','guest')", "SET sql_log_bin = 1",
		"INSERT INTO t VALUES (2, 'sent', 'guest')")
	rows, err := r.Step()
	for ; err == nil && len(rows) == 0; rows, err = r.Step() {
	}
	if err == nil || full { // the log may have been opened again since
		same(t, "rows", rows, "+I|2|sent|guest")
	} else {
		cdctest.WantError(t, err, "column state", "member number 3")
	}
}

func TestAMemberThatNoRowHasIsReportedIfATargetKeepsIt(t *testing.T) {
	t.Parallel()
	s := newServer(t, "mysql", "CREATE TABLE t (id int PRIMARY KEY, state enum('?','a😀'))", "INSERT INTO t VALUES (1, '?')")
	runs := map[*cdctest.Run]plugin.Task{}
	for _, overwrites := range []bool{false, true} {
		task := plugintest.Task(t, 1)
		task.Overwrites = overwrites
		task.Differences = new(report.Set)
		r := cdctest.StartTask(t, task, "MySQL-CDC", s.block("table-names = [t]"))
		r.Rows(1)
		runs[r] = task
	}
	s.exec("INSERT INTO t VALUES (2, '?')")
	for r, task := range runs {
		r.Rows(1)
		equal(t, "differences for a real question mark", len(task.Differences.List()), 0)
	}
	s.exec("BEGIN; INSERT INTO t VALUES (3, 'a😀'); DELETE FROM t WHERE id = 3; COMMIT")
	for r, task := range runs {
		r.Rows(2)
		equal(t, "silent", len(task.Differences.List()) == 0, task.Overwrites)
	}
}
