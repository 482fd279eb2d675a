// Package format writes results of queries: as text for people, and for other programs. Every way to ask uses it, so a
// result looks the same everywhere.
//
// Integers, numbers and text are written exactly. Blobs become hexadecimal digits in text formats, and bytes that are not
// UTF-8 become U+FFFD.
package format

import (
	"fmt"
	"io"
	"strings"

	"seikan/db/query"
)

// Writer writes a result row by row. Memory does not grow with the number of rows: formats that need to know all rows
// first keep them in a temporary file.
type Writer interface {
	// Row writes a row: nil, int64, float64, string or []byte for each column.
	Row(row []any) error
	// End completes the output after the last row.
	End() error
	// Close releases what the writer keeps, also if the output is not complete.
	Close() error
}

// Options change the output.
type Options struct {
	// Exact writes text to CSV as it is. Otherwise, text that spreadsheets would run as a formula has a ' in front.
	Exact bool
	// BOM begins CSV with a byte order mark. Excel needs it to open a file with characters such as Chinese.
	BOM bool
	// Width is how many columns of text a table may have, such as those of the terminal; 0: any number. Longer text is cut.
	Width int
	// Dir is where temporary files are written; "": the directory of the operating system.
	Dir string
}

// Format is a way to write results.
type Format struct {
	Name        string // as users choose it
	Extension   string // of files, without a dot
	ContentType string
	// Marks reports whether readers of the output see that a result was cut off, because the caller can add it as text.
	Marks bool
	open  func(io.Writer, []query.Column, Options) Writer
}

// All are the formats.
var All = []Format{
	{"table", "txt", "text/plain; charset=utf-8", true, newTable},
	{"csv", "csv", "text/csv; charset=utf-8", false, newCSV},
	{"json", "json", "application/json", false, newJSON},
	{"ndjson", "ndjson", "application/x-ndjson", false, newNDJSON},
	{"markdown", "md", "text/markdown; charset=utf-8", true, newMarkdown},
	{"parquet", "parquet", "application/vnd.apache.parquet", false, newParquet},
	{"xlsx", "xlsx", "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet", false, newXLSX},
}

// Find returns the format with a name, or an error that lists all names.
func Find(name string) (Format, error) {
	names := make([]string, len(All))
	for i, f := range All {
		if f.Name == name {
			return f, nil
		}
		names[i] = f.Name
	}
	last := len(names) - 1
	return Format{}, fmt.Errorf("unknown format %q: expected %s or %s", name, strings.Join(names[:last], ", "), names[last])
}

// New returns a writer of a result in the format with the given name.
func New(name string, to io.Writer, columns []query.Column, o Options) (Writer, error) {
	f, err := Find(name)
	if err != nil {
		return nil, err
	}
	return f.New(to, columns, o), nil
}

// New returns a writer of a result.
func (f Format) New(to io.Writer, columns []query.Column, o Options) Writer {
	return f.open(to, columns, o)
}

// Result is a result while it is read, such as *query.Rows.
type Result interface {
	Next() bool
	Row() []any
	Err() error
}

// Copy writes all rows of a result and completes the output. It returns how many rows there were.
func Copy(w Writer, rows Result) (n int, err error) {
	for ; rows.Next(); n++ {
		if err := w.Row(rows.Row()); err != nil {
			return n, err
		}
	}
	if err := rows.Err(); err != nil {
		return n, err
	}
	return n, w.End()
}

// uniqueNames returns the names of columns for formats in which each needs its own: the second "id" becomes "id_2".
func uniqueNames(columns []query.Column) []string {
	taken, out := map[string]bool{}, make([]string, len(columns))
	for _, c := range columns {
		taken[c.Name] = true
	}
	seen := map[string]bool{}
	for i, c := range columns {
		name := c.Name
		for n := 2; seen[name] || (name != c.Name && taken[name]); n++ {
			name = fmt.Sprintf("%s_%d", c.Name, n)
		}
		seen[name], out[i] = true, name
	}
	return out
}
