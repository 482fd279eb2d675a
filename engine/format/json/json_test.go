package json

import (
	"bytes"
	"context"
	stdjson "encoding/json"
	"io"
	"reflect"
	"strings"
	"testing"
	"unicode/utf8"

	"seikan/engine/format/formattest"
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
	abc   = schema(col("a", num), col("b", str), col("c", record.DecimalOf(20, 4)))
	whole = plugin.Range{To: -1}
)

func read(t testing.TB, r plugin.FileReading, in string, pieces ...plugin.Range) (rows, rejected []string) {
	t.Helper()
	return formattest.ReadRows(t, r, formattest.File("f.json", []byte(in)), pieces...)
}

func TestLinesAreRows(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ in, want string }{
		"object":             {`{"a":1,"b":"x","c":1.5}`, `{"a":1,"b":"x","c":1.5000}`},
		"blanks":             {"\n  { \"a\" : 1 ,\t\"b\":\"x\" , \"c\": 1.5 } \r\n\n", `{"a":1,"b":"x","c":1.5000}`},
		"any order":          {`{"c":"2","b":"y","a":"7"}`, `{"a":7,"b":"y","c":2.0000}`},
		"missing and null":   {`{"b":null}` + "\n{}", `{"a":null,"b":null,"c":null} {"a":null,"b":null,"c":null}`},
		"unknown":            {`{"z":{"a":[1,{"b":"}"}]},"a":1,"y":"\u0041"}`, `{"a":1,"b":null,"c":null}`},
		"last of equal ones": {`{"a":1,"b":"x","a":2,"b":null}`, `{"a":2,"b":null,"c":null}`},
		"escaped name":       {`{"\u0061":1,"b\u0000":2}`, `{"a":1,"b":null,"c":null}`},
		"array row":          {`[1,"x",null]` + "\n" + `[ 2 , "y" , 3 ]`, `{"a":1,"b":"x","c":null} {"a":2,"b":"y","c":3.0000}`},
		"array of objects":   {`[{"a":1},{"a":2}]`, `{"a":1,"b":null,"c":null} {"a":2,"b":null,"c":null}`},
		"array over lines":   {"[\n  {\n    \"a\": 1\n  },\n  {\"a\": 2}\n]\n", `{"a":1,"b":null,"c":null} {"a":2,"b":null,"c":null}`},
		"several arrays":     {`[{"a":1}]` + "\n" + `[{"a":2}]`, `{"a":1,"b":null,"c":null} {"a":2,"b":null,"c":null}`},
		"objects over lines": {"{\n\"a\":1}\n{\"a\"\n:2}", `{"a":1,"b":null,"c":null} {"a":2,"b":null,"c":null}`},
		"objects in a line":  {`{"a":1}{"a":2} {"a":3}`, `{"a":1,"b":null,"c":null} {"a":2,"b":null,"c":null} {"a":3,"b":null,"c":null}`},
		"empty array":        {"[\n]\n", ``},
		"rows in a field":    {`{"total":2,"x":[1],"data":[{"a":1},{"a":2}],"next":{"z":[]}}`, `{"a":1,"b":null,"c":null} {"a":2,"b":null,"c":null}`},
		"rows in two fields": {`{"data":[{"a":1}]}` + "\n" + `{"total":1, "data" : [ {"a":2} ] }` + "\n", `{"a":1,"b":null,"c":null} {"a":2,"b":null,"c":null}`},
		"no rows in a field": {`{"data":[],"total":0}`, ``},
		"an array of others": {`{"a":1,"x":[{"a":2,"b":"y"}]}`, `{"a":1,"b":null,"c":null}`},
		"types of MongoDB":   {`{"a":{"$numberInt":"1"},"b":{ "$oid" : "65b9" },"c":{"$numberDecimal":"1.5"}}` + "\n" + `{"b":{"$x":"y"}}`, `{"a":1,"b":"65b9","c":1.5000} {"a":null,"b":"{\"$x\":\"y\"}","c":null}`},
		"names in any case":  {`{"A":1,"B":"x"}`, `{"a":1,"b":"x","c":null}`},
		"exact names first":  {`{"B":"y","a":1,"b":"x"}` + "\n" + `{"b":"x","A":2}`, `{"a":1,"b":"x","c":null} {"a":null,"b":"x","c":null}`},
		"whole floats":       {`{"a":1.0}` + "\n" + `{"a":1.5e1}`, `{"a":1,"b":null,"c":null} {"a":15,"b":null,"c":null}`},
		"numbers as text":    {`{"b":1.50}` + "\n" + `{"b":true}`, `{"a":null,"b":"1.50","c":null} {"a":null,"b":"true","c":null}`},
		"nested as text":     {`{"b":{ "x" : [ 1, "a b" ] }}`, `{"a":null,"b":"{\"x\":[1,\"a b\"]}","c":null}`},
		"empty text":         {`{"b":""}` + "\n" + `{"b":"  "}`, `{"a":null,"b":"","c":null} {"a":null,"b":"  ","c":null}`},
		"escapes":            {`{"b":"\"\\\/\b\f\n\r\t\u00e9\ud83d\ude00"}`, `{"a":null,"b":"\"\\/\b\f\n\r\té😀","c":null}`},
		"control characters": {"{\"b\":\"a\tb\x01\"}", `{"a":null,"b":"a\tb\u0001","c":null}`},
		"exact decimals":     {`{"c":1234567890123456.7891}` + "\n" + `{"c":12e-3}`, `{"a":null,"b":null,"c":1234567890123456.7891} {"a":null,"b":null,"c":0.0120}`},
		"byte order mark":    {"\ufeff" + `{"a":1}`, `{"a":1,"b":null,"c":null}`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			rows, errs := read(t, formattest.Reading(t, Format{}, "", abc), c.in, whole)
			if got := strings.Join(rows, " "); got != c.want || errs != nil {
				t.Errorf("got  %s %q\nwant %s", got, errs, c.want)
			}
		})
	}
}

func TestInvalidLinesAreRejected(t *testing.T) {
	t.Parallel()
	for in, want := range map[string]string{
		"[":                          "every line must hold one whole row",
		"[{\"a\":1},{\"a\":2}]":      "an array with 2 values, expected 3",
		"{":                          "every line must hold one whole row",
		"{\"a\":1},":                 "every line must hold one whole row",
		"{\"a\":1}{\"a\":2}":         "every line must hold one whole row",
		"}":                          "expected a JSON object",
		"17":                         "expected a JSON object",
		`{"a":1,}`:                   "expected a name in double quotes (character 8 of the row)",
		`{"a" 1}`:                    "expected a colon",
		`{"a":01}`:                   "leading zero",
		`{"a":1.}`:                   "expected a digit",
		`{"a":-}`:                    "expected a digit",
		`{"a":nul}`:                  "expected a JSON value",
		`{"a":'x'}`:                  "expected a JSON value",
		`{"b":"\x"}`:                 "after a backslash",
		`{"b":"\u12g4"}`:             "four hexadecimal digits",
		`{"b":"\ud83d"}`:             `column "b": JSON has half of a surrogate pair`,
		`{"a":""}`:                   `column "a": "" is not a valid INT`,
		`{"a":1.5}`:                  `column "a": "1.5" is not a valid INT`,
		`{"a":[1]}`:                  `column "a": "[1]" is not a valid INT`,
		`{"a":9999999999}`:           `column "a": "9999999999" is not a valid INT`,
		`{"c":0.00001}`:              `column "c": "0.00001" is not a valid Decimal(20, 4)`,
		"{\"b\":\"\xff\"}":           "not UTF-8",
		strings.Repeat("[", 100_000): "nested deeper than 128 levels",
		`{"z":` + strings.Repeat(`{"z":`, 100_000): "nested deeper than 128 levels",
	} {
		rows, errs := read(t, formattest.Reading(t, Format{}, "", abc), `{"a":1}`+"\n"+in+"\n{}", whole)
		if len(rows) != 2 || len(errs) != 1 || !strings.Contains(errs[0], want) || !strings.HasPrefix(errs[0], "f.json, line 2") || len(errs[0]) > 500 {
			t.Errorf("%.50s: got %q, %q; want %s", in, rows, errs, want)
		}
	}
}

func TestAnArrayThatIsCutOffIsAnError(t *testing.T) {
	t.Parallel()
	for _, in := range []string{`[{"a":1}`, `[{"a":1},`, `[{"a":1},{"a"`, `{"data":[{"a":1}`, `{"data":[{"a":1}]`, `[`} {
		r := formattest.Reading(t, Format{}, "", abc)
		if err := formattest.Read(t.Context(), plugin.Task{}, r, formattest.File("f", []byte(in)), whole, record.Position{}, func(*record.Batch) {}); err == nil {
			t.Errorf("%s: no error", in)
		}
	}
}

func TestNestedTypesAreRead(t *testing.T) {
	t.Parallel()
	s := schema(col("r", record.RowOf(record.Field{Name: "x", Type: num}, record.Field{Name: "l", Type: record.ArrayOf(str)})),
		col("m", record.MapOf(num, record.Of(record.Boolean))), col("b", record.Of(record.Bytes)), col("t", record.Of(record.Time)), col("f", record.Of(record.Boolean)))
	rows, errs := read(t, formattest.Reading(t, Format{}, "", s), `{"m":{"1":true,"2":"FALSE","1":null},"r":{"l":["\u0061",null,3],"x":2,"y":0},"b":"AQ==","t":"12:00","f":"True"}
{"r":[1],"m":null}
{"r":"text"}
{"m":{"x":true}}
{"b":"!"}`, whole)
	want := []string{`{"r":{"x":2,"l":["a",null,"3"]},"m":{"1":null,"2":false},"b":"AQ==","t":"12:00:00","f":true}`,
		`{"r":{"x":1,"l":null},"m":null,"b":null,"t":null,"f":null}`}
	if !reflect.DeepEqual(rows, want) || len(errs) != 3 {
		t.Errorf("got  %q %q\nwant %q", rows, errs, want)
	}
}

func TestPiecesHaveAllRows(t *testing.T) {
	t.Parallel()
	const in = "\ufeff{\"a\":1}\n\n{\"a\":2,\"b\":\"\\n\"}\r\n  \n[3]\nbad\n{\"a\":4}"
	r := formattest.Reading(t, Format{}, "", abc)
	want, bad := read(t, r, in, whole)
	for target := int64(1); target < int64(len(in)); target++ {
		pieces, err := r.Cut(context.Background(), formattest.File("f", []byte(in)), target)
		if err != nil {
			t.Fatal(err)
		}
		got, errs := read(t, r, in, pieces...)
		if !reflect.DeepEqual(got, want) || !reflect.DeepEqual(errs, bad) {
			t.Fatalf("target %d, pieces %v: got %q %q want %q %q", target, pieces, got, errs, want, bad)
		}
	}
}

func TestRowsAreWrittenWithADelimiterBetween(t *testing.T) {
	t.Parallel()
	b := formattest.DecodeBatch(t, formattest.MessageReading(t, Messages{}, "", abc), `[{"a":1,"b":"\"","c":2},{}]`)
	w, err := Format{}.Writing(formattest.Options(t, Format{}.WriteOptions(), `row_delimiter = "\r\n"`), abc)
	if err != nil {
		t.Fatal(err)
	}
	out, err := formattest.Write(w, b, b)
	row := `{"a":1,"b":"\"","c":2.0000}` + "\r\n" + `{"a":null,"b":null,"c":null}`
	if err != nil || string(out) != row+"\r\n"+row+"\r\n" {
		t.Errorf("got %s, %v", out, err)
	}
}

// TestFormatsOfDatesAndTimes: they apply inside other values too, and without them dates and times are written as in
// ISO 8601.
func TestFormatsOfDatesAndTimes(t *testing.T) {
	t.Parallel()
	schema := formattest.Schema(t, "at timestamp", "d date", "c time", "all array<timestamp>", "z timestamp_tz")
	b := formattest.Batch(t, schema, `2024-03-31T02:30:00.5|2024-03-31|02:30:00.25|["2024-03-31T02:30:00"]|2024-03-31T02:30:00Z`)
	for options, want := range map[string]string{
		"": `{"at":"2024-03-31T02:30:00.5","d":"2024-03-31","c":"02:30:00.25","all":["2024-03-31T02:30:00"],"z":"2024-03-31T02:30:00Z"}`,
		`datetime_format = "yyyy-MM-dd HH:mm:ss", date_format = "yyyy/MM/dd", time_format = "HH:mm:ss"`: `{"at":"2024-03-31 02:30:00","d":"2024/03/31","c":"02:30:00","all":["2024-03-31 02:30:00"],"z":"2024-03-31T02:30:00Z"}`,
	} {
		out, err := formattest.Written(t, Format{}, options, b)
		if err != nil || strings.TrimSpace(string(out)) != want {
			t.Errorf("%s: got %s, %v", options, out, err)
		}
	}
}

func TestSchemaIsRequired(t *testing.T) {
	t.Parallel()
	if _, err := (Format{}).Reading(formattest.Options(t, Format{}.ReadOptions(), ""), nil, nil); err == nil || !strings.Contains(err.Error(), "needs a schema") {
		t.Errorf("got %v", err)
	}
}

// FuzzJSON checks that reading never panics, that rows are the same for all cuts, that encoding/json accepts each
// row, and that rows are the same after writing and reading them again.
func FuzzJSON(f *testing.F) {
	for _, s := range []string{`{"a":1,"b":"x","c":1.5,"l":[1,null],"m":{"k":{"x":1}}}`, "[1,\"x\"]\n{}", `{"b":"\ud83d\ude00","m":{"":null}}`, "{\"a\":\n", "[{", `{"c":1e400}`, `{"d":"2024-01-01","l":"x"}`} {
		f.Add([]byte(s), uint16(5))
	}
	s := schema(col("a", num), col("b", str), col("c", record.DecimalOf(38, 10)), col("d", record.Of(record.Date)), col("l", record.ArrayOf(num)),
		col("m", record.MapOf(str, record.RowOf(record.Field{Name: "x", Type: record.Of(record.Double)}))), col("y", record.Of(record.Bytes)))
	f.Fuzz(func(t *testing.T, in []byte, target uint16) {
		r := formattest.Reading(t, Format{}, "", s)
		accept := plugin.Task{Dirty: func(context.Context, plugin.DirtyRow) error { return nil }}
		if formattest.Read(context.Background(), accept, r, formattest.File("f", in), whole, record.Position{}, func(*record.Batch) {}) != nil {
			return // a file with one array, or with other names
		}
		rows, errs := read(t, r, string(in), whole)
		pieces, err := r.Cut(context.Background(), formattest.File("f", in), int64(target%64)+1)
		if err != nil {
			t.Fatal(err)
		}
		again, bad := read(t, r, string(in), pieces...)
		if !reflect.DeepEqual(rows, again) || len(errs) != len(bad) {
			t.Fatalf("cut at %v: %q %q; whole: %q %q", pieces, again, bad, rows, errs)
		}
		for _, row := range rows {
			if !stdjson.Valid([]byte(row)) || !utf8.ValidString(row) {
				t.Fatalf("wrote %s", row)
			}
		}
		back, bad := read(t, r, strings.Join(rows, "\n"), whole)
		if bad != nil || !reflect.DeepEqual(rows, back) {
			t.Fatalf("wrote %q, read %q %q", rows, back, bad)
		}
		if errs == nil && utf8.Valid(in) && !bytes.ContainsFunc(in, func(c rune) bool { return (c < ' ' && c != '\n') || c == '[' }) {
			values := stdjson.NewDecoder(bytes.NewReader(bytes.TrimPrefix(in, []byte("\ufeff"))))
			for err = nil; err == nil; {
				var value stdjson.RawMessage
				err = values.Decode(&value)
			}
			if err != io.EOF {
				t.Fatalf("read %q, but %v", in, err)
			}
		}
	})
}
