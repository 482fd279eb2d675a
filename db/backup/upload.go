package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"

	"seikan/migrations"
)

// put uploads a copy of the state, verifies it, and makes it the newest backup.
func (u *Uploader) put(ctx context.Context, next Info, version int64, s *spool, im image) error {
	h := Header{Cluster: u.Cluster, ID: u.ClusterID, Schema: u.neededSchema(ctx), TakenMs: next.Taken.UnixMilli(), Version: version,
		Bytes: im.size, SHA256: im.sum, Body: s.size}
	if s.base.sums != nil {
		h.Base = u.base.Name
		h.BaseSum = u.base.SHA256
		next.BaseSeq = u.base.Seq
	}
	body := func(w io.Writer) error {
		_, err := s.WriteTo(w)
		return err
	}
	next.Name = next.name(u.selector().folder())
	r, w := io.Pipe()
	var writing sync.WaitGroup
	writing.Go(func() { w.CloseWithError(writeObject(w, h, u.Key, body)) })
	info, err := u.Store.Put(ctx, next.Name, r)
	_ = r.Close() // ends the writer if the upload failed; never returns an error
	writing.Wait()
	if err != nil {
		return err
	}
	next.Size = info.Size
	if next, err = u.check(ctx, next, h, im); err != nil {
		u.base = Info{} // start with a new base, whatever is wrong
		if errors.Is(err, ErrDamaged) {
			err = errors.Join(err, u.Store.Delete(ctx, next.Name))
		}
		return fmt.Errorf("verify the uploaded backup: %w", err)
	}
	if err := noteNewest(ctx, u.Store, u.selector().folder(), next); err != nil {
		return err
	}
	u.last, u.done = next, version
	u.deltas, u.spent = u.deltas+1, u.spent+next.Size
	if next.Full() {
		u.base = next
		u.image = im
		u.deltas = 0
		u.spent = 0
	}
	return nil
}

// neededSchema returns Header.Schema for a copy that has just been made. While the previous release is in the cluster, the state has
// only migrations that it can ignore, and no feature that it lacks.
func (u *Uploader) neededSchema(ctx context.Context) int {
	if u.Mixed != nil && u.Mixed(ctx) {
		return migrations.OldestSupported
	}
	return schemaOr(u.Schema)
}

// schemaOr returns version, or the schema of this program if it is 0.
func schemaOr(version int) int {
	if version == 0 {
		return len(migrations.All())
	}
	return version
}

func holds(all []Info, one Info) bool {
	for _, i := range all {
		if i.Name == one.Name && i.Size == one.Size {
			return true
		}
	}
	return false
}

// check verifies what was uploaded. Of a delta it reads only the delta's own pages and compares
// their checksums: the base was verified when it was uploaded and still has the same size.
func (u *Uploader) check(ctx context.Context, i Info, h Header, im image) (Info, error) {
	if i.Full() {
		return Verify(ctx, u.Store, i, u.Key, u.selector())
	}
	err := repeatRead(ctx, func() error {
		o, err := openObject(ctx, u.Store, i.Name, i.Size, u.Key)
		if err != nil {
			return missingAsDamaged(err)
		}
		i.Header = o.Header
		return errors.Join(checkDelta(o, h, im, u.image), o.close())
	})
	return i, err
}

func checkDelta(o *object, h Header, im, base image) error {
	if o.SHA256 != h.SHA256 || o.Bytes != h.Bytes || o.Base != h.Base || o.BaseSum != h.BaseSum {
		return fmt.Errorf("%w: wrong header", ErrDamaged)
	}
	d := newDeltaReader(io.LimitReader(o.body, o.Body), o.Bytes)
	for _, want := range im.differing(base) {
		n, page, err := d.page()
		if err != nil {
			return o.cause(err)
		}
		if n != want || sumOf(page) != im.sums[n] {
			return fmt.Errorf("%w: wrong content of page %d", ErrDamaged, want)
		}
	}
	if _, _, err := d.page(); err != io.EOF {
		return o.cause(fmt.Errorf("%w: it has excess pages", ErrDamaged))
	}
	return o.finish()
}

// prune deletes expired backups. After an error, the next backup retries it.
func (u *Uploader) prune(ctx context.Context, all []Info) {
	names := expired(all, u.now(), keptNewest)
	for len(names) > 0 {
		n := min(len(names), pageLimit)
		if err := u.Store.Delete(ctx, names[:n]...); err != nil {
			u.Log.Warn("could not delete expired backups; retrying after the next backup", "error", err)
			return
		}
		names = names[n:]
	}
}
