package bulk

import (
	"log/slog"
	"strings"
	"testing"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

func TestUpserts(t *testing.T) {
	spec := &option.Spec{Options: []option.Option{{Key: "upsert", Type: option.Bool}}}
	for name, c := range map[string]struct {
		job       plugin.Job
		given     any
		mayChange bool
		want      bool
		warning   string
	}{
		"inserts":                    {},
		"inserts, true":              {given: true, want: true},
		"changes":                    {mayChange: true, want: true},
		"changes, false":             {mayChange: true, given: false, warning: "may be duplicated"},
		"history":                    {job: plugin.Job{History: true}, mayChange: true},
		"history, false":             {job: plugin.Job{History: true}, mayChange: true, given: false},
		"history, true":              {job: plugin.Job{History: true}, mayChange: true, given: true, want: true},
		"restored changes":           {job: plugin.Job{OldDefaults: true}, mayChange: true, want: true},
		"restored history":           {job: plugin.Job{History: true, OldDefaults: true}, mayChange: true, want: true, warning: "upsert = false"},
		"restored history, false":    {job: plugin.Job{History: true, OldDefaults: true}, mayChange: true, given: false},
		"history beside an old node": {job: plugin.Job{History: true, OldestRelease: "0.2.0"}, mayChange: true, given: false, want: true, warning: "upgraded"},
	} {
		block := conf.ObjectOf()
		if c.given != nil {
			block.Put("upsert", c.given)
		}
		opts, _ := spec.Parse(block)
		var log strings.Builder
		c.job.Log = slog.New(slog.NewTextHandler(&log, nil))
		got := Upserts(c.job, "t", opts, "upsert", c.mayChange)
		if got != c.want || (log.Len() > 0) != (c.warning != "") || !strings.Contains(log.String(), c.warning) {
			t.Errorf("%s: got %v and the warning %q", name, got, log.String())
		}
	}
}
