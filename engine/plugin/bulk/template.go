package bulk

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"regexp"
	"strings"
	"unicode/utf8"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// Template builds a key or a name from a row. Its even elements are literal text, and its odd elements are names of columns.
type Template []string

// ParseTemplate splits a text at the matches of a pattern, whose first group is the name of a column.
func ParseTemplate(text string, column *regexp.Regexp) (t Template) {
	at := 0
	for _, m := range column.FindAllStringSubmatchIndex(text, -1) {
		literal := text[at:m[0]]
		name := text[m[2]:m[3]]
		t = append(t, literal, name)
		at = m[1]
	}
	return append(t, text[at:])
}

// JoinColumns returns the template that puts a separator between the values of columns.
func JoinColumns(names []string, separator string) (t Template) {
	for _, name := range names {
		t = append(t, separator, name)
	}
	if t != nil {
		t[0] = ""
	}
	return t
}

// Columns returns the positions of the template's columns in a table.
func (t Template) Columns(table *record.Schema) (columns []int, err error) {
	for i := 1; i < len(t); i += 2 {
		column := table.Index(t[i])
		if column < 0 {
			return nil, fmt.Errorf("there is no column %q; the columns are %s", t[i], strings.Join(table.Names(), ", "))
		}
		columns = append(columns, column)
	}
	return columns, nil
}

// Bind returns a function that fills in the template for a row of b. Its result is valid until the next call. A null value
// is an error.
func (t Template) Bind(b *record.Batch) (func(row int) ([]byte, error), error) {
	fill, err := t.BindKey(b, KeyFormat{})
	return func(row int) ([]byte, error) {
		text, _, err := fill(row)
		return text, err
	}, err
}

// KeyFormat says how values are spelled in a key. With the zero KeyFormat, they are unchanged.
type KeyFormat struct {
	// OnlyText spells bytes in Base64 unless they are valid UTF-8, which earlier releases have used unchanged.
	OnlyText bool
	// EscapesColons puts a backslash before each colon and backslash of a value that a colon follows, if the key
	// would be ambiguous otherwise.
	EscapesColons bool
}

var colonEscaper = strings.NewReplacer(`\`, `\\`, ":", `\:`)

// BindKey is Bind for a key. Its function also returns the Change.Differs of a key that other values may give as well.
func (t Template) BindKey(b *record.Batch, format KeyFormat) (func(row int) ([]byte, *report.Difference, error), error) {
	columns, err := t.Columns(b.Schema)
	if err != nil {
		return nil, err
	}
	var printers []func([]byte, int) []byte
	for _, c := range columns {
		printer := textvalue.Bind(b.Schema.Columns[c].Type, textvalue.Options{}, b.Data.Column(c))
		if format.OnlyText && b.Schema.Columns[c].Type.Kind == record.Bytes {
			printer = onlyText(printer)
		}
		printers = append(printers, printer)
	}
	ambiguous := t.ambiguous(b.Schema, columns)
	var text []byte
	return func(row int) (_ []byte, differs *report.Difference, _ error) {
		text = text[:0]
		for i, part := range t {
			if isLiteral := i%2 == 0; isLiteral {
				text = append(text, part...)
				continue
			}
			nth := i / 2 // among the columns of the template
			if b.Data.Column(columns[nth]).IsNull(row) {
				return nil, nil, advice.Errorf("column %q must not be null", advice.Column(part))
			}
			start := len(text)
			text = printers[nth](text, row)
			switch isLast := nth+1 == len(columns); {
			case !ambiguous || isLast:
			case format.EscapesColons && t[i+1] == ":":
				if bytes.ContainsAny(text[start:], `\:`) {
					text = append(text[:start], colonEscaper.Replace(string(text[start:]))...)
				}
			case bytes.Contains(text[start:], []byte(t[i+1])):
				differs = &keysMayCollide
			}
		}
		return text, differs, nil
	}, nil
}

// onlyText applies KeyFormat.OnlyText to a printer of bytes.
func onlyText(printer func([]byte, int) []byte) func([]byte, int) []byte {
	return func(dst []byte, row int) []byte {
		start := len(dst)
		dst = printer(dst, row)
		if utf8.Valid(dst[start:]) {
			return dst
		}
		return append(dst[:start], base64.StdEncoding.EncodeToString(dst[start:])...)
	}
}

// ambiguous reports whether different values can give the same text. They cannot if all but one are integers, and no
// separator could be part of an integer.
func (t Template) ambiguous(table *record.Schema, columns []int) bool {
	texts := 0
	for nth, c := range columns {
		if nth > 0 && strings.Trim(t[2*nth], "-0123456789") == "" {
			return true
		}
		if !table.Columns[c].Type.Kind.Integer() {
			texts++
		}
	}
	return texts > 1
}
