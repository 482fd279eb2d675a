package infer

import (
	"fmt"
	"hash/crc32"
	"slices"
	"strings"

	"seikan/engine/record"
)

// FlatColumn is a column or nested field in a table whose columns hold single values.
type FlatColumn struct {
	Path []string // from the top-level column to the field
	Name string   // in the table
}

// UsualName returns the name that the column has without a collision.
func (c FlatColumn) UsualName() string { return strings.Join(c.Path, "_") }

// uniqueName returns the name for a collision. Two underscores alone would give user.id the usual name of user._id. Tables
// may ignore case, so a checksum stands for it.
func (c FlatColumn) uniqueName() string {
	name := strings.Join(c.Path, "__dot__")
	if name == strings.ToLower(name) {
		return name
	}
	return fmt.Sprintf("%s__%08x", name, crc32.ChecksumIEEE([]byte(name)))
}

// nameCounts counts names, ignoring case.
type nameCounts map[string]int

func (n nameCounts) add(name string)    { n[strings.ToLower(name)]++ }
func (n nameCounts) of(name string) int { return n[strings.ToLower(name)] }

// Flatten returns a column for each single value of some columns. The names do not depend on the order: in a collision, the
// top-level field keeps its name, and the others get names that only their paths determine. A field whose table has such a name
// keeps it without a collision, too. A row stays whole if it is among the Existing columns of the target.
func Flatten(columns []record.Column, target Target) []FlatColumn {
	fields := make([]record.Field, len(columns))
	for i, c := range columns {
		fields[i] = record.Field{Name: c.Name, Type: c.Type}
	}
	stored := nameCounts{}
	for _, c := range target.Existing {
		stored.add(c.Name)
	}
	ofValues := usualNamesOf(leaves(nil, fields, func(FlatColumn) bool { return false }))
	flat := leaves(nil, fields, func(row FlatColumn) bool {
		return stored.of(row.UsualName()) > 0 && ofValues.of(row.UsualName()) == 0
	})
	for _, name := range target.Omitted {
		stored.add(name)
	}
	topLevel := nameCounts{}
	nested := false // without nested fields, the target decides whether case matters
	for _, c := range flat {
		if len(c.Path) == 1 {
			topLevel.add(c.Path[0])
		} else {
			nested = true
		}
	}
	all := usualNamesOf(flat)
	for i, c := range flat {
		rivals := all
		if len(c.Path) == 1 {
			rivals = topLevel
		}
		collides := (nested || target.IgnoresCase) && rivals.of(c.UsualName()) > 1
		flat[i].Name = c.UsualName()
		if collides || stored.of(c.uniqueName()) > 0 {
			flat[i].Name = c.uniqueName()
		}
	}
	return flat
}

// leaves returns the paths of the fields below a path that are no rows, or that stay whole.
func leaves(path []string, fields []record.Field, staysWhole func(row FlatColumn) bool) (out []FlatColumn) {
	for _, f := range fields {
		c := FlatColumn{Path: append(slices.Clip(path), f.Name)}
		if f.Type.Kind == record.Row && !staysWhole(c) {
			out = append(out, leaves(c.Path, f.Type.Fields, staysWhole)...)
		} else {
			out = append(out, c)
		}
	}
	return out
}

func usualNamesOf(columns []FlatColumn) nameCounts {
	names := nameCounts{}
	for _, c := range columns {
		names.add(c.UsualName())
	}
	return names
}

// flatNames returns the names of the values that become columns of a flat target.
func (t *Table) flatNames(target Target) map[*value]string {
	var columns []record.Column
	byName := map[string]*value{} // the index of the root does not know of dropped columns
	for _, m := range t.root.members {
		columns = append(columns, record.Column{Name: m.name, Type: m.shape()})
		byName[m.name] = m
	}
	names := map[*value]string{}
	for _, c := range Flatten(columns, target) {
		v := byName[c.Path[0]]
		for _, name := range c.Path[1:] {
			v = v.members[v.index[name]]
		}
		names[v] = c.Name
	}
	return names
}

// shape returns a type with the nested fields of a value, all of which are strings.
func (v *value) shape() record.Type {
	if !v.isRow() {
		return stringType
	}
	fields := make([]record.Field, len(v.members))
	for i, m := range v.members {
		fields[i] = record.Field{Name: m.name, Type: m.shape()}
	}
	return record.RowOf(fields...)
}
