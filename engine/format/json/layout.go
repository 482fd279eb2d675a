package json

import (
	"bytes"
	"context"
	"errors"
	"strings"

	"seikan/engine/format/delimited"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/header"
	"seikan/engine/record/textvalue"
)

// look chooses the scanner for a file: one for a row per line, which is faster and can start
// at any line, or one for all other files, such as a single array of objects.
func (r *files) look(_ context.Context, h delimited.Head, l *delimited.Layout) (err error) {
	s := newRowScanner(r.Rows)
	s.fixed = true
	s.observed = r.observed
	s.names.Exact = r.Values.Strictness != textvalue.Lenient
	s.nested = s.nested && !s.strict()
	skip, spread := s.arrangement(h)
	field := ""
	switch i := textvalue.SkipSpace(h.Text, 0); {
	case i == len(h.Text) || h.Text[i] != '{':
	case r.field != "":
		field, spread = r.field, true
		if skip, err = enter(h.Text, i, field); errors.Is(err, textvalue.ErrJSONEnd) && h.Grows {
			return delimited.ErrShortHead
		} else if err != nil {
			return err
		}
	case r.findsField:
		if name, at := s.wrapped(h.Text, i, h.Last); at > 0 {
			field = name
			skip = at
			spread = true
		}
	}
	o := &objects{rowScanner: s, array: skip > 0, field: field}
	if field != "" {
		o.noteOuter(h.Text[:skip], textvalue.SkipSpace(h.Text, 0))
	}
	l.Scanner = (&lines{s})
	if spread {
		l.Scanner = o
		l.Skip = skip
		l.Whole = true
	}
	fromPath(r.Rows, h, l, spread)
	l.End = func(f plugin.File) error {
		r.reportOuter(f, o.outer, l)
		switch {
		case o.array && !o.ended:
			return errOpenArray
		case s.strict(): // a column is not missing because the file has another name for it
			return nil
		}
		return noteMissing(f, s.names, l)
	}
	return nil
}

var chooseRowField = advice.Define("copy it separately; if it is not needed, %s to the array with the rows", advice.Set(rowField.Key, ""))

// reportOuter reports the fields beside the rows, unless the user has chosen the array with the rows.
func (r *files) reportOuter(f plugin.File, names []string, l *delimited.Layout) {
	remedy := chooseRowField
	if r.reportsOuter {
		remedy = plugin.AcceptOmitted
	} else if r.field != "" {
		return
	}
	if len(names) > 0 {
		l.Differ(report.Difference{Code: report.InputSkipped, Cause: "fields beside the array with the rows are not read", Remedy: remedy,
			Example: f.Name() + " also has " + strings.Join(names, ", ")})
	}
}

// arrangement reports whether rows are in an array or spread over lines, and returns the offset of the first one.
func (s *rowScanner) arrangement(h delimited.Head) (skip int, spread bool) {
	i := textvalue.SkipSpace(h.Text, 0)
	if i == len(h.Text) {
		return 0, false
	}
	if h.Text[i] == '[' {
		first := textvalue.SkipSpace(h.Text, i+1)
		alone := bytes.IndexByte(h.Text[i:first], '\n') >= 0
		if first < len(h.Text) && (h.Text[first] == '{' || h.Text[first] == ']') && (alone || !s.nested) {
			return i + 1, true
		}
		return 0, false
	}
	if h.Text[i] != '{' {
		return 0, false
	}
	end := bytes.IndexByte(h.Text[i:], '\n')
	if end < 0 {
		end = len(h.Text) - i
	}
	line := h.Text[:i+end]
	behind, err := textvalue.ScanJSON(line, i)
	if errors.Is(err, textvalue.ErrJSONEnd) { // the object continues on the next line, or is damaged
		_, err = textvalue.ScanJSON(h.Text, i)
		return 0, err == nil || (!h.Last && errors.Is(err, textvalue.ErrJSONEnd))
	}
	return 0, err == nil && textvalue.SkipSpace(line, behind) < len(line) && line[textvalue.SkipSpace(line, behind)] == '{'
}

// fromPath takes columns from the path of the file if its first rows do not have them.
func fromPath(rows *record.Schema, h delimited.Head, l *delimited.Layout, spread bool) {
	var found *header.Names
	for i, c := range rows.Columns {
		if _, ok := h.File.Partition(c.Name); !ok {
			continue
		}
		if found == nil {
			found = firstColumns(rows, h, l.Skip, spread)
		}
		if !found.Has(i) {
			l.Fields[i] = -1
		}
	}
}

// firstColumns returns the names in the first rows.
func firstColumns(rows *record.Schema, h delimited.Head, skip int, spread bool) *header.Names {
	g := &delimited.Grid{Max: 100, Columns: len(rows.Columns), Cells: make([]delimited.Cell, 100*len(rows.Columns)), Spans: make([]delimited.Cell, 100)}
	s := newRowScanner(rows)
	if spread {
		(&objects{rowScanner: s, array: skip > 0}).Scan(h.Text[skip:], h.Last, g)
	} else {
		(&lines{s}).Scan(h.Text, h.Last, g)
	}
	return s.names
}

// noteMissing notes the columns that no row has. It returns an error if the rows have other names only.
func noteMissing(f plugin.File, names *header.Names, l *delimited.Layout) error {
	missing, err := names.Missing(func(column int) bool { return l.Fields[column] < 0 })
	if err != nil {
		return advice.Errorf("%w. If the rows are deeper in the file, extract them first, for example with jq", err)
	}
	if len(missing) > 0 {
		l.Missing(header.MissingText, f.Name(), missing, names.Other())
	}
	return nil
}
