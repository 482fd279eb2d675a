package fit

import (
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// Column describes the values that a column, or a part of a nested one, can hold.
type Column struct {
	Name     string
	Declared string // the target's name for the type
	Type     record.Type
	// Children describe the element of an ARRAY, the key and value of a MAP, or the fields of a ROW.
	Children []Column
	NotNull  bool
	// NullBecomesEmpty indicates that the target stores an empty value for null. Table.Convert counts such values.
	NullBecomesEmpty bool
	// Min and Max, unless equal, limit an integer, date or timestamp in the unit of Type.
	Min, Max int64
	// Step, unless 0, is the resolution of a timestamp in the unit of Type.
	Step int64
	// Zone converts between TIMESTAMP and TIMESTAMP_TZ; nil means UTC.
	Zone *time.Location
	// Binary indicates that a STRING holds any bytes.
	Binary bool
	// Accepts, unless nil, is asked about each converted value that is not null.
	Accepts func(values arrow.Array, row int) bool
	// Spell, unless nil, returns the form in which a STRING is sent, or false if it is invalid.
	Spell func(text string) (string, bool)

	limits Limits // see Within
}

// Of returns a column that holds all values of a type.
func Of(name string, t record.Type) Column {
	c := Column{Name: name, Declared: t.String(), Type: t}
	for _, f := range parts(t) {
		c.Children = append(c.Children, Of(f.Name, f.Type))
	}
	return c
}

// Nested returns a column of the kind ARRAY, MAP or ROW.
func Nested(kind record.Kind, children ...Column) Column {
	c := Column{Children: children, Type: record.Of(kind)}
	switch kind {
	case record.Array:
		c.Type = record.ArrayOf(children[0].Type)
	case record.Map:
		c.Type = record.MapOf(children[0].Type, children[1].Type)
	case record.Row:
		for _, child := range children {
			c.Type.Fields = append(c.Type.Fields, record.Field{Name: child.Name, Type: child.Type})
		}
	}
	return c
}

// Plain returns the ARRAY, MAP or BYTES as which a vector is stored, and other types unchanged.
func Plain(t record.Type) record.Type {
	if t.Kind > record.Row {
		t, _ = record.FromArrow(t.Arrow()) // each vector has an equivalent
	}
	return t
}

// parts returns the children of a type, in the order of Column.Children.
func parts(t record.Type) []record.Field {
	t = Plain(t)
	switch t.Kind {
	case record.Array:
		return []record.Field{{Type: *t.Elem}}
	case record.Map:
		return []record.Field{{Type: *t.Key}, {Type: *t.Elem}}
	}
	return t.Fields
}

// sameShape reports whether a nested type can be converted part by part.
func (c *Column) sameShape(from record.Type) bool {
	return c.Children != nil && Plain(from).Kind == Plain(c.Type).Kind &&
		slices.EqualFunc(c.Children, parts(from), func(a Column, b record.Field) bool { return a.Name == b.Name })
}

// For returns c as it takes the values of a type: where these are BYTES, so is a Binary string.
func (c Column) For(from record.Type) Column {
	if c.Binary && Plain(from).Kind == record.Bytes {
		c.Type = record.Of(record.Bytes)
	} else if c.sameShape(from) {
		c.Children = slices.Clone(c.Children)
		for i, f := range parts(from) {
			c.Children[i] = c.Children[i].For(f.Type)
		}
		c.Type = Nested(c.Type.Kind, c.Children...).Type
	}
	return c
}

// ValueError is the error of Column.Convert for a value that does not fit.
type ValueError struct {
	Column string
	Err    error // does not name the column
}

// Error returns the name of the column and the problem.
func (e *ValueError) Error() string { return "column " + e.Column + ": " + e.Err.Error() }

// Parts implements advice.Structured.
func (e *ValueError) Parts() *advice.Message {
	return advice.New("column %s: %w", advice.Column(e.Column), e.Err)
}

// Convert returns values as c.Type, without a copy if possible. It calls reject, possibly twice, for each row that does not
// fit and whose result is undefined. emptied has the row of each null that becomes empty. The caller releases the result.
func (c *Column) Convert(
	values arrow.Array, from record.Type, reject func(row int, err error),
) (out arrow.Array, emptied []int) {
	out = c.convert(values, Plain(from), func(row int) { emptied = append(emptied, row) }, func(row int) {
		value := strings.ToValidUTF8(string(textvalue.AppendJSON(nil, from, values, row)), "\uFFFD")
		err := advice.Errorf("%.100s does not fit the type %s", advice.Value(value), advice.Plain(c.Declared))
		reject(row, &ValueError{Column: c.Name, Err: err})
	})
	return out, emptied
}

func (c *Column) convert(values arrow.Array, from record.Type, emptied, reject func(row int)) arrow.Array {
	var out arrow.Array
	switch {
	case c.sameShape(from):
		out = c.convertParts(values, from, emptied, reject)
	case c.Children != nil:
		textType := c.wallClock().Type
		parsed := throughText(values, from, textType, reject)
		defer parsed.Release()
		out = c.convertParts(parsed, textType, emptied, reject)
	default:
		out = c.convertScalar(values, from, reject)
	}
	if c.Spell != nil {
		out = c.spell(out.(*array.String), reject)
	}
	if c.NullBecomesEmpty && out.NullN() > 0 {
		for row := range out.Len() {
			if out.IsNull(row) {
				emptied(row)
			}
		}
	}
	c.checkConstraints(out, reject)
	c.checkRange(out, reject)
	return out
}

// wallClock returns c with TIMESTAMP in place of each TIMESTAMP_TZ whose texts are local times.
func (c Column) wallClock() Column {
	if c.Type.Kind == record.TimestampTZ && !c.inUTC() {
		c.Type.Kind = record.Timestamp
	} else if c.Children != nil {
		children := make([]Column, len(c.Children))
		for i, child := range c.Children {
			children[i] = child.wallClock()
		}
		c.Type = Nested(c.Type.Kind, children...).Type
	}
	return c
}

// convertParts converts the children of nested values, and keeps their offsets and nulls.
func (c *Column) convertParts(values arrow.Array, from record.Type, emptied, reject func(row int)) arrow.Array {
	parent := values.Data()
	isMap := values.DataType().ID() == arrow.MAP
	members := parent // has a child for each part
	if isMap {
		members = parent.Children()[0]
	}
	byEntry := func(byRow func(row int)) func(entry int) {
		return func(entry int) {
			if row, found := rowOfEntry(values, entry); found && values.IsValid(row) {
				byRow(row)
			}
		}
	}
	var children []arrow.ArrayData
	for i, f := range parts(from) {
		child := array.MakeFromData(members.Children()[i])
		defer child.Release()
		converted := c.Children[i].convert(child, Plain(f.Type), byEntry(emptied), byEntry(reject))
		defer converted.Release()
		children = append(children, converted.Data())
	}
	t := c.Type.Arrow()
	if isMap {
		entries := relabel(members, t.(*arrow.MapType).Elem(), children...)
		defer entries.Release()
		children = []arrow.ArrayData{entries.Data()}
	}
	return relabel(parent, t, children...)
}

// rowOfEntry returns the row of nested values that an entry of a child array belongs to. It returns false if there is
// none, because the children of a slice keep the entries of the rows around it.
func rowOfEntry(values arrow.Array, entry int) (row int, found bool) {
	list, isList := values.(array.ListLike)
	if !isList {
		row = entry - values.Data().Offset()
		return row, row >= 0 && row < values.Len()
	}
	if values.DataType().ID() == arrow.MAP {
		entry -= values.Data().Children()[0].Offset()
	}
	row = sort.Search(list.Len(), func(row int) bool {
		_, end := list.ValueOffsets(row)
		return int64(entry) < end
	})
	if row == list.Len() {
		return 0, false
	}
	start, _ := list.ValueOffsets(row)
	return row, int64(entry) >= start
}

// checkConstraints applies NotNull and Accepts.
func (c *Column) checkConstraints(values arrow.Array, reject func(row int)) {
	hasForbiddenNulls := c.NotNull && values.NullN() > 0
	if !hasForbiddenNulls && c.Accepts == nil {
		return
	}
	for row := range values.Len() {
		if values.IsNull(row) {
			if c.NotNull {
				reject(row)
			}
		} else if c.Accepts != nil && !c.Accepts(values, row) {
			reject(row)
		}
	}
}

// checkRange applies Min, Max and Step.
func (c *Column) checkRange(values arrow.Array, reject func(row int)) {
	bounded := c.Min != c.Max
	coarse := c.Step > 1
	if !bounded && !coarse {
		return
	}
	integerAt := storedIntegers(values)
	for row := range values.Len() {
		v := integerAt(row)
		outside := bounded && (v < c.Min || v > c.Max)
		betweenSteps := coarse && v%c.Step != 0
		if (outside || betweenSteps) && values.IsValid(row) {
			reject(row)
		}
	}
}

// spell applies Spell, and releases texts.
func (c *Column) spell(texts *array.String, reject func(row int)) arrow.Array {
	defer texts.Release()
	return build(texts, c.Type, func(b array.Builder, row int) {
		text, valid := c.Spell(texts.Value(row))
		b.(*array.StringBuilder).Append(text)
		if !valid {
			reject(row)
		}
	})
}
