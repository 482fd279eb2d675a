package verify

import (
	"context"
	"slices"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/job"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Build plans a job file.
type Build func(context.Context, *job.File, plugin.Job) (*plan.Plan, error)

// open is openPlanned with the columns that the targets have got.
func (c *Comparison) open(ctx context.Context, o Options) error {
	if err := c.openPlanned(ctx, o); err != nil {
		return err
	}
	grown, err := c.grownPlan(ctx, o.Build)
	if err != nil || grown == nil {
		return err
	}
	*c = Comparison{plan: grown, common: c.common, wait: c.wait, perRow: c.perRow, partRows: c.partRows}
	return c.openPlanned(ctx, o)
}

// grownPlan returns a plan whose sources have the columns of the opened targets, or nil if c.plan is one.
func (c *Comparison) grownPlan(ctx context.Context, build Build) (*plan.Plan, error) {
	states := map[int]*plugin.State{}
	for i, pipeline := range c.plan.Pipelines {
		source := pipeline.Source.GrowingSource
		if source == nil || pipeline.Merges() != "" {
			continue
		}
		state, err := source.StateForTargets(ctx, func(table string) *record.Schema { return c.storedColumns(i, table) })
		if err != nil {
			return nil, advice.Errorf("%s: %w", advice.Vertex(pipeline.Source.Action), err)
		}
		if state != nil {
			states[pipeline.ID] = state
		}
	}
	if len(states) == 0 {
		return nil, nil
	}
	common := c.common
	common.Saved = func(ctx context.Context, pipeline int) (*plugin.State, error) {
		if state := states[pipeline]; state != nil || c.common.Saved == nil {
			return state, nil
		}
		return c.common.Saved(ctx, pipeline)
	}
	return build(ctx, c.plan.File(), common)
}

// storedColumns returns the definition of a target that has a table of a pipeline's source under the names of its columns, or nil.
func (c *Comparison) storedColumns(pipeline int, table string) *record.Schema {
	p := c.plan.Pipelines[pipeline]
	targets := p.Targets(table)
	if len(p.Transforms) > 0 || len(targets) == 0 {
		return nil
	}
	sink := p.Sinks[targets[0].Sink]
	st := sink.Tables[targets[0].Table]
	t := c.streams[pipeline][stream{sink, st.Table}]
	if t == nil {
		t = c.streams[pipeline][stream{sink, ""}]
	}
	schemaless := st.SchemalessSink != nil
	if t == nil || schemaless || (t.names != nil && !slices.Equal(t.names, t.input.Names())) {
		return nil
	}
	return t.source.Tables()[0]
}
