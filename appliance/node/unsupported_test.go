package node

import (
	"errors"
	"strings"
	"testing"

	"seikan/appliance/config"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/submit"
)

func TestAClusterRefusesANewJobWithAnOptionThatChangesTheResult(t *testing.T) {
	t.Parallel()
	s := startCluster(t, 1, func(*config.Config) {}).nodes[0]
	text := `env {}
		source { LocalFile { path = "` + t.TempDir() + `", file_format_type = text, post_sync_action = delete } }` + anySink
	_, submitted := s.services.Jobs.SubmitText(t.Context(), submit.Request{Format: "hocon", Text: text})
	_, saved := s.services.Saved.Save(t.Context(), savedjob.Request{Name: "inbox", Text: text})
	for _, err := range []error{submitted, saved} {
		if !errors.Is(err, submit.ErrInvalid) || !strings.Contains(err.Error(), "discovery_mode = new") {
			t.Errorf("got %v, want a refusal with the alternative", err)
		}
	}
}
