package node

import (
	"context"
	"time"

	"seikan/engine/foundation/clock"
	"seikan/engine/plugin/incremental"
)

// copyCursorsEvery is how often the master tries copyCursors until it has succeeded.
const copyCursorsEvery = 10 * time.Second

// copyCursors puts the cursors and lists of files of earlier releases into the state, and so into backups.
func (l *leader) copyCursors(ctx context.Context) {
	for warned := false; ; {
		err := incremental.CopyAll(ctx, l.Master.Jobs, l.Blobs)
		if err == nil {
			return
		}
		if clock.Sleep(ctx, copyCursorsEvery) != nil {
			return
		}
		if !warned {
			warned = true
			l.Log.Warn("cannot add the cursors of earlier releases to the backups; retrying", "error", err)
		}
	}
}
