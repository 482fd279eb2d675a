package file_test

import (
	"context"
	"strings"
	"testing"

	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
)

func TestALineThatWasReadCutOffIsReadAgainAndReported(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ options, first, added, want string }{
		"last value":           {asCSV, "1,a\n2,b", "c\n3,d\n", "2|bc 3|d"},
		"below a header":       {asCSV, "name,id\na,1", "2\n", "12|a"},
		"quote":                {asCSV, `1,"a"`, `"b"` + "\n", `1|a"b`},
		"half a row delimiter": {asCSV + `row_delimiter = "||"`, "1,a||2,b|", "|3,c||", "2|b 3|c"},
		"half a character":     {asCSV + "encoding = GBK", "1,a\n2,\xb4", "\xf3\n", "2|大"},
		"gzip members":         {asCSV, gzipMember("1,a\n2,b"), gzipMember("c\n"), "2|bc"},
		"JSON lines":           {asJSON, `{"id":1,"name":"a"}` + "\n" + `{"id":2,`, `"name":"b"}` + "\n", "2|b"},
	} {
		t.Run(name, func(t *testing.T) {
			i := newInbox(t, c.options)
			i.task.Dirty = func(context.Context, plugin.DirtyRow) error { return nil }
			i.send(c.first)
			_, err := i.History.Run(t.Context(), i.source(), i.task)
			i.must(err)
			i.send(c.first + c.added)
			i.expect(c.want)
			i.expectCodes(report.RowsExtra)
			i.expect("")
			i.expectCodes()
		})
	}
}

func TestTheLastLineOfANewFileWaitsIfItLooksHalfWritten(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("a", 4096-len("1,\n2,b"))
	for name, c := range map[string]struct{ first, added, now, later string }{
		"too few fields":  {"1,a\n2", ",b\n", "1|a", "2|b"},
		"a full buffer":   {"1," + long + "\n2,b", "c\n", "1|" + long, "2|bc"},
		"byte order mark": {"\ufeff1,a\n2", ",b\n", "1|a", "2|b"},
		"complete":        {"1,a\n2,b", "\n", "1|a 2|b", ""},
	} {
		t.Run(name, func(t *testing.T) {
			i := newInbox(t, asCSV)
			put(t, i.dir, map[string]string{"a": c.first})
			i.expect(c.now)
			if c.later != "" {
				i.expectCodes(report.InputSkipped)
			}
			put(t, i.dir, map[string]string{"a": c.first + c.added})
			i.expect(c.later)
			i.expectCodes()
		})
	}
}

func TestALineThatWasReadCutOffIsNotReadCutOffAgain(t *testing.T) {
	t.Parallel()
	i := newInbox(t, asCSV)
	write := func(text string) { put(t, i.dir, map[string]string{"a": text}) }
	write("1,a\n2,b")
	i.expect("1|a 2|b")
	write("1,a\n2,bc")
	i.expect("")
	i.expectCodes(report.InputSkipped, report.RowsExtra)
	write("1,a\n2,bcd\n")
	i.expect("2|bcd")
	i.expectCodes()
}

func TestACompleteFileWithoutAFinalLineEndDoesNotWait(t *testing.T) {
	t.Parallel()
	const first, second = `{"id":1,"name":"a"}`, `{"id":2,"name":"b"}`
	fullBuffer := func(start, end string) string { return start + strings.Repeat(" ", 4096-len(start+end)) + end }
	for name, c := range map[string]struct{ options, text, want string }{
		"quoted line break":  {asCSV, "1,a\n2,\"b\nc\"", "1|a 2|b\nc"},
		"another encoding":   {asCSV + "encoding = GBK", "1,\xb4\xf3\xb4\xf3\n2,b", "1|大大 2|b"},
		"UTF-16":             {asCSV, inUTF16("\ufeff1,a\n2,b"), "1|a 2|b"},
		"JSON lines":         {asJSON, first + "\n" + second, "1|a 2|b"},
		"JSON array":         {asJSON, "[\n" + first + ",\n" + second + "\n]", "1|a 2|b"},
		"JSON array, closed": {asJSON, "[" + first + ",\n" + second + "]", "1|a 2|b"},
		"JSON array, 4 KiB":  {asJSON, fullBuffer("[\n"+first+",\n"+second, "\n]"), "1|a 2|b"},
		"indented object":    {asJSON, "{\n \"id\":2,\n \"name\":\"b\"\n}", "2|b"},
	} {
		t.Run(name, func(t *testing.T) {
			i := newInbox(t, c.options)
			put(t, i.dir, map[string]string{"a": c.text})
			i.expect(c.want)
			i.expectCodes()
		})
	}
}
