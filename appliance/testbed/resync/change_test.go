//go:build cdc

package resync

import (
	"strings"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/seeds"
)

func TestP13ARestoreWithAChangedFileCopiesNothingAndSaysSo(t *testing.T) {
	t.Parallel()
	j := newJob(t, "postgres", "postgres")
	j.source.run(`CREATE TABLE people (id int PRIMARY KEY, pin int NOT NULL, city text NOT NULL);
INSERT INTO people VALUES (1, 1234, 'Oslo');
CREATE TABLE notes (id int PRIMARY KEY); INSERT INTO notes VALUES (1)`)
	j.tables = "people notes"
	j.start()
	j.state("people", "following")
	j.equal("SELECT * FROM people")

	j.transforms = `Sql { table_match_regex = ".*people"
query = "select id, concat('pin ', id) as pin, id * 2 as twice from people" }`
	j.restart()
	if line := j.state("people", "out of sync"); !strings.Contains(line, "the job has changed (transform)") {
		t.Error(line)
	}
	j.restart()
	j.source.run("INSERT INTO people VALUES (2, 5678, 'Lyon'); INSERT INTO notes VALUES (2)")
	j.has("SELECT * FROM people ORDER BY id", "1 1234 Oslo NULL, 2 pin 2 NULL 4")
	j.equal("SELECT * FROM notes ORDER BY id")
	j.state("people", "out of sync")

	j.seikan("jobs", "resync", "resync", "people", "--yes")
	j.has("SELECT id, pin, twice FROM people ORDER BY id", "1 pin 1 2, 2 pin 2 4")
	j.state("people", "following")
	j.state("notes", "following")
}

func TestP13AColumnThatTheSourceExcludesAllowsNull(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	j := newJob(t, "postgres", "postgres")
	j.source.run("CREATE TABLE people (id int PRIMARY KEY, pin int NOT NULL, tags text[]); INSERT INTO people VALUES (1, 1234)")
	j.tables = "people"
	j.start()
	j.state("people", "following")
	j.equal("SELECT * FROM people")

	j.transforms = `Sql { query = "select * from people where id > 1" }`
	out, err := testbed.Command(t, j.dir, "job", "plan", j.file(), "-m", "local").CombinedOutput()
	if !strings.Contains(string(out), "column tags") {
		t.Errorf("the plan accepts a transform that cannot read the log's types: %v\n%s", err, out)
	}

	j.transforms = ""
	j.options = `debezium { column.exclude.list = "public.people.pin" }`
	j.restart()
	j.state("people", "out of sync")
	j.source.run("INSERT INTO people VALUES (2, 5678)")
	j.has("SELECT id, pin FROM people ORDER BY id", "1 1234, 2 NULL")
}

func TestP13ATableThatReturnsGetsItsDroppedTargetAgain(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	j := newJob(t, "postgres", "postgres")
	j.source.run(`CREATE TABLE stays (id int PRIMARY KEY); INSERT INTO stays VALUES (1);
CREATE TABLE returns (id int PRIMARY KEY); INSERT INTO returns VALUES (1), (2)`)
	j.tables = "stays returns"
	j.start()
	j.state("returns", "following")

	// Only a checkpoint of the second version can have this state.
	j.tables = "stays"
	j.transforms = `Sql { table_match_regex = ".*stays", query = "select * from stays where id > 0" }`
	j.restart()
	j.state("stays", "out of sync")
	j.target.run("DROP TABLE returns")

	j.tables = "stays returns"
	j.restart()
	j.source.run("INSERT INTO stays VALUES (2); INSERT INTO returns VALUES (3)")
	j.equal("SELECT * FROM returns ORDER BY id")
	j.equal("SELECT * FROM stays ORDER BY id")
	j.state("returns", "following")
}

func TestP13RowsThatOnlyTheTargetHasAreReportedAfterAMask(t *testing.T) {
	t.Parallel()
	j := newJob(t, "postgres", "postgres")
	j.source.run(`CREATE TABLE equal (id int PRIMARY KEY, mail text); INSERT INTO equal VALUES (1, 'a@x');
CREATE TABLE archive (id int PRIMARY KEY, mail text); INSERT INTO archive VALUES (1, 'a@x')`)
	j.tables = "equal archive"
	j.options = "bulk-changes = ignore"
	j.start()
	j.state("equal", "following")
	j.state("archive", "following")
	j.source.run("TRUNCATE archive; INSERT INTO archive VALUES (2, 'b@x')")
	j.has("SELECT id FROM archive ORDER BY id", "1, 2")

	j.transforms = `Mask { columns { mail = "null" } }`
	j.restart()
	for _, table := range []string{"equal", "archive"} {
		j.state(table, "out of sync")
		j.seikan("jobs", "resync", "resync", table, "--keep-rows", "--yes")
		j.state(table, "following")
	}
	j.has("SELECT * FROM archive ORDER BY id", "1 a@x, 2 NULL")
	var differences string
	j.await("the report", func() string {
		_, differences, _ = strings.Cut(j.seikan("jobs", "report", "resync"), "\nrows_extra")
		if !strings.Contains(differences, j.table("archive")) || !strings.Contains(differences, "not masked") {
			return "the unmasked row is missing from " + differences
		}
		return ""
	})
	if strings.Contains(differences, j.table("equal")) {
		t.Errorf("a table without extra rows is reported: %s", differences)
	}
}
