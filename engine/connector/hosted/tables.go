package hosted

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"

	"seikan/engine/connector/framework/jvm"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// This file reads and writes the definitions of tables, like Tables.java.

// tableReader reads the tables of a source.
type tableReader struct {
	values jvm.Values
	asText bool // the column that is being read has decimals that no DECIMAL holds
	err    error
}

// table returns the next table, and its columns whose decimals are texts.
func (r *tableReader) table() (t *record.Schema, asText []string) {
	in := &r.values
	t = &record.Schema{Path: record.TablePath{Database: in.Text(), Schema: in.Text(), Table: in.Text()}, Comment: in.Text()}
	for range in.Number() {
		r.asText = false
		c := record.Column{Name: in.Text(), Comment: in.Text(), NotNull: in.Number() == 0}
		length := in.Next().Number
		c.Type = r.columnType(in.Number() != 0)
		hasLength := c.Type.Kind == record.String || c.Type.Kind == record.Bytes
		if r.asText {
			asText = append(asText, c.Name)
		} else if hasLength && length > 0 {
			c.Length = &length
		}
		t.Columns = append(t.Columns, c)
	}
	isAbsent := func(column string) bool {
		return !slices.ContainsFunc(t.Columns, func(c record.Column) bool { return c.Name == column })
	}
	key := record.PrimaryKey{Name: in.Text(), Columns: readTexts(in)}
	if key.Columns != nil && !slices.ContainsFunc(key.Columns, isAbsent) {
		t.PrimaryKey = &key
	}
	t.PartitionKeys = readTexts(in)
	for kind := in.Text(); kind != ""; kind = in.Text() {
		index := record.ConstraintKey{Kind: record.ConstraintKind(kind), Name: in.Text()}
		columns := readTexts(in)
		for _, name := range columns {
			index.Columns = append(index.Columns, record.KeyColumn{Name: name, Sort: "ASC"})
		}
		if isIndex(index) && !slices.ContainsFunc(columns, isAbsent) {
			t.Constraints = append(t.Constraints, index)
		}
	}
	return t, asText
}

func isIndex(c record.ConstraintKey) bool {
	return c.Kind == record.IndexKey || c.Kind == record.UniqueKey
}

func (r *tableReader) columnType(hasNanos bool) record.Type {
	in := &r.values
	t := record.Of(r.kind(in.Text()))
	switch t.Kind {
	case record.Decimal:
		t = record.DecimalOf(in.Number(), in.Number())
		if t.Precision < 1 || t.Precision > 38 || t.Scale < 0 || t.Scale > t.Precision {
			r.asText = true
			return record.Of(record.String)
		}
	case record.Time, record.Timestamp, record.TimestampTZ:
		if hasNanos {
			t.Scale = 9
		}
	case record.Array:
		return record.ArrayOf(r.columnType(hasNanos))
	case record.Map:
		return record.MapOf(r.columnType(hasNanos), r.columnType(hasNanos))
	case record.Row:
		for _, name := range readTexts(in) {
			t.Fields = append(t.Fields, record.Field{Name: name, Type: r.columnType(hasNanos)})
		}
	}
	return t
}

func (r *tableReader) kind(name string) record.Kind {
	for kind := record.Null; kind <= record.SparseFloatVector; kind++ {
		if kind.String() == name {
			return kind
		}
	}
	r.err = retry.Permanent(advice.Errorf("the source has a column of the unknown type %s; leave the column out in the source's options", name))
	return record.Null
}

// orNull returns nil for an empty text, as Java has it.
func orNull(text string) any {
	if text == "" {
		return nil
	}
	return text
}

// appendTable encodes the table of a sink.
func appendTable(frame []byte, t *record.Schema) []byte {
	frame = appendAll(frame, orNull(t.Path.Database), orNull(t.Path.Schema), cmp.Or(t.Path.Table, "default"), orNull(t.Comment), len(t.Columns))
	for _, c := range t.Columns {
		frame = appendAll(frame, c.Name, orNull(c.Comment), !c.NotNull, *cmp.Or(c.Length, new(int64)), c.Type.Nanos())
		frame = appendType(frame, c.Type)
	}
	key := cmp.Or(t.PrimaryKey, &record.PrimaryKey{})
	frame = appendTexts(appendAll(frame, key.Name), key.Columns)
	frame = appendTexts(frame, t.PartitionKeys)
	for _, index := range t.Constraints {
		if !isIndex(index) {
			continue
		}
		frame = appendAll(frame, string(index.Kind), index.Name, len(index.Columns))
		for _, c := range index.Columns {
			frame = appendAll(frame, c.Name)
		}
	}
	return appendAll(frame, nil)
}

func appendType(frame []byte, t record.Type) []byte {
	if t.Kind == record.TimestampTZ { // older releases lack the type, and few sinks know it
		t.Kind = record.Timestamp
	}
	frame = appendAll(frame, t.Kind.String())
	switch t.Kind {
	case record.Decimal:
		return appendAll(frame, t.Precision, t.Scale)
	case record.Array:
		return appendType(frame, *t.Elem)
	case record.Map:
		return appendType(appendType(frame, *t.Key), *t.Elem)
	case record.Row:
		frame = appendAll(frame, len(t.Fields))
		for _, f := range t.Fields {
			frame = appendAll(frame, f.Name)
		}
		for _, f := range t.Fields {
			frame = appendType(frame, f.Type)
		}
	}
	return frame
}

// shapeOf returns a digest of the names and types of tables, in any order.
func shapeOf(tables ...*record.Schema) []byte {
	var lines []string
	for _, t := range tables {
		for i, c := range t.Columns {
			lines = append(lines, fmt.Sprintf("%q %d %q %s", t.Table(), i, c.Name, c.Type))
		}
	}
	slices.Sort(lines)
	sum := sha256.Sum256(fmt.Append(nil, lines))
	return sum[:]
}
