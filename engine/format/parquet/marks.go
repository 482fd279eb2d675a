package parquet

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/parquet/metadata"
	"github.com/apache/arrow-go/v18/parquet/schema"

	"seikan/engine/format/columnar"
)

var (
	_ columnar.Marked  = (*file)(nil)
	_ columnar.Indexed = (*file)(nil)
	_ columnar.Timed   = (*file)(nil)
)

// Mark implements columnar.Marked.
func (f *file) Mark(column int) string { return f.marks[f.arrow.Manifest.Fields[column].Field.Name] }

// Unit implements columnar.Timed.
func (f *file) Unit(column int) time.Duration {
	if unit := slices.Index(durations, f.Mark(column)); unit >= 0 {
		return arrow.TimeUnit(unit).Multiplier()
	}
	return 0
}

// RangeIndex implements columnar.Indexed.
func (f *file) RangeIndex() string { return f.rangeIndex }

// marks has columnar.Marked.Mark by the name of the column.
type marks map[string]string

// addLogicalTypes adds the logical types that are read as their physical ones.
func (m marks) addLogicalTypes(root *schema.GroupNode) {
	for i := range root.NumFields() {
		name := root.Field(i).Name()
		m[name] = cmp.Or(m[name], logicalMark(root.Field(i)))
	}
}

func logicalMark(n schema.Node) string {
	switch n.LogicalType().(type) {
	case schema.IntervalLogicalType:
		return "INTERVAL"
	case schema.BSONLogicalType:
		return "BSON"
	case schema.VariantLogicalType:
		return "VARIANT"
	}
	group, isGroup := n.(*schema.GroupNode)
	for i := 0; isGroup && i < group.NumFields(); i++ {
		if mark := logicalMark(group.Field(i)); mark != "" {
			return mark
		}
	}
	return ""
}

// addFooterKeys adds the types that Arrow and GeoParquet declare. It ignores a key that it cannot parse, as their readers do.
func (m marks) addFooterKeys(keys metadata.KeyValueMetadata) {
	maps.Copy(m, arrowMarks(valueOf(keys, "ARROW:schema")))
	var geo struct{ Columns map[string]json.RawMessage }
	if json.Unmarshal([]byte(valueOf(keys, "geo")), &geo) != nil {
		return
	}
	for name := range geo.Columns {
		m[name] = "a geometry"
	}
}

func valueOf(keys metadata.KeyValueMetadata, key string) string {
	if value := keys.FindValue(key); value != nil {
		return *value
	}
	return ""
}

// rangeIndexOf returns the name of an index that pandas has stored only as a range. An index without a name just numbers the rows.
func rangeIndexOf(keys metadata.KeyValueMetadata) string {
	var pandas struct {
		Indexes []json.RawMessage `json:"index_columns"`
	}
	if json.Unmarshal([]byte(valueOf(keys, "pandas")), &pandas) != nil {
		return ""
	}
	for _, raw := range pandas.Indexes {
		var index struct{ Kind, Name string }
		if json.Unmarshal(raw, &index) == nil && index.Kind == "range" { // other indexes are the names of columns
			return index.Name
		}
	}
	return ""
}
