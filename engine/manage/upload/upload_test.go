package upload

import (
	"context"
	"strings"
	"testing"
	"time"

	"seikan/storage"
	"seikan/storage/local"
)

func TestAnUploadLivesAsLongAsItsJob(t *testing.T) {
	blobs, err := local.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	s := Store{Blobs: blobs}
	path, err := s.Put(t.Context(), "../a b.csv", strings.NewReader("id"))
	if err != nil || !strings.HasSuffix(path, "/a_b.csv") {
		t.Fatal(path, err)
	}
	const foreign = root + "notes.txt"
	if _, err := blobs.Put(t.Context(), foreign, strings.NewReader("x")); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		age       time.Duration
		job, want string
	}{{0, "", "id"}, {3 * time.Hour, path, "id"}, {3 * time.Hour, "", ""}} {
		err := s.Expire(t.Context(), time.Now().Add(c.age), func(_ context.Context, text string) (bool, error) { return strings.Contains(c.job, text), nil })
		if data, _ := s.Read(t.Context(), path); err != nil || string(data) != c.want {
			t.Errorf("%+v: %q, %v", c, data, err)
		}
	}
	if _, err := storage.ReadAll(t.Context(), blobs, foreign); err != nil {
		t.Errorf("a foreign file: %v", err)
	}
}
