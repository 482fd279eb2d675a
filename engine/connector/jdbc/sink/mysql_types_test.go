//go:build databases

package sink

import (
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

const everyMySQLType = `CREATE TABLE every (id int AUTO_INCREMENT PRIMARY KEY, a tinyint(1), b tinyint, c tinyint unsigned, d smallint, e smallint unsigned, f mediumint, g mediumint unsigned,
 h int, i int unsigned, j bigint, k bigint unsigned, l decimal(38,18), m decimal(65,30), n float, o double, p year, q bit(1), r bit(12), s char(4), t varchar(10), u text, v longtext,
 w enum('red', 'it''s', ''), x set('a', 'b'), y json, z binary(4), aa varbinary(10), ab blob, ac date, ad time(6), ae datetime(6), af timestamp(6) NULL, ag datetime(3), ah point, ai time,
 twice int AS (b * 2) STORED) DEFAULT CHARACTER SET utf8mb4`

var mysqlEdges = []string{
	"INSERT INTO every (a) VALUES (NULL)",
	"INSERT INTO every (b, a, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u, v, w, x, y, z, aa, ab, ac, ad, ae, af, ag, ah, ai) VALUES" +
		` (-128, 1, 255, -32768, 65535, -8388608, 16777215, -2147483648, 4294967295, -9223372036854775808, 18446744073709551615, -12345678901234567890.123456789012345678,
 99999999999999999999.123456789012345678, -3.4028234663852886e38, 1.7976931348623157e308, 2155, b'1', b'101010101010', 'a', '', 'tab\t newline\n back\\slash ''quotes'' "\0" 😀', REPEAT('é', 300000),
 'it''s', 'a,b', '{"a": [1, null]}', x'00ff', x'005c27ff', x'', '1000-01-01', '23:59:59.999999', '9999-12-31 23:59:59.999999', '2038-01-19 03:14:07.999999', '2024-01-01 00:00:00.123',
 ST_GeomFromText('POINT(1 2.5)'), '12:00:00')`,
	`INSERT INTO every (b, a, c, j, k, l, n, o, p, q, t, w, x, y, ac, ad, ae, af) VALUES (127, 0, 0, 9223372036854775807, 9223372036854775808, 0.000000000000000001, 1234567.125, 5e-324, 0, b'0',
 'ten chars!', '', '', 'null', '9999-12-31', '00:00', '1000-01-01 00:00:00', '1970-01-01 00:00:01')`,
	"INSERT INTO every (n, o) VALUES (0.1, 0.1), (16777216, 123456789012345680), (1e-38, -0.0)",
}

// sameRows counts the rows that are equal in two tables.
func sameRows(t *testing.T, db, a, b string) string {
	t.Helper()
	var equal []string
	for _, c := range jdbctest.Rows(t, db, "SELECT column_name FROM information_schema.columns WHERE table_schema = database() AND table_name = '"+a+"' ORDER BY ordinal_position") {
		if strings.Contains("k l m n o", c) { // numbers, of which HEX takes only the whole part
			equal = append(equal, "a."+c+" <=> b."+c)
		} else {
			equal = append(equal, "HEX(a."+c+") <=> HEX(b."+c+")")
		}
	}
	return jdbctest.Rows(t, db, "SELECT COUNT(*) FROM "+a+" a JOIN "+b+" b ON "+strings.Join(equal, " AND "))[0]
}

func TestMySQLKeepsEveryValue(t *testing.T) {
	t.Parallel()
	jdbctest.OnMySQL(t, func(t *testing.T, db string) {
		jdbctest.Exec(t, db, everyMySQLType)
		jdbctest.Exec(t, db, mysqlEdges...)
		jdbctest.Exec(t, db, "CREATE TABLE copy LIKE every")
		n := "6"
		for _, text := range []string{"enable_upsert = false", "primary_keys = [id]", "data_save_mode = DROP_DATA"} {
			if text == "primary_keys = [id]" { // enough rows for statements with many of them
				jdbctest.Exec(t, db, jdbctest.MySQLSeries("more", "i int", 40, "i")...)
				jdbctest.Exec(t, db, "INSERT INTO every (b) SELECT i FROM more")
				n = "46"
			}
			copied(t, db, "table_path = every", db, "generate_sink_sql = true\n table = copy\n "+text)
			if got := sameRows(t, db, "every", "copy"); got != n {
				t.Errorf("%s: %s of %s rows are the same", text, got, n)
			}
		}
		copied(t, db, "table_path = every", db, "generate_sink_sql = true\n table = created")
		if got := sameRows(t, db, "every", "created"); got != n {
			t.Errorf("%s of %s rows are the same in a created table", got, n)
		}
		const types = "SELECT column_name, column_type FROM information_schema.columns WHERE table_schema = database() AND column_name <> 'id' AND table_name = "
		jdbctest.WantRows(t, jdbctest.Rows(t, db, types+"'created' ORDER BY 1"), jdbctest.Rows(t, db, types+"'every' ORDER BY 1")...)
	})
}

func TestMySQLValuesWithoutCounterpartAreBadRows(t *testing.T) {
	t.Parallel()
	jdbctest.OnMySQL(t, func(t *testing.T, db string) {
		jdbctest.Exec(t, db, "CREATE TABLE t (id int PRIMARY KEY, n decimal(65,30), d date NOT NULL, s datetime, c time)",
			"INSERT IGNORE INTO t VALUES (1, NULL, '0000-00-00', NULL, NULL), (2, 123456789012345678901234567890, '2024-01-01', NULL, NULL), (3, NULL, '2024-01-01', '0000-00-00', '838:59:59'), (5, 1, '2024-01-01', '0000-00-00', '-00:00:01'), (6, 1, '2024-01-01', '0000-00-00', '00:00:01')")
		for parameters, good := range map[string]int{"": 0, "&zeroDateTimeBehavior=CONVERT_TO_NULL": 2, "&zeroDateTimeBehavior=ROUND": 2, "&zeroDateTimeBehavior=EXCEPTION": 0} {
			s := mustSource(t, db+parameters, "table_path = t")
			task, bad := jdbctest.Tolerant(t)
			got, err := jdbctest.ReadAll(t, s, task, jdbctest.SplitsOf(t, s)...)
			if err != nil || len(got) != good || len(*bad) != 5-good {
				t.Fatalf("%s: %v %v %v", parameters, got, *bad, err)
			}
			if parameters == "" {
				jdbctest.WantError(t, (*bad)[4].Err, "table t, column s", "invalid date")
				jdbctest.WantError(t, (*bad)[0].Err, "table t, column d", "0000-00-00", "zeroDateTimeBehavior")
			}
		}
		if _, err := jdbctest.ReadAll(t, mustSource(t, db, "table_path = t"), plugintest.Task(t, 1), jdbctest.SplitsOf(t, mustSource(t, db, "table_path = t"))...); err == nil {
			t.Error("bad rows are only left out if the job allows them")
		}
	})
}

func TestMySQLTypesFollowTheURL(t *testing.T) {
	t.Parallel()
	jdbctest.OnMySQL(t, func(t *testing.T, db string) {
		jdbctest.Exec(t, db, "CREATE TABLE t (id int PRIMARY KEY, flag tinyint(1), at timestamp NULL)", "SET time_zone = '+00:00'", "INSERT INTO t VALUES (1, 1, '2024-07-01 12:00:00'), (2, 0, '2024-01-01 12:00:00')")
		jdbctest.WantRows(t, read(t, db, "table_path = t"), "+I|1|true|2024-07-01T12:00:00Z", "+I|2|false|2024-01-01T12:00:00Z")
		jdbctest.WantRows(t, read(t, db+"&tinyInt1isBit=false&serverTimezone=Europe/Berlin", "table_path = t"), "+I|1|1|2024-07-01T14:00:00", "+I|2|0|2024-01-01T13:00:00")
		jdbctest.Exec(t, db, "CREATE TABLE shanghai LIKE t", "CREATE TABLE shown (id int PRIMARY KEY, flag int, at datetime)")
		zone := db + "&serverTimezone=GMT%2B8"
		copied(t, zone, "table_path = t", zone, "generate_sink_sql = true\n table = shanghai")
		jdbctest.WantRows(t, read(t, db, "table_path = shanghai"), "+I|1|true|2024-07-01T12:00:00Z", "+I|2|false|2024-01-01T12:00:00Z")
		for _, table := range []string{"shanghai", "shown"} {
			copied(t, db, "table_path = t", zone, "generate_sink_sql = true\n enable_upsert = true\n table = "+table)
		}
		jdbctest.WantRows(t, read(t, db, "table_path = shanghai"), "+I|1|true|2024-07-01T12:00:00Z", "+I|2|false|2024-01-01T12:00:00Z")
		jdbctest.WantRows(t, read(t, db, "table_path = shown"), "+I|1|1|2024-07-01T20:00:00", "+I|2|0|2024-01-01T20:00:00")
		jdbctest.WantRows(t, read(t, db, "query = \"select id + 1, flag, count(*) c, max(at) m from t group by 1, 2\"\n partition_column = c"), "+I|2|true|1|2024-07-01T12:00:00Z", "+I|3|false|1|2024-01-01T12:00:00Z")
	})
}

func TestMySQLKeysOfCreatedTables(t *testing.T) {
	t.Parallel()
	schema := jdbctest.SchemaOf("code string", "kind bytes", "note string", "name string")
	schema.PrimaryKey = &record.PrimaryKey{Columns: []string{"code", "kind"}}
	schema.Comment = "it's"
	schema.Columns[0].Comment = `back\slash\`
	schema.Constraints = []record.ConstraintKey{{Name: "u", Kind: record.UniqueKey, Columns: []record.KeyColumn{{Name: "name"}}}, {Name: "i", Kind: record.IndexKey, Columns: []record.KeyColumn{{Name: "note"}}}}
	jdbctest.OnMySQL(t, func(t *testing.T, db string) {
		if err := write(t, mustSink(t, db, schema, generated), plugintest.Task(t, 1), batch(t, schema, "+I|a|x|n|b", "+I|A|x|n|B", "+I|á|x|n|c")); err != nil {
			t.Fatal(err)
		}
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT code, name FROM t ORDER BY code"), "A|B", "a|b", "á|c")
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT table_comment, column_comment FROM information_schema.tables JOIN information_schema.columns USING (table_schema, table_name) WHERE table_schema = database() AND column_name = 'code'"), `it's|back\slash\`)
	})
}
