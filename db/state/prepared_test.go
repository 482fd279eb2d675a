package state

import (
	"fmt"
	"testing"

	"seikan/db/local"
	"seikan/migrations"
)

func TestPreparedDefinitionsAreRecordedOnce(t *testing.T) {
	t.Parallel()
	j, ctx := newJobs(t), t.Context()
	running(t, j, "1")
	for _, definitions := range []string{"\x00b", "a", "\x00b", "c"} {
		ok(t, j.AddPrepared(ctx, "1", 1, []byte(definitions)))
	}
	ok(t, j.AddPrepared(ctx, "1", 2, []byte("other")))
	ok(t, j.RemovePrepared(ctx, "1", 1, []byte("c")))
	if got := fmt.Sprintf("%q", must[[][]byte](t)(j.Prepared(ctx, "1", 1))); got != `["\x00b" "a"]` {
		t.Errorf("got %s", got)
	}
}

// A job must start while the master runs a version without the table.
func TestNoPreparedDefinitionsAreRecordedDuringAnUpgrade(t *testing.T) {
	t.Parallel()
	s, err := local.Open(t.TempDir()+"/state.db", local.Options{Migrations: migrations.All()[:14]})
	ok(t, err)
	t.Cleanup(func() { ok(t, s.Close()) })
	j := New(s, ticking(), counting("op-")).WithPause(noPause)
	ok(t, j.AddPrepared(t.Context(), "1", 1, []byte("a")))
	if got := must[[][]byte](t)(j.Prepared(t.Context(), "1", 1)); len(got) > 0 {
		t.Errorf("got %q", got)
	}
}
