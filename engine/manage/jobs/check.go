package jobs

import (
	"cmp"
	"context"
	"log/slog"
	"slices"

	"seikan/engine/jobfile/conf"
	"seikan/engine/manage/submit"
	"seikan/engine/plan"
	"seikan/engine/plugin/incremental"
	"seikan/engine/runtime/task"
)

// Check is Plan, followed by the preparation of a new run without its writes. It returns the problems of the targets beside the
// plan, which must not be run.
func (s *Service) Check(ctx context.Context, d Draft) (*plan.Plan, conf.Diagnostics, error) {
	d.checked = true
	p, err := s.Plan(ctx, d)
	if err != nil {
		return nil, nil, err
	}
	past, err := s.pastOf(ctx, d, p)
	if err != nil {
		return nil, nil, err
	}
	dryRun := task.DryRun
	if d.Lenient {
		dryRun = task.LenientDryRun
	}
	return p, dryRun(ctx, p, past, cmp.Or(d.Log, slog.New(slog.DiscardHandler))), nil
}

// pastOf returns the version that is stored with the cursors of a draft's job. A run adapts the targets of that version.
func (s *Service) pastOf(ctx context.Context, d Draft, p *plan.Plan) (past task.Past, _ error) {
	readsOnlyNew := func(p *plan.Pipeline) bool { return p.Source.Source.Traits().OnlyNew }
	if s.State == nil || !slices.ContainsFunc(p.Pipelines, readsOnlyNew) {
		return past, nil
	}
	if visible, err := s.identityOfDraft(ctx, d); err != nil || visible == "" {
		return past, err
	}
	j, err := submit.FromFile(submit.Request{Name: d.Name, Path: d.Path}, d.File)
	if err != nil {
		return past, err
	}
	past.Version, _, err = incremental.StoredVersion(ctx, s.Blobs, j.Identity().Name, j.Identity().File)
	return past, err
}
