package cli_test

import (
	"os"
	"path/filepath"
	"testing"
)

func TestP17AFirstIncrementalRunReportsTheRowsOfAFullCopy(t *testing.T) {
	b := newBench(t)
	b.put("inbox/a.csv", "id,city\n1,Osaka\n2,Nara\n3,Kobe\n")
	b.repeats(0, false, "copy", b.dir+"/inbox/", "sqlite:"+b.dir+"/shop.db/t")
	b.repeats(1, true, b.copyNew("inbox", "--strict")...)
	b.wantSQLite(loadedIDs, "1,2,3")
	b.repeats(0, true, b.copyNew("inbox")...)
	b.put("inbox/b.csv", "id,city\n4,Uji\n")
	b.repeats(0, false, b.copyNew("inbox", "--strict")...)
	b.wantSQLite(loadedIDs, "1,1,2,2,3,3,4")

	b.put("other/c.csv", "id,city\n5,Ise\n")
	b.repeats(0, false, b.copyNew("other", "--strict")...)
}

func TestP17AJobWithoutAPositionReportsRowsThatItsFilesHave(t *testing.T) {
	d := newSecondDay(t, "")
	name := "j"
	run := func(options string, repeats bool) {
		t.Helper()
		d.file("j.conf", `env { job.name = `+name+` }
source { Jdbc { url = "jdbc:sqlite:in.db", table_path = a`+options+` } }
sink { LocalFile { path = out, file_format_type = json } }`)
		if repeats {
			d.says(0, "rows_repeated", "run", "j.conf")
			return
		}
		d.says(0, "no known differences", "run", "j.conf")
	}
	const cursor = ", incremental_column = changed"
	run("", false)
	run(cursor, true)
	d.execute("in.db", "INSERT INTO a VALUES (301, 301, 301)")
	run(cursor, false)
	d.output(0, "jobs", "forget", "j")
	run(cursor, true)
	name = "renamed"
	run(cursor, true)
	if err := os.RemoveAll(filepath.Join(d.dir, "out")); err != nil {
		t.Fatal(err)
	}
	name = "emptied"
	run(cursor, false)
}

func TestP17AnIncrementalJobFileReportsTheRowsOfAnotherFullCopy(t *testing.T) {
	d := newSecondDay(t, "")
	write := func(name, table, options string) {
		d.file("j.conf", `env { job.name = `+name+` }
source { Jdbc { url = "jdbc:sqlite:in.db", table_path = `+table+options+` } }, sink { `+d.sink+" }")
	}
	const cursor = ", incremental_column = changed"
	write("full", "a", "")
	d.output(0, "run", "j.conf")
	write("nightly", "a", cursor)
	d.says(0, "rows_repeated", "run", "j.conf")
	d.execute("in.db", "CREATE TABLE b AS SELECT id + 1000 AS id, total, changed FROM a")
	write("shard", "b", cursor)
	d.says(0, "no known differences", "run", "j.conf")

	toFolder := []string{"copy", "sqlite:in.db/a", "out/"}
	d.output(0, toFolder...)
	d.file("printed.conf", d.output(0, append(toFolder, "--incremental", "changed", "--print")...))
	d.says(0, "rows_repeated", "run", "printed.conf")

	toTable := []string{"copy", "sqlite:in.db/b", "sqlite:out.db/b"}
	d.output(0, toTable...)
	d.says(1, "rows_repeated", append(toTable, "--incremental", "changed", "--strict")...)
	d.expect("out.db", "SELECT count(*) FROM b", "300")
}

func TestP17AnIncrementalCopyOfADatabaseReportsTheRowsOfAFullOne(t *testing.T) {
	d := newSecondDay(t, "")
	d.execute("in.db", "DROP TABLE a; CREATE TABLE t (n INT); CREATE TABLE u (n INT); INSERT INTO t VALUES (1), (2); INSERT INTO u VALUES (3)")
	d.output(0, "copy", "sqlite:in.db", "sqlite:whole.db")
	d.execute("in.db", "ALTER TABLE t ADD COLUMN note TEXT") // the rows can no longer be compared
	d.says(0, `(?s)rows_repeated.*in: t, u`, "copy", "sqlite:in.db", "sqlite:whole.db", "--incremental", "n", "--evolve")

	d.execute("shard.db", "CREATE TABLE t (n INT, note TEXT); CREATE TABLE u (n INT); INSERT INTO t (n) VALUES (7); INSERT INTO u VALUES (8)")
	d.says(0, "no known differences", "copy", "sqlite:shard.db", "sqlite:whole.db", "--incremental", "n")

	d.execute("shard.db", "INSERT INTO u VALUES (9), (10), (11)")
	d.output(0, "copy", "sqlite:shard.db", "sqlite:other.db")
	d.says(0, "rows_repeated", "copy", "sqlite:shard.db/u", "sqlite:other.db/u", "--incremental", "n", "--query", "select * from u")
}

func TestP17MergedSourcesStartOverSilentlyInAnEmptiedTarget(t *testing.T) {
	d := newSecondDay(t, "")
	d.execute("in.db", "CREATE TABLE b AS SELECT id + 1000 AS id, total, changed FROM a")
	for range 2 {
		d.execute("out.db", "DELETE FROM a")
		for _, table := range []string{"a", "b"} {
			d.file("j.conf", `env { job.name = `+table+` }
source { Jdbc { url = "jdbc:sqlite:in.db", table_path = `+table+`, incremental_column = changed } }, sink { `+d.sink+" }")
			d.says(0, "no known differences", "run", "j.conf")
			d.output(0, "jobs", "forget", table)
		}
	}
	d.expect("out.db", countsOfA, "600 600")
}

func TestP17AJobStartsOverSilentlyIfOnlyOtherRowsRemain(t *testing.T) {
	d := newSecondDay(t, "")
	d.execute("out.db", "INSERT INTO a (id) VALUES (-1)")
	d.file("j.conf", `env { job.name = j }
source { Jdbc { url = "jdbc:sqlite:in.db", table_path = a, incremental_column = changed } }, sink { `+d.sink+" }")
	d.output(0, "run", "j.conf")
	d.execute("in.db", "INSERT INTO a VALUES (301, 301, 301)")
	d.output(0, "run", "j.conf")
	d.execute("out.db", "DELETE FROM a WHERE id > 0")
	d.output(0, "jobs", "forget", "j")
	d.says(0, "no known differences", "run", "j.conf")
	d.expect("out.db", countsOfA, "302 302")
}
