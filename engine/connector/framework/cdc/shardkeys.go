package cdc

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
	"seikan/engine/record/textvalue"
)

// shardGroup has the tables of one target.
type shardGroup struct {
	keys     map[string][]string // see plugin.Targets.Merged
	searched []int               // the tables of the section that have an index for that key
}

// removal is a key that a window removes from the target.
type removal struct {
	key    []any
	tables []string // that no longer have it
	undone bool     // a later change writes a whole row with it
}

// keyChange is a row of a shard.
type keyChange struct {
	table   string
	key     []any
	kind    record.RowKind
	ordinal int64
}

// removals returns those of some batches that are not undone, in the order of the log.
func (g shardGroup) removals(events []record.Event) []*removal {
	if !slices.ContainsFunc(events, func(e record.Event) bool { return g.removes(e.Batch) }) {
		return nil
	}
	var changes []keyChange
	for _, e := range events {
		changes = g.appendChanges(changes, e.Batch)
	}
	slices.SortStableFunc(changes, func(a, b keyChange) int { return cmp.Compare(a.ordinal, b.ordinal) })
	var all []*removal
	byKey := map[string]*removal{}
	for _, c := range changes {
		text := fmt.Sprintf("%#v", c.key)
		r := byKey[text]
		removes := c.kind.Alone() == record.Delete
		if r == nil && removes {
			r = &removal{key: c.key}
			byKey[text] = r
			all = append(all, r)
		}
		if r == nil {
			continue
		}
		r.undone = !removes
		r.tables = slices.DeleteFunc(r.tables, func(table string) bool { return table == c.table })
		if removes {
			r.tables = append(r.tables, c.table)
		}
	}
	return slices.DeleteFunc(all, func(r *removal) bool { return r.undone })
}

// removes reports whether a batch may remove a key.
func (g shardGroup) removes(b *record.Batch) bool {
	if g.keys[b.Schema.Table()] == nil {
		return false
	}
	return slices.Contains(b.Kinds, record.Delete) || (g.updatesKeys(b.Schema) && slices.Contains(b.Kinds, record.UpdateBefore))
}

// updatesKeys reports whether the updates of a table may change a key. One that changes the primary key arrives as a delete.
func (g shardGroup) updatesKeys(t *record.Schema) bool {
	mayChange := func(column string) bool { return !slices.Contains(schemadiff.Key(t), column) }
	return slices.ContainsFunc(g.keys[t.Table()], mayChange)
}

// appendChanges appends the rows that may add or remove a key for which the shards can be searched.
func (g shardGroup) appendChanges(changes []keyChange, b *record.Batch) []keyChange {
	table := b.Schema.Table()
	var columns []func(row int) any
	for _, name := range g.keys[table] {
		columns = append(columns, keyValues(b, b.Schema.Index(name)))
	}
	updatesKeys := g.updatesKeys(b.Schema)
	for row := 0; row < b.Rows() && columns != nil; row++ {
		kind := b.Kind(row)
		if isUpdate := kind != kind.Alone(); isUpdate && !updatesKeys {
			continue
		}
		key := make([]any, len(columns))
		for i, valueAt := range columns {
			key[i] = valueAt(row)
		}
		if !slices.Contains(key, nil) {
			changes = append(changes, keyChange{table, key, kind, b.Ordinal(row)})
		}
	}
	return changes
}

// keyValues returns the values of a column for Search.Keys. They are nil if they are null, if the column is missing, or if the
// database might not take them for the stored ones, as with times.
func keyValues(b *record.Batch, column int) func(row int) any {
	none := func(int) any { return nil }
	if column < 0 {
		return none
	}
	t, values := b.Schema.Columns[column].Type, b.Data.Column(column)
	if !t.Kind.Integer() && !slices.Contains([]record.Kind{record.String, record.Bytes, record.Decimal, record.Date}, t.Kind) {
		return none
	}
	appendText := textvalue.Bind(t, textvalue.Options{}, values)
	return func(row int) any {
		if values.IsNull(row) {
			return nil
		}
		if binary, isBinary := values.(*array.Binary); isBinary {
			return bytes.Clone(binary.Value(row))
		}
		text := string(appendText(nil, row))
		if n, err := strconv.ParseInt(text, 10, 64); err == nil && t.Kind.Integer() {
			return n
		}
		return text
	}
}
