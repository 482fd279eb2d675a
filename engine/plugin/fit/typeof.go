package fit

import (
	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/record"
)

// TypeOf returns the type that holds all values of an Arrow type. A column has this type if the job declares none.
func TypeOf(dt arrow.DataType) (record.Type, error) { return record.FromArrow(withoutEncoding(dt)) }

// withoutEncoding removes the parts of a type that only affect storage: dictionaries, extensions, views and wide decimals. UUIDs
// and decimals with more than 38 digits, the most that DECIMAL holds, become texts.
func withoutEncoding(dt arrow.DataType) arrow.DataType {
	switch d := dt.(type) {
	case *arrow.DictionaryType:
		return withoutEncoding(d.ValueType)
	case arrow.ExtensionType:
		if isUUID(d) {
			return arrow.BinaryTypes.String
		}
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

// isUUID goes by the name, because importing Arrow's extensions package would link Parquet into every user of this one.
func isUUID(dt arrow.DataType) bool {
	extension, ok := dt.(arrow.ExtensionType)
	return ok && extension.ExtensionName() == "arrow.uuid"
}
