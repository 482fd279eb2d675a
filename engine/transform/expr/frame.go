package expr

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/record"
	"seikan/engine/record/javacompat/regex"
	"seikan/engine/transform/expr/syntax"
)

// Limits for one evaluation.
const (
	maxValue  = 16 << 20  // bytes of a text
	maxColumn = 512 << 20 // bytes of one column in a batch
	maxKept   = 32 << 20  // bytes that a frame may keep for the next batch
	maxRegexs = 256       // cached patterns that come from rows
	maxSlow   = 5         // rows on which a regular expression may time out
)

// RowError is the error of a row that could not be computed.
type RowError struct {
	Row int // index in the batch passed to Eval
	Err error
}

// RowErrors are the errors of a batch, in row order, at most one per row.
type RowErrors []RowError

// Error returns the first error and the number of errors.
func (e RowErrors) Error() string {
	more := ""
	if len(e) > 1 {
		more = fmt.Sprintf(" (and %d more rows)", len(e)-1)
	}
	return fmt.Sprintf("row %d: %s%s", e[0].Row, e[0].Err, more)
}

// Unwrap returns the first error.
func (e RowErrors) Unwrap() error { return e[0].Err }

// frame is the state of one evaluation: the batch, a vec for each node of the program, and the rows that are needed
// at the moment.
type frame struct {
	ctx   context.Context
	data  arrow.RecordBatch
	n     int
	env   Env
	slots []vec
	// live says which rows are needed; nil means all. Errors of other rows are ignored.
	live   []bool
	failed []RowError
	bad    []bool
	clock  time.Time // the time of this evaluation
	slow   int       // rows that timed out
	trying bool      // inside TRY_CAST: a row that cannot be computed is just null
	fatal  error     // an error of the evaluation, not of a row
	regexs map[regexKey]regexEntry
	held   []arrow.Array
}

type regexKey struct {
	pattern string
	flags   regex.Flags
	full    bool
}

type regexEntry struct {
	re  *regex.Regexp
	err error
}

func (f *frame) start(ctx context.Context, data arrow.RecordBatch, n int, env Env) {
	f.ctx = ctx
	f.data = data
	f.n = n
	f.env = env
	f.live = nil
	f.fatal = nil
	f.slow = 0
	f.failed, f.clock = nil, time.Time{}
}

// now returns the current time, which is the same for all rows of a batch.
func (f *frame) now() time.Time {
	if f.clock.IsZero() {
		f.clock = f.env.Now()
	}
	return f.clock
}

// finish returns the error of the evaluation as a whole.
func (f *frame) finish() error {
	if f.fatal == nil {
		f.fatal = f.ctx.Err()
	}
	return f.fatal
}

func (f *frame) errors() error {
	if len(f.failed) == 0 {
		return nil
	}
	slices.SortFunc(f.failed, func(a, b RowError) int { return a.Row - b.Row })
	return RowErrors(f.failed)
}

// clear drops the references to the batch. It reports whether the frame is small enough to be reused.
func (f *frame) clear() bool {
	for _, a := range f.held {
		a.Release()
	}
	f.held = f.held[:0]
	f.data = nil
	f.ctx = nil
	f.bad = f.bad[:0]
	size := 0
	for i := range f.slots {
		f.slots[i].unload()
		size += f.slots[i].size()
	}
	return size <= maxKept
}

// out returns the vec of a slot, ready for values.
func (f *frame) out(slot int, n *node) *vec {
	v := &f.slots[slot]
	v.reset(n.typ, f.n)
	return v
}

// wanted reports whether the value of row i is needed.
func (f *frame) wanted(i int) bool { return f.live == nil || f.live[i] }

// fail records why row i cannot be computed. The first error wins.
func (f *frame) fail(i int, err error) {
	if f.trying || !f.wanted(i) {
		return
	}
	if len(f.bad) == 0 {
		f.bad = grow(f.bad, f.n)
		clear(f.bad)
	}
	if errors.Is(err, regex.ErrTimeout) {
		f.slow++
		if f.slow == maxSlow {
			f.fatal = fmt.Errorf("%d rows of one batch: %w", maxSlow, err)
		}
	}
	if !f.bad[i] {
		f.bad[i] = true
		f.failed = append(f.failed, RowError{i, err})
	}
}

// regex returns a compiled pattern that comes from a row.
func (f *frame) regex(pattern string, flags regex.Flags, full bool) (*regex.Regexp, error) {
	key := regexKey{pattern, flags, full}
	if e, ok := f.regexs[key]; ok {
		return e.re, e.err
	}
	if f.regexs == nil || len(f.regexs) >= maxRegexs {
		f.regexs = map[regexKey]regexEntry{}
	}
	key.pattern = string(append([]byte(nil), pattern...)) // a copy, because the row's memory is reused
	compile := regex.Compile
	if full {
		compile = regex.Full
	}
	re, err := compile(key.pattern, flags)
	f.regexs[key] = regexEntry{re, err}
	return re, err
}

// node is a compiled expression.
type node struct {
	typ      record.Type
	at       int
	src      syntax.Expr               // for messages
	value    *vec                      // the value of a constant
	literal  bool                      // a constant as written in the query, which is read as the type beside it
	inner    *node                     // the same value with more digits, see full
	quotient func(t record.Type) *node // if the value is a quotient: the same, rounded to a DECIMAL
	volatile bool                      // must not be computed at compile time
	column   int                       // 1 + the index of the column, if the node is just a column
	eval     func(f *frame) *vec
}

func (n *node) run(f *frame) *vec {
	if n.value != nil {
		return n.value
	}
	return n.eval(f)
}

func (n *node) constant() bool { return n.value != nil }

func (n *node) isNull() bool { return n.value != nil && n.value.isNull(0) }
