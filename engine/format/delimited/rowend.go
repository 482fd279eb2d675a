package delimited

import (
	"bytes"
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/option"
)

// RowEnd is the option of sources for what separates rows.
var RowEnd = option.Option{Key: RowDelimiter.Key, Type: option.String, Default: "\n", Example: `\u0002`,
	Doc: `csv and text: row delimiter. By default, each line is a row, however it ends. With "\r\n", a "\n" alone is part of a value.`}

// endOption returns the value of RowEnd, or nil if rows are lines.
func endOption(opts *option.Values) []byte {
	text := control(opts.String(RowEnd.Key))
	if text == "" || text == "\n" {
		return nil
	}
	return []byte(text)
}

// control returns the control characters that a text stands for, such as \n and \u0002 with a backslash that is
// escaped in the job file. Any other text is returned as it is.
func control(text string) string {
	literal, ok := Unescape(text)
	if !ok || strings.ContainsFunc(literal, func(r rune) bool { return r >= ' ' }) {
		return text
	}
	return literal
}

// checkEnd returns an error if the start of a file shows that its rows end in a different way than the job says. Else the file
// would be a single row, and perhaps taken for a header.
func (s *Source) checkEnd(text []byte) error {
	splitter, ok := s.Scanner.(Splitter)
	lines := bytes.TrimRight(text, "\r\n")
	if s.End == nil || s.Fields == nil || !ok || bytes.Contains(text, s.End) || !bytes.ContainsAny(lines, "\r\n") || len(splitter.Split(lines)) <= len(s.Cells) {
		return nil
	}
	core := strings.TrimRight(string(s.End), "\r\n")
	for _, end := range []string{core + "\r\n", core + "\n", core + "\r"} {
		if bytes.Contains(text, []byte(end)) {
			return advice.Add(advice.Errorf("the rows end in %q, not in %q", advice.Plain(end), advice.Plain(s.End)), "%s",
				setText(RowEnd.Key, string(end)))
		}
	}
	return advice.Add(advice.Errorf("no row ends in %q", advice.Plain(s.End)), "if each line is a row, remove %s",
		advice.Option(RowEnd.Key))
}

// noticeEnds warns about line ends that seem to belong to the end of the rows.
func (h *Head) noticeEnds(end []byte, rows [][]byte, l *Layout) {
	if end == nil || len(rows) < 2 || slices.ContainsFunc(rows[1:], func(row []byte) bool { return len(row) == 0 || (row[0] != '\n' && row[0] != '\r') }) {
		return
	}
	l.Note("row end", "a line break follows every row_delimiter and is read as part of the next value; add it to row_delimiter", "file", h.File.Name())
}
