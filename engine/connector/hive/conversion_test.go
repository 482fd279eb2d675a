package hive

import (
	"fmt"
	"strings"
	"testing"

	"seikan/engine/format/formattest"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

func TestARejectedRowIsNamedByItsKey(t *testing.T) {
	table := formattest.Schema(t, "id int")
	table.PrimaryKey = &record.PrimaryKey{Columns: []string{"id"}}
	b := formattest.Batch(t, table, "7")
	defer b.Release()
	b.Kinds = []record.RowKind{record.Delete}
	c := conversion{schema: formattest.Schema(t), writes: true}
	if _, err := c.apply(t.Context(), plugin.Task{}, b); !strings.HasSuffix(fmt.Sprint(err), "(key id = 7)") {
		t.Error(err)
	}
}
