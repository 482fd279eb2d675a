package savedjob

import (
	"errors"
	"strings"
	"testing"

	"seikan/engine/plugin"
)

func TestOnlyASlotThatNobodyElseNeedsIsDropped(t *testing.T) {
	t.Parallel()
	type slot = plugin.ReplicationSlot
	own := slot{Name: "s", Server: "a:1"}
	idle := plugin.SlotState{Exists: true, Owner: "1"}
	active := plugin.SlotState{Exists: true, Owner: "1", Active: true}
	down := errors.New("refused")
	other := func(s slot) slotFacts {
		return slotFacts{found: idle, others: []usedSlot{{ReplicationSlot: s, job: "other"}}}
	}
	for name, c := range map[string]struct {
		slot   slot
		facts  slotFacts
		want   Disposal
		reason string
	}{
		"unused":               {own, slotFacts{found: idle}, Released, ""},
		"gone":                 {own, slotFacts{}, Released, ""},
		"on another server":    {own, other(slot{Name: "s", Server: "b:1"}), Released, ""},
		"with another name":    {own, other(slot{Name: "t", Server: "a:1", Borrowed: true}), Released, ""},
		"shared":               {own, other(own), Kept, "job other uses it"},
		"borrowed by another":  {own, other(slot{Name: "s", Server: "alias:1", Borrowed: true}), Kept, "job other uses it"},
		"borrowed":             {slot{Name: "s", Borrowed: true}, slotFacts{found: idle}, Kept, "earliest"},
		"kept":                 {own, slotFacts{found: idle, keep: true}, Kept, "to keep it"},
		"kept and unreachable": {own, slotFacts{unknown: down, keep: true}, Kept, "to keep it"},
		"without an owner":     {own, slotFacts{found: plugin.SlotState{Exists: true}}, Kept, "no recorded owner"},
		"of another job":       {own, slotFacts{found: plugin.SlotState{Exists: true, Owner: "2"}}, Kept, "belongs to job 2"},
		"running":              {own, slotFacts{found: idle, running: true}, Pending, "has not ended"},
		"yet to be created":    {own, slotFacts{running: true}, Pending, "has not ended"},
		"active":               {own, slotFacts{found: active}, Pending, "active"},
		"active in a dry run":  {own, slotFacts{found: active, stopsFirst: true}, Released, ""},
		"unreachable":          {own, slotFacts{unknown: down}, Pending, "refused"},
		"others unknown":       {own, slotFacts{found: idle, othersErr: down}, Pending, "unknown whether"},
	} {
		c.facts.runs = []string{"1"}
		c.slot.DropStatement = "DROP"
		ofAnother := name == "shared" || name == "of another job"
		if advice := c.facts.dropAdvice(c.slot); (advice == "") != ofAnother {
			t.Errorf("%s: the advice is %q", name, advice)
		}
		if got, reason := c.facts.decide(c.slot); got != c.want || !strings.Contains(reason.Error(), c.reason) {
			t.Errorf("%s: got %s %q, want %s %q", name, got, reason, c.want, c.reason)
		}
	}
}
