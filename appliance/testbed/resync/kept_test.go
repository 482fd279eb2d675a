//go:build cdc

package resync

import (
	"strings"
	"testing"

	"seikan/appliance/testbed/seeds"
)

func TestAKeylessRowThatLeavesAFilterDeletesNoOutsideRows(t *testing.T) {
	eachWay(t, "mysql", func(j *job) {
		const tags = "CREATE TABLE tags (code int UNIQUE, shown int);"
		j.source.run(tags + "INSERT INTO tags VALUES (1, 1), (2, 1), (3, 1);" + j.source.either("ALTER TABLE tags REPLICA IDENTITY FULL", ""))
		j.target.run(tags + "CREATE TABLE notes (code int, FOREIGN KEY (code) REFERENCES tags (code) ON DELETE CASCADE)")
		j.tables = "tags"
		j.env = "mirror = true"
		j.options = "keyless-tables = follow"
		j.transforms = `Sql { query = "SELECT * FROM tags WHERE shown = 1" }`
		j.start()
		j.state("tags", "following")
		j.equal("SELECT * FROM tags ORDER BY code")
		j.target.run("INSERT INTO notes VALUES (2), (3)")

		j.source.run("UPDATE tags SET shown = 0 WHERE code = 1; DELETE FROM tags WHERE code = 3")
		j.has("SELECT code FROM tags; SELECT code FROM notes", "2, 2")
		j.state("tags", "following")
		j.source.run("UPDATE tags SET shown = 0; INSERT INTO tags VALUES (4, 1)")
		j.has("SELECT count(*) FROM tags WHERE code = 4", "1")
		if got := j.target.run("SELECT code FROM notes"); got != "2" {
			j.t.Fatalf("the outside table has %q", got)
		}
		j.state("tags", "out of sync")
	})
}

func TestAResyncThatRejectsRowsKeepsTheirOldVersions(t *testing.T) {
	t.Parallel()
	j := newJob(t, "postgres", "postgres")
	j.source.run("CREATE TABLE t (id int PRIMARY KEY, n text); INSERT INTO t VALUES (1, '1'), (2, '2'), (3, 'x')")
	j.target.run("CREATE TABLE t (id int PRIMARY KEY, n int CHECK (n < 100))")
	j.tables = "t"
	j.env = "mirror = true, dirty.max-count = 100"
	j.transforms = `Sql { query = "SELECT id, CAST(n AS INT) AS n FROM t" }`
	j.start()
	j.has("SELECT * FROM t ORDER BY id", "1 1, 2 2")
	j.state("t", "following") // an empty target had nothing to keep

	j.target.run("INSERT INTO t VALUES (9, 9)")
	j.source.run("UPDATE t SET n = 'y' WHERE id = 2; INSERT INTO t VALUES (4, '4')")
	j.has("SELECT id FROM t ORDER BY id", "1, 2, 4, 9")
	j.seikan("jobs", "resync", "resync", "t", "--yes")
	j.await("the end of the resync", func() string {
		if strings.Contains(j.log(), "has rejected rows") {
			return ""
		}
		return j.target.run("SELECT id FROM t WHERE id = 9")
	})
	if got := j.target.run("SELECT * FROM t ORDER BY id"); got != "1 1, 2 2, 4 4, 9 9" {
		t.Fatalf("the target has %q", got)
	}
	j.state("t", "out of sync")
	j.hasNoKeyTables()

	j.source.run("UPDATE t SET n = '200' WHERE id IN (2, 3)") // the sink rejects these, and records their keys
	j.seikan("jobs", "resync", "resync", "t", "--yes")
	j.has("SELECT * FROM t ORDER BY id", "1 1, 2 2, 4 4")
	j.state("t", "following")
}

func TestAResyncThatIsRestoredToRejectRowsKeepsTheirOldVersions(t *testing.T) {
	t.Parallel()
	const fails = "mirror = true, multi_table.failure_policy = FAIL_FAST, job.retry.times = 0"
	const rejects = fails + ", dirty.max-count = 100"
	j := newJob(t, "postgres", "postgres")
	j.source.run("CREATE TABLE t (id int PRIMARY KEY, n text); INSERT INTO t VALUES (1, '1'), (2, 'x')")
	j.target.run("CREATE TABLE t (id int PRIMARY KEY, n int)")
	j.tables = "t"
	j.env = rejects
	j.transforms = `Sql { query = "SELECT id, CAST(n AS INT) AS n FROM t" }`
	j.start()
	j.has("SELECT * FROM t", "1 1")
	j.state("t", "following")
	id := j.stop("--savepoint")

	j.env = fails
	j.start("--restore", id)
	j.source.run("INSERT INTO t VALUES (3, '3')")
	j.has("SELECT id FROM t ORDER BY id", "1, 3")
	j.target.run("INSERT INTO t VALUES (2, 2)")
	j.seikan("jobs", "resync", id, "t", "--yes")
	<-j.process.Ended

	j.env = rejects
	j.start("--restore", id)
	j.state("t", "out of sync")
	j.has("SELECT * FROM t ORDER BY id", "1 1, 2 2, 3 3")
}

func TestAMirrorNoticesAChildThatACascadeHasMissed(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	j := newJob(t, "mysql", "postgres")
	j.source.run(`CREATE TABLE p (id varchar(9) PRIMARY KEY);
CREATE TABLE exact (id int PRIMARY KEY, p varchar(9), FOREIGN KEY (p) REFERENCES p (id) ON DELETE CASCADE);
CREATE TABLE loose (id int PRIMARY KEY, p varchar(9), FOREIGN KEY (p) REFERENCES p (id) ON DELETE CASCADE);
INSERT INTO p VALUES ('abc'); INSERT INTO exact VALUES (1, 'abc'); INSERT INTO loose VALUES (1, 'abc'), (2, 'ABC')`)
	j.tables = "p exact loose"
	j.env = "mirror = true"
	j.start()
	j.state("loose", "following")
	j.source.run("INSERT INTO p VALUES ('other')")
	j.equal("SELECT * FROM p ORDER BY id")
	j.source.run("DELETE FROM p WHERE id = 'abc'")
	j.state("loose", "out of sync")
	j.state("exact", "following")
	j.seikan("jobs", "resync", "resync", "loose", "--yes")
	j.equal("SELECT * FROM loose")
}
