package warehouse

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

// ChangeSchema alters the target like the source. A restart or another writer may repeat a change, so each step first looks at the table.
func (w *Writer) ChangeSchema(ctx context.Context, table int, change *record.SchemaChange) error {
	if err := w.drain(ctx, always); err != nil {
		return err
	}
	in := w.inputs[table]
	in.sink = in.sink.with(change.After)
	e := evolution{Sink: in.sink, change: change}
	for _, other := range in.queue.sharers {
		other.bound = nil
		if other != in {
			e.shards = append(e.shards, other.sink.Input)
		}
	}
	e.block.altering.Lock()
	defer e.block.altering.Unlock()
	if err := retry.Outage(w.task.Log).Do(ctx, func() error { return e.apply(ctx) }); err != nil {
		return fmt.Errorf("alter table %s (%s): %w", e.Path, schemadiff.Describe(change.Changes), err)
	}
	return nil
}

// evolution is a schema change of a sink, whose Input is the new definition.
type evolution struct {
	*Sink
	change *record.SchemaChange
	shards []*record.Schema // the other inputs of the target
}

func manually(problem string, args ...any) error {
	return retry.Permanent(fmt.Errorf(problem+"; alter the table yourself, then resync it", args...))
}

func (e evolution) apply(ctx context.Context) error {
	rebuild := false
	for _, c := range e.change.Changes {
		t, err := e.describe(ctx)
		if err != nil {
			return err
		}
		steps, err := e.steps(t, c)
		if err != nil {
			return err
		}
		if c.Kind == record.ChangeKey && e.followsKey && e.Input.PrimaryKey != nil && e.Upsert && !SameSet(t.Key, e.KeyNames) ||
			len(steps) > 0 && slices.Contains(t.Key, steps[0].Column) {
			rebuild = true
			continue
		}
		for _, a := range steps {
			if err := e.Server.Alter(ctx, t, a); err != nil {
				return err
			}
		}
	}
	if rebuild {
		return e.rebuild(ctx)
	}
	return nil
}

// steps returns what remains to be done for a change of a column.
func (e evolution) steps(t *Table, c record.ColumnChange) ([]Alteration, error) {
	old, current := t.Find(c.OldName), t.Find(c.Column.Name)
	switch c.Kind {
	case record.AddColumn:
		if current == nil {
			return e.addition(c.Column)
		}
	case record.DropColumn:
		needed := slices.ContainsFunc(e.shards, func(s *record.Schema) bool { return s.Index(c.OldName) >= 0 })
		replaced := slices.ContainsFunc(e.change.Changes, func(r record.ColumnChange) bool {
			return r.Kind == record.RenameColumn && r.Column.Name == c.OldName && t.Find(r.OldName) == nil
		})
		if old != nil && !needed && !replaced {
			return []Alteration{{Kind: c.Kind, Column: old.Name}}, nil
		}
	case record.RenameColumn:
		reused := e.Input.Index(c.OldName) >= 0
		if old != nil && current == nil && !(reused && e.change.Before.Index(c.Column.Name) >= 0) {
			renamed := *old
			renamed.Name = e.cased(c.Column.Name)
			steps, err := e.modification(&renamed, c)
			return slices.Insert(steps, 0, Alteration{Kind: c.Kind, Column: old.Name, NewName: renamed.Name}), err
		}
		if old != nil && old != current && (!reused || e.change.Before.Index(c.Column.Name) >= 0) {
			return nil, manually("column %s cannot be renamed to %s, because both names are in use", old.Name, c.Column.Name)
		}
		fallthrough
	case record.ModifyColumn:
		if current != nil {
			return e.modification(current, c)
		}
		if e.change.Disposable { // the replacement of the column was interrupted
			return e.addition(c.Column)
		}
	}
	return nil, nil
}

// addition gives existing rows the value that they have in the source. If that is no constant, the source copies the table again.
func (e evolution) addition(c record.Column) ([]Alteration, error) {
	declared, err := e.declare(c, false)
	a := Alteration{Kind: record.AddColumn, Column: e.cased(c.Name), Declared: declared}
	if c.Default != nil && e.shards == nil && c.Type.Kind != record.Bytes {
		a.Default = Literal(fmt.Sprint(c.Default))
	}
	return []Alteration{a}, err
}

// modification widens a column. Servers convert other values silently, so such a column is replaced if its rows are copied again.
func (e evolution) modification(stored *fit.Column, c record.ColumnChange) ([]Alteration, error) {
	key := slices.Contains(e.KeyNames, c.Column.Name)
	declared, err := e.declare(c.Column, key)
	from, to := stored.Type, c.Column.Type
	longer := true
	if i := e.change.Before.Index(c.OldName); i >= 0 {
		before := e.change.Before.Columns[i]
		if was, _ := e.declare(before, key); was == declared && (key || !stored.NotNull || c.Column.NotNull) {
			return nil, err
		}
		longer = to.Kind != record.String || c.Column.Length == nil || before.Length == nil || *c.Column.Length >= *before.Length
	}
	if from.Kind == record.TimestampTZ && to.Kind == record.Timestamp || from.Kind == record.Timestamp && to.Kind == record.TimestampTZ {
		from.Kind = to.Kind // the server has one type for both
	}
	switch wider := record.Wider(from, to); {
	case err != nil || strings.EqualFold(declared, stored.Declared):
		return nil, err
	case e.change.Disposable && e.shards == nil && from.Kind != to.Kind && !(from.Kind.Integer() && to.Kind.Integer()):
	case wider.Equal(to) && longer:
		return []Alteration{{Kind: record.ModifyColumn, Column: stored.Name, Declared: declared}}, nil
	case wider.Equal(from):
		return nil, nil
	case !e.change.Disposable || e.shards != nil:
		c.Column.Type, c.Column.Length = wider, nil
		declared, err = e.declare(c.Column, key)
		return []Alteration{{Kind: record.ModifyColumn, Column: stored.Name, Declared: declared}}, err
	}
	return []Alteration{{Kind: record.DropColumn, Column: stored.Name}, {Kind: record.AddColumn, Column: stored.Name, Declared: declared}}, nil
}

// rebuild changes the key, or one of its columns, by copying the table.
func (e evolution) rebuild(ctx context.Context) error {
	t, err := e.describe(ctx)
	if err != nil {
		return err
	}
	rebuilder, able := e.Server.(Rebuilder)
	foreign := slices.ContainsFunc(t.Columns, func(c fit.Column) bool { return e.Input.Index(c.Name) < 0 && e.change.Before.Index(c.Name) < 0 })
	if !able || !t.Rebuildable || foreign || e.shards != nil || e.Options.Given(TemplateKey) {
		return manually("the key of the target cannot be changed in place")
	}
	from := e.Input.Names()
	for _, c := range e.change.Changes {
		if i := e.Input.Index(c.Column.Name); i >= 0 && c.Kind == record.RenameColumn && t.Find(from[i]) == nil {
			from[i] = c.OldName
		}
	}
	if e.change.Disposable {
		from = nil
	}
	next := target{e.workTable("new")}
	if from != nil {
		next.rebuilt = t
	}
	if err := next.Drop(ctx); err != nil {
		return err
	}
	if err = next.Create(ctx); err == nil {
		err = rebuilder.Rebuild(ctx, t, next.Path, e.Input.Names(), from)
	}
	return cmp.Or(err, next.Drop(ctx))
}
