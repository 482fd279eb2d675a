package state

import (
	"fmt"
	"testing"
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
