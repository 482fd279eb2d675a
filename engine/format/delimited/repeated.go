package delimited

import (
	"errors"
	"slices"
	"strings"
)

// errHeader marks a row that is the header of the file once more, as in files that were joined.
var errHeader = errors.New("repeated header")

// findHeaders marks the rows in data that are the header. Most rows are only compared with the length of a name.
func (r *reader) findHeaders(data []byte) {
	names := r.layout.Header
	field := slices.IndexFunc(names, func(name string) bool { return strings.TrimSpace(name) != "" })
	if field < 0 || len(names) < 2 || len(names) != r.grid.Columns || slices.ContainsFunc(names, number) {
		return
	}
	name := names[field]
	for row, cell := range r.grid.Cells[field*r.grid.Max:][:r.grid.Rows] {
		if cell.N&length != uint32(len(name)) || string(data[cell.From:cell.From+cell.N&length]) != name {
			continue
		}
		span := r.grid.Spans[row]
		if slices.Equal(r.layout.Scanner.(Splitter).Split(data[span.From:span.From+span.N]), names) {
			r.grid.Fail(row, "", errHeader)
		}
	}
}

// number reports whether a text has only digits: a header with numbers may be a row like others.
func number(text string) bool {
	return strings.Trim(text, "0123456789. ") == "" && strings.TrimSpace(text) != ""
}
