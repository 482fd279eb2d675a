package savedjob

import (
	"testing"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/report"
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

func TestOnlyAJobThatMentionsTheTargetOrItsSystemMayUseIt(t *testing.T) {
	t.Parallel()
	const server = "jdbc:postgresql://dw.example:5432/shop"
	for _, c := range []struct {
		address, text string
		want          bool
	}{
		{server, `"jdbc:postgresql://crm.example/shop", "old_orders"`, false},
		{server, `"hostname": "DW.example"`, true},
		{server, `"select * from\nOrders"`, true},
		{"dw:8030,dw2:8030", `"jdbc:mysql://dw:9030"`, true},
		{"dw:8030", `"jdbc:mysql://crm:9030"`, false},
		{"jdbc:sqlite:/data/out.db", `"jdbc:sqlite:out.db"`, true},
		{"jdbc:sqlite:/data/out.db", `"jdbc:sqlite:in.db"`, false},
		{"jdbc:postgresql://[::1]/shop", `"anything"`, true},
		{"", `"plugin_name": "LocalFile"`, true},
		{"", `"plugin_name": "Kafka"`, false},
	} {
		if got := mentionOf("public.orders", c.address, "LocalFile").MatchString(c.text); got != c.want {
			t.Errorf("%s in %s: %v", c.address, c.text, got)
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

func TestACursorThatRepeatsDoesNotDelayADeletion(t *testing.T) {
	for cause, want := range map[string]bool{plugin.CursorRepeats: false, "row security hides rows": true} {
		if got := lacksRows(report.Difference{Code: report.ReadIncomplete, Cause: cause}); got != want {
			t.Errorf("%s: got %t, want %t", cause, got, want)
		}
	}
}
