package document

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

func parsed(t *testing.T, text string) []byte {
	t.Helper()
	doc, err := Parse([]byte(text))
	if err != nil {
		t.Fatal(text, err)
	}
	return doc
}

func decoded(columns []record.Column, doc []byte) (*record.Batch, error) {
	table := (&record.Schema{Columns: columns}).Freeze()
	d := NewDecoder(table, time.Local)
	err := d.Add(doc)
	return record.NewBatch(table, d.Build()), err
}

func TestDeclaredColumnsTakeOnlyEqualValues(t *testing.T) {
	for _, c := range [][3]string{
		{"int", "3.0", "3"}, {"int", "3.5"}, {"tinyint", "128"}, {"int", `"1"`}, {"bigint", "9223372036854775808.0"}, {"bigint", `{"$numberDecimal":"-12.00"}`, "-12"},
		{"double", "9007199254740993"}, {"double", `{"$numberDecimal":"0.1"}`, "0.1"}, {"double", `{"$numberDecimal":"0.10000000000000000001"}`}, {"float", "0.123456789012"},
		{"decimal(5,2)", "-999.99", "-999.99"}, {"decimal(5,2)", "1000"}, {"decimal(5,2)", "0.001"}, {"decimal(5,2)", `{"$numberDecimal":"-1.2500"}`, "-1.25"},
		{"decimal(5,2)", `{"$numberDecimal":"NaN"}`}, {"decimal(38,0)", `{"$numberDecimal":"1E+6000"}`}, {"decimal(38,0)", `{"$numberDecimal":"1E-6000"}`},
		{"date", `{"$date":"1969-12-31T00:00:00Z"}`, `"1969-12-31"`}, {"date", `{"$date":"2024-01-01T00:00:01Z"}`},
		{"timestamp_tz", `{"$date":{"$numberLong":"9223372036854775807"}}`}, {"timestamp", `"2024-01-01T00:00:00.123456789"`},
		{"string", "1", `"{\"_value\":{\"$numberInt\":\"1\"}}"`}, {"array<int>", `[1,"x"]`}, {"{a = int}", `{"a":1,"b":2}`, `{"a":1}`},
	} {
		typ, _ := record.ParseType(c[0])
		b, err := decoded([]record.Column{{Name: "v", Type: typ}}, parsed(t, `{"v":`+c[1]+"}"))
		if got := textvalue.AppendJSON(nil, typ, b.Data.Column(0), 0); (err != nil) != (c[2] == "") || (err == nil && string(got) != c[2]) {
			t.Errorf("%s as %s: got %s, %v", c[1], c[0], got, err)
		}
	}
}

func TestEveryValueSurvivesTheColumnsOfEveryOther(t *testing.T) {
	values := []string{"null", "true", "9007199254740993", "0.5", `"0123456789abcdef01234567"`, `{"$oid":"0123456789abcdef01234567"}`, `"{\"_value\":1}"`, `"2024-01-01T00:00:00Z"`,
		`{"$date":"2024-01-01T00:00:00.123Z"}`, `{"$date":{"$numberLong":"-99999999999999999"}}`, `{"$numberDecimal":"NaN"}`, `{"$timestamp":{"t":1,"i":2}}`, `{"$minKey":1}`, `{"$undefined":true}`,
		`{"$binary":{"base64":"AA==","subType":"00"}}`, `{"$binary":{"base64":"AA==","subType":"80"}}`, `{"$uuid":"01234567-89ab-cdef-0123-456789abcdef"}`,
		"{}", `{"a":1}`, `{"a":1,"A":2}`, `{"a":[{"b":null}]}`, "[]", "[1,null]", `[1,"x"]`, `["0123456789abcdef01234567"]`, `[{"$oid":"0123456789abcdef01234567"}]`}
	for _, name := range []string{"v", ID, Extra} {
		for _, seen := range values {
			var s Sample
			s.Add(parsed(t, `{"`+name+`":`+seen+"}"))
			columns := s.Columns(true, name == ID)
			for _, value := range values {
				doc := parsed(t, `{"`+name+`":`+value+"}")
				b, err := decoded(columns, doc)
				if key := columns[0]; err != nil && name == ID && value != seen && (key.Type.Kind == record.BigInt || key.Source == fromUUID) {
					continue // a typed key rejects other types
				}
				back, failed := Encoder(b, nil, Encoding{})(nil, 0)
				got, _ := toJSON(back, false)
				want, _ := toJSON(doc, false)
				if missingIsNull := value == "{}" && string(got) == `{"v":{"a":null}}`; err != nil || failed != nil || (string(got) != string(want) && !missingIsNull) {
					t.Errorf("%s after %s: got %s, %v, %v", want, seen, got, err, failed)
				}
			}
		}
	}
}

func TestTextsOfOtherSystems(t *testing.T) {
	numeral := &record.Numeral{Places: 18}
	for _, c := range []struct {
		numeral    *record.Numeral
		text, want string
	}{
		{numeral, "1.50", `{"$numberDecimal":"1.50"}`}, {numeral, "NaN", `{"$numberDecimal":"NaN"}`}, {numeral, "1." + strings.Repeat("1", 34), ""},
		{numeral, "12345678901234567890.500000000000000000", `{"$numberDecimal":"12345678901234567890.50000000000000"}`},
		{nil, `{"_value": {"$numberInt": "5"}}`, "5"}, {nil, `{"_value":true}`, "true"}, {nil, `{"_value":5}`, `"{\"_value\":5}"`}, {nil, `{"_value":{}}`, `"{\"_value\":{}}"`},
	} {
		column := record.Column{Name: "v", Type: record.Of(record.String), Meaning: record.Meaning{Numeral: c.numeral}}
		b, _ := decoded([]record.Column{column}, parsed(t, fmt.Sprintf(`{"v":%q}`, c.text)))
		doc, err := Encoder(b, nil, Encoding{})(nil, 0)
		if got, _ := toJSON(doc, false); (err != nil) != (c.want == "") || (err == nil && string(got) != `{"v":`+c.want+"}") {
			t.Errorf("%s: got %s, %v", c.text, got, err)
		}
		if err == nil && c.numeral != nil {
			origin := record.Origin{Source: sourceOf(b.Schema, b.Schema.Columns[0])}
			back, _ := decoded([]record.Column{{Name: "v", Type: record.Of(record.String), Origin: origin}}, doc)
			if got := back.Data.Column(0).ValueStr(0); strings.TrimRight(got, "0") != strings.TrimRight(c.text, "0") {
				t.Errorf("%s is read back as %s", c.text, got)
			}
		}
	}
}

func TestEqualNumbersAreOneKey(t *testing.T) {
	for _, id := range []string{"2", "2.0", `{"$numberDecimal":"2.00"}`} {
		if b, err := decoded(RawColumns(), parsed(t, `{"_id":`+id+"}")); err != nil || b.Data.Column(0).ValueStr(0) != `{"_value":2}` {
			t.Errorf("%s: got %v, %v", id, b.Data.Column(0), err)
		}
	}
}

func TestContentsHoldForEveryValueOfAColumn(t *testing.T) {
	const id, uuid = `{"$oid":"0123456789abcdef01234567"}`, `{"$uuid":"01234567-89ab-cdef-0123-456789abcdef"}`
	var s Sample
	s.Add(parsed(t, `{"_id":`+id+`,"owner":`+id+`,"token":`+uuid+`,"name":"x",
		"doc":{"a":1},"odd":{"$a":1},"mixed":{},"ids":[`+id+`]}`))
	s.Add(parsed(t, `{"doc":null,"odd":{},"mixed":1}`))
	for nested, want := range map[bool]string{
		true:  "_id= owner=objectid token=uuid name= doc= odd=json{} mixed=json ids=objectid _extra_fields=json{}",
		false: "_id= owner=objectid token=uuid name= doc=json{} odd=json{} mixed=json ids=json _extra_fields=json{}",
	} {
		var got []string
		for _, c := range WithContents(&record.Schema{Columns: s.Columns(nested, true)}).Columns {
			got = append(got, c.Name+"="+string(c.Content)+map[bool]string{true: "{}"}[c.Objects])
		}
		if strings.Join(got, " ") != want {
			t.Errorf("nested = %t: got %s, want %s", nested, got, want)
		}
	}
}
