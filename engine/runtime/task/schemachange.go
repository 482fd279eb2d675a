package task

import (
	"context"
	"errors"
	"slices"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

// processSchemaChange takes a change of the source through the transforms to the sinks.
func (c *Subtask) processSchemaChange(ctx context.Context, change *record.SchemaChange) error {
	p, table := c.cfg.Pipeline, change.After.Table()
	if merges := p.Merges(); merges != "" {
		return retry.Permanent(advice.Errorf("%s: the schema of table %s changed, and %s cannot follow it, because it merges tables",
			advice.Vertex(p.Source.Action), table, merges))
	}
	byVertex := [][]*record.SchemaChange{{change}}
	for i, t := range c.transforms {
		var out []*record.SchemaChange
		for _, in := range changesFrom(byVertex, t.node.Inputs) {
			changes, err := t.follow(ctx, in)
			if err != nil {
				err = advice.Errorf("%s cannot follow a schema change of table %s: %w; adapt the transform, and restore the job",
					advice.Vertex(t.node.Action), advice.Table(table), advice.AboutSetup(err))
				return c.located(&plugin.TableError{Table: table, Err: retry.Permanent(err)}, i+1)
			}
			out = append(out, changes...)
		}
		byVertex = append(byVertex, out)
	}
	for i, s := range p.Sinks {
		for _, out := range changesFrom(byVertex, s.Inputs) {
			for _, r := range c.runners[i] {
				if err := r.queue.push(ctx, record.Event{Change: out}); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// changesFrom returns the changes that leave some vertices.
func changesFrom(byVertex [][]*record.SchemaChange, vertices []int) (out []*record.SchemaChange) {
	for _, v := range vertices {
		out = append(out, byVertex[v]...)
	}
	return out
}

// follow makes the transform of a table again for its new columns, and returns the changes of the tables that it returns.
func (t *transform) follow(ctx context.Context, in *record.SchemaChange) ([]*record.SchemaChange, error) {
	k := t.node.Find(in.After.Table())
	if k < 0 {
		return nil, nil
	}
	table := t.node.Tables[k]
	if table.Options == nil {
		return []*record.SchemaChange{in}, nil
	}
	next, err := t.open(ctx, k, in.After)
	if err != nil {
		return nil, err
	}
	if err := checkMasksFollow(next, in.Changes); err != nil {
		return nil, errors.Join(err, next.Transform.Close())
	}
	old := t.tables[k]
	t.tables[k] = next
	known, after := old.Schemas(), next.Schemas()
	if err := old.Transform.Close(); err != nil {
		return nil, err
	}
	if !slices.EqualFunc(known, after, func(a, b *record.Schema) bool { return a.Table() == b.Table() }) {
		return nil, errors.New("it would return other tables")
	}
	var steps [][]*record.Schema
	if len(in.Changes) > 0 {
		steps = t.outputs(ctx, k, stepsOf(in), len(after))
	}
	out := make([]*record.SchemaChange, len(after))
	for i := range after {
		change := *in
		change.Before, change.After = known[i], after[i].Freeze()
		switch {
		case len(in.Changes) == 0:
		case steps == nil: // the job was restored with options that only fit the new columns
			change.Changes = append(maskedDrops(next, in), changesByName(in, after[i])...)
		default:
			before, kept := steps[0][i], steps[1][i]
			renamed := steps[2][i]
			change.Before = before
			change.Changes = changesOver(before, kept, renamed, after[i])
		}
		out[i] = &change
	}
	return out, nil
}

// stepsOf returns the input before a change, then without the dropped columns, and then with the new names.
func stepsOf(in *record.SchemaChange) []*record.Schema {
	kept := in.Before.WithColumns(slices.DeleteFunc(slices.Clone(in.Before.Columns), func(c record.Column) bool {
		return schemadiff.NameAfter(c.Name, in.Changes) == ""
	}))
	names := kept.Names()
	for i, name := range names {
		names[i] = schemadiff.NameAfter(name, in.Changes)
	}
	return []*record.Schema{in.Before, kept, kept.Renamed(names)}
}

// outputs returns what the transform of a table makes of each input, or nil unless that is n tables each time.
func (t *transform) outputs(ctx context.Context, k int, inputs []*record.Schema, n int) (out [][]*record.Schema) {
	for _, in := range inputs {
		x, err := t.open(ctx, k, in)
		if err != nil {
			return nil
		}
		schemas := x.Schemas()
		if err := x.Transform.Close(); err != nil || len(schemas) != n {
			return nil
		}
		out = append(out, schemas)
	}
	return out
}

// changesOver returns the changes of a transform's output, given what it makes of the steps of stepsOf and of the new
// input.
func changesOver(before, kept, renamed, after *record.Schema) (out []record.ColumnChange) {
	for _, c := range before.Columns {
		if kept.Index(c.Name) < 0 {
			out = append(out, record.ColumnChange{Kind: record.DropColumn, OldName: c.Name})
		}
	}
	if len(kept.Columns) == len(renamed.Columns) {
		for i, c := range renamed.Columns {
			if old := kept.Columns[i].Name; old != c.Name {
				out = append(out, record.ColumnChange{Kind: record.RenameColumn, OldName: old, Column: c})
			}
		}
	}
	return schemadiff.Complete(before, after, out)
}

// maskedDrops returns the dropped columns of an input if the transform is a mask, which keeps the names of all columns.
func maskedDrops(t plugin.ResolvedTransform, in *record.SchemaChange) []record.ColumnChange {
	if t.Masker == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(in.Changes), func(c record.ColumnChange) bool { return c.Kind != record.DropColumn })
}

// changesByName returns the changes of an input that concern columns of the output with the same name, and adds the
// columns that the target lacks.
func changesByName(in *record.SchemaChange, after *record.Schema) (out []record.ColumnChange) {
	for _, c := range in.Changes {
		i := after.Index(c.Column.Name)
		switch {
		case c.Kind == record.ChangeKey && after.PrimaryKey != nil, c.Kind == record.DropUnique:
			out = append(out, c)
		case i >= 0 && (c.Kind != record.RenameColumn || after.Index(c.OldName) < 0):
			c.Column = after.Columns[i]
			out = append(out, c)
		}
	}
	for _, c := range after.Columns {
		out = append(out, record.ColumnChange{Kind: record.AddColumn, Column: c})
	}
	return out
}

// processAction passes an action of the source to the first writer of each of the table's targets.
func (c *Subtask) processAction(ctx context.Context, action *record.TableAction) error {
	p := c.cfg.Pipeline
	if action.Kind == record.Join && !p.Renames(action.Table) { // the job was restored with other sinks
		return nil
	}
	deletes := action.Kind != record.AbandonPass && action.Kind != record.Join
	ownsRows := action.Targets != "" && action.Targets == p.ClearableTargets(action.Table)
	if deletes && !ownsRows && p.Prunes(action.Table) == nil {
		err := advice.Errorf("%s: the job was restored with a target from which it cannot delete the rows of table %s; restore it with its old sinks",
			advice.Vertex(p.Source.Action), action.Table)
		return &plugin.TableError{Table: action.Table, Err: retry.Permanent(err)}
	}
	kind, err := c.guardPass(ctx, *action)
	if err != nil {
		return err
	}
	for _, t := range p.Targets(action.Table) {
		out := *action
		out.Kind = kind
		out.Table = p.Sinks[t.Sink].Tables[t.Table].Table
		if err := c.runners[t.Sink][0].queue.push(ctx, record.Event{Action: &out}); err != nil {
			return err
		}
	}
	return nil
}

// inSourceTable gives a plugin.TableError of a sink the name that the table has in the source. If several tables share
// the target, it names none.
func (c *Subtask) inSourceTable(inputs []int, err error) error {
	var inSink *plugin.TableError
	if !errors.As(err, &inSink) {
		return err
	}
	out := &plugin.TableError{Err: err}
	if origins := c.cfg.Pipeline.Origins(inputs, inSink.Table); len(origins) == 1 {
		out.Table = origins[0]
	}
	return out
}
