package sink

import (
	"hash/maphash"
	"slices"

	"seikan/engine/record"
	"seikan/engine/record/fold"
)

// An application may move a row between merged shards by inserting it into the new one, and then deleting it from the old one.
// That delete must not reach the target, which does not know whose row it has. A source that can search its shards sends the row
// of the new shard after the delete. For the others, unit.steps finds such deletes within a transaction, and the writer remembers who
// has written the latest keys.

// copiedKeys returns the keys of these rows, with the last window that has each. Unlike the pages of a pass, they continue a window.
// They replace the stored rows, so a delete before them would only make foreign keys act.
func (u *unit) copiedKeys(keyers []fold.KeyFunc) map[rowKey]int {
	copied := map[rowKey]int{}
	for i, a := range u.arrivals {
		if !a.table.s.Upserts() || !slices.Contains(a.batch.Ordinals, record.Unnumbered) || !a.batch.Continues {
			continue
		}
		for row := range a.batch.Rows() {
			if key, isComparable := keyers[i](nil, row); isComparable {
				copied[rowKey{a.table.same, string(key)}] = a.window
			}
		}
	}
	return copied
}

// ownersPerGeneration keeps both generations of keyOwners within about 8 MiB.
const ownersPerGeneration = 100_000

// keyOwners has the tables that have last written some keys of their shared targets. The zero value is empty.
type keyOwners struct {
	newer, older map[uint64]*tableWriter // by the hash of a rowKey
}

var ownerSeed = maphash.MakeSeed()

// isOthers reports whether the row with a key is known to be that of another table than t.
func (o *keyOwners) isOthers(key rowKey, t *tableWriter) bool {
	if o.newer == nil {
		return false
	}
	hash := maphash.Comparable(ownerSeed, key)
	owner, known := o.newer[hash]
	if !known {
		owner = o.older[hash]
	}
	return owner != nil && owner != t
}

// set records the table that has written a key, or nil if the row is deleted.
func (o *keyOwners) set(key rowKey, owner *tableWriter) {
	if o.newer == nil || len(o.newer) >= ownersPerGeneration {
		o.older = o.newer
		o.newer = map[uint64]*tableWriter{}
	}
	o.newer[maphash.Comparable(ownerSeed, key)] = owner
}

// noteOwners follows the commit of the unit.
func (u *unit) noteOwners() {
	for key, change := range u.lastChanges {
		t := u.arrivals[change.arrival].table
		if !t.s.block.captured || !key.target.merges || len(t.s.Keys) == 0 {
			continue
		}
		if change.deleted {
			t = nil
		}
		u.writer.owners.set(key, t)
	}
}
