package delimited

import (
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/record/header"
	"seikan/engine/record/infer"
)

var chooseFirstRow = advice.Define("put each table into a file or sheet of its own; if these rows are not needed, "+
	"%s to the number of lines before the data", advice.Set(SkipHeader.Key, ""))

// RowsAbove returns the difference for the rows of a file that precede its data and are neither its header nor a title. Those that
// skip_header_row_number leaves out count only if withSkipped is set.
func RowsAbove(file string, sample header.Sample, m header.Match, withSkipped bool) []report.Difference {
	d := report.Difference{Code: report.InputSkipped, Example: file, Cause: "rows above the header are not read", Remedy: chooseFirstRow}
	first := len(sample.Skipped)
	if withSkipped {
		first, d.Remedy = 0, plugin.AcceptOmitted
	}
	var above [][]string
	for i, row := range slices.Concat(sample.Skipped, sample.Rows[:m.Skip]) {
		if i >= first && i != m.At && !header.Underline(row) && strings.TrimSpace(strings.Join(row, "")) != "" {
			above = append(above, row)
		}
	}
	if infer.IsTitle(above) {
		return nil
	}
	if !withSkipped || len(sample.Skipped) < headRows { // a sample has only the last of the skipped rows
		d.Count = int64(len(above))
	}
	return []report.Difference{d}
}

// OmittedLines returns plugin.Recognized.Omits for a header that was found among some rows.
func OmittedLines(h infer.Header, rows [][]string, given infer.Given) []plugin.Omission {
	hasText := func(row []string) bool { return strings.TrimSpace(strings.Join(row, "")) != "" }
	if given.Skip >= 0 || !slices.ContainsFunc(h.Above(rows), hasText) {
		return nil
	}
	return []plugin.Omission{plugin.OmittedLines}
}
