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

// pgInternal are the types in the catalog whose input function refuses every value.
var pgInternal = []string{"pg_node_tree", "pg_ndistinct", "pg_dependencies", "pg_mcv_list", "pg_brin_bloom_summary", "pg_brin_minmax_multi_summary", "gtsvector"}

// pgBuiltIn returns the built-in types, by their names in pg_type.
func pgBuiltIn(r *rand.Rand) []columnType {
	digits := r.IntN(6)
	precision := 1 + r.IntN(38)
	scale := r.IntN(precision + 1)
	special := []string{"'NaN'", "'Infinity'", "'-Infinity'"}
	dates := []string{"'infinity'", "'-infinity'", "'0001-12-31 BC'", "'4713-01-01 BC'", "'10000-01-01'"}
	stamps := append(slices.Clone(dates), "'294276-12-31 23:59:59'", "'0044-03-15 12:00:00.5 BC'")
	return []columnType{
		listed("bool", true, "t", "f"),
		integerType("int2", math.MinInt16, math.MaxInt16), integerType("int4", math.MinInt32, math.MaxInt32), integerType("int8", math.MinInt64, math.MaxInt64),
		integerType("oid", 0, math.MaxUint32),
		floatType("float4", 32).wrapped(quoteText).beyond(special...), floatType("float8", 64).wrapped(quoteText).beyond(special...),
		decimalType("numeric", 35, 30).with("1.10", "1/3.0").beyond(special...).beyond("1e100", "1e-100", "'"+strings.Repeat("7", 500)+".5'"),
		decimalType(fmt.Sprintf("numeric(%d,%d)", precision, scale), precision-scale, scale).beyond("'NaN'"),
		decimalType("numeric(10,2)", 8, 2), decimalType("numeric(38,0)", 38, 0), decimalType("numeric(3,-2)", 4, 0),
		decimalType("numeric(60,25)", 35, 25), decimalType("numeric(38,35)", 3, 35), decimalType("numeric(90,5)", 85, 5), listed("numeric(2,5)", true, "0", "0.00099", "-0.00001"),
		decimalType("money", 16, 2).with("92233720368547758.07", "-92233720368547758.08"),
		textType("text", math.MaxInt, quoteText), textType("varchar", math.MaxInt, quoteText), textType("varchar(5)", 5, quoteText),
		textType("varchar(5000)", 5000, quoteText), textType("bpchar", 100, quoteText), textType("bpchar(4)", 4, quoteText), textType("name", 15, quoteText),
		listed(`"char"`, true, "a", "A", " ", `\`, "").beyond(`'\303'`), listed("refcursor", false, "a", ""),
		bytesType("bytea", math.MaxInt, `'\x%x'`),
		temporalType("date", dateLayout, 0, 1, 9999).beyond(dates...).beyond("'5874897-12-31'"),
		temporalType("time", timeLayout, 6, 1, 9999).beyond("'24:00'"), temporalType(fmt.Sprintf("time(%d)", digits), timeLayout, digits, 1, 9999),
		temporalType("timetz", timeLayout, 6, 1, 9999).beyond("'12:00+05:30'", "'00:00-15:59'", "'24:00+00'"),
		temporalType("timestamp", dateTimeLayout, 6, 1, 9999).beyond(stamps...), temporalType(fmt.Sprintf("timestamp(%d)", digits), dateTimeLayout, digits, 1, 9999),
		temporalType("timestamptz", dateTimeLayout, 6, 1, 9999).with("'2024-06-01 00:00+14'").beyond(stamps...),
		temporalType(fmt.Sprintf("timestamptz(%d)", digits), dateTimeLayout, digits, 1, 9999),
		listed("interval", true, "0", "1 mon", "30 days", "-1 year 2 days -00:00:00.000001", "178000000 years", "2562047788 hours"),
		listed("interval day to second(2)", true, "1 day 00:00:01.25", "-25 hours"),
		listed("json", false, documents...).with(`'"\u0000"'`, `' [ ] '`), listed("jsonb", true, documents...), listed("jsonpath", false, "$", `strict $.a[*] ? (@ > 1.50)`),
		listed("xml", false, "<a/>", "", "text <b x='1'>é&amp;</b>", `<?xml version="1.1" standalone="yes"?><a/>`, "<!DOCTYPE a><a/>"),
		listed("uuid", true, "00000000-0000-0000-0000-000000000000", "ffffffff-ffff-ffff-ffff-ffffffffffff", "123e4567-e89b-12d3-a456-426614174000"),
		listed("bit", true, "0", "1"), listed("bit(9)", true, "000000000", "100000001"), listed("varbit", true, "", "0", "00", strings.Repeat("10", 70)),
		listed("inet", true, "10.0.0.1", "10.0.0.1/8", "::", "::ffff:1.2.3.4"), listed("cidr", true, "0.0.0.0/0", "10.0.0.1/32", "2001:db8::/32"),
		listed("macaddr", true, "08:00:2b:01:02:03"), listed("macaddr8", true, "08:00:2b:01:02:03:04:05"),
		listed("point", false, "(0,-0)", "(0.1,1e308)", "(NaN,Infinity)"), listed("line", false, "{1,-1,0.30000000000000004}"), listed("lseg", false, "[(0,0),(1,1)]"),
		listed("box", false, "(1,1),(0,0)"), listed("path", false, "[(0,0),(1,1)]", "((0,0),(1,1))"), listed("polygon", false, "((0,0),(1,1),(1,0))"),
		listed("circle", false, "<(0,0),0.1>"),
		listed("tsvector", true, "", `a:1A,2 'b c' 'it''s' 'é\\'`), listed("tsquery", true, "a & !b", "a:*B <2> (b | 'c d')", ""),
		listed("int4range", true, "empty", "(,)", "[1,5]"), listed("int8range", true, "[-9223372036854775808,0)"), listed("numrange", true, "(1.10,1e30]", "[0,Infinity]"),
		listed("daterange", true, "[2024-01-01,infinity]", "[0044-03-15 BC,)"), listed("tsrange", true, "[2024-01-01 00:00:00.000001,)"),
		listed("tstzrange", true, "[2024-01-01 00:00+02,2025-01-01)"),
		listed("int4multirange", true, "{}", "{[1,2),[5,)}"), listed("int8multirange", true, "{(,0)}"), listed("nummultirange", true, "{[0.10,1],(2,3)}"),
		listed("datemultirange", true, "{[2024-01-01,2024-02-01)}"), listed("tsmultirange", true, "{[2024-01-01,)}"), listed("tstzmultirange", true, "{[2024-01-01 00:00+02,)}"),
		listed("int2vector", false, "1 -2", "7"), listed("oidvector", false, "1 4294967295"), listed("tid", true, "(0,1)", "(4294967295,65535)"),
		listed("xid", false, "0", "4294967295"), listed("xid8", true, "18446744073709551615", "1"), listed("cid", false, "4294967295"),
		listed("pg_lsn", true, "0/0", "FFFFFFFF/FFFFFFFF"), listed("pg_snapshot", false, "10:20:10,14"), listed("txid_snapshot", false, "10:20:"),
		listed("aclitem", false, "=r/postgres", "postgres=a*w/postgres"),
		listed("regproc", true, "now", "-"), listed("regprocedure", true, "abs(integer)"), listed("regoper", true, "||/"), listed("regoperator", true, "+(integer,integer)"),
		listed("regclass", true, "pg_class", "information_schema.tables"), listed("regtype", true, "integer", "text[]"), listed("regconfig", true, "english"),
		listed("regdictionary", true, "simple"), listed("regnamespace", true, "public"), listed("regrole", true, "postgres"), listed("regcollation", true, `"C"`),
	}
}

// pgOwnTypes creates the types and collations that are the same for all seeds.
const pgOwnTypes = `CREATE TYPE mood AS ENUM ('z', 'a', 'A', 'á', 'a ', '', 'NULL', 'it''s, "x"');
CREATE TYPE "Float Range" AS RANGE (subtype = float8, multirange_type_name = floats);
CREATE COLLATION loose (provider = icu, locale = 'und-u-ks-level1', deterministic = false);
`

func (d postgres) types(t *testing.T, r *rand.Rand) ([]columnType, string) {
	base := pgBuiltIn(r)
	const storable = `SELECT typname FROM pg_type t WHERE typnamespace = 'pg_catalog'::regnamespace AND typtype NOT IN ('p', 'c')
AND NOT EXISTS (SELECT FROM pg_type WHERE typarray = t.oid)`
	for name := range strings.FieldsSeq(d.run(t, storable)) {
		if !slices.Contains(pgInternal, name) && !slices.ContainsFunc(base, func(c columnType) bool { return strings.Trim(c.name, `"`) == name }) {
			t.Errorf("type %s of PostgreSQL has no generator", name)
		}
	}
	base = append(base, listed("mood", true, "z", "a", "A", "á", "a ", "", "NULL", `it's, "x"`), listed(`"Float Range"`, true, "empty", "[0.1,1e300)"),
		listed("floats", true, "{[0.1,0.2],[1,)}"))
	base = mapped(base, pgCast)
	script := pgOwnTypes
	for i := range 6 {
		c, name := oneOf(r, base), fmt.Sprint("domain_", i)
		if i == 5 {
			c = base[len(base)-1]
		}
		script += fmt.Sprintf("CREATE DOMAIN %s AS %s;\n", name, c.name)
		c.name, c.key = name, c.key && c.name != "mood" // the server has no comparison operators for a domain over an enum
		base = append(base, pgCast(c))
	}
	for i := range 2 {
		a := oneOf(r, base)
		b := oneOf(r, base)
		name := fmt.Sprint("composite_", i)
		script += fmt.Sprintf("CREATE TYPE %s AS (a %s, b %s);\n", name, a.name, b.name)
		base = append(base, pgCast(columnType{name: name, key: a.key && b.key, values: []string{"ROW(NULL, NULL)", "ROW(" + a.pick(r) + ", NULL)"},
			random: func(r *rand.Rand) string { return "ROW(" + a.pick(r) + ", " + b.pick(r) + ")" }}))
	}
	all := slices.Clone(base)
	for _, c := range base {
		if c.name != "int2vector" && c.name != "oidvector" { // ARRAY[] takes them for arrays
			all = append(all, pgArray(r, c))
		}
	}
	for _, collation := range []string{`"C"`, `"und-x-icu"`, `"sv-x-icu"`, "loose"} {
		all = append(all, textType(oneOf(r, []string{"text", "varchar(20)", "char(20)"})+" COLLATE "+collation, 20, quoteText))
	}
	script += fmt.Sprintf("CREATE DOMAIN domain_of_array AS %s;\n", all[len(base)+3].name)
	c := all[len(base)+3]
	c.name = "domain_of_array"
	return append(all, c), script
}

// pgCast gives the values their type.
func pgCast(c columnType) columnType {
	return c.wrapped(func(v string) string { return "(" + v + ")::" + c.name })
}

// pgArray returns the array type of an element type.
func pgArray(r *rand.Rand, element columnType) columnType {
	array := func(elements ...string) string { return "ARRAY[" + strings.Join(elements, ", ") + "]" }
	v := element.pick(r)
	c := columnType{name: element.name + "[]", key: element.key && r.IntN(8) == 0,
		values: []string{"'{}'", array("NULL"), array(short(element.values)...)},
		limits: []string{oneOf(r, []string{array(array(v, "NULL"), array(v, v)), "array_fill(" + v + ", ARRAY[2], ARRAY[0])"})},
		random: func(r *rand.Rand) string { return array(element.pick(r), "NULL", element.pick(r)) }}
	if element.wide { // the elements of an ARRAY are a DECIMAL
		c.limits = append(c.limits, c.values[2])
		c.values = c.values[:2]
		c.random = nil
		return pgCast(c)
	}
	for _, limit := range element.limits {
		c.limits = append(c.limits, array(v, limit))
	}
	return pgCast(c)
}
