package jobs

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"seikan/db/state"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/seatunneldiff"
	"seikan/engine/manage/submit"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/runtime/master"
)

// plannedCompatibility returns the choice of a planned run, and otherwise that of the installation.
func (s *Service) plannedCompatibility(row state.Job) (plugin.Compatibility, error) {
	if row.Shape == "" {
		return s.Host.compatibility()
	}
	summary, err := master.ReadPlanSummary(row.Shape)
	if err != nil {
		return plugin.Compatibility{}, err
	}
	return plugin.StoredCompatibility(summary.SeaTunnelZone), nil
}

// lastCompatibility returns the choice of the last run of a job. It returns present if there is no such run.
func (s *Service) lastCompatibility(ctx context.Context, same submit.Identity, present plugin.Compatibility) (plugin.Compatibility, error) {
	if present.Fixed || s.State == nil || same == (submit.Identity{}) {
		return present, nil
	}
	zone, ran, err := s.State.LastSeaTunnelZone(ctx, same.Name, same.File)
	if err != nil || !ran {
		return present, err
	}
	return plugin.StoredCompatibility(zone), nil
}

// asksForOtherForms reports whether the env of a file contradicts a choice.
func asksForOtherForms(file *job.File, choice plugin.Compatibility) bool {
	env, _ := plan.ParseEnv(file.Env) // the plan reports its problems
	asked := env.Compatibility.Forms
	return env.NativeTypes || (asked != "" && asked != choice.Forms)
}

// buildRun is build for a run. A job that reads only what is new continues its last run, so it keeps that run's forms in common.
// So does one that would add other local times to a table, which fails if its file asks for them.
func (s *Service) buildRun(ctx context.Context, file *job.File, same submit.Identity, common *plugin.Job) (*plan.Plan, error) {
	*common = s.withAnnouncements(ctx, *common, file, same)
	p, err := s.build(ctx, file, *common)
	if err != nil {
		return p, err
	}
	continues := slices.ContainsFunc(p.Pipelines, readsOnlyNew)
	if !continues && !slices.ContainsFunc(p.Pipelines, readsInstants) {
		return p, nil
	}
	last, err := s.lastCompatibility(ctx, same, common.Compatibility)
	if err != nil || !last.Fixed || last.Zone == p.Env.SeaTunnelZone() {
		return p, err
	}
	if asksForOtherForms(file, last) {
		return p, s.refuseMixedTimes(ctx, p, same)
	}
	if !continues && !addsLocalTimes(ctx, p) {
		return p, nil
	}
	common.Compatibility = last
	if p, err = s.build(ctx, file, *common); err != nil {
		return nil, err
	}
	kept := conf.Diagnostic{Warning: true, Cause: seatunneldiff.ErrOtherOutput, Help: "to change that, copy all rows again under another job name"}
	p.Warnings.Add(kept.Saying("the job adds to its earlier runs, so it keeps their time zone and compatibility = %s", last.Forms))
	return p, nil
}

// refuseMixedTimes returns an error if a job would add local times to a table in which it has last written those of another zone.
func (s *Service) refuseMixedTimes(ctx context.Context, p *plan.Plan, same submit.Identity) error {
	run, hasWritten, err := s.State.LastRun(ctx, same.Name, same.File, state.WritingRuns)
	if err != nil || !hasWritten {
		return err
	}
	zone, _, err := s.State.SeaTunnelZone(ctx, run.ID)
	before, now := zoneOfLocalTimes(zone), zoneOfLocalTimes(p.Env.SeaTunnelZone())
	if err != nil || before == now || !addsLocalTimes(ctx, p) {
		return err
	}
	mixed := conf.Diagnostic{Help: "undo the change of env, or empty the table and copy all rows again"}
	return conf.Diagnostics{mixed.Saying("the job would add local times of %s to a table in which its last run has written those of %s", now, before)}
}

func zoneOfLocalTimes(seaTunnelZone string) string {
	return strings.TrimPrefix(cmp.Or(seaTunnelZone, "UTC"), "Etc/")
}

func readsOnlyNew(p *plan.Pipeline) bool { return p.Source.Source.Traits().OnlyNew }

func readsInstants(p *plan.Pipeline) bool {
	return slices.ContainsFunc(p.Source.Tables, func(t *record.Schema) bool { return slices.ContainsFunc(t.Columns, isInstant) })
}

func isInstant(c record.Column) bool { return c.Type.Kind == record.TimestampTZ || c.Zone != nil }

// addsLocalTimes reports whether a job writes instants to a column of local times, beside the rows that its table has.
func addsLocalTimes(ctx context.Context, p *plan.Plan) bool {
	for _, pipeline := range p.Pipelines {
		for _, sink := range pipeline.Sinks {
			if slices.ContainsFunc(sink.Tables, func(t plan.SinkTable) bool { return keepsLocalTimes(ctx, t) }) {
				return true
			}
		}
	}
	return false
}

func keepsLocalTimes(ctx context.Context, t plan.SinkTable) bool {
	replaces := t.DataReplacer != nil && len(t.DataReplacer.Replaces(ctx)) > 0
	if replaces || t.TargetInspector == nil || !slices.ContainsFunc(t.Schema.Columns, isInstant) {
		return false
	}
	target, err := t.TargetInspector.Inspect(ctx)
	if err != nil { // it may have such rows
		return true
	}
	getsInstants := func(stored record.Column) bool {
		isInput := func(in record.Column) bool { return isInstant(in) && strings.EqualFold(in.Name, stored.Name) }
		return stored.Type.Kind != record.TimestampTZ && slices.ContainsFunc(t.Schema.Columns, isInput)
	}
	return target.HasRows && slices.ContainsFunc(target.Columns, getsInstants)
}
