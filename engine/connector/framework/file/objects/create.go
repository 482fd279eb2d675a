package objects

import (
	"bytes"
	"context"
	"crypto/rand"
	"path"
	"strings"

	"seikan/storage"
	"seikan/storage/transfer"
)

// CreateIfAbsent writes a small object, or fails with fs.ErrExist. Some stores ignore the condition, so it first tests that with another
// object, and returns storage.ErrNotSupported for them.
func (s *System) CreateIfAbsent(ctx context.Context, p string, content []byte) error {
	if !s.conditional.Load() {
		client := s.bucket.Client()
		probe := transfer.Target{Key: key(path.Dir(p) + "/.seikan-probe-" + rand.Text()), Writer: rand.Text()}
		err := client.PutObject(ctx, probe, nil)
		probe.Create = true
		if err != nil {
			return s.wrap(s.bucket.Fail(ctx, "put", probe.Key, err))
		}
		err = client.PutObject(ctx, probe, nil)
		_ = s.bucket.Delete(ctx, probe.Key) // an empty object does no harm
		if err == nil || strings.Contains(err.Error(), "NotImplemented") {
			return storage.ErrNotSupported
		} else if !client.IsTaken(err) {
			return s.wrap(s.bucket.Fail(ctx, "create", probe.Key, err))
		}
		s.conditional.Store(true)
	}
	_, err := s.bucket.Create(ctx, key(p), bytes.NewReader(content))
	return s.wrap(err)
}
