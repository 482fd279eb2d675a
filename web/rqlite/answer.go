package rqlite

import (
	"encoding/json"
	"fmt"
	"io"
	"math"
	"time"

	"seikan/db/query"
)

// answer writes results in rqlite's form, row by row.
type answer struct {
	options
	to   io.Writer
	asOf time.Time // of the oldest data
	err  error     // the first one of to
}

func (a *answer) text(t string) {
	if a.err == nil {
		_, a.err = io.WriteString(a.to, t)
	}
}

func (a *answer) json(v any) {
	text, err := json.Marshal(v)
	if a.err == nil {
		a.err = err
	}
	a.text(string(text))
}

// time adds how long something took.
func (a *answer) time(began time.Time, comma bool) {
	if !a.timings {
		return
	}
	if comma {
		a.text(",")
	}
	a.text(`"time":`)
	a.json(max(time.Since(began).Seconds(), 1e-9))
}

func (a *answer) failure(e *query.Error) {
	if a.associative {
		a.text(`{"rows":[],"error":`)
	} else {
		a.text(`{"error":`)
	}
	a.json(e.Message)
	a.text("}")
}

// result writes the result of a statement.
func (a *answer) result(rows *query.Rows, began time.Time) error {
	if a.asOf.IsZero() || rows.AsOf.Before(a.asOf) {
		a.asOf = rows.AsOf
	}
	names := make([]string, len(rows.Columns))
	types := make([]string, len(rows.Columns))
	byName := map[string]string{}
	for i, c := range rows.Columns {
		names[i] = c.Name
		types[i] = c.Kind
		byName[c.Name] = c.Kind
	}
	if a.associative {
		a.text(`{"types":`)
		a.json(byName)
		a.text(`,"rows":[`)
	} else {
		a.text(`{"columns":`)
		a.json(names)
		a.text(`,"types":`)
		a.json(types)
	}
	n := 0
	for ; a.err == nil && rows.Next(); n++ {
		switch {
		case n > 0:
			a.text(",")
		case !a.associative:
			a.text(`,"values":[`)
		}
		a.row(names, rows.Row())
	}
	if a.associative || n > 0 {
		a.text("]")
	}
	if err := rows.Err(); err != nil {
		e, ok := err.(*query.Error)
		if !ok {
			return err
		}
		a.text(`,"error":`)
		a.json(e.Message)
	} else if rows.Truncated() { // clients would take the rows for the whole result
		a.text(`,"error":`)
		a.json(fmt.Sprintf("The result is larger than this node allows: there are more than %d rows. Select less, or add LIMIT.", n))
	}
	a.time(began, true)
	a.text("}")
	return a.err
}

func (a *answer) row(names []string, row []any) {
	for i := range row {
		row[i] = a.value(row[i])
	}
	if !a.associative {
		a.json(row)
		return
	}
	byName := make(map[string]any, len(row))
	for i, v := range row {
		byName[names[i]] = v
	}
	a.json(byName)
}

// value converts what JSON has no form for.
func (a *answer) value(v any) any {
	switch v := v.(type) {
	case []byte:
		if !a.blobArray {
			return v // as base64
		}
		numbers := make([]int, len(v))
		for i, b := range v {
			numbers[i] = int(b)
		}
		return numbers
	case float64:
		switch {
		case math.IsInf(v, 1):
			return "Infinity"
		case math.IsInf(v, -1):
			return "-Infinity"
		}
	}
	return v
}

// indenter indents JSON as json.Indent does, piece by piece.
type indenter struct {
	to     io.Writer
	depth  int
	opened bool // nothing has followed the last bracket yet
	quoted bool
	escape bool
	line   []byte
}

// Write writes a piece of JSON without spaces.
func (w *indenter) Write(p []byte) (int, error) {
	w.line = w.line[:0]
	for _, b := range p {
		switch {
		case w.quoted:
			w.quoted = b != '"' || w.escape
			w.escape = b == '\\' && !w.escape
		case b == '{' || b == '[':
			w.begin()
			w.line = append(w.line, b)
			w.depth, w.opened = w.depth+1, true
			continue
		case b == '}' || b == ']':
			w.depth--
			if !w.opened {
				w.newline()
			}
			w.opened = false
		case b == ',':
			w.line = append(w.line, b)
			w.newline()
			continue
		case b == ':':
			w.line = append(w.line, ": "...)
			continue
		default:
			w.begin()
			w.quoted = b == '"'
		}
		w.line = append(w.line, b)
	}
	if _, err := w.to.Write(w.line); err != nil {
		return 0, err
	}
	return len(p), nil
}

func (w *indenter) begin() {
	if w.opened {
		w.newline()
	}
	w.opened = false
}

func (w *indenter) newline() {
	w.line = append(w.line, '\n')
	for range w.depth {
		w.line = append(w.line, "    "...)
	}
}
