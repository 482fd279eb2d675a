//go:build releases

package releases

import (
	"crypto/rand"
	"encoding/binary"
	"slices"
	"strings"
	"syscall"
	"testing"
)

// Versions of manifests.
const (
	sealedManifest = 3
	sharedManifest = 4
)

// newestManifest returns the stored form of the last checkpoint of a job's first pipeline.
func (s *site) newestManifest(storage, id string) string {
	s.t.Helper()
	return s.read(slices.Max(s.glob(storage + "/seikan/" + id + "/1/*.manifest")))
}

// requireManifest ends the test unless newestManifest has a version.
func (s *site) requireManifest(storage, id string, version uint32) {
	s.t.Helper()
	header := strings.TrimPrefix(s.newestManifest(storage, id), "SEIKANCP")
	if got := binary.BigEndian.Uint32([]byte(header)); got != version {
		s.t.Fatalf("the manifest of job %s in %s has version %d, expected %d", id, storage, got, version)
	}
}

// wideTable returns the statement that creates the table wide, whose definition is too large for a manifest even if compressed.
func wideTable() string {
	columns := []string{"id INTEGER PRIMARY KEY"}
	for range 900 {
		columns = append(columns, "c"+rand.Text()+rand.Text()+" INTEGER")
	}
	return "CREATE TABLE wide (" + strings.Join(columns, ", ") + ")"
}

// sharedSample is a killed job whose manifests share the definition of its table.
const sharedSample = "shared.tar.zst"

// writeWideJob writes a job with a large definition, which lists the columns that the filter leaves out.
func writeWideJob(s *site, limit string) string {
	return s.write("job.conf", `env { job.mode = BATCH, job.name = wide, checkpoint.interval = 1000, `+limit+` }
source { Jdbc { url = "jdbc:sqlite:source.db", table_path = wide } }
transform { Filter { include_fields = [id] } }
sink { LocalFile { path = out, tmp_path = tmp, file_format_type = csv } }`)
}

func TestAJobContinuesFromSharedDefinitions(t *testing.T) {
	t.Parallel()
	eachSite(t, sharedSample, func(t *testing.T, s *site) {
		s.run("checkpoint", "verify")
		s.run("run", "-q", writeWideJob(s, ""), "--restore", "501")
		sameRows(t, "the files", s.csvRows("out"), numbered("%d", 1, sourceRows))
	})
}

func recordShared(s *site, file string) {
	source := s.sqlite("source.db")
	source.exec(wideTable())
	source.exec("INSERT INTO wide (id) VALUES " + strings.Join(numbered("(%d)", 1, sourceRows), ", "))
	must(s.t, source.Close())
	p := s.start("run", "-q", writeWideJob(s, "read_limit.rows_per_second = 20"), "--job-id", "501")
	s.waitForJob("501", "has several checkpoints with rows", func(j job) bool { return j.checkpoint() > 3 })
	p.stop(syscall.SIGKILL)
	s.requireManifest(localCheckpoints, "501", sharedManifest)
	s.pack(file, homeDir, "job.conf")
}
