//go:build releases

package releases

import (
	"compress/gzip"
	"fmt"
	"io"
	"strings"
	"syscall"
	"testing"

	"seikan/appliance/testbed/wait"
)

// masksSample has these jobs both locally and on a stopped node, each of which has generated its own hash key. All of them mask
// the column by which they read, so their checkpoints and cursors have values of it. Since 0.4.0, both are sealed.
//
//   - expected has copied all people.
//   - by_id and by_born are incremental, and have copied the first half.
//   - 701 has stopped in the middle of its ranges of keys. The local one was killed, and the node's has a savepoint.
const masksSample = "masks.tar.zst"

const maskedRows = 1000

var maskedCursors = []string{"id", "born"}

// writeMaskedJob writes a job that copies a table to maskedFolder.
func writeMaskedJob(s *site, name, env, source string) string {
	return s.write(name+".conf", fmt.Sprintf(`env { job.mode = BATCH, job.name = %s, %s }
source { Jdbc { url = "jdbc:sqlite:%s/source.db", %s } }
transform { Mask { columns { id = "hash", phone = "keep_last:4", born = "null" } } }
sink { LocalFile { path = "%[3]s/%[5]s", tmp_path = tmp, file_format_type = csv } }`, name, env, siteDir, source, maskedFolder(s, name)))
}

func maskedFolder(s *site, name string) string { return "out/" + s.state + "/" + name }

func writeMaskedRanges(s *site, limit string) string {
	return writeMaskedJob(s, "ranges", "checkpoint.interval = 1000, "+limit, "table_path = people, split.size = 250")
}

func runMaskedCursors(s *site) {
	for _, column := range maskedCursors {
		s.runFile(writeMaskedJob(s, "by_"+column, "", "table_path = arrivals, incremental_column = "+column))
	}
}

func TestMaskedJobsContinueWithTheSameHashes(t *testing.T) {
	t.Parallel()
	eachSite(t, masksSample, func(t *testing.T, local *site) {
		local.sqlite("source.db").exec("INSERT OR IGNORE INTO arrivals SELECT * FROM people")
		conf := writeMaskedRanges(local, "")
		local.run("run", "-q", conf, "--restore", "701")

		node := local.onNode()
		node.startNode()
		node.run("job", "restore", "701", writeMaskedRanges(node, ""))
		node.waitForJob("701", "has finished", func(j job) bool { return j.Status == "FINISHED" })

		for _, s := range []*site{local, node} {
			runMaskedCursors(s)
			for _, name := range []string{"ranges", "by_id", "by_born"} {
				folder := maskedFolder(s, name)
				sameRows(t, folder, s.csvRows(folder), s.csvRows(maskedFolder(s, "expected")))
			}
		}
	})
}

func recordMasks(local *site, file string) {
	const columns = " (id INTEGER PRIMARY KEY, phone TEXT, born TIMESTAMP)"
	const person = "(7310000 + %d, '+1 555 %04[1]d', datetime('1980-01-01', '+%[1]d days'))"
	source := local.sqlite("source.db")
	for table, rows := range map[string]int{"people": maskedRows, "arrivals": maskedRows / 2} {
		source.exec("CREATE TABLE " + table + columns)
		source.exec("INSERT INTO " + table + " VALUES " + strings.Join(numbered(person, 1, rows), ", "))
	}
	must(local.t, source.Close())

	const slow = "read_limit.rows_per_second = 20"
	written := func(s *site, name string) int { return len(s.csvRows(maskedFolder(s, name))) }
	killed := local.start("run", "-q", writeMaskedRanges(local, slow), "--job-id", "701")
	wait.For(local.t, "the local job is in its second range", func() bool {
		killed.mustRun()
		return written(local, "ranges") > 300
	})
	killed.stop(syscall.SIGKILL)

	node := local.onNode()
	server := node.startNode()
	node.run("job", "submit", writeMaskedRanges(node, slow), "--job-id", "701")
	wait.For(node.t, "the node's job is in its second range", func() bool { return written(node, "ranges") > 300 })
	node.run("job", "savepoint", "701")
	node.waitForJob("701", "has ended", job.ended)

	for _, s := range []*site{local, node} {
		runMaskedCursors(s)
		s.runFile(writeMaskedJob(s, "expected", "", "table_path = people"))
		if all, some := written(s, "expected"), written(s, "ranges"); all != maskedRows || some == all {
			s.t.Fatalf("the complete copy has %d rows, and the stopped one %d: record it again", all, some)
		}
	}
	server.stop(syscall.SIGTERM)
	requireSealed(local, "checkpoints")
	requireSealed(local, localCheckpoints)
	local.pack(file, homeDir)
}

// requireSealed ends the test unless a checkpoint storage has a sealed checkpoint of job 701, and sealed cursors.
func requireSealed(s *site, storage string) {
	s.t.Helper()
	s.requireManifest(storage, "701", sealedManifest)
	sealed := 0
	for _, name := range s.glob(storage + "/seikan-delivered/*/parts/*") {
		part, err := gzip.NewReader(strings.NewReader(s.read(name)))
		must(s.t, err)
		text, err := io.ReadAll(part)
		must(s.t, err)
		if strings.HasPrefix(string(text), "seikan delivered 2\n") {
			sealed++
		}
	}
	if sealed < len(maskedCursors) {
		s.t.Fatalf("%s has %d sealed cursors, expected %d", storage, sealed, len(maskedCursors))
	}
}
