package mysql

import (
	"database/sql/driver"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/connector/jdbc/replaytest"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

func TestValuesAreWrittenExactly(t *testing.T) {
	g := replaytest.NewGolden(t)
	check := func(d family, text, elements string) {
		typ := columnOf(t, text).Type
		values := replaytest.Values(t, typ, elements)
		bind, unbound := d.Binder(typ)
		literal, err := d.Literal(typ, true)
		if err := errors.Join(unbound, err); err != nil {
			t.Fatal(err)
		}
		for i, parameter := range replaytest.Bound(bind, values) {
			written, err := literal(nil, values, i)
			g.Check("%s %s: parameter, literal", text, values.ValueStr(i))(fmt.Sprintf("%T %[1]v", parameter), string(written), err)
		}
	}
	for _, test := range [][2]string{
		{"boolean", "true, false"}, {"int", "-1"}, {"float", `0.1, -3.4028235e38, "NaN"`}, {"double", `0, "-0", -1e300, "-Inf", "+Inf"`},
		{"decimal(4,2)", `"-0.5"`}, {"string", `"", "'a\\''"`}, {"bytes", `"J1w="`}, {"date", "-1"}, {"time", "1"}, {"timestamp", "-1"},
		{"timestamp_tz", fmt.Sprint("1, ", zeroTimestamp)}, {"array<string>", `["it's"], []`},
	} {
		check(offline().family, test[0], test[1])
	}
	doris := family{target: &jdbcurl.Target{Product: jdbcurl.Doris, Zone: time.FixedZone("east", 3600)}}
	g.Check("options")(doris.target)
	for _, test := range [][2]string{{"bytes", `"J1w="`}, {"timestamp", "1"}, {"timestamp_tz", "1"}, {"timestamp_tz(9)", "1"}} {
		check(doris, test[0], test[1])
	}
}

func TestValuesAreReadExactlyOrRejected(t *testing.T) {
	const rejected, zero = "rejected (null)", "0000-00-00 00:00:00"
	var plain jdbcurl.Target
	var notes string
	coercing := jdbcurl.Target{Coerced: func(d report.Difference) { notes = "noted " + d.Table + "." + d.Column + " " }}
	east := jdbcurl.Target{Zone: time.FixedZone("east", 3600)}
	for _, test := range []struct {
		target jdbcurl.Target
		column string
		value  any
		want   string
	}{
		{plain, "tinyint", int64(127), "127"},
		{plain, "tinyint", int64(128), rejected},
		{plain, "tinyint", int64(-129), rejected},
		{plain, "smallint", "32767", "32767"},
		{plain, "smallint", "-32768", "-32768"},
		{plain, "smallint", "32768", rejected},
		{plain, "int", "1.5", rejected},
		{plain, "boolean", int64(0), "false"},
		{plain, "boolean", int64(2), rejected},
		{coercing, "boolean", int64(-1), "noted t.c true"},
		{plain, "string", int64(-10), `"-10"`},
		{plain, "string", "\xff", rejected},
		{plain, "string/decimal(9,2)", "10.00", `"10.00"`},
		{plain, `string/decimal(9,2)/"Verbatim":true`, "10.00", `"10"`},
		{plain, `string/datetime(2)/"Verbatim":true`, zero + ".50", `"` + zero + `.5"`},
		{plain, "string/time", "-100:00:00", `"-100:00:00"`},
		{plain, "string/time(1)", "00:00:00.0", `"00:00:00"`},
		{plain, "decimal(3,0)", int64(-5), "-5"},
		{plain, "decimal(3,1)", int64(5), rejected},
		{plain, "decimal(3,1)", "100.0", rejected},
		{plain, "time", "25:00:00", rejected},
		{east, "timestamp/timestamp", "1970-01-01 00:00:01", "3601000000"},
		{east, "timestamp/datetime", "1970-01-01 00:00:01", "1000000"},
		{east, "timestamp_tz/timestamp", "1970-01-01 00:00:01", "1000000"},
		{plain, `timestamp_tz//"Verbatim":true`, zero, fmt.Sprint(zeroTimestamp)},
		{plain, "timestamp_tz", zero, rejected},
		{coercing, "date", "2026-00-01", "noted t.c (null)"},
		{coercing, "date", "2026-01-00", "noted t.c (null)"},
		{coercing, "date", "2026-00-0", rejected},
		{coercing, `date//"NotNull":true`, "0000-00-00", rejected},
		{jdbcurl.Target{ZeroDates: jdbcurl.ZeroIsFirst}, "date", "0000-00-00", "0001-01-01"},
		{jdbcurl.Target{ZeroDates: jdbcurl.ZeroIsFirst}, "timestamp", zero + ".000", "-62135596800000000"},
	} {
		schema := &record.Schema{Path: pathOf("t"), Columns: []record.Column{columnOf(t, test.column)}}
		into := array.NewRecordBuilder(memory.DefaultAllocator, schema.Arrow())
		appenders, err := Appenders(&test.target, schema, into)
		if err != nil {
			t.Fatal(err)
		}
		value := test.value
		if text, ok := value.(string); ok {
			value = []byte(text)
		}
		notes = ""
		if appenders[0](value) != nil {
			notes += "rejected "
		}
		if got := notes + strings.Trim(into.Field(0).NewArray().String(), "[]"); got != test.want {
			t.Errorf("%v in a %s is read as %s, want %s", test.value, test.column, got, test.want)
		}
	}
}

func TestANumberInJSONGetsATypeThatKeepsIt(t *testing.T) {
	g := replaytest.NewGolden(t)
	ones := func(n int) string { return strings.Repeat("1", n) }
	for _, document := range []string{
		"-9223372036854775808", "18446744073709551615", "18446744073709551616", "0.0", "1.0", "-1.50", "9." + ones(13), "9." + ones(14), "1E+2", "1e-400",
		"1000000000000000.0", "100000000000000.0", "0.000000000000001", "0.0000000000000001", "1.0000000000000001e-1", "1.00000000000000006e-1",
		"0." + ones(30) + "00", "0." + ones(31), "-" + ones(65), ones(66), `"\"1e5"`,
	} {
		var forms []string
		for _, verbatim := range []bool{false, true} {
			expression, err := appendJSONExpression(nil, []byte(document), verbatim, true)
			if err != nil {
				expression = []byte("refused")
			}
			forms = append(forms, fmt.Sprintf("%s, parses exactly %t", expression, parsesExactly([]byte(document), verbatim)))
		}
		g.Check("%s, and from MySQL", document)(slices.Compact(forms))
	}
	for _, depth := range []int{100, 101} {
		_, err := appendJSONExpression(nil, []byte(strings.Repeat("[", depth-1)+"{},[],[]"+strings.Repeat("]", depth-1)), false, true)
		g.Check("%d levels", depth)(err)
	}
}

func TestOnlyExactKeysAreDeletedInBulk(t *testing.T) {
	for text, want := range map[string]bool{"int": true, "string": true, "float": false, "double": false, "bytes": false} {
		table := mysqlTable{s: &dialect.Target{Input: &record.Schema{Columns: []record.Column{columnOf(t, text)}}, Keys: []int{0}}}
		if table.Keyed() {
			t.Errorf("a generated key of type %s is sent", text)
		}
		table.columns = []int{0}
		if table.Keyed() != want {
			t.Errorf("a key of type %s is sent: %t", text, !want)
		}
	}
}

func TestSortingKeepsTheOrderOfChangesToAKey(t *testing.T) {
	schema := &record.Schema{Columns: []record.Column{columnOf(t, "int")}}
	table := mysqlTable{s: &dialect.Target{Input: schema, Keys: []int{0}, Upsert: true}}
	rows := replaytest.Pieces(t, schema, strings.Repeat("-1, 1, ", 50)+"-1")
	sorted := table.ordered(rows)
	for i := range 101 {
		if got, want := sorted[i].Rows[0], 2*i%101; got != want {
			t.Fatalf("place %d has row %d, want %d", i, got, want)
		}
	}
	table.s.InsertOnly = true
	if len(table.ordered(rows)) != 1 {
		t.Error("rows that are only inserted are sorted")
	}
}

func TestStatementsAreShownWithoutTheirValues(t *testing.T) {
	g := replaytest.NewGolden(t)
	g.Check("delete")((&mysqlTable{head: "INSERT"}).withoutValues("DELETE FROM t WHERE (a) IN ((1))"))
	data := []byte("abc")
	const update = "UPDATE t SET a = ?, b = ?"
	args := []driver.NamedValue{{Value: data}, {Value: "de"}}
	var s script
	size := len(update+countQuery) + 1 + 46 + 44
	g.Check("a script takes one byte more than its limit, and its limit")(s.add(update, args, size-1), s.add(update, args, size))
	g.Check("a question mark after arguments, and another text")(s.add("DO '?'", nil, maxScript), s.add("DO 'a'", nil, maxScript))
	clear(data)
	g.Check("script")(s.shown, s.args)
}

func TestALargeRowAsksForRoomUpToItsCeiling(t *testing.T) {
	g := replaytest.NewGolden(t)
	m := rowMeter{guard: dialect.RowGuard{Limit: plugin.RowLimit{Bytes: 1 << 20, Ceiling: 20 << 20}, Admit: func(bytes int64) error {
		g.Check("asks for MiB")(bytes >> 20)
		return nil
	}}}
	m.beginRow()
	for _, received := range []int64{4<<20 - 1, 4 << 20, 16<<20 - 1, 16 << 20, 20<<20 + 700<<10, 21 << 20} {
		m.received = received
		g.Check("refused at %d bytes", received)(errors.As(m.check(), new(dialect.LargeRowError)))
	}
}
