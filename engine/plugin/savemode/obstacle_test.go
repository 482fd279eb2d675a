package savemode_test

import (
	"strings"
	"testing"

	"seikan/engine/plugin"
	"seikan/engine/plugin/savemode"
)

func TestOnlyABatchRunOnUpgradedNodesLoadsBeside(t *testing.T) {
	for want, facts := range map[string]savemode.ReplaceFacts{
		"":              {Switches: true},
		"cannot switch": {},
		"streaming":     {Switches: true, Streaming: true},
		"change stream": {Switches: true, Captured: true},
		"deliver":       {Switches: true, Consumed: true},
		"0.3.0":         {Switches: true, OldNodes: true},
		"shared":        {Switches: true, Planned: plugin.Obstacle{Reason: "shared", Remedy: "separate"}},
	} {
		got := facts.Obstacle()
		if got.Exists() != (want != "") || got.Exists() != (got.Remedy != "") || !strings.Contains(got.Reason, want) {
			t.Errorf("%+v: got %+v, want %q", facts, got, want)
		}
	}
}
