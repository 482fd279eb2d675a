package cli_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// copyNew returns the command that loads the new files of a folder into the table t.
func (b *bench) copyNew(folder string, more ...string) []string {
	return append([]string{"copy", b.dir + "/" + folder + "/", "sqlite:" + b.dir + "/shop.db/t", "--set", "discovery_mode=new"}, more...)
}

func (b *bench) moveFolder(from, to string) {
	b.t.Helper()
	if err := os.Rename(filepath.Join(b.dir, from), filepath.Join(b.dir, to)); err != nil {
		b.t.Fatal(err)
	}
}

func (b *bench) renew(name string) {
	b.t.Helper()
	if err := os.Chtimes(filepath.Join(b.dir, name), time.Time{}, time.Now().Add(-time.Minute)); err != nil {
		b.t.Fatal(err)
	}
}

const loadedIDs = "SELECT group_concat(id ORDER BY id) FROM t"

func TestP17ACopyContinuesInAMovedFolder(t *testing.T) {
	b := newBench(t)
	b.put("inbox/a.csv", "id,city\n1,Osaka\n")
	b.repeats(0, false, b.copyNew("inbox", "--strict")...)
	b.moveFolder("inbox", "inbox2")
	b.put("inbox2/b.csv", "id,city\n2,Kobe\n")
	b.repeats(0, false, b.copyNew("inbox2", "--strict")...)
	b.wantSQLite(loadedIDs, "1,2")
	b.moveFolder("inbox2", "inbox")
	b.repeats(0, false, b.copyNew("inbox", "--strict")...)
	b.wantSQLite(loadedIDs, "1,2")

	b.moveFolder("inbox", "resent")
	b.renew("resent/a.csv")
	b.renew("resent/b.csv")
	b.repeats(0, true, b.copyNew("resent")...)

	b.moveFolder("resent", "gone")
	b.put("next/a.csv", "id,city\n3,Osaka\n")
	b.repeats(0, false, b.copyNew("next", "--strict")...)
	b.put("beside/a.csv", "id,city\n3,Osaka\n")
	b.repeats(0, false, b.copyNew("beside", "--strict")...)
	b.wantSQLite(loadedIDs, "1,1,2,2,3,3")
}

func TestP17ACopyRefusesLoadedFilesFromAFolderThatRemains(t *testing.T) {
	b := newBench(t)
	b.put("inbox/a.csv", "id,city\n1,Osaka\n2,Nara\n3,Uji\n")
	b.repeats(0, false, b.copyNew("inbox")...)
	b.moveFolder("inbox", "done")
	b.put("inbox/b.csv", "id,city\n4,Kobe\n")
	b.run(b.copyNew("done")...).check(t, 1, nil, []string{"move the files back"})
	b.repeats(0, false, b.copyNew("inbox", "--strict")...)
	b.wantSQLite(loadedIDs, "1,2,3,4")
	b.run("copy", b.dir+"/done/", "sqlite:"+b.dir+"/shop.db/other", "--set", "discovery_mode=new", "--strict").check(t, 0, nil, nil)
	b.repeats(0, true, b.copyNew("done", "--restart")...)
	b.wantSQLite(loadedIDs, "1,1,2,2,3,3,4")
}

func TestP17AJobMayBeRenamedWithItsFolder(t *testing.T) {
	b := newBench(t)
	run := func(name, folder string, args ...string) {
		t.Helper()
		job := b.file("job.conf", fmt.Sprintf(`env { job.name = %s }
source { LocalFile { path = "%s/%s", discovery_mode = new, file_format_type = csv, schema { fields { id = int } } } }
sink { Jdbc { url = "jdbc:sqlite:%[2]s/shop.db", generate_sink_sql = true, table = t } }`, name, b.dir, folder))
		b.repeats(0, false, append([]string{"run", job}, args...)...)
	}
	b.put("inbox/a.csv", "1\n")
	run("first", "inbox")
	b.moveFolder("inbox", "monday")
	run("second", "monday")
	b.wantSQLite(loadedIDs, "1")

	b.moveFolder("monday", "tuesday")
	b.renew("tuesday/a.csv")
	run("second", "${day}", "-i", "day=tuesday") // each day may have the same rows
	b.wantSQLite(loadedIDs, "1,1")
}

func TestP17AJobFollowsItsFolderAlthoughTheOldPathExists(t *testing.T) {
	b := newBench(t)
	run := func(folder string) {
		t.Helper()
		b.repeats(0, false, "run", b.file("job.conf", fmt.Sprintf(`env { job.name = load }
source { LocalFile { path = "%s/%s", discovery_mode = new, file_format_type = csv, schema { fields { id = int } } } }
sink { Jdbc { url = "jdbc:sqlite:%[1]s/shop.db", generate_sink_sql = true, table = t } }`, b.dir, folder)))
	}
	b.put("inbox/a.csv", "1\n")
	run("inbox")
	b.moveFolder("inbox", "done")
	b.put("inbox/b.csv", "2\n")
	run("done")
	b.wantSQLite(loadedIDs, "1")
}

func TestP17AGrownFileOfAMovedFolderIsReported(t *testing.T) {
	b := newBench(t)
	run := func(folder string, repeats bool) {
		t.Helper()
		b.repeats(0, repeats, "run", b.file("job.conf", fmt.Sprintf(`env { job.name = load }
source { LocalFile { path = "%s/%s", discovery_mode = new, file_format_type = csv, schema { fields { id = int } } } }
sink { Jdbc { url = "jdbc:sqlite:%[1]s/shop.db", generate_sink_sql = true, table = t } }`, b.dir, folder)))
	}
	b.put("inbox/a.csv", "1\n")
	run("inbox", false)
	b.put("inbox/a.csv", "1\n2\n")
	b.moveFolder("inbox", "done")
	run("done", true)
}
