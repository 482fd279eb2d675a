package datavalidator

import (
	"fmt"
	"iter"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/jobfile/option"
	"seikan/engine/record"
	"seikan/engine/record/javacompat/regex"
	"seikan/engine/record/limit"
	"seikan/engine/transform/column"
)

// rule is a rule for the values of a column.
type rule struct {
	column string
	field  int
	text   string // what a value must be, or the message from the job file
	check  limit.Check
	nulls  bool // whether a null breaks it
}

// message says what is wrong with a value that breaks the rule.
func (r *rule) message() *advice.Message {
	return advice.New("column %q: %s", advice.Column(r.column), advice.Plain(r.text))
}

// broken returns the rows that break the rule.
func (r *rule) broken(b *record.Batch) iter.Seq[int] {
	return func(yield func(int) bool) {
		if b.Data == nil {
			return
		}
		col := b.Data.Column(r.field)
		for row := r.check(col, 0, col.Len()); row >= 0; row = r.check(col, row+1, col.Len()) {
			if (r.nulls || limit.Valid(col, row)) && !yield(row) {
				return
			}
		}
	}
}

// parseField returns the rules of an entry of field_rules.
func parseField(input *record.Schema, f *option.Values, messages bool) ([]rule, error) {
	i, err := column.Find(input, f, "field_name", f.String("field_name"))
	if err != nil {
		return nil, err
	}
	all := f.Objects("rules")
	if f.Given("rule_type") {
		all = append([]*option.Values{f}, all...)
	}
	if len(all) == 0 {
		return nil, f.Problem("rules", "at least one rule", "column %q has no rule", input.Columns[i].Name)
	}
	var out []rule
	for _, v := range all {
		r := rule{column: input.Columns[i].Name, field: i}
		if err := r.parse(v, input.Columns[i].Type); err != nil {
			return nil, err
		}
		if !messages {
			v.Ignore("custom_message", wayKey+" = "+skip+" drops rows without a message")
		} else if v.Given("custom_message") {
			r.text = v.String("custom_message")
		}
		out = append(out, r)
	}
	return out, nil
}

func (r *rule) parse(v *option.Values, t record.Type) error {
	switch v.String("rule_type") {
	case notNull:
		r.text = "must not be null"
		r.check = limit.Null
		r.nulls = true
		return nil
	case inRange:
		return r.parseRange(v, t)
	case length:
		return r.parseLength(v, t)
	case pattern:
		var flags regex.Flags
		if !v.Bool("case_sensitive") {
			flags = regex.CaseInsensitive
		}
		re, err := regex.Full(v.String("pattern"), flags)
		if err != nil {
			return v.Problem("pattern", "a Java regular expression", "%v", err)
		}
		r.text = "must match " + v.String("pattern")
		r.check = texts(t, func(s string) bool {
			ok, err := re.Match(s)
			return ok && err == nil
		})
		return nil
	}
	if !strings.EqualFold(v.String("function_name"), email) {
		return v.Problem("function_name", email, "there is no function %q; Java classes cannot be called, but REGEX or the filter of a Script transform may do the same", v.String("function_name"))
	}
	r.text = "must be an email address"
	r.check = texts(t, address.MatchString)
	return nil
}

func (r *rule) parseRange(v *option.Values, t record.Type) error {
	var checks []limit.Check
	var says []string
	for _, b := range []struct {
		key, inclusive, least, beyond string
		upper                         bool
	}{{"min_value", "min_inclusive", "at least", "greater than", false}, {"max_value", "max_inclusive", "at most", "less than", true}} {
		if !v.Given(b.key) {
			continue
		}
		bound := limit.Bound{Text: v.String(b.key), Upper: b.upper, Open: !v.Bool(b.inclusive)}
		check, err := limit.Of(t, bound)
		if err != nil {
			return v.Problem(b.key, "column "+r.column+" is "+t.String(), "%v", err)
		}
		checks = append(checks, check)
		if bound.Open {
			b.least = b.beyond
		}
		says = append(says, b.least+" "+bound.Text)
	}
	if len(checks) == 0 {
		return v.Problem("min_value", "min_value, max_value or both", "RANGE has no limits")
	}
	r.text = "must be " + strings.Join(says, " and ")
	r.check = first(checks)
	return nil
}

// first returns a check for the first row that breaks one of several rules.
func first(checks []limit.Check) limit.Check {
	return func(col arrow.Array, from, to int) int {
		found := -1
		for _, check := range checks {
			if row := check(col, from, to); row >= 0 {
				found, to = row, row
			}
		}
		return found
	}
}

func (r *rule) parseLength(v *option.Values, t record.Type) error {
	unit := "characters"
	switch t.Kind {
	case record.String:
	case record.Array, record.Map, record.FloatVector:
		unit = "elements"
	case record.Bytes:
		unit = "bytes"
	default:
		return v.Problem("rule_type", "a column with strings or arrays", "column %q of type %s has no length", r.column, t)
	}
	var says []string
	bounds := map[string]int{}
	for _, b := range []struct{ key, word string }{{"min_length", "at least"}, {"max_length", "at most"}, {"exact_length", "exactly"}} {
		if v.Given(b.key) {
			bounds[b.key] = int(v.Int(b.key))
			says = append(says, fmt.Sprintf("%s %d", b.word, v.Int(b.key)))
		}
	}
	if len(bounds) == 0 {
		return v.Problem("min_length", "min_length, max_length or exact_length", "LENGTH has no limits")
	}
	least, hasLeast := bounds["min_length"]
	most, hasMost := bounds["max_length"]
	exact, hasExact := bounds["exact_length"]
	of := limit.Length(t)
	r.text = "must have " + strings.Join(says, " and ") + " " + unit
	r.check = each(func(col arrow.Array, row int) bool {
		n := of(col, row)
		return (!hasLeast || n >= least) && (!hasMost || n <= most) && (!hasExact || n == exact)
	})
	return nil
}

// texts returns a check for the text of each value.
func texts(t record.Type, valid func(string) bool) limit.Check {
	text := column.Text(t)
	return each(func(col arrow.Array, row int) bool { return valid(text(col, row)) })
}

// each returns a check that looks at one value after another. Nulls are valid.
func each(valid func(col arrow.Array, row int) bool) limit.Check {
	return func(col arrow.Array, from, to int) int {
		for row := from; row < to; row++ {
			if limit.Valid(col, row) && !valid(col, row) {
				return row
			}
		}
		return -1
	}
}

// address is what HTML forms accept as an email address, with a dot in the domain.
var address = lazyregexp.New("^[a-zA-Z0-9.!#$%&'*+/=?^_`{|}~-]+@[a-zA-Z0-9](?:[a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?(?:\\.[a-zA-Z0-9](?:[a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?)+$")
