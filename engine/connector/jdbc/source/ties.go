package source

import (
	"errors"
	"math"
	"slices"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/cespare/xxhash/v2"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
)

// Ties are rows with equal order columns. No condition can express a position among them, or among nulls, so a split resumes by skipping
// rows. The position has their checksum. If they have changed, they are read again.

// errTiesChanged makes the split reader repeat its statement without skipping.
var errTiesChanged = errors.New("the rows before the position have changed")

// tieCheck compares the last skipped rows with a position. The zero value checks nothing.
type tieCheck struct {
	rows int64  // how many
	want uint64 // see positionToken.Ties
	// required indicates that other rows are skipped too, so the check fails even if none of these is left.
	required bool

	seen     int64
	sum      uint64
	buffered int // bytes in the reader's batch
}

// countsTies reports whether the position after a row with this key needs a checksum.
func (s *splitReader) countsTies(key []storedValue) bool {
	return !s.table.unique || slices.ContainsFunc(key, storedValue.isNull)
}

// skipperOfTies returns the rowSkipper for a statement that begins at the key of a position.
func (s *splitReader) skipperOfTies(p positionToken) rowSkipper {
	switch {
	case s.rereadsTies:
		return rowSkipper{}
	case p.Complete:
		return rowSkipper{same: math.MaxInt64}
	case p.Ties != 0:
		return rowSkipper{same: p.Same, ties: tieCheck{rows: p.Same, want: p.Ties}}
	}
	return rowSkipper{same: p.Same}
}

// skipperAmongNulls returns the rowSkipper for a statement that begins at the start of the split.
func (s *splitReader) skipperAmongNulls(p positionToken) rowSkipper {
	switch {
	case s.rereadsTies:
		return rowSkipper{}
	case p.Ties != 0:
		return rowSkipper{rows: s.split.At.Rows, ties: tieCheck{rows: p.Same, want: p.Ties, required: true}}
	}
	return rowSkipper{rows: s.split.At.Rows}
}

// add adds the reader's current row. The reader's batch must have no other rows.
func (c *tieCheck) add(reader dialect.RowReader) {
	if c.rows == 0 {
		return
	}
	size, _ := reader.Add() // an invalid row was rejected when it was first read, and has the same hash now
	c.seen++
	c.buffered += size + 1
	if c.buffered >= plugin.BatchBytes {
		c.hash(reader)
	}
}

func (c *tieCheck) hash(reader dialect.RowReader) {
	if c.buffered == 0 {
		return
	}
	rows := reader.Batch()
	defer rows.Release()
	c.sum += sumOfLast(rows, rows.NumRows())
	c.buffered = 0
}

// end follows the last skipped row. It returns errTiesChanged or nil.
func (c *tieCheck) end(reader dialect.RowReader) error {
	if c.rows == 0 {
		return nil
	}
	c.rows = 0
	c.hash(reader)
	skippedNothing := c.seen == 0 && !c.required
	if c.sum != c.want && !skippedNothing {
		return errTiesChanged
	}
	return nil
}

// sumOfLast returns the sum of the hashes of the last n rows. Unlike a checksum, it does not depend on the protocol, which may differ
// for a statement with parameters.
func sumOfLast(rows arrow.RecordBatch, n int64) (sum uint64) {
	var text []byte
	for row := max(0, rows.NumRows()-n); row < rows.NumRows(); row++ {
		text = text[:0]
		for _, column := range rows.Columns() {
			text = append(text, column.ValueStr(int(row))...)
			text = append(text, 0)
		}
		sum += xxhash.Sum64(text)
	}
	return sum
}

// rereadTies makes the next statement skip no rows.
func (s *splitReader) rereadTies() {
	s.rereadsTies = true
	if s.reader.task.Overwrites {
		return
	}
	s.reader.task.Report(report.Difference{
		Code:   report.RowsRepeated,
		Table:  s.split.Table,
		Cause:  "the run was interrupted among rows with the same value of the split column, which have changed since and are read again",
		Remedy: "remove the repeated rows from the target, or use one that replaces rows by their key",
	})
}
