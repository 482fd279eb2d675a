package adjust

import (
	"cmp"
	"fmt"
	"sort"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// verdict says how a value relates to the limits of its column.
type verdict uint8

const (
	fits      verdict = iota
	inexact           // it has too many digits
	beyond            // it is less than the least value, or greater than the greatest
	unordered         // NaN
	hasNUL            // a text with the character U+0000
)

// action is what becomes of a value.
type action uint8

const (
	keep action = iota
	round
	clamp
	nullify
	strip  // its NUL characters are removed
	refuse // its row is rejected
)

// column adjusts the values of one input column.
type column struct {
	policy      Policy
	limits      fit.Limits // of the elements, for an array
	index       int
	name        string
	notNull     bool
	inKey       bool
	dispensable bool // the target does not need the value of an old row
	nested      bool // the values are the elements of an array
	scan        scanner
	print       textvalue.Print

	values  arrow.Array // of the current batch
	changes []change    // in the current batch
}

// change is a value that was replaced in a new row.
type change struct {
	row, at int32 // in the batch, and in column.values
	action  action
}

// prepare sets scan, unless all values of the input fit.
func (c *column) prepare(in record.Column) {
	if in.Type.Kind == record.Array {
		in.Type = *in.Type.Elem
		c.nested = true
		c.notNull = false
		if !c.limits.Precision.Array {
			c.limits = fit.Limits{Declared: c.limits.Declared, Infinite: true}
		}
		c.limits.Precision.Array = false
	}
	switch kind := in.Type.Kind; {
	case in.Verbatim && !kind.Numeric(): // only the writer knows the encoding
	case kind.Temporal():
		c.scan = timeScanner(c.policy, in, c.limits)
	case kind.Numeric(), kind == record.String && in.Numeral != nil:
		c.scan = numberScanner(c.policy, in, c.limits)
	case kind == record.String && c.policy.RemovesNUL:
		c.scan = nulScanner(in)
	}
	if c.scan != nil {
		c.print = textvalue.Printer(in.Type, textvalue.Options{DateTime: textvalue.DateTimeDashShort})
	}
}

// decide returns what becomes of a value that does not fit. If its row is rejected, way says what the user can do.
func (c *column) decide(v verdict) (a action, way *advice.Message) {
	p := c.policy
	switch {
	case v == inexact && p.Rounding == LeaveDigits:
		return keep, nil
	case v == hasNUL && c.inKey:
		return refuse, advice.New("a value in a key is never changed, because its row could replace another: correct it in the source")
	case v == hasNUL:
		return strip, nil
	case c.inKey:
		return refuse, advice.New("a value in a key is never changed, because its row could replace another: %s", fit.WiderType)
	case v == inexact && p.Rounding == RejectDigits:
		return refuse, advice.New("%s, or %s", fit.WiderType, fit.AllowRounding)
	case v == inexact:
		return round, nil
	case p.Range == Reject:
		return refuse, fit.ClampOrNull
	case p.Range == Clamp && v == unordered:
		return refuse, advice.New("NaN cannot be clamped: %s", advice.Set("out_of_range", "NULL").InSink())
	case p.Range == Clamp:
		return clamp, nil
	case c.notNull && v == unordered:
		return refuse, advice.New("the column is NOT NULL, and NaN cannot be clamped: correct the value in the source")
	case c.notNull:
		return refuse, advice.New("the column is NOT NULL: %s", advice.Set("out_of_range", "CLAMP").InSink())
	}
	return nullify, nil
}

// apply returns the adjusted column of a batch, or nil if no value changes. It adds the rejected rows to result.
func (c *column) apply(b *record.Batch, result *Result) arrow.Array {
	c.changes = c.changes[:0]
	c.values = b.Data.Column(c.index)
	if !c.nested {
		return c.scan(c.values, 0, c.values.Len(), func(at int, v verdict) action { return c.settle(b, at, at, v, result) })
	}
	list := c.values.(*array.List)
	c.values = list.ListValues()
	end := func(row int) int {
		_, to := list.ValueOffsets(row)
		return int(to)
	}
	from, _ := list.ValueOffsets(0)
	elements := c.scan(c.values, int(from), end(list.Len()-1), func(at int, v verdict) action {
		row := sort.Search(list.Len(), func(row int) bool { return end(row) > at })
		return c.settle(b, row, at, v, result)
	})
	if elements == nil {
		return nil
	}
	defer elements.Release()
	old := list.Data()
	data := array.NewData(old.DataType(), old.Len(), old.Buffers(), []arrow.ArrayData{elements.Data()}, list.NullN(), old.Offset())
	defer data.Release()
	return array.MakeFromData(data)
}

// settle decides about a value in a row, and notes the outcome.
func (c *column) settle(b *record.Batch, row, at int, v verdict, result *Result) action {
	a, way := c.decide(v)
	old := b.Kind(row).Alone() == record.Delete
	switch {
	case a == refuse && old && c.dispensable: // the target may have an earlier version of the row, which has to go
		return nullify
	case a == refuse:
		result.reject(b, row, c.problem(at, v, way))
	case a != keep && !old:
		c.changes = append(c.changes, change{int32(row), int32(at), a})
	}
	return a
}

func (c *column) problem(at int, v verdict, way *advice.Message) error {
	name := advice.Column(c.name)
	value := advice.Value(c.text(at))
	target := advice.Plain(cmp.Or(c.limits.Declared, "the target"))
	if v == hasNUL {
		return advice.Add(advice.Errorf("column %s: %s has a NUL character", name, value), "%s", way)
	}
	if v == inexact {
		return advice.Add(advice.Errorf("column %s: %s has more digits than %s keeps", name, value, target), "%s", way)
	}
	err := advice.Add(advice.Errorf("column %s: %s is beyond the range of %s", name, value, target), "%s", way)
	return advice.AddColumnType(err, "%s", fit.TextInNewTarget)
}

// text returns a value of the current batch as it was given.
func (c *column) text(at int) string {
	if s := record.SentinelAt(c.values, at); s != record.NoSentinel {
		return s.String()
	}
	return strings.ReplaceAll(fmt.Sprintf("%.60s", c.print(nil, c.values, at)), "\x00", `\0`)
}

var widenOrReject = advice.Define("%s, or %s to reject such rows", fit.WiderType, advice.Set("out_of_range", "REJECT").InSink())

// reports has the difference for each action that changes a value.
var reports = [...]report.Difference{
	round: {
		Code:  report.ValuesRounded,
		Cause: "the target's type keeps fewer digits, and rounding is ALLOW",
		Remedy: advice.Define("give the column a type with more digits, or %s to reject such rows",
			advice.Set("rounding", "REJECT").InSink()),
	},
	clamp: {
		Code:   report.ValuesChanged,
		Cause:  "values beyond the range of the target's type became its least or greatest value, because out_of_range is CLAMP",
		Remedy: widenOrReject,
	},
	strip: {
		Code:   report.ValuesChanged,
		Cause:  "NUL characters were removed, because remove_nul_characters is true",
		Remedy: "to keep them, store the column as bytes",
	},
	nullify: {
		Code:   report.ValuesNulled,
		Cause:  "values beyond the range of the target's type became null, because out_of_range is NULL",
		Remedy: widenOrReject,
	},
}

// differences counts the changes in the rows of the current batch that are not rejected.
func (c *column) differences(b *record.Batch, rejected []error) (out []report.Difference) {
	counted := reports
	for _, change := range c.changes {
		if rejected != nil && rejected[change.row] != nil {
			continue
		}
		d := &counted[change.action]
		if d.Count == 0 {
			d.Example = c.text(int(change.at))
		}
		d.Count++
	}
	for _, d := range counted {
		if d.Count > 0 {
			d.Table = b.Schema.Table()
			d.Column = c.name
			out = append(out, d)
		}
	}
	return out
}
