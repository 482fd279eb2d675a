package table

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	ice "github.com/apache/iceberg-go"

	"seikan/engine/connector/iceberg/catalog"
	"seikan/engine/connector/iceberg/datafile"
	"seikan/engine/connector/iceberg/fileio"
)

const (
	defaultRetention = 5 * 24 * time.Hour
	// One round expires at most maxExpired snapshots. It waits for minExpired, or until one is overdue by a tenth of the retention.
	minExpired, maxExpired = 20, 200
)

// The table properties that limit the history.
const (
	// MaxSnapshotAge is the retention in milliseconds.
	MaxSnapshotAge = "history.expire.max-snapshot-age-ms"
	// MaxSnapshots is the number of snapshots beyond which those of the written branch expire at any age. 0 means no limit.
	MaxSnapshots = "seikan.max-snapshots"
)

// surplus returns the snapshots of a branch that are beyond a limit, and not in the history of another branch.
func surplus(m *catalog.Metadata, branch string, limit int) map[int64]bool {
	line := m.Ancestors(m.Refs[branch].Snapshot)
	if limit == 0 || len(line) <= limit {
		return nil
	}
	out := map[int64]bool{}
	for _, s := range line[limit:] {
		out[s.ID] = true
	}
	for name, ref := range m.Refs {
		if name == branch || ref.Type != "branch" {
			continue
		}
		for _, s := range m.Ancestors(ref.Snapshot) {
			delete(out, s.ID)
		}
	}
	return out
}

// planExpiry returns the oldest snapshots that no retention rule of the table or its refs keeps.
func planExpiry(m *catalog.Metadata, branch string, limit int, now time.Time) (expired []*catalog.Snapshot, _ error) {
	age, invalidAge := strconv.ParseInt(m.Properties.Get(MaxSnapshotAge, fmt.Sprint(defaultRetention.Milliseconds())), 10, 64)
	least, invalidCount := strconv.Atoi(m.Properties.Get("history.expire.min-snapshots-to-keep", "1"))
	if err := cmp.Or(invalidAge, invalidCount); err != nil {
		return nil, fmt.Errorf("invalid history.expire property: %w", err)
	}
	if !strings.EqualFold(m.Properties.Get("gc.enabled", "true"), "true") {
		return nil, nil
	}
	kept := map[int64]bool{}
	for _, ref := range m.Refs {
		for i, s := range m.Ancestors(ref.Snapshot) {
			if i == 0 || (ref.Type == "branch" && (i < cmp.Or(ref.MinSnapshots, least) || now.UnixMilli()-s.Time <= ref.MaxSnapshotAge)) {
				kept[s.ID] = true
			}
		}
	}
	tooMany := surplus(m, branch, limit)
	for _, s := range m.Snapshots {
		tooOld := now.UnixMilli()-s.Time > age
		if !kept[s.ID] && (tooOld || tooMany[s.ID]) {
			expired = append(expired, s)
		}
	}
	slices.SortFunc(expired, func(a, b *catalog.Snapshot) int {
		return cmp.Or(cmp.Compare(a.Sequence, b.Sequence), cmp.Compare(a.Time, b.Time))
	})
	if len(expired) == 0 || (len(expired) < minExpired && now.UnixMilli()-expired[0].Time < age+age/10) {
		return nil, nil
	}
	return expired[:min(len(expired), maxExpired)], nil
}

// Expire does one round of snapshot expiry. It deletes the files below the table's directories that only those snapshots have.
// limit is the value of MaxSnapshots.
func Expire(ctx context.Context, t *catalog.Table, branch string, limit int, now time.Time) error {
	expired, err := planExpiry(t.Metadata, branch, limit, now)
	if len(expired) == 0 {
		return err
	}
	u := &catalog.Update{Branch: branch, Time: max(now.UnixMilli(), t.LastUpdated)}
	var garbage []string
	for _, s := range expired {
		u.Expire = append(u.Expire, s.ID)
		garbage = append(garbage, s.ManifestList)
	}
	dropped, err := manifestsOf(ctx, t, expired)
	if err != nil {
		return err
	}
	if t, err = t.Catalog.Commit(ctx, t, u); err != nil {
		return err
	}
	if slices.ContainsFunc(u.Expire, func(id int64) bool { return t.Snapshot(id) != nil }) {
		return errors.New("the catalog has kept the snapshots that should expire")
	}
	used, err := manifestsOf(ctx, t, neighbors(t.Metadata, branch, expired))
	if err != nil {
		return err
	}
	maps.DeleteFunc(dropped, func(location string, _ ice.ManifestFile) bool { return used[location] != nil })
	files := map[string]bool{}
	err = LiveFiles(ctx, t, slices.Collect(maps.Values(dropped)), nil, func(_ ice.ManifestFile, f *datafile.File) { files[f.Path] = true })
	if err = cmp.Or(err, LiveFiles(ctx, t, slices.Collect(maps.Values(used)), nil, func(_ ice.ManifestFile, f *datafile.File) { delete(files, f.Path) })); err != nil {
		return err
	}
	garbage = slices.AppendSeq(slices.AppendSeq(garbage, maps.Keys(dropped)), maps.Keys(files))
	return t.Files.Remove(ctx, slices.DeleteFunc(garbage, func(location string) bool {
		return !fileio.Contains(t.DataDir(), location) && !fileio.Contains(t.MetadataDir(), location)
	})...)
}

// neighbors returns snapshots that together have every file which the table still shares with expired ones. A file lives in consecutive
// snapshots, so the inner ones of a branch can be left out, unless they were cherry-picked or an expired one forked from them.
func neighbors(m *catalog.Metadata, branch string, expired []*catalog.Snapshot) []*catalog.Snapshot {
	line := m.Ancestors(m.Refs[branch].Snapshot)
	inner := map[int64]bool{}
	newest := slices.MaxFunc(expired, func(a, b *catalog.Snapshot) int { return cmp.Compare(a.Time, b.Time) }).Time
	for i := 1; i < len(line)-1; i++ {
		inner[line[i].ID] = line[i].Time > newest && !bytes.Contains(line[i].Summary, []byte("source-snapshot-id"))
	}
	for _, s := range expired {
		if s.Parent != nil {
			delete(inner, *s.Parent)
		}
	}
	return slices.DeleteFunc(slices.Clone(m.Snapshots), func(s *catalog.Snapshot) bool { return inner[s.ID] })
}

func manifestsOf(ctx context.Context, t *catalog.Table, snapshots []*catalog.Snapshot) (map[string]ice.ManifestFile, error) {
	out := map[string]ice.ManifestFile{}
	for _, s := range snapshots {
		list, err := Manifests(ctx, t, s)
		if err != nil {
			return nil, err
		}
		for _, m := range list {
			out[m.FilePath()] = m
		}
	}
	return out, nil
}
