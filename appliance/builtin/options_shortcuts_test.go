package builtin

import (
	"encoding/json"
	"flag"
	"os"
	"sync"
	"testing"

	"seikan/appliance/testbed/seeds"
)

const shortcutsFile = "testdata/shortcuts.json"

var updateShortcuts = flag.Bool("update", false, "rewrite "+shortcutsFile)

// shortcuts say which job of a trial shows the effect of an option, so that the search begins there. A missing or outdated
// shortcut only costs time. A release check uses none, and so checks the warnings of the preceding jobs too.
type shortcuts struct {
	mu   sync.Mutex
	jobs map[string]int // indexes, by trial and option
}

func loadShortcuts(t *testing.T) *shortcuts {
	t.Helper()
	s := &shortcuts{jobs: map[string]int{}}
	if *updateShortcuts {
		t.Cleanup(func() { s.save(t) })
	}
	if *updateShortcuts || seeds.ReleaseCheck() {
		return s
	}
	text, err := os.ReadFile(shortcutsFile)
	if err == nil {
		err = json.Unmarshal(text, &s.jobs)
	}
	if err != nil {
		t.Fatalf("read the shortcuts: %v", err)
	}
	return s
}

func (s *shortcuts) save(t *testing.T) {
	text, err := json.MarshalIndent(s.jobs, "", "  ")
	if err == nil {
		err = os.WriteFile(shortcutsFile, append(text, '\n'), 0o644)
	}
	if err != nil {
		t.Errorf("write the shortcuts: %v", err)
	}
}

func (s *shortcuts) job(trial, option string) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.jobs[trial+": "+option]
}

func (s *shortcuts) record(trial, option string, job int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if job > 0 {
		s.jobs[trial+": "+option] = job
	}
}
