package cdc

import "testing"

func TestOnlyAMirrorReloadsAnAppendedTable(t *testing.T) {
	for _, mirror := range []bool{true, false} {
		e := &enumerator{source: &source{mirror: mirror}}
		e.Empty = map[string]string{"t": "target"}
		if empties := e.ownedTargets("t") != ""; empties != mirror {
			t.Errorf("restored with mirror = %v: empties the target: %v", mirror, empties)
		}
	}
}
