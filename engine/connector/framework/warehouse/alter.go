package warehouse

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
	"seikan/engine/plugin/typemap"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

// ChangeSchema alters the target like the source. A restart or another writer may repeat a change, so each step first looks at the table.
func (w *Writer) ChangeSchema(ctx context.Context, table int, change *record.SchemaChange) error {
	if err := w.drain(ctx, allQueues); err != nil {
		return err
	}
	in := w.inputs[table]
	in.sink = in.sink.withInput(change.After)
	e := evolution{Sink: in.sink, change: change}
	for _, other := range in.queue.inputs {
		other.bound = nil
		if other != in {
			e.shards = append(e.shards, other.sink.Input)
		}
	}
	e.block.altering.Lock()
	defer e.block.altering.Unlock()
	if err := retry.Outage(w.task.Log).Do(ctx, func() error { return e.apply(ctx) }); err != nil {
		return advice.Errorf("alter table %s (%s): %w", advice.Plain(e.Path), advice.Plain(schemadiff.Describe(change.Changes)), err)
	}
	return nil
}

// AlterTable implements plugin.TableAlterer.
func (s *Sink) AlterTable(ctx context.Context, task plugin.Task, change *record.SchemaChange) error {
	if s.Recreates() {
		return nil
	}
	e := evolution{Sink: s, change: change}
	for _, other := range s.block.inputs[s.Path] {
		if other != s {
			e.shards = append(e.shards, other.Input)
		}
	}
	return retry.Outage(task.Log).Do(ctx, func() error {
		if t, err := s.Server.Describe(ctx, s.Path); t == nil || err != nil {
			return err
		}
		return e.apply(ctx)
	})
}

// evolution is a schema change of a sink, whose Input is the new definition.
type evolution struct {
	*Sink
	change *record.SchemaChange
	shards []*record.Schema // the other inputs of the target
}

// manualChangeError is the error for a change that the sink cannot follow.
func manualChangeError(problem string, args ...any) error {
	return retry.Permanent(advice.Add(advice.AboutSetup(fmt.Errorf(problem, args...)),
		"alter the table yourself, then %s", advice.Do(advice.Resync, "resync it")))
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
		changesKey := c.Kind == record.ChangeKey && e.needsOtherKey(t)
		altersKeyColumn := len(steps) > 0 && slices.Contains(t.Key, steps[0].Column)
		if changesKey || altersKeyColumn {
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

// needsOtherKey reports whether rows must be replaced by another key than that of t.
func (e evolution) needsOtherKey(t *Table) bool {
	return e.followsKey && e.Input.PrimaryKey != nil && e.Upsert && !SameSet(t.Key, e.KeyNames)
}

// steps returns what remains to be done for a change of a column.
func (e evolution) steps(t *Table, c record.ColumnChange) ([]Alteration, error) {
	switch c.Kind {
	case record.AddColumn:
		if t.Find(c.Column.Name) == nil {
			return e.addition(c.Column)
		}
	case record.DropColumn:
		return e.removal(t, c), nil
	case record.RenameColumn:
		return e.renaming(t, c)
	case record.ModifyColumn:
		return e.redefinition(t, c)
	}
	return nil, nil
}

// removal keeps a column that another shard still fills, or whose name a renamed column has taken already.
func (e evolution) removal(t *Table, c record.ColumnChange) []Alteration {
	old := t.Find(c.OldName)
	needed := slices.ContainsFunc(e.shards, func(s *record.Schema) bool { return s.Index(c.OldName) >= 0 })
	replaced := slices.ContainsFunc(e.change.Changes, func(r record.ColumnChange) bool {
		return r.Kind == record.RenameColumn && r.Column.Name == c.OldName && t.Find(r.OldName) == nil
	})
	if old == nil || needed || replaced {
		return nil
	}
	return []Alteration{{Kind: c.Kind, Column: old.Name}}
}

// renaming renames a column unless that has been done, and then changes its type if necessary.
func (e evolution) renaming(t *Table, c record.ColumnChange) ([]Alteration, error) {
	old := t.Find(c.OldName)
	current := t.Find(c.Column.Name)
	if old == nil || old == current {
		return e.redefinition(t, c)
	}
	oldNameReused := e.Input.Index(c.OldName) >= 0
	newNameWasTaken := e.change.Before.Index(c.Column.Name) >= 0
	swapped := oldNameReused && newNameWasTaken
	if current == nil && !swapped {
		renamed := *old
		renamed.Name = e.targetName(c.Column.Name)
		steps, err := e.modification(&renamed, c)
		return slices.Insert(steps, 0, Alteration{Kind: c.Kind, Column: old.Name, NewName: renamed.Name}), err
	}
	if oldNameReused && !newNameWasTaken { // the column was renamed, and a new one has its old name
		return e.redefinition(t, c)
	}
	return nil, manualChangeError("column %s cannot be renamed to %s, because both names are in use", old.Name, c.Column.Name)
}

// redefinition changes the type of a column that has its new name.
func (e evolution) redefinition(t *Table, c record.ColumnChange) ([]Alteration, error) {
	if current := t.Find(c.Column.Name); current != nil {
		return e.modification(current, c)
	}
	if e.change.Disposable { // the replacement of the column was interrupted
		return e.addition(c.Column)
	}
	return nil, nil
}

// addition gives existing rows the value that they have in the source. If that is no constant, the source copies the table again.
func (e evolution) addition(c record.Column) ([]Alteration, error) {
	declared, err := e.declare(c, false, nil)
	a := Alteration{Kind: record.AddColumn, Column: e.targetName(c.Name), Declared: declared}
	if c.Default != nil && e.shards == nil && c.Type.Kind != record.Bytes {
		a.Default = Literal(fmt.Sprint(c.Default))
	}
	return []Alteration{a}, err
}

// modification widens a column. Servers convert other values silently, so for other changes the column is replaced if
// its rows are copied again.
func (e evolution) modification(stored *fit.Column, c record.ColumnChange) ([]Alteration, error) {
	key := slices.Contains(e.KeyNames, c.Column.Name)
	declared, err := e.declare(c.Column, key, stored)
	if err != nil || strings.EqualFold(declared, stored.Declared) {
		return nil, err
	}
	shortened := false
	if i := e.change.Before.Index(c.OldName); i >= 0 {
		before := e.change.Before.Columns[i]
		declaredBefore, _ := e.declare(before, key, stored)
		needsNulls := !key && stored.NotNull && !c.Column.NotNull
		if declaredBefore == declared && !needsNulls {
			return nil, nil
		}
		shortened = keepsSize(before, c.Column, e.shards != nil && !needsNulls)
	}
	from, to := stored.Type, c.Column.Type
	if isTimestamp(from.Kind) && isTimestamp(to.Kind) {
		from.Kind = to.Kind // the server has one type for both
	}
	wider := record.Wider(from, to)
	replaceable := e.change.Disposable && e.shards == nil
	sameFamily := from.Kind == to.Kind || (from.Kind.Integer() && to.Kind.Integer())
	replacement := []Alteration{
		{Kind: record.DropColumn, Column: stored.Name},
		{Kind: record.AddColumn, Column: stored.Name, Declared: declared},
	}
	switch {
	case replaceable && !sameFamily:
		return replacement, nil
	case wider.Equal(to) && !shortened:
		return []Alteration{{Kind: record.ModifyColumn, Column: stored.Name, Declared: declared}}, nil
	case wider.Equal(from):
		return nil, nil
	case replaceable:
		return replacement, nil
	}
	widened := c.Column
	widened.Type = wider
	widened.Length = nil
	widened.Meaning = record.Meaning{} // the stored values lack it
	declared, err = e.declare(widened, key, stored)
	return []Alteration{{Kind: record.ModifyColumn, Column: stored.Name, Declared: declared}}, err
}

// keepsSize reports whether a target ignores that a column of its input has become smaller. A declared length always stays. If
// the target is shared, so do an unlimited length and the digits of a time.
func keepsSize(before, after record.Column, shared bool) bool {
	answer := typemap.Holds(typemap.Describe(after), typemap.Describe(before))
	if shared && answer == typemap.RoundsSeconds {
		return true
	}
	return answer.Has(typemap.TooLong) && after.Type.Kind == record.String && (shared || before.Length != nil)
}

func isTimestamp(k record.Kind) bool { return k == record.Timestamp || k == record.TimestampTZ }

// rebuild changes the key, or one of its columns, by copying the table.
func (e evolution) rebuild(ctx context.Context) error {
	t, err := e.describe(ctx)
	if err != nil {
		return err
	}
	rebuilder, able := e.Server.(Rebuilder)
	hasOwnColumns := slices.ContainsFunc(t.Columns, func(c fit.Column) bool {
		return e.Input.Index(c.Name) < 0 && e.change.Before.Index(c.Name) < 0
	})
	customized := !t.Rebuildable || hasOwnColumns || e.Options.Given(TemplateKey)
	if !able || customized || e.shards != nil {
		return manualChangeError("the key of the target cannot be changed in place")
	}
	next := target{e.workTable("new")}
	from := e.storedNames(t)
	next.former = map[string]*fit.Column{}
	for i, name := range e.Input.Names() {
		next.former[name] = t.Find(from[i])
	}
	if e.change.Disposable { // the source copies all rows again
		from = nil
	} else {
		next.rebuilt = t
	}
	if err := next.Drop(ctx); err != nil {
		return err
	}
	err = next.Create(ctx)
	if err == nil {
		err = rebuilder.Rebuild(ctx, t, next.Path, e.Input.Names(), from)
	}
	dropErr := next.Drop(ctx) // after a swap, this is the old table
	return cmp.Or(err, dropErr)
}

// storedNames returns the name in t of each input column.
func (e evolution) storedNames(t *Table) []string {
	names := e.Input.Names()
	for _, c := range e.change.Changes {
		i := e.Input.Index(c.Column.Name)
		if c.Kind == record.RenameColumn && i >= 0 && t.Find(names[i]) == nil {
			names[i] = c.OldName
		}
	}
	return names
}
