package infer

import (
	"slices"
	"strings"
	"unicode"

	"seikan/engine/record/header"
)

// extent returns the first and the last row of a header that includes the row at.
func extent(rows [][]string, at int) (top, last int) {
	top, last = at, at
	for last-top+1 < header.MaxRows && last+2 < len(rows) && continues(header.Join(rows[top:last+1], ownCells), rows[last+1], rows[last+2:]) {
		last++
	}
	for last-top+1 < header.MaxRows && top > 0 && namesGroups(rows[top-1], header.Join(rows[top:last+1], ownCells)) {
		top--
	}
	return top, last
}

func ownCells(int, int) bool { return false }

func isFilled(row []string, column int) bool {
	return column < len(row) && strings.TrimSpace(row[column]) != ""
}

func firstFilled(row []string) int {
	return slices.IndexFunc(row, func(cell string) bool { return strings.TrimSpace(cell) != "" })
}

// maxLabelWords is the length above which a cell at the start of a row, or alone in it, is a title.
const maxLabelWords = 4

// namesGroups reports whether the row directly above some names adds to them, and is neither a title nor data.
func namesGroups(row, names []string) bool {
	cells := filledCells(row)
	if len(cells) == 0 || strings.HasPrefix(cells[0], "#") || slices.ContainsFunc(cells, isAmount) || header.Underline(row) {
		return false
	}
	start := firstFilled(row)
	isProse := len(strings.Fields(cells[0])) > maxLabelWords || strings.Contains(cells[0], ":")
	if len(cells) == 1 {
		return start > firstFilled(names) && isFilled(names, start) && !isProse
	}
	if start <= firstFilled(names) && isFilled(names, start) {
		return !isProse && !isValue(cells[0]) && looksLikeRow(cells) && !isPair(row) && len(row) >= len(names)-1
	}
	return looksLikeRow(cells)
}

// hasClause reports whether a row has a part of a sentence, which is no name.
func hasClause(row []string) bool {
	return slices.ContainsFunc(row, func(cell string) bool { return strings.HasSuffix(cell, ",") && strings.Contains(cell, " ") })
}

// isPair reports whether a row has only a label and its value, in its first cells.
func isPair(row []string) bool { return filled(row) == 2 && isFilled(row, 0) && isFilled(row, 1) }

// continues reports whether a row is a further row of a header. It has no data, and there is evidence: its cells interlock with the
// names above it, or they are words above numbers, such as units.
func continues(names, row []string, below [][]string) bool {
	e := weigh(row, below)
	if e.numbers+e.alike > 0 || header.Underline(row) || slices.Equal(names, header.Join([][]string{row}, nil)) {
		return false
	}
	start := max(firstFilled(names), 0)
	hasGap := false // that the row fills
	for column := start; column < len(row); column++ {
		hasGap = hasGap || (isFilled(row, column) && !isFilled(names, column))
	}
	lacksFirst := !isFilled(row, start) && !slices.ContainsFunc(below, func(r []string) bool { return filled(r) > 0 && !isFilled(r, start) })
	hasRepeats := len(slices.Compact(filledCells(names))) < filled(names)
	hasUnits := slices.ContainsFunc(row, func(cell string) bool { return strings.HasPrefix(cell, "(") || strings.HasPrefix(cell, "[") })
	headings := e.heading + e.unlike
	switch {
	case hasGap && lacksFirst:
		return headings > 0 || mostHave(below, start, isValue)
	case hasGap, hasRepeats:
		return headings > 1
	case lacksFirst:
		return headings > 1 || (headings > 0 && hasUnits)
	}
	return headings > 1 && hasUnits
}

// belowProse returns first, unless that row begins some text that is spread over cells, and is followed by a fuller row with words above
// values. Then it returns that one. last is the end of the header that begins at first.
func belowProse(rows [][]string, first, last int) int {
	const compared = 5 // rows; notes may follow the table
	widest := filled(rows[first])
	for i := first + 1; i < len(rows) && !slices.ContainsFunc(rows[i], isValue); i++ {
		below := rows[i+1 : min(i+1+compared, len(rows))]
		if i > last && filled(rows[i]) > widest && weigh(rows[i], below).heading > 1 {
			return i
		}
		widest = max(widest, filled(rows[i]))
	}
	return first
}

// exceptMarks returns the argument of header.Join with which a mark stays in its column, unless the names below need it to differ.
func exceptMarks(rows [][]string) func(row, column int) bool {
	names := filledCells(rows[len(rows)-1])
	slices.Sort(names)
	hasRepeats := len(slices.Compact(slices.Clone(names))) < len(names)
	return func(row, column int) bool {
		for column >= 0 && !isFilled(rows[row], column) {
			column--
		}
		return hasRepeats || column < 0 || !isMark(rows[row][column])
	}
}

// isMark reports whether a label is a small letter or some punctuation, such as an accent or a footnote sign, which names no group.
func isMark(label string) bool {
	runes := []rune(strings.TrimSpace(label))
	hasMeaning := func(r rune) bool { return isWordly(r) || unicode.IsDigit(r) || unicode.IsSymbol(r) }
	return (len(runes) == 1 && unicode.IsLower(runes[0])) || !slices.ContainsFunc(runes, hasMeaning)
}

// loneLabel returns the only text above the names of a header, if it spreads beyond its column. It may name a group, or be a remark.
func (h Header) loneLabel(rows [][]string) string {
	if h.Upper != 1 || filled(rows[h.At-1]) != 1 {
		return ""
	}
	column := firstFilled(rows[h.At-1])
	label := strings.TrimSpace(rows[h.At-1][column])
	if !isFilled(rows[h.At], column+1) || isMark(label) {
		return ""
	}
	return label
}
