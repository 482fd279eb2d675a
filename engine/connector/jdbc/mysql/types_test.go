package mysql

import (
	"fmt"
	"math/big"
	"strings"
	"testing"
	"time"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/connector/jdbc/replaytest"
	"seikan/engine/record"
	"seikan/engine/record/predicate"
)

func TestEachProductDeclaresItsTypes(t *testing.T) {
	g := replaytest.NewGolden(t)
	dialects := []dialect.Dialect{offline(), dialectOf(jdbcurl.Doris), dialectOf(jdbcurl.StarRocks)}
	texts := []string{
		"decimal(38,31)", `bytes//"Length":4096`, `bytes//"Length":4097`, `string/decimal(9)/"Verbatim":true,"Numeral":{"Precision":66}`,
		`string//"Numeral":{"Precision":40,"Scale":31}`, "bigint/int unsigned", "bigint/int", "string/enum('a')", "string/enum", "int/set('a')",
		"string/varchar",
		"decimal(9,2)/decimal(9,3)", "decimal(9,2)/decimal(8,2)", `string/date/"Verbatim":true`, "timestamp_tz(3)/timestamp", "timestamp_tz/timestamp(3)",
	}
	for _, length := range []int{4096, 4097, 16383, 16384, 4194303, 4194304} {
		texts = append(texts, fmt.Sprint(`string//"Length":`, length))
	}
	g.CheckDeclared(t, dialects, texts...)
	for _, text := range []string{
		"int", "float", "double", "decimal(9,2)", "bytes", "string", `string//"Length":0`, `string//"Length":768`, `string/char(9)/"Length":768`,
		`string/varchar(769)/"Length":769`, `string/text/"Length":16384`, `string/date/"Verbatim":true`,
	} {
		var types []string
		for _, d := range dialects {
			typ, err := d.Abilities().KeyDeclarer.DeclareKey(columnOf(t, text), "MariaDB")
			if err != nil {
				typ = "refused"
			}
			types = append(types, typ)
		}
		g.Check("key of %s", text)(types)
	}
	g.Check("key from another system")(offline().DeclareKey(columnOf(t, `string/char(9)/"Length":9`), "SQLite"))
	g.Check("stored types")(Types.Types)
	g.Check("stored types of Doris")(DorisTypes.Types)
}

func TestEachProductHasItsSyntax(t *testing.T) {
	g, d := replaytest.NewGolden(t), offline()
	g.Check("all products")(d.family.Traits())
	for _, product := range []jdbcurl.Product{jdbcurl.MySQL, jdbcurl.TiDB, jdbcurl.OceanBase, jdbcurl.Doris, jdbcurl.StarRocks} {
		g.CheckSyntax(t, dialectOf(product), d.family.Traits())
		e := dialect.Endpoint{Target: &jdbcurl.Target{Product: product, ServerZone: product == jdbcurl.StarRocks}, Generated: true}
		g.Check("  scripts, settings of a reader")(sendsScripts(e), Settings(e))
	}
	e := replaytest.Endpoint(t, "jdbc:mysql://127.0.0.1:1/shop?user=u&sessionVariables=wait_timeout=5")
	g.Check("URL with a variable")(d.Location(e), d.DefaultSchema(e), sendsScripts(e), Settings(e)[0])
	for _, mode := range []string{"prefer", "require", "verify-ca", "verify-full"} {
		e.Target.TLS.Mode = mode
		config, err := mysqlConfig(e, e.Target.Hosts[0])
		verifiesChain := config.TLS.VerifyConnection != nil || config.TLS.VerifyPeerCertificate != nil
		g.Check("TLS %s: optional, verifies all, verifies the chain", mode)(config.AllowFallbackToPlaintext, !config.TLS.InsecureSkipVerify, verifiesChain, err)
	}
	g.Check("constant")(d.Constant("1", "VARCHAR(9)"))
	g.Check("database before schema")(d.Table(record.TablePath{Database: "d", Schema: "s", Table: "t"}))
	for _, end := range []string{"a", "ab", " b"} {
		start := strings.Repeat("é", 63)
		g.Check("end of a name of 63 characters and %q", end)(strings.TrimPrefix(d.ColumnName(start+end), start))
	}
	for _, key := range [][]string{nil, {"id", "b"}, {"b", "id"}} {
		g.Check("generator with key %v", key)(d.Generator(pathOf("t"), "id", "INT", key))
	}
	const modify = "ALTER TABLE `t` MODIFY COLUMN c int"
	g.Check("redefines t, u")(d.Redefines(pathOf("t"), modify), d.Redefines(pathOf("u"), modify))
	g.Check("delete by two columns")(d.deleteMissing(pathOf("new"), pathOf("t"), []string{"a", "b"}))
}

func TestColumnsAreReadWithoutLoss(t *testing.T) {
	g, d := replaytest.NewGolden(t), offline()
	other := New(&jdbcurl.Target{Zone: time.UTC, ZeroDates: jdbcurl.ZeroIsNull}).(server)
	for source := range strings.SplitSeq("tinyint(1)|tinyint(1) unsigned|tinyint(10)|smallint unsigned|mediumint unsigned|int(5) unsigned zerofill|bigint|"+
		"year unsigned|float unsigned|double unsigned|bit(1)|bit(2)|decimal(38,0)|decimal(38,30)|decimal(38,31)|decimal(39,2)|date|time(5)|datetime|"+
		"datetime(6)|timestamp(1)|char(1)|enum('a')|binary(2)|longblob|point|json", "|") {
		c := columnOf(t, "int/"+source)
		c.Type, c.Length = Type(d.target, source)
		v := d.Verbatim(c)
		g.Check("%s: type, length, verbatim, numeral, precision", source)(c.Type, c.Length, v.Type, d.Numeral(c), d.Precision(source))
		g.Check("  in statements")(d.Selected("c", c), d.Selected("c", v), d.Compared(1, c), d.Ascending("c", c, false))
		c.Type, _ = Type(other.target, source)
		g.Check("  with other options: type, verbatim, reads null")(c.Type, other.Verbatim(c).Type, other.ReadsNull(c) && !d.ReadsNull(c))
	}
	for _, text := range []string{"date", "time(3)", "timestamp"} {
		c := columnOf(t, text)
		g.Check("%s: verbatim, for a text, for a number", text)(d.Verbatim(c), d.WideType(c, columnOf(t, "string")), d.WideType(c, columnOf(t, "int")))
	}
	g.Check("checksum of an expression")(d.ChecksumForm(columnOf(t, "int")))
	g.Check("old storage format")(d.Verbatim(record.Column{Origin: record.Origin{Source: "time /* mariadb-5.3 */"}}).Source)
	for _, source := range []string{"char(3)", "varchar(3)"} {
		for _, collation := range []string{"", "utf8mb4_bin", "utf8mb4_nopad_bin", "utf8mb4_0900_bin"} {
			c := columnOf(t, fmt.Sprintf(`string/%s/"Collation":%q`, source, collation))
			loose, err := d.LooseComparison(t.Context(), nil, pathOf("t"), c)
			g.Check("%s %s", source, collation)(loose, d.Compared(1, c), d.Ascending("c", c, false), err)
		}
	}
	doris, starrocks := dialectOf(jdbcurl.Doris).(dorisDialect), dialectOf(jdbcurl.StarRocks)
	for _, source := range []string{"BITMAP", "hll", "agg_state", "array<int>", "text", `/"Content":"json"`} {
		c := columnOf(t, "string/"+source)
		g.Check("%s: Doris, StarRocks, opaque, sortable", source)(doris.Selected("c", c), starrocks.Selected("c", c), doris.Opaque(c), doris.Sortable(c))
	}
}

func TestTextsOfTheCatalogAreUnderstood(t *testing.T) {
	g := replaytest.NewGolden(t)
	for _, test := range [][2]string{
		{"string", ""}, {"string", "''"}, {"string", "'"}, {"string", "NULL"}, {"date", "2026-01-02"}, {"timestamp", "2026-01-02 03:04:05"},
		{"timestamp", "CURRENT_TIMESTAMP"}, {"boolean", "b'1'"},
	} {
		typ := columnOf(t, test[0]).Type
		g.Check("default %q in MySQL and MariaDB", test)([]any{mysqlDefault(test[1], "", false, typ), mysqlDefault(test[1], "", true, typ)})
	}
	g.Check("a bit in 1, 2, 8 and 64")(bitsAsBytes("b'1'", "1"), bitsAsBytes("b'1'", "2"), bitsAsBytes("b'1'", "8"), bitsAsBytes("b'1'", "64"))
	for _, options := range []string{
		"AUTO_INCREMENT=1 DEFAULT CHARSET=utf8mb4", "AUTO_INCREMENT=2 DEFAULT CHARSET=ascii", "AUTO_INCREMENT=9223372036854775809 DEFAULT CHARSET=utf8",
		"COMMENT=' AUTO_INCREMENT=5' WITH SYSTEM VERSIONING",
	} {
		const table = "CREATE TABLE t (a int AUTO_INCREMENT, b int DEFAULT nextval(other.q), e enum('a',x'ff')) ENGINE=InnoDB "
		g.Check("%s", options)(offline().definitionOf(table+options, 0, nil))
	}
	query := readMySQLQuery("/* select */ select 'it\\'s,' AS `a`,`d`.`x`.`b``c` AS `b`,f(1,2) AS `c` from (`d`.`t` `x` join `d`.`u`) straight_join `e`.`t`")
	g.Check("tables of a plan")(query.tables)
	for _, c := range query.columns {
		g.Check("column of a plan")(c.table, c.column)
	}
}

func TestOnlyExactFiltersReachTheServer(t *testing.T) {
	g, d := replaytest.NewGolden(t), offline()
	check := func(text string, v predicate.Value, ops ...predicate.Op) {
		c, conditions := columnOf(t, text), make([]any, len(ops))
		for i, op := range ops {
			if test := d.StoredTest(c, &predicate.Predicate{Op: op, Column: "c", Value: v}); test != nil {
				conditions[i] = test.SQL(d.Quote, func(p *predicate.Predicate) string { return d.TestLiteral(c, p.Value) })
			}
		}
		g.Check("%s %s %s", text, ops, v.Text)(conditions)
	}
	for _, text := range []string{
		"tinyint", "smallint", "int", "bigint", "int/mediumint", "int/int", "int/year", "bigint/int", "float/float", "double/double", "double/double(4,1)",
		"decimal(9,2)", "decimal(20,0)/bigint unsigned", "date", "timestamp",
	} {
		check(text, predicate.Value{Number: big.NewRat(1, 1)}, predicate.Equal, predicate.IsNull, predicate.NotNull)
	}
	for n := range int64(2) {
		check("boolean/tinyint(1)", predicate.Value{Text: fmt.Sprint(n), Number: big.NewRat(n, 1)}, predicate.Equal, predicate.NotEqual, predicate.Less)
		huge, _ := new(big.Rat).SetString(fmt.Sprint("1e", 63+n))
		check("bigint", predicate.Value{Text: fmt.Sprint(64+n, " digits"), Number: huge}, predicate.Less)
	}
	for _, text := range []string{
		`varchar(9)/"Collation":"utf8mb4_bin"`, `char(9)/"Collation":"utf8_bin"`, `text/"Collation":"latin1_bin"`, `text/"Collation":"utf8_ci"`,
	} {
		check("string/"+text, predicate.Value{Text: "a"}, predicate.Equal, predicate.Less, predicate.IsNull)
	}
	for _, value := range []string{"a", "", `\`, "?", "'", ";"} {
		check(`string/text/"Collation":"utf8_bin"`, predicate.Value{Text: value}, predicate.Equal)
	}
	inYears := func(text string, years ...int) {
		for _, year := range years {
			check(text, predicate.Value{Text: fmt.Sprint(year), Number: predicate.Seconds(time.Date(year, 1, 1, 0, 0, 0, 0, time.UTC))}, predicate.Less)
		}
	}
	inYears("date/date", 999, 1000, 9999, 10000)
	inYears("timestamp_tz/timestamp", 1970, 1971, 2037, 2038)
	east := time.FixedZone("east", 3600)
	for _, target := range []jdbcurl.Target{{Zone: east}, {Zone: east, OwnSQL: true}, {Zone: east, ZeroDates: jdbcurl.ZeroIsFirst}} {
		*d.target = target
		g.Check("options")(target)
		inYears("timestamp/timestamp", 2000)
	}
	for _, text := range []string{
		"int", "string", "bytes", `string//"Length":255`, `string//"Length":256`, "string/json", `string//"Content":"json"`, "bytes/multipolygon",
	} {
		columns := []record.Column{columnOf(t, text)}
		g.Check("sorts with and by %s", text)(d.CanSort(columns, nil), d.CanSort(nil, columns))
	}
}
