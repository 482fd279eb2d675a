//go:build releases

package releases

import (
	"fmt"
	"os"
	"strings"
	"syscall"
	"testing"

	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/wait"
)

// icebergSample is a table in a Hadoop catalog, and a job that was killed between a checkpoint and its commit.
func icebergSample(mode string) string { return "sink-iceberg-" + mode + ".tar.zst" }

// icebergModes has the options of the sink.
var icebergModes = map[string]string{
	"append": "",
	"upsert": "iceberg.table.primary-keys = id, iceberg.table.upsert-mode-enabled = true",
}

const icebergWarehouse = "file://" + siteDir + "/lake"

func icebergBlock(options string) string {
	return fmt.Sprintf("Iceberg { iceberg.catalog.config { type = hadoop, warehouse = %q }, namespace = shop, table = items\n%s }", icebergWarehouse, options)
}

// icebergRows reads the table with PyIceberg.
func icebergRows(s *site) []string {
	c := parts.Command("lakereaders", "python", "-c", `import sys
from pyiceberg.table import StaticTable
print(*StaticTable.from_metadata(sys.argv[1]).scan().to_arrow()["id"].to_pylist(), sep="\n")`, icebergWarehouse+"/shop/items")
	c.Dir = s.dir
	return lines(client(s.t, c))
}

func TestAPendingIcebergCommitIsCompleted(t *testing.T) {
	t.Parallel()
	for mode, options := range icebergModes {
		t.Run(mode, func(t *testing.T) {
			t.Parallel()
			eachSite(t, icebergSample(mode), func(t *testing.T, s *site) {
				s.run("run", "-q", writeSinkJob(s, icebergBlock(options), ""), "--restore", "502")
				sameRows(t, "the table", icebergRows(s), numbered("%d", 1, sourceRows))
			})
		})
	}
}

func recordIceberg(s *site, mode, file string) {
	metadata := func(version int) string { return fmt.Sprintf("lake/shop/items/metadata/v%d.metadata.json", version) }
	if mode == "upsert" { // so that every commit replaces rows
		s.writeInput("in.csv", strings.Join(numbered("%d", 1, sourceRows/2), "\n")+"\n")
		s.run("run", "-q", writeSinkJob(s, icebergBlock(icebergModes[mode]), ""))
	}
	p := startSinkJob(s, icebergBlock(icebergModes[mode]))
	wait.For(s.t, "the job has committed", func() bool {
		p.mustRun()
		return s.exists(metadata(3))
	})
	// A dangling link is not a version, but takes the name that a later commit needs.
	obstacle := s.path(metadata(5))
	must(s.t, os.Symlink("nowhere", obstacle))
	wait.For(s.t, "the job has made its last commit", func() bool { return s.exists(metadata(4)) })
	s.waitForCheckpoint("502")
	p.stop(syscall.SIGKILL)
	must(s.t, os.Remove(obstacle))
	s.pack(file, homeDir, "job.conf")
}

// icebergSource has two snapshots, with a file each. The table is part of the sample.
func icebergSource(s *site) string {
	if !s.exists("lake") {
		fillWithRelease(s, 1, sourceRows/2, icebergBlock(""))
		fillWithRelease(s, sourceRows/2+1, sourceRows, icebergBlock(""))
	}
	return icebergBlock("")
}
