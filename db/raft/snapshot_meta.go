package raft

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	hraft "github.com/hashicorp/raft"
	"github.com/rqlite/rqlite/v8/snapshot"
	rlog "github.com/rqlite/rqlite/v8/store/log"

	"seikan/db/durable"
)

const (
	logFile  = "raft.db"   // in storeDir
	metaFile = "meta.json" // in the directory of a snapshot
)

// repairSnapshotMeta completes the meta.json of a store's newest snapshot. rqlite's last step for a snapshot is to rewrite that
// file in place, with the size of the database. A crash before leaves the size 0, with which a leader would send no data. A crash
// in between leaves an empty file, with which rqlite refuses to open the store.
func repairSnapshotMeta(store string) error {
	dir := filepath.Join(store, snapshotsDir)
	snapshots, err := listSnapshots(dir)
	if err != nil || len(snapshots) == 0 {
		return err
	}
	newest := filepath.Join(dir, snapshotName(snapshots[len(snapshots)-1]))
	meta, err := readSnapshotMeta(newest)
	switch {
	case errors.Is(err, io.EOF):
		meta, err = rebuildSnapshotMeta(store, snapshots)
	case err == nil && meta.Size == 0:
		_, err = snapshot.NewStore(dir) // completes the database
	default:
		return nil // rqlite reports other faults
	}
	if err != nil {
		return err
	}
	database, err := os.Stat(newest + ".db")
	if err != nil {
		return err
	}
	meta.Size = database.Size()
	content, err := json.Marshal(meta)
	if err != nil {
		return err
	}
	return durable.Write(filepath.Join(newest, metaFile), append(content, '\n'))
}

// rebuildSnapshotMeta derives the description of the newest snapshot from the previous one and the log. rqlite and Raft delete
// these only later. It fails for a snapshot from the leader, whose entries the log lacks.
func rebuildSnapshotMeta(store string, snapshots [][]uint64) (meta hraft.SnapshotMeta, err error) {
	if len(snapshots) > 1 {
		previous := filepath.Join(store, snapshotsDir, snapshotName(snapshots[len(snapshots)-2]))
		if meta, err = readSnapshotMeta(previous); err != nil {
			return meta, err
		}
	}
	newest := snapshots[len(snapshots)-1]
	term, index := newest[0], newest[1]
	meta.Version = hraft.SnapshotVersionMax
	meta.ID = snapshotName(newest)
	err = advanceSnapshotMeta(&meta, filepath.Join(store, logFile), index)
	if err == nil && meta.Term != term {
		err = hraft.ErrLogNotFound
	}
	if err != nil {
		return meta, fmt.Errorf("the %s of %s is empty, and cannot be derived from the log: %w", metaFile, meta.ID, err)
	}
	return meta, nil
}

// advanceSnapshotMeta applies the entries of a log, up to an index, to the position and the members of a snapshot.
func advanceSnapshotMeta(meta *hraft.SnapshotMeta, logPath string, index uint64) (err error) {
	logs, err := rlog.New(logPath, false)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, logs.Close()) }()
	for meta.Index < index {
		var entry hraft.Log
		if err := logs.GetLog(meta.Index+1, &entry); err != nil {
			return err
		}
		meta.Index++
		meta.Term = entry.Term
		if entry.Type == hraft.LogConfiguration {
			meta.Configuration = hraft.DecodeConfiguration(entry.Data)
			meta.ConfigurationIndex = meta.Index
		}
	}
	return nil
}

// readSnapshotMeta reads the meta.json in the directory of a snapshot. The error is io.EOF if the file is empty.
func readSnapshotMeta(dir string) (meta hraft.SnapshotMeta, _ error) {
	content, err := os.ReadFile(filepath.Join(dir, metaFile))
	if err != nil {
		return meta, err
	}
	err = json.NewDecoder(bytes.NewReader(content)).Decode(&meta)
	return meta, err
}

// listSnapshots returns the snapshotOrder of each snapshot in a directory, the oldest first.
func listSnapshots(dir string) (orders [][]uint64, _ error) {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, e := range entries {
		if order := snapshotOrder(e.Name()); e.IsDir() && order != nil {
			orders = append(orders, order)
		}
	}
	slices.SortFunc(orders, slices.Compare)
	return orders, err
}
