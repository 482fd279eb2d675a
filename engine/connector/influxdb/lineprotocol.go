package influxdb

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/bulk"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// The characters that the line protocol escapes with a backslash.
const (
	inMeasurement = ", "
	inTag         = ", ="
	inFieldKey    = `, ="`
	inString      = `\"`
)

func appendEscaped(dst, text []byte, special string) []byte {
	for {
		i := bytes.IndexAny(text, special)
		if i < 0 {
			return append(dst, text...)
		}
		dst = append(append(dst, text[:i]...), '\\', text[i])
		text = text[i+1:]
	}
}

// checkUnquoted fails for a name or tag value that the line protocol cannot express: outside quotes, a backslash has no escape.
func checkUnquoted(text []byte) error {
	if len(text) == 0 {
		return advice.Errorf("it is empty")
	}
	for i, c := range text {
		if c == '\n' || (c == '\\' && (i+1 == len(text) || strings.IndexByte(inFieldKey, text[i+1]) >= 0)) {
			return advice.Errorf("it has a line break, or a backslash at its end or before a comma, space, quote or equals sign")
		}
	}
	return nil
}

func checkName(name string) error {
	if strings.ContainsFunc(name, unicode.IsControl) {
		return advice.Errorf("it has a control character")
	}
	return checkUnquoted([]byte(name))
}

// mapping says how the rows of a table become points.
type mapping struct {
	measurement string
	time        string // a column, or "" for the time of writing
	tags        []string
	unit        int64 // see epochUnit
	unitGiven   bool
	rounds      bool // rounding = ALLOW
	isKeyed     bool // see identifies
	merges      *mergeWatch
	client      *client
	place       uint64 // the hash of the database and the retention policy
	log         *slog.Logger
	warnings    plugin.WarnOnce
}

// layout is a mapping for particular columns.
type layout struct {
	measurement  []byte
	tags, fields []member
}

// member is a tag or a field.
type member struct {
	record.Column
	index    int
	declared string             // see types
	rounded  *report.Difference // nil if a decimal with too many digits is rejected
	prefix   []byte             // ",name="
	print    textvalue.Print
}

func (m *mapping) layout(table *record.Schema) (l layout, err error) {
	err = checkName(m.measurement)
	if strings.HasPrefix(m.measurement, "#") {
		err = errors.New("# starts a comment")
	}
	if err != nil {
		return l, fmt.Errorf("%q cannot be the name of a measurement: %w", m.measurement, err)
	}
	for _, name := range append([]string{m.time}, m.tags...) {
		if name != "" && table.Index(name) < 0 {
			return l, fmt.Errorf("there is no column %q for key_time or key_tags; the columns are %s", name, strings.Join(table.Names(), ", "))
		}
	}
	for i, c := range table.Columns {
		if c.Name == m.time {
			continue
		}
		err = checkName(c.Name)
		if c.Name == timeColumn {
			err = errors.New("the name is reserved") // the server would drop the field silently
		}
		if err != nil {
			return l, fmt.Errorf("column %q cannot be a tag or field: %w; rename it", c.Name, err)
		}
		members, special := &l.fields, inFieldKey
		if slices.Contains(m.tags, c.Name) {
			members, special = &l.tags, inTag
		}
		declared, err := m.declared(c)
		if err != nil {
			return l, err
		}
		var rounded *report.Difference
		if m.rounds && c.Type.Kind == record.Decimal {
			rounded = &report.Difference{Code: report.ValuesRounded, Column: c.Name,
				Cause: "decimals are rounded to fit a float field", Remedy: "cast the column to STRING"}
		}
		*members = append(*members, member{
			declared: declared,
			rounded:  rounded,
			Column:   c,
			index:    i,
			prefix:   append(appendEscaped([]byte{','}, []byte(c.Name), special), '='),
			print:    textvalue.Printer(c.Type, textvalue.Options{Base64: true}),
		})
	}
	if len(l.fields) == 0 {
		return l, errors.New("a point needs a field, but all columns are in key_time or key_tags")
	}
	slices.SortFunc(l.tags, func(a, b member) int { return strings.Compare(a.Name, b.Name) }) // spares the server the sorting
	l.measurement = appendEscaped(nil, []byte(m.measurement), inMeasurement)
	return l, nil
}

func (m *mapping) encoder(ctx context.Context, task plugin.Task, b *record.Batch) (bulk.Encoder, error) {
	l, err := m.layout(b.Schema)
	if err != nil {
		return nil, retry.Permanent(err)
	}
	e := &lineEncoder{layout: l, columns: b.Data.Columns()}
	timeOf := m.times(b)
	var differs func(line []byte, series int, at int64) *report.Difference
	return func(dst []byte, row int, _ bool) (bulk.Change, error) {
		at, badTime := timeOf(row)
		dst, badTag := e.appendSeries(dst, row)
		series := len(dst)
		var c bulk.Change
		dst, badField := e.appendFields(dst, row, &c)
		if err := cmp.Or(badTime, badTag, badField); err != nil {
			return bulk.Change{}, err
		}
		if differs == nil {
			differs = m.finder(ctx, task, at)
		}
		if d := differs(dst, series, at); b.Kind(row) == record.Insert {
			c.Differs = d
		}
		if c.Differs != &pointsMerge && m.doubtsUnit(b, row, at) {
			c.Differs = &pointsIn1970
		}
		c.Data = append(strconv.AppendInt(append(dst, ' '), at, 10), '\n')
		return c, nil
	}, nil
}

// lineEncoder writes the tags and fields of a batch, and omits nulls.
type lineEncoder struct {
	layout
	columns []arrow.Array
	text    []byte
}

// load sets text to a value, and returns false for null.
func (e *lineEncoder) load(m *member, row int) bool {
	if m.Type.Kind == record.Null || e.columns[m.index].IsNull(row) {
		return false
	}
	e.text = m.print(e.text[:0], e.columns[m.index], row)
	return true
}

func (e *lineEncoder) appendSeries(dst []byte, row int) ([]byte, error) {
	dst = append(dst, e.measurement...)
	for i := range e.tags {
		if tag := &e.tags[i]; e.load(tag, row) {
			if err := checkUnquoted(e.text); err != nil {
				return dst, advice.Errorf("column %s: %.100q cannot be a tag: %w", advice.Column(tag.Name), advice.Value(e.text), err)
			}
			dst = appendEscaped(append(dst, tag.prefix...), e.text, inTag)
		}
	}
	return dst, nil
}

func (e *lineEncoder) appendFields(dst []byte, row int, c *bulk.Change) ([]byte, error) {
	start := len(dst)
	for i := range e.fields {
		field := &e.fields[i]
		if !e.load(field, row) {
			continue
		}
		dst = append(dst, field.prefix...)
		switch field.declared {
		case integerField:
			dst = append(append(dst, e.text...), 'i')
		case floatField:
			if err := e.checkFloat(field, c); err != nil {
				return dst, err
			}
			dst = append(dst, e.text...)
		case booleanField:
			dst = append(dst, e.text...)
		default:
			dst = append(appendEscaped(append(dst, '"'), e.text, inString), '"')
		}
	}
	if len(dst) == start {
		return dst, advice.Errorf("a point needs a field, but all fields are null")
	}
	dst[start] = ' '
	return dst, nil
}

// checkFloat fails for a text that a float field cannot hold, unless it may be rounded, which it adds to c.
func (e *lineEncoder) checkFloat(field *member, c *bulk.Change) error {
	var accept *advice.Message
	switch {
	case bytes.ContainsAny(e.text, "NI"): // NaN, Infinity
		accept = advice.Set(plugin.OutOfRangeOption.Key, plugin.RangeNull).InSink()
	case field.Type.Kind != record.Decimal || textvalue.FitsFloat(e.text, 64):
		return nil
	case field.rounded != nil:
		c.Also = append(c.Also, field.rounded)
		return nil
	default:
		accept = fit.AllowRounding
	}
	err := advice.Errorf("column %s: %s does not fit a float field", advice.Column(field.Name), advice.Value(e.text))
	return advice.AddColumnType(err, "cast the column to STRING, or %s", accept)
}
