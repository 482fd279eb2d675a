package savedjob

import (
	"testing"
	"time"

	"seikan/db/state"
	"seikan/engine/jobfile/change"
	"seikan/engine/plan"
	"seikan/engine/plugin"
)

func TestDataThatTheJobNeedsIsNotDeleted(t *testing.T) {
	t.Parallel()
	at := func(within ...string) plugin.Dataset { return plugin.Dataset{Within: within} }
	old := at("/", "/out", "/out/a")
	writes := func(name string, data plugin.Dataset, columns ...string) plan.Use {
		return plan.Use{Writes: true, Name: name, Data: data, Columns: columns}
	}
	for name, c := range map[string]struct {
		column string
		use    plan.Use
		want   string
	}{
		"a sibling":                 {"", writes("b", at("/", "/out", "/out/b")), "deleted"},
		"the source of that name":   {"", plan.Use{Data: at("/", "/in", "/in/a")}, "deleted"},
		"a sink without a dataset":  {"", writes("b", at()), "deleted"},
		"written again":             {"", writes("x", old), "canceled"},
		"at another address":        {"", writes("A", at("alias", "a")), "canceled"},
		"read":                      {"", plan.Use{Data: old}, "stopped"},
		"a source within":           {"", plan.Use{Data: at("/", "/out", "/out/a", "/out/a/in")}, "stopped"},
		"a target within":           {"", writes("c", at("/", "/out", "/out/a", "/out/a/c")), "stopped"},
		"a target around":           {"", writes("out", at("/", "/out")), "stopped"},
		"a column left out":         {"tax", writes("a", old, "id"), "deleted"},
		"a column written again":    {"tax", writes("a", old, "id", "TAX"), "canceled"},
		"a column of another table": {"tax", writes("b", at("/", "/b"), "tax"), "deleted"},
	} {
		d := deletion{Deletion: change.Deletion{Target: "a", Column: c.column}, Data: old}
		got := "deleted"
		if v := d.ownObjection([]plan.Use{c.use}); v.stops {
			got = "stopped"
		} else if v.ended == state.CleanupCanceled {
			got = "canceled"
		}
		if got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

func TestCleanupsAreRetriedWithBackoff(t *testing.T) {
	t.Parallel()
	for attempts, want := range map[int64]time.Duration{0: firstRetry, 2: 4 * firstRetry, 9: lastRetry, 1000: lastRetry} {
		c := state.Cleanup{Status: state.CleanupWaiting, Attempts: attempts}
		verdict{reason: "refused"}.apply(&c, time.UnixMilli(0))
		if c.NextMS != want.Milliseconds() || !c.IsIssue() || c.Attempts != attempts+1 {
			t.Errorf("after %d attempts: %+v", attempts, c)
		}
	}
}
