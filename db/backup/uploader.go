// Package backup continuously copies the state database to a blob storage, and restores it after
// the cluster has lost all its disks.
//
// Each backup is one object, <cluster>/state/<number>-<unix ms>-<cluster id>[-<base number>].snap.
// One with a base contains only the pages that differ from that base, which is a full backup. There
// is no index: the valid backup with the highest number is the newest, so a crash cannot leave an
// inconsistent one. On storages whose listings lag behind, a separate object names the newest
// backup. Numbers continue after a restore.
package backup

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"sync"
	"time"

	"seikan/storage"
)

const (
	// maxLag is how far the newest backup may be behind, and so the longest interval between checks.
	maxLag = 10 * time.Second
	// maxDeltas is the number of backups with the same base before the next full one.
	maxDeltas = 99
	// keptNewest is the number of backups that are kept whatever their age.
	keptNewest = 20
)

// Uploader makes backups while its node is the master. Set the first group of fields.
type Uploader struct {
	Store     storage.Store // starts at the namespace of the map-store
	Folder    string        // clusterName of the map-store; empty: Cluster
	Cluster   string        // name of the cluster
	ClusterID string        // the cluster's incarnation: letters, digits, "_" and "."
	Schema    int           // version of the state's schema; 0: that of this program
	Key       []byte        // content of the key file, whose newest key is used; nil: no encryption
	// ActiveKey, if set, replaces Key before each backup.
	ActiveKey func() []byte
	// Source writes a consistent copy of the state, which is at least as new as the last Version.
	Source func(w io.Writer) error
	// Version returns a number that increases with each change of the state, on any node.
	Version func(ctx context.Context) (int64, error)
	// Migrated returns the number of the last migration of the state, which Version does not count. It may be nil.
	Migrated func(ctx context.Context) (int, error)
	// Mixed reports whether the cluster has a node of the previous release, which must be able to restore the backups. It may be nil.
	Mixed func(ctx context.Context) bool
	// Restored reports whether the cluster was restored from a backup when it was formed; nil: it was
	// not.
	Restored func(ctx context.Context) (bool, error)

	Every   time.Duration // interval between checks for changes, at most 10 s; 0: 5 s
	Timeout time.Duration // of one backup, plus a second for each MiB to upload; 0: five minutes
	Dir     string        // for a temporary copy of a large state; empty: the system's temporary directory
	Log     *slog.Logger
	Clock   func() time.Time // nil means time.Now

	running    sync.Mutex      // held by the current backup
	watchdog   *time.Timer     // cancels the current backup
	last       Info            // newest complete backup of this node
	done       int64           // Version of last
	migrated   int             // Migrated of last
	base       Info            // base of the next deltas
	image      image           // of base
	deltas     int             // on base
	spent      int64           // total size of these deltas in bytes
	unreadable UnreadableSince // the newest backup, if another node made it

	mu     sync.Mutex
	status Status
	since  time.Time // Lag counts from here before the first backup
	logged time.Time // last log entry about failures or slow backups
}

// Status describes the backups of this node.
type Status struct {
	Newest   Info      // zero before the first one
	AsOf     time.Time // the newest backup contains all changes up to this time; zero before the first one
	Backups  int64     // since the start
	Bytes    int64     // uploaded since the start
	Failures int64     // in a row
	Err      error     // the last of these
	// ^Of the newest one: the time to copy the state, and then to upload and verify it.
	CopyTime, UploadTime time.Duration
}

// Status returns the current status.
func (u *Uploader) Status() Status {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.status
}

// Lag is how far the newest backup is behind: it contains everything that was acknowledged longer
// ago than this. Before the first backup it counts from the start.
func (u *Uploader) Lag() time.Duration {
	u.mu.Lock()
	defer u.mu.Unlock()
	from := u.status.AsOf
	if from.IsZero() {
		from = u.since
	}
	if from.IsZero() {
		return 0
	}
	return max(0, u.now().Sub(from))
}

func (u *Uploader) now() time.Time {
	if u.Clock == nil {
		return time.Now()
	}
	return u.Clock()
}

// Step makes a backup if the state has changed, or if another node made the newest one. It reports
// whether it made one.
func (u *Uploader) Step(ctx context.Context) (Info, bool, error) { return u.step(ctx, false) }

// Now makes a backup even if nothing has changed.
func (u *Uploader) Now(ctx context.Context) (Info, error) {
	i, _, err := u.step(ctx, true)
	return i, err
}

// Rebase makes a full backup and returns its number. No later backup depends on an earlier one.
func (u *Uploader) Rebase(ctx context.Context) (int64, error) {
	u.running.Lock()
	u.base = Info{}
	u.running.Unlock()
	i, err := u.Now(ctx)
	return cmp.Or(i.BaseSeq, i.Seq), err // Run may have made the full one meanwhile
}

func (u *Uploader) step(ctx context.Context, always bool) (Info, bool, error) {
	u.running.Lock()
	defer u.running.Unlock()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	u.watchdog = time.AfterFunc(u.timeout(0), func() { cancel(errSlow) })
	defer u.watchdog.Stop()
	asOf := u.now()
	made, err := u.backUp(ctx, always)
	if err != nil && context.Cause(ctx) == errSlow {
		err = fmt.Errorf("%w: %w", errSlow, err)
	}
	if err != nil {
		err = fmt.Errorf("back up the state: %w", err)
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	s := &u.status
	s.Err = err
	if err != nil {
		s.Failures++
		return Info{}, false, err
	}
	s.Failures = 0
	s.AsOf = asOf
	s.Newest = u.last
	if made {
		s.Backups++
		s.Bytes += u.last.Size
	}
	return u.last, made, nil
}

var errSlow = errors.New("timed out")

// timeout is the timeout of a backup with this size.
func (u *Uploader) timeout(bytes int64) time.Duration {
	return cmp.Or(max(0, u.Timeout), 5*time.Minute) + time.Duration(bytes>>20)*time.Second
}

func (u *Uploader) backUp(ctx context.Context, always bool) (made bool, err error) {
	if !idRule.MatchString(u.ClusterID) {
		return false, fmt.Errorf("%q is not a valid cluster ID", u.ClusterID)
	}
	if u.ActiveKey != nil {
		if key := u.ActiveKey(); !bytes.Equal(key, u.Key) { // a backup and its base have the same key
			u.Key = key
			u.base = Info{}
			always = true
		}
	}
	version, err := u.Version(ctx)
	if err != nil {
		return false, err
	}
	migrated := 0
	if u.Migrated != nil {
		if migrated, err = u.Migrated(ctx); err != nil {
			return false, err
		}
	}
	always = always || migrated != u.migrated
	unchanged := func(all []Info) bool {
		return !always && version == u.done && len(all) > 0 && all[0].Name == u.last.Name && holds(all, u.last) && (u.last.Full() || holds(all, u.base))
	}
	all, err := listStored(ctx, u.Store, u.selector().folder())
	if err == nil && storage.ListingsLag(u.Store) && !unchanged(all) {
		all, err = addNewest(ctx, u.Store, u.selector().folder(), all)
	}
	if err != nil {
		return false, err
	}
	next := Info{Seq: 1, Taken: time.UnixMilli(u.now().UnixMilli()).UTC(), ClusterID: u.ClusterID}
	if len(all) > 0 {
		newest := all[0]
		if unchanged(all) {
			return false, nil
		}
		if err := u.mayFollow(ctx, newest, all, version); err != nil {
			return false, err
		}
		next.Seq = newest.Seq + 1
		if next.Seq > maxSeq {
			return false, fmt.Errorf("backup %s has the highest possible number; move it away", newest.Name)
		}
	}
	base, began := image{}, u.now()
	// Make a new base when its deltas have taken as much space as the base itself. Deltas grow with
	// the changes since the base, and this rule minimizes the total size in the long run.
	if u.base.Name != "" && u.deltas < maxDeltas && u.spent < u.base.Size && holds(all, u.base) {
		base = u.image
	}
	s, im, err := u.copyState(ctx, base)
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, s.close()) }()
	copied := u.now()
	u.watchdog.Reset(u.timeout(s.size))
	if err := u.put(ctx, next, version, s, im); err != nil {
		return false, err
	}
	u.migrated = migrated
	u.mu.Lock()
	u.status.CopyTime, u.status.UploadTime = copied.Sub(began), u.now().Sub(copied)
	u.mu.Unlock()
	u.prune(ctx, append([]Info{u.last}, all...))
	return true, nil
}

func (u *Uploader) selector() Selector {
	return Selector{Folder: u.Folder, Cluster: u.Cluster, Schema: u.Schema}
}
