package mysqlcdc

import (
	"testing"

	"seikan/engine/record"
)

func TestUnknownMembersAreErrors(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		kind, value byte
		valid       bool
	}{{typeEnum, 0, true}, {typeEnum, 2, true}, {typeEnum, 3, false}, {typeSet, 0b11, true}, {typeSet, 0b101, false}} {
		d := &decoder{table: &table{formats: []format{{kind: c.kind}}, members: [][]string{{"a", "b"}}}, schema: &record.Schema{Columns: make([]record.Column, 1)}}
		if got, err := d.value(0, []byte{c.value}); (err == nil) != c.valid {
			t.Errorf("type %d, value %d: %q, %v", c.kind, c.value, got, err)
		}
	}
}
