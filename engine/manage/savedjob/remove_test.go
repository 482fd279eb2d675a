package savedjob

import (
	"strings"
	"testing"

	"seikan/engine/plugin"
)

func TestOnlyASlotThatNobodyElseNeedsIsDropped(t *testing.T) {
	t.Parallel()
	own := plugin.ReplicationSlot{Name: "s", Server: "a:1"}
	idle := plugin.SlotState{Exists: true, Owner: "1"}
	other := func(slot plugin.ReplicationSlot) slotFacts { return slotFacts{others: []usedSlot{{slot, "other"}}} }
	for name, c := range map[string]struct {
		slot  plugin.ReplicationSlot
		found plugin.SlotState
		facts slotFacts
		want  string
	}{
		"unused":              {own, idle, slotFacts{}, ""},
		"on another server":   {own, idle, other(plugin.ReplicationSlot{Name: "s", Server: "b:1"}), ""},
		"with another name":   {own, idle, other(plugin.ReplicationSlot{Name: "t", Server: "a:1", Borrowed: true}), ""},
		"shared":              {own, idle, other(own), "job other uses it"},
		"borrowed by another": {own, idle, other(plugin.ReplicationSlot{Name: "s", Server: "alias:1", Borrowed: true}), "job other uses it"},
		"borrowed":            {plugin.ReplicationSlot{Name: "s", Borrowed: true}, idle, slotFacts{}, "earliest"},
		"kept":                {own, idle, slotFacts{keep: true}, "to keep it"},
		"running":             {own, idle, slotFacts{running: true}, "has not ended"},
		"without an owner":    {own, plugin.SlotState{Exists: true}, slotFacts{}, "no recorded owner"},
		"of another job":      {own, plugin.SlotState{Exists: true, Owner: "2"}, slotFacts{}, "belongs to job 2"},
		"active":              {own, plugin.SlotState{Exists: true, Owner: "1", Active: true}, slotFacts{}, "active"},
	} {
		c.facts.runs = []string{"1"}
		if got := c.facts.reasonToKeep(c.slot, c.found); !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
