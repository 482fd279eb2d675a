package text

import (
	"bytes"
	"context"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"seikan/engine/format/formattest"
	"seikan/engine/format/json"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

func schema(columns ...record.Column) *record.Schema {
	return (&record.Schema{Path: record.TablePath{Table: "t"}, Columns: columns}).Freeze()
}

func col(name string, t record.Type) record.Column { return record.Column{Name: name, Type: t} }

var (
	str   = record.Of(record.String)
	num   = record.Of(record.Int)
	abc   = schema(col("a", str), col("b", str), col("c", str))
	whole = plugin.Range{To: -1}
)

func read(t testing.TB, r plugin.FileReading, in string, pieces ...plugin.Range) (rows, rejected []string) {
	t.Helper()
	return formattest.ReadRows(t, r, formattest.File("f.txt", []byte(in)), pieces...)
}

func TestLinesAreSplitAtTheDelimiter(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ options, in, want string }{
		"default":                 {"", "1\x012\x013", `{"a":"1","b":"2","c":"3"}`},
		"old name":                {`delimiter = ","`, "1,2,3", `{"a":"1","b":"2","c":"3"}`},
		"CRLF":                    {`field_delimiter = ","`, "1,2,3\r\n4,5,6\r\n", `{"a":"1","b":"2","c":"3"} {"a":"4","b":"5","c":"6"}`},
		"quotes are text":         {`field_delimiter = ","`, "\"1,2\",3\n", `{"a":"\"1","b":"2\"","c":"3"}`},
		"escaped bar":             {`field_delimiter = "\\|"`, "1|2|3", `{"a":"1","b":"2","c":"3"}`},
		"bar":                     {`field_delimiter = "|"`, "1|2|3", `{"a":"1","b":"2","c":"3"}`},
		"escaped tab":             {`field_delimiter = "\\t"`, "1\t2\t3", `{"a":"1","b":"2","c":"3"}`},
		"tab":                     {`field_delimiter = "\t"`, "1\t2\t3", `{"a":"1","b":"2","c":"3"}`},
		"escaped code":            {`field_delimiter = "\\u0002"`, "1\x022\x023", `{"a":"1","b":"2","c":"3"}`},
		"two bars":                {`field_delimiter = "||"`, "1||2|||3", `{"a":"1","b":"2","c":"|3"}`},
		"escaped bars":            {`field_delimiter = "\\|\\|"`, "1||2||3", `{"a":"1","b":"2","c":"3"}`},
		"expression":              {`field_delimiter = "\\s+"`, "1 \t 2  3\n4 5 6\n", `{"a":"1","b":"2","c":"3"} {"a":"4","b":"5","c":"6"}`},
		"expression, more":        {`field_delimiter = "[;,]"`, "1;2,3;\r\n;,\n", `{"a":"1","b":"2","c":"3"} {"a":null,"b":null,"c":null}`},
		"empty line":              {`field_delimiter = ","`, "1,2,3\n\n4,5,6", `{"a":"1","b":"2","c":"3"} {"a":null,"b":null,"c":null} {"a":"4","b":"5","c":"6"}`},
		"blank is null":           {`field_delimiter = ","`, " ,,x \n", `{"a":null,"b":null,"c":"x "}`},
		"skipped":                 {"field_delimiter = \",\"\nskip_header_row_number = 2", "h,h,h\n\n1,2,3", `{"a":"1","b":"2","c":"3"}`},
		"rows":                    {`field_delimiter = ",", row_delimiter = "||"`, "1,2,3\n||4,5,6||\n", `{"a":"1","b":"2","c":"3\n"} {"a":"4","b":"5","c":"6"}`},
		"lines are fields":        {`field_delimiter = "\n", row_delimiter = "\n\n"`, "1\n2\n3\n\n4\n5\n6\n", `{"a":"1","b":"2","c":"3"} {"a":"4","b":"5","c":"6"}`},
		"rows, expression":        {`field_delimiter = "[,;]", row_delimiter = "|"`, "1,2;3\n|4;5;6", `{"a":"1","b":"2","c":"3\n"} {"a":"4","b":"5","c":"6"}`},
		"end begins as a field":   {`field_delimiter = "|", row_delimiter = "|\n"`, "1|2|3|\n4|5|6|\n", `{"a":"1","b":"2","c":"3"} {"a":"4","b":"5","c":"6"}`},
		"no last line end":        {`field_delimiter = "|", row_delimiter = "|~\n"`, "1|2|3|~\n4|5|6|~", `{"a":"1","b":"2","c":"3"} {"a":"4","b":"5","c":"6"}`},
		"one row with a line end": {`field_delimiter = "|", row_delimiter = "|~\n"`, "1|2\n2|3", `{"a":"1","b":"2\n2","c":"3"}`},
		"skipped everything":      {"skip_header_row_number = 20", "h\nh\n", ``},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			rows, errs := read(t, formattest.Reading(t, Format{}, c.options, abc), c.in, whole)
			if got := strings.Join(rows, " "); got != c.want || errs != nil {
				t.Errorf("got  %s %q\nwant %s", got, errs, c.want)
			}
		})
	}
}

func TestOtherEndsOfRowsThanTheJobSays(t *testing.T) {
	t.Parallel()
	for in, want := range map[string]string{
		"a|b|c~\r\n1|2|3~\r\n": `set row_delimiter = "~\r\n"`,
		"a|b|c~\r1|2|3~\r":     `set row_delimiter = "~\r"`,
		"a|b|c\n1|2|3\n":       "remove row_delimiter",
		"a|b|c;1|2|3;\n7|8|9;": "remove row_delimiter",
	} {
		_, err := formattest.Reading(t, Format{}, `field_delimiter = "|", row_delimiter = "~\n", skip_header_row_number = 1`, abc).Schema(t.Context(), []plugin.File{formattest.File("f", []byte(in))})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", in, err)
		}
	}
}

func TestNullHasBlanksAroundIt(t *testing.T) {
	t.Parallel()
	s := schema(col("id", num), col("d", record.Of(record.Date)), col("s", str))
	rows, errs := read(t, formattest.Reading(t, Format{}, `field_delimiter = "|", null_format = "-"`, s), "1| - | - \n- |2024-05-31|-\n", whole)
	if want := []string{`{"id":1,"d":null,"s":" - "}`, `{"id":null,"d":"2024-05-31","s":null}`}; !reflect.DeepEqual(rows, want) || errs != nil {
		t.Errorf("got %q %q", rows, errs)
	}
}

func TestContentColumnWithoutSchema(t *testing.T) {
	t.Parallel()
	rows, _ := read(t, formattest.Reading(t, Format{}, `field_delimiter = "\\s+"`, nil), "a\x01b c\r\n\nd", whole)
	if want := []string{`{"content":"a\u0001b c"}`, `{"content":null}`, `{"content":"d"}`}; !reflect.DeepEqual(rows, want) {
		t.Errorf("got %q", rows)
	}
}

func TestNestedValuesHaveTheirOwnDelimiters(t *testing.T) {
	t.Parallel()
	s := schema(col("l", record.ArrayOf(num)), col("m", record.MapOf(str, record.ArrayOf(num))),
		col("r", record.RowOf(record.Field{Name: "x", Type: num}, record.Field{Name: "y", Type: record.ArrayOf(str)}, record.Field{Name: "z", Type: num})))
	in := "1\x022\x02,k\x031\x042\x02j\x03\x02i,7\x02a\x03b\nx,,"
	want := []string{`{"l":[1,2,null],"m":{"k":[1,2],"j":null,"i":null},"r":{"x":7,"y":["a","b"],"z":null}}`}
	rows, errs := read(t, formattest.Reading(t, Format{}, `field_delimiter = ","`, s), in, whole)
	if !reflect.DeepEqual(rows, want) || len(errs) != 1 || !strings.Contains(errs[0], `line 2, column "l": "x" is not a valid INT`) {
		t.Errorf("got  %q %q\nwant %q", rows, errs, want)
	}
}

func TestInvalidRegularExpression(t *testing.T) {
	t.Parallel()
	_, err := Format{}.Reading(formattest.Options(t, Format{}.ReadOptions(), `field_delimiter = "a["`), abc, nil)
	if err == nil || !strings.Contains(err.Error(), "is not a regular expression") {
		t.Errorf("got %v", err)
	}
}

func TestPiecesHaveAllRows(t *testing.T) {
	t.Parallel()
	const lines = "h,h\n1,\"2\n\n3\",4\r\n5\n\"\n\n6,7,8"
	for _, options := range []string{"", "skip_header_row_number = 3", `row_delimiter = "=;"`, `skip_header_row_number = 3, row_delimiter = "=;"`, `row_delimiter = "=="`} {
		r := formattest.Reading(t, Format{}, "field_delimiter = \",\"\n"+options, abc)
		in := lines
		if _, end, ok := strings.Cut(options, `row_delimiter = "`); ok {
			in = strings.ReplaceAll(lines, "\n", strings.Trim(end, `"`))
		}
		want, _ := read(t, r, in, whole)
		for target := int64(1); target < int64(len(in)); target++ {
			pieces, err := r.Cut(context.Background(), formattest.File("f", []byte(in)), target)
			if err != nil {
				t.Fatal(err)
			}
			if got, _ := read(t, r, in, pieces...); !reflect.DeepEqual(got, want) {
				t.Fatalf("target %d, pieces %v: got %q want %q", target, pieces, got, want)
			}
		}
	}
}

func written(t testing.TB, options string, b *record.Batch) string {
	t.Helper()
	w, err := Format{}.Writing(formattest.Options(t, Format{}.WriteOptions(), options), b.Schema)
	if err != nil {
		t.Fatal(err)
	}
	out, err := formattest.Write(w, b)
	if err != nil {
		t.Fatal(err)
	}
	return string(out)
}

func batch(t testing.TB, s *record.Schema, rows string) *record.Batch {
	t.Helper()
	return formattest.DecodeBatch(t, formattest.MessageReading(t, json.Messages{}, "", s), rows)
}

func TestRowsAreWrittenAsTheOptionsSay(t *testing.T) {
	t.Parallel()
	s := schema(col("d", record.Of(record.Double)), col("s", str), col("day", record.Of(record.Date)), col("at", record.Of(record.Timestamp)),
		col("t", record.Of(record.Time)), col("m", record.MapOf(str, record.ArrayOf(num))), col("b", record.Of(record.Boolean)), col("y", record.Of(record.Bytes)))
	b := batch(t, s, `[{"d":1e10,"s":"a,b","day":"2024-12-31","at":"2024-12-31T01:02:03.123456","t":"01:02:03.5","m":{"k":[1,2],"j":null},"b":true,"y":"aGk="},{}]`)
	for options, want := range map[string]string{
		"": "1.0E10\x01a,b\x012024-12-31\x012024-12-31 01:02:03\x0101:02:03\x01k\x031\x042\x02j\x03\x01true\x01hi\n\x01\x01\x01\x01\x01\x01\x01\n",
		`field_delimiter = "\\|", row_delimiter = "##", enable_header_write = true, date_format = "yyyy/MM/dd", datetime_format = "yyyy-MM-dd'T'HH:mm:ss.SSS", time_format = "HH:mm:ss.SSS"`: `d\|s\|day\|at\|t\|m\|b\|y##1.0E10\|a,b\|2024/12/31\|2024-12-31T01:02:03.123\|01:02:03.500\|` +
			"k\x031\x042\x02j\x03" + `\|true\|hi##\|\|\|\|\|\|\|`,
	} {
		if got := written(t, options, b); got != want {
			t.Errorf("%s:\ngot  %q\nwant %q", options, got, want)
		}
	}
}

// FuzzText checks that reading never panics, that rows are the same for all cuts, and that rows without delimiters in
// their texts are the same after writing and reading them again.
func FuzzText(f *testing.F) {
	for _, s := range []string{"a\x01b\x01c\n", "\r\n\n\x01", "a|b||c\n|", "\ufeffx", "\ufeff\ufeff", "\xff\n", "a \t b"} {
		for i := range 4 {
			f.Add([]byte(s), uint8(i), uint16(3))
		}
	}
	delims := []string{`\\u0001`, "|", "||", `\\s+`}
	f.Fuzz(func(t *testing.T, in []byte, delim uint8, target uint16) {
		r := formattest.Reading(t, Format{}, fmt.Sprintf("field_delimiter = \"%s\"\ncsv_use_header_line = false", delims[delim%4]), abc)
		rows, errs := read(t, r, string(in), whole)
		pieces, err := r.Cut(context.Background(), formattest.File("f", in), int64(target%64)+1)
		if err != nil {
			t.Fatal(err)
		}
		again, bad := read(t, r, string(in), pieces...)
		if !reflect.DeepEqual(rows, again) || len(errs) != len(bad) {
			t.Fatalf("cut at %v: %q %q; whole: %q %q", pieces, again, bad, rows, errs)
		}
		if len(rows) == 0 || bytes.ContainsAny(in, "\x01\r") {
			return
		}
		out := written(t, "", batch(t, abc, "["+strings.Join(rows, ",")+"]"))
		back, bad := read(t, formattest.Reading(t, Format{}, "csv_use_header_line = false", abc), out, whole)
		if bad != nil || !reflect.DeepEqual(rows, back) {
			t.Fatalf("rows %q, wrote %q, read %q %q", rows, out, back, bad)
		}
	})
}

func TestTextsWithDelimitersAreNoticed(t *testing.T) {
	t.Parallel()
	s := schema(col("a", str))
	w, err := Format{}.Writing(formattest.Options(t, Format{}.WriteOptions(), `field_delimiter = "|"`), s)
	if err != nil {
		t.Fatal(err)
	}
	for row, want := range map[string]string{
		`{"a":"plain, text"}`: "", `{"a":null}`: "", `{"a":"ash|elm"}`: `has the delimiter "|"`, `{"a":"ash\nelm"}`: `"\n"`, `{"a":""}`: "empty",
	} {
		_, losses := w.(plugin.RowChecker).Check(batch(t, s, row))
		named := len(losses) == 1 && strings.Contains(losses[0].Cause, want) && losses[0].Column == "a" && losses[0].Count == 1
		if (want == "" && len(losses) > 0) || (want != "" && !named) {
			t.Errorf("%s: %+v", row, losses)
		}
	}
}

func TestOtherValuesWithDelimitersAreNoticed(t *testing.T) {
	t.Parallel()
	s := formattest.Schema(t, "list array<string>", "raw bytes", "at timestamp", "n double")
	const row = `{"list":["ash\nelm"],"raw":"fA==","at":"2024-12-31T01:02:03","n":1.5}`
	for delim, want := range map[string]string{",": "list", "|": "raw list", " ": "at list", ".": "n list"} {
		w, err := Format{}.Writing(formattest.Options(t, Format{}.WriteOptions(), fmt.Sprintf("field_delimiter = %q", delim)), s)
		if err != nil {
			t.Fatal(err)
		}
		_, losses := w.(plugin.RowChecker).Check(batch(t, s, "["+row+",{}]"))
		var columns []string
		for _, d := range losses {
			if d.Count == 1 {
				columns = append(columns, d.Column)
			}
		}
		if got := strings.Join(columns, " "); got != want {
			t.Errorf("%q: %+v, want the columns %s", delim, losses, want)
		}
	}
}
