package cdc

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"seikan/engine/foundation/advice"
	"seikan/engine/plugin"
)

func TestTheReasonOfATableKeepsItsParts(t *testing.T) {
	t.Parallel()
	failed := func(err error) incident {
		what, parts := reasonOf(plugin.Task{}, err)
		return incident{Failed: true, What: what, Parts: parts}
	}
	for name, c := range map[string]struct {
		in     incident
		public bool
	}{
		"typed":      {in: failed(advice.Errorf("%q is invalid", advice.Value("alice")))},
		"untyped":    {in: failed(errors.New("alice is invalid"))},
		"not copied": {in: notCopied(plugin.Task{}, "t", errors.New("alice is invalid"))},
		"privilege":  {in: failed(advice.AboutSetup(errors.New("user alice may not read"))), public: true},
	} {
		t.Run(name, func(t *testing.T) {
			later := incident{Stale: true, What: "something else"}
			stored, err := json.Marshal(tableState{}.after(c.in, rules{}, 1).after(later, rules{}, 2))
			var s tableState
			if err := errors.Join(err, json.Unmarshal(stored, &s)); err != nil {
				t.Fatal(err)
			}
			if !strings.Contains(s.problem(), "alice") {
				t.Errorf("operators read %q", s.problem())
			}
			for _, text := range []string{s.Parts.In(s.problem()).WithoutRows().Error(), s.Leftover} {
				if text == "" || strings.Contains(text, "alice") != c.public {
					t.Errorf("viewers read %q", text)
				}
			}
			if s = s.after(incident{Request: 1}, rules{}, 3); s.Parts != "" {
				t.Errorf("a resync keeps %s", s.Parts)
			}
		})
	}
}
