package columnar

import (
	"log/slog"
	"strings"
	"sync/atomic"

	"seikan/engine/record"
	"seikan/engine/record/header"
)

// warnings says which warnings were logged, so that each appears once for all files.
type warnings struct{ missing, unread, calendar atomic.Bool }

// warn compares a file with the schema. It warns if the file lacks a column that the job names, or if it has one that is
// not read, because none of the files from which the schema was determined has it.
func (r *Reading) warn(log *slog.Logger, f *input, columns []Column, schema *record.Schema) {
	if log == nil {
		return
	}
	if r.Projection.names() == nil {
		if found := unread(f, schema); len(found) > 0 && r.warned.unread.CompareAndSwap(false, true) {
			log.Warn("a file has columns that are not read, because other files lack them; to read them, name all columns in schema or read_columns",
				"file", f.file.Name(), "columns", header.List(found))
		}
		return
	}
	var missing []string
	for i, c := range columns {
		name := schema.Columns[i].Name
		if _, ok := f.file.Partition(name); c.Index < 0 && !ok {
			missing = append(missing, name)
		}
	}
	if len(missing) > 0 && r.warned.missing.CompareAndSwap(false, true) {
		log.Warn("a file lacks columns that the job names; they are null in its rows, and in those of other such files",
			"file", f.file.Name(), "columns", header.List(missing), "file_has", header.List(namesOf(f.Fields())))
	}
}

// ofCalendar warns if the rows that were read from a file may have shifted dates.
func (w *warnings) ofCalendar(log *slog.Logger, f *input) {
	if g, ok := f.File.(CalendarGuesser); ok && log != nil && g.GuessedCalendar() && w.calendar.CompareAndSwap(false, true) {
		log.Warn("a file has dates before 1582-10-15 and does not state its calendar; they are read as Julian dates, which shifts them by up to "+
			"10 days if Hive 3.1 wrote the file. The Hive source lets you choose the calendar", "file", f.file.Name())
	}
}

// unread returns the columns and nested fields of a file that are not in schema.
func unread(f File, schema *record.Schema) []string {
	var read, have record.Type
	for _, c := range schema.Columns {
		read.Fields = append(read.Fields, record.Field{Name: c.Name, Type: c.Type})
	}
	for i, field := range f.Fields() {
		t, _ := f.Type(i) // without a type, only the name counts
		have.Fields = append(have.Fields, record.Field{Name: field.Name, Type: t})
	}
	return more(have, read, "")
}

// more returns the fields that have has and read lacks, at any depth.
func more(have, read record.Type, path string) []string {
	var out []string
	if have.Elem != nil && read.Elem != nil {
		out = more(*have.Elem, *read.Elem, path)
	}
	if len(read.Fields) == 0 {
		return out
	}
	known := make(map[string]record.Type, len(read.Fields))
	for _, f := range read.Fields {
		known[strings.ToLower(f.Name)] = f.Type
	}
	for _, f := range have.Fields {
		if t, ok := known[strings.ToLower(f.Name)]; ok {
			out = append(out, more(f.Type, t, path+f.Name+".")...)
		} else {
			out = append(out, path+f.Name)
		}
	}
	return out
}
