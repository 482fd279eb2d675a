package delimited

import (
	"bytes"
	"context"
	"errors"
	"slices"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/record/header"
	"seikan/engine/record/infer"
)

// comments counts the lines of a piece that look like comments. One with enough delimiters is a row, since a value may begin with #.
// Only in a file that begins with comments are all such lines skipped.
type comments struct {
	read, rejected int64
	skipped        int64 // those with the fields of a row
}

// errComment marks a line that is skipped as a comment.
var errComment = errors.New("comment")

// hasCommentsAbove reports whether a comment precedes the header of a file.
func hasCommentsAbove(sample header.Sample, m header.Match) bool {
	rows := slices.Concat(sample.Skipped, sample.Rows)
	return m.Header != nil && slices.ContainsFunc(rows[:max(m.At-m.Upper, 0)], infer.IsComment)
}

func isComment(line []byte) bool {
	return len(line) > 0 && line[0] == '#' && infer.IsComment([]string{string(line)})
}

// skipsComments reports whether the comments below the header of a file are skipped.
func (s *Source) skipsComments(ctx context.Context, l *Layout) (bool, error) {
	if !l.HasComments || !l.isCSV() {
		return false, nil
	}
	if s.ReadsComments == nil {
		return true, nil
	}
	if known := s.readsComments.Load(); known != nil {
		return !*known, nil
	}
	reads, err := s.ReadsComments(ctx)
	if err != nil {
		return false, err
	}
	s.readsComments.Store(&reads)
	return !reads, nil
}

// skip marks the comments of a grid before its rows are converted.
func (c *comments) skip(g *Grid, data []byte) {
	for row, span := range g.Spans[:g.Rows] {
		line := data[span.From : span.From+span.N]
		if !isComment(line) || bytes.ContainsAny(line, "\r\n") { // a quote in a comment may have joined rows to it
			continue
		}
		if _, failed := g.failed[row]; !failed {
			c.skipped++
		}
		delete(g.failed, row)
		g.Fail(row, "", errComment)
	}
}

// count looks at the lines of a grid whose rows have been converted.
func (c *comments) count(g *Grid, data []byte) {
	for row, span := range g.Spans[:g.Rows] {
		if !isComment(data[span.From : span.From+span.N]) {
			continue
		}
		if _, failed := g.failed[row]; failed {
			c.rejected++
		} else {
			c.read++
		}
	}
}

var acceptComments = advice.Define("if they are rows, put their first values in quotes; otherwise, %s", advice.Set(plugin.ReportOmitted.Key, "[]"))

// reportComments reports the skipped comments that could be rows, and the rows that are probably comments, because the file has
// others that are no rows.
func (r *reader) reportComments() {
	c := r.comments
	if c.skipped > 0 && !r.source.Fields.acceptsSkipped {
		r.task.ReportFor(r.split.Table, report.Difference{Code: report.InputSkipped, Count: c.skipped, Example: r.file.Name(),
			Cause:  "lines that begin with # are skipped like the comments above the header, although they could be rows",
			Remedy: acceptComments})
	}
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
