package revision

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/change"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/typemap"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

// alterTargets gives the old targets of changed tables the columns and keys that the new version writes. It returns why targets
// have refused that, by table of the source, and the columns that keep another type.
func (r *Revision) alterTargets(ctx context.Context) (refusals map[string]error, kept []report.Difference, _ error) {
	p := r.cfg.Pipeline
	refusals = map[string]error{}
	writers := alteringWriters{cfg: r.cfg, revision: r.id, groups: map[int][]plan.SinkGroup{}, open: map[[2]int]plugin.Writer{}}
	defer writers.close()
	for _, route := range r.routes(p) {
		c, t := r.changes[route.source], p.Sinks[route.Sink].Tables[route.Table]
		_, hasColumns := t.Sink.(plugin.KeyedSink) // files and topics take any rows
		if !route.continues || !slices.ContainsFunc(c.Aspects, reshapes) || !hasColumns {
			continue
		}
		if !r.cfg.Plan.Env.Streaming && replacesRows(ctx, t) { // the rows go to a staging table
			continue
		}
		_, schemaless := t.Sink.(plugin.SchemalessSink)
		if r.approval == nil || schemaless {
			route.was.KeyColumns = route.is.KeyColumns
		}
		source := p.Source.WithExcluded(p.Source.Tables[route.source])
		alteration, otherTypes := alterationOf(source, t.Schema, route.was, route.is)
		for _, column := range otherTypes {
			kept = append(kept, keptType(t.Table, column))
		}
		err := writers.alter(ctx, route.Target, alteration)
		if err != nil && !retry.IsPermanent(err) {
			return nil, nil, fmt.Errorf("%s: %w", p.Sinks[route.Sink].Action, err)
		}
		if err != nil {
			r.cfg.Task.Log.Warn("the target cannot follow the changed job", "target", route.is.TargetName, "error", err)
			refusals[c.Table] = err
		}
	}
	return refusals, kept, nil
}

// reshapes reports whether an aspect may decide the columns or the key of a target.
func reshapes(a change.Aspect) bool {
	return a != change.Filter && a != change.Cursor && a != change.Target
}

func keptType(table, column string) report.Difference {
	return report.Difference{
		Code:   report.SchemaDiffers,
		Table:  table,
		Column: column,
		Cause:  "the changed job gives the column a type that may not hold its old values, so the target keeps its type",
		Remedy: "start the job anew into a new target",
	}
}

// alteringWriters are writers that get no rows, only schema changes.
type alteringWriters struct {
	cfg      Config
	revision string                   // see plugin.Task
	groups   map[int][]plan.SinkGroup // by sink
	open     map[[2]int]plugin.Writer // by sink and group
}

// alter applies a change to a target, if its sink can.
func (a alteringWriters) alter(ctx context.Context, target plan.Target, alteration *record.SchemaChange) error {
	s := a.cfg.Pipeline.Sinks[target.Sink]
	if a.groups[target.Sink] == nil {
		a.groups[target.Sink] = s.Groups()
	}
	groups := a.groups[target.Sink]
	g := slices.IndexFunc(groups, func(g plan.SinkGroup) bool { return slices.Contains(g.Tables, target.Table) })
	key := [2]int{target.Sink, g}
	if a.open[key] == nil {
		task := a.cfg.Task
		task.Action = s.Action
		task.Revision = a.revision
		task.Differences = a.cfg.Plan.LateDifferences
		task.Dirty = func(_ context.Context, row plugin.DirtyRow) error { return retry.Permanent(row.Err) }
		w, err := groups[g].Joined.Writer(ctx, task, make([][]plugin.State, len(groups[g].Tables)))
		if err != nil {
			return err
		}
		a.open[key] = w
	}
	changer, ok := a.open[key].(plugin.SchemaChanger)
	if !ok {
		return nil
	}
	err := changer.ChangeSchema(ctx, slices.Index(groups[g].Tables, target.Table), alteration)
	if err != nil { // a writer is of no use after an error
		err = errors.Join(err, a.open[key].Close())
		delete(a.open, key)
	}
	return err
}

func (a alteringWriters) close() {
	for _, w := range a.open {
		_ = w.Close() // each change is done when ChangeSchema returns
	}
}

// alterationOf returns the change that makes the target of the route was fit the rows of the route is, whose definition is after.
// It drops no column and changes no value. otherTypes are the columns that therefore keep their old type.
func alterationOf(source, after *record.Schema, was, is change.Route) (_ *record.SchemaChange, otherTypes []string) {
	before := formerTarget(source, after, was)
	out := &record.SchemaChange{Before: before, After: after}
	sameName := func(name string, i int) bool { return name == after.Columns[i].Name }
	for _, step := range typemap.Compare(typemap.Columns(before), typemap.Columns(after), sameName) {
		if step.Action == typemap.Drop {
			if step.RefusesNull() {
				out.Changes = append(out.Changes, step.Relaxation())
			}
			continue
		}
		// Sinks skip the columns that they have. The source may have got a column after was was recorded.
		out.Changes = append(out.Changes, step.Addition())
		name := step.Wanted.Name
		if step.Action == typemap.Add || was.Redefined[name] == is.Redefined[name] {
			continue
		}
		if c, needed := editedColumn(step); needed {
			out.Changes = append(out.Changes, record.ColumnChange{Kind: record.ModifyColumn, OldName: name, Column: c})
			continue
		}
		if step.RefusesNull() {
			out.Changes = append(out.Changes, step.Relaxation())
		}
		if changesKind(step) {
			otherTypes = append(otherTypes, name)
		}
	}
	if len(is.KeyColumns) > 0 && !schemadiff.SameSet(was.KeyColumns, is.KeyColumns) {
		out.After = after.WithColumns(after.Columns)
		out.After.PrimaryKey = &record.PrimaryKey{Columns: is.KeyColumns}
		out.Changes = append(out.Changes, record.ColumnChange{Kind: record.ChangeKey, Columns: was.KeyColumns})
	}
	return out, otherTypes
}

// formerTarget returns the definition that a route gave to its target. after has the name of the table.
func formerTarget(source, after *record.Schema, was change.Route) *record.Schema {
	columns := slices.DeleteFunc(slices.Clone(source.Columns), func(c record.Column) bool {
		return slices.Contains(was.Omitted, c.Name)
	})
	for _, name := range was.Computed {
		if source.Index(name) < 0 {
			columns = append(columns, record.Column{Name: name})
		}
	}
	for i, c := range columns {
		stored, redefined := was.Redefined[c.Name]
		typ, err := record.ParseType(stored.Type)
		if !redefined || err != nil {
			continue
		}
		if !typ.Equal(c.Type) {
			c = record.Column{Name: c.Name, Type: typ}
		}
		c.NotNull = stored.NotNull
		c.Length = nil
		if stored.Length > 0 {
			c.Length = &stored.Length
		}
		columns[i] = c
	}
	out := after.WithColumns(columns)
	out.PrimaryKey = nil
	if len(was.KeyColumns) > 0 {
		out.PrimaryKey = &record.PrimaryKey{Columns: was.KeyColumns}
	}
	return out
}

// longestScalar is a length that holds the text of any number or time.
const longestScalar = 64

// editedColumn returns a column for both the old and the new values of a step, or false if the target keeps its type. Old values
// become texts only if the new ones are texts.
func editedColumn(step typemap.Step) (_ record.Column, needed bool) {
	old, c := step.Stored, step.Wanted.Column
	c.NotNull = old.NotNull && c.NotNull
	c.Default = nil
	wider := record.Wider(old.Type, c.Type)
	switch answer := step.HoldsNew(); {
	case answer == typemap.Yes:
		return c, false
	case c.Type.Kind == record.String:
		wasScalar := answer.Has(typemap.Parses) && wider.Equal(c.Type)
		if c.Length != nil && (!wasScalar || *c.Length < longestScalar) {
			c.Length = nil
		}
		return c, true
	case wider.Equal(old.Type), wider.Kind == record.String:
		return c, false
	case wider.Equal(c.Type):
		return c, true
	}
	return record.Column{Name: c.Name, Type: wider, NotNull: c.NotNull}, true // such as for more places and fewer digits
}

// changesKind reports whether the types of a step differ in more than their size.
func changesKind(step typemap.Step) bool {
	from, to := step.Stored.Type.Kind, step.Wanted.Type.Kind
	bothIntegers := from.Integer() && to.Integer()
	return from != to && !bothIntegers && to != record.Null
}
