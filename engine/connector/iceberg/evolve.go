package iceberg

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/apache/arrow-go/v18/arrow"
	ice "github.com/apache/iceberg-go"

	"seikan/engine/connector/iceberg/catalog"
	"seikan/engine/connector/iceberg/datafile"
	"seikan/engine/connector/iceberg/table"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

const (
	// changeProperty identifies the last schema change, which a restart repeats.
	changeProperty = "seikan.schema-change"
	// backfillProperty, followed by a field ID, has the backfill that the field awaits.
	backfillProperty = "seikan.backfill."
	// replacedInfix is in the name under which a column waits for the backfill of its replacement.
	replacedInfix = "_seikan_old_"
)

// backfill gives the existing rows their values in a new column. The committer does that, because earlier rows may be uncommitted when
// the writer alters the table.
type backfill struct {
	Default string `json:"default,omitempty"`
	From    int    `json:"from,omitempty"` // a field to convert and then drop; 0 for Default
}

// adapts reports whether the table gets the columns of the input without a schema change.
func (s *sink) adapts() bool {
	return s.opts.Bool(evolutionKey) || (s.job.Mirror && !s.opts.Given(evolutionKey))
}

var _ plugin.TableAlterer = (*sink)(nil)

// AlterTable implements plugin.TableAlterer.
func (s *sink) AlterTable(ctx context.Context, task plugin.Task, change *record.SchemaChange) error {
	if s.Recreates() || (s.opts.Given(evolutionKey) && !s.opts.Bool(evolutionKey)) {
		return nil
	}
	_, err := s.change(ctx, task, func(e *table.Edit) error { return s.alter(e).follow(task.JobID, change) })
	if errors.Is(err, catalog.ErrNotFound) {
		return nil
	}
	return s.fail(err)
}

// alteration changes the schema within an edit.
type alteration struct {
	*sink
	edit   *table.Edit
	fields []ice.NestedField
	key    []int
	lastID int
}

func (s *sink) alter(e *table.Edit) *alteration {
	schema := cmp.Or(e.Schema, e.Table.Schema())
	return &alteration{sink: s, edit: e, fields: schema.Fields(), key: schema.IdentifierFieldIDs, lastID: e.Table.LastColumnID}
}

func (a *alteration) find(name string) int { return findField(a.opts, a.fields, name) }

func (a *alteration) newField(c record.Column) ice.NestedField {
	return a.declare(c, a.job.NativeTypes)
}

// declare returns a field with new IDs. native is as for typemap.Table.Declare.
func (a *alteration) declare(c record.Column, native bool) ice.NestedField {
	next := func() int {
		a.lastID++
		return a.lastID
	}
	declarer := datafile.Declarer{Version: a.edit.Table.Version, Native: native, NextID: next}
	return ice.NestedField{ID: next(), Name: c.Name, Doc: c.Comment, Type: declarer.Type(c)}
}

func (a *alteration) finish() {
	if slices.ContainsFunc(a.key, func(id int) bool {
		i := datafile.Index(a.fields, id)
		return i < 0 || !a.fields[i].Required
	}) {
		a.key = nil
	}
	if next := ice.NewSchemaWithIdentifiers(0, a.key, a.fields...); !next.Equals(a.edit.Table.Schema()) {
		a.edit.Schema = next
	}
}

// adapt adds the columns that the table lacks, and widens others as far as that needs no rewrite.
func (a *alteration) adapt(input *record.Schema) {
	for _, c := range input.Columns {
		if i := a.find(c.Name); i < 0 {
			a.fields = append(a.fields, a.newField(c))
		} else {
			a.fields[i].Type = a.widened(a.fields[i].Type, c.Type)
		}
	}
	a.finish()
}

// widened applies Iceberg's type promotions, and adds fields to structs.
func (a *alteration) widened(stored ice.Type, to record.Type) ice.Type {
	switch t := stored.(type) {
	case ice.Int32Type:
		if to.Kind == record.BigInt {
			return ice.Int64Type{}
		}
	case ice.Float32Type:
		if to.Kind == record.Double {
			return ice.Float64Type{}
		}
	case ice.DecimalType:
		if to.Kind == record.Decimal && to.Scale == t.Scale() {
			return ice.DecimalTypeOf(max(to.Precision, t.Precision()), to.Scale)
		}
	case *ice.ListType:
		if to.Kind == record.Array {
			t.Element = a.widened(t.Element, *to.Elem)
		}
	case *ice.MapType:
		if to.Kind == record.Map {
			t.ValueType = a.widened(t.ValueType, *to.Elem)
		}
	case *ice.StructType:
		for _, f := range to.Fields {
			if i := findField(a.opts, t.FieldList, f.Name); i >= 0 {
				t.FieldList[i].Type = a.widened(t.FieldList[i].Type, f.Type)
			} else {
				t.FieldList = append(t.FieldList, a.newField(record.Column{Name: f.Name, Type: f.Type}))
			}
		}
	}
	return stored
}

// follow applies a schema change of the source, once.
func (a *alteration) follow(jobID string, change *record.SchemaChange) error {
	id := digest(jobID, a.input.Table(), change.After.Version, change.Before.Arrow(), change.After.Arrow(), change.Statement, schemadiff.Describe(change.Changes))
	if a.edit.Property(changeProperty) == id {
		return nil
	}
	for _, c := range change.Changes {
		if err := a.apply(change, c); err != nil {
			return retry.Permanent(advice.Errorf("%s: %w; alter the table yourself, then %s",
				advice.Plain(schemadiff.Describe(change.Changes)), err, advice.Do(advice.Resync, "resync it")))
		}
	}
	if schemadiff.Has(change.Changes, record.ChangeKey) && a.keys == nil && (a.upsert || !a.job.History) {
		a.key = a.identifiers(a.fields, schemadiff.Key(change.After))
	}
	a.finish()
	if a.edit.Schema != nil {
		a.edit.Set[changeProperty] = id
	}
	return nil
}

func (a *alteration) apply(change *record.SchemaChange, c record.ColumnChange) error {
	old, current := a.find(c.OldName), a.find(c.Column.Name)
	switch {
	case c.Kind == record.AddColumn && current < 0:
		f := a.newField(c.Column)
		a.fields = append(a.fields, f)
		if c.Column.Default != nil && c.Column.Type.Kind != record.Bytes && !a.Shared() { // else the source copies the rows again
			text := fmt.Sprint(c.Column.Default)
			if truth, err := strconv.ParseBool(text); err == nil && c.Column.Type.Kind == record.Boolean { // MySQL's are 0 and 1
				text = strconv.FormatBool(truth)
			}
			_, err := datafile.Parse(f, text)
			return cmp.Or(err, a.await(f, backfill{Default: text}))
		}
	case c.Kind == record.DropColumn && old >= 0 && a.Shared():
		a.fields[old].Required = false
	case c.Kind == record.DropColumn && old >= 0:
		err := a.checkUnused(a.fields[old])
		a.fields = slices.Delete(a.fields, old, old+1)
		return err
	case c.Kind == record.RenameColumn && old >= 0:
		if current >= 0 && current != old {
			return advice.Errorf("column %s exists already", advice.Column(c.Column.Name))
		}
		a.fields[old].Name = c.Column.Name
		return a.modify(old, change, c)
	case c.Kind == record.ModifyColumn && current >= 0:
		return a.modify(current, change, c)
	}
	return nil
}

func (a *alteration) checkUnused(f ice.NestedField) error {
	if a.edit.Table.Organizes(f.ID) {
		return advice.Errorf("the table is partitioned or sorted by column %s", advice.Column(f.Name))
	}
	return nil
}

// modify promotes a column's type or, where Iceberg does not allow that, replaces the column.
func (a *alteration) modify(i int, change *record.SchemaChange, c record.ColumnChange) error {
	f, to := &a.fields[i], c.Column
	f.Required = f.Required && (to.NotNull || slices.Contains(a.keyOf(change.After), to.Name))
	was := change.Before.Index(c.OldName)
	hadUUIDs := was >= 0 && change.Before.Columns[was].Content == record.UUID && datafile.ContentOf(f.Type) == record.UUID
	replaceable := a.checkUnused(*f) == nil && !a.Shared() // otherwise, the column rejects the texts that are no UUIDs
	needsText := hadUUIDs && to.Content != record.UUID && replaceable
	if was >= 0 && change.Before.Columns[was].Type.Equal(to.Type) && !needsText {
		return nil
	}
	f.Type = a.widened(f.Type, to.Type)
	stored, err := datafile.Column(*f)
	// A timestamp or a string stays what it is, whatever the mode would create.
	native := a.job.NativeTypes && stored.Type.Kind == record.TimestampTZ
	wanted, _ := datafile.Column(a.declare(to, native)) // it has only supported types
	wider := record.Wider(stored.Type, wanted.Type)
	retyped := change.Disposable && !sameKind(stored.Type, wanted.Type)
	if err != nil || (wider.Equal(stored.Type) && !retyped && !needsText) {
		return err
	}
	if err := a.checkUnused(*f); err != nil || a.Shared() {
		return cmp.Or(err, advice.Errorf("column %s cannot change from %s to %s while several tables write to it",
			advice.Column(f.Name), advice.Plain(f.Type), advice.Plain(to.Type)))
	}
	if change.Disposable {
		*f = a.declare(to, native)
		return nil
	}
	old := *f
	old.Name = fmt.Sprint(f.Name, replacedInfix, f.ID)
	old.Required = false
	to.Type = wider
	*f = a.declare(to, false)
	a.fields = append(a.fields, old)
	return a.await(*f, backfill{From: old.ID})
}

// sameKind reports whether two types differ at most in their size.
func sameKind(a, b record.Type) bool {
	if a.Kind.Integer() && b.Kind.Integer() {
		return true
	}
	return a.Kind == b.Kind && (a.Elem == nil || sameKind(*a.Elem, *b.Elem))
}

func (a *alteration) await(f ice.NestedField, b backfill) error {
	text, err := json.Marshal(b)
	a.edit.Set[fmt.Sprint(backfillProperty, f.ID)] = string(text)
	return err
}

// backfill rewrites the table for each column up to an ID that awaits its values.
func (a *alteration) backfill(ctx context.Context, lastID int) error {
	for id := 1; id <= lastID; id++ {
		key := fmt.Sprint(backfillProperty, id)
		if a.edit.Property(key) == "" {
			continue
		}
		var b backfill
		if err := json.Unmarshal([]byte(a.edit.Property(key)), &b); err != nil {
			return retry.Permanent(fmt.Errorf("table property %s: %w", key, err))
		}
		to := datafile.Index(a.fields, id)
		from := datafile.Index(a.fields, b.From)
		if to >= 0 && (from >= 0 || b.From == 0) {
			err := a.edit.RewriteAll(ctx, a.fields, func(columns []arrow.Array) (err error) {
				if rows := columns[0].Len(); from >= 0 {
					columns[to], err = converted(columns[from], a.fields[from], a.fields[to])
				} else if columns[to], err = datafile.Parse(a.fields[to], b.Default); err == nil {
					columns[to], err = datafile.Repeat(columns[to], rows)
				}
				return err
			})
			if err != nil {
				return err
			}
		}
		a.edit.Set[key] = ""
		if from >= 0 {
			a.fields = slices.Delete(a.fields, from, from+1)
			a.finish()
		}
	}
	return nil
}

func converted(values arrow.Array, from, to ice.NestedField) (out arrow.Array, err error) {
	source, _ := datafile.Column(from) // RewriteAll has checked both
	target, _ := datafile.Column(to)
	out, _ = target.Convert(values, source.Type, func(_ int, rejected error) { err = retry.Permanent(rejected) })
	return out, err
}
