//go:build releases

package releases

import (
	"fmt"
	"strings"
	"testing"

	"seikan/appliance/testbed"
)

// incrementalSample is the state after the first run of two incremental jobs, one for each of incrementalColumns.
const incrementalSample = "incremental.tar.zst"

var incrementalColumns = []string{"id", "changed"}

// writeIncrementalJob writes a job that copies the column id to the folder of its name.
func writeIncrementalJob(s *site, name, source string) string {
	return s.write(name+".conf", fmt.Sprintf(`env { job.mode = BATCH, job.name = %[1]s }
source { %[2]s }
sink { LocalFile { path = %[1]s, tmp_path = tmp, file_format_type = csv, sink_columns = [id] } }`, name, source))
}

func recordIncremental(s *site, file string) {
	source := s.sqlite("source.db")
	source.exec("CREATE TABLE log (id INTEGER PRIMARY KEY, changed TIMESTAMP); INSERT INTO log VALUES (1, '2026-01-01 10:00:00')")
	must(s.t, source.Close())
	for _, column := range incrementalColumns {
		s.run("run", "-q", writeIncrementalJob(s, "by_"+column, `Jdbc { url = "jdbc:sqlite:`+siteDir+`/source.db", table_path = log, incremental_column = `+column+` }`))
	}
	s.pack(file, homeDir)
}

func TestNextRunReadsOnlyNewRows(t *testing.T) {
	t.Parallel()
	eachSite(t, incrementalSample, func(t *testing.T, s *site) {
		s.sqlite("source.db").exec("INSERT INTO log VALUES (2, '2026-01-01 10:00:01')")
		for _, column := range incrementalColumns {
			name := "by_" + column
			s.run("run", "-q", name+".conf")
			sameRows(t, name, s.csvRows(name), []string{"1", "2"})
		}
	})
}

// The state of a release up to 0.2.0 belongs to the target that the job has at the upgrade. A script that gives each run its own
// directory still gets only the new rows in each. With the state of a later release, a new directory gets all rows.
func TestAdoptedCursorAndOtherTargets(t *testing.T) {
	t.Parallel()
	eachSite(t, incrementalSample, func(t *testing.T, s *site) {
		original, source := s.read("by_id.conf"), s.sqlite("source.db")
		for _, id := range []string{"2", "3"} {
			source.exec("INSERT INTO log VALUES (" + id + ", NULL)")
			s.run("run", "-q", s.write("by_id.conf", strings.Replace(original, "path = by_id", "path = day"+id, 1)))
			want := source.rows("SELECT id FROM log")
			if s.hasOldDefaults() {
				want = []string{id}
			}
			sameRows(t, "day"+id, s.csvRows("day"+id), want)
		}
		before, _, _ := strings.Cut(original, "sink {")
		keyed := `sink { Jdbc { url = "jdbc:sqlite:copy.db", generate_sink_sql = true, table = log, primary_keys = [id] } }`
		s.run("run", "-q", s.write("by_id.conf", before+keyed))
		var rows int
		must(t, s.sqlite("copy.db").QueryRow("SELECT count(*) FROM log").Scan(&rows))
		if rows != 3 {
			t.Errorf("the new table has %d of 3 rows", rows)
		}
	})
}

// cursorsSample is an incremental job with a cursor for each of two folders. It has written row 1 to former, and then the rows 1
// and 2 to latest.
const cursorsSample = "cursors.tar.zst"

func addRowAndCopy(s *site, id int, folder string) {
	s.t.Helper()
	source := s.sqlite("source.db")
	source.exec("CREATE TABLE IF NOT EXISTS log (id INTEGER PRIMARY KEY, changed TIMESTAMP)")
	source.exec("INSERT INTO log VALUES (?, ?)", id, fmt.Sprintf("2026-01-%02d 10:00:00", id))
	must(s.t, source.Close())
	s.run("run", "-q", s.write("moved.conf", `env { job.mode = BATCH, job.name = moved }
source { Jdbc { url = "jdbc:sqlite:`+siteDir+`/source.db", table_path = log, incremental_column = changed } }
sink { LocalFile { path = "`+siteDir+"/"+folder+`", tmp_path = tmp, file_format_type = csv, sink_columns = [id] } }`))
	sameRows(s.t, folder, s.csvRows(folder), numbered("%d", 1, id))
}

func recordCursors(s *site, file string) {
	addRowAndCopy(s, 1, "former")
	addRowAndCopy(s, 2, "latest")
	s.pack(file, homeDir)
}

func TestEachTargetContinuesFromItsOwnCursor(t *testing.T) {
	t.Parallel()
	eachSite(t, cursorsSample, func(_ *testing.T, s *site) {
		addRowAndCopy(s, 3, "latest")
		addRowAndCopy(s, 4, "former")
	})
}

// TestNextRunReadsOnlyNewFiles lets an earlier release do the first run, because delivered files are remembered by
// their absolute paths.
func TestNextRunReadsOnlyNewFiles(t *testing.T) {
	t.Parallel()
	eachRelease(t, sinceCDC, func(t *testing.T, s *site) {
		conf := writeIncrementalJob(s, "files", `LocalFile { path = in, file_format_type = csv, discovery_mode = new, schema { fields { id = int } } }`)
		s.write("in/1.csv", "1\n")
		s.run("run", "-q", conf)

		s.write("in/2.csv", "2\n")
		s.program = testbed.Seikan(t)
		s.run("run", "-q", conf)
		sameRows(t, "files", s.csvRows("files"), []string{"1", "2"})
	})
}
