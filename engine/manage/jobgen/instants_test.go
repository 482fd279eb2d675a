package jobgen

import (
	"testing"

	"seikan/engine/plugin"
	"seikan/engine/record"
)

func TestOnlyArraysOfInstantsTakeNestedInstants(t *testing.T) {
	list := func(of record.Type) []record.Column { return []record.Column{{Name: "a", Type: record.ArrayOf(of)}} }
	local, exact := record.Of(record.Timestamp), record.Of(record.TimestampTZ)
	for name, c := range map[string]struct {
		stored  plugin.TargetInfo
		element record.Type
		want    bool
	}{
		"new":              {plugin.TargetInfo{Arrays: true, New: true}, local, true},
		"with instants":    {plugin.TargetInfo{Arrays: true, Columns: list(exact)}, local, true},
		"with local times": {plugin.TargetInfo{Arrays: true, Columns: list(local)}, local, false},
		"without arrays":   {plugin.TargetInfo{New: true}, local, false},
		"two dimensions":   {plugin.TargetInfo{Arrays: true, New: true}, record.ArrayOf(local), false},
	} {
		if got := takesNestedInstants(c.stored, list(c.element)); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
