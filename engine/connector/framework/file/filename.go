package file

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"seikan/engine/foundation/conceal"
	"seikan/engine/jobfile/option"
	"seikan/engine/record"
	"seikan/engine/record/javacompat/datepattern"
	"seikan/engine/record/textvalue"
)

// maxNamed is the number of files that a writer with file_name has open.
const maxNamed = 256

// nullName stands for null and empty text in file names.
const nullName = "null"

// fileName is the option for names that people choose.
var fileName = option.Option{Key: "file_name", Group: option.Writing, Main: true, Type: option.String, Example: "sales-{month}",
	Doc: "Name of the files without suffix. `{Region}` is the value of the column Region, and `{day:yyyy-MM}` the month of a date: each value gets its own file. `batch_size` is ignored."}

// named reports whether file_name applies.
func named(opts *option.Values) bool {
	return opts.Given(fileName.Key) && !strings.EqualFold(opts.String("file_format_type"), binaryFormat)
}

// parseFileName splits file_name into text and columns.
func parseFileName(opts *option.Values, table *record.Schema) ([]dirStep, error) {
	text := opts.String(fileName.Key)
	problem := func(expected, format string, args ...any) error {
		return opts.Problem(fileName.Key, expected, format, args...)
	}
	switch {
	case opts.Bool("custom_filename"):
		return nil, problem("remove custom_filename and file_name_expression", "there are two names for the files")
	case strings.Trim(text, " .") == "", strings.ContainsAny(text, "/\x00"), strings.HasPrefix(text, "."), strings.HasPrefix(text, "_"):
		return nil, problem("a name without directories that does not begin with . or _", "%q is not a visible file name", text)
	}
	var steps []dirStep
	for text != "" {
		before, after, found := strings.Cut(text, "{")
		if before != "" {
			steps = append(steps, dirStep{text: before, column: -1})
		}
		if !found {
			break
		}
		name, rest, closed := strings.Cut(after, "}")
		name, pattern, dated := strings.Cut(name, ":")
		if !closed {
			return nil, problem("{column}", `"{" is not closed`)
		}
		c := table.Index(name)
		if c < 0 {
			return nil, unknownColumn(opts, fileName.Key, name, table)
		}
		typ := table.Columns[c].Type
		print := textvalue.Printer(typ, textvalue.Options{})
		if dated {
			p, err := datepattern.Compile(pattern)
			if err != nil || !canFormat(p, typ.Kind) {
				return nil, problem("a pattern for a date or time, such as {day:yyyy-MM}", "%q does not match column %q of type %s", pattern, name, typ)
			}
			print = textvalue.PatternPrinter(typ, p)
		}
		steps = append(steps, dirStep{column: c, print: print, null: nullName})
		text = rest
	}
	return steps, nil
}

// nameFiles adds the names by file_name to the sink's layout. Without a column in it, all files have the same name.
func (s *sink) nameFiles(table *record.Schema) error {
	steps, err := parseFileName(s.opts, table)
	if err != nil || (len(steps) == 1 && steps[0].column < 0) {
		return err
	}
	if s.layout == nil {
		s.layout = &layout{}
	} else {
		steps = append([]dirStep{{text: "/", column: -1}}, steps...)
	}
	s.layout.partitions = len(s.layout.steps) > 0
	s.layout.steps = append(s.layout.steps, steps...)
	s.layout.named = true
	return nil
}

// named returns the file for a group of rows if file_name has columns.
func (w *writer) named(group string, number int) written {
	dir, name := path.Split(group)
	if strings.ContainsAny(name[:1], "._~") { // readers leave out such files
		name = fmt.Sprintf("%%%02X", name[0]) + name[1:]
	}
	dir = strings.TrimRight(dir, "/")
	if number > 0 && !w.budget.warned && slices.Contains(w.transaction.Files, written{Partition: dir, Name: w.sink.naming.numbered(name, number-1, w.distinct)}) {
		w.budget.warned = true
		w.task.Log.Warn("rows for more files than can be open at once: those that come later get their own file. Sort the rows by the columns in file_name",
			"open files", maxNamed, "file", conceal.Value(name))
	}
	return written{Partition: dir, Name: w.sink.naming.numbered(name, number, w.distinct)}
}

// canFormat reports whether values of a kind have all that a pattern needs.
func canFormat(p *datepattern.Pattern, kind record.Kind) bool {
	lacksDate := p.NeedsDate() && kind == record.Time
	lacksTime := p.NeedsTime() && kind == record.Date
	return kind.Temporal() && !p.NeedsZone() && !lacksDate && !lacksTime
}
