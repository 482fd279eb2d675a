package xml

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"seikan/engine/format/formattest"
	"seikan/engine/plugin"
)

const itemsOfOrders = "xml_row_tag = item, xml_use_attr_format = true, xml_parent_tag = order"

func TestRowsGetTheElementsOfTheirParentThatFollowThem(t *testing.T) {
	t.Parallel()
	text := []byte(`<all><order><id>1</id><items><item n="1"/><item n="2"/></items><state>paid</state></order><item n="3"/>` +
		`<order><item n="4"/><id>2</id></order></all>`)
	options := formattest.Options(t, Format{}.ReadOptions(), "xml_row_tag = items/item")
	found, err := Format{}.Recognize(t.Context(), formattest.File("f.xml", text), plugin.Probe{Options: options, Size: plugin.WholeData})
	if err != nil || !slices.Equal(found.Columns, []string{"n", "order_id", "order_state"}) {
		t.Errorf("recognized %+v, %v", found, err)
	}
	want := []string{"+I|1|1|paid", "+I|2|1|paid", "+I|3|∅|∅", "+I|4|2|∅"}
	for _, at := range []int64{0, 1} {
		rows, bad, err := read(t, text, itemsOfOrders, formattest.Schema(t, "n int", "order_id int", "order_state string"), at)
		if err != nil || bad != nil || !slices.Equal(rows, want[at:]) {
			t.Errorf("from row %d: %q, %q, %v", at, rows, bad, err)
		}
	}
}

func TestRowsDoNotWaitForTheEndOfALargeParent(t *testing.T) {
	t.Parallel()
	const count = 1100 // of rows, and of their empty cells, which also take memory
	columns := []string{"n int", "order_id int"}
	for i := range count {
		columns = append(columns, fmt.Sprintf("c%d int", i))
	}
	text := "<order>" + strings.Repeat(`<item n="1"/>`, count) + "<id>1</id></order>"
	rows, _, err := read(t, []byte(text), itemsOfOrders, formattest.Schema(t, columns...), count-1)
	if err == nil || !strings.Contains(err.Error(), "follows more than 32 MiB of rows") {
		t.Errorf("%d rows, error %v", len(rows), err)
	}
}
