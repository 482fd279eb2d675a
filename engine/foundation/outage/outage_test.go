package outage

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
)

func TestAnOutageAndItsEndAreLoggedOnce(t *testing.T) {
	t.Parallel()
	away := errors.New("away")
	ended, end := context.WithCancel(t.Context())
	end()
	for _, c := range []struct {
		tolerate      int
		ctx           context.Context
		errs          []error
		warned, ended int
	}{
		{0, t.Context(), []error{nil, away, away, nil, nil, away}, 2, 1},
		{1, t.Context(), []error{away, nil, away, away, away, nil, away}, 1, 1},
		{0, ended, []error{away, away, nil}, 0, 0},
	} {
		var log strings.Builder
		l := Log{To: slog.New(slog.NewTextHandler(&log, nil)), What: "it fails", Tolerate: c.tolerate}
		for _, err := range c.errs {
			l.Note(c.ctx, err)
		}
		if warned, over := strings.Count(log.String(), "level=WARN"), strings.Count(log.String(), "level=INFO"); warned != c.warned || over != c.ended {
			t.Errorf("%+v: the log says\n%s", c, &log)
		}
	}
}
