package plan_test

import (
	"strings"
	"testing"

	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// TestLedgerOfALiveTableNeedsOneWriter: after a restart, other rows of a live table may follow a position than before. So writers that
// share the rows of a split cannot drop those they have by their numbers.
func TestLedgerOfALiveTableNeedsOneWriter(t *testing.T) {
	t.Parallel()
	table := func(name string) *record.Schema { return &record.Schema{Path: record.TablePath{Table: name}} }
	ledger := func(replicas int) *plan.SinkNode { return &plan.SinkNode{Guarantee: plugin.Ledger, Replicas: replicas} }
	for name, c := range map[string]struct {
		live       bool
		tables     int
		transforms int
		sinks      []*plan.SinkNode
		want       bool
	}{
		"one writer a table":          {true, 2, 0, []*plan.SinkNode{ledger(1)}, true},
		"two replicas":                {true, 1, 0, []*plan.SinkNode{ledger(2)}, false},
		"two replicas, fixed rows":    {false, 1, 0, []*plan.SinkNode{ledger(2)}, true},
		"transform of one table":      {true, 1, 1, []*plan.SinkNode{ledger(1)}, true},
		"transform may merge tables":  {true, 2, 1, []*plan.SinkNode{ledger(1)}, false},
		"staged, with two replicas":   {true, 2, 1, []*plan.SinkNode{{Guarantee: plugin.TwoPhaseCommit, Replicas: 2}}, true},
		"one of two sinks repeats":    {false, 1, 0, []*plan.SinkNode{ledger(1), {Guarantee: plugin.Idempotent, Replicas: 1}}, false},
		"two sinks with their ledger": {true, 1, 0, []*plan.SinkNode{ledger(1), ledger(1)}, false},
	} {
		source := odd{traits: plugin.SourceTraits{Stored: true, Replayable: true, Live: c.live}}
		for i := range c.tables {
			source.tables = append(source.tables, table(string(rune('a'+i))))
		}
		p := &plan.Pipeline{Source: &plan.SourceNode{ResolvedSource: plugin.ResolveSource(source)}, Sinks: c.sinks}
		for range c.transforms {
			p.Transforms = append(p.Transforms, &plan.TransformNode{Factory: &plugin.TransformFactory{}})
		}
		if got := p.ExactlyOnce(); got != c.want {
			t.Errorf("%s: exactly once is %v", name, got)
		}
		if reason := p.Explain(c.sinks[0]).Reason; strings.Contains(reason, "transforms") != (c.transforms > 0 && !c.want) {
			t.Errorf("%s: the reason is %q", name, reason)
		}
	}
}
