package jobgen

import (
	"slices"
	"strings"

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
