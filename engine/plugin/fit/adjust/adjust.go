// Package adjust applies the options rounding, out_of_range and remove_nul_characters of a sink to batches.
//
// A [Table] is made from a [Policy], the input's types and the [fit.Limits] of the target's columns. For each value, a
// judge (numbers.go, times.go, nul.go) says whether it fits, and which value comes closest. [column.decide] says what follows.
//
// The package never changes an input array, and does no I/O.
package adjust

import (
	"fmt"
	"slices"

	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/report"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// Policy says what becomes of values that do not fit. The zero value leaves all of them to the writer.
type Policy struct {
	Rounding Rounding
	Range    Range
	// Sentinels indicates that the input may have a record.Sentinel, which no writer may get.
	Sentinels bool
	// RemovesNUL indicates that texts lose the character U+0000.
	RemovesNUL bool
}

// Rounding says what becomes of a value with more digits than its column keeps.
type Rounding uint8

// The ways of rounding.
const (
	LeaveDigits  Rounding = iota // the writer decides
	RejectDigits                 // the row is rejected
	DropDigits                   // a number is rounded half away from zero, and a time is truncated
)

// Range says what becomes of a value beyond the range of its column.
type Range uint8

// The ways of treating such a value.
const (
	Reject Range = iota // the writer rejects the row, unless the value is a sentinel or has been rounded
	Clamp               // the value becomes the least or greatest one
	Null
)

// NeedsLimits reports whether the policy depends on the limits of the target.
func (p Policy) NeedsLimits() bool { return p.Rounding != LeaveDigits || p.Range != Reject }

// Target describes where the rows go.
type Target struct {
	// Limits has an entry for each input column. Without any, the target keeps all values other than sentinels.
	Limits []fit.Limits
	// Key has the input columns by which the target finds a row.
	Key []string
}

// Table adjusts the batches of one schema. It is not safe for concurrent use.
type Table struct {
	columns []*column // those with values that may not fit
}

// New returns the Table for an input. Values in the target's key and in the input's primary key are never changed.
func New(p Policy, input *record.Schema, to Target) (*Table, error) {
	if len(to.Limits) != 0 && len(to.Limits) != len(input.Columns) {
		return nil, fmt.Errorf("the sink has limits for %d columns, and its input has %d", len(to.Limits), len(input.Columns))
	}
	t := &Table{}
	for i, in := range input.Columns {
		c := &column{policy: p, index: i, name: in.Name, limits: fit.Limits{Infinite: true}}
		if len(to.Limits) > 0 {
			c.limits = to.Limits[i]
		}
		c.notNull = in.NotNull || c.limits.NotNull
		c.inKey = slices.Contains(to.Key, in.Name) || (input.PrimaryKey != nil && slices.Contains(input.PrimaryKey.Columns, in.Name))
		c.dispensable = len(to.Key) > 0 && !c.inKey
		c.prepare(in)
		if c.scan != nil {
			t.columns = append(t.columns, c)
		}
	}
	return t, nil
}

// Result is an adjusted batch.
type Result struct {
	// Batch has all rows of the input, including the rejected ones. The caller releases it.
	Batch *record.Batch
	// Rejected says why rows must not be written. It has an entry for each row, or is nil if all may be written.
	Rejected []error
	// Differences count the changed values, except those in rejected rows and in the old rows of updates and deletes.
	Differences []report.Difference
}

// Apply adjusts a batch with rows. The caller still owns b.
func (t *Table) Apply(b *record.Batch) Result {
	var result Result
	columns := b.Data.Columns()
	changed := false
	for _, c := range t.columns {
		adjusted := c.apply(b, &result)
		if adjusted == nil {
			continue
		}
		defer adjusted.Release()
		if !changed {
			columns = slices.Clone(columns)
			changed = true
		}
		columns[c.index] = adjusted
	}
	if !changed {
		b.Retain()
		result.Batch = b
		return result
	}
	for _, c := range t.columns {
		result.Differences = append(result.Differences, c.differences(b, result.Rejected)...)
	}
	result.Batch = b.With(b.Schema, array.NewRecordBatch(b.Data.Schema(), columns, b.Data.NumRows()))
	return result
}

// reject notes the first problem of a row.
func (r *Result) reject(b *record.Batch, row int, err error) {
	if r.Rejected == nil {
		r.Rejected = make([]error, b.Rows())
	}
	if r.Rejected[row] == nil {
		r.Rejected[row] = err
	}
}

// Accepted returns the rows that may be written. An update without its new row loses its old row too, which a topic or
// a file would take for a delete. The caller releases the rows, in addition to Batch.
func (r Result) Accepted() (*record.Batch, error) {
	if r.Rejected == nil {
		r.Batch.Retain()
		return r.Batch, nil
	}
	keep := make([]bool, len(r.Rejected))
	for row, err := range r.Rejected {
		keep[row] = err == nil
	}
	for u := range r.Batch.Updates() {
		if r.Batch.Kind(u.Old) == record.UpdateBefore && !slices.Contains(keep[u.New:u.End], true) {
			clear(keep[u.Old:u.New])
		}
	}
	return record.Filter(r.Batch, keep)
}
