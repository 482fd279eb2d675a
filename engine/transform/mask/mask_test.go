package mask

import (
	"strings"
	"testing"
	"time"

	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
	"seikan/engine/transform/transformtest"
)

const withKey = `, hash_key = "0123456789abcdef0123456789abcdef"`

// maskOne returns the result of a mask for one value in JSON.
func maskOne(t *testing.T, c record.Column, rule, value string) string {
	t.Helper()
	c.Name = "v"
	input := transformtest.Schema(t).WithColumns([]record.Column{c})
	tr := transformtest.MustOpen(t, "Mask", input, `columns { v = "`+rule+`" }`+withKey)
	in := transformtest.Batch(t, input, `[{"v": `+value+`}]`)
	defer in.Release()
	out, err := tr.Apply(t.Context(), plugintest.Task(t, 1), in)
	if err != nil {
		t.Fatal(err)
	}
	defer out.Release()
	return out.Data.Column(0).ValueStr(0)
}

func typed(t *testing.T, name string) record.Column {
	t.Helper()
	return transformtest.Schema(t, "v "+name).Columns[0]
}

func TestMasks(t *testing.T) {
	for _, c := range []struct{ typ, rule, value, want string }{
		// printf 42 | openssl dgst -sha256 -hmac 0123456789abcdef0123456789abcdef
		{"int", "hash", `42`, "3b12d0412db185c98ff58825ed4c81cfbc7bdabcf33ac48bdaaae5f39fc65445"},
		{"string", "hash", `null`, "(null)"},
		{"string", "keep_last:4", `"+1 555 0143"`, "****0143"},
		{"string", "keep_last:2", `"北京市朝阳区"`, "****阳区"},
		{"string", "keep_last:4", `"朝阳区区"`, "****"},
		{"string", "keep_last:4", `""`, "****"},
		{"string", "keep_last:4", `null`, "(null)"},
		{"bigint", "keep_last:3", `1234567`, "****567"},
		{"date", "null", `"1980-02-03"`, "(null)"},
		{"array<int>", "null", `[1]`, "(null)"},
	} {
		if got := maskOne(t, typed(t, c.typ), c.rule, c.value); got != c.want {
			t.Errorf("%s of the %s %s is %s, want %s", c.rule, c.typ, c.value, got, c.want)
		}
	}
}

func TestEqualValuesHaveOneHashInEveryType(t *testing.T) {
	text := record.Of(record.String)
	local := typed(t, "timestamp")
	local.Zone = time.FixedZone("", 8*3600)
	for _, c := range []struct {
		column      record.Column
		value, text string
	}{
		{typed(t, "tinyint"), `42`, "42"},
		{typed(t, "bigint"), `42`, "42"},
		{typed(t, "decimal(20,0)"), `"420"`, "420"},
		{typed(t, "decimal(10,3)"), `"420.500"`, "420.5"},
		{typed(t, "double"), `1e10`, "10000000000"},
		{typed(t, "float"), `0.1`, "0.1"},
		{typed(t, "boolean"), `true`, "1"},
		{typed(t, "bytes"), `"YWI="`, "ab"},
		{typed(t, "date"), `"1980-02-03"`, "1980-02-03"},
		{typed(t, "timestamp"), `"1980-02-03T04:05:06.500"`, "1980-02-03 04:05:06.5"},
		{typed(t, "timestamp_tz"), `"1980-02-03T04:05:06.500Z"`, "1980-02-03T04:05:06.5Z"},
		{record.Column{Type: local.Type, Meaning: record.Meaning{Zone: record.PlainUTC}}, `"1980-02-03T04:05:06.500"`, "1980-02-03 04:05:06.5"},
		{local, `"1980-02-03T12:05:06.500"`, "1980-02-03T04:05:06.5Z"},
		{record.Column{Type: text, Meaning: record.Meaning{Numeral: &record.Numeral{}}}, `"42.00"`, "42"},
		{record.Column{Type: text, Meaning: record.Meaning{Content: record.UUID}}, `"AB-CD"`, "ab-cd"},
		{record.Column{Type: text, Origin: record.Origin{Source: "character(4)"}}, `"ab  "`, "ab"},
		{record.Column{Type: text, Origin: record.Origin{Source: "character varying(4)"}}, `"ab  "`, "ab  "},
	} {
		if maskOne(t, c.column, "hash", c.value) != maskOne(t, typed(t, "string"), "hash", `"`+c.text+`"`) {
			t.Errorf("the %s %s does not have the hash of the text %q", c.column.Type, c.value, c.text)
		}
	}
}

func people(t *testing.T) *record.Schema {
	s := transformtest.Schema(t, "id int", "email string", "phone string", "born date", "tags array<string>")
	s.PrimaryKey = &record.PrimaryKey{Columns: []string{"id"}}
	for i, name := range s.Names()[:4] {
		s.Columns[i].NotNull = true
		s.Columns[i].Default = "x"
		unique := record.ConstraintKey{Name: name, Kind: record.UniqueKey, Columns: []record.KeyColumn{{Name: name}}}
		s.Constraints = append(s.Constraints, unique)
	}
	return s
}

const ofPeople = `columns { id = hash, email = hash, phone = "keep_last:4", born = null }` + withKey

func TestOnlyHashedColumnsStayKeys(t *testing.T) {
	out := transformtest.MustOpen(t, "Mask", people(t), ofPeople).Schema()
	if out.PrimaryKey == nil || len(out.Constraints) != 2 || out.Constraints[1].Name != "email" {
		t.Errorf("the keys are %v and %v", out.PrimaryKey, out.Constraints)
	}
	if id := out.Columns[0]; id.Type.Kind != record.String || *id.Length != 64 || !id.NotNull || id.Default != nil {
		t.Errorf("the hashed key is %+v", id)
	}
	if born := out.Columns[3]; born.Type.Kind != record.Date || born.NotNull || born.Default != nil {
		t.Errorf("the column of nulls is %+v", born)
	}
}

func TestInvalidMasksAreErrors(t *testing.T) {
	for options, want := range map[string]string{
		`columns { emial = hash }`:                   "emial",
		`columns { }`:                                "empty",
		`columns { email = sha }`:                    `unknown mask "sha"`,
		`columns { email = "keep_last:0" }`:          "from 1 to 64",
		`columns { email = keep_last }`:              "from 1 to 64",
		`columns { id = "keep_last:4" }`:             "part of the key",
		`columns { id = "null" }`:                    "part of the key",
		`columns { tags = hash }`:                    "does not apply to the type ARRAY",
		`columns { email = hash }, hash_key = short`: "fewer than 32",
	} {
		if _, err := transformtest.Open(t, "Mask", people(t), options); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", options, err, want)
		}
	}
}

func TestConformance(t *testing.T) {
	const rows = `[{"id": 1, "email": "a@b.c", "phone": "5550143"}, {"id": 1, "email": "d@b.c", "phone": "5550958"}]`
	transformtest.Conformance(t, "Mask", people(t), ofPeople, rows, record.UpdateBefore, record.UpdateAfter)
}
