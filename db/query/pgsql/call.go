package pgsql

import "strings"

// argTypes are the types of arguments, for parameters of which nothing else is known.
var argTypes = map[string][]Type{
	"lower": {"text"}, "upper": {"text"}, "length": {"text"}, "substr": {"text", "int4", "int4"}, "replace": {"text", "text", "text"},
	"date_trunc": {"text", "timestamptz"}, "to_timestamp": {"float8"}, "to_char": {"", "text"}, "split_part": {"text", "text", "int4"}, "round": {"float8", "int4"},
	"to_regtype": {"text"}, "to_regclass": {"text"}, "generate_series": {"int8", "int8", "int8"}, "set_config": {"text", "text", "bool"}, "current_setting": {"text", "bool"},
}

// printing are the functions that show their arguments as text.
var printing = words(`concat concat_ws format quote_literal quote_nullable string_agg to_json to_jsonb json_agg jsonb_agg
	json_object_agg jsonb_object_agg json_build_object jsonb_build_object json_build_array`)

// function is a function or constant that is written or typed in a different way than SQLite does.
type function struct {
	typ Type // "=": that of its first argument
	// sql has {1}, {2} and so on for the arguments, {*} for all of them; "" leaves the call as it is.
	sql   string
	by    func(*writer, *node) // writes what sql cannot express
	least int                  // arguments that by needs, if more than one
	// over says that by writes FILTER and OVER, too.
	over bool
}

func (r *resolver) callType(n *node) Type {
	f, ok := functions[n.op]
	if !ok {
		return ""
	}
	for i, t := range argTypes[n.op] {
		if i < len(n.kids) {
			r.expect(n.kids[i], t)
		}
	}
	for _, k := range n.kids {
		if printing[n.op] && k.typ == "interval" {
			k.castTo("text")
		}
	}
	switch {
	case f.typ == "=" && len(n.kids) > 0:
		for _, k := range n.kids[1:] {
			r.expect(k, n.kids[0].typ)
		}
		t := common(n.kids)
		want(n.kids, t)
		return t
	case n.op == "date" && castsToDate(n):
		return "date"
	case n.op == "timezone" && len(n.kids) > 1 && n.kids[1].typ == "timestamp":
		return "timestamptz"
	case f.typ == "avg":
		if len(n.kids) > 0 && n.kids[0].typ == "interval" {
			return "interval"
		}
		return "float8"
	case f.typ == "series":
		return seriesType(n)
	case f.typ == "sum" && len(n.kids) > 0:
		if t := n.kids[0].typ; !t.isInteger() {
			return t
		}
		return "int8"
	case f.typ == "first" && len(n.kids) > 0:
		return n.kids[0].typ
	case f.typ == "within", n.op == "percentile_cont" && orderedType(n) == "interval":
		return orderedType(n)
	case f.typ == "trunc" && len(n.kids) > 1:
		if n.kids[1].typ == "timestamp" {
			return "timestamp"
		}
		return "timestamptz"
	case f.typ == "element" && len(n.kids) > 0:
		return n.kids[0].typ.element()
	case f.typ == "trunc" || f.typ == "element":
		return ""
	case f.typ == "[]" && len(n.kids) > 0:
		if t := n.kids[0].typ; t != "" && t != unknown {
			return t + "[]"
		}
		return "text[]"
	}
	return f.typ
}

func (w *writer) call(n *node) {
	if n.column != nil { // moved to FROM
		w.put(identifier(n.column.of.alias), ".", n.column.sql)
		return
	}
	f := functions[n.op]
	if f.by != nil && f.least >= 0 && len(n.kids) < max(1, f.least) {
		w.refuse(n, "the function "+n.op+" needs more arguments")
	}
	switch {
	case n.op == "date" && castsToDate(n):
		w.as(n.kids[0], "date", true)
	case n.op == "concat" || n.op == "concat_ws":
		w.concat(n)
	case f.by != nil:
		f.by(w, n)
	case f.sql != "":
		w.template(n, f.sql)
	default:
		w.put(identifierOf(n.op))
		w.arguments(n)
	}
	if n.over != nil && n.over.op != "within" && !f.over {
		w.next, w.begins = n.over.from, false
		w.kid(n.over)
	}
}

// concat writes a call of concat or concat_ws, which show times as a cast to text does.
func (w *writer) concat(n *node) {
	w.put(n.op, "(")
	for i, k := range n.kids {
		if i > 0 {
			w.put(", ")
		}
		if k.typ.isTime() {
			w.asText(k)
		} else {
			w.node(k)
		}
	}
	w.put(")")
}

// castsToDate reports whether a call of date is PostgreSQL's cast, and not SQLite's function.
func castsToDate(n *node) bool {
	return len(n.kids) == 1 && (n.kids[0].typ.isTime() || n.kids[0].typ == unknown)
}

// identifierOf writes the name of a function, with quotes where it needs them.
func identifierOf(name string) string {
	for i := range len(name) {
		if !isWord(name[i]) && !isDigit(name[i]) {
			return identifier(name)
		}
	}
	return name
}

// arguments writes the arguments of a call in parentheses.
func (w *writer) arguments(n *node) {
	w.put("(")
	if n.distinct {
		w.put("DISTINCT ")
	}
	if n.star {
		w.put("*")
	}
	w.list(n.kids)
	if n.order != nil {
		w.put(" ")
		w.node(n.order)
	}
	w.put(")")
}

func (w *writer) list(nodes []*node) {
	for i, k := range nodes {
		if i > 0 {
			w.put(", ")
		}
		w.node(k)
	}
}

// template writes SQL with the arguments of a call in their places.
func (w *writer) template(n *node, sql string) {
	for {
		before, rest, ok := strings.Cut(sql, "{")
		w.put(before)
		if !ok {
			return
		}
		var which string
		which, sql, _ = strings.Cut(rest, "}")
		switch i := int(which[0] - '1'); {
		case which == "*":
			w.arguments(n)
		case which == "*,":
			w.list(n.kids)
		case which == "over":
			if n.over != nil {
				w.put(" ")
				w.node(n.over)
			}
		case which == "settings":
			w.put(literalText(w.session.settings()))
		case which == "now":
			w.put(w.now(n.typ))
		case which == "user":
			w.put(literalText(w.session.User))
		case which == "database":
			w.put(literalText(w.session.Database))
		case which == "pid":
			w.number(int64(w.session.PID))
		case i < len(n.kids):
			w.node(n.kids[i])
		case len(which) > 1: // {2:default}
			w.put(which[2:])
		default:
			w.refuse(n, "the function "+n.op+" needs more arguments")
		}
	}
}

// orderedType returns the type by which the WITHIN GROUP of a call sorts, or "".
func orderedType(n *node) Type {
	if n.over == nil || len(n.over.kids) == 0 || len(n.over.kids[0].kids) == 0 {
		return ""
	}
	return n.over.kids[0].kids[0].typ
}
