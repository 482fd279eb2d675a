package influxdb

import (
	"sync"
	"sync/atomic"

	"seikan/engine/foundation/report"
)

const recentSlots = 1 << 20

// recentPoints is a direct-mapped cache of hashes. All sinks share its 8 MiB, each with its own seed.
var recentPoints = sync.OnceValue(func() []atomic.Uint64 { return make([]atomic.Uint64, recentSlots) })

// overwritesRecent records a point by the hashes of its time and tags, and of its fields. It reports whether the point replaces a recent
// one that has other fields, so a replay after a restart does not count. It may miss one, the likelier the older it is.
func overwritesRecent(identity, fields uint64) bool {
	const mask = recentSlots - 1
	entry := identity&^mask | fields&mask // the slot implies the low bits of identity
	old := recentPoints()[identity&mask].Swap(entry)
	return old != entry && old&^mask == entry&^mask
}

var pointsMerge = report.Difference{Code: report.RowsReplaced,
	Cause:  "rows with the same time and tags overwrite each other",
	Remedy: "add the columns that tell them apart to key_tags"}
