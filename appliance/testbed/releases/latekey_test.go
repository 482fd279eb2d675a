//go:build releases

package releases

import (
	"syscall"
	"testing"
)

// lateKeySample is a job that was killed while it loaded a new table of PostgreSQL, which has a mark in place of its primary key.
// The target database is stored as a dump.
const lateKeySample = "late-key.tar.zst"

const constraintsOfCopied = "SELECT conname FROM pg_constraint WHERE conrelid = 'copied'::regclass AND contype <> 'n'"

func writeLateKeyJob(s *site, target *database, limit string) string {
	return s.writeMovableJob(`env { job.mode = BATCH, job.name = late, checkpoint.interval = 2000, ` + limit + ` }
source { Jdbc { url = "jdbc:sqlite:source.db", table_path = items } }
sink { ` + target.sink("copied", "is_exactly_once = true, batch_size = 100") + ` }`)
}

func TestAnInterruptedLoadGetsItsKey(t *testing.T) {
	t.Parallel()
	for name, flags := range map[string][]string{"restored": {"--restore", "404"}, "repeated": {"--job-id", "405"}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			eachSite(t, lateKeySample, func(t *testing.T, s *site) {
				target := s.newDatabase("postgres")
				target.pgLoad(s.read("dump"))
				s.runFile(writeLateKeyJob(s, target, ""), flags...)
				sameRows(t, "the target", target.rows("SELECT id, name FROM copied"), numbered(ledgerRow, 1, ledgerRows))
				sameRows(t, "the constraints", target.rows(constraintsOfCopied), []string{"copied_pkey"})
			})
		})
	}
}

func recordLateKey(s *site, file string) {
	createItems(s)
	target := s.newDatabase("postgres")
	conf := writeLateKeyJob(s, target, "read_limit.rows_per_second = 200")
	p := s.start("run", "-q", conf, "--job-id", "404")
	waitForProgress(s, "404")
	p.stop(syscall.SIGKILL)
	if d := difference(target.rows(constraintsOfCopied), []string{"seikan_incomplete_key"}); d != "" {
		s.t.Fatalf("the constraints of the interrupted load: %s", d)
	}
	s.write("dump", target.pgDump())
	s.pack(file, homeDir, conf)
}
