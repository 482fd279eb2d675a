package format_test

import (
	"bytes"
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow/memory"
	"github.com/apache/arrow-go/v18/parquet/file"
	"github.com/apache/arrow-go/v18/parquet/pqarrow"
	"github.com/xuri/excelize/v2"

	"seikan/db/query"
	"seikan/db/query/format"
)

var columns = []query.Column{{Name: "job_name", Kind: "text"}, {Name: "rows", Kind: "integer"}, {Name: "ratio", Kind: "real"}, {Name: "id"}}

var rows = [][]any{
	{"orders", int64(12), 0.5, "733584788375666689"},
	{"订单同步", int64(9007199254740993), 3.0, nil},
	{"=HYPERLINK(\"x\")", int64(-5), math.Inf(1), []byte{0xAB, 1}},
	{"-5", nil, 1e-9, "a|b\n\x1b[31m\u202e"},
	{"", int64(0), -0.25, "\xff"},
}

func write(t *testing.T, name string, o format.Options, columns []query.Column, rows [][]any) string {
	t.Helper()
	var out bytes.Buffer
	w, err := format.New(name, &out, columns, o)
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range rows {
		if err := w.Row(r); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.End(); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func TestTextFormats(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name string
		o    format.Options
		want string
	}{
		{"csv", format.Options{}, `
job_name,rows,ratio,id
orders,12,0.5,733584788375666689
订单同步,9007199254740993,3.0,
"'=HYPERLINK(""x"")",-5,Infinity,AB01
-5,,1e-09,"a|b
` + "\x1b[31m\u202e" + `"
"",0,-0.25,` + "\uFFFD" + `
`},
		{"json", format.Options{}, `
[{"job_name":"orders","rows":12,"ratio":0.5,"id":"733584788375666689"},
{"job_name":"订单同步","rows":"9007199254740993","ratio":3.0,"id":null},
{"job_name":"=HYPERLINK(\"x\")","rows":-5,"ratio":"Infinity","id":"AB01"},
{"job_name":"-5","rows":null,"ratio":1e-09,"id":"a|b\n\u001b[31m` + "\u202e" + `"},
{"job_name":"","rows":0,"ratio":-0.25,"id":"` + "\uFFFD" + `"}]
`},
		{"markdown", format.Options{}, `
| job_name | rows | ratio | id |
| --- | ---: | ---: | --- |
| orders | 12 | 0.5 | 733584788375666689 |
| 订单同步 | 9007199254740993 | 3.0 |  |
| =HYPERLINK("x") | -5 | Infinity | AB01 |
| -5 |  | 1e-09 | a\|b<br>` + "\x1b\\[31m\u202e" + ` |
|  | 0 | -0.25 | ` + "\uFFFD" + ` |
`},
		{"table", format.Options{}, `
job_name                     rows     ratio  id
───────────────  ────────────────  ────────  ─────────────────────
orders                         12       0.5  733584788375666689
订单同步         9007199254740993       3.0  NULL
=HYPERLINK("x")                -5  Infinity  AB01
-5                           NULL     1e-09  a|b\n\u001b[31m\u202e
                                0     -0.25  ` + "\uFFFD" + `
`},
	} {
		if got := write(t, c.name, c.o, columns, rows); got != strings.TrimPrefix(c.want, "\n") {
			t.Errorf("%s:\n%s\nwant:\n%s", c.name, got, c.want)
		}
	}
}

func TestCSVForPrograms(t *testing.T) {
	t.Parallel()
	got := write(t, "csv", format.Options{Exact: true, BOM: true}, columns[:1], [][]any{{"=1+1"}, {"＝1"}})
	if want := "\uFEFFjob_name\n=1+1\n＝1\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestTextThatSpreadsheetsWouldRun(t *testing.T) {
	t.Parallel()
	for text, safe := range map[string]string{
		"=1+1": "'=1+1", "+1+1": "'+1+1", "-2+3": "'-2+3", "@SUM(A1)": "'@SUM(A1)", "\t=1": "'\t=1", "\r=1": "\"'\r=1\"", "\n=1": "\"'\n=1\"",
		"＝1+1": "'＝1+1", "＠x": "'＠x", "-Infinity": "'-Infinity", "-": "'-",
		"-5": "-5", "+8613800000000": "+8613800000000", "-1.5e3": "-1.5e3", "a=1": "a=1", " x": "\" x\"",
	} {
		if got := write(t, "csv", format.Options{}, []query.Column{{Name: "c"}}, [][]any{{text}}); got != "c\n"+safe+"\n" {
			t.Errorf("%q: got %q, want %q", text, got, safe)
		}
	}
}

func TestNarrowTerminal(t *testing.T) {
	t.Parallel()
	long := []any{"a long name of a job that says all about it", int64(123456789), 0.5, "733584788375666689"}
	if got, want := write(t, "table", format.Options{Width: 60}, columns, [][]any{long}), `
job_name                     rows  ratio  id
──────────────────────  ─────────  ─────  ──────────────────
a long name of a job …  123456789    0.5  733584788375666689
`; got != strings.TrimPrefix(want, "\n") {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
	if got, want := write(t, "table", format.Options{Width: 32}, columns, [][]any{long}), `
── row 1 ───────────────────────
job_name  a long name of a job …
rows      123456789
ratio     0.5
id        733584788375666689

`; got != strings.TrimPrefix(want, "\n") {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

// TestParquetKeepsValuesOfOtherTypes writes columns whose later rows do not have the type of the first.
func TestParquetKeepsValuesOfOtherTypes(t *testing.T) {
	t.Parallel()
	names := []query.Column{{Name: "id", Kind: "integer"}, {Name: "id", Kind: "integer"}, {Name: "r"}, {Name: "large"}, {Name: "b"}, {Name: "none", Kind: "real"}}
	data := write(t, "parquet", format.Options{}, names, [][]any{
		{int64(1), int64(1), int64(1), int64(1<<53 + 1), []byte{1}, nil},
		{int64(2), "two", 2.5, 2.5, nil, nil},
	})
	f, err := file.NewParquetReader(strings.NewReader(data))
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
	var got []string
	for i := range int(table.NumCols()) {
		c := table.Column(i)
		got = append(got, fmt.Sprint(c.Name(), " ", c.DataType(), " ", c.Data().Chunk(0)))
	}
	want := `id int64 [1 2]
id_2 utf8 ["1" "two"]
r float64 [1 2.5]
large utf8 ["9007199254740993" "2.5"]
b binary ["\x01" (null)]
none float64 [(null) (null)]`
	if strings.Join(got, "\n") != want {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), want)
	}
}

func TestNamesOfFieldsDiffer(t *testing.T) {
	t.Parallel()
	names := []query.Column{{Name: "id"}, {Name: "id"}, {Name: "id_2"}, {Name: "id"}}
	if got, want := write(t, "ndjson", format.Options{}, names, [][]any{{int64(1), int64(2), int64(3), int64(4)}}), `{"id":1,"id_3":2,"id_2":3,"id_4":4}`+"\n"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestNoRows(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]string{"csv": "job_name\n", "json": "[]\n", "ndjson": "", "markdown": "| job_name |\n| --- |\n", "table": "job_name\n────────\n"} {
		if got := write(t, name, format.Options{}, columns[:1], nil); got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
	if got := write(t, "parquet", format.Options{}, columns, nil); !strings.HasPrefix(got, "PAR1") || !strings.HasSuffix(got, "PAR1") {
		t.Errorf("parquet: got %q", got)
	}
}

func TestUnknownFormat(t *testing.T) {
	t.Parallel()
	const want = `unknown format "xml": expected table, csv, json, ndjson, markdown, parquet or xlsx`
	if _, err := format.New("xml", nil, nil, format.Options{}); err == nil || err.Error() != want {
		t.Errorf("got %v, want %s", err, want)
	}
}

// TestExcelShowsEveryValueAsItIs opens the workbook with a library for Excel's files.
func TestExcelShowsEveryValueAsItIs(t *testing.T) {
	t.Parallel()
	names := []query.Column{{Name: "id"}, {Name: "=1+1"}, {Name: "at"}}
	rows := [][]any{
		{"733584788375666689", "=1+1", "2026-12-24 01:15:43.123"},
		{int64(733584788375666689), "订单", "2026-12-24"},
		{int64(-5), strings.Repeat("字", 40_000), nil},
		{2.5, math.Inf(-1), []byte{1}},
	}
	for range 300 { // more than are measured first
		rows = append(rows, []any{int64(1), "x", ""})
	}
	f, err := excelize.OpenReader(strings.NewReader(write(t, "xlsx", format.Options{}, names, rows)))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = f.Close() }()
	for cell, want := range map[string]string{"A1": "id", "B1": "=1+1", "A2": "733584788375666689", "B2": "=1+1", "A3": "733584788375666689",
		"B3": "订单", "C3": "2026-12-24", "A4": "-5", "C4": "", "A5": "2.5", "B5": "-Infinity", "C5": "01", "A305": "1", "A306": ""} {
		got, err := f.GetCellValue("Result", cell)
		formula, ferr := f.GetCellFormula("Result", cell)
		if got != want || formula != "" || err != nil || ferr != nil {
			t.Errorf("%s is %q, formula %q, %v %v; want %q", cell, got, formula, err, ferr, want)
		}
	}
	if got, _ := f.GetCellValue("Result", "B4"); !strings.HasSuffix(got, "字… (cut: a cell in Excel has at most 32,767 characters)") || len([]rune(got)) > 32767 {
		t.Errorf("the long text has %d characters and ends with %q", len([]rune(got)), got[len(got)-60:])
	}
	if got, err := f.GetCellValue("Result", "C2", excelize.Options{RawCellValue: true}); !strings.HasPrefix(got, "46380.0525824421") || err != nil { // days since 1900
		t.Errorf("the time is %s, %v", got, err)
	}
	for cell, want := range map[string]excelize.CellType{"A2": excelize.CellTypeInlineString, "A4": excelize.CellTypeUnset, "C2": excelize.CellTypeUnset} { // unset: a number
		if got, err := f.GetCellType("Result", cell); got != want || err != nil {
			t.Errorf("%s has type %d, %v, want %d", cell, got, err, want)
		}
	}
}
