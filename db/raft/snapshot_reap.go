package raft

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

// snapshotsDir is rqlite's folder in storeDir. Each snapshot is a directory TERM-INDEX-MILLISECONDS with the file meta.json, and
// a database of that name beside it.
const snapshotsDir = "rsnapshots"

// finishReaping deletes what is left of superseded snapshots. rqlite deletes such a snapshot file by file, and refuses to open
// a store in which a crash has left the directory without its meta.json.
func finishReaping(dir string) error {
	snapshots, err := listSnapshots(dir)
	if err != nil {
		return err
	}
	var newest []uint64 // the order of the newest complete snapshot
	var partial [][]uint64
	for _, order := range snapshots {
		_, err := os.Stat(filepath.Join(dir, snapshotName(order), metaFile))
		switch {
		case errors.Is(err, fs.ErrNotExist):
			partial = append(partial, order)
		case err != nil:
			return err
		default:
			newest = order
		}
	}
	for _, order := range partial {
		// Until the newest snapshot has its database, rqlite may need that of an older one.
		if slices.Compare(order, newest) >= 0 || !hasDatabase(dir, newest) {
			continue
		}
		path := filepath.Join(dir, snapshotName(order))
		if err := errors.Join(os.RemoveAll(path+".db"), os.RemoveAll(path)); err != nil {
			return err
		}
	}
	return nil
}

const snapshotNameFormat = "%d-%d-%d"

// snapshotOrder returns the three numbers in the name of a snapshot, or nil for any other name.
func snapshotOrder(name string) []uint64 {
	order := make([]uint64, 3)
	_, err := fmt.Sscanf(name, snapshotNameFormat, &order[0], &order[1], &order[2])
	if err != nil || snapshotName(order) != name {
		return nil
	}
	return order
}

func snapshotName(order []uint64) string {
	return fmt.Sprintf(snapshotNameFormat, order[0], order[1], order[2])
}

func hasDatabase(dir string, order []uint64) bool {
	_, err := os.Stat(filepath.Join(dir, snapshotName(order)+".db"))
	return err == nil
}
