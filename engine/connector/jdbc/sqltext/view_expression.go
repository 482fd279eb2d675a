package sqltext

import (
	"slices"
	"strings"
	"time"

	"seikan/engine/foundation/lazyregexp"
)

// expression is a translated expression. It consists of columns, literals, comparisons, AND, OR, NOT, IS NULL, IN, BETWEEN,
// addition, subtraction, multiplication, concatenation, CASE, IF, COALESCE, COUNT, SUM, MIN and MAX, each for the classes of
// values with which it means the same in all flavors.
type expression struct {
	sql     string
	class   Class
	literal string // the value, if it is a string literal
	column  bool
	name    string // of a column
	notNull bool   // it is known for columns only
}

func (c Class) numeric() bool   { return c == Integer || c == Decimal }
func (c Class) text() bool      { return c == ExactText || c == LooseText }
func (c Class) ordered() bool   { return c.numeric() || c == Date || c == LocalTime || c == Instant }
func (c Class) equatable() bool { return c.ordered() || c == Boolean || c == ExactText }

// reader translates tokens from left to right.
type reader struct {
	*query
	ts Tokens
	at int
}

func (r *reader) done() bool  { return r.at >= len(r.ts) }
func (r *reader) peek() Token { return r.ts.At(r.at) }

func (r *reader) next() Token {
	r.require(!r.done())
	r.at++
	return r.ts.At(r.at - 1)
}

// take skips the next token if it is one of some words.
func (r *reader) take(words ...string) bool {
	found := !r.failed && r.peek().Is(words...)
	if found {
		r.at++
	}
	return found
}

func (r *reader) expect(word string) bool {
	r.require(r.take(word))
	return true
}

// group returns the tokens in the parentheses that come next.
func (r *reader) group() Tokens {
	end := r.ts.Next(r.at)
	if r.require(r.peek().Is("(") && end > r.at+1 && r.ts[end-1].Is(")")); r.failed {
		return nil
	}
	inside := r.ts[r.at+1 : end-1]
	r.at = end
	return inside
}

var (
	word           = lazyregexp.New(`^[\pL_][\pL\pN_$]*$`)
	integerLiteral = lazyregexp.New(`^-?\d{1,18}$`)
	decimalLiteral = lazyregexp.New(`^-?\d{1,18}\.\d{1,18}$`)
)

// isName reports whether a token is a word or a quoted name.
func (q *query) isName(t Token) bool {
	quotes := [...]string{PostgreSQL: `"`, MySQL: "`", SQLite: "\"`["}[q.From]
	return word.MatchString(t.Text) || (len(t.Text) > 1 && strings.Contains(quotes, t.Text[:1]))
}

func (r *reader) name() string {
	t := r.next()
	r.require(r.isName(t))
	return t.Name()
}

func (r *reader) qualifiedName() []string {
	parts := []string{r.name()}
	for r.take(".") {
		parts = append(parts, r.name())
	}
	return parts
}

// whole translates tokens that are one expression.
func (q *query) whole(ts Tokens) expression {
	if q.failed {
		return expression{}
	}
	r := &reader{query: q, ts: ts}
	e := r.or()
	q.require(r.done())
	return e
}

func (q *query) list(ts Tokens) (out []expression) {
	for _, entry := range ts.Split() {
		out = append(out, q.whole(entry))
	}
	return out
}

// condition returns an expression as a truth value. MySQL and SQLite take a number for one.
func (q *query) condition(e expression) string {
	if e.class == Integer {
		return "(" + e.sql + " <> 0)"
	}
	q.require(e.class == Boolean)
	return e.sql
}

func truth(text string) expression { return expression{sql: "(" + text + ")", class: Boolean} }

func (r *reader) or() expression {
	e := r.and()
	for r.take("OR") {
		e = truth(r.condition(e) + " OR " + r.condition(r.and()))
	}
	return e
}

func (r *reader) and() expression {
	e := r.not()
	for r.take("AND") {
		e = truth(r.condition(e) + " AND " + r.condition(r.not()))
	}
	return e
}

func (r *reader) not() expression {
	if r.take("NOT") {
		return truth("NOT " + r.condition(r.not()))
	}
	return r.comparison()
}

func (r *reader) comparison() expression {
	left := r.sum()
	if r.take("IS") {
		test := " IS NULL"
		if r.take("NOT") {
			test = " IS NOT NULL"
		}
		r.expect("NULL")
		return truth(left.sql + test)
	}
	negated := r.take("NOT")
	switch operator := r.peek(); {
	case r.take("IN"):
		return r.in(left, r.group(), negated)
	case r.take("BETWEEN"):
		low := r.compare(left, ">=", r.sum())
		r.expect("AND")
		return negate(truth(low.sql+" AND "+r.compare(left, "<=", r.sum()).sql), negated)
	case negated:
		r.require(false)
	case r.take("=", "<>", "!=", "<", "<=", ">", ">="):
		takesQuantifier := func() bool { return (operator.Is("=") && r.take("ANY")) || (operator.Is("<>") && r.take("ALL")) }
		if r.From == PostgreSQL && takesQuantifier() {
			return r.in(left, r.arrayElements(r.group()), operator.Is("<>"))
		}
		return r.compare(left, operator.Text, r.sum())
	}
	return left
}

func negate(e expression, negated bool) expression {
	if negated {
		return truth("NOT " + e.sql)
	}
	return e
}

// arrayElements returns the list of PostgreSQL's form of IN.
func (q *query) arrayElements(ts Tokens) Tokens {
	if n := len(ts); n > 4 && ts[n-4:].folded() == "::text[]" {
		ts = ts[:n-4]
	}
	ts = unwrapped(ts)
	if q.require(len(ts) > 3 && ts[0].Is("ARRAY") && ts.Next(1) == len(ts)); q.failed {
		return nil
	}
	return ts[2 : len(ts)-1]
}

func (q *query) in(left expression, list Tokens, negated bool) expression {
	var terms []string
	for _, e := range q.list(list) {
		terms = append(terms, q.compare(left, "=", e).sql)
	}
	q.require(terms != nil)
	return negate(truth(strings.Join(terms, " OR ")), negated)
}

func (q *query) compare(a expression, operator string, b expression) expression {
	a, b = coerce(a, b.class), coerce(b, a.class)
	alike := a.class == b.class || (a.class.numeric() && b.class.numeric())
	equality := operator == "=" || operator == "<>" || operator == "!="
	q.require(alike && (a.class.ordered() || (equality && a.class.equatable())))
	// Without a column, MySQL compares by the session's collation.
	withoutMySQL := q.From != MySQL && q.To != MySQL
	q.require(a.class != ExactText || withoutMySQL || a.column || b.column)
	return truth(a.sql + " " + operator + " " + b.sql)
}

// coerce returns a literal as a value of the class with which it is compared, if it is one.
func coerce(e expression, to Class) expression {
	parses := func(layout string) bool {
		t, err := time.Parse(layout, e.literal)
		return err == nil && t.Format(layout) == e.literal
	}
	switch {
	case to == Boolean && e.class == Integer && (e.sql == "0" || e.sql == "1"):
		return expression{sql: truths[e.sql], class: Boolean}
	case (to == Date || to == LocalTime) && parses(time.DateOnly), to == LocalTime && parses(time.DateTime):
		e.class = to
	}
	return e
}

func (r *reader) sum() expression {
	e := r.product()
	for operator := r.peek(); ; operator = r.peek() {
		switch {
		case r.take("+", "-"):
			e = r.calculate(e, operator.Text, r.product())
		case r.From != MySQL && r.take("||"):
			e = r.concatenate([]expression{e, r.product()})
		default:
			return e
		}
	}
}

func (r *reader) product() expression {
	e := r.cast()
	for r.take("*") {
		e = r.calculate(e, "*", r.cast())
	}
	return e
}

func (q *query) calculate(a expression, operator string, b expression) expression {
	q.require(a.class.numeric() && b.class.numeric())
	class := max(a.class, b.class)
	if class == Integer && q.To == PostgreSQL { // which would keep the width of the operands
		a.sql = "CAST(" + a.sql + " AS bigint)"
	}
	return expression{sql: "(" + a.sql + " " + operator + " " + b.sql + ")", class: class}
}

// concatenate returns null if a part is null.
func (q *query) concatenate(parts []expression) expression {
	texts := make([]string, len(parts))
	for i, e := range parts {
		q.require(e.class.text())
		texts[i] = e.sql
	}
	if q.To == MySQL {
		return expression{sql: "CONCAT(" + strings.Join(texts, ", ") + ")", class: LooseText}
	}
	return expression{sql: "(" + strings.Join(texts, " || ") + ")", class: LooseText}
}

// cast takes the casts of PostgreSQL that change no value.
func (r *reader) cast() expression {
	e := r.primary()
	for r.From == PostgreSQL && r.take("::") {
		var typ string
		typ, r.at = typeName(r.ts, r.at)
		switch typ {
		case "text", "character varying":
			r.require(e.class.text() || e.class == null)
		case "integer", "bigint", "numeric":
			if e.literal != "" {
				e = r.number(e.literal)
			}
			r.require(e.class == Integer || e.class == null || (e.class == Decimal && typ == "numeric"))
		case "date", "timestamp without time zone":
			class := map[bool]Class{true: Date, false: LocalTime}[typ == "date"]
			r.require(e.literal != "" && coerce(e, class).class == class)
			e.class = Opaque // until it is compared
		default:
			r.require(false)
		}
	}
	return e
}

func (q *query) number(text string) expression {
	if integerLiteral.MatchString(text) {
		return expression{sql: text, class: Integer}
	}
	q.require(decimalLiteral.MatchString(text) && q.From != SQLite && q.To != SQLite) // where it is a floating-point number
	return expression{sql: text, class: Decimal}
}

func (r *reader) primary() expression {
	if r.From == MySQL && strings.HasPrefix(r.peek().Text, "_utf8") {
		r.at++
	}
	t := r.peek()
	value, isString := t.Value(r.From)
	switch {
	case r.failed:
		return expression{}
	case isString:
		r.at++
		r.require(!strings.ContainsAny(value, "\\\x00")) // whose escapes depend on the session
		return expression{sql: String(value, r.To), class: ExactText, literal: value}
	case numeric.MatchString(t.Text):
		return r.number(r.next().Text)
	case r.take("-"):
		return r.number("-" + r.next().Text)
	case r.take("NULL"):
		return expression{sql: "NULL", class: null}
	case r.take("TRUE", "FALSE"):
		return expression{sql: strings.ToUpper(t.Text), class: Boolean}
	case r.take("CASE"):
		return r.cases()
	case t.Is("("):
		return r.whole(r.group())
	case r.ts.At(r.at + 1).Is("("):
		r.at++
		return r.call(t, r.group())
	}
	return r.column(r.qualifiedName())
}

func (r *reader) cases() expression {
	var results []expression
	text := "CASE"
	for r.take("WHEN") {
		text += " WHEN " + r.condition(r.or())
		r.expect("THEN")
		results = append(results, r.or())
		text += " THEN " + results[len(results)-1].sql
	}
	r.require(results != nil)
	if r.take("ELSE") {
		results = append(results, r.or())
		text += " ELSE " + results[len(results)-1].sql
	}
	r.expect("END")
	return expression{sql: text + " END", class: r.common(results)}
}

// common returns the class of an expression that has one of several values.
func (q *query) common(values []expression) Class {
	class := null
	for _, e := range values {
		switch {
		case e.class == null:
		case e.class.text() && (class == null || class.text()):
			class = LooseText
		case e.class.numeric() && class.numeric():
			class = max(class, e.class)
		default:
			q.require(class == null || class == e.class)
			class = e.class
		}
	}
	q.require(class != null && class != Opaque)
	return class
}

func (q *query) call(name Token, arguments Tokens) expression {
	if name.Is("COUNT", "SUM", "MIN", "MAX") {
		return q.aggregated(strings.ToUpper(name.Text), arguments)
	}
	values := q.list(arguments)
	switch {
	case name.Is("CONCAT") && q.From == MySQL && len(values) > 0: // the others skip nulls
		return q.concatenate(values)
	case name.Is("IF", "IIF") && q.From != PostgreSQL && len(values) == 3:
		text := "CASE WHEN " + q.condition(values[0]) + " THEN " + values[1].sql + " ELSE " + values[2].sql + " END"
		return expression{sql: text, class: q.common(values[1:])}
	}
	q.require(len(values) > 1 && (name.Is("COALESCE") || (name.Is("IFNULL") && q.From != PostgreSQL)))
	texts := make([]string, len(values))
	for i, e := range values {
		texts[i] = e.sql
	}
	return expression{sql: "COALESCE(" + strings.Join(texts, ", ") + ")", class: q.common(values)}
}

func (q *query) aggregated(name string, argument Tokens) expression {
	q.aggregate = true
	if name == "COUNT" && len(argument) == 1 && argument[0].Is("*") {
		return expression{sql: "COUNT(*)", class: Integer}
	}
	prefix := ""
	if argument.At(0).Is("DISTINCT") {
		prefix, argument = "DISTINCT ", argument[1:]
	}
	outside := slices.Clip(q.bare)
	e := q.whole(argument)
	q.bare = outside
	q.require(prefix == "" || e.class.equatable())
	switch name {
	case "COUNT":
		e.class = Integer
	case "SUM":
		q.require(e.class.numeric())
		if q.From != SQLite && q.To != SQLite { // it may exceed 64 bits
			e.class = Decimal
		}
	default:
		q.require(e.class.ordered())
	}
	return expression{sql: name + "(" + prefix + e.sql + ")", class: e.class}
}
