package checkpoint

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"seikan/engine/record"
	"seikan/storage"
	"seikan/storage/storagetest"
)

// withheld is a storage that lists everything and does not give what lies under one name, or anything.
type withheld struct {
	storage.Store
	name string
	all  bool
}

func (s withheld) Get(ctx context.Context, name string, offset, length int64) (io.ReadCloser, error) {
	if s.all || name == s.name {
		return nil, &storage.Error{Op: "get", Path: name, Err: syscall.EACCES}
	}
	return s.Store.Get(ctx, name, offset, length)
}

// A manifest that the storage does not give counts as damaged after a while, and does not hold up the
// recovery of all jobs. While the storage gives nothing, none does: it is waited for.
func TestUnreadableManifestDelaysRecoveryForAMinute(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		blobs := storagetest.NewMemory()
		p := &sweepFixture{t: t, blobs: blobs}
		m := &Manifest{JobID: "1", RunID: "r", Pipeline: 1, Checkpoint: 7, Attempt: 1, Kind: record.Checkpoint, Parallelism: 1}
		name := ManifestName(m)
		p.put(name, must[[]byte](t)(m.Encode()))
		object, _ := ParseName(name)
		for _, down := range []bool{true, false} {
			began := time.Now()
			reader := &manifestReader{blobs: withheld{blobs, name, down}, log: slog.New(slog.DiscardHandler)}
			f, err := examine(t.Context(), reader, object)
			switch took := time.Since(began); {
			case down && (!errors.Is(err, syscall.EACCES) || took > 0):
				t.Errorf("a storage that gives nothing: %+v, %v after %v", f, err, took)
			case !down && (err != nil || !errors.Is(f.Err, ErrDamaged) || took < unreadableAfter):
				t.Errorf("one that is not given: %+v, %v after %v", f, err, took)
			}
			if down {
				continue
			}
			began = time.Now()
			if f, err := examine(t.Context(), reader, object); err != nil || f.Err == nil || time.Since(began) > unreadableAfter/10 {
				t.Errorf("the next one has a time of its own: %+v, %v after %v", f, err, time.Since(began))
			}
		}
	})
}

// An ordinary restart restores the previous checkpoint.
func TestRestartSkipsAnUnreadableManifest(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		p := newSweepFixture(t)
		job := p.job("1")
		large := func(r Rows, id int64, ref Ref) error { // its row has no copy
			ref.Inline = nil
			return p.complete(r, id, ref)
		}
		before := p.take(job, record.Checkpoint, large)
		last := p.take(job, record.Checkpoint, large)
		name := ManifestName(&Manifest{JobID: "1", Pipeline: 1, Checkpoint: last, Attempt: 1})
		m, err := Newest(t.Context(), p.jobs, withheld{p.blobs, name, false}, "1", 1, p.logger())
		if err != nil || m.Checkpoint != before || !strings.Contains(p.log.String(), "restoring from an older checkpoint") {
			t.Errorf("it is restored from %+v, %v\n%s", m, err, p.log)
		}
	})
}
