package roundtrip

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"math/big"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"
)

// kinds are sets of values that a column may have. "" is null.
var kinds = [][]string{
	{"0", "7", "-12", "80331", "99999999", "123456789"},
	{"9223372036854775807", "-9223372036854775808", "9007199254740993"},
	{"9223372036854775808", "12345678901234567890123"},
	{"1234567890123456789012345678901234567890"},
	{"01067", "007", "+4930", "-0", "12E3", "0x1F", ".5", "5.", "1_000", " 7"},
	{"1.50", "2.25", "-0.10", "1234567.89"},
	{"0.5", "2.75", "0.0004", "12345678.9", "3"},
	{"0.30000000000000004", "1e-07", "1.7976931348623157e+308", "4.9e-300"},
	{"12345678901234567.5", "0.1000000000000000055511"},
	{"250.1", "250.10", "1.2", "1.20"},
	{"1,2", "2,10", "3"},
	{"true", "false"},
	{"2024-02-29", "1899-12-31", "9999-12-31", "1000-01-01"},
	{"2024-02-30", "0000-00-00", "20240131", "24:00:00"},
	{"01/02/2024", "03/04/2024"},
	{"2024-01-31 10:00:00", "1969-12-31T23:59:58.999", "2024-03-31 02:30:00.000001"},
	{"2024-01-31 10:00:00.123456789"},
	{"2024-01-31T10:00:00Z", "2024-01-31T00:00:00.5Z"},
	{"10:30:00", "23:59:59.999999", "00:00:00"},
	{"NA", "5"},
	{"NA", "null", "-", "None", "NaN", "DE"},
	{"Jörg", "北京", "😀", "a,b;c", `say "hi"`, "two\nlines", "tab\t.", " padded ", `back\slash`, "=1+1", "${x}", "<a>&amp;", "'", "_x000D_", `{"a":1}`},
	{""},
}

// table is a generated table. Its first column is a key.
type table [][]string

const columns = 24

// generate returns rows that continue the key. Each column has values of its kind, and the odd row has those of another.
func generate(r *rand.Rand, of []int, first, rows, odd int) (t table) {
	for i := range rows {
		row := []string{strconv.Itoa(first + i)}
		for _, kind := range of {
			if i == odd && r.IntN(3) == 0 {
				kind = r.IntN(len(kinds))
			}
			row = append(row, kinds[kind][r.IntN(len(kinds[kind]))])
			if r.IntN(10) == 0 {
				row[len(row)-1] = ""
			}
		}
		t = append(t, row)
	}
	return t
}

func chooseKinds(r *rand.Rand, n int) (of []int) {
	for range n {
		of = append(of, r.IntN(len(kinds)))
	}
	return of
}

func name(column int) string { return "c" + strconv.Itoa(column) }

// write saves the table in the format that the name of the file tells.
func (t table) write(tb testing.TB, path string) string {
	var b bytes.Buffer
	switch filepath.Ext(path) {
	case ".jsonl":
		for _, row := range t {
			object := map[string]any{}
			for i, v := range row {
				object[name(i)] = v
				if v == "" {
					object[name(i)] = nil
				} else if v == "true" || v == "false" || (number.MatchString(v) && !strings.HasSuffix(v, "0")) {
					object[name(i)] = json.RawMessage(v)
				}
			}
			object[name(0)] = json.RawMessage(row[0])
			_ = json.NewEncoder(&b).Encode(object) // to memory
		}
	case ".xml":
		b.WriteString("<rows>")
		for _, row := range t {
			b.WriteString("<row>")
			for i, v := range row {
				if v != "" {
					_ = xml.NewEncoder(&b).EncodeElement(v, xml.StartElement{Name: xml.Name{Local: name(i)}})
				}
			}
			b.WriteString("</row>\n")
		}
		b.WriteString("</rows>")
	default:
		w := csv.NewWriter(&b)
		if filepath.Ext(path) == ".tsv" {
			w.Comma = '\t'
		}
		header := make([]string, len(t[0]))
		for i := range header {
			header[i] = name(i)
		}
		_ = w.WriteAll(append(table{header}, t...))
	}
	if err := os.WriteFile(path, b.Bytes(), 0o600); err != nil {
		tb.Fatal(err)
	}
	return path
}

var number = regexp.MustCompile(`^(0|-?[1-9]\d*|-?(0|[1-9]\d*)\.\d+|-?\d(\.\d+[eE]-?|(\.\d+)?[eE][-+])\d+)$`)

// same reports whether a value has come back with its meaning. A number or time may be written differently; codes such as 007 may not.
func same(want, got string) bool {
	if number.MatchString(want) && number.MatchString(got) {
		a, _ := new(big.Rat).SetString(want)
		b, _ := new(big.Rat).SetString(got)
		return a.Cmp(b) == 0
	}
	for _, layout := range []string{time.DateTime, time.DateTime + "Z07:00", time.TimeOnly} {
		a, err := time.Parse(layout, strings.Replace(want, "T", " ", 1))
		if b, other := time.Parse(layout, strings.Replace(got, "T", " ", 1)); err == nil && other == nil {
			return a.Equal(b)
		}
	}
	return want == got
}

// compare checks JSON Lines against the table. Differences are allowed if excused says so.
func (t table) compare(tb testing.TB, lines []byte, excused func(column, want, got string) bool) {
	tb.Helper()
	d := json.NewDecoder(bytes.NewReader(lines))
	seen := map[int]bool{}
	wrong := map[int]bool{}
	for d.UseNumber(); d.More(); {
		var object map[string]any
		if err := d.Decode(&object); err != nil {
			tb.Fatal(err)
		}
		key, err := strconv.Atoi(fmt.Sprint(object[name(0)]))
		if err != nil || key >= len(t) || seen[key] {
			tb.Fatalf("unexpected row: %v", object)
		}
		seen[key] = true
		for i, want := range t[key] {
			got := ""
			if v := object[name(i)]; v != nil {
				got = cmp.Or(fmt.Sprint(v), "an empty text")
			}
			if want != got && !wrong[i] && !same(want, got) && !excused(name(i), want, got) {
				wrong[i] = true
				tb.Errorf("row %d, column %s: %q came back as %q", key, name(i), want, got)
			}
		}
	}
	if len(seen) != len(t) {
		tb.Errorf("%d of %d rows came back", len(seen), len(t))
	}
}
