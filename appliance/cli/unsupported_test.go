package cli_test

import (
	"fmt"
	"strings"
	"testing"
)

func TestOnlyANewJobIsRefusedForAnOptionThatChangesTheResult(t *testing.T) {
	s := newScheduling(t)
	text := fmt.Sprintf(`env { job.name = "sync" }
source { LocalFile { path = %q, file_format_type = text, sync_mode = full } }
sink { Console {} }`, s.file("in.txt", "a\n"))
	s.run(s.file("sync.conf", text), "0 2 * * *").check(t, 0, nil, nil)
	path := s.file("sync.conf", strings.Replace(text, "= full", "= update", 1))
	for _, command := range []string{"check", "run"} {
		s.bench.run(command, path).check(t, 3, nil, []string{"does not support sync_mode", "discovery_mode = new"})
	}
	s.run("start", "sync").check(t, 0, nil, []string{`unknown option "sync_mode"`})
}
