//go:build kafka

package oracle

import (
	"slices"
	"strings"
)

// column is a column of a source table with its values in two rows. A third row has nulls.
type column struct{ name, declared, first, second string }

type table []column

var mysqlTable = table{
	{"c_flag", "tinyint(1)", "1", "0"},
	{"c_tiny", "tinyint", "-128", "7"},
	{"c_small", "smallint", "-32768", "7"},
	{"c_uint", "int unsigned", "4294967295", "7"},
	{"c_big", "bigint", "9007199254740993", "7"},
	{"c_ubig", "bigint unsigned", "9223372036854775807", "70"},
	{"c_float", "float", "1.1", "100"},
	{"c_double", "double", "1e21", "0.0000001"},
	{"c_decimal", "decimal(10,2)", "100.50", "1200"},
	{"c_char", "char(4)", "'ab'", "'abcd'"},
	{"c_text", "varchar(40)", "'Grüße 世界'", "'<b> & c'"},
	{"c_enum", "enum('a','b')", "'b'", "'a'"},
	{"c_json", "json", `'{"a": 1}'`, "'[1]'"},
	{"c_bit", "bit(1)", "1", "0"},
	{"c_bits", "bit(16)", "0x4142", "0x4344"},
	{"c_bytes", "varbinary(8)", "'abc'", "'z'"},
	{"c_year", "year", "2024", "1999"},
	{"c_date", "date", "'2024-05-06'", "'1969-12-31'"},
	{"c_time", "time(3)", "'07:08:09.120'", "'07:08:00'"},
	{"c_local", "datetime", "'2024-05-06 07:08:09'", "'1999-12-31 23:00:00'"},
	{"c_micros", "datetime(6)", "'2024-05-06 07:08:09.123456'", "'2024-05-06 07:08:09.120'"},
	{"c_instant", "timestamp null", "'2024-05-05 23:08:09'", "'2024-01-01 00:00:00'"},
	{"c_millis", "timestamp(3) null", "'2024-05-05 23:08:09.120'", "'2024-01-01 00:00:00'"},
}

var postgresTable = table{
	{"c_bool", "boolean", "true", "false"},
	{"c_small", "smallint", "-32768", "7"},
	{"c_big", "bigint", "9007199254740993", "7"},
	{"c_float", "real", "1.1", "100"},
	{"c_double", "double precision", "1e21", "0.0000001"},
	{"c_decimal", "numeric(10,2)", "100.50", "1200"},
	{"c_numeric", "numeric", "1.5", "20"},
	{"c_char", "char(4)", "'ab'", "'abcd'"},
	{"c_text", "text", "'Grüße 世界'", "'<b> & c'"},
	{"c_uuid", "uuid", "'123e4567-e89b-12d3-a456-426614174000'", "'00000000-0000-0000-0000-000000000001'"},
	{"c_json", "jsonb", `'{"a": 1}'`, "'[1]'"},
	{"c_bytes", "bytea", "'abc'", "'z'"},
	{"c_array", "int[]", "'{1,2}'", "'{3}'"},
	{"c_date", "date", "'2024-05-06'", "'1969-12-31'"},
	{"c_time", "time", "'07:08:09.120'", "'07:08:00'"},
	{"c_local", "timestamp(0)", "'2024-05-06 07:08:09'", "'1999-12-31 23:00:00'"},
	{"c_micros", "timestamp", "'2024-05-06 07:08:09.123456'", "'2024-05-06 07:08:09.120'"},
	{"c_instant", "timestamptz", "'2024-05-05 23:08:09+00'", "'2024-01-01 00:00:00+00'"},
}

// declaredTable has the types of a schema block, and values as FakeSource takes them.
var declaredTable = table{
	{"c_bool", "boolean", "true", "false"},
	{"c_tiny", "tinyint", "-128", "7"},
	{"c_small", "smallint", "-32768", "7"},
	{"c_big", "bigint", "123456789012", "7"},
	{"c_float", "float", "1.5", "100"},
	{"c_double", "double", "0.25", "123456789.5"},
	{"c_decimal", `"decimal(10,2)"`, `"100.55"`, `"-0.01"`},
	{"c_text", "string", `"Grüße 世界"`, `"<b> & c"`},
	{"c_bytes", "bytes", `"YWJj"`, `"eg=="`},
	{"c_date", "date", `"2024-05-06"`, `"1969-12-31"`},
	{"c_time", "time", `"07:08:09"`, `"07:08:00"`},
	{"c_local", "timestamp", `"2024-05-06T07:08:09"`, `"1999-12-31T23:00:01"`},
	{"c_array", `"array<int>"`, "[1, 2]", "[3]"},
	{"c_map", `"map<string,int>"`, "{a = 1}", "{b = 2}"},
	{"c_row", "{n = int, seen = timestamp}", `[1, "2024-05-06T07:08:09"]`, `[2, "2024-05-06T07:08:09"]`},
}

func (t table) without(names ...string) table {
	return slices.DeleteFunc(slices.Clone(t), func(c column) bool { return slices.Contains(names, c.name) })
}

func (t table) only(names ...string) table {
	return slices.DeleteFunc(slices.Clone(t), func(c column) bool { return !slices.Contains(names, c.name) })
}

// join returns first and a text for each column, with commas.
func (t table) join(first string, text func(column) string) string {
	texts := []string{first}
	for _, c := range t {
		texts = append(texts, text(c))
	}
	return strings.Join(texts, ", ")
}

func (t table) names() string { return t.join("id", func(c column) string { return c.name }) }

func (t table) firstRow(id string) string {
	return t.join(id, func(c column) string { return c.first })
}

func (t table) secondRow(id string) string {
	return t.join(id, func(c column) string { return c.second })
}

// create returns the SQL that creates and fills the table.
func (t table) create(name string) string {
	columns := t.join("id int primary key", func(c column) string { return c.name + " " + c.declared })
	return "drop table if exists " + name + "; create table " + name + " (" + columns + ");" +
		"insert into " + name + " values (" + t.firstRow("1") + "), (" + t.secondRow("2") + ");" +
		"insert into " + name + " (id) values (3);"
}

func (t table) schema() string {
	return "schema { fields { " + t.join("id = int", func(c column) string { return c.name + " = " + c.declared }) + " } }"
}

func (t table) fakeSource() string {
	return "plugin_name = FakeSource, " + t.schema() +
		", rows = [{kind = INSERT, fields = [" + t.firstRow("1") + "]}, {kind = INSERT, fields = [" + t.secondRow("2") + "]}]"
}
