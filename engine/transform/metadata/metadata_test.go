package metadata

import (
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
	"seikan/engine/transform/transformtest"
)

const options = "metadata_fields { Database = db, Table = tab, RowKind = kind, Partition = parts, EventTime = changed, Delay = late }"

func TestConformance(t *testing.T) {
	t.Parallel()
	transformtest.Conformance(t, "metadata", transformtest.Schema(t, "id bigint"), options, `[{"id": 1}, {"id": 2}]`, record.UpdateBefore, record.UpdateAfter)
}

func TestPropertiesBecomeColumns(t *testing.T) {
	t.Parallel()
	input := transformtest.Schema(t, "id bigint", "day date").Named(record.TablePath{Database: "shop", Table: "orders"})
	input.PartitionKeys = []string{"day", "id"}
	tr := transformtest.MustOpen(t, "Metadata", input, options)
	if got := transformtest.Columns(tr.Schema()); got != "id BIGINT, day DATE, db STRING, tab STRING, kind STRING, parts STRING, changed BIGINT, late BIGINT" {
		t.Fatal(got)
	}
	batch := transformtest.Batch(t, input, `[{"id": 1}, {"id": 2}]`, record.Insert, record.Delete)
	if got := transformtest.Apply(t, tr, plugintest.Task(t, 1), batch); got != "+I|1|∅|shop|orders|+I|day,id|∅|∅\n-D|2|∅|shop|orders|-D|day,id|∅|∅" {
		t.Error(got)
	}
	times := array.NewInt64Builder(memory.DefaultAllocator)
	times.AppendValues([]int64{1700000000000, 1700000000001}, nil)
	batch.Meta = map[string]arrow.Array{record.EventTime: times.NewArray()}
	if got := transformtest.Apply(t, tr, plugintest.Task(t, 1), batch); !strings.Contains(got, "-D|day,id|1700000000001|∅") {
		t.Error(got)
	}
}

func TestBadFieldsAreRefused(t *testing.T) {
	t.Parallel()
	for options, want := range map[string]string{
		"metadata_fields { table = x }":               `did you mean "Table"?`,
		"metadata_fields { Table = id }":              `table t already has a column "id"`,
		"metadata_fields { Table = x, Database = x }": `already has a column "x"`,
	} {
		if _, err := transformtest.Open(t, "Metadata", transformtest.Schema(t, "id bigint"), options); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", options, err)
		}
	}
}
