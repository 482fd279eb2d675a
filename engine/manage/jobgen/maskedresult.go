package jobgen

import (
	"cmp"
	"slices"
	"strings"

	"seikan/engine/record"
	"seikan/engine/record/infer"
	"seikan/engine/transform/convert"
	"seikan/engine/transform/expr/syntax"
)

// This file applies --mask to what is no column of the source: the aliases of a query, and nested fields.

// namesColumnOf reports whether the mask is for a top-level column of a table.
func (m ColumnMask) namesColumnOf(table *record.Schema) bool {
	matches := convert.Matcher(m.Name)
	return slices.ContainsFunc(table.Columns, func(c record.Column) bool { return matches(table.Path, c.Name) })
}

// maskedFields returns infer.Target.Masked for a source without a table's name.
func (c Copy) maskedFields() func(path, flat string) bool {
	table := record.TablePath{Table: c.From.Name()}
	isNamed := func(name string) bool {
		return slices.ContainsFunc(c.Choices.Masks, func(m ColumnMask) bool { return convert.Matches(m.Name, table, name) })
	}
	selected := map[string]bool{} // by path, whether the query reads the field only to copy it into masked columns
	if query, err := syntax.ParseSelect(c.Query); err == nil {
		for _, item := range query.Items {
			_, copies := item.Expr.(*syntax.Column)
			for _, r := range item.Reads {
				masked, seen := selected[r.Path()]
				selected[r.Path()] = (masked || !seen) && copies && (isNamed(item.Name()) || isNamed(r.Path()))
			}
		}
	}
	flattens := c.Query == "" && c.flat()
	return func(path, flat string) bool {
		_, chosen := c.onlyChoice().Masks[path]
		becomesColumn := path == flat || flattens
		return chosen || selected[path] || (becomesColumn && (isNamed(path) || isNamed(flat)))
	}
}

// resultColumn is a column that a query makes.
type resultColumn struct {
	name      string
	from      []string // the names, with dots, of the columns and fields that it reads without a mask
	computed  bool
	readsMask bool // it reads a masked column, too
}

// maskResult sets t.result. It fails if a mask names nothing, or a field that would arrive inside its parent.
func (c Copy) maskResult(t *table) (err error) {
	if len(c.Choices.Masks) == 0 {
		return nil
	}
	text := c.Query
	if text == "" && c.flat() {
		if text, _, err = t.flatten(); err != nil {
			return err
		}
	}
	query, err := syntax.ParseSelect(cmp.Or(text, "select * from dual"))
	if err != nil {
		return nil // the plan reports the error, so no row is written
	}
	columns := t.resultColumns(query)
	t.result.Masks = map[string]string{}
	for _, m := range c.Choices.Masks {
		if err := t.addResultMask(m, columns); err != nil {
			return err
		}
	}
	return nil
}

// resultColumns returns the columns of a query's result.
func (t table) resultColumns(query *syntax.Select) (columns []resultColumn) {
	elements := map[string][]string{} // resultColumn.from of each view
	clearOf := func(field ...string) []string {
		if from, isElement := elements[field[0]]; isElement {
			return from
		}
		if _, masked := t.chosen.Masks[field[0]]; masked {
			return nil
		}
		return []string{strings.Join(field, ".")}
	}
	clearOfAll := func(names []syntax.Reference) (from []string) {
		for _, r := range names {
			from = append(from, clearOf(t.fieldOf(query, r)...)...)
		}
		return from
	}
	all := t.chosen.Names()
	for _, view := range query.Views {
		elements[view.Name] = clearOfAll(view.Reads)
		all = append(all, view.Name)
	}
	for _, item := range query.Items {
		if item.Star {
			for _, name := range all {
				columns = append(columns, resultColumn{name: name, from: clearOf(name), computed: isView(query, name)})
			}
			continue
		}
		name, copies := item.Expr.(*syntax.Column)
		computed := !copies || isView(query, name.Parts[len(name.Parts)-1].Text)
		readsMask := len(t.rulesOf(query, item.Reads, t.chosen.Masks)) > 0
		columns = append(columns, resultColumn{name: item.Name(), from: clearOfAll(item.Reads), computed: computed, readsMask: readsMask})
	}
	return columns
}

// addResultMask masks the columns that have the name of a mask, or read a field with that name.
func (t *table) addResultMask(m ColumnMask, columns []resultColumn) error {
	matcher := convert.Matcher(m.Name)
	matches := func(name string) bool { return matcher(t.chosen.Path, name) }
	inSource := m.namesColumnOf(t.chosen.Schema)
	var fields []string
	for _, field := range infer.Flatten(t.chosen.Columns, infer.Target{}) {
		for depth := 2; depth <= len(field.Path) && !inSource; depth++ {
			if path := strings.Join(field.Path[:depth], "."); matches(path) {
				fields = append(fields, path)
			}
		}
	}
	isMaskedField := func(name string) bool {
		return matches(name) || slices.ContainsFunc(fields, func(field string) bool { return strings.HasPrefix(name, field+".") })
	}
	found := inSource || len(fields) > 0
	known := *t.chosen.Schema
	known.Columns = slices.Clone(known.Columns)
	for _, column := range columns {
		known.Columns = append(known.Columns, record.Column{Name: column.name})
		readsField := !inSource && slices.ContainsFunc(column.from, isMaskedField)
		switch enclosed := column.encloses(fields); {
		case inSource && (len(column.from) == 0 || column.readsMask): // a second mask would change the hashes
			continue
		case matches(column.name), readsField && !column.computed:
			t.result.Masks[column.name] = m.Rule
		case readsField:
			t.result.Masks[column.name] = derivedRule(m.Rule)
		case enclosed != "":
			return usage("--mask %s: field %s would stay inside column %s, where it cannot be masked; "+
				"select the fields of that column one by one with --query", m.Name, enclosed, column.name)
		default:
			continue
		}
		found = true
		for _, name := range column.from {
			t.dropNotesOn(name)
		}
	}
	if found {
		return nil
	}
	return eachMatch([]chosenTable{{Schema: &known}}, "--mask", m.Name, func(*chosenTable, string) {})
}

// encloses returns one of some fields whose parent the column reads, or "".
func (c resultColumn) encloses(fields []string) string {
	for _, field := range fields {
		if slices.ContainsFunc(c.from, func(name string) bool { return strings.HasPrefix(field, name+".") }) {
			return field
		}
	}
	return ""
}
