package manual

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"seikan/db/query"
	"seikan/db/query/format"
	"seikan/db/views"
	"seikan/db/views/viewstest"
)

const samplesIntro = "<!-- Written by `make generate` from the code. Do not edit. -->\n\n# Sample queries\n\n" +
	"These queries answer common questions about the [job history](../sql.md). The results come from a small example history.\n"

func TestSampleQueriesAreUpToDate(t *testing.T) {
	checkGenerated(t, "reference/sql-samples.md", samplesIntro+sampleQueries(t))
}

func sampleQueries(t *testing.T) string {
	now := time.Date(2026, time.December, 24, 9, 0, 0, 0, time.UTC)
	file := filepath.Join(t.TempDir(), views.File)
	if _, err := viewstest.Write(file, viewstest.Small(now)); err != nil {
		t.Fatal(err)
	}
	g, err := query.New(query.Config{File: file})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = g.Close() }() // it only reads
	var out strings.Builder
	for i, q := range views.Questions() {
		fmt.Fprintf(&out, "\n## %d. %s\n\n```sql\n%s\n```\n\n```text\n", i+1, q.Title, q.SQL)
		rows, err := g.Query(t.Context(), query.Query{SQL: strings.ReplaceAll(q.SQL, "'now'", now.Format("'2006-01-02 15:04:05'"))})
		if err != nil {
			t.Fatalf("%s: %v", q.ID, err)
		}
		writeFirst(t, &out, rows)
		if err := rows.Close(); err != nil {
			t.Fatal(err)
		}
		out.WriteString("```\n")
	}
	return out.String()
}

// writeFirst writes the first rows of a result, and how many more there are.
func writeFirst(t *testing.T, out *strings.Builder, rows *query.Rows) {
	const first, width = 5, 120
	w, err := format.New("table", out, rows.Columns, format.Options{Width: width})
	if err != nil {
		t.Fatal(err)
	}
	n := 0
	for ; rows.Next(); n++ {
		if n < first {
			err = w.Row(rows.Row())
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := rows.Err(); err != nil {
		t.Fatal(err)
	}
	if err := w.End(); err != nil {
		t.Fatal(err)
	}
	_ = w.Close() // of a temporary file
	if n > first {
		fmt.Fprintf(out, "… %d rows in all\n", n)
	}
}
