package raft

import (
	"bytes"
	"crypto/rand"
	"encoding/binary"
	"encoding/json"
	"errors"
	"hash/crc32"
	"os"
	"path/filepath"
	"slices"

	hraft "github.com/hashicorp/raft"
	"golang.org/x/sys/unix"

	"seikan/db/durable"
)

// The journal consists of records: a salt, the length of the content, the content, and a CRC-32C of these. The first block has a
// record without content. Records with its salt follow from the second block on, each with a JSON array of entries. One that does
// not fit into the rest of a block begins in the next, so that most writes change one block. A new salt empties the journal. The file
// is overwritten in place, so that a sync changes no metadata.
const (
	journalFile  = "raft.journal" // in storeDir
	journalBlock = 4 << 10
	journalSize  = 512 << 10

	saltSize   = 8
	recordHead = saltSize + 4
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// recordFile writes a journal. It creates the file for the first record.
type recordFile struct {
	path string
	f    *os.File
	salt []byte
	end  int // of the records; after an error journalSize, so that nothing fits until the file has been emptied
}

// append syncs entries to the file, or reports that they do not fit.
func (r *recordFile) append(entries []*hraft.Log) (fitted bool, err error) {
	size := 0
	for _, entry := range entries {
		size += len(entry.Data)
	}
	if r.end+size >= journalSize {
		return false, nil
	}
	if r.f == nil {
		if err := r.create(); err != nil {
			return false, err
		}
	}
	content, err := json.Marshal(entries)
	if err != nil {
		return false, err
	}
	record := encodeRecord(r.salt, content)
	start := r.end
	if start+len(record) > nextBlock(start) {
		start = nextBlock(start)
	}
	if start+len(record) > journalSize {
		return false, nil
	}
	return true, r.write(record, start, start+len(record))
}

// nextBlock rounds an offset up to a block.
func nextBlock(offset int) int { return (offset + journalBlock - 1) / journalBlock * journalBlock }

// empty discards all records.
func (r *recordFile) empty() error {
	if r.f == nil || r.end == journalBlock {
		return nil
	}
	r.salt = make([]byte, saltSize)
	_, _ = rand.Read(r.salt) // it never fails, by its contract
	return r.write(encodeRecord(r.salt, nil), 0, journalBlock)
}

// write syncs a record at an offset. The next one belongs at end.
func (r *recordFile) write(record []byte, offset, end int) error {
	r.end = journalSize
	if _, err := r.f.WriteAt(record, int64(offset)); err != nil {
		return err
	}
	if err := unix.Fdatasync(int(r.f.Fd())); err != nil {
		return &os.PathError{Op: "sync", Path: r.path, Err: err}
	}
	r.end = end
	return nil
}

func (r *recordFile) create() error {
	f, err := os.OpenFile(r.path, os.O_CREATE|os.O_WRONLY|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	block := make([]byte, journalBlock)
	for size := 0; size < journalSize && err == nil; size += journalBlock { // Linux would cache and dirty a larger write as one unit
		_, err = f.Write(block)
	}
	if err = errors.Join(err, f.Sync(), durable.SyncDir(filepath.Dir(r.path))); err != nil {
		return errors.Join(err, f.Close())
	}
	r.f = f
	return r.empty()
}

func (r *recordFile) close() { _ = r.f.Close() } // everything is synced; f may be nil

func removeDurably(path string) error {
	if err := os.Remove(path); err != nil {
		return err
	}
	return durable.SyncDir(filepath.Dir(path))
}

func encodeRecord(salt, content []byte) []byte {
	record := binary.BigEndian.AppendUint32(slices.Clone(salt), uint32(len(content)))
	record = append(record, content...)
	return binary.BigEndian.AppendUint32(record, crc32.Checksum(record, castagnoli))
}

// decodeRecord returns the content of the record with which data begins, if it is whole.
func decodeRecord(data []byte) (content []byte, ok bool) {
	if len(data) < recordHead {
		return nil, false
	}
	end := recordHead + int64(binary.BigEndian.Uint32(data[saltSize:]))
	if end+crc32.Size > int64(len(data)) || binary.BigEndian.Uint32(data[end:]) != crc32.Checksum(data[:end], castagnoli) {
		return nil, false
	}
	return data[recordHead:end], true
}

// decodeRecords returns the entries of all whole records. The last record may be torn, and then was never acknowledged. Damage to an
// earlier one leaves a gap in the entries.
func decodeRecords(file []byte) (entries []*hraft.Log, _ error) {
	if unused := bytes.Count(file, []byte{0}) == len(file); unused {
		return nil, nil
	}
	if _, ok := decodeRecord(file); !ok || len(file) != journalSize {
		return nil, errors.New("its header or its size is wrong")
	}
	salt := file[:saltSize]
	for rest := file[journalBlock:]; ; rest = rest[1:] {
		start := bytes.Index(rest, salt)
		if start < 0 {
			return entries, nil
		}
		rest = rest[start:]
		content, ok := decodeRecord(rest)
		if !ok {
			continue
		}
		var more []*hraft.Log
		if err := json.Unmarshal(content, &more); err != nil {
			return nil, err
		}
		entries = append(entries, more...)
	}
}
