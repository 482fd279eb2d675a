package text

import (
	"fmt"
	"strings"

	"seikan/engine/format/delimited"
)

// Scanner returns the scanner for a field_delimiter, which defaults to \u0001. end is what separates rows, or nil for
// lines. whole makes each row a single cell.
func Scanner(delim string, end []byte, whole bool) (delimited.Scanner, error) {
	if delim == "" {
		delim = defaultDelimiter
	}
	literal, re, err := delimited.Pattern(delim)
	switch {
	case err != nil:
		return nil, fmt.Errorf("%q is not a regular expression: %w", delim, err)
	case re != nil && !whole:
		return &patternScanner{re, end, true}, nil
	case end == nil && strings.ContainsAny(literal, "\r\n"):
		return nil, fmt.Errorf("%q holds a line break, which separates rows", delim)
	case end != nil && strings.Contains(literal, string(end)):
		return nil, fmt.Errorf("%q holds the row_delimiter %q", delim, end)
	case literal == "":
		literal = defaultDelimiter // lines are not split, so the pattern is not needed
	}
	return &delimited.Lines{Delim: []byte(literal), End: end, Whole: whole, Fixed: !whole}, nil
}

// patternScanner splits lines at matches of a regular expression.
type patternScanner struct {
	re    *delimited.Expression
	end   []byte // separates the rows, or nil for lines
	fixed bool   // reject rows with another number of fields than the grid has columns
}

// AnyWidth implements delimited.Splitter.
func (p *patternScanner) AnyWidth() delimited.Splitter { return &patternScanner{re: p.re, end: p.end} }

// Split implements delimited.Splitter.
func (p *patternScanner) Split(row []byte) []string { return p.re.For(row).Split(string(row), -1) }

// Scan implements delimited.Scanner.
func (p *patternScanner) Scan(data []byte, last bool, g *delimited.Grid) int {
	size := len(data)
	if last {
		data = delimited.TrimEnd(data, p.end)
	}
	row := 0
	for row < len(data) && g.Rows < g.Max {
		end, next := len(data), len(data)
		if i, n := delimited.FindEnd(data[row:], p.end); i >= 0 {
			end, next = row+i, row+i+n
		} else if !last {
			break
		}
		if p.end == nil && end > row && data[end-1] == '\r' {
			end--
		}
		p.split(data, row, end, g)
		row = next
	}
	if row == len(data) {
		return size
	}
	return row
}

func (p *patternScanner) split(data []byte, row, end int, g *delimited.Grid) {
	start := row
	matches := p.re.For(data[row:end]).FindAllIndex(data[row:end], -1)
	missing := false
	for c := range g.Columns {
		cell := &g.Cells[c*g.Max+g.Rows]
		switch {
		case start < 0:
			*cell = delimited.Cell{}
			missing = end > row
		case c < len(matches):
			*cell = delimited.Cell{From: uint32(start), N: uint32(row + matches[c][0] - start)}
			start = row + matches[c][1]
		default:
			*cell = delimited.Cell{From: uint32(start), N: uint32(end - start)}
			start = -1
		}
	}
	if n := len(matches); p.fixed && (missing || (n >= g.Columns && row+matches[g.Columns-1][1] < end)) {
		g.FailWidth()
	}
	g.Spans[g.Rows] = delimited.Cell{From: uint32(row), N: uint32(end - row)}
	g.Rows++
}
