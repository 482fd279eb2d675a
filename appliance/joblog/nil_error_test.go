package joblog

import (
	"log/slog"
	"strings"
	"testing"
)

func TestANilErrorIsLeftOut(t *testing.T) {
	t.Parallel()
	var got string
	log := slog.New(&Handler{Level: slog.LevelInfo, Write: func(_ slog.Level, _, line string) error {
		got = line
		return nil
	}})
	log.Warn("slow", "path", "out", "error", error(nil))
	if !strings.HasSuffix(got, "slow path=out\n") {
		t.Errorf("the line is %q", got)
	}
}
