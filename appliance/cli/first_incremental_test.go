package cli_test

import "testing"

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
	run := func(options string, repeats bool) {
		t.Helper()
		d.file("j.conf", `env { job.name = j }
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
}
