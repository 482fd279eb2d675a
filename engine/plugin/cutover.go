package plugin

import "context"

// ChangeEnumerator is the Enumerator of a source with the trait Resyncs. With Task.Cutover, the source reads what its server
// has, and then returns Discovery.CaughtUp. An enumerator that is restored from that state continues to read.
type ChangeEnumerator interface {
	// LaterWrites returns the tables that have changed since the source caught up, with the numbers of their changed rows. It
	// consumes nothing, and is called only while no reader has a split.
	LaterWrites(ctx context.Context) (map[string]int64, error)
	// TableReport is called after each Snapshot, and describes that state.
	TableReport() TableReport
}
