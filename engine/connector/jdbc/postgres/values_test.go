package postgres

import (
	"database/sql/driver"
	"fmt"
	"strings"
	"testing"
	"time"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/connector/jdbc/replaytest"
	"seikan/engine/record"
)

func TestValuesGetTheTextOfTheirTarget(t *testing.T) {
	const verbatim, refused = `/"Verbatim":true`, "refused"
	d := offline()
	for _, test := range []struct{ from, to, values, want string }{
		{"boolean", "boolean/boolean", "true", "true"},
		{"boolean", "int/integer", "true, false", "1|0"},
		{"decimal(4,2)", "boolean/boolean", `"1", "0", "0.5"`, "1|0|0.50"},
		{`string//"Numeral":{}`, "bigint/bigint", `"10.00", "10", "1.01"`, "10|10|1.01"},
		{`string//"Numeral":{}`, "string/text", `"10.00"`, "10.00"},
		{"float", "float/real", "0.1", "0.1"},
		{"float", "double/double precision", "0.1", "0.10000000149011612"},
		{`bigint//"Unit":1`, "string/interval", "-2000, 1001, -1", "-2 microseconds|refused|refused"},
		{`bigint//"Unit":1000000000`, "string/interval", "10000000000", "10000000000000000 microseconds"},
		{"bigint", "string/interval", "5", "5"},
		{"bigint", "timestamp/timestamp", "20260102, 202601021, 1700000101, 20260102030405", "20260102|refused|refused|2026-01-02 03:04:05"},
		{"string", "date/date", `"2026-01-02", "20260102030405"`, "2026-01-02|refused"},
		{"string", "time/time", `"123456789"`, "123456789"},
		{"bytes", "timestamp/timestamp", `"MjAyNjAxMDIwMzA0MDU="`, "2026-01-02 03:04:05"},
		{"bytes", "bytes/bytea", `"AP8=", ""`, "[0 255]|[]"},
		{"bytes", "string/uuid", `"AP8="`, "[0 255]"},
		{"bytes", "string/public.geometry(Point)", `"AP8="`, "[0 255]"},
		{"bytes", "int/integer", `"MTI=", "/w==", "ADE="`, "12|refused|refused"},
		{"bytes/binary(3)", "string/text", `"MTIA"`, "12"},
		{"bytes/bit(9)", "int/integer", `"AQI="`, "258"},
		{"bytes/bit(8)", "string/inet", `"MQ=="`, refused},
		{"array<string>", "string/text[]", `[], ["x"], ["a\"\\", null, "NULL"]`, `{}|{"x"}|{"a\"\\",NULL,"NULL"}`},
		{"array<bytes>", "string/bytea[]", `["AP8="]`, `{"\\x00ff"}`},
		{"array<int>", "string/jsonb", "[1, null]", "[1,null]"},
		{"array<array<int>>", "string/integer[]", "[[1, 2], [3, null]]", `{{"1","2"},{"3",NULL}}`},
		{"string", "string/text[]", `" [\"a\\\"\\\\\", 1]", "{a}", "[0:0]={a}", "{}"`, `{"a\"\\","1"}|{a}|[0:0]={a}|{}`},
		{"string", "string/jsonb[]", `"[[1], \"a\"]"`, `{"[1]","\"a\""}`},
		{"string/text" + verbatim, "string/text[]", `"[1]"`, "[1]"},
		{"string/numeric(3,1)[]" + verbatim, "string/json", `"{{1.5,NaN},{NULL,-1}}", "[0:0]={1}"`, `[[1.5,"NaN"],[null,-1]]|refused`},
		{"string/boolean[]" + verbatim, "string/text", `"{t,f}"`, "[true,false]"},
		{"string/text[]" + verbatim, "string/text", `"{1,\"NULL\",\"<,\\\"\\\\\"}"`, `["1","NULL","<,\"\\"]`},
		{"string/text[]" + verbatim, "string/text[]", `"{a}"`, "{a}"},
		{"string/money" + verbatim, "decimal(9,2)/numeric", `"-$1,234.50", "1,50 €"`, "-1234.50|1,50 €"},
		{"string/money" + verbatim, "decimal(9,2)/money", `"$1.50"`, "$1.50"},
		{"string/time(3) with time zone" + verbatim, "time/time", `"01:00+00", "01:00+00:30"`, "01:00+00|refused"},
		{"string/time with time zone" + verbatim, "time/time with time zone", `"01:00+02"`, "01:00+02"},
	} {
		from := columnOf(t, test.from)
		bind, err := d.Binder(from.Type)
		if err != nil {
			t.Fatal(err)
		}
		if own := d.BindColumn(targetOf(from, columnOf(t, test.to)), 0); own != nil {
			bind = own
		}
		var texts []string
		for _, v := range replaytest.Bound(bind, replaytest.Values(t, from.Type, test.values)) {
			if _, failed := v.(error); failed {
				v = refused
			}
			texts = append(texts, fmt.Sprint(v))
		}
		if got := strings.Join(texts, "|"); got != test.want {
			t.Errorf("%s of %s are sent to %s as %s, want %s", test.values, test.from, test.to, got, test.want)
		}
	}
}

func targetOf(from, to record.Column) *dialect.Target {
	info := &dialect.TableInfo{Schema: &record.Schema{Columns: []record.Column{to}}}
	return &dialect.Target{Dialect: offline(), Input: &record.Schema{Columns: []record.Column{from}}, Info: info, Columns: []string{to.Name}}
}

func TestTheFormatOfCopyKeepsTheMeaningOfValues(t *testing.T) {
	g, d := replaytest.NewGolden(t), New(&jdbcurl.Target{Zone: time.FixedZone("east", 3600)}).(server)
	const localOID = 1114
	for _, test := range []struct {
		from string
		to   uint32
	}{{"timestamp", localOID}, {"timestamp", instantOID}, {"timestamp_tz", instantOID}, {"array<timestamp_tz>", instantArrayOID}} {
		c := columnOf(t, test.from)
		g.Check("%+v", test)(d.newCopy(nil, targetOf(c, c), []int{0}, map[string]uint32{"c": test.to}).options)
	}
	g.Check("the bytes of a UUID have a text")(newPgText(d.family, targetOf(columnOf(t, "bytes"), columnOf(t, "string/uuid")), []int{0}) != nil)
	local := columnOf(t, "timestamp_tz")
	local.LocalZone = time.UTC
	g.Check("a local time as text")(replaytest.Bound(d.BindColumn(targetOf(local, columnOf(t, "string/text")), 0), replaytest.Values(t, local.Type, "0")))
	list := columnOf(t, "array<int>").Type
	bind, err := dialectOf(jdbcurl.Redshift).Binder(list)
	g.Check("an array for Redshift")(replaytest.Bound(bind, replaytest.Values(t, list, "[1]")), err)
	g.Check("arguments")(pgArguments([]driver.NamedValue{{Value: []byte(nil)}, {Value: []byte{}}, {Value: 16777217.0}}))
	for _, text := range []string{`\x`, `\001`, "ax", "a"} {
		value, err := pgValue(pgBytea, []byte(text))
		g.Check("bytes %s, refused", text)(value, err != nil)
	}
}

func TestAKeptKeyTellsEmptyFromNull(t *testing.T) {
	r := pgReader{pgResults: pgResults{values: [][]byte{nil, {}, []byte("a")}}}
	if null, empty := r.Keep(0, []byte("old")), r.Keep(1, nil); null != nil || empty == nil {
		t.Errorf("null and the empty text are kept as %#v and %#v", null, empty)
	}
	if got := r.Keep(2, []byte("old")); string(got) != "a" {
		t.Errorf("the key a is kept as %q in a used buffer", got)
	}
}
