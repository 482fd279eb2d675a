//go:build cdc

package resync

import (
	"strings"
	"testing"

	"seikan/appliance/testbed/seeds"
)

const mergedRows = "SELECT id, v FROM merged ORDER BY id"

// mergeShards starts a job whose shards a, b and c have some columns, and the rows of some statements.
func (j *job) mergeShards(columns, statements string) {
	j.t.Helper()
	j.tables = "a b c"
	for table := range strings.FieldsSeq(j.tables) {
		j.source.run("CREATE TABLE " + table + " (" + columns + ")")
	}
	j.source.run(statements)
	j.sink += "\ntable = merged"
	j.start()
}

func TestARowThatAnotherShardHasOutlivesItsDelete(t *testing.T) {
	eachWay(t, "postgres", func(j *job) {
		j.target.run("CREATE TABLE merged (id int PRIMARY KEY, v int); INSERT INTO merged VALUES (1, 0); " +
			"CREATE TABLE note (id int, FOREIGN KEY (id) REFERENCES merged (id) ON DELETE CASCADE); INSERT INTO note VALUES (1)")
		j.mergeShards("id int PRIMARY KEY, v int", "INSERT INTO a VALUES (1, 0), (2, 0), (3, 0), (4, 0)")
		j.has(mergedRows, "1 0, 2 0, 3 0, 4 0")
		j.source.run("INSERT INTO b VALUES (1, 1), (2, 1); INSERT INTO c VALUES (3, 1); UPDATE a SET v = 9 WHERE id = 2")
		j.has(mergedRows, "1 1, 2 9, 3 1, 4 0")
		j.restart()
		j.source.run("DELETE FROM c; DELETE FROM a WHERE id <> 3")
		j.has(mergedRows, "1 1, 2 1, 3 0")
		j.has("SELECT id FROM note", "1")
		j.source.run("DELETE FROM b")
		j.has(mergedRows, "3 0")
		j.state("b", "following")
	})
}

func TestShardsAreSearchedByTheKeyOfTheTarget(t *testing.T) {
	seeds.Variation(t)
	bothWays(t, func(j *job) {
		const others = "'2026-01-02', 1.5, 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11', 'x'"
		j.sink = "primary_keys = [day, price, code, raw, n]"
		j.options = "schema-changes.enabled = true"
		if j.source.kind == "postgres" {
			j.target.run("CREATE TABLE merged (id int, v int, n bigint, day date, price decimal(5,2), code char(36), " +
				"raw varbinary(9), PRIMARY KEY (day, price, code, raw, n))")
		}
		columns := "id int, v int, n bigint, day date, " +
			j.source.either("price decimal(5,2), code uuid, raw bytea", "price decimal(5,2), code char(36), raw varbinary(9)")
		j.mergeShards(columns+", PRIMARY KEY (n, day, price, code, raw)", "INSERT INTO a VALUES (1, 0, 7, "+others+"), (2, 0, 8, "+others+")")
		j.has(mergedRows, "1 0, 2 0")
		j.source.run("INSERT INTO b VALUES (5, 1, 7, " + others + "); UPDATE a SET v = 9")
		j.has(mergedRows, "1 9, 2 9")
		j.source.run("DELETE FROM a")
		j.has(mergedRows, "5 1")
	})
}

func TestShardsWithLocalIDsAreSearchedByAUniqueColumn(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	j := newJob(t, "mysql", "postgres")
	j.sink = "primary_keys = [code]"
	j.mergeShards("id int PRIMARY KEY, v int, code varchar(9) NOT NULL UNIQUE", "INSERT INTO a VALUES (1, 0, 'x')")
	j.has(mergedRows, "1 0")
	j.source.run("INSERT INTO b VALUES (5, 1, 'x'); UPDATE a SET v = 9")
	j.has(mergedRows, "1 9")
	j.kill()
	j.source.run("UPDATE a SET code = 'y'; DROP TABLE c")
	j.restart()
	j.has(mergedRows, "1 9, 5 1")
	j.state("b", "following")
}

func TestAShardWhoseRowsCannotBeWrittenAgainIsOutOfSync(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	j := newJob(t, "mysql", "postgres")
	j.sinks = "Jdbc { " + j.target.login + ", generate_sink_sql = true, table = merged, plugin_input = s }, Console { plugin_input = s }"
	j.options = "plugin_output = s"
	j.mergeShards("id int PRIMARY KEY, v int", "INSERT INTO a VALUES (1, 0)")
	j.has(mergedRows, "1 0")
	j.source.run("INSERT INTO b VALUES (1, 1); UPDATE a SET v = 9; DELETE FROM a")
	j.state("b", "out of sync")
	j.state("c", "following")
	j.seikan("jobs", "resync", j.id(), j.table("b"))
	j.has(mergedRows, "1 1")
}
