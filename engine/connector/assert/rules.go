package assert

import (
	"fmt"

	"seikan/engine/jobfile/option"
	"seikan/engine/record"
)

// rules are the rules for one table.
type rules struct {
	rows   []rowRule
	fields []fieldRule
	exact  *expected // nil: any rows may arrive
}

// rowRule limits the number of rows.
type rowRule struct {
	kind  string
	bound int64
}

func (r rowRule) Error() string { return fmt.Sprintf("%s = %d", r.kind, r.bound) }

// exceeded returns the MAX_ROW rule that n rows exceed, or nil.
func (r rules) exceeded(n int64) error {
	for _, rule := range r.rows {
		if rule.kind == maxRow && n > rule.bound {
			return rule
		}
	}
	return nil
}

// count returns the rule that a table with n rows breaks, or nil.
func (r rules) count(n int64) error {
	for _, rule := range r.rows {
		if rule.kind == minRow && n < rule.bound {
			return rule
		}
	}
	return r.exceeded(n)
}

func parseRules(opts *option.Values, table *record.Schema) (rules, error) {
	var out rules
	for _, r := range opts.Objects("row_rules") {
		out.rows = append(out.rows, rowRule{r.String("rule_type"), r.Int("rule_value")})
	}
	for _, f := range opts.Objects("field_rules") {
		name := f.String("field_name")
		i := table.Index(name)
		if i < 0 {
			return out, f.Problem("field_name", "a column of the table", "table %s has no column %q%s", table.Table(), name, meant(name, table))
		}
		column := table.Columns[i].Type
		if f.Given("field_type") {
			rule, err := parseFieldType(f, name, column)
			if err != nil {
				return out, err
			}
			out.fields = append(out.fields, rule)
		}
		for _, v := range f.Objects("field_value") {
			found, err := parseValue(v, name, column)
			if err != nil {
				return out, err
			}
			out.fields = append(out.fields, found...)
		}
	}
	var err error
	out.exact, err = parseExpected(opts, table)
	return out, err
}

func meant(name string, table *record.Schema) string {
	if near := option.Nearest(name, table.Names()); near != "" {
		return fmt.Sprintf("; did you mean %q?", near)
	}
	return ""
}
