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
	failures := outage.Log{To: l.Log, What: "the state may still contain passwords that an earlier release stored; retrying", Tolerate: 2}
	for pause := time.Duration(0); clock.Sleep(ctx, pause) == nil; {
		done, err := l.scrub(ctx)
		failures.Note(ctx, err)
		pause = time.Hour
		if !done || err != nil {
			pause = time.Minute
		}
	}
}

// scrub is one pass of scrubState. done is as for scrub.State.History.
func (l *leader) scrub(ctx context.Context) (done bool, _ error) {
	s := scrub.State{Jobs: l.Master.Jobs, Blobs: l.Blobs, Protect: l.keys.Seal}
	unscheduled := s.ClusterSchedules(ctx)
	s.Protect = l.gate.sealWith(l.keys) // ClusterSchedules would make a new version for what only this one seals
	unsaved := s.SavedVersions(ctx)
	done, err := s.History(ctx)
	return done, errors.Join(unscheduled, unsaved, err)
}
