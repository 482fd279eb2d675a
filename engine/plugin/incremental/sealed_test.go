package incremental

import (
	"compress/gzip"
	"context"
	"errors"
	"io"
	"strings"
	"testing"

	"seikan/db/state"
	"seikan/engine/foundation/seal"
)

// storedText returns the uncompressed content of all objects.
func (j *job) storedText() string {
	j.t.Helper()
	names, err := list(j.t.Context(), j.list.Blobs, Root)
	if err != nil {
		j.t.Fatal(err)
	}
	var out strings.Builder
	for _, name := range names {
		r, err := j.list.Blobs.Get(j.t.Context(), name, 0, -1)
		if err != nil {
			j.t.Fatal(err)
		}
		z, err := gzip.NewReader(r)
		if err == nil {
			_, err = io.Copy(&out, z)
		}
		if err = errors.Join(err, r.Close()); err != nil {
			j.t.Fatal(err)
		}
	}
	return out.String()
}

func TestCursorsAreSealedIncludingEarlierOnes(t *testing.T) {
	j, ctx := newJob(t), t.Context()
	run := func(id, key string, seals bool) *List {
		l := j.run(id, "people")
		l.Sealer = seal.New(func(context.Context) ([]byte, error) { return []byte(key), nil }, seals)
		return l
	}
	claim := func(l *List, table, cursor string) {
		_, err := l.Claim(ctx, map[string]string{table: cursor})
		claimed, unread := l.Claimed(ctx)
		if err != nil || claimed[table] != cursor {
			t.Fatalf("claimed %q: %v, %v", claimed, err, unread)
		}
	}
	old := run("1", "key", false)
	claim(old, "idle", "ana@x")
	if text := j.storedText(); text != "seikan delivered 1\n0\tana@x\tidle\n" {
		t.Errorf("release 0.3.0 cannot read %q", text)
	}
	j.ends(old, state.Finished)

	masked := run("2", "key", true)
	claim(masked, "busy", "bo@x")
	if text := j.storedText(); strings.Contains(text, "bo@x") {
		t.Errorf("during the run: %q", text)
	}
	j.ends(masked, state.Finished)
	if text := j.storedText(); strings.Contains(text, "@x") || strings.Contains(text, "seikan delivered 1") {
		t.Errorf("after the run: %q", text)
	}

	known, err := run("3", "key", false).Known(ctx)
	if err != nil {
		t.Fatal(err)
	}
	for table, want := range map[string]string{"idle": "ana@x", "busy": "bo@x"} {
		if got, _ := known(table); got != want {
			t.Errorf("the cursor of %s is %q", table, got)
		}
	}
	if _, err := run("4", "other", true).Known(ctx); !errors.Is(err, seal.ErrOtherKey) {
		t.Errorf("with another key: %v", err)
	}
}
