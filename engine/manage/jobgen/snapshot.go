package jobgen

import "seikan/engine/jobfile/conf"

// SnapshotKey is the option of the Jdbc source with which a copy reads one snapshot.
const SnapshotKey = "prefer_snapshot"

// preferSnapshot adds SnapshotKey to the options of a Jdbc source, unless the user has chosen or a query is read.
func preferSnapshot(source *conf.Node) {
	for _, key := range []string{SnapshotKey, "consistent_snapshot", "query", "where_condition"} {
		if source.Get(key) != nil {
			return
		}
	}
	source.Put(SnapshotKey, true)
}
