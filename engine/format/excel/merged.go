package excel

import (
	"io"
	"slices"
	"strconv"
	"strings"
)

// span is a merged range.
type span struct {
	row, lastRow int64
	from, to     int // columns, both included
}

// spans returns the ranges of a worksheet that merge several columns and begin in the rows up to last.
func (b *xlsx) spans(part string, last int64) (all []span, _ error) {
	err := b.eachMerged(part, func(s span) {
		if s.row <= last && s.to > s.from {
			all = append(all, s)
		}
	})
	return all, err
}

// eachMerged visits the merged ranges of a worksheet, which follow its rows.
func (b *xlsx) eachMerged(part string, visit func(span)) error {
	if found, err := b.mentions(part, "mergeCell"); !found {
		return err
	}
	in, err := b.open(part)
	if err != nil {
		return err
	}
	defer in.Close()
	for p := newParser(in); ; {
		kind, err := p.next()
		if err == io.EOF {
			return nil
		}
		if err != nil {
			return err
		}
		if kind == startTag && string(p.name) == "mergeCell" {
			visit(spanOf(p.attribute("ref")))
		}
	}
}

// spanOf parses a range such as B1:D2. It returns the zero span for an invalid one, which merges nothing.
func spanOf(ref string) span {
	const letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
	first, last, _ := strings.Cut(ref, ":")
	number, err := strconv.ParseInt(strings.TrimLeft(first, letters), 10, 64)
	if err != nil {
		return span{}
	}
	lastRow, _ := strconv.ParseInt(strings.TrimLeft(last, letters), 10, 64) // a single cell has none
	return span{row: number, lastRow: lastRow, from: columnIndex([]byte(first)), to: columnIndex([]byte(last))}
}

// coverage returns the argument of header.Join for the rows with some numbers. In a row with merged cells, these say how far a label
// extends.
func (s *sheet) coverage(numbers []int64) (func(row, column int) bool, error) {
	if s.spans == nil || len(numbers) < 2 {
		return nil, nil
	}
	spans, err := s.spans(numbers[len(numbers)-1])
	return func(row, column int) bool {
		inRow := func(m span) bool { return m.row == numbers[row] }
		covers := func(m span) bool { return inRow(m) && m.from <= column && column <= m.to }
		return !slices.ContainsFunc(spans, inRow) || slices.ContainsFunc(spans, covers)
	}, err
}
