package node

import (
	"context"
	"errors"
	"time"

	"seikan/appliance/scrub"
	"seikan/engine/foundation/clock"
	"seikan/engine/foundation/outage"
)

// scrubState removes the passwords that earlier releases stored, while this node is master. It does so again every hour,
// because their nodes keep writing during a rolling upgrade.
func (l *leader) scrubState(ctx context.Context) {
	s := scrub.State{Jobs: l.Master.Jobs, Blobs: l.Blobs, Protect: l.keys.Seal}
	failures := outage.Log{To: l.Log, What: "the state may still contain passwords that an earlier release stored; retrying", Tolerate: 2}
	for pause := time.Duration(0); clock.Sleep(ctx, pause) == nil; {
		unscheduled := s.ClusterSchedules(ctx)
		done, err := s.History(ctx)
		err = errors.Join(unscheduled, err)
		failures.Note(ctx, err)
		pause = time.Hour
		if !done || err != nil {
			pause = time.Minute
		}
	}
}
