package delimited

import (
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/option"
)

// NullFormat is the option for the text that stands for null.
var NullFormat = option.Option{Key: "null_format", Type: option.String, Example: "NULL",
	Doc: "csv and text: a value without quotes that is null, such as NULL or NA. Empty values are always null. If not set, `\\N` is null."}

// NullInStrings is the option that says whether NullFormat applies to columns of type string.
var NullInStrings = option.Option{Key: "null_format_in_strings", Type: option.Bool, Default: true,
	Doc: "csv and text: whether `null_format` also applies to columns of type string. With false, NA is null among numbers and dates, and stays text in a column of country codes."}

// HiveNull is how Hive, MySQL and PostgreSQL write null.
const HiveNull = `\N`

const escapesText = `a backslash in a string is read as it is, so \\ and \t, as MySQL and PostgreSQL write them in text files, stay two characters; export the data as csv`

// reportNulls reports the values \N that became null although the job does not say so.
func (r *reader) reportNulls() {
	if r.nulls == 0 || !r.source.guessed {
		return
	}
	r.task.ReportFor(r.split.Table, report.Difference{Code: report.ValuesNulled, Count: r.nulls, Example: r.file.Name(),
		Cause:  `values \N are read as null`,
		Remedy: setNullFormat})
	r.nulls = 0
	if r.escapes {
		r.source.warned.Warn(r.task.Log, "escapes", escapesText, "file", r.file.Name())
	}
}

// FindNulls makes values null that are written as the job says, or as \N.
func (s *Source) FindNulls(opts *option.Values) {
	s.guessed = !opts.Given(NullFormat.Key)
	s.keepsStrings = !opts.Bool(NullInStrings.Key)
	s.Null = []byte(opts.String(NullFormat.Key))
	if s.guessed {
		s.Null = []byte(HiveNull)
	}
}

// clear makes the cells of some columns null that have no quotes and consist of a text. It returns their number.
func (g *Grid) clear(data, null []byte, columns []int) (found int64) {
	for _, c := range columns {
		for i, cell := range g.Cells[c*g.Max:][:g.Rows] {
			if cell.N == uint32(len(null)) && string(data[cell.From:cell.From+cell.N]) == string(null) {
				g.Cells[c*g.Max+i] = Cell{}
				found++
			}
		}
	}
	return found
}

var setNullFormat = advice.Define("if they stand for null, %s; if they are text, %s",
	advice.Set("null_format", `"\\N"`), advice.Set("null_format", `""`))
