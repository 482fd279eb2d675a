package sqltext

import (
	"slices"
	"strings"
)

// Class is what the values of a column are, as far as they behave alike in two databases.
type Class uint8

// The classes.
const (
	Opaque    Class = iota // the values can only be selected, counted and tested for null
	Integer                // of at most 64 bits
	Decimal                // with exact arithmetic
	Boolean                // 0 or 1 in MySQL and SQLite
	ExactText              // two values are equal only if their characters are
	LooseText              // one of the databases may ignore case, accents or trailing spaces
	Date                   // without a time
	LocalTime              // a date and a time, without a zone
	Instant                // whose literals depend on the session's zone
	null                   // of the literal NULL
)

// Relation is a table or a view that a query can read.
type Relation struct {
	SQL     string // its name in the target
	Columns []Field
}

// Field is a column of a Relation.
type Field struct {
	Name    string // in the source
	SQL     string // its name in the target
	Class   Class
	NotNull bool
}

// View is the query of a view and what it reads.
type View struct {
	Query    string
	Columns  []string // their names, if the view declares them
	From, To Flavor
	// Relation finds a table or a view by the parts of its name.
	Relation func(name []string) (Relation, bool)
}

// Translate returns the query in the target's flavor, and its columns. It returns false unless the query is known to return the
// same rows there: it may join, filter, group and sort, with the expressions that the type expression describes.
func (v View) Translate() (string, []Field, bool) {
	q := &query{View: v}
	text, fields := q.statement(Scan(strings.TrimRight(v.Query, "; \t\r\n"), v.From))
	return text, fields, !q.failed
}

// query translates one SELECT statement. After a failure, its methods return anything but always terminate.
type query struct {
	View
	failed bool

	sources   []source
	outer     bool     // a join may make any column null
	outputs   []item   // once the select list is translated
	bare      []string // the columns that are used outside aggregates
	aggregate bool     // the query has one
}

// source is a relation in FROM.
type source struct {
	Relation
	alias string
}

// item is an entry of the select list.
type item struct {
	expression
	name string
}

func (q *query) require(condition bool) { q.failed = q.failed || !condition }

// same reports whether two names are those of the same column or relation. PostgreSQL prints names as they are stored.
func (q *query) same(a, b string) bool {
	return a == b || (q.From != PostgreSQL && strings.EqualFold(a, b))
}

// cutClause returns the tokens before and after the keywords of a clause. Those after it are nil if there is none.
func (q *query) cutClause(ts Tokens, keywords ...string) (before, after Tokens) {
	at := ts.Find(keywords[0])
	end := at + len(keywords)
	if at == len(ts) {
		return ts, nil
	}
	q.require(end < len(ts) && ts[end-1].Is(keywords[len(keywords)-1]))
	return ts[:at], ts[min(end, len(ts)):]
}

func (q *query) statement(ts Tokens) (string, []Field) {
	ts, order := q.cutClause(unwrapped(ts), "ORDER", "BY")
	ts, having := q.cutClause(ts, "HAVING")
	ts, group := q.cutClause(ts, "GROUP", "BY")
	ts, where := q.cutClause(ts, "WHERE")
	ts, from := q.cutClause(ts, "FROM")
	if q.require(ts.At(0).Is("SELECT") && from != nil); q.failed {
		return "", nil
	}
	tail := " FROM " + q.from(from)
	distinct := ts.At(1).Is("DISTINCT")
	head, list := "SELECT ", ts[1:]
	if distinct {
		head, list = "SELECT DISTINCT ", ts[2:]
	}
	q.bare = nil
	items, fields := q.selectList(list, distinct)
	if where != nil {
		selected := q.bare
		tail += " WHERE " + q.condition(q.whole(where))
		q.bare = selected
	}
	var keys []string
	for _, key := range group.Split() {
		e := q.whole(key)
		q.require(e.column && e.class.equatable())
		keys = append(keys, e.sql)
	}
	if keys != nil {
		tail += " GROUP BY " + strings.Join(keys, ", ")
	}
	if having != nil {
		q.require(keys != nil)
		tail += " HAVING " + q.condition(q.whole(having))
	}
	if order != nil {
		tail += " ORDER BY " + q.order(order)
	}
	for _, column := range q.bare { // of another column, each database picks its own row
		q.require(slices.Contains(keys, column) || (keys == nil && !q.aggregate))
	}
	return head + items + tail, fields
}

// from translates tables and their joins. A comma becomes a cross join, which binds as it does in SQLite.
func (q *query) from(ts Tokens) string {
	r := &reader{query: q, ts: ts}
	text := r.joinOperand()
	for !q.failed && !r.done() {
		if r.take(",") || (r.take("CROSS") && r.expect("JOIN")) {
			text += " CROSS JOIN " + r.joinOperand()
			continue
		}
		join := " JOIN "
		if r.take("LEFT") {
			r.take("OUTER")
			join = " LEFT JOIN "
			q.outer = true
		} else {
			r.take("INNER")
		}
		r.expect("JOIN")
		right := r.joinOperand()
		if r.take("ON") {
			text += join + right + " ON " + q.condition(r.or())
			continue
		}
		q.require(join == " JOIN ")
		text += " CROSS JOIN " + right
	}
	return text
}

// afterTable are the words that follow a table in the place of an alias. Those that from does not know make it fail.
var afterTable = []string{"JOIN", "INNER", "LEFT", "RIGHT", "FULL", "CROSS", "NATURAL", "STRAIGHT_JOIN", "ON", "USING", "UNION",
	"EXCEPT", "INTERSECT", "LIMIT", "OFFSET", "FETCH", "FOR", "WITH", "WINDOW"}

func (r *reader) joinOperand() string {
	if r.peek().Is("(") {
		leading := r.at == 0
		inside := r.from(r.group())
		if leading { // joins associate to the left
			return inside
		}
		return "(" + inside + ")"
	}
	name := r.qualifiedName()
	relation, known := r.Relation(name)
	s := source{Relation: relation, alias: name[len(name)-1]}
	if r.take("AS") || (r.isName(r.peek()) && !r.peek().Is(afterTable...)) {
		s.alias = r.name()
	}
	repeated := slices.ContainsFunc(r.sources, func(other source) bool { return strings.EqualFold(other.alias, s.alias) })
	r.require(known && !repeated)
	r.sources = append(r.sources, s)
	return s.SQL + " AS " + quoteName(s.alias, r.To)
}

func (q *query) selectList(ts Tokens, distinct bool) (string, []Field) {
	var items []item
	for _, entry := range ts.Split() {
		items = append(items, q.items(entry)...)
	}
	q.require(len(items) > 0 && (q.Columns == nil || len(q.Columns) == len(items)))
	if q.failed {
		return "", nil
	}
	q.outputs = items
	var texts []string
	var fields []Field
	for i, e := range items {
		if q.Columns != nil {
			e.name = q.Columns[i]
		}
		hasType := e.class != null && (e.literal == "" || e.class.text())
		q.require(e.name != "" && hasType && (!distinct || e.class.equatable()))
		f := Field{Name: e.name, SQL: quoteName(e.name, q.To), Class: e.class, NotNull: e.notNull}
		texts = append(texts, e.sql+" AS "+f.SQL)
		fields = append(fields, f)
	}
	return strings.Join(texts, ", "), fields
}

// items translates an entry of the select list, which may be an asterisk.
func (q *query) items(ts Tokens) (out []item) {
	qualified := len(ts) == 3 && ts[1].Is(".")
	if ts.At(len(ts)-1).Is("*") && (len(ts) == 1 || qualified) {
		for _, s := range q.sources {
			for _, f := range s.Columns {
				if !qualified || q.same(s.alias, ts[0].Name()) {
					out = append(out, item{expression: q.field(s, f), name: f.Name})
				}
			}
		}
		q.require(out != nil)
		return out
	}
	r := &reader{query: q, ts: ts}
	e := item{expression: r.or()}
	if r.take("AS") {
		e.name = r.name()
	} else if e.column {
		e.name = e.expression.name
	}
	q.require(r.done())
	return []item{e}
}

// order takes only columns without nulls, because the databases sort those at different ends.
func (q *query) order(ts Tokens) string {
	var keys []string
	for _, key := range ts.Split() {
		r := &reader{query: q, ts: key}
		e := r.primary()
		if r.take("DESC") {
			e.sql += " DESC"
		} else {
			r.take("ASC")
		}
		q.require(r.done() && e.column && e.notNull && e.class.ordered())
		keys = append(keys, e.sql)
	}
	return strings.Join(keys, ", ")
}

// column finds a column by the parts of its name.
func (q *query) column(name []string) (e expression) {
	last, found := name[len(name)-1], 0
	for _, s := range q.sources {
		for _, f := range s.Columns {
			if q.same(f.Name, last) && (len(name) == 1 || (len(name) == 2 && q.same(s.alias, name[0]))) {
				e = q.field(s, f)
				found++
			}
		}
	}
	// The databases differ in where the name of an output hides that of a column.
	hides := func(output item) bool { return len(name) == 1 && q.same(output.name, last) && output.sql != e.sql }
	q.require(found == 1 && !slices.ContainsFunc(q.outputs, hides))
	return e
}

func (q *query) field(s source, f Field) expression {
	text := quoteName(s.alias, q.To) + "." + f.SQL
	q.bare = append(q.bare, text)
	return expression{sql: text, class: f.Class, column: true, name: f.Name, notNull: f.NotNull && !q.outer}
}
