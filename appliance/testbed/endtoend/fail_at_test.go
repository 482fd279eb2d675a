package endtoend

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func failAt(t *testing.T, bin string, to target, point string) {
	t.Helper()
	dir := t.TempDir()
	in := filepath.Join(dir, "in")
	if err := os.Mkdir(in, 0o700); err != nil {
		t.Fatal(err)
	}
	writeInput(t, in)
	if to.old != nil {
		to.old(t, dir)
	}
	conf := filepath.Join(dir, "job.conf")
	// Effectively without a rate limit: failpoints decide where the job stops, not the clock.
	text := strings.Replace(fmt.Sprintf(ledgerJob, in, to.sink(dir)), ", read_limit.rows_per_second = 20000", ", read_limit.rows_per_second = 100000", 1)
	if err := os.WriteFile(conf, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	const id = "871234567890123456"
	run := func(failpoint string, args ...string) (string, error) {
		c := exec.Command(bin, args...)
		c.Env = append(os.Environ(), "SEIKAN_STATE_DIR="+filepath.Join(dir, "state"), "SEIKAN_FAILPOINT="+failpoint)
		out, err := c.CombinedOutput()
		return string(out), err
	}
	first, restoring := point, strings.HasPrefix(point, "recover")
	if restoring { // there must be uncommitted work to recover
		first = "row.complete.after:1"
	}
	out, err := run(first, "run", conf, "--job-id", id)
	if restoring && err == nil {
		t.Fatalf("the job was not killed at %s:\n%s", first, out)
	}
	for try := 0; err != nil && try < 3; try++ {
		again := ""
		if try == 0 && restoring {
			again = point
		}
		out, err = run(again, "run", conf, "--restore", id)
		if strings.Contains(out, "it is FINISHED") {
			err = nil
		}
	}
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	count(t, to, dir, point)
}
