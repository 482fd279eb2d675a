package parquet

import (
	"encoding/base64"
	"fmt"
	"slices"

	flatbuffers "github.com/google/flatbuffers/go"

	"seikan/engine/format/columnar"
	"seikan/engine/record/textvalue"
)

// The footer key ARROW:schema has the types that Parquet lacks. arrow-go does not validate it, and a damaged one could exhaust
// the stack or the memory, so this file reads the few parts that matter.

// Slots in the tables of Arrow's Message.fbs and Schema.fbs.
const (
	messageHeader = 2
	schemaFields  = 1
	fieldName     = 0
	fieldTypeKind = 2
	fieldType     = 3
	fieldChildren = 5
	fieldMetadata = 6
	durationUnit  = 0
	entryKey      = 0
	entryValue    = 1
)

// durationKind is Duration in the union Type.
const durationKind = 18

// durations are the marks of Arrow's TimeUnits, in their order.
var durations = []string{"a duration in seconds", "a duration in milliseconds", "a duration in microseconds", "a duration in nanoseconds"}

// plainExtensions are the extension types that mean what their stored values do.
var plainExtensions = []string{"arrow.uuid", "arrow.json"}

// arrowMarks returns the durations and extension types of a schema. A damaged schema has those that precede the damage.
func arrowMarks(encoded string) marks {
	found := marks{}
	data, err := base64.StdEncoding.DecodeString(encoded)
	if err != nil || len(data) < 12 {
		return found
	}
	prefix := 4 // the length, which follows a continuation mark since Arrow 0.15
	if flatbuffers.GetInt32(data) == -1 {
		prefix = 8
	}
	data = data[prefix:]
	budget := len(data) // tables may refer to each other
	_ = columnar.Guard(func() error {
		message := flatTable{flatbuffers.Table{Bytes: data, Pos: flatbuffers.GetUOffsetT(data)}, &budget}
		for _, field := range message.table(messageHeader).tables(schemaFields) {
			if mark := fieldMark(field, 0); mark != "" {
				found[field.text(fieldName)] = mark
			}
		}
		return nil
	})
	return found
}

func fieldMark(field flatTable, depth int) string {
	for _, entry := range field.tables(fieldMetadata) {
		if entry.text(entryKey) == "ARROW:extension:name" && !slices.Contains(plainExtensions, entry.text(entryValue)) {
			return fmt.Sprintf("%.60s", entry.text(entryValue))
		}
	}
	if field.GetByteSlot(slot(fieldTypeKind), 0) == durationKind {
		return durations[field.table(fieldType).GetInt16Slot(slot(durationUnit), 1)]
	}
	if depth > textvalue.MaxDepth {
		return ""
	}
	for _, child := range field.tables(fieldChildren) {
		if mark := fieldMark(child, depth+1); mark != "" {
			return mark
		}
	}
	return ""
}

// flatTable is a table of FlatBuffers. Its methods panic if the data is damaged.
type flatTable struct {
	flatbuffers.Table
	budget *int // tables that may still be visited
}

func slot(n int) flatbuffers.VOffsetT { return flatbuffers.VOffsetT(4 + 2*n) }

func (t flatTable) offset(n int) flatbuffers.UOffsetT { return flatbuffers.UOffsetT(t.Offset(slot(n))) }

func (t flatTable) at(reference flatbuffers.UOffsetT) flatTable {
	*t.budget--
	return flatTable{flatbuffers.Table{Bytes: t.Bytes, Pos: t.Indirect(reference)}, t.budget}
}

func (t flatTable) table(n int) *flatTable {
	inner := t.at(t.Pos + t.offset(n))
	return &inner
}

func (t flatTable) text(n int) string {
	if t.offset(n) == 0 {
		return ""
	}
	return t.String(t.Pos + t.offset(n))
}

func (t flatTable) tables(n int) (all []flatTable) {
	if t.offset(n) == 0 {
		return nil
	}
	for i := 0; i < t.VectorLen(t.offset(n)) && *t.budget > 0; i++ {
		all = append(all, t.at(t.Vector(t.offset(n))+flatbuffers.UOffsetT(4*i)))
	}
	return all
}
