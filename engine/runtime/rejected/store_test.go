package rejected

import (
	"strings"
	"testing"
	"time"

	"seikan/storage"
	"seikan/storage/storagetest"
)

func TestRowsExpire(t *testing.T) {
	blobs, now := storagetest.NewMemory(), time.Now()
	for id, age := range map[string]time.Duration{"old": MaxAge + time.Hour, "recent": MaxAge - time.Hour} {
		if err := put(t.Context(), blobs, "7", []Row{{ID: id, AtMS: now.Add(-age).UnixMilli()}}); err != nil {
			t.Fatal(err)
		}
	}
	const foreign = root + "8/2024-05-export.json"
	if _, err := blobs.Put(t.Context(), foreign, strings.NewReader("x")); err != nil {
		t.Fatal(err)
	}
	if err := Expire(t.Context(), blobs, now); err != nil {
		t.Fatal(err)
	}
	if _, err := storage.ReadAll(t.Context(), blobs, foreign); err != nil {
		t.Errorf("a foreign file: %v", err)
	}
	if left, err := read(t.Context(), blobs, "7"); err != nil || len(left) != 1 || left[0].rows[0].ID != "recent" {
		t.Errorf("%v, %v", left, err)
	}
}

func TestExpirerLooksAgainOnlyAfterItsInterval(t *testing.T) {
	blobs, start := storagetest.NewMemory(), time.Now()
	var expirer Expirer
	for _, step := range []struct {
		after time.Duration
		left  int
	}{
		{0, 0},
		{ExpireEvery - time.Second, 1},
		{ExpireEvery, 0},
	} {
		old := Row{ID: "old", AtMS: start.Add(-2 * MaxAge).UnixMilli()}
		if err := put(t.Context(), blobs, "7", []Row{old}); err != nil {
			t.Fatal(err)
		}
		if err := expirer.ExpireIfDue(t.Context(), blobs, start.Add(step.after)); err != nil {
			t.Fatal(err)
		}
		if left, err := read(t.Context(), blobs, "7"); err != nil || len(left) != step.left {
			t.Errorf("after %v: %d objects are left, expected %d: %v", step.after, len(left), step.left, err)
		}
	}
}
