package fit

import (
	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/extensions"

	"seikan/engine/record"
)

// TypeOf returns the type of a column if the job declares none.
func TypeOf(dt arrow.DataType) (record.Type, error) { return record.FromArrow(withoutEncoding(dt)) }

// withoutEncoding removes the parts of a type that only affect storage: dictionaries, extensions, views and wide decimals. UUIDs
// and decimals with more than 38 digits, the most that DECIMAL holds, become texts.
func withoutEncoding(dt arrow.DataType) arrow.DataType {
	switch d := dt.(type) {
	case *arrow.DictionaryType:
		return withoutEncoding(d.ValueType)
	case *extensions.UUIDType:
		return arrow.BinaryTypes.String
	case arrow.ExtensionType:
		return withoutEncoding(d.StorageType())
	case *arrow.BinaryViewType:
		return arrow.BinaryTypes.Binary
	case *arrow.Decimal256Type:
		if d.Precision <= 38 {
			return &arrow.Decimal128Type{Precision: d.Precision, Scale: d.Scale}
		}
		return arrow.BinaryTypes.String
	case *arrow.MapType:
		return arrow.MapOf(withoutEncoding(d.KeyType()), withoutEncoding(d.ItemType()))
	case *arrow.StructType:
		fields := make([]arrow.Field, d.NumFields())
		for i, f := range d.Fields() {
			fields[i] = arrow.Field{Name: f.Name, Type: withoutEncoding(f.Type), Nullable: f.Nullable}
		}
		return arrow.StructOf(fields...)
	case arrow.ListLikeType:
		return arrow.ListOf(withoutEncoding(d.Elem()))
	}
	return dt
}
