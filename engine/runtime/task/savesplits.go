package task

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"seikan/engine/foundation/release"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/runtime/checkpoint"
	"seikan/engine/runtime/reporting"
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
		if pc.cfg.Manifest.Checkpoint != 0 || pc.traits.Varies {
			return nil
		}
		return pc.keepSplits(ctx, checkpoint.Enumeration{}) // the source finds the same splits again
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
	splits := e.Snapshot(0)
	if splits.Done { // otherwise only later checkpoints have the rest
		if err := pc.keepSplits(ctx, splits); err != nil {
			return err
		}
	}
	if err := pc.coordinator.SaveSplits(ctx, splits); err != nil {
		return err
	}
	e.reports.complete(0)
	e.mu.Lock()
	defer e.mu.Unlock()
	e.withheld = false
	e.notify()
	return nil
}

// survivesCancel reports whether the splits of a pipeline and its ledgers tell where it continues.
func survivesCancel(cfg CoordinatorConfig) bool {
	return cfg.Plan.Has(release.Feeds) && cfg.Pipeline.SurvivesCancel()
}

// splitKeeper returns nil if the splits of the pipeline are not kept.
func (pc *PipelineCoordinator) splitKeeper() splitKeeper {
	switch {
	case pc.cfg.periodSplits != nil:
		return pc.cfg.periodSplits
	case pc.cfg.Delivered != nil && survivesCancel(pc.cfg):
		return pc.cfg.Delivered
	}
	return nil
}

func (pc *PipelineCoordinator) keepSplits(ctx context.Context, splits checkpoint.Enumeration) error {
	keeper := pc.splitKeeper()
	if keeper == nil {
		return nil
	}
	return keeper.KeepSplits(ctx, splits)
}

// findKeptSplits gives an attempt without a checkpoint the splits that an earlier one has kept, and reports whether there are any.
func (pc *PipelineCoordinator) findKeptSplits(ctx context.Context, restored *checkpoint.Enumeration) (bool, error) {
	keeper := pc.splitKeeper()
	if pc.cfg.history == nil || keeper == nil {
		return false, nil
	}
	var kept checkpoint.Enumeration
	found, err := keeper.KeptSplits(ctx, &kept)
	if err != nil || !found || pc.cfg.Manifest.Checkpoint != 0 {
		return false, err
	}
	*restored = kept
	return true, nil
}

// approve implements checkpoint.Coordinator.Approve.
func (pc *PipelineCoordinator) approve(ctx context.Context, m *checkpoint.Manifest) error {
	if pc.cfg.Delivered != nil && m.Kind != record.CompletedPoint && hasRead(m) {
		if err := pc.cfg.Delivered.Advance(ctx); err != nil {
			return err
		}
	}
	if pc.cfg.periodSplits != nil && m.Kind == record.CompletedPoint { // the ledgers are deleted after it
		if err := pc.cfg.periodSplits.forget(ctx); err != nil {
			return err
		}
	}
	if m.Kind == record.CompletedPoint && pc.cfg.cutover == nil {
		if err := pc.judgeAppends(ctx); err != nil {
			return err
		}
	}
	return pc.account.Approve(ctx, m)
}

// judgeAppends fails a strict job before its last checkpoint publishes rows that an earlier run has appended.
func (pc *PipelineCoordinator) judgeAppends(ctx context.Context) error {
	if pc.cfg.jobs == nil {
		return nil
	}
	counting, cancel := context.WithTimeout(ctx, cmp.Or(pc.cfg.Timeout/2, reporting.CountTimeout)) // the checkpoint must not expire
	defer cancel()
	repeated := pc.appends.Judge(counting, pc.cfg.jobs, pc.cfg.Plan.Env, pc.cfg.Pipeline, pc.Task(""), pc.cfg.Manifest.Checkpoint == 0)
	for _, d := range repeated {
		pc.account.Reported.Report(pc.cfg.Log, d)
	}
	return reporting.CheckStrict(pc.cfg.Plan.Env, repeated)
}

func hasRead(m *checkpoint.Manifest) bool {
	for name, rows := range m.Counters {
		if rows > 0 && strings.HasPrefix(name, "SourceReceivedCount") {
			return true
		}
	}
	return false
}
