package postgres

import (
	"fmt"
	"math/big"
	"slices"
	"strings"
	"testing"
	"time"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/connector/jdbc/replaytest"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/record"
	"seikan/engine/record/predicate"
)

func TestEachProductDeclaresItsTypes(t *testing.T) {
	g := replaytest.NewGolden(t)
	g.CheckDeclared(t, []dialect.Dialect{offline(), dialectOf(jdbcurl.CockroachDB), dialectOf(jdbcurl.Redshift)},
		`string//"Length":16383`, `string//"Length":10485760`, `string//"Length":10485761`, `string/parsed JSON/"Content":"json"`, "array<null>",
		"string/uuid", "string/jsonb", "string/inet", "string/interval", "string/character(3)", "string/bit varying(3)", "string/mood")
	g.Check("stored types")(Types.Types)
	g.Check("types that are kept")(pgTexts)
}

func TestEachProductHasItsSyntax(t *testing.T) {
	g := replaytest.NewGolden(t)
	shared := offline().family.Traits()
	g.Check("all products")(shared)
	for _, product := range slices.DeleteFunc(slices.Clone(jdbcurl.Products), jdbcurl.Product.MySQLProtocol) {
		d := dialectOf(product)
		g.CheckSyntax(t, d, shared)
		_, hidden, _ := strings.Cut(d.Tables(), "NOT IN ")
		g.Check("  hidden schemas")(hidden)
		g.Check("  settings of a reader")(family{}.settings(dialect.Endpoint{Target: &jdbcurl.Target{Product: product}}))
	}
	g.Check("Redshift retypes")(dialectOf(jdbcurl.Redshift).Retype("t", record.Column{}, columnOf(t, "string"), "VARCHAR(9)"))
	for _, url := range []string{"jdbc:postgresql://127.0.0.1:1/?user=u", "jdbc:postgresql://127.0.0.1:1/it's?user=u&currentSchema=a,b&connectTimeout=3"} {
		e := replaytest.Endpoint(t, url)
		config, err := pgConfig(e)
		g.Check("%s", url)(offline().Location(e), offline().DefaultSchema(e), config.Database, config.ConnectTimeout, err)
	}
}

func TestColumnsAreReadWithoutLoss(t *testing.T) {
	g, d := replaytest.NewGolden(t), offline()
	for _, text := range []string{
		"decimal(38,30)/numeric(38,30)", "decimal(38,31)/numeric(38,31)", "decimal(38,18)/numeric(39,2)", "decimal(38,18)/numeric",
		"decimal(5,0)/numeric(3,-2)",
		"decimal(38,18)/numeric(38,-2)", "decimal(38,18)/numeric(2,40)", "decimal(30,2)/money", "time/time without time zone", "time/time(3) with time zone",
		`array<string>/uuid[]/"Content":"uuid"`, `int/integer/"NotNull":true`, "string", "string/character varying(3)", "string/bit(3)", "string/regclass",
	} {
		c := columnOf(t, text)
		v := d.Verbatim(c)
		g.Check("%s: numeral, precision, checksum", text)(d.Numeral(c), d.Precision(c.Source), d.ChecksumForm(c))
		g.Check("  verbatim, special values")(v.Verbatim, v.Type, v.Content, d.SpecialPrinter(v) != nil, d.SpecialPrinter(c) != nil)
		g.Check("  in statements")(d.Selected("c", c), d.Compared(2, c), d.Ascending("c", c, false))
	}
	for _, modifier := range []int32{-1, 0, 1, 4, 5, 6} {
		instant, _ := Type(instantOID, modifier)
		_, length := Type(pgChar, modifier)
		g.Check("modifier %d", modifier)(instant, length)
	}
}

func TestOnlyLiteralsAreDefaults(t *testing.T) {
	for text, want := range map[string]any{
		"'it''s'::character varying(9)": "it's", "''::text": "", "7": int64(7), "true": true, "false": false, "now()": nil, "'a'::text || 'b'::text": nil,
	} {
		if got := pgDefault(text); got != want {
			t.Errorf("the default %s is %#v, want %#v", text, got, want)
		}
	}
}

func TestNamesAreReadAsTheServerReadsThem(t *testing.T) {
	const key = `UNIQUE (id ASC, "a"", b)" DESC, last) INCLUDE (x)`
	if got, want := pgKey(key), []string{"id", `a", b)`, "last"}; !slices.Equal(got, want) {
		t.Errorf("the columns of %s are %q, want %q", key, got, want)
	}
	const body = `$function$F("A""b") FROM t$1, Notes$function$`
	if got, want := wordsOf(body), []string{`A"b`, "a", "b", "f", "from", "notes", "t$1"}; !slices.Equal(got, want) {
		t.Errorf("the words of %s are %q, want %q", body, got, want)
	}
	if got := folded(`A."B".C`); got != "a.B.c" {
		t.Errorf("only unquoted parts must be folded, but the name is %s", got)
	}
	if got := offline().ColumnName(strings.Repeat("é", 32)); got != strings.Repeat("é", 31) {
		t.Errorf("a name of 64 bytes is cut to %q, want 31 whole characters", got)
	}
}

func TestOnlyExactFiltersReachTheServer(t *testing.T) {
	g, d := replaytest.NewGolden(t), offline()
	check := func(text string, op predicate.Op, v predicate.Value) {
		c, condition := columnOf(t, text), "not sent"
		if test := d.StoredTest(c, &predicate.Predicate{Op: op, Column: "c", Value: v}); test != nil {
			condition = test.SQL(d.Quote, func(p *predicate.Predicate) string { return d.TestLiteral(c, p.Value) })
		}
		g.Check("%s %s %s", text, op, v.Text)(condition)
	}
	for _, text := range []string{
		"boolean/boolean", "smallint/smallint", "int/integer", "bigint/bigint", "bigint/oid", "float/real", "double/double precision", "decimal(9,2)/money",
		"decimal(9,2)/numeric(9,2)", "decimal(9,2)/numeric", "timestamp/timestamp(3) without time zone", "timestamp_tz/timestamp with time zone",
	} {
		check(text, predicate.Equal, predicate.Value{Number: big.NewRat(1, 1)})
	}
	for _, text := range []string{"string/text", "string/character varying(9)", "string/character(9)", `string/text/"Native":{"Collation":"loose"}`} {
		for _, op := range []predicate.Op{predicate.Equal, predicate.Less, predicate.IsNull} {
			check(text, op, predicate.Value{Text: "it's"})
		}
	}
	check("string/text", predicate.Equal, predicate.Value{Text: `\`})
	for _, year := range []int{0, 1, 9999, 10000} {
		check("date/date", predicate.Less, predicate.Value{Text: fmt.Sprint(year), Number: predicate.Seconds(time.Date(year, 1, 1, 0, 0, 0, 0, time.UTC))})
	}
}

func TestIndexesOfOtherEnginesTakeEveryValue(t *testing.T) {
	g, d := replaytest.NewGolden(t), offline()
	number := dialect.IndexedColumn{Column: columnOf(t, "int"), Quoted: "n", Part: sqltext.IndexPart{Desc: true}}
	for _, text := range []string{
		`string//"Length":640`, `string//"Length":641`, `bytes//"Length":2600`, `bytes//"Length":2601`, `string//"Length":100000`,
		`string//"Length":100001`, "string",
	} {
		c := dialect.IndexedColumn{Column: columnOf(t, text), Quoted: "c", IsText: strings.HasPrefix(text, "string")}
		columns := []dialect.IndexedColumn{c, number}
		g.Check("%s: lookup, unique, full text", text)(d.LookupIndex(columns), d.UniqueIndex(columns, sqltext.MySQL), d.FullTextIndex(columns[:1]))
	}
	for _, prefix := range []int{650, 651} {
		columns := []dialect.IndexedColumn{{Column: columnOf(t, "string"), Quoted: "c", IsText: true, FoldsCase: true, Part: sqltext.IndexPart{Prefix: prefix}}}
		g.Check("prefix of %d", prefix)(d.LookupIndex(columns), d.UniqueIndex(columns, sqltext.MySQL), d.UniqueIndex(columns, sqltext.SQLite))
	}
	half := columnOf(t, `string//"Length":50001`)
	g.Check("two texts")(d.FullTextIndex([]dialect.IndexedColumn{{Column: half, Quoted: "a"}, {Column: half, Quoted: "b"}}))
	for _, typ := range []string{"BIGINT", "NUMERIC(20,0)"} {
		g.Check("generator of %s", typ)(d.Generator(pathOf("s.t"), "id", typ, nil))
	}
}

func TestCockroachDBHidesItsRowID(t *testing.T) {
	const columns = "oid|name|source|type|modifier|required|default|comment|about; 1|id|bigint|20|-1|t|||; 1|rowid|bigint|20|-1|t|||"
	g := replaytest.NewGolden(t)
	for _, key := range []string{"id", "rowid", "rowid, id"} {
		conn := replaytest.Canned(t, columns, "name|primary|definition; k|t|PRIMARY KEY ("+key+")", "hidden; rowid")
		g.Check("key (%s)", key)(dialectOf(jdbcurl.CockroachDB).Describe(t.Context(), conn, pathOf("t")))
	}
}
