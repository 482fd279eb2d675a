package convert

import (
	"bytes"
	"encoding/json"
	"fmt"
	"time"
	"unicode/utf8"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// conversion converts the values of one column.
type conversion struct {
	index    int
	from, to record.Column
	target   Target
	exact    fit.Column

	read     record.Type     // of the values once literals has interpreted them
	literals plugin.Literals // nil unless the column has literals
	usual    textvalue.Print // of read
	special  textvalue.Print // nil unless the column may have values that its type lacks
}

// newConversion returns the conversion of column i of a table. source is where its rows come from, or nil.
func newConversion(source plugin.Source, table *record.Schema, i int, target Target) (*conversion, error) {
	from := table.Columns[i]
	c := &conversion{index: i, from: from, target: target, read: from.Type, exact: fit.Of(from.Name, target.Type)}
	c.to = record.Column{Name: from.Name, Type: target.Type, NotNull: from.NotNull, Default: from.Default, Comment: from.Comment}
	c.to.Content = target.Content
	if target.Type.Kind == record.TimestampTZ {
		c.exact.Zone = from.Zone
	}
	if v := plugin.ResolveSource(source).VerbatimSource; v != nil && from.Verbatim {
		if err := c.readVerbatim(v, table.Table()); err != nil {
			return nil, err
		}
	}
	c.usual = textvalue.Printer(c.read, textvalue.Options{DateTime: textvalue.DateTimeDashShort})
	return c, nil
}

// readVerbatim asks a source how to interpret the values that it delivers for a database of its own kind.
func (c *conversion) readVerbatim(source plugin.VerbatimSource, table string) error {
	c.special = source.Printer(c.from)
	c.literals = source.Literals(c.from)
	logical, _ := source.Logical(table)
	if logical == nil || logical.Index(c.from.Name) < 0 || c.wantsAnyText() {
		return nil
	}
	usual := logical.Columns[logical.Index(c.from.Name)].Type
	switch {
	case c.literals != nil:
		c.read = usual
	case usual.Kind == record.Array && c.read.Kind == record.String:
		return fmt.Errorf("between databases of one kind, the array %s of table %s can only become a string", c.from.Name, table)
	}
	return nil
}

func (c *conversion) wantsAnyText() bool {
	return c.target.Type.Kind == record.String && c.target.Content == ""
}

// print appends an input value as its source shows it.
func (c *conversion) print(dst []byte, values arrow.Array, row int) []byte {
	switch sentinel := record.SentinelAt(values, row); {
	case c.literals != nil:
		return append(dst, values.ValueStr(row)...)
	case c.special != nil:
		return c.special(dst, values, row)
	case sentinel != record.NoSentinel:
		return append(dst, sentinel.String()...)
	}
	return c.usual(dst, values, row)
}

// apply returns the converted values, which the caller releases. It calls reject, possibly twice, for each row that
// does not fit.
func (c *conversion) apply(values arrow.Array, reject func(row int)) arrow.Array {
	if c.literals != nil {
		values = c.interpret(values, reject)
		defer values.Release()
	}
	c.rejectIrregular(values, reject)
	if c.target.Type.Kind == record.String {
		return c.texts(values, reject)
	}
	out, _ := c.exact.Convert(values, c.read, func(row int, _ error) { reject(row) }) // no null becomes empty
	return out
}

// interpret returns literals as values of c.read.
func (c *conversion) interpret(literals arrow.Array, reject func(row int)) arrow.Array {
	values := c.literals.Convert(literals, c.read)
	for row := range values.Len() {
		if values.IsNull(row) && literals.IsValid(row) {
			reject(row)
		}
	}
	return values
}

// rejectIrregular rejects the numbers that stand for values such as infinity, unless their names are written.
func (c *conversion) rejectIrregular(values arrow.Array, reject func(row int)) {
	kind := c.read.Kind
	if kind != record.Array && kind != record.Decimal && !kind.Temporal() {
		return
	}
	named := c.wantsAnyText() && kind != record.Array
	passesSentinels := c.read.Equal(c.target.Type)
	var own, usual []byte
	for row := range values.Len() {
		irregular := false
		switch {
		case values.IsNull(row):
		case c.special != nil && !named:
			own = c.special(own[:0], values, row)
			usual = c.usual(usual[:0], values, row)
			irregular = !bytes.Equal(own, usual)
		case c.special == nil && c.from.Verbatim:
			irregular = beforeYearZero(values, row)
		case !named && !passesSentinels:
			irregular = fit.HasSentinel(values, row)
		}
		if irregular {
			reject(row)
		}
	}
}

var yearZero = arrow.Timestamp(time.Date(0, 1, 1, 0, 0, 0, 0, time.UTC).UnixMicro())

// beforeYearZero recognizes the timestamp with which a verbatim source marks an invalid one, such as MySQL's zero.
func beforeYearZero(values arrow.Array, row int) bool {
	times, ok := values.(*array.Timestamp)
	return ok && times.DataType().(*arrow.TimestampType).Unit == arrow.Microsecond && times.Value(row) < yearZero
}

// texts returns values as a STRING with the content of the target.
func (c *conversion) texts(values arrow.Array, reject func(row int)) arrow.Array {
	if c.wantsAnyText() && c.read.Kind == record.String {
		values.Retain()
		return values
	}
	b := array.NewStringBuilder(memory.DefaultAllocator)
	defer b.Release()
	b.Reserve(values.Len())
	var text []byte
	for row := range values.Len() {
		if values.IsNull(row) {
			b.AppendNull()
			continue
		}
		var valid bool
		if text, valid = c.text(text[:0], values, row); !valid {
			reject(row)
		}
		b.BinaryBuilder.Append(text)
	}
	return b.NewArray()
}

var uuidText = lazyregexp.New(`^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$`)

const uuidBytes = 16

// text appends one value to an empty dst, and reports whether the target can hold it.
func (c *conversion) text(dst []byte, values arrow.Array, row int) ([]byte, bool) {
	binary, isBinary := values.(*array.Binary)
	switch {
	case isBinary && c.target.Content == record.UUID && binary.ValueLen(row) == uuidBytes:
		v := binary.Value(row)
		return fmt.Appendf(dst, "%x-%x-%x-%x-%x", v[:4], v[4:6], v[6:8], v[8:10], v[10:]), true
	case isBinary && c.read.Kind == record.Bytes:
		dst = append(dst, binary.Value(row)...)
	case c.target.Content == record.JSON && c.read.Kind != record.String:
		dst = textvalue.AppendJSON(dst, c.read, values, row)
	case c.literals != nil:
		dst = c.usual(dst, values, row)
	default:
		dst = c.print(dst, values, row)
	}
	switch c.target.Content {
	case record.UUID:
		dst = bytes.ToLower(dst)
		return dst, uuidText.Match(dst)
	case record.JSON:
		return dst, utf8.Valid(dst) && json.Valid(dst)
	}
	return dst, utf8.Valid(dst)
}
