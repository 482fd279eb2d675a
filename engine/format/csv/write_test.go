package csv

import (
	"bytes"
	"context"
	"encoding/csv"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/format/formattest"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// batch returns a batch of STRING columns. nil stands for null.
func batch(s *record.Schema, rows ...[]any) *record.Batch {
	b := array.NewRecordBuilder(memory.DefaultAllocator, s.Arrow())
	for _, row := range rows {
		for i, v := range row {
			if v == nil {
				b.Field(i).AppendNull()
			} else {
				b.Field(i).(*array.StringBuilder).Append(v.(string))
			}
		}
	}
	return record.NewBatch(s, b.NewRecordBatch())
}

func written(t testing.TB, options string, s *record.Schema, batches ...*record.Batch) string {
	t.Helper()
	w, err := Format{}.Writing(formattest.Options(t, Format{}.WriteOptions(), options), s)
	if err != nil {
		t.Fatal(err)
	}
	out, err := formattest.Write(w, batches...)
	if err != nil {
		t.Fatal(err)
	}
	return string(out)
}

func TestFieldsAreQuotedWhereTheyMustBe(t *testing.T) {
	t.Parallel()
	two := schema(col("a,1", str), col("b", str))
	one := schema(col("a", str))
	for name, c := range map[string]struct {
		options string
		s       *record.Schema
		rows    [][]any
		want    string
	}{
		"plain":         {"", two, [][]any{{"x", "y z"}, {"1", "2"}}, "x,y z\n1,2\n"},
		"null or empty": {"", two, [][]any{{nil, ""}}, ",\"\"\n"},
		"special":       {"", two, [][]any{{`a"b`, "c,d"}, {"e\nf", "g\rh"}}, "\"a\"\"b\",\"c,d\"\n\"e\nf\",\"g\rh\"\n"},
		"blanks":        {"", two, [][]any{{" x", "x\t"}, {"  ", "y"}}, "\" x\",\"x\t\"\n\"  \",y\n"},
		"header":        {"enable_header_write = true", two, [][]any{{"x", "y"}}, "\"a,1\",b\nx,y\n"},
		"header only":   {"enable_header_write = true", two, nil, "\"a,1\",b\n"},
		"bar":           {`field_delimiter = "|"`, two, [][]any{{"a,b", "a|b"}}, "a,b|\"a|b\"\n"},
		"CRLF":          {`row_delimiter = "\r\n"`, two, [][]any{{"a", "b"}, {"c", "d"}}, "a,b\r\nc,d\r\n"},
		"last is null":  {"", one, [][]any{{"x"}, {nil}}, "x\n\n"},
		"only null":     {"", one, [][]any{{nil}}, "\n"},
		"nothing":       {"", one, nil, ""},
		"all in quotes": {"csv_string_quote_mode = all, enable_header_write = true", two, [][]any{{"x", nil}, {`y"`, ""}}, "\"a,1\",\"b\"\n\"x\",\n\"y\"\"\",\"\"\n"},
		"no quotes":     {"csv_string_quote_mode = NONE", two, [][]any{{`a"b`, " c "}, {nil, ""}}, "a\"b, c \n,\n"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if got := written(t, c.options, c.s, batch(c.s, c.rows...)); got != c.want {
				t.Errorf("got  %q\nwant %q", got, c.want)
			}
		})
	}
}

func TestTextsThatNeedQuotesAreRejectedWithoutThem(t *testing.T) {
	t.Parallel()
	s := schema(col("a", str), col("b", str))
	w, err := Format{}.Writing(formattest.Options(t, Format{}.WriteOptions(), "csv_string_quote_mode = NONE"), s)
	if err != nil {
		t.Fatal(err)
	}
	bad, _ := w.(plugin.RowChecker).Check(batch(s, []any{"x", `"`}, []any{"x,y", nil}, []any{nil, "x\ny"}))
	if len(bad) != 2 || bad[1] == nil || !strings.Contains(bad[2].Error(), `column "b"`) {
		t.Errorf("got %v", bad)
	}
	if _, err := (Format{}).Writing(formattest.Options(t, Format{}.WriteOptions(), `csv_string_quote_mode = NONE, field_delimiter = "."`), s); err == nil {
		t.Error("a delimiter that numbers have was accepted")
	}
}

func TestNumbersAreQuotedWhenTheDelimiterIsInThem(t *testing.T) {
	t.Parallel()
	s := schema(col("d", record.DecimalOf(5, 2)), col("n", num))
	b := array.NewRecordBuilder(memory.DefaultAllocator, s.Arrow())
	if err := b.Field(0).AppendValueFromString("-1.50"); err != nil {
		t.Fatal(err)
	}
	b.Field(1).(*array.Int32Builder).Append(7)
	if got, want := written(t, `field_delimiter = "."`, s, record.NewBatch(s, b.NewRecordBatch())), "\"-1.50\".7\n"; got != want {
		t.Errorf("got %s want %s", got, want)
	}
}

func TestUnencodableCharacter(t *testing.T) {
	t.Parallel()
	s := schema(col("a", str))
	for encoding, want := range map[string]string{"ISO-8859-1": "ISO-8859-1", "US-ASCII": "US-ASCII"} {
		w, err := Format{}.Writing(formattest.Options(t, Format{}.WriteOptions(), "encoding = "+encoding), s)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := formattest.Write(w, batch(s, []any{"a 名"})); err == nil || !strings.Contains(err.Error(), want) || !retry.IsPermanent(err) {
			t.Errorf("%s: got %v", encoding, err)
		}
	}
	if got := written(t, "encoding = GBK", s, batch(s, []any{"你好"})); got != "\xc4\xe3\xba\xc3\n" {
		t.Errorf("GBK: %q", got)
	}
}

func TestWriteSliceOfBatch(t *testing.T) {
	t.Parallel()
	s := schema(col("a", str))
	b := batch(s, []any{"x,"}, []any{"y"}, []any{nil}, []any{"z"})
	if got := written(t, "", s, b.Slice(1, 4)); got != "y\n\nz\n" {
		t.Errorf("got %q", got)
	}
}

func values(b *record.Batch) (out [][]any) {
	for row := range b.Rows() {
		var cells []any
		for _, c := range b.Data.Columns() {
			if c.IsNull(row) {
				cells = append(cells, nil)
			} else {
				cells = append(cells, c.(*array.String).Value(row))
			}
		}
		out = append(out, cells)
	}
	return out
}

// FuzzCSV checks that reading never panics or hangs, that rows are the same after writing and reading them again and
// for all cuts, and that encoding/csv agrees if it accepts the text.
func FuzzCSV(f *testing.F) {
	for _, seed := range []string{tricky, "a,b,c\n", "\"", "\"\"\"", "a\"b,\"c\"d\n\"e", "\r\n\r\n", ",,\n,", "\ufeff\"a\"", "\xff,\x00", "a|b||c\n|\"|\"|", " ", `\N,"\N",`} {
		f.Add([]byte(seed), ",", uint16(7))
		f.Add([]byte(seed), "||", uint16(3))
	}
	f.Fuzz(func(t *testing.T, in []byte, delim string, target uint16) {
		opts := formattest.Options(t, Format{}.ReadOptions(), "csv_use_header_line = false")
		if delim != "," {
			opts = formattest.Options(t, Format{}.ReadOptions(), "csv_use_header_line = false\nfield_delimiter = \"|+\"")
		}
		r, err := Format{}.Reading(opts, abc, nil)
		if err != nil {
			t.Fatal(err)
		}
		bad := 0
		task := plugin.Task{Dirty: func(context.Context, plugin.DirtyRow) error {
			bad++
			return nil
		}}
		read := func(r plugin.FileReading, in []byte, pieces ...plugin.Range) (out [][]any) {
			for _, p := range pieces {
				err := formattest.Read(context.Background(), task, r, formattest.File("f", in), p, record.Position{}, func(b *record.Batch) {
					if err := b.Data.Column(0).(*array.String).ValidateFull(); err != nil {
						t.Fatal(err)
					}
					out = append(out, values(b)...)
				})
				if err != nil {
					t.Fatal(err)
				}
			}
			return out
		}
		got := read(r, in, whole)
		clean := bad == 0
		pieces, err := r.Cut(context.Background(), formattest.File("f", in), int64(target%64)+1)
		if err != nil {
			t.Fatal(err)
		}
		if again := read(r, in, pieces...); !reflect.DeepEqual(got, again) {
			t.Fatalf("cut at %v: %q, whole: %q", pieces, again, got)
		}
		plain := formattest.Reading(t, Format{}, "csv_use_header_line = false", abc)
		out := written(t, "", abc, batch(abc, got...))
		if again := read(plain, []byte(out), whole); !reflect.DeepEqual(got, again) {
			t.Fatalf("read %q, wrote %q, read %q", got, out, again)
		}
		if delim == "," && clean && !bytes.ContainsAny(in, "\r\ufeff") && !bytes.Contains(in, []byte(`\N`)) {
			compare(t, in, got)
		}
	})
}

func compare(t *testing.T, in []byte, got [][]any) {
	c := csv.NewReader(bytes.NewReader(in))
	c.FieldsPerRecord = -1
	all, err := c.ReadAll()
	if err != nil {
		return // encoding/csv rejects quotes inside fields, which we read as text
	}
	all = slices.DeleteFunc(all, func(row []string) bool { return len(row) == 1 && strings.TrimSpace(row[0]) == "" })
	if len(all) != len(got) {
		t.Fatalf("%d rows, encoding/csv has %d", len(got), len(all))
	}
	for i, row := range all {
		for j := range min(len(row), 3) {
			if s, ok := got[i][j].(string); (ok && s != row[j]) || (!ok && strings.TrimLeft(row[j], "\x00\x01\x02\x03\x04\x05\x06\x07\x08\t\n\x0b\x0c\r\x0e\x0f\x10\x11\x12\x13\x14\x15\x16\x17\x18\x19\x1a\x1b\x1c\x1d\x1e\x1f ") != "") {
				t.Fatalf("row %d: %q, encoding/csv has %q", i, got[i], row)
			}
		}
	}
}
