package parquet

import (
	"math"
	"math/big"
	"slices"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"
	pq "github.com/apache/arrow-go/v18/parquet"

	"seikan/engine/format/columnar"
	"seikan/engine/record"
	"seikan/engine/record/predicate"
)

var _ columnar.Summarized = (*file)(nil)

// summarizes is columnar.Reading.Summarizes.
func summarizes(k record.Kind) bool { return k.Numeric() || k.Temporal() || k == record.String }

// Bounds implements columnar.Summarized. It ignores the deprecated minimum and maximum, whose order depends on the writer.
func (f *file) Bounds(block, column int) (b predicate.Bounds) {
	field := f.arrow.Manifest.Fields[column]
	if len(field.Children) > 0 || f.encrypted(block, field.ColIndex) {
		return b
	}
	footer := f.reader.MetaData()
	chunk := footer.RowGroups[block].Columns[field.ColIndex].MetaData
	if chunk == nil || chunk.Statistics == nil {
		return b
	}
	if nulls := chunk.Statistics.NullCount; nulls != nil {
		b.NoNulls = *nulls == 0
		b.OnlyNulls = *nulls == f.blocks[block].Rows
	}
	physical := footer.Schema.Column(field.ColIndex).PhysicalType()
	misordered := physical == pq.Types.FixedLenByteArray && strings.HasPrefix(footer.GetCreatedBy(), "parquet-cpp version") // PARQUET-1655
	isRebased := f.calendar.dates && (field.Field.Type.ID() == arrow.DATE32 || field.Field.Type.ID() == arrow.TIMESTAMP)
	if !misordered && !isRebased {
		b.Min = boundOf(chunk.Statistics.MinValue, physical, field.Field.Type)
		b.Max = boundOf(chunk.Statistics.MaxValue, physical, field.Field.Type)
	}
	return b
}

// boundOf decodes a minimum or maximum. It returns nil for one that is missing or not understood.
func boundOf(raw []byte, physical pq.Type, t arrow.DataType) *predicate.Value {
	if len(raw) == 0 {
		return nil
	}
	if physical == pq.Types.ByteArray && t.ID() == arrow.STRING {
		return &predicate.Value{Text: string(raw)}
	}
	bigEndian := slices.Clone(raw)
	switch physical {
	case pq.Types.Int32, pq.Types.Int64, pq.Types.Float, pq.Types.Double:
		if len(raw) != physical.ByteSize() {
			return nil
		}
		slices.Reverse(bigEndian)
	case pq.Types.FixedLenByteArray:
	default:
		return nil
	}
	number := numberOf(bigEndian, t)
	if number == nil {
		return nil
	}
	return &predicate.Value{Number: number}
}

// numberOf returns a predicate.Value.Number, or nil for other types and for numbers that are not finite.
func numberOf(bigEndian []byte, t arrow.DataType) *big.Rat {
	unsigned := new(big.Int).SetBytes(bigEndian)
	signed := new(big.Int).Set(unsigned)
	if bigEndian[0] >= 0x80 {
		signed.Sub(signed, new(big.Int).Lsh(big.NewInt(1), uint(8*len(bigEndian))))
	}
	switch t := t.(type) {
	case *arrow.Int8Type, *arrow.Int16Type, *arrow.Int32Type, *arrow.Int64Type:
		return predicate.Scaled(signed, 0)
	case *arrow.Uint8Type, *arrow.Uint16Type, *arrow.Uint32Type, *arrow.Uint64Type:
		return predicate.Scaled(unsigned, 0)
	case *arrow.Float32Type:
		return new(big.Rat).SetFloat64(float64(math.Float32frombits(uint32(unsigned.Uint64()))))
	case *arrow.Float64Type:
		return new(big.Rat).SetFloat64(math.Float64frombits(unsigned.Uint64()))
	case *arrow.Decimal128Type:
		return predicate.Scaled(signed, int(t.Scale))
	case *arrow.Date32Type:
		return big.NewRat(signed.Int64()*predicate.SecondsPerDay, 1)
	case *arrow.TimestampType:
		return big.NewRat(signed.Int64(), 1e9/int64(t.Unit.Multiplier()))
	}
	return nil
}
