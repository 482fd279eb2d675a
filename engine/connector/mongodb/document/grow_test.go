package document

import (
	"fmt"
	"strings"
	"testing"

	"go.mongodb.org/mongo-driver/v2/x/bsonx/bsoncore"

	"seikan/engine/record"
)

func sampleOf(t *testing.T, documents string) *Sample {
	var s Sample
	for text := range strings.FieldsSeq(documents) {
		s.Add(parsed(t, text))
	}
	return &s
}

func described(columns []record.Column) string {
	var parts []string
	for _, c := range columns {
		if c.Name != Extra {
			parts = append(parts, strings.TrimSpace(fmt.Sprint(c.Name, " ", strings.ReplaceAll(c.Type.String(), " ", ""), " ", c.Source)))
		}
	}
	return strings.Join(parts, ", ")
}

func TestColumnsGrowWithoutChangingEarlierValues(t *testing.T) {
	const whole, cents = `{"_id":1,"n":1}`, `{"_id":1,"n":{"$numberDecimal":"1.25"}}`
	for _, c := range []struct {
		first, next string
		large       bool // the collection has a number that the usual wider type does not hold
		want        string
	}{
		{whole, `{"n":2.0,"null":null}`, false, "_id BIGINT, n BIGINT"},
		{whole, `{"n":"text"}`, false, "_id BIGINT, n BIGINT"},
		{whole, `{"n":0.5}`, false, "_id BIGINT, n DOUBLE"},
		{whole, `{"n":0.5}`, true, "_id BIGINT, n Decimal(38,18)"},
		{whole, `{"n":1e300}`, true, "_id BIGINT, n BIGINT"},
		{whole, `{"n":{"$numberDecimal":"0.50"}}`, true, "_id BIGINT, n Decimal(38,2)"},
		{whole, `{"n":{"$numberDecimal":"1E-30"}}`, false, "_id BIGINT, n BIGINT"},
		{whole, `{"n":{"$numberDecimal":"NaN"}}`, false, "_id BIGINT, n BIGINT"},
		{cents, `{"n":{"$numberDecimal":"0.125"}}`, false, "_id BIGINT, n Decimal(38,3)"},
		{cents, `{"n":{"$numberDecimal":"0.125"}}`, true, "_id BIGINT, n Decimal(38,2)"},
		{whole, `{"_id":"admin"}`, false, "_id STRING key, n BIGINT"},
		{whole, `{"s":"","sub":[1],"q\"":true}`, false, `_id BIGINT, n BIGINT, s STRING string, sub STRING json, q" BOOLEAN`},
		{whole, `{"N":1,"_ID":1,"a.b":1,"":1," a":1,"xmin":1,"😀":1,"_extra_fields":1,"` + strings.Repeat("x", 64) + `":1}`, false, "_id BIGINT, n BIGINT"},
	} {
		table := &record.Schema{Columns: sampleOf(t, c.first).Columns(false, true)}
		g := NewGrowth(table)
		g.Exceeds = func(string, float64, bool) (bool, error) { return c.large, nil }
		if err := g.Add(parsed(t, c.next)); err != nil {
			t.Fatal(err)
		}
		grown := g.Table()
		if got := described(grown.Columns); got != c.want || (grown == table) != (got == described(table.Columns)) {
			t.Errorf("%s after %s: got %s, want %s", c.next, c.first, got, c.want)
		}
		if err := g.Add(parsed(t, c.next)); err != nil || g.Table() != grown { // the follower would never pass the document
			t.Errorf("%s changes the columns again: %v", c.next, err)
		}
	}
}

func TestGrowthEndsAtTheLimit(t *testing.T) {
	g := NewGrowth(&record.Schema{Columns: new(Sample).Columns(false, true)})
	for i := range 2 * maxFields {
		if err := g.Add(parsed(t, fmt.Sprintf(`{"f%d":1}`, i))); err != nil {
			t.Fatal(err)
		}
	}
	if got, why := len(g.Table().Columns), WhyNoColumn(g.Table(), "f300"); got != maxFields+1 || !strings.Contains(why, "200") {
		t.Errorf("%d columns, and the reason %q", got, why)
	}
}

func TestAnOddValueLeavesTheUsualType(t *testing.T) {
	for documents, want := range map[string]string{
		`{"_id":1,"v":1} {"_id":2,"v":0.5} {"_id":"a","v":"x"}`:      "_id STRING key, v DOUBLE",
		`{"_id":1,"v":1} {"_id":"a","v":"x"} {"_id":"b","v":"y"}`:    "_id STRING string, v STRING string",
		`{"_id":1,"v":1} {"_id":2,"v":"x"}`:                          "",
		`{"_id":1,"v":{}} {"_id":2,"v":{}} {"_id":3,"v":1,"n":null}`: "n NULL",
		`{"_id":{"$oid":` + idText + `}}`:                            "",
		``:                                                           "_id STRING key",
	} {
		s := sampleOf(t, documents)
		if got := described(s.Usual(s.Columns(false, true), true)); got != want {
			t.Errorf("%s: got %q, want %q", documents, got, want)
		}
	}
}

func TestEachKeyHasATextOfItsOwn(t *testing.T) {
	for value, want := range map[string]string{
		`1`: `1`, `"1"`: `{"_value":"1"}`, `"01"`: `01`, `1.5`: `{"_value":1.5}`, `"admin"`: `admin`, `""`: ``,
		`{"$oid":` + idText + `}`: strings.Trim(idText, `"`), idText: `{"_value":` + idText + `}`, uuidText: `{"_value":` + uuidText + `}`,
		`{"$uuid":` + uuidText + `}`: strings.Trim(uuidText, `"`), `"{\"_value\":1}"`: `{"_value":"{\"_value\":1}"}`,
	} {
		v := bsoncore.Document(parsed(t, `{"_id":`+value+`}`)).Lookup(ID)
		text, ok := asKey(nil, v, fromAnyKey)
		element, err := appendText(nil, ID, string(text), fromAnyKey)
		if !ok || err != nil || string(text) != want || !bsoncore.Element(element).Value().Equal(v) {
			t.Errorf("%s has the text %s, and returns as %v: %v", value, text, bsoncore.Element(element), err)
		}
	}
}

func TestATargetShowsItsForm(t *testing.T) {
	key := record.Column{Name: ID, Type: record.Of(record.String), Origin: record.Origin{Source: fromAnyKey}}
	of := func(kind record.Kind) record.Column { return record.Column{Name: "v", Type: record.Of(kind)} }
	text := of(record.String)
	for _, c := range []struct {
		usual, stored record.Column
		texts         string
		want          bool
	}{
		{key, text, `{"_value":1}`, true},
		{key, text, `1 {"_value":"1"} {"_value":1.5}`, false},
		{key, of(record.BigInt), ``, false},
		{text, text, `"8001" 8002`, true},
		{text, text, `8001 8002`, false},
		{text, text, `"quoted" plain`, false},
		{text, textColumn(record.JSON), ``, true},
		{of(record.TimestampTZ), text, `{"$date":"1990-01-01T00:00:00Z"}`, true},
		{of(record.TimestampTZ), of(record.TimestampTZ), ``, false},
		{of(record.BigInt), text, `1 2`, true},
		{of(record.Null), text, ``, true},
	} {
		if got := HasJSONForm(c.usual, c.stored, strings.Fields(c.texts)); got != c.want {
			t.Errorf("%s in %s with %s: got %v", c.usual.Type, c.stored.Type, c.texts, got)
		}
	}
}
