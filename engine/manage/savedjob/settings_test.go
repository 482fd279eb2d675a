package savedjob

import (
	"slices"
	"testing"
)

func TestUpstreamsFormNoCycleAndAreNotContinuous(t *testing.T) {
	t.Parallel()
	all := []Job{
		{Name: "load"},
		{Name: "report", Settings: Settings{After: "load"}},
		{Name: "mail", Settings: Settings{After: "report"}},
		{Name: "capture", Settings: Settings{Trigger: Continuous}},
	}
	for name, want := range map[string][]string{
		"load":   nil,
		"report": {"load"},
		"mail":   {"load", "report"},
		"":       {"load", "report", "mail"},
	} {
		var got []string
		for _, j := range Upstreams(name, all) {
			got = append(got, j.Name)
		}
		if !slices.Equal(got, want) {
			t.Errorf("upstreams of %q: %v, want %v", name, got, want)
		}
	}
}
