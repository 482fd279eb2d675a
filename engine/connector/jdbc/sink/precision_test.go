package sink

import (
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin/plugintest"
)

func TestValuesThatAColumnWouldRoundAreFound(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ input, declared, exact, rounded string }{ // without rounded values, no test must be needed
		{"decimal(10,4)", "decimal(10,2) unsigned", "12.34|0|-1.5", "12.3456|-0.0001"},
		{"decimal(10,2)", "numeric(12,2)", "", ""},
		{"decimal(10,2)", "numeric", "", ""},
		{"decimal(10,2)", "double precision", "", ""},
		{"decimal(10,1)", "int", "20", "2.7"},
		{"int", "numeric(5,-2)", "1200", "1230"},
		{"int", "bigint", "", ""},
		{"int", "float", "16777216", "16777217"},
		{"bigint", "double", "1152921504606846976", "9007199254740993"},
		{"double", "decimal(10,2)", "12.34|1e20|NaN", "0.30000000000000004|1e-7"},
		{"double", "real", "0.1|0.10000000149011612|Infinity|1e300", "0.123456789|1e-50"},
		{"double", "double", "", ""},
		{"float", "float(7,2)", "0.1", "0.125"},
		{"string", "numeric(10,2)", " 1.50000|1234e-2|NaN|none|", "1.505|1e-3"},
		{"string", "double", "0.10000000000000001", "0.12345678901234567890"},
		{"string", "varchar(3)", "éé |long", "abc "},
		{"string", "text", "", ""},
		{"string", "date", "2026-01-31|infinity|2026-01-31 00:00:00+02:00", "2026-01-31T00:00:01"},
		{"string", "timestamp(1) with time zone", "2026-01-31 10:30:00.50+05:30", "2026-01-31 10:30:00.55+00 BC"},
		{"string", "time", "-838:59:59", "10:30:00.5|2026-01-31 10:30:00"},
		{"timestamp", "date", "1960-01-31 00:00:00", "2026-01-31 10:30:00"},
		{"timestamp", "datetime", "1960-01-31 10:30:01", "1960-01-31 10:30:01.5"},
		{"timestamp", "datetime(6)", "", ""},
		{"timestamp(9)", "datetime(6)", "2026-01-31 10:30:00.123456", "2026-01-31 10:30:00.123456789"},
		{"time", "time(3)", "10:30:00.123", "10:30:00.1234"},
		{"date", "datetime", "", ""},
		{"array<double>", "real[]", "[0.5]", "[0.5,0.123456789]"},
		{"string", "numeric(4,1)[]", "{{1.5},{NULL}}", "{1.5,2.25}"},
	} {
		in := jdbctest.SchemaOf("v " + c.input)
		p := dialect.PrecisionOf(c.declared, 0)
		p.Array = strings.HasSuffix(c.declared, "[]")
		test := p.Test(in.Columns[0].Type)
		if (test == nil) != (c.rounded == "") {
			t.Errorf("%s in %s: tested = %v", c.input, c.declared, test != nil)
		} else if test != nil {
			for want, values := range map[bool]string{true: c.exact, false: c.rounded} {
				for v := range strings.SplitSeq(values, "|") {
					if got := test(batch(t, in, "+I|"+v).Data.Column(0), 0); got != want {
						t.Errorf("%s %q in %s: exact = %v", c.input, v, c.declared, got)
					}
				}
			}
		}
	}
}

func TestSQLiteDoesNotRoundLongDecimals(t *testing.T) {
	t.Parallel()
	in := jdbctest.SchemaOf("id bigint", "amount decimal(20,2)")
	path := jdbctest.SQLiteFile(t, "CREATE TABLE t (id integer, amount decimal(20,2))")
	jdbctest.WantError(t, write(t, mustSink(t, path, in, generated), plugintest.Task(t, 1), batch(t, in, "+I|1|123456789012345678.99")), "column amount", "rounding = ALLOW")
	if err := write(t, mustSink(t, path, in, generated), plugintest.Task(t, 1), batch(t, in, "+I|9223372036854775807|12.34")); err != nil {
		t.Fatal(err)
	}
	jdbctest.WantRows(t, jdbctest.Rows(t, path, "SELECT id, CAST(amount AS text) FROM t"), "9223372036854775807|12.34")
}
