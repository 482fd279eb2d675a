package datafile

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"
	ice "github.com/apache/iceberg-go"

	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// Partition is a subset of the rows of a batch.
type Partition struct {
	Values map[int][]byte // as in File.Partition
	Rows   []int32
}

// Transform returns the partition value for a value of the source column. Both may be nil.
func Transform(f ice.PartitionField, value ice.Literal) ice.Literal {
	if out := f.Transform.Apply(ice.Optional[ice.Literal]{Val: value, Valid: value != nil}); out.Valid {
		return out.Val
	}
	return nil
}

// CheckSpec fails unless Divide can compute the partitions of rows with some fields.
func CheckSpec(spec ice.PartitionSpec, fields []ice.NestedField) error {
	for _, f := range spec.Fields() {
		_, unknown := f.Transform.(ice.UnknownTransform)
		if i := Index(fields, f.SourceID()); !f.Transform.Equals(ice.VoidTransform{}) && (unknown || i < 0 || !f.Transform.CanTransform(fields[i].Type)) {
			return retry.Permanent(fmt.Errorf("cannot compute the partition field %s: %s needs a top-level column of a suitable type", f.Name, f.Transform))
		}
	}
	fixed := map[string]bool{} // iceberg-go gives these types one name in Avro
	for _, f := range spec.PartitionType(ice.NewSchema(0, fields...)).FieldList {
		if name := f.Type.String(); strings.HasPrefix(name, "decimal") || strings.HasPrefix(name, "fixed") {
			fixed[name] = true
		}
	}
	if len(fixed) > 1 {
		return retry.Permanent(errors.New("partition values of two different decimal or fixed types are not supported; use bucket for one of them"))
	}
	return nil
}

// Divide groups rows by partition, and keeps their order.
func Divide(spec ice.PartitionSpec, fields []ice.NestedField, columns []arrow.Array, rows []int32) (out []*Partition, err error) {
	var transforms []ice.PartitionField
	var sources []int
	for _, f := range spec.Fields() {
		if i := Index(fields, f.SourceID()); i >= 0 {
			transforms, sources = append(transforms, f), append(sources, i)
		}
	}
	if transforms == nil && len(rows) > 0 {
		return []*Partition{{Rows: rows}}, nil
	}
	byKey := map[string]*Partition{}
	key := []byte{}
	values := make([][]byte, len(sources))
	for _, row := range rows {
		key = key[:0]
		for i, source := range sources {
			values[i] = nil
			if v := Transform(transforms[i], Value(fields[source].Type, columns[source], int(row))); v != nil {
				start := len(key) + 1
				if key, err = appendValue(append(key, 1), v); err != nil {
					return nil, retry.Permanent(err)
				}
				values[i] = key[start:]
			}
			key = binary.LittleEndian.AppendUint32(key, uint32(len(key)))
		}
		p := byKey[string(key)]
		if p == nil {
			p = &Partition{Values: map[int][]byte{}}
			for i, v := range values {
				if v != nil {
					p.Values[transforms[i].FieldID] = slices.Clone(v)
				}
			}
			out, byKey[string(key)] = append(out, p), p
		}
		p.Rows = append(p.Rows, row)
	}
	return out, nil
}

// Take returns some rows of columns, given in ascending order.
func Take(columns []arrow.Array, rows []int32) (out []arrow.Array, err error) {
	if len(rows) == columns[0].Len() {
		return columns, nil
	}
	out = make([]arrow.Array, len(columns))
	for i := 0; i < len(out) && err == nil; i++ {
		out[i], err = record.Take(columns[i], rows)
	}
	return out, err
}
