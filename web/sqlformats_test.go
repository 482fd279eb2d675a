package web_test

import (
	"encoding/csv"
	"encoding/json"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"
	"github.com/apache/arrow-go/v18/parquet/file"
	"github.com/apache/arrow-go/v18/parquet/pqarrow"
	"github.com/xuri/excelize/v2"

	"seikan/db/views"
	"seikan/web/api"
)

// readers read a result in each format.
var readers = map[string]func(t *testing.T, text string) (columns []string, rows [][]any){
	"json": func(t *testing.T, text string) (columns []string, rows [][]any) {
		var r api.SQLResult
		if err := json.Unmarshal([]byte(text), &r); err != nil {
			t.Fatal(err)
		}
		for _, c := range r.Columns {
			columns = append(columns, c.Name)
		}
		return columns, r.Rows
	},
	"objects": func(t *testing.T, text string) ([]string, [][]any) {
		return lines(t, strings.ReplaceAll(strings.Trim(text, "[]\n"), "},\n", "}\n"))
	},
	"ndjson": lines,
	"csv": func(t *testing.T, text string) ([]string, [][]any) {
		lines, err := csv.NewReader(strings.NewReader(text)).ReadAll()
		if err != nil {
			t.Fatal(err)
		}
		return cells(lines)
	},
	"markdown": func(_ *testing.T, text string) ([]string, [][]any) {
		var lines [][]string
		for line := range strings.Lines(text) {
			if !strings.HasPrefix(line, "| ---") {
				lines = append(lines, strings.Split(strings.TrimSuffix(strings.TrimPrefix(line, "| "), " |\n"), " | "))
			}
		}
		return cells(lines)
	},
	"xlsx": func(t *testing.T, text string) ([]string, [][]any) {
		f, err := excelize.OpenReader(strings.NewReader(text))
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = f.Close() }()
		lines, err := f.GetRows("Result", excelize.Options{RawCellValue: true})
		if err != nil {
			t.Fatal(err)
		}
		for i := range lines { // empty cells at the end are missing
			lines[i] = append(lines[i], make([]string, len(lines[0])-len(lines[i]))...)
			for c, name := range lines[0] {
				days, err := strconv.ParseFloat(lines[i][c], 64)
				if strings.HasSuffix(name, "_at") && err == nil {
					at := time.Date(1899, 12, 30, 0, 0, 0, 0, time.UTC).Add(time.Duration(days * float64(24*time.Hour)))
					lines[i][c] = at.Round(time.Millisecond).Format("2006-01-02 15:04:05.000")
				}
			}
		}
		return cells(lines)
	},
	"parquet": func(t *testing.T, text string) (columns []string, rows [][]any) {
		f, err := file.NewParquetReader(strings.NewReader(text))
		if err != nil {
			t.Fatal(err)
		}
		r, err := pqarrow.NewFileReader(f, pqarrow.ArrowReadProperties{}, memory.DefaultAllocator)
		if err != nil {
			t.Fatal(err)
		}
		table, err := r.ReadTable(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		defer table.Release()
		rows = make([][]any, table.NumRows())
		for i := range int(table.NumCols()) {
			columns = append(columns, table.Column(i).Name())
			for n, v := range values(table.Column(i).Data()) {
				rows[n] = append(rows[n], v)
			}
		}
		return columns, rows
	},
}

// lines reads one JSON object per line, whose fields are in the order of the columns.
func lines(t *testing.T, text string) (columns []string, rows [][]any) {
	t.Helper()
	for line := range strings.Lines(text) {
		d := json.NewDecoder(strings.NewReader(line))
		if _, err := d.Token(); err != nil { // the brace
			t.Fatal(err)
		}
		columns = nil
		var row []any
		for d.More() {
			name, err := d.Token()
			var value any
			if err == nil {
				err = d.Decode(&value)
			}
			if err != nil {
				t.Fatal(err)
			}
			columns = append(columns, name.(string))
			row = append(row, value)
		}
		rows = append(rows, row)
	}
	return columns, rows
}

func cells(lines [][]string) (columns []string, rows [][]any) {
	for _, line := range lines[1:] {
		row := make([]any, len(line))
		for i, cell := range line {
			row[i] = strings.ReplaceAll(cell, `\`, "")
		}
		rows = append(rows, row)
	}
	return lines[0], rows
}

func values(column *arrow.Chunked) (out []any) {
	for _, chunk := range column.Chunks() {
		for i := range chunk.Len() {
			switch c := chunk.(type) {
			case *array.Int64:
				out = append(out, c.Value(i))
			case *array.Float64:
				out = append(out, c.Value(i))
			case *array.String:
				out = append(out, c.Value(i))
			}
			if chunk.IsNull(i) {
				out[len(out)-1] = nil
			}
		}
	}
	return out
}

func TestSampleQueriesHaveTheKnownAnswersInEachFormat(t *testing.T) {
	t.Parallel()
	s := newAnalysts(t)
	for name, read := range readers {
		for i, q := range views.Questions() {
			method := "POST"
			path := "/sql?format=" + name
			body := q.SQL
			if i%2 == 0 {
				method = "GET"
				path = path + "&sql=" + url.QueryEscape(q.SQL)
				body = ""
			}
			answer, text := s.ask(t, method, path, body)
			if answer.StatusCode != http.StatusOK {
				t.Errorf("%s as %s: %s %s", q.ID, name, answer.Status, text)
				continue
			}
			columns, rows := read(t, text)
			if err := s.past.Answer(q.ID).Check(columns, rows); err != nil {
				t.Errorf("%s as %s: %v", q.ID, name, err)
			}
		}
	}
}
