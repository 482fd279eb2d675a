package document

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"

	"go.mongodb.org/mongo-driver/v2/x/bsonx/bsoncore"

	"seikan/engine/foundation/report"
	"seikan/engine/record"
)

const (
	idText   = `"0123456789abcdef01234567"`
	uuidText = `"01234567-89ab-cdef-0123-456789abcdef"`
)

func textColumn(content record.Content) record.Column {
	return record.Column{Name: "v", Type: record.Of(record.String), Meaning: record.Meaning{Content: content}}
}

func TestTheTypesAreConsistent(t *testing.T) {
	if err := Types.Validate(); err != nil {
		t.Error(err)
	}
}

func TestPlainJSONKeepsItsValues(t *testing.T) {
	for _, c := range []struct{ text, stored, back string }{
		{` { "a" : [ 1 , true , null , { } , [ ] ] } `, `{"a":[{"$numberInt":"1"},true,null,{},[]]}`, `{"a":[1,true,null,{},[]]}`},
		{text: `{"$oid":` + idText + `}`, stored: `{"$oid":` + idText + `}`},
		{text: `{"a":{"$date":"x","a":false}}`, stored: `{"a":{"$date":"x","a":false}}`},
		{text: "9007199254740993", stored: `{"$numberLong":"9007199254740993"}`},
		{text: "18446744073709551616", stored: `{"$numberDecimal":"18446744073709551616"}`},
		{text: "0.1", stored: `{"$numberDouble":"0.1"}`},
		{text: "0.10000000000000000001", stored: `{"$numberDecimal":"0.10000000000000000001"}`},
		{text: "1E+400", stored: `{"$numberDecimal":"1E+400"}`},
		{`"\ud83d\ude00\u00e9\/\n\"x"`, `"😀é/\n\"x"`, `"😀é/\n\"x"`},
		{text: `""`, stored: `""`},
		{text: "0." + strings.Repeat("1", 35)}, {text: "1e9999"}, {text: `"\ud83d"`}, {text: `"\ude00\ud83d"`}, {text: `{"\u0000":1}`},
		{text: `{"a":1,"b":{},"a":2}`}, {text: "{"}, {text: ""}, {text: strings.Repeat("[", 100) + strings.Repeat("]", 100)},
	} {
		element, err := appendPlainJSON(nil, "v", c.text)
		if (err != nil) != (c.stored == "") {
			t.Errorf("%s: got the error %v", c.text, err)
		}
		if err != nil {
			continue
		}
		doc := bsoncore.BuildDocument(nil, element)
		if got, _ := toJSON(doc, true); string(got) != `{"v":`+c.stored+"}" {
			t.Errorf("%s is stored as %s", c.text, got)
		}
		if got, _ := printPlainJSON(nil, bsoncore.Document(doc).Lookup("v")); string(got) != cmp.Or(c.back, c.text) {
			t.Errorf("%s is read back as %s", c.text, got)
		}
	}
}

func TestStoredFormsDecideTheTypeOfTexts(t *testing.T) {
	const id, uuid = `{"$oid":` + idText + "}", `{"$uuid":` + uuidText + "}"
	for _, c := range []struct {
		content       record.Content
		native, inKey bool
		stored        []string
		want          string
		reports       report.Code
	}{
		{content: record.UUID, native: true, want: typeUUID},
		{content: record.UUID, want: typeString, reports: report.TypePoorer},
		{content: record.UUID, stored: []string{uuid, "null", `"none"`}, want: typeUUID},
		{content: record.UUID, native: true, stored: []string{uuidText}, want: typeString, reports: report.TypePoorer},
		{content: record.UUID, native: true, stored: []string{uuid, uuidText}, want: typeUUID},
		{content: record.ObjectID, native: true, want: typeObjectID},
		{native: true, want: typeString},
		{stored: []string{id, uuidText}, want: typeObjectID},
		{stored: []string{uuid}, want: typeUUID},
		{inKey: true, stored: []string{id, idText}, want: typeString, reports: report.RowsExtra},
		{stored: []string{"{}"}, want: typeString},
		{content: record.JSON, native: true, stored: []string{`"{}"`}, want: typeJSON},
		{content: record.JSON, native: true, inKey: true, want: typeString},
		{content: record.JSON, stored: []string{"{}", `"x"`}, want: typeJSON},
		{content: record.JSON, stored: []string{"{}", `"[]"`}, want: typeString, reports: report.TypePoorer},
	} {
		table := &record.Schema{Columns: []record.Column{textColumn(c.content)}}
		e := Encoding{Native: c.native, Stored: map[string]Forms{}}
		if c.inKey {
			e.Key = []string{"v"}
		}
		for _, value := range c.stored {
			e.Observe(table.Columns, parsed(t, `{"v":`+value+"}"))
		}
		var reported report.Code
		e.ReportTypes(func(d report.Difference) { reported = d.Code }, table, "target")
		if got := e.textType(table, table.Columns[0]); got != c.want || reported != c.reports {
			t.Errorf("%+v: got %s, and the difference %q", c, got, reported)
		}
	}
}

func TestNativeTimesKeepTheInstantOfAZone(t *testing.T) {
	east := time.FixedZone("east", 8*3600)
	columns := []record.Column{{Name: "v", Type: record.Of(record.Timestamp), Meaning: record.Meaning{Zone: east}}}
	const stored = `{"v":{"$date":"2024-02-29T20:00:00Z"}}`
	b, err := decoded(columns, parsed(t, stored))
	if shown := b.Data.Column(0).ValueStr(0); err != nil || !strings.Contains(shown, "04:00:00") {
		t.Errorf("read as %s, %v", shown, err)
	}
	doc, err := Encoder(b, nil, Encoding{Native: true})(nil, 0)
	if got, _ := toJSON(doc, false); err != nil || string(got) != stored {
		t.Errorf("written as %s, %v", got, err)
	}
}

func TestBothFormsOfAnInstantAreStoredAlike(t *testing.T) {
	east := time.FixedZone("east", 8*3600)
	const stored = `{"v":{"$date":"2024-02-29T20:00:00Z"}}`
	written := func(kind record.Kind, m record.Meaning, e Encoding) string {
		columns := []record.Column{{Name: "v", Type: record.Of(kind), Meaning: m}}
		b, invalid := decoded([]record.Column{{Name: "v", Type: record.Of(kind), Meaning: record.Meaning{Zone: m.Zone}}},
			parsed(t, stored))
		b.Schema = b.Schema.WithColumns(columns)
		doc, err := Encoder(b, nil, e)(nil, 0)
		if err = cmp.Or(invalid, err); err != nil {
			t.Fatal(err)
		}
		if e.Native == (m.Zone != nil) { // the collection has the other form
			back, err := decoded(columns, doc)
			if err != nil || back.Data.Column(0).ValueStr(0) != b.Data.Column(0).ValueStr(0) {
				t.Errorf("%s with %+v is read back as %v, %v", kind, e, back.Data.Column(0), err)
			}
		}
		text, _ := toJSON(doc, false) // the encoder has checked it
		return string(text)
	}
	exact := record.Meaning{LocalZone: east}
	for _, e := range []Encoding{{}, {Timestamps: Strings}, {Native: true}, {Native: true, Timestamps: Strings}} {
		if got, want := written(record.TimestampTZ, exact, e), written(record.Timestamp, record.Meaning{Zone: east}, e); got != want {
			t.Errorf("%+v: got %s, want %s", e, got, want)
		}
	}
	if got := written(record.TimestampTZ, exact, Encoding{Native: true}); got != stored {
		t.Errorf("a native collection gets %s", got)
	}
}

func TestTextsInPlainUTCGetNoOffset(t *testing.T) {
	columns := []record.Column{{Name: "v", Type: record.Of(record.Timestamp), Meaning: record.Meaning{Zone: record.PlainUTC}}}
	b, err := decoded(columns, parsed(t, `{"v":{"$date":"2024-02-29T20:00:00Z"}}`))
	if err != nil {
		t.Fatal(err)
	}
	doc, err := Encoder(b, nil, Encoding{Native: true, Timestamps: Strings})(nil, 0)
	if got, _ := toJSON(doc, false); err != nil || !strings.HasSuffix(string(got), `20:00:00"}`) {
		t.Errorf("written as %s, %v", got, err)
	}
}

func TestChangedValuesAreCounted(t *testing.T) {
	times := record.Column{Name: "v", Type: record.ArrayOf(record.Of(record.TimestampTZ))}
	const fine = `["2024-01-01T00:00:00.000001Z",null,"2024-01-01T00:00:00.001Z","1960-01-01T00:00:00.0019Z"]`
	for _, c := range []struct {
		column   record.Column
		value    string
		encoding Encoding
		want     string
	}{
		{times, fine, Encoding{Timestamps: TruncatedDates}, "values_rounded 2"},
		{times, fine, Encoding{Truncates: true}, "values_rounded 2"},
		{times, fine, Encoding{Truncates: true, Timestamps: Strings}, ""},
		{times, fine, Encoding{Truncates: true, Key: []string{"v"}}, ""},
		{textColumn(record.JSON), `" null"`, Encoding{Native: true}, "values_nulled 1"},
		{textColumn(record.JSON), `"[null]"`, Encoding{Native: true}, ""},
		{textColumn(record.JSON), `"null"`, Encoding{}, ""},
	} {
		b, err := decoded([]record.Column{c.column}, parsed(t, `{"v":`+c.value+"}"))
		got := ""
		c.encoding.ReportValues(func(d report.Difference) { got = fmt.Sprint(d.Code, " ", d.Count) }, b)
		if err != nil || got != c.want {
			t.Errorf("%s with %+v: got %q, %v", c.value, c.encoding, got, err)
		}
	}
}

func TestWrappedValuesAreReported(t *testing.T) {
	var s Sample
	s.Add(parsed(t, `{"_id":1,"born":{"$date":"1990-01-01T00:00:00Z"},"plain":1,"price":1}`))
	s.Add(parsed(t, `{"_id":"admin","born":"unknown","plain":"x","price":{"$numberDecimal":"1.5"}}`))
	var names []string
	for _, d := range s.Wrapped(s.Columns(true, true)) {
		names = append(names, d.Column)
	}
	if fmt.Sprint(names) != "[_id born]" {
		t.Errorf("got %v", names)
	}
}
