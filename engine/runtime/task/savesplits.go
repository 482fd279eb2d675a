package task

import (
	"context"
	"slices"

	"seikan/engine/plan"
	"seikan/engine/plugin"
)

// savesSplits reports whether the splits must be saved before the first one is read, because a restart without a
// checkpoint could find others: a ledger does not know those, and their rows would be written a second time; and a
// stream that starts at its end would miss what has come since.
func (pc *PipelineCoordinator) savesSplits() bool {
	traits := pc.cfg.Pipeline.Source.Source.Traits()
	if pc.cfg.Manifest.Checkpoint != 0 || !traits.Varies {
		return false
	}
	hasLedger := func(s *plan.SinkNode) bool { return s.Guarantee == plugin.Ledger }
	return traits.Unbounded || slices.ContainsFunc(pc.cfg.Pipeline.Sinks, hasLedger)
}

// saveSplits finds all splits that there are at the start, saves them in a checkpoint, and lets readers have them.
func (pc *PipelineCoordinator) saveSplits(ctx context.Context) error {
	if !pc.savesSplits() {
		return nil
	}
	e := pc.enumeration
	if !pc.cfg.Pipeline.Source.Source.Traits().Unbounded && e.handover.listener == nil {
		if err := e.Run(ctx); err != nil {
			return err
		}
	}
	for more := !e.exhausted(); more; {
		var err error
		if more, _, err = e.discover(ctx); err != nil {
			return err
		}
	}
	if err := pc.coordinator.SaveSplits(ctx, e.Snapshot(0)); err != nil {
		return err
	}
	e.reports.complete(0)
	e.mu.Lock()
	defer e.mu.Unlock()
	e.withheld = false
	e.notify()
	return nil
}
