package raft

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"

	hraft "github.com/hashicorp/raft"
	rlog "github.com/rqlite/rqlite/v8/store/log"
)

// UseJournal sets whether this node syncs new entries of its Raft log to a journal. At first it does not. Turn that on only while
// all members have release.RaftJournal, so that a node can be rolled back even after a crash.
func (n *Node) UseJournal(on bool) { n.journaling.Store(on) }

// journal is a Raft log that syncs its newest entries to a small file, and moves them to bbolt when that is full. A transaction of
// bbolt writes six pages and syncs twice, however small the entry.
type journal struct {
	hraft.LogStore // bbolt
	enabled        *atomic.Bool

	writing sync.Mutex // held by changes, so that no read waits for a sync
	file    recordFile

	mu   sync.RWMutex
	tail []*hraft.Log // the entries that only the file has; they follow bbolt's last one without a gap
}

// insertJournal puts a journal between raft's cache and bbolt. It is called before the node can receive or write entries.
func insertJournal(logs hraft.LogStore, path string, enabled *atomic.Bool) (*journal, error) {
	stored := fieldOf[hraft.LogStore](reflect.Indirect(reflect.ValueOf(logs)), "store")
	if stored == nil {
		return nil, errors.New("unsupported version of hashicorp/raft: its log has no store field")
	}
	j := &journal{LogStore: *stored, enabled: enabled, file: recordFile{path: path}}
	*stored = j
	return j, nil
}

// LastIndex implements hraft.LogStore.
func (j *journal) LastIndex() (uint64, error) {
	if tail := j.entries(); len(tail) > 0 {
		return tail[len(tail)-1].Index, nil
	}
	return j.LogStore.LastIndex()
}

// GetLog implements hraft.LogStore.
func (j *journal) GetLog(index uint64, entry *hraft.Log) error {
	tail := j.entries()
	if len(tail) == 0 || index < tail[0].Index || index > tail[len(tail)-1].Index {
		return j.LogStore.GetLog(index, entry)
	}
	*entry = *tail[index-tail[0].Index]
	return nil
}

func (j *journal) entries() []*hraft.Log {
	j.mu.RLock()
	defer j.mu.RUnlock()
	return j.tail
}

func (j *journal) setEntries(tail []*hraft.Log) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.tail = tail
}

// StoreLog implements hraft.LogStore.
func (j *journal) StoreLog(entry *hraft.Log) error { return j.StoreLogs([]*hraft.Log{entry}) }

// StoreLogs implements hraft.LogStore. The entries are on the disk when it returns.
func (j *journal) StoreLogs(entries []*hraft.Log) error {
	j.writing.Lock()
	defer j.writing.Unlock()
	last, err := j.LastIndex()
	if err != nil {
		return err
	}
	if !j.enabled.Load() || last == 0 || !follow(entries, last) {
		return j.flush(entries)
	}
	fitted, err := j.file.append(entries)
	if err != nil {
		return fmt.Errorf("write the journal: %w", err)
	}
	if !fitted {
		return j.flush(entries)
	}
	tail := j.entries()
	for _, entry := range entries {
		own := *entry // raft's entry is part of a larger object
		tail = append(tail, &own)
	}
	j.setEntries(tail)
	return nil
}

// follow reports whether the entries continue a log without a gap.
func follow(entries []*hraft.Log, last uint64) bool {
	for i, entry := range entries {
		if entry.Index != last+1+uint64(i) {
			return false
		}
	}
	return true
}

// DeleteRange implements hraft.LogStore. It empties the file first, so that no replay brings deleted entries back.
func (j *journal) DeleteRange(first, last uint64) error {
	j.writing.Lock()
	defer j.writing.Unlock()
	if err := j.flush(nil); err != nil {
		return err
	}
	return j.LogStore.DeleteRange(first, last)
}

// flush stores the tail and further entries in one transaction of bbolt, and then empties the file.
func (j *journal) flush(more []*hraft.Log) error {
	if all := slices.Concat(j.entries(), more); len(all) > 0 {
		if err := j.LogStore.StoreLogs(all); err != nil {
			return err
		}
	}
	j.setEntries(nil)
	if err := j.file.empty(); err != nil {
		return fmt.Errorf("empty the journal: %w", err)
	}
	return nil
}

func (j *journal) close() {
	j.writing.Lock()
	defer j.writing.Unlock()
	j.file.close()
}

// replayJournal moves the entries of a closed store's journal to bbolt, and deletes the journal.
func replayJournal(store string) error {
	path := filepath.Join(store, journalFile)
	content, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	var entries []*hraft.Log
	if err == nil {
		entries, err = decodeRecords(content)
	}
	if err == nil && len(entries) > 0 {
		err = appendToLog(filepath.Join(store, logFile), entries)
	}
	if err == nil {
		err = removeDurably(path)
	}
	if err != nil {
		return fmt.Errorf("replay %s: %w", path, err)
	}
	return nil
}

func appendToLog(path string, entries []*hraft.Log) (err error) {
	logs, err := rlog.New(path, false)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, logs.Close()) }()
	last, err := logs.LastIndex()
	switch {
	case err != nil:
		return err
	case entries[0].Index <= last: // a flush or a replay has stored all of them
		return nil
	case !follow(entries, last):
		return fmt.Errorf("entries are missing after %d", last)
	}
	return logs.StoreLogs(entries)
}
