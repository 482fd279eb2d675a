package fit

import (
	"testing"
	"time"

	"seikan/engine/foundation/report"
	"seikan/engine/record"
)

func TestInstantsAreNotMixedWithLocalTimesSilently(t *testing.T) {
	east := time.FixedZone("GMT+8", 8*60*60)
	for name, c := range map[string]struct {
		from, to          *time.Location
		stored            record.Kind
		refused, reported bool
	}{
		"plain instants":       {nil, nil, record.Timestamp, false, false},
		"the same zone":        {east, east, record.Timestamp, false, false},
		"UTC":                  {time.UTC, nil, record.Timestamp, false, false},
		"a column of local":    {east, nil, record.Timestamp, true, true},
		"a column of instants": {east, time.UTC, record.TimestampTZ, true, false},
	} {
		in := record.Column{Name: "at", Type: record.Of(record.TimestampTZ), Meaning: record.Meaning{LocalZone: c.from}}
		stored := Column{Name: "at", Type: record.Of(c.stored), Zone: c.to}
		reported := false
		stored.ReportLocalForm(func(report.Difference) { reported = true }, in, "in", "out")
		if refused := stored.CheckLocalForm(in) != nil; refused != c.refused || reported != c.reported {
			t.Errorf("%s: refused in a key %t, reported %t", name, refused, reported)
		}
	}
}
