package elasticsearch

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
	"seikan/engine/plugin/typemap"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// form is how the texts of a STRING column are sent.
type form uint8

const (
	asString   form = iota
	asOriginal      // the objects and arrays that were read from an index are embedded
	asObject        // likewise, because the field takes nothing else
	asJSON          // the field is a JSON field of the sink's own, see json.go
)

// layout says how the rows of one version of a table are written to an index. It is safe for concurrent use.
type layout struct {
	mapping mapping
	input   *record.Schema
	table   *record.Schema // input with the forms that the index keeps
	members []*member      // one for each column
}

// member is a column as a member of the documents.
type member struct {
	name      []byte // as in JSON, with its colon; nil for the ID
	field     field
	mapped    bool
	form      form
	precision fit.Precision
	// changed is counted for each value that is rounded or escaped.
	changed report.Difference
	dates   *dates // nil if all times are sent in ISO 8601
	// cut is counted for each value with a time that its format truncates.
	cut report.Difference
	// loss is reported and cleared when the column has its first value.
	loss atomic.Pointer[report.Difference]
}

// newLayout decides from the mapping alone, never from the mode of the job, so that all writers of an index agree.
func (t *target) newLayout(table *record.Schema, m mapping) *layout {
	l := &layout{mapping: m, input: table, table: t.keptForms(table, m)}
	for _, c := range l.table.Columns {
		own := &member{}
		l.members = append(l.members, own)
		if c.Name == idField {
			continue
		}
		own.name = append(textvalue.AppendJSONString(nil, c.Name), ':')
		own.field, own.mapped = field{Properties: m.Properties}.find(c.Name)
		own.form = t.formOf(c, own, m)
		original, copied, _ := t.original(c.Name, m.encoding())
		var read field
		if copied && slices.Contains(t.origin.unchanged, c.Name) {
			read = original
		}
		own.dates = datesOf(c.Name, c.Type, own.field, read)
		own.cut = report.Difference{Code: report.ValuesRounded, Column: c.Name,
			Cause:  "the date format of the field keeps fewer digits, so times are truncated",
			Remedy: "write to an index whose format includes strict_date_optional_time"}
		asInSource := copied && original.declared() == own.field.declared()
		if own.mapped && own.form == asString && !own.isChosenFor(c) && !asInSource {
			own.precision = own.field.precision()
			own.precision.Array = c.Type.Kind == record.Array
		}
		own.changed = changeOf(c, own)
		if d, lost := lossOf(c, own); lost {
			d.Table = table.Table()
			own.loss.Store(&d)
		}
	}
	return l
}

func (t *target) formOf(c record.Column, own *member, m mapping) form {
	original, copied, isJSON := t.original(c.Name, m.encoding())
	switch {
	case c.Type.Kind != record.String:
		return asString
	case slices.Contains(m.Meta.JSON, c.Name):
		return asJSON
	case copied && original.opaque() && !isJSON:
		return asOriginal
	case own.mapped && own.field.takesObjects():
		return asObject
	}
	return asString
}

// isChosenFor reports whether the field has the type that the job names for its column.
func (m *member) isChosenFor(c record.Column) bool { return chosenType(c, true) == m.field.declared() }

// exactTest returns the test for the values whose digits the field indexes, or nil if these are all.
func (m *member) exactTest(t record.Type) fit.ValueTest {
	isTimestamp := t.Kind == record.Timestamp || t.Kind == record.TimestampTZ
	if !isTimestamp || m.precision.Kind != record.Timestamp || m.field.declared() != preciseDate {
		return m.precision.Test(t)
	}
	perMilli, last := int64(1e3), int64(math.MaxInt64/1000)
	if t.Nanos() {
		perMilli, last = 1e6, math.MaxInt64
	}
	return func(values arrow.Array, row int) bool { // the subfield ignores the times beyond its range
		at := int64(values.(*array.Timestamp).Value(row))
		return (at >= 0 && at <= last) || at%perMilli == 0
	}
}

func changeOf(c record.Column, own *member) report.Difference {
	switch own.form {
	case asJSON:
		return report.Difference{Code: report.TypePoorer, Column: c.Name,
			Cause:  "the field cannot take some JSON values, so they are stored as text that is marked with " + escapeMember,
			Remedy: unifyShapes}
	case asObject:
		return report.Difference{Code: report.ValuesRounded, Column: c.Name,
			Cause:  "merging rounds the numbers in JSON to 15 digits",
			Remedy: replaceDocuments}
	}
	return report.Difference{Code: report.ValuesRounded, Column: c.Name,
		Cause:  fmt.Sprintf("values have more digits than a %s field indexes; only _source keeps them", own.field.declared()),
		Remedy: roundOrRefine}
}

var unifyShapes = advice.Define("to search in all values, give them one shape %s; for long fractions, %s",
	fit.InTransform, advice.Set("write_mode", "replace"))

var replaceDocuments = advice.Define("%s", advice.Set("write_mode", "replace"))

var roundOrRefine = advice.Define("round the values %s, or write to an index with a finer type, such as double, or date_nanos from 1970",
	fit.InTransform)

func lossOf(c record.Column, own *member) (report.Difference, bool) {
	element := elementOf(c)
	switch {
	case own.form != asString:
		return report.Difference{}, false
	case own.field.isDate() && element.Type.Kind == record.Timestamp && typemap.ClassOf(element) == typemap.Instants && !own.isChosenFor(c):
		return report.Difference{Code: report.TimesShifted, Origin: report.Predicted, Column: c.Name,
			Cause:  "instants are sent as local times of the source's zone, which the index takes for UTC",
			Remedy: fit.ExactSource + ", then delete the index and copy it again"}, true
	case own.mapped:
		return types.Loss(element, own.field.declared())
	case element.Content == record.JSON: // a dynamic template may do better for other texts
		return types.Loss(element, "text")
	}
	return report.Difference{}, false
}

// maxLayouts bounds the memory of a sink whose index depends on the rows.
const maxLayouts = 1000

// layouts caches the layouts of a sink by the name of the index.
type layouts struct {
	mu     sync.Mutex
	byName map[string]*layout
}

func (c *layouts) get(index string) *layout {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.byName[index]
}

func (c *layouts) put(index string, l *layout) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.byName == nil || len(c.byName) >= maxLayouts {
		c.byName = map[string]*layout{}
	}
	c.byName[index] = l
}

func (c *layouts) remove(index string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.byName, index)
}

func (c *layouts) clear() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.byName = nil
}

// policy returns the retries for the requests of a writer.
func (s *sink) policy(task plugin.Task) retry.Policy {
	policy := *cmp.Or(s.Retry, new(retry.Outage(nil)))
	policy.Log = task.Log
	return policy
}

// readMapping returns an empty mapping if the server refuses the request, because a writer may lack the privilege.
func (s *sink) readMapping(ctx context.Context, task plugin.Task, index string) (m mapping, _ error) {
	err := s.policy(task).Do(ctx, func() (err error) {
		m, err = s.target.mappingOf(ctx, index)
		if retry.IsPermanent(err) {
			return nil
		}
		return err
	})
	if err != nil {
		return m, fmt.Errorf("read the mapping: %w", err)
	}
	return m, nil
}

// layoutOf returns the layout of a batch in an index. It maps the JSON fields that get their first values, and reports losses.
func (s *sink) layoutOf(ctx context.Context, task plugin.Task, index string, b *record.Batch) (*layout, error) {
	l := s.layouts.get(index)
	switch {
	case l == nil:
		if err := s.checkKeyEncoding(ctx, task, index); err != nil {
			return nil, err
		}
		if err := s.reportUnlikeIDs(ctx, task, index, b.Schema); err != nil {
			return nil, err
		}
		if s.compareWith != nil {
			s.compareWith(ctx, index)
		}
		m, err := s.readMapping(ctx, task, index)
		if err != nil {
			return nil, err
		}
		l = s.target.newLayout(b.Schema, m)
	case l.input != b.Schema:
		l = s.target.newLayout(b.Schema, l.mapping)
	}
	for i, c := range b.Schema.Columns {
		if own := l.members[i]; own.form != asJSON || own.mapped {
			continue
		}
		candidates := fieldsFor(c, b.Data.Column(i))
		if candidates == nil {
			continue
		}
		var m mapping
		err := s.policy(task).Do(ctx, func() (err error) {
			m, err = s.target.mapField(ctx, index, c.Name, candidates)
			return err
		})
		if err != nil {
			return nil, advice.Errorf("map field %s: %w", advice.Field(c.Name), err)
		}
		l = s.target.newLayout(b.Schema, m)
	}
	s.layouts.put(index, l)
	for i, own := range l.members {
		values := b.Data.Column(i)
		if d := own.loss.Load(); d != nil && values.NullN() < values.Len() && own.loss.CompareAndSwap(d, nil) {
			task.Report(*d)
		}
	}
	return l, nil
}

// fieldsFor returns the mappings that take most values of a JSON column, or nil if the values need no mapping.
func fieldsFor(c record.Column, values arrow.Array) []field {
	if c.Objects {
		return objectFields
	}
	var shapes shaper
	var objects, others int
	for row := range values.Len() {
		if values.IsNull(row) {
			continue
		}
		switch found := shapes.shapeOf([]byte(values.(*array.String).Value(row))); {
		case found&(hasObjects|hasScalars) == hasScalars:
			others++
		case found != 0:
			objects++
		}
	}
	switch {
	case others > objects:
		return scalarFields
	case objects > 0:
		return objectFields
	}
	return nil
}

// mapField gives a field the first mapping that the server accepts, unless another writer has mapped it. It returns the
// mapping of the index after that.
func (c *client) mapField(ctx context.Context, index, name string, candidates []field) (mapping, error) {
	var refusal error
	for _, f := range candidates {
		err := c.call(ctx, "PUT", indexPath(index)+"/_mapping", object{"properties": object{name: f}}, nil)
		if err != nil && !retry.IsPermanent(err) {
			return mapping{}, err
		}
		refusal = cmp.Or(refusal, err)
		m, err := c.mappingOf(ctx, index)
		if _, mapped := (field{Properties: m.Properties}).find(name); mapped || err != nil {
			return m, err
		}
	}
	return mapping{}, cmp.Or(refusal, fmt.Errorf("index %s lacks the field", index))
}

// Limits implements plugin.LimitedSink. Its only precisions are those of date formats, because _source keeps the digits
// that a field ignores.
func (s *sink) Limits(ctx context.Context, task plugin.Task, input *record.Schema) ([]fit.Limits, error) {
	var m mapping
	if !s.target.perRow {
		index, err := s.filled(ctx, task)
		if err != nil {
			return nil, err
		}
		if m, err = s.readMapping(ctx, task, index); err != nil {
			return nil, err
		}
	}
	limits := make([]fit.Limits, len(input.Columns))
	for i, c := range input.Columns {
		f, mapped := field{Properties: m.Properties}.find(c.Name)
		if !mapped {
			var err error
			if f, err = fieldFor(c, false, "float"); err != nil {
				return nil, err
			}
		}
		limits[i] = types.Limits(f.declared())
		limits[i].Precision = datesOf(c.Name, c.Type, f, field{}).precision()
		limits[i].Precision.Array = c.Type.Kind == record.Array && limits[i].Precision.Kind != record.Null
	}
	return limits, nil
}
