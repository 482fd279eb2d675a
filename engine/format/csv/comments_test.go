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

func TestAFileThatBeginsWithCommentsHasThemBelowItsHeaderToo(t *testing.T) {
	t.Parallel()
	const header = "# Fuels\na,b,c\n"
	for _, c := range []struct {
		in, options   string
		rows, skipped int64
	}{
		{header + "1,2,3\n# Sources: x, y, z\n4,5,6\n", "", 2, 1},
		{header + "1,2,3\n# Sources: x, y, z\n", "skip_header_row_number = 2", 1, 1},
		{header + "1,2,3\n# Sources: x, y, z\n", "report_omitted = []", 1, 0},
		{header + "1,2,3\n# End\n#\n", "", 1, 0},
		{header + "\"# 1\",2,3\n#fff,2,3\n", "", 2, 0},
		{"Fuels\na,b,c\n# of customers,2,3\n", "", 1, 0},
	} {
		task := plugintest.Task(t, 1)
		var rows, skipped int64
		f := formattest.File("f.csv", []byte(c.in))
		spec := append(Format{}.ReadOptions(), plugin.ReportOmitted)
		reading, err := Format{}.Reading(formattest.Options(t, spec, c.options), abc, nil)
		if err != nil {
			t.Fatal(err)
		}
		err = formattest.Read(t.Context(), task, reading, f, whole, record.Position{}, func(b *record.Batch) { rows += int64(b.Rows()) })
		for _, d := range task.Differences.List() {
			skipped += d.Count
		}
		if err != nil || rows != c.rows || skipped != c.skipped {
			t.Errorf("%q, %s: %d rows are read and %d reported; error %v", c.in, c.options, rows, skipped, err)
		}
	}
}

func TestACommentWithTheFieldsOfARowIsReportedDespiteAnInvalidValue(t *testing.T) {
	t.Parallel()
	task := plugintest.Task(t, 1)
	schema := &record.Schema{Columns: []record.Column{{Name: "name", Type: record.Of(record.String)}, {Name: "id", Type: record.Of(record.Int)}}}
	f := formattest.File("f.csv", []byte("# Sales\nname,id\nother,2\n# 1 seller,one\n# End\n"))
	err := formattest.Read(t.Context(), task, formattest.Reading(t, Format{}, "", schema), f, whole, record.Position{}, func(*record.Batch) {})
	if found := task.Differences.List(); err != nil || len(found) != 1 || found[0].Count != 1 {
		t.Errorf("got %+v, %v; want one skipped line", found, err)
	}
}
