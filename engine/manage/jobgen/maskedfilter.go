package jobgen

import (
	"maps"
	"slices"
	"strings"

	"seikan/engine/jobfile/conf"
	"seikan/engine/record"
	"seikan/engine/transform/expr"
	"seikan/engine/transform/expr/syntax"
)

// querySteps returns the transforms for the choices of a table and a query, which may be "". A filter on masked columns comes before
// the masks. The select list comes after them, so that it cannot compute anything from a clear value.
func (t table) querySteps(text string) []*conf.Node {
	query, err := syntax.ParseSelect(text)
	if err != nil || t.chosen.Schema == nil { // the plan reports the error
		return slices.Concat(t.chosen.steps(), transforms(text, nil))
	}
	filter := t.typedFilter(query)
	masks := t.masksAfterViews(query)
	if len(t.rulesOf(query, query.FilterReads, masks)) == 0 {
		return slices.Concat(t.chosen.steps(), transforms(text[:query.FilterAt]+filter, nil))
	}
	selection := text[:query.FilterAt]
	readsView := func(r syntax.Reference) bool { return isView(query, t.fieldOf(query, r)[0]) }
	if slices.ContainsFunc(query.FilterReads, readsView) {
		selection = text[:query.ViewsAt]
		filter = text[query.ViewsAt:query.FilterAt] + filter
		t.chosen.Masks = masks
	}
	filter = "select * from " + quoted(query.From) + " " + filter
	return slices.Concat(transforms(filter, nil), t.chosen.steps(), transforms(strings.TrimSpace(selection), nil))
}

func isView(query *syntax.Select, name string) bool {
	return slices.ContainsFunc(query.Views, func(v syntax.View) bool { return v.Name == name })
}

// fieldOf returns the column and the fields that a name in a query stands for, without the table that may precede them.
func (t table) fieldOf(query *syntax.Select, r syntax.Reference) (path []string) {
	for _, part := range r.Parts {
		path = append(path, part.Text)
	}
	for len(path) > 1 && !isView(query, path[0]) {
		if i := t.chosen.Index(path[0]); i >= 0 && hasFields(t.chosen.Columns[i].Type) {
			break
		}
		path = path[1:]
	}
	return path
}

func hasFields(t record.Type) bool { return t.Kind == record.Row || t.Kind == record.Map }

// rulesOf returns the masks of the columns that some names of a query read.
func (t table) rulesOf(query *syntax.Select, names []syntax.Reference, masks map[string]string) (rules []string) {
	for _, r := range names {
		if rule, masked := masks[t.fieldOf(query, r)[0]]; masked {
			rules = append(rules, rule)
		}
	}
	return rules
}

// masksAfterViews returns the masks of the source's columns, and those of the elements that LATERAL VIEW makes of them.
func (t table) masksAfterViews(query *syntax.Select) map[string]string {
	masks := maps.Clone(t.chosen.Masks)
	for _, view := range query.Views {
		if rules := t.rulesOf(query, view.Reads, masks); len(rules) > 0 {
			masks[view.Name] = derivedRule(rules...)
		}
	}
	return masks
}

// derivedRule returns the mask of a value that is computed from clear values with some masks. The last characters of the result
// could be any characters of those values.
func derivedRule(rules ...string) string {
	if slices.ContainsFunc(rules, func(rule string) bool { return !strings.EqualFold(rule, hashRule) }) {
		return "null"
	}
	return hashRule
}

// typedFilter returns the WHERE and HAVING clauses of a query. A column that is a string only for its mask is cast to the type of
// its values, wherever the condition is valid with that type.
func (t table) typedFilter(query *syntax.Select) string {
	casts := map[int]string{}
	for i, r := range query.FilterReads {
		field := t.fieldOf(query, r)
		if name := castName(t.declared.MaskedTypes[strings.Join(field, ".")]); name != "" && !isView(query, field[0]) {
			casts[i] = name
		}
	}
	for _, i := range slices.Sorted(maps.Keys(casts)) {
		without := maps.Clone(casts)
		delete(without, i)
		if t.validConditions(query, without) > t.validConditions(query, casts) {
			casts = without
		}
	}
	return withCasts(query, casts)[query.FilterAt:]
}

// castName returns the widest type of CAST for a type that was inferred from a sample, or "" for text.
func castName(t record.Type) string {
	switch {
	case t.Kind == record.Decimal:
		const digits, usualScale = 38, 18
		return numberType(record.DecimalOf(digits, max(t.Scale, min(usualScale, digits-t.Precision+t.Scale))))
	case t.Kind == record.Float || t.Kind == record.Double:
		return "DOUBLE"
	case t.Kind.Numeric():
		return "BIGINT"
	case t.Kind == record.Boolean || t.Kind == record.Date || t.Kind == record.Time || t.Kind == record.Timestamp:
		return record.Of(t.Kind).String()
	}
	return ""
}

// withCasts returns the text of a query with casts, which are given by their positions in FilterReads.
func withCasts(query *syntax.Select, casts map[int]string) string {
	text := query.Text
	for i, r := range slices.Backward(query.FilterReads) {
		if name, cast := casts[i]; cast {
			text = text[:r.At()] + "CAST(NULLIF(" + text[r.At():r.End] + ", '') AS " + name + ")" + text[r.End:]
		}
	}
	return text
}

// validConditions returns how many of the conditions that AND and OR join in the filter of a query are valid with some casts.
func (t table) validConditions(query *syntax.Select, casts map[int]string) int {
	typed, err := syntax.ParseSelect(withCasts(query, casts))
	if err != nil {
		return 0
	}
	return countValid(typed.Where, t.chosen.Schema) + countValid(typed.Having, t.chosen.Schema)
}

func countValid(condition syntax.Expr, input *record.Schema) int {
	switch x := condition.(type) {
	case nil:
		return 0
	case *syntax.Paren:
		return countValid(x.X, input)
	case *syntax.Unary:
		return countValid(x.X, input)
	case *syntax.Binary:
		if x.Op == "AND" || x.Op == "OR" {
			return countValid(x.L, input) + countValid(x.R, input)
		}
	}
	if _, err := expr.CompileCondition(condition, input, expr.ZETA); err != nil {
		return 0
	}
	return 1
}
