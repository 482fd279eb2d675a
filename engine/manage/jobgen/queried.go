package jobgen

import (
	"slices"
	"strings"

	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/transform/expr/syntax"
)

// queryComputes implements infer.Target.Queried. A column that the query only passes on may keep its spelling.
func (c Copy) queryComputes(column string) bool {
	query, err := syntax.ParseSelect(c.Query)
	if err != nil { // there is none, or the job reports it
		return false
	}
	reads := slices.Clone(query.FilterReads)
	for _, item := range query.Items {
		if _, isPassedOn := item.Expr.(*syntax.Column); !isPassedOn {
			reads = append(reads, item.Reads...)
		}
	}
	isColumn := func(name syntax.Name) bool { return strings.EqualFold(name.Text, column) }
	return slices.ContainsFunc(reads, func(r syntax.Reference) bool { return slices.ContainsFunc(r.Parts, isColumn) })
}

// datedByQuery returns infer.Target.Dated for the columns that the query only passes on. Expressions keep the types for which they
// were written, and a column that the target has as text keeps its spelling.
func (c Copy) datedByQuery(stored, described plugin.TargetInfo) func(column string) bool {
	query, err := syntax.ParseSelect(c.Query)
	if err != nil || len(query.Views) > 0 || c.selectsColumns() || !c.storesTypes(stored) {
		return nil
	}
	takesDates := func(name string) bool {
		return described.New || slices.ContainsFunc(described.Columns, func(old record.Column) bool {
			return strings.EqualFold(old.Name, name) && old.Type.Kind.Temporal()
		})
	}
	return func(column string) bool {
		var names []string
		for _, item := range query.Items {
			if item.Star {
				names = append(names, column)
			} else if passed, is := item.Expr.(*syntax.Column); is && passed.Parts[len(passed.Parts)-1].Text == column {
				names = append(names, item.Name())
			}
		}
		return len(names) == 1 && takesDates(names[0]) && !c.queryComputes(column)
	}
}

// queriedNames returns the names in the result of the query for some columns, or nil if the query is invalid.
func (c Copy) queriedNames(columns []record.Column) (names []string) {
	query, err := syntax.ParseSelect(c.Query)
	if err != nil { // the job reports it
		return nil
	}
	for _, item := range query.Items {
		switch {
		case !item.Star:
			names = append(names, item.Name())
		case item.Table == "" || item.Table == query.From:
			names = append(names, (&record.Schema{Columns: columns}).Names()...)
		}
	}
	return names
}
