//go:build releases

package releases

import (
	"fmt"
	"strings"
	"syscall"
	"testing"

	"seikan/appliance/testbed/wait"
)

// triggersSample is a stopped node with these saved jobs:
//
//   - load has a parameter, and has run once. Its backfill of three days has failed on the second.
//   - summary runs after load.
//   - nightly is paused, and has every setting of a schedule.
const triggersSample = "triggers.tar.zst"

func TestTriggersAndBackfillsContinue(t *testing.T) {
	t.Parallel()
	eachSite(t, triggersSample, func(t *testing.T, s *site) {
		s = s.onNode()
		s.startNode()
		checkListings(s)

		s.sqlite("source.db").exec("UPDATE sales SET id = 2 WHERE id = 'two'")
		s.run("job", "backfill", "load", "--resume")
		waitForFiles(s, "load", "1", "2", "3", "8")
		s.waitForJob("load", "has ended", job.ended)

		s.run("job", "run", "load", "-i", "run_date=2026-01-09")
		waitForFiles(s, "summary", "8", "9")
		waitForFiles(s, "load", "1", "2", "3", "8", "9")
	})
}

func waitForFiles(s *site, folder string, rows ...string) {
	s.t.Helper()
	wait.Equal(s.t, "the files of "+folder, func() string { return difference(s.csvRows(folder), rows) })
}

func recordTriggerSettings(s *site, file string) {
	source := s.sqlite("source.db")
	source.exec(`CREATE TABLE sales (region TEXT, day TEXT, id INTEGER);
		INSERT INTO sales VALUES ('us', '2026-01-01', 1), ('us', '2026-01-02', 'two'), ('us', '2026-01-03', 3),
			('eu', '2026-01-08', 8), ('eu', '2026-01-09', 9)`)
	must(s.t, source.Close())
	s = s.onNode()
	node := s.startNode()
	save := func(name string, flags ...string) {
		conf := s.write(name+".conf", fmt.Sprintf(`env { job.mode = BATCH, job.name = %[1]s, job.retry.times = 0, parameters { region = eu } }
source { Jdbc { url = "jdbc:sqlite:source.db", query = "SELECT id FROM sales WHERE region = '${region}' AND day = '${run_date}'" } }
sink { LocalFile { path = %[1]s, tmp_path = tmp, file_format_type = csv } }`, name))
		s.run(append([]string{"job", "save", conf}, flags...)...)
	}
	save("load", "--label", "daily,team=finance")
	save("summary", "--after", "load", "--after-rejected", "skip")
	save("nightly", "--schedule", "0 2 * * *", "--overlap", "queue", "--missed", "all", "--time-limit", "2h")
	s.run("job", "pause", "nightly")

	s.run("job", "run", "load", "-i", "run_date=2026-01-08")
	s.waitForJob("summary", "has finished", func(j job) bool { return j.Status == "FINISHED" })
	s.run("job", "backfill", "load", "--from", "2026-01-01", "--to", "2026-01-03", "-i", "region=us")
	wait.For(s.t, "the backfill has stopped", func() bool { return strings.Contains(s.run("job", "saved", "-o", "json"), `"problem"`) })
	waitForFiles(s, "load", "1", "8")
	recordListings(s, "job saved")
	node.stop(syscall.SIGTERM)
	s.pack(file, homeDir)
}
