package node

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"seikan/db/state"
	"seikan/engine/manage/submit"
)

func TestAFailedJobSaysWhatIsInItsTarget(t *testing.T) {
	t.Parallel()
	c := startCluster(t, 1)
	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, "in"), 0o700); err != nil {
		t.Fatal(err)
	}
	// The rate makes sure that a checkpoint comes before the invalid row.
	for name, text := range map[string]string{"a.csv": strings.Repeat("1\n", 1800), "b.csv": "x\n"} {
		if err := os.WriteFile(filepath.Join(dir, "in", name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	j, err := c.nodes[0].services.Jobs.SubmitText(t.Context(), submit.Request{Format: "hocon", Text: fmt.Sprintf(`
		env { job.mode = BATCH, checkpoint.interval = 50, read_limit.rows_per_second = 300 }
		source { LocalFile { path = "%[1]s/in", file_format_type = csv, schema { fields { id = int } } } }
		sink { LocalFile { path = "%[1]s/out", tmp_path = "%[1]s/tmp", file_format_type = csv } }`, dir)})
	if err != nil {
		t.Fatal(err)
	}
	j = c.ended(j.ID)
	// The job fails before or after its last checkpoint is acknowledged.
	advisesResume := strings.Contains(j.Error, "already in the target. Resume job "+j.ID) ||
		strings.Contains(j.Error, "not known to have succeeded. Resume job "+j.ID)
	if j.Status != state.Failed || !strings.Contains(j.Error, `"x" is not a valid INT`) || !advisesResume {
		t.Errorf("job is %s: %s", j.Status, j.Error)
	}
}
