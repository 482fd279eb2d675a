package columnar

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/format/formattest"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// folder is a Reading of files that only have columns, each written as "name type" and separated by semicolons.
func folder(t *testing.T, p Projection, columns ...string) (*Reading, []plugin.File) {
	t.Helper()
	var files []plugin.File
	contents := map[string]File{}
	for i, text := range columns {
		name := fmt.Sprintf("f%d", i)
		var content fileOf
		for c := range strings.SplitSeq(text, "; ") {
			field, typ, _ := strings.Cut(c, " ")
			if typ == "duration" { // has no equivalent
				content = append(content, arrow.Field{Name: field, Type: arrow.FixedWidthTypes.Duration_s})
				continue
			}
			content = append(content, arrow.Field{Name: field, Type: typeOf(t, typ).Arrow()})
		}
		files = append(files, namedFile{name: name})
		contents["test file "+name] = content
	}
	return &Reading{Format: "test", Projection: p, OpenFile: func(in *Source, _ int64) (File, error) { return contents[in.Name], nil }}, files
}

type namedFile struct {
	brokenFile
	name string
}

func (f namedFile) Name() string                                          { return f.name }
func (f namedFile) OpenAt(context.Context) (plugin.ReaderAtCloser, error) { return f, nil }

func (f namedFile) Partition(key string) (string, bool) {
	return formattest.File(f.name, nil).Partition(key)
}

func schemaOf(t *testing.T, columns ...string) *record.Schema {
	s := &record.Schema{Path: record.TablePath{Table: "t"}}
	for _, c := range columns {
		name, typ, _ := strings.Cut(c, " ")
		s.Columns = append(s.Columns, record.Column{Name: name, Type: typeOf(t, typ)})
	}
	return s.Freeze()
}

func TestSchemaOfSeveralFiles(t *testing.T) {
	t.Parallel()
	many := strings.Split(strings.Repeat("a int|", 99)+"a int; last string", "|")
	inside := append(strings.Split(strings.Repeat("a int|", 49)+"a int; rare string", "|"), many...)
	for name, c := range map[string]struct {
		files      []string
		projection Projection
		want       string // columns, or a part of the error
	}{
		"a column added later":                {[]string{"a int", "a int; b string"}, Projection{}, "a INT, b STRING"},
		"a column removed later":              {[]string{"a int; b string", "a int"}, Projection{}, "a INT, b STRING"},
		"another order and case":              {[]string{"a int; b string", "B string; A int"}, Projection{}, "a INT, b STRING"},
		"the last of many files":              {many, Projection{}, "a INT, last STRING"},
		"wider numbers":                       {[]string{"a int; b float; c decimal(5,2)", "a bigint; b int; c int"}, Projection{}, "a BIGINT, b DOUBLE, c Decimal(12, 2)"},
		"texts not marked as such":            {[]string{"a bytes; b string", "a string; b bytes"}, Projection{}, "a STRING, b STRING"},
		"date and timestamp":                  {[]string{"a date", "a timestamp"}, Projection{}, "a TIMESTAMP"},
		"a field added later":                 {[]string{"r {x = int}", "r {x = bigint, y = string}"}, Projection{}, "r ROW<x BIGINT, y STRING>"},
		"no value in one file":                {[]string{"a null; b null", "a int; b null"}, Projection{}, "a INT, b STRING"},
		"files of two tables":                 {[]string{"a int; b int", "c int"}, Projection{}, `test file f1: the file has different columns from the files before it: "c", not "a", "b"; select`},
		"types that do not fit":               {[]string{"a int", "a string"}, Projection{}, `column "a" is STRING, but INT in f0; declare the columns in schema, with one type for this one, such as a = string`},
		"bigint and double":                   {[]string{"a bigint", "a double"}, Projection{}, `column "a" is DOUBLE, but BIGINT in f0; declare the columns in schema, with one type for this one, such as a = bigint`},
		"types that do not fit, not read":     {[]string{"a int; b int", "a string; b int"}, Projection{Columns: []string{"b"}}, "b INT"},
		"a type without counterpart":          {[]string{"a int; odd duration"}, Projection{}, `column "odd"`},
		"the same, not read":                  {[]string{"a int; odd duration"}, Projection{Columns: []string{"A"}}, "a INT"},
		"names that differ in case":           {[]string{"a int; A string"}, Projection{}, "a INT, A STRING"},
		"read_columns in the last file only":  {[]string{"a int", "a int; b int"}, Projection{Columns: []string{"b", "a"}}, "b INT, a INT"},
		"read_columns in one of many":         {inside, Projection{Columns: []string{"rare"}}, "rare STRING"},
		"read_columns in no file":             {[]string{"a int", "b int"}, Projection{Columns: []string{"a", "x"}}, `none of the test files, such as f0, has column "x"; the job names "a", "x", but the files have "a", "b"`},
		"declared, in the last file only":     {[]string{"a int", "a int; b int"}, Projection{Declared: schemaOf(t, "b bigint", "a string")}, "b BIGINT, a STRING"},
		"declared, in no file":                {[]string{"a int", "b int"}, Projection{Declared: schemaOf(t, "a int", "x int")}, "a INT, x INT"},
		"all declared, in no file":            {[]string{"a int", "b int"}, Projection{Declared: schemaOf(t, "y int", "x int")}, `has column "y", "x"; the job names "y", "x"`},
		"declared, not convertible in a file": {[]string{"a int", "a boolean"}, Projection{Declared: schemaOf(t, "a int")}, `test file f1: column "a": the values are BOOLEAN, which cannot be read as INT`},
		"declared and selected":               {[]string{"a int; b int"}, Projection{Declared: schemaOf(t, "a int", "b int"), Columns: []string{"b"}}, "b INT"},
	} {
		r, files := folder(t, c.projection, c.files...)
		s, err := r.Schema(context.Background(), files)
		if err != nil {
			if !strings.Contains(err.Error(), c.want) || !retry.IsPermanent(err) {
				t.Errorf("%s: error %v, want a permanent one with %q", name, err, c.want)
			}
			continue
		}
		var got []string
		for _, col := range s.Columns {
			got = append(got, col.Name+" "+col.Type.String())
		}
		if text := strings.Join(got, ", "); text != c.want {
			t.Errorf("%s: %s, want %s", name, text, c.want)
		}
	}
}

func TestSampleHasTheFirstAndLastFile(t *testing.T) {
	t.Parallel()
	for _, n := range []int{1, 2, sampled, sampled + 1, 1_000_000} {
		s := sample(n)
		if len(s) != min(n, sampled) || s[0] != 0 || s[len(s)-1] != n-1 {
			t.Errorf("of %d files: %v", n, s)
		}
	}
}

func TestWarningsAboutColumns(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		projection Projection
		schema     *record.Schema
		file       string
		want       string
	}{
		"nothing to say":         {Projection{}, schemaOf(t, "a int", "b int"), "a int", ""},
		"a column is not read":   {Projection{}, schemaOf(t, "a int"), "a int; new int", "column=new"},
		"a field is not read":    {Projection{}, schemaOf(t, "r array<{x = int}>"), "r array<{x = int, y = int}>", "column=r.y"},
		"a column is not wanted": {Projection{Columns: []string{"a"}}, schemaOf(t, "a int"), "a int; b int", ""},
		"a column is missing":    {Projection{Columns: []string{"a", "b"}}, schemaOf(t, "a int", "b int"), "a int", "columns=b"},
		"a column is renamed":    {Projection{Columns: []string{"a", "b"}}, schemaOf(t, "a int", "b int"), "a int; c int", "values_nulled"},
	} {
		r, files := folder(t, c.projection, c.file)
		var log bytes.Buffer
		task := plugin.Task{Log: slog.New(slog.NewTextHandler(&log, nil)), Differences: new(report.Set)}
		for range 2 {
			_, err := r.Open(context.Background(), task, plugin.Split{}, files[0], plugin.Range{To: -1}, c.schema)
			if err != nil {
				t.Fatal(err)
			}
		}
		if got := log.String(); !strings.Contains(got, c.want) || strings.Count(got, "\n") != min(len(c.want), 1) {
			t.Errorf("%s: %s, want one line with %q", name, got, c.want)
		}
	}
}

func TestColumnsFromThePath(t *testing.T) {
	t.Parallel()
	schema := schemaOf(t, "id int", "day date")
	r, files := folder(t, Projection{Declared: schema}, "id int")
	files[0] = namedFile{name: "day=2024-02-29/f0"}
	r.OpenFile = func(*Source, int64) (File, error) { return fileOf{{Name: "id", Type: arrow.PrimitiveTypes.Int32}}, nil }
	if _, err := r.Schema(context.Background(), files); err != nil {
		t.Fatal(err)
	}
	rows, err := r.Open(context.Background(), plugin.Task{}, plugin.Split{}, files[0], plugin.Range{To: -1}, schema)
	if err != nil {
		t.Fatal(err)
	}
	for _, n := range []int{1, 3, 2} {
		days, err := rows.(*reader).out.columns[1].Convert(array.NewNull(n), nil)
		if err != nil || days.Len() != n || days.ValueStr(n-1) != "2024-02-29" {
			t.Errorf("%v, error %v", days, err)
		}
	}
	files[0] = namedFile{name: "day=monday/f0"}
	_, err = r.Open(context.Background(), plugin.Task{}, plugin.Split{}, files[0], plugin.Range{To: -1}, schema)
	if err == nil || !strings.Contains(err.Error(), `column "day", from the path: "monday" is not a valid DATE`) {
		t.Errorf("error %v", err)
	}
}

func typeOf(t *testing.T, text string) record.Type {
	t.Helper()
	out, err := record.ParseType(text)
	if err != nil {
		t.Fatal(err)
	}
	return out
}
