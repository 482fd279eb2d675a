package csv

import (
	"context"
	"testing"

	"seikan/engine/format/formattest"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

func TestCommentsThatAreReadAsRowsAreReported(t *testing.T) {
	t.Parallel()
	for in, want := range map[string]int64{
		"1,2,3\n# of customers,2,3\n":                   0,
		"1,2,3\n# Sources: x, y, z\n# End\n# u, v, w\n": 2,
		"1,2,3\n# Part 2\n# of x, y, z\n4,5,6\n":        1,
		"1,2,3\n# End\n":                                0,
		"1,2,3\n\"# 1\",2,3\n":                          0,
		"1,2,3\n#fff,2,3\n":                             0,
		"1,2,3\n# 1,2,3\n4,5,6\n# 2,5,6\n":              0,
		"# 1,2,3\n# 2,5,6\n":                            0,
	} {
		task := plugintest.Task(t, 1)
		task.Dirty = func(context.Context, plugin.DirtyRow) error { return nil }
		f := formattest.File("f.csv", []byte("a,b,c\n"+in))
		err := formattest.Read(t.Context(), task, formattest.Reading(t, Format{}, "", abc), f, whole, record.Position{}, func(*record.Batch) {})
		var got int64
		for _, d := range task.Differences.List() {
			if d.Code == report.InputSkipped {
				got += d.Count
			}
		}
		if err != nil || got != want {
			t.Errorf("%q: %d rows are reported, want %d; error %v", in, got, want, err)
		}
	}
}
