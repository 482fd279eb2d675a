package api

import (
	"encoding/json"
	"testing"
)

func TestIdleStepsAreZeroWhileAJobRuns(t *testing.T) {
	t.Parallel()
	s := &series{chart{to: 75_000, step: 15_000, table: "5s"}, map[string][]*float64{}}
	runs := []interval{{25_000, 60_000}}
	s.set("rows", 30_000, 7)
	s.fillIdle(runs, "rows")
	if got, err := json.Marshal(s.values["rows"]); err != nil || string(got) != "[null,0,7,0,null]" {
		t.Errorf("the line is %s (%v)", got, err)
	}
	if first, second := s.activeShare(15_000, 1, runs), s.activeShare(30_000, 1, runs); first != 1 || second != 1.0/3 {
		t.Errorf("one sample covers %v of the first step and %v of the second", first, second)
	}
}
