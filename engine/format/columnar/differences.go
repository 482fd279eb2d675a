package columnar

import (
	"slices"
	"strings"

	"seikan/engine/format/delimited"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// compare reports the columns that the job names and a file lacks, and those of the file that are not read, because none of the
// files from which the schema was determined has them.
func (r *Reading) compare(task plugin.Task, table string, f *input, columns []Column, schema *record.Schema) {
	var found delimited.Findings
	defer found.Flush(task, table, &r.warned)
	if marked, ok := f.File.(Marked); ok && !r.Projection.declares() {
		for i, c := range columns {
			name := schema.Columns[i].Name
			if c.Index >= 0 && marked.Mark(c.Index) != "" && !slices.Contains(task.Pushdown[table].Omitted, name) {
				found.Differ(fit.Unapplied(name, marked.Mark(c.Index)))
			}
		}
	}
	if r.Projection.names() == nil {
		if indexed, ok := f.File.(Indexed); ok && indexed.RangeIndex() != "" {
			found.Differ(report.Difference{Code: report.ColumnOmitted, Column: indexed.RangeIndex(), Example: f.file.Name(),
				Cause:  "pandas has stored its index as a range in the footer, and not as a column",
				Remedy: "write the file with to_parquet(index=True)"})
		}
		for _, name := range unread(f, schema) {
			found.Differ(report.Difference{Code: report.ColumnOmitted, Column: name, Example: f.file.Name(),
				Cause:  "a file has columns that are not read, because other files lack them",
				Remedy: "name all columns in schema or read_columns"})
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
	if len(missing) > 0 {
		found.Missing(lacksColumns, f.file.Name(), missing, unread(f, schema))
	}
	for i, c := range columns {
		if want := schema.Columns[i]; c.Index >= 0 && want.Type.Contains(record.Row) {
			have, _ := f.Type(c.Index) // without a type, it has no fields
			findRenamed(&found, f.file.Name(), have, want.Type, want.Name+".")
		}
	}
}

// findRenamed reports the nested fields that the job names and a file lacks, if the file has others beside them that are not read.
func findRenamed(found *delimited.Findings, file string, have, read record.Type, path string) {
	if have.Elem != nil && read.Elem != nil {
		findRenamed(found, file, *have.Elem, *read.Elem, path)
	}
	var missing, others []string
	for _, f := range read.Fields {
		if at := indexOf(have.Fields, f.Name); at >= 0 {
			findRenamed(found, file, have.Fields[at].Type, f.Type, path+f.Name+".")
		} else {
			missing = append(missing, path+f.Name)
		}
	}
	for _, f := range have.Fields {
		if indexOf(read.Fields, f.Name) < 0 {
			others = append(others, path+f.Name)
		}
	}
	if len(others) > 0 {
		found.Missing(lacksColumns, file, missing, others)
	}
}

func indexOf(fields []record.Field, name string) int {
	return slices.IndexFunc(fields, func(f record.Field) bool { return strings.EqualFold(f.Name, name) })
}

const lacksColumns = "a file lacks columns that the job names; they are null in its rows"

var readNanoseconds = advice.Define("%s", advice.New(`declare the column as "timestamp(9)" in schema`).
	For(advice.Copy, "use --type 'COLUMN=timestamp(9)'"))

// reportTimes reports what the dates and times that were read from a file have lost.
func (f *input) reportTimes(task plugin.Task, table string) {
	if t, ok := f.File.(Truncator); ok && t.Truncated() {
		task.ReportFor(table, report.Difference{Code: report.ValuesRounded, Example: f.file.Name(),
			Cause:  "timestamps have nanoseconds, and are read in microseconds",
			Remedy: readNanoseconds})
	}
	if z, ok := f.File.(Zoned); ok && z.ShiftedFrom() != "" {
		d := report.Difference{Code: report.TimesShifted, Example: f.file.Name(),
			Remedy: "read a table of Hive with the Hive source; in Spark, write the file with the rebase mode CORRECTED"}
		task.ReportFor(table, d.Because("Hive or Spark has converted timestamps by its rules for the time zone %s, which is not reverted",
			advice.Plain(z.ShiftedFrom())))
	}
	if g, ok := f.File.(CalendarGuesser); ok && g.GuessedCalendar() {
		task.ReportFor(table, report.Difference{Code: report.TimesShifted, Example: f.file.Name(),
			Cause: "a file has dates before 1582-10-15 and does not state its calendar; they are read as Julian dates, " +
				"which shifts them by up to 10 days if Hive 3.1 wrote the file",
			Remedy: "read the table with the Hive source, which lets you choose the calendar"})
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
