package node

import (
	"errors"
	"strings"
	"testing"

	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"

	"seikan/db/state"
	"seikan/engine/manage/submit"
)

// TestAChangedFileThatDoesNotFitIsRefusedByTheNode: the check applies to every client, including REST.
func TestAChangedFileThatDoesNotFitIsRefusedByTheNode(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	c := startCluster(t, 1)
	s := c.nodes[0]
	const text = `env { job.mode = STREAMING, checkpoint.interval = 100 }
source { FakeSource { row.num = 5, split.read-interval = 100, schema { fields { id = bigint } } } }
sink { Assert { rules { row_rules = [ { rule_type = MIN_ROW, rule_value = 0 } ] } } }`
	j, err := s.services.Jobs.SubmitText(t.Context(), submit.Request{Text: text, Format: "hocon"})
	if err != nil {
		t.Fatal(err)
	}
	status := func(want state.Status) func() bool {
		return func() bool {
			row, err := s.jobs.Job(t.Context(), j.ID)
			return err == nil && row.Status == want
		}
	}
	wait.For(c.t, "the job runs", status(state.Running))
	if _, err := s.services.Jobs.Stop(t.Context(), j.ID, state.WantSavepoint); err != nil {
		t.Fatal(err)
	}
	wait.For(c.t, "the savepoint is there", status(state.SavepointDone))
	other := strings.Replace(text, "FakeSource { row.num = 5, split.read-interval = 100,", "LocalFile { path = /tmp, file_format_type = json,", 1)
	changed := submit.Request{Text: other, Format: "hocon", ID: j.ID, Restore: true}
	if _, err := s.services.Jobs.SubmitText(t.Context(), changed); !errors.Is(err, submit.ErrInvalid) || !strings.Contains(err.Error(), "source 1 was FakeSource and is LocalFile") {
		t.Errorf("another source: %v", err)
	}
	if _, err := s.services.Jobs.SubmitText(t.Context(), submit.Request{Text: text, Format: "hocon", ID: j.ID, Restore: true}); err != nil {
		t.Errorf("the same file: %v", err)
	}
}
