package open

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"seikan/storage"
	"seikan/storage/transfer"
)

// ProbeTimeout limits a probe of a store that does not respond.
const ProbeTimeout = time.Minute

// listPatience is how long a probe waits until a new object is listed: a busy Swift lists it later.
const listPatience = 5 * time.Second

// probeBudget is the time for retries. A node reports an outage and starts, instead of waiting for the end.
const probeBudget = 2 * time.Second

// ErrProbe is inside the error of a store that responds, but returns wrong data.
var ErrProbe = errors.New("the storage does not return what was written")

// Probe writes, reads, lists and deletes a small object, so that wrong credentials, names and
// permissions are found at start. Errors are *storage.Error and name the key to change. ahead is
// how far this machine's clock is ahead of the store's, accurate to the seconds that the probe
// takes.
func Probe(ctx context.Context, s storage.Store) (ahead time.Duration, err error) {
	ctx, cancel := context.WithTimeoutCause(ctx, ProbeTimeout, fmt.Errorf("no response in %v", ProbeTimeout))
	defer cancel()
	ctx = transfer.WithBudget(ctx, probeBudget)
	var b [8]byte
	_, _ = rand.Read(b[:])
	name := "seikan-probe/" + hex.EncodeToString(b[:])
	ahead, err = roundTrip(ctx, s, name, "written by seikan to see whether it can\n")
	if cause := context.Cause(ctx); err != nil && cause != nil && !errors.Is(err, cause) {
		err = fmt.Errorf("%w: %w", err, cause)
	}
	if err != nil {
		return 0, fmt.Errorf("check the storage: %w", err)
	}
	return ahead, nil
}

func roundTrip(ctx context.Context, s storage.Store, name, content string) (ahead time.Duration, err error) {
	if _, err := s.Put(ctx, name, strings.NewReader(content)); err != nil {
		return 0, err
	}
	written := time.Now()
	defer func() {
		if derr := s.Delete(ctx, name); err == nil {
			err = derr
		}
	}()
	r, err := s.Get(ctx, name, 0, -1)
	if err != nil {
		return 0, err
	}
	got, err := io.ReadAll(io.LimitReader(r, int64(len(content))+1))
	if err := errors.Join(err, r.Close()); err != nil {
		return 0, err
	}
	if string(got) != content {
		return 0, &storage.Error{Op: "get", Path: s.String() + "/" + name, Err: ErrProbe, Hint: "a cache or a proxy may be in between"}
	}
	for began := time.Now(); ; {
		page, err := s.List(ctx, name, "", 2)
		switch {
		case err != nil:
			return 0, err
		case len(page.Objects) == 1 && page.Objects[0].Name == name:
			return written.Sub(page.Objects[0].ModTime), nil
		case len(page.Objects) > 0: // wrong, not just delayed
			return 0, &storage.Error{Op: "list", Path: s.String() + "/" + name, Err: fmt.Errorf("%w: it lists %s instead", ErrProbe, page.Objects[0].Name), Hint: "a cache or a proxy may be in between"}
		case time.Since(began) > listPatience:
			return 0, &storage.Error{Op: "list", Path: s.String() + "/" + name, Hint: "the store may be busy, as its listings lag behind",
				Err: fmt.Errorf("%w: the new object is not listed after %v: %w", ErrProbe, listPatience, os.ErrDeadlineExceeded)}
		}
		select {
		case <-ctx.Done():
			return 0, ctx.Err()
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// Sweep deletes what killed writers left a day ago or earlier: unfinished files, parts of uploads,
// and segments that belong to no object.
func Sweep(ctx context.Context, s storage.Store) error {
	if sweeper, ok := s.(interface{ Sweep(context.Context) error }); ok {
		return sweeper.Sweep(ctx)
	}
	return nil
}
