package plan

import (
	"slices"

	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

// derivedKeys has, by vertex and table, the key of the rows that leave the vertex. It is kept beside the schemas,
// because those are stored in checkpoints and decide which writer gets a row.
type derivedKeys []map[string]plugin.Key

// deriveKeys follows the keys of a pipeline's source through its transforms.
func (b *builder) deriveKeys(p *Pipeline) (derivedKeys, error) {
	source, err := b.sourceKeys(p.Source)
	if err != nil {
		return nil, err
	}
	all := derivedKeys{source}
	for _, t := range p.Transforms {
		out := map[string]plugin.Key{}
		for _, table := range t.Tables {
			in := all.reaching(t.Inputs, table.Input.Table(), len(t.Tables) == 1)
			keys, err := b.keysAfter(t, table, in)
			if err != nil {
				return nil, err
			}
			for i, s := range table.Outputs {
				if earlier, merged := out[s.Table()]; merged {
					keys[i] = mergedKey(earlier, keys[i])
				}
				out[s.Table()] = keys[i]
			}
		}
		all = append(all, out)
	}
	return all, nil
}

// sourceKeys returns the key of each table of a source: its primary key, or else a unique key that is never null.
func (b *builder) sourceKeys(n *SourceNode) (map[string]plugin.Key, error) {
	changes := n.ChangeSource
	var incomplete map[string]plugin.OldRows
	hasOnlyIndex := func(t *record.Schema) bool { return t.PrimaryKey == nil && len(t.NotNullKeys()) > 0 }
	if changes != nil && slices.ContainsFunc(n.Tables, hasOnlyIndex) {
		var err error
		if incomplete, err = changes.OldRows(b.ctx); err != nil {
			return nil, err
		}
	}
	out := make(map[string]plugin.Key, len(n.Tables))
	for _, t := range n.Tables {
		var enforced []string
		if keyed := n.KeyedSource; keyed != nil {
			enforced = keyed.UniqueKey(t.Table())
		}
		indexes := t.NotNullKeys()
		if old, lacks := incomplete[t.Table()]; lacks { // a delete must have the key
			indexes = slices.DeleteFunc(indexes, func(key []string) bool { return !containsAll(old.Columns, key) })
		}
		key := plugin.Key{Origin: plugin.NamedKey}
		switch {
		case t.PrimaryKey != nil:
			key.Columns, key.Primary = t.PrimaryKey.Columns, true
		case len(indexes) > 0:
			key.Columns = indexes[0]
		case enforced != nil:
			key.Columns, key.Primary = enforced, true
		default:
			key.Origin = plugin.NoKey
		}
		if key.Columns != nil && (changes != nil || schemadiff.SameSet(key.Columns, enforced)) {
			key.Origin = plugin.DeclaredKey
		}
		out[t.Table()] = key
	}
	return out, nil
}

// reaching returns the key of a table of some vertices. With anyName, every table counts, because a plugin with one
// table takes any name.
func (d derivedKeys) reaching(vertices []int, table string, anyName bool) plugin.Key {
	var found []plugin.Key
	for _, v := range vertices {
		if key, ok := d[v][table]; ok && !anyName {
			found = append(found, key)
		}
		if anyName {
			for _, key := range d[v] {
				found = append(found, key)
			}
		}
	}
	if len(found) == 0 {
		return plugin.Key{}
	}
	key := found[0]
	for _, other := range found[1:] {
		key = mergedKey(key, other)
	}
	return key
}

// mergedKey returns the key of the rows of two tables together.
func mergedKey(a, b plugin.Key) plugin.Key {
	if a.Columns == nil || !slices.Equal(a.Columns, b.Columns) {
		return plugin.Key{Origin: plugin.MergedKey}
	}
	return plugin.Key{Columns: a.Columns, Origin: plugin.MergedKey, Primary: a.Primary && b.Primary}
}

// keysAfter returns the key of each table that a transform makes of one with the key in.
func (b *builder) keysAfter(node *TransformNode, table TransformTable, in plugin.Key) ([]plugin.Key, error) {
	if table.Options == nil || (in.Columns != nil && table.identifies(in.Columns)) {
		return []plugin.Key{in}, nil
	}
	keyed := table // what the transform returns if in is the primary key
	if in.Columns != nil && !slices.Equal(in.Columns, keyOf(table.Input)) {
		input := *table.Input
		input.PrimaryKey = &record.PrimaryKey{Columns: in.Columns}
		var err error
		if keyed, err = b.transformTable(node, &input, table.Options); err != nil {
			return nil, err
		}
	}
	keys := make([]plugin.Key, len(table.Outputs))
	for i, out := range table.Outputs {
		keys[i] = keyAfter(in, keyOf(keyed.Outputs[i]), table.copiesOf(in.Columns), out)
	}
	return keys, nil
}

// keyAfter returns the key of a transform's output, given that of its input. kept is what the transform leaves of that
// key, and copies are the output columns with its unchanged values. Either may be nil.
func keyAfter(in plugin.Key, kept, copies []string, out *record.Schema) plugin.Key {
	origin := max(in.Origin, plugin.ComputedKey)
	switch {
	case kept != nil && schemadiff.SameSet(kept, copies):
		return plugin.Key{Columns: kept, Origin: in.Origin, Primary: in.Primary}
	case kept != nil: // a computed column that keeps the name of a key column stays in the key
		return plugin.Key{Columns: kept, Origin: origin, Primary: in.Primary}
	case copies != nil:
		return plugin.Key{Columns: copies, Origin: in.Origin}
	}
	if indexes := out.NotNullKeys(); len(indexes) > 0 {
		return plugin.Key{Columns: indexes[0], Origin: origin}
	}
	return plugin.Key{}
}

// copiesOf returns the output columns that are copies of some input columns, or nil unless each has one. Of several
// copies, it prefers the one with the same name.
func (t TransformTable) copiesOf(columns []string) (names []string) {
	if t.copies == nil {
		return nil
	}
	out := t.Outputs[0]
	for _, name := range columns {
		from, at := t.Input.Index(name), out.Index(name)
		if at < 0 || t.copies[at] != from {
			at = slices.Index(t.copies, from)
		}
		if from < 0 || at < 0 {
			return nil
		}
		names = append(names, out.Columns[at].Name)
	}
	return names
}

// copiedColumns returns plugin.ColumnCopier.CopiedFrom of each column, or nil if the transform does not say, or may
// return a row more than once.
func copiedColumns(t plugin.ResolvedTransform) (copies []int) {
	copier := t.ColumnCopier
	if copier == nil || t.RowMultiplier != nil || len(t.Schemas()) != 1 {
		return nil
	}
	for column := range t.Transform.Schema().Columns {
		copies = append(copies, copier.CopiedFrom(column))
	}
	return copies
}

func containsAll(all, some []string) bool {
	return !slices.ContainsFunc(some, func(name string) bool { return !slices.Contains(all, name) })
}
