package delimited

import (
	"seikan/engine/foundation/report"
	"seikan/engine/record/infer"
)

// comments counts the lines of a piece that look like comments. One with enough delimiters is a row, since a value may begin with #.
type comments struct{ read, rejected int64 }

// count looks at the lines of a grid whose rows have been converted.
func (c *comments) count(g *Grid, data []byte) {
	for row, span := range g.Spans[:g.Rows] {
		line := data[span.From : span.From+span.N]
		if len(line) == 0 || line[0] != '#' || !infer.IsComment([]string{string(line)}) {
			continue
		}
		if _, failed := g.failed[row]; failed {
			c.rejected++
		} else {
			c.read++
		}
	}
}

// reportComments reports the rows that are probably comments, because the file has others that are no rows.
func (r *reader) reportComments() {
	c := r.comments
	if c.read > 0 && c.rejected > 0 {
		r.task.ReportFor(r.split.Table, report.Difference{Code: report.InputSkipped, Count: c.read, Example: r.file.Name(),
			Cause:  "lines that begin with # may be comments, but are read as data",
			Remedy: "if they are comments, remove them; otherwise, put their first values in quotes"})
	}
}

// isCSV reports whether a file has quotes, by which a value can differ from a comment.
func (l *Layout) isCSV() bool {
	lines, ok := l.Scanner.(*Lines)
	return ok && lines.Quote != 0
}
