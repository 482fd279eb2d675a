package source

import (
	"slices"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
)

// TestTheFirstRangeDoesNotWaitForTheOthers: finding all ranges can take as long as reading an index. An enumerator that is restored
// in between finds the same others.
func TestTheFirstRangeDoesNotWaitForTheOthers(t *testing.T) {
	t.Parallel()
	path := jdbctest.SQLiteFile(t, jdbctest.Series("t", "id VARCHAR(20) NOT NULL PRIMARY KEY", 3000, "'key-' || (i * 7919 % 100003)")...)
	s := mustSource(t, path, "table_path = t\n split.size = 300")
	all := jdbctest.SplitsOf(t, s)
	if len(all) != 10 {
		t.Fatalf("%d ranges", len(all))
	}
	var got []plugin.Split
	var state *plugin.State
	for done := false; !done; {
		e, err := s.Enumerator(t.Context(), plugintest.Task(t, 1), state)
		if err != nil {
			t.Fatal(err)
		}
		d, err := e.Discover(t.Context())
		if err != nil || len(d.Splits) != 1 {
			t.Fatalf("%d ranges at once (%v)", len(d.Splits), err)
		}
		got, done = append(got, d.Splits...), d.Done
		saved, err := e.Snapshot()
		if err != nil {
			t.Fatal(err)
		}
		state = &saved
		if err := e.Close(); err != nil {
			t.Error(err)
		}
	}
	if !slices.EqualFunc(got, all, func(a, b plugin.Split) bool { return a.ID == b.ID }) {
		t.Errorf("restored enumerators found %v, want %v", got, all)
	}
}
