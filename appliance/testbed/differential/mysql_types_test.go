//go:build databases || cdc

package differential

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// types follows the chapter "Data Types" of each manual, because only MariaDB's plugins are in a catalog.
func (d mysql) types(t *testing.T, r *rand.Rand) ([]columnType, string) {
	all := slices.Concat(mysqlNumberTypes(r), mysqlTemporalTypes(r), mysqlBinaryTypes(), d.textTypes(t, r))
	if d.server == "MySQL" {
		return append(all, listed("json", false, documents...).with("JSON_OBJECT('price', 1.10, 'a \"b', JSON_ARRAY(12345678901234567890.123456789, 1e0))",
			"CAST(0.100000000000000000001 AS JSON)", "JSON_ARRAY(DATE '2024-01-01', x'00ff')"),
			columnType{name: "point SRID 4326", values: []string{"ST_GeomFromText('POINT(10 170)', 4326)"}}), ""
	}
	all = append(all, listed("json", false, documents...), decimalType("decimal(38,38)", 0, 38), decimalType("decimal(65,38)", 27, 38),
		listed("uuid", true, "00000000-0000-0000-0000-000000000000", "ffffffff-ffff-ffff-ffff-ffffffffffff", "123e4567-e89b-12d3-a456-426614174000",
			"023e4567-e89b-12d3-a456-526614174000"),
		listed("inet4", true, "0.0.0.0", "255.255.255.255", "9.0.0.1", "10.0.0.1"), listed("inet6", true, "::", "::ffff:1.2.3.4", "2001:db8::1"),
		textType("char(20) COLLATE utf8mb4_nopad_bin", 20, mysqlText), textType("text COMPRESSED", 1000, mysqlText).keyless())
	for name := range strings.FieldsSeq(d.run(t, "SELECT plugin_name FROM information_schema.plugins WHERE plugin_type = 'DATA TYPE'")) {
		if !slices.ContainsFunc(all, func(c columnType) bool { return c.name == name }) {
			t.Errorf("type %s of MariaDB has no generator", name)
		}
	}
	return all, ""
}

func mysqlNumberTypes(r *rand.Rand) []columnType {
	precision := 1 + r.IntN(38)
	scale := r.IntN(min(precision, 30) + 1)
	out := []columnType{
		{name: "tinyint(1)", key: true, values: []string{"0", "1"}, limits: []string{"2", "-128"}},
		integerType("tinyint(1) unsigned", 0, math.MaxUint8), integerType("int(7) zerofill", 0, math.MaxUint32),
		decimalType(fmt.Sprintf("decimal(%d,%d)", precision, scale), precision-scale, scale), decimalType("decimal(10,2)", 8, 2),
		decimalType("decimal(65,30)", 35, 30), decimalType("decimal(65,0)", 65, 0),
		{name: "decimal(8,2) zerofill", key: true, values: []string{"0", "1.5", "999999.99"}},
		floatType("float", 32), floatType("double", 64), decimalType("float(7,3)", 3, 3), decimalType("double(20,5)", 9, 5),
		{name: "double unsigned", values: []string{"0", "0.1", "1e308"}},
		{name: "year", key: true, values: []string{"0", "1901", "2000", "2155"}},
	}
	for i, name := range []string{"tinyint", "smallint", "mediumint", "int", "bigint"} {
		high := uint64(math.MaxUint64) >> []int{56, 48, 40, 32, 0}[i]
		out = append(out, integerType(name, -int64(high/2)-1, high/2), integerType(name+" unsigned", 0, high))
	}
	return out
}

func mysqlTemporalTypes(r *rand.Rand) []columnType {
	dates := []string{"'0000-00-00'", "'1985-06-00'", "'2023-02-31'", "'0000-01-01'"}
	out := []columnType{temporalType("date", dateLayout, 0, 1, 9999).beyond(dates...)}
	for _, digits := range []int{0, 1 + r.IntN(5), 6} {
		out = append(out, temporalType(fmt.Sprintf("datetime(%d)", digits), dateTimeLayout, digits, 1, 9999).beyond(dates...),
			temporalType(fmt.Sprintf("timestamp(%d)", digits), dateTimeLayout, digits, 1971, 2037).with("'1970-01-01 00:00:01'", "'2038-01-19 03:14:07'").beyond(dates[0]),
			temporalType(fmt.Sprintf("time(%d)", digits), timeLayout, digits, 1, 9999).beyond("'24:00:00'", "'838:59:59'", "'-838:59:59'", "'-00:00:01.5'"))
	}
	return out
}

func mysqlBinaryTypes() []columnType {
	out := []columnType{{name: "bit(1)", key: true, values: []string{"0", "1"}}, integerType("bit(7)", 0, 127), integerType("bit(9)", 0, 511),
		integerType("bit(64)", 0, math.MaxUint64), bytesType("binary(4)", 4, "x'%x'"), bytesType("varbinary(300)", 300, "x'%x'"),
		bytesType("tinyblob", 255, "x'%x'").keyless(), bytesType("blob", 65535, "x'%x'").keyless(), bytesType("mediumblob", 1<<20, "x'%x'").keyless(),
		bytesType("longblob", 1<<20, "x'%x'").keyless()}
	geometry := columnType{name: "geometry", values: []string{"ST_GeomFromText('POINT(1 2)', 3857)"}}
	for _, shape := range []string{"point(0.1 -1e300)", "linestring(0 0,1 1)", "polygon((0 0,1 0,1 1,0 0))", "multipoint(0 0,1 1)", "multilinestring((0 0,1 1))",
		"multipolygon(((0 0,1 0,1 1,0 0)))", "geometrycollection(point(1 1))"} {
		name, _, _ := strings.Cut(shape, "(")
		c := columnType{name: name, values: []string{"ST_GeomFromText('" + shape + "')"}}
		out, geometry = append(out, c), geometry.with(c.values...)
	}
	return append(out, geometry)
}

// mysqlText spells out the texts that the client might change.
func mysqlText(s string) string {
	if strings.ContainsAny(s, "\x00\r\\") {
		return fmt.Sprintf("_utf8mb4 x'%x'", s)
	}
	return quoteText(s)
}

// textTypes returns types with the default collation, and with some of all that the server has.
func (d mysql) textTypes(t *testing.T, r *rand.Rand) []columnType {
	collations := strings.Fields(d.run(t, `SELECT collation_name FROM information_schema.collations WHERE character_set_name <> 'binary' ORDER BY 1`))
	unicode := slices.DeleteFunc(slices.Clone(collations), func(name string) bool { return !strings.HasPrefix(name, "utf8mb4_") })
	nul := mysqlText("a\x00b")
	out := []columnType{textType("char(4)", 4, mysqlText), textType("varchar(255)", 255, mysqlText).beyond(nul), textType("varchar(5000)", 5000, mysqlText).keyless(),
		textType("tinytext", 63, mysqlText).keyless(), textType("text", 16000, mysqlText).keyless().beyond(nul), textType("mediumtext", 1<<20, mysqlText).keyless(),
		textType("longtext", 1<<20, mysqlText).keyless(), textType("varchar(20) COLLATE utf8mb4_bin", 20, mysqlText),
		listed("char(0)", false, ""), listed("enum('z','a','it''s','x,y','2','1','é')", true, "z", "a", "it's", "x,y", "2", "1", "é"),
		listed("enum('','a','A') COLLATE utf8mb4_bin", true, "", "a", "A"), listed("set('z','a','it''s','4','1')", true, "", "z", "z,a", "it's", "4", "1", "a,4,1")}
	for _, from := range [][]string{unicode, unicode, collations, collations, collations} {
		out = append(out, textType(oneOf(r, []string{"varchar", "char"})+"(20) COLLATE "+oneOf(r, from), 20, mysqlText))
	}
	return append(out, textType("text COLLATE "+oneOf(r, collations), 300, mysqlText).keyless())
}
