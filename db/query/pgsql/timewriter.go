package pgsql

import "slices"

import "strconv"

// byMillis reports whether a comparison can use the column in milliseconds that belongs to a time: it has an index.
func (w *writer) byMillis(a, b *node) bool {
	if hasMillis(a) && (constantTime(w, b) || hasMillis(b)) {
		return true
	}
	return hasMillis(b) && constantTime(w, a)
}

func hasMillis(n *node) bool {
	n = inner(n)
	return n.kind == name && n.column != nil && n.column.ms != ""
}

// constantTime reports whether an expression is a time that is the same for all rows.
func constantTime(w *writer, n *node) bool {
	if s, ok := w.stringOf(n); ok {
		_, ok := parseUTC(s)
		return ok
	}
	return n.typ.isTime() && !varies(n)
}

// varies reports whether an expression reads a column or another query.
func varies(n *node) bool {
	if n.kind == queryNode || (n.kind == name && constants[n.op].sql == "") {
		return true
	}
	if slices.ContainsFunc(n.kids, varies) {
		return true
	}
	return n.over != nil
}

// millis writes a time in milliseconds since 1970.
func (w *writer) millis(n *node) {
	n = inner(n)
	if hasMillis(n) {
		if n.full || n.to-n.from >= 3 {
			w.put(identifier(n.column.of.alias), ".")
		}
		w.put(n.column.ms)
		return
	}
	if s, ok := w.stringOf(n); ok {
		if t, ok := ParseTime(s, "timestamptz", w.session.zone()); ok && constantText(s) {
			w.put(strconv.FormatFloat(float64(t.UnixMicro())/1000, 'f', -1, 64))
			return
		}
	}
	w.put("round(unixepoch(")
	w.as(n, "timestamptz", false)
	w.put(", 'subsec') * 1000)")
}

// constantText reports whether a time in words, such as now, is not meant.
func constantText(s string) bool { return len(s) > 0 && (isDigit(s[0]) || s[0] == ' ') }

// epoch writes a time, as a value of a type, in seconds since 1970.
func (w *writer) epoch(n *node, t Type) {
	if hasMillis(n) && t == "timestamptz" {
		w.put("(")
		w.millis(n)
		w.put(" / 1000.0)")
		return
	}
	w.put("unixepoch(")
	w.as(n, t, false)
	w.put(", 'subsec')")
}

// timeArithmetic writes + and - of times and intervals. An interval is a number of seconds.
func (w *writer) timeArithmetic(n, a, b *node) {
	if !hasTimeOperator(a.typ, n.op, b.typ) {
		w.refuse(n, "the operator "+n.op+" is not supported for these types: subtract two times, or add or subtract an interval")
	}
	if a.typ.isInteger() && b.typ == "date" {
		a, b = b, a
	}
	switch {
	case a.typ == "date" && b.typ == "date" && n.op == "-":
		w.put("CAST(julianday(")
		w.node(a)
		w.put(") - julianday(")
		w.node(b)
		w.put(") AS INTEGER)")
	case a.typ == "date" && b.typ == "time":
		w.put("strftime('%Y-%m-%d %H:%M:%f', ")
		w.node(a)
		w.put(" || ' ' || ")
		w.node(b)
		w.put(")")
	case a.typ.isTime() && b.typ.isTime():
		w.put("round(")
		w.epoch(a, clockType(a, b))
		w.put(" - ")
		w.epoch(b, clockType(a, b))
		w.put(", 3)")
	case a.typ == "date" && n.typ == "date":
		w.put("date(")
		w.node(a)
		w.put(", ", map[string]string{"-": "-", "+": ""}[n.op], "(")
		if b.typ.isNumber() {
			w.node(b)
		} else {
			w.as(b, "int4", true)
		}
		w.put(") || ' days')")
	case n.typ.isTime() && a.typ == "interval":
		w.move(b, a, 1)
	case n.typ.isTime():
		w.move(a, b, map[string]int{"-": -1, "+": 1}[n.op])
	default:
		left, right := a.typ, b.typ
		if n.op == "+" || n.op == "-" {
			left, right = "interval", "interval"
		}
		w.put("(")
		w.as(a, left, true)
		w.put(" ", n.op, " ")
		w.as(b, right, true)
		w.put(")")
	}
}

// hasTimeOperator reports whether an arithmetic operator applies to two types, of which one is a time or an interval.
func hasTimeOperator(a Type, op string, b Type) bool {
	switch {
	case a.isTime() && b.isTime():
		return op == "-"
	case b.isTime(), a == "date" && b == "time":
		return op == "+"
	case a.isTime():
		return op == "+" || op == "-"
	}
	return true
}

// clockType returns the type in which to compute with times: timestamp if none of them is an instant.
func clockType(times ...*node) Type {
	if t := common(times); t == "timestamp" || t == "date" {
		return "timestamp"
	}
	return "timestamptz"
}

// zoneOfType returns the SQL for the zone in which a stored time of a type shows its date and time of day.
func (w *writer) zoneOfType(t Type) string {
	return either(t == "timestamptz", w.session.zoneText(), "'UTC'")
}

// intervalOf returns the text of a constant interval. Only that tells months, days and hours apart.
func (w *writer) intervalOf(n *node) (text string, fixed bool) {
	n = inner(n)
	switch n.kind {
	case interval:
		return n.text, true
	case cast:
		return w.stringOf(n.kids[0])
	}
	return w.stringOf(n)
}

// step writes an interval as its text if it is a constant, and else in seconds.
func (w *writer) step(n *node) {
	if text, fixed := w.intervalOf(n); fixed {
		w.put(literalText(text))
		return
	}
	w.as(n, "interval", true)
}

// move writes a time that is moved by an interval.
func (w *writer) move(t, by *node, sign int) {
	if t.typ == "timestamptz" && !w.session.inUTC() {
		w.wrap(t, "pg_move(%, "+w.session.zoneText()+", ")
		w.step(by)
		w.put(", ", strconv.Itoa(sign), ")")
		return
	}
	text, fixed := w.intervalOf(by)
	if !fixed {
		w.put("strftime('%Y-%m-%d %H:%M:%f', ")
		w.as(t, clockType(t), true)
		w.put(", round(", map[int]string{-1: "-", 1: ""}[sign], "(")
		w.as(by, "interval", true)
		w.put("), 3) || ' seconds')")
		return
	}
	span, ok := parseInterval(text)
	if !ok {
		w.refuse(by, "invalid input syntax for type interval: "+quote(text)+". Write it like '1 day 02:00:00' or '30 minutes'")
	}
	w.put("strftime('%Y-%m-%d %H:%M:%f', ")
	w.as(t, clockType(t), true)
	if span.months != 0 {
		w.put(", '", strconv.Itoa(sign*span.months), " months', 'floor'")
	}
	if span.seconds != 0 {
		w.put(", '", strconv.FormatFloat(float64(sign)*span.seconds, 'f', -1, 64), " seconds'")
	}
	w.put(")")
}

// atZone writes AT TIME ZONE.
func (w *writer) atZone(n *node) { w.zone(n, n.kids[0], n.kids[1]) }

func (w *writer) zone(n, t, zone *node) {
	from := Type(either(n.typ == "timestamp", "timestamptz", "timestamp"))
	if s, ok := w.stringOf(zone); ok && (s == "UTC" || s == "utc" || s == "GMT" || s == "Z") {
		w.as(t, from, false)
		return
	}
	w.put("pg_zone(")
	w.as(t, from, false)
	w.put(", ")
	w.node(zone)
	w.put(either(n.typ == "timestamp", ", 1)", ", -1)"))
}
