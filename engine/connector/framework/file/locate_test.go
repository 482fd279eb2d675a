package file_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
)

// numbered has rows that begin with their line. Some are longer than one, and some lines are empty.
func numbered(rows int) string {
	var b strings.Builder
	for line := 1; rows > 0; rows-- {
		text := "x"
		switch {
		case rows%1000 == 0:
			text = "\"x\ny\""
		case rows%1500 == 0:
			b.WriteString("\n")
			line++
		}
		fmt.Fprintf(&b, "%d,%s\n", line, text)
		line += 1 + strings.Count(text, "\n")
	}
	return b.String()
}

func numberedXML(rows int) string {
	var b strings.Builder
	b.WriteString("<all>\n")
	for i := range rows {
		fmt.Fprintf(&b, "<row><id>%d</id>\n<name>x</name></row>\n", 2+2*i)
	}
	return b.String() + "</all>"
}

// TestPlaceOfARow looks up rows of all batches, which is what the errors of transforms need.
func TestPlaceOfARow(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ content, options, place string }{
		"in.csv":    {numbered(9000), csvSchema, "/k=1/in.csv, line %d"},
		"in.zip":    {pack(t, "zip", [][2]string{{"a.csv", numbered(5000)}, {"none.csv", ""}, {"b.csv", numbered(4096)}}), csvSchema + "archive_compress_codec = zip\n", ".csv, line %d"},
		"in.xml":    {numberedXML(5000), strings.Replace(csvSchema, "csv", "xml", 1) + "xml_row_tag = row\nxml_use_attr_format = false\n", "/k=1/in.xml, row "},
		"in.tar.gz": {pack(t, "tar_gz", [][2]string{{"a.csv", numbered(5000)}}), csvSchema + "archive_compress_codec = tar_gz\n", ".csv, line %d"},
	} {
		dir := t.TempDir()
		put(t, dir, map[string]string{"k=1/" + name: c.content})
		s := mustSource(t, dir, c.options+"path = \"$DIR\"")
		task := plugintest.Task(t, 1)
		looked := 0
		for _, split := range splitsOf(t, s, task) {
			r, err := s.Reader(t.Context(), task)
			if err != nil {
				t.Fatal(err)
			}
			if err := r.Add(t.Context(), split); err != nil {
				t.Fatal(err)
			}
			for !split.At.Done {
				e, err := r.Poll(t.Context())
				if err != nil {
					t.Fatal(err)
				}
				for i := 0; i < e.Batch.Rows(); i += 777 {
					place, err := s.(plugin.Locator).Locate(t.Context(), split, e.Batch.Ordinal(i)-1-split.At.Rows)
					want := c.place
					if strings.Contains(want, "%d") {
						want = fmt.Sprintf(want, e.Batch.Data.Column(0).(*array.Int64).Value(i))
					} else {
						want += fmt.Sprint(e.Batch.Ordinal(i))
					}
					if name == "in.tar.gz" && split.At.Rows > 0 { // the lines above cannot be counted
						want = ".csv, byte "
					}
					if err != nil || !strings.Contains(place+"$", want) {
						t.Errorf("%s: row %d is at %q, %v; expected %q", name, e.Batch.Ordinal(i), place, err, want)
					}
					looked++
				}
				split.At = e.Batch.To
				e.Batch.Release()
			}
			r.Close()
		}
		if looked < 7 {
			t.Errorf("%s: only %d rows", name, looked)
		}
	}
}
