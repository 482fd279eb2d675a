package iceberg

import (
	"testing"

	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

func TestAnotherTableCommitsTheWorkOfALostOne(t *testing.T) {
	dir := t.TempDir()
	lost := newLoad(t, dir)
	lost.begin("1", "")
	commits := lost.write(0, 2, record.Barrier{Checkpoint: 1, Kind: record.Checkpoint}).Commits
	commitBy := func(l *load, options string, commits []plugin.State, want bool) {
		t.Helper()
		l.begin("1", options)
		found, err := l.sink.CommitOrphans(t.Context(), l.task, plugintest.Schema().Table(), commits)
		if found != want || err != nil {
			t.Fatalf("the target is found: %v, %v", found, err)
		}
	}

	elsewhere := newLoad(t, t.TempDir())
	commitBy(elsewhere, "table = other", commits, false)
	commitBy(elsewhere, "", commits, false) // it has a table with the same name
	elsewhere.holds("")

	other := newLoad(t, dir)
	commitBy(other, "table = other", []plugin.State{{Version: 1, Data: []byte("of another plugin")}}, false)
	lost.holds("")
	for range 2 {
		commitBy(other, "table = other", commits, true)
		lost.holds("1 2")
	}
}
