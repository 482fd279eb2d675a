package xml

import (
	"slices"
	"testing"

	"seikan/engine/format/formattest"
)

func TestADateAmongTimestampsIsItsMidnight(t *testing.T) {
	t.Parallel()
	schema := formattest.Schema(t, "at timestamp")
	const in = "<r><row><at>2024-02-29 00:00:00</at></row><row><at>2024-02-29</at></row><row><at>2024-02-30</at></row></r>"
	rows, bad, err := read(t, []byte(in), elements, schema, 0)
	if err != nil || len(rows) != 2 || len(slices.Compact(rows)) != 1 || len(bad) != 1 {
		t.Errorf("got %q, rejected %q, error %v; want two equal rows and one rejected", rows, bad, err)
	}
}
