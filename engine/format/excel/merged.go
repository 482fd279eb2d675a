package excel

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"seikan/engine/foundation/lazyregexp"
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
		if kind != startTag || string(p.name) != "mergeCell" {
			continue
		}
		s, err := spanOf(p.attribute("ref"))
		if err != nil {
			return err
		}
		visit(s)
	}
}

var cellRange = lazyregexp.New(`^([A-Za-z]{1,3})([1-9]\d{0,8})(?::([A-Za-z]{1,3})([1-9]\d{0,8}))?$`)

// spanOf parses a range such as B1:D2, or a single cell.
func spanOf(ref string) (span, error) {
	parts := cellRange.FindStringSubmatch(strings.ReplaceAll(strings.TrimSpace(ref), "$", ""))
	if parts == nil {
		return span{}, damaged(fmt.Errorf("the merged cells %.40q are no range such as B1:D2; unmerge them, and save the workbook again", ref))
	}
	row, _ := strconv.ParseInt(parts[2], 10, 64) // both are digits
	lastRow, _ := strconv.ParseInt(cmp.Or(parts[4], parts[2]), 10, 64)
	from := columnIndex([]byte(parts[1]))
	to := columnIndex([]byte(cmp.Or(parts[3], parts[1])))
	return span{row: min(row, lastRow), lastRow: max(row, lastRow), from: min(from, to), to: max(from, to)}, nil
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
