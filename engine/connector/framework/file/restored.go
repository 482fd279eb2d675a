package file

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"iter"
	"slices"

	"github.com/cespare/xxhash/v2"

	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
)

// A checkpoint has no split of a file that was read completely. So the enumerator's state has hashes of the listing, with which
// a restore compares its own. A table that reads only new files needs none, because its next run finds the change.
const (
	maxListed  = 10_000 // files, because each checkpoint stores their hashes
	nameSize   = 8
	listedSize = nameSize + 4
)

// listedFiles yields the first maxListed files that are compared, with the indexes of their tables.
func (s *source) listedFiles() iter.Seq2[int, Info] {
	return func(yield func(int, Info) bool) {
		n := 0
		for i, t := range s.tables {
			if t.onlyNew || !s.storesListing {
				continue
			}
			for f := range t.found.files.all() {
				n++
				if n > maxListed || !yield(i, f) {
					return
				}
			}
		}
	}
}

func hashName(table int, path string) uint64 { return xxhash.Sum64String(fmt.Sprint(table, " ", path)) }

func hashVersion(f Info) uint32 { return uint32(xxhash.Sum64(stampOf(f))) }

// listed returns the hashes of the name and of the version of each of the listedFiles. It is a stored format.
func (s *source) listed() (hashes []byte) {
	for table, f := range s.listedFiles() {
		hashes = binary.BigEndian.AppendUint64(hashes, hashName(table, f.Path))
		hashes = binary.BigEndian.AppendUint32(hashes, hashVersion(f))
	}
	return hashes
}

// CheckRestored implements plugin.VersionedSource. The readers check the files with open splits.
func (s *source) CheckRestored(task plugin.Task, state plugin.State, open []plugin.Split) (plugin.State, error) {
	if state.Version != stateVersion {
		return state, nil
	}
	var saved discoveryState
	if err := json.Unmarshal(state.Data, &saved); err != nil {
		return state, fmt.Errorf("read the saved state of %s: %w", s.connector.Name, err)
	}
	versions := map[uint64]uint32{}
	for hashes := range slices.Chunk(saved.Listed, listedSize) {
		if len(hashes) == listedSize {
			versions[binary.BigEndian.Uint64(hashes)] = binary.BigEndian.Uint32(hashes[nameSize:])
		}
	}
	for _, split := range open {
		var p piece
		if json.Unmarshal(split.Data, &p) == nil { // otherwise its reader fails
			delete(versions, hashName(p.Table, string(p.Path)))
		}
	}
	for table, f := range s.listedFiles() {
		before, wasListed := versions[hashName(table, f.Path)]
		wasAssigned := table < saved.Table || (table == saved.Table && f.Path <= string(saved.After))
		if wasListed && wasAssigned && before != hashVersion(f) {
			task.ReportFor(s.tables[table].schema.Table(), report.Difference{Code: report.ReadIncomplete, Example: f.Path,
				Cause:  "the file was written again after an earlier attempt had delivered it, so the target may have an earlier version",
				Remedy: "if its rows have changed, delete them from the target, and load the file again",
				Strict: report.PassesStrict}) // an editor may have rewritten the same bytes
		}
	}
	saved.Listed = s.listed()
	data, err := json.Marshal(saved)
	return plugin.State{Version: stateVersion, Data: data}, err
}
