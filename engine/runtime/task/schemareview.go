package task

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/foundation/schemachange"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/schemadrift"
	"seikan/engine/record"
)

// A batch run stores the changes that its plan has found, and alters its targets, before the save modes. It stores the new
// definitions only after its last commit, so a run that is killed leaves an approval for the next one.

// AcceptedSchemas returns plugin.Job.AcceptedSchemas for a job whose ID and Identity are set.
func AcceptedSchemas(jobs *state.Jobs, job plugin.Job) func(context.Context, int) (plugin.AcceptedSchemas, error) {
	return func(ctx context.Context, pipeline int) (out plugin.AcceptedSchemas, err error) {
		if out.Owner, err = job.Identity(ctx); err != nil || out.Owner == "" {
			return out, err
		}
		stored, err := jobs.AcceptedSchemas(ctx, out.Owner, job.ID, int64(pipeline))
		if err != nil {
			return out, err
		}
		noCursors, err := jobs.NoCursors(ctx, job.ID)
		out.Decisions = stored.Decisions
		out.Partial = stored.Late || noCursors
		if err != nil || stored.Definitions == nil {
			return out, err
		}
		tables, err := decodeTables(stored.Definitions)
		if err != nil {
			return out, retry.Permanent(err)
		}
		out.Tables = map[string]*record.Schema{}
		for _, t := range tables {
			out.Tables[t.Table()] = t.Freeze()
		}
		return out, nil
	}
}

// foundChanges returns the changes of a batch pipeline that users see. finished leaves out those that the run has completed.
func foundChanges(p *plan.Plan, t plugin.Task, finished bool) state.FoundSchemaChanges {
	review := p.Pipelines[t.Pipeline-1].Source.Schemas
	found := state.FoundSchemaChanges{Owner: review.Owner, JobID: t.JobID, Pipeline: int64(t.Pipeline)}
	for _, d := range review.Drifts {
		if d.Applied == nil || (d.Approved && (!finished || review.Partial)) {
			found.Changes = append(found.Changes, storedChange(d.Source.Table(), d.Change, p.Env.SchemaChanges == schemachange.Ignore))
		}
	}
	return found
}

func storedChange(table string, c *schemachange.Change, ignored bool) state.SchemaChange {
	out := state.SchemaChange{Table: table, Change: *c}
	if ignored {
		out.Decision = schemachange.Ignored
	}
	return out
}

// noteSchemaChanges stores the changes that a batch run has found. It fails if rows cannot be written without an approval.
func noteSchemaChanges(ctx context.Context, jobs *state.Jobs, p *plan.Plan, identity plugin.Task) (blocked error) {
	for _, pipeline := range p.Pipelines {
		if len(pipeline.Drifts()) == 0 {
			continue
		}
		identity.Pipeline = pipeline.ID
		if err := jobs.SaveSchemaChanges(ctx, foundChanges(p, identity, false)); err != nil {
			return err
		}
		for _, d := range pipeline.Drifts() {
			if d.Applied == nil && d.Change.Blocked != "" {
				blocked = retry.Permanent(fmt.Errorf("the schema of table %s has changed: %s; %s",
					d.Source.Table(), d.Change.Blocked, schemadrift.Remedy))
			}
		}
	}
	return blocked
}

// acceptSchemas returns CoordinatorConfig.AcceptSchemas.
func (e Environment) acceptSchemas(p *plan.Plan, t plugin.Task) func(context.Context, bool) error {
	pipeline := p.Pipelines[t.Pipeline-1]
	source := pipeline.Source
	if source == nil || source.Schemas == nil {
		return nil
	}
	rereads := func(d *plan.TableDrift) bool { return pipeline.Rereads(d.Source.Table()) }
	return func(ctx context.Context, keptCursors bool) (err error) {
		if keptCursors && slices.ContainsFunc(source.Schemas.Drifts, rereads) { // the next run finds the change again
			return nil
		}
		found := foundChanges(p, t, true)
		if accepted := source.Schemas.Accepted; accepted != nil {
			if found.Accepted, err = encodeTables(accepted); err != nil {
				return err
			}
		}
		return e.Jobs.SaveSchemaChanges(ctx, found)
	}
}

// followDrifts applies the changes of a batch pipeline's tables to the targets of one sink.
func followDrifts(ctx context.Context, p *plan.Pipeline, s *plan.SinkNode, task plugin.Task, allowed func() error) error {
	if !slices.Contains(p.Sinks, s) { // dirty.sink has its own columns
		return nil
	}
	for _, d := range p.Drifts() {
		var changes []record.SchemaChange
		if len(d.Relaxed) > 0 {
			changes = append(changes, d.Relaxation())
		}
		if a := d.Applied; a != nil && len(a.Changes) > 0 {
			changes = append(changes, record.SchemaChange{Before: a.Target, After: a.Source, Changes: a.Changes})
		}
		for _, change := range changes {
			if err := allowed(); err != nil {
				return err
			}
			if err := followDrift(ctx, p, s, task, &change); err != nil {
				return advice.Errorf("alter the target of table %s: %w", advice.Table(d.Source.Table()), handlingRows(err))
			}
		}
	}
	return nil
}

// followDrift takes a change of the source through the transforms to a sink.
func followDrift(ctx context.Context, p *plan.Pipeline, s *plan.SinkNode, task plugin.Task, change *record.SchemaChange) error {
	byVertex := [][]*record.SchemaChange{{change}}
	for _, node := range p.Transforms {
		var out []*record.SchemaChange
		for _, in := range changesFrom(byVertex, node.Inputs) {
			changes, err := followOnce(ctx, &transform{node: node, log: task.Log}, in)
			if err != nil && !change.Relaxes { // otherwise it names a new column, and the sink rejects a null that it cannot store
				return retry.Permanent(inVertex(node.Action, err))
			}
			out = append(out, changes...)
		}
		byVertex = append(byVertex, out)
	}
	for _, out := range changesFrom(byVertex, s.Inputs) {
		for _, t := range s.Tables {
			alterer := t.TableAlterer
			if alterer == nil || (t.Table != out.After.Table() && len(s.Tables) > 1) {
				continue
			}
			if err := alterer.AlterTable(ctx, task, out); err != nil {
				return err
			}
		}
	}
	return nil
}

// followOnce is transform.follow for a transform that is not open.
func followOnce(ctx context.Context, t *transform, in *record.SchemaChange) (out []*record.SchemaChange, err error) {
	k := t.node.Find(in.After.Table())
	if k < 0 || t.node.Tables[k].Options == nil {
		return t.follow(ctx, in)
	}
	t.tables = make([]plugin.ResolvedTransform, len(t.node.Tables))
	if t.tables[k], err = t.open(ctx, k, t.node.Tables[k].Input); err != nil {
		return nil, err
	}
	out, err = t.follow(ctx, in)
	return out, errors.Join(err, t.tables[k].Transform.Close())
}

// projected gives a batch of a table whose change waits its old columns. It takes ownership of b.
func (c *Subtask) projected(b *record.Batch) (*record.Batch, error) {
	projections := c.cfg.Pipeline.Source.Projections
	if len(projections) == 0 || b.Schema == nil {
		return b, nil
	}
	table := b.Schema.Table()
	p := projections[table]
	switch {
	case p == nil:
		return b, nil
	case b.Data == nil:
		b.Schema = p.To
		return b, nil
	}
	out, err := p.Batch(b)
	if err != nil {
		return nil, retry.Permanent(fmt.Errorf("the schema of table %s has changed: %w", table, err))
	}
	return out, nil
}
