package postgrescdc

import (
	"hash/maphash"
	"slices"
)

// takenKeys are those that a transaction has given to rows of tables with a deferrable key. Such a row may meet another one with the same
// key, which a target cannot hold. When one of them leaves, the log does not say whether one stays, so the table is asked.
type takenKeys struct {
	of     lsn             // the transaction
	hashes map[uint64]bool // a collision only costs a lookup
}

var keySeed = maphash.MakeSeed()

// watchKey is called for the last event of the chunk, which is a change of a row.
func (r *receiver) watchKey(k *knownRelation) {
	if entry := r.tables[k.table].entry; entry == nil || !slices.ContainsFunc(entry.Indexes, func(x index) bool { return x.Primary && x.Deferred }) {
		return
	}
	if r.taken.hashes == nil || r.taken.of != r.position.Commit {
		r.taken = takenKeys{of: r.position.Commit, hashes: map[uint64]bool{}}
	}
	hash := func(row [][]byte) uint64 {
		sum := uint64(k.table)
		for _, c := range k.layout.key {
			sum = 31*sum + maphash.Bytes(keySeed, row[c])
		}
		return sum
	}
	last := len(r.chunk.events) - 1
	e := &r.chunk.events[last]
	if e.Before != nil && e.After != nil && hash(e.Before) == hash(e.After) {
		return
	}
	if e.Before != nil && r.taken.hashes[hash(e.Before)] {
		e.Survivor = slices.Repeat([][]byte{unchanged}, len(e.Before))
		r.chunk.missing = append(r.chunk.missing, incompleteUpdate{event: last, layout: k.layout, xid: r.xid, survivor: true})
	}
	if e.After != nil {
		r.taken.hashes[hash(e.After)] = true
	}
}
