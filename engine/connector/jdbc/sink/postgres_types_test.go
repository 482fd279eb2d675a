//go:build databases

package sink

import (
	"testing"

	"seikan/appliance/testbed/seeds"
	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin/plugintest"
)

const everyType = `CREATE DOMAIN amount AS numeric(12,3) CHECK (VALUE <> 5);
CREATE TYPE color AS ENUM ('red', 'green');
CREATE TABLE every (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, a boolean, b smallint, c integer, d bigint, e real, f double precision, g numeric(38,18), h numeric, i amount,
 j char(4), k varchar(10), l text, m uuid, n json, o jsonb, p bytea, q date, r time, s timestamp, t timestamptz, u timestamp(3), v interval, w inet, x color, y int[], z text[],
 aa bit(3), ab xml, ac money, ad numrange, ae point, af timestamptz[], ag "char", ah oid, twice bigint GENERATED ALWAYS AS (b * 2) STORED)`

var edges = []string{
	`INSERT INTO every (a) VALUES (NULL)`,
	`INSERT INTO every (a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u, v, w, x, y, z, aa, ab, ac, ad, ae, af, ag, ah) VALUES
 (true, -32768, -2147483648, -9223372036854775808, '-3.4028235e38', '1.7976931348623157e308', -12345678901234567890.123456789012345678, 0.000000000000000001, -0.001,
  'a', '', E'tab\t newline\n back\\slash "quotes" \U0001F600', 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11', '{"a": [1, null]}', '{"b":   2}', '\x00ff5c', '0001-01-01', '23:59:59.999999',
  '9999-12-31 23:59:59.999999', '2024-03-31 01:30:00+00', '2024-01-01 00:00:00.123', '1 year -2 days 03:04:05.6', '10.1.2.3/8', 'green', '{1,NULL,-3}', E'{"a,b","q\\"r",NULL,""}',
  B'101', '<a/>', '-12.34', '[1.5,2)', '(1,2.5)', '{2024-01-01 00:00:00+00,NULL}', 'x', 4294967295)`,
	`INSERT INTO every (a, b, c, d, e, f, g, h, i, j, k, l, n, p, q, r, s, t, v, y, z) VALUES
 (false, 32767, 2147483647, 9223372036854775807, 'NaN', '-Infinity', 99999999999999999999.999999999999999999, 10000, 999999999.999, 'abcd', 'ten chars!', repeat('x', 1000000), 'null',
  '', '9999-12-31', '00:00', '0001-01-01', '1970-01-01 00:00:00+00', '-178000000 years', '{}', '{}')`,
}

func TestPostgresKeepsEveryValue(t *testing.T) {
	t.Parallel()
	for name, server := range map[string]func(testing.TB, ...string) string{"15": jdbctest.PostgresDB, "17": jdbctest.Postgres17} {
		t.Run(name, func(t *testing.T) {
			if name == "17" {
				seeds.Variation(t)
			}
			t.Parallel()
			keepEveryValue(t, server(t, everyType))
		})
	}
}

func keepEveryValue(t *testing.T, db string) {
	t.Helper()
	jdbctest.Exec(t, db, edges...)
	jdbctest.Exec(t, db, "CREATE TABLE copy (LIKE every INCLUDING ALL)")
	want := jdbctest.Rows(t, db, "SELECT md5(string_agg(e::text, ' ' ORDER BY id)) FROM every e")
	for _, text := range []string{"enable_upsert = false", "primary_keys = [id]", "data_save_mode = DROP_DATA"} {
		if text == "enable_upsert = false" {
			jdbctest.Exec(t, db, "INSERT INTO every (b) SELECT i FROM generate_series(1, 40) i")
			want = jdbctest.Rows(t, db, "SELECT md5(string_agg(e::text, ' ' ORDER BY id)) FROM every e")
		}
		copied(t, db, "table_path = every", db, "generate_sink_sql = true\n table = copy\n "+text)
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT md5(string_agg(e::text, ' ' ORDER BY id)) FROM copy e"), want...)
	}
	copied(t, db, "table_path = every", db, "generate_sink_sql = true\n table = created")
	jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT string_agg(format_type(atttypid, atttypmod), ' ' ORDER BY attnum) FROM pg_attribute WHERE attrelid = 'created'::regclass AND attname IN ('j', 'm', 'n', 'o', 'u', 'v', 'w', 'x', 'aa')"),
		"character(4) uuid json jsonb timestamp(3) without time zone interval inet text bit(3)")
	jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT count(*) FROM every e JOIN created c USING (id) WHERE (e.a, e.b, e.c, e.d, e.g, e.k, e.l, e.p, e.q, e.r, e.s, e.t, e.y, e.z, e.v::text) IS NOT DISTINCT FROM (c.a, c.b, c.c, c.d, c.g, c.k, c.l, c.p, c.q, c.r, c.s, c.t, c.y, c.z, c.v::text)"), "43")
}

func TestPostgresValuesWithoutCounterpartAreBadRows(t *testing.T) {
	t.Parallel()
	db := jdbctest.PostgresDB(t, "CREATE TABLE t (id int PRIMARY KEY, n numeric, d date, s timestamp)",
		"INSERT INTO t VALUES (1, 'NaN', NULL, NULL), (2, 123456789012345678901234567890, NULL, NULL), (3, NULL, 'infinity', NULL), (4, NULL, NULL, '-infinity'), (5, 1, '2024-01-01', '2024-01-01')")
	s := mustSource(t, db, "table_path = t")
	task, bad := jdbctest.Tolerant(t)
	got, err := jdbctest.ReadAll(t, s, task, jdbctest.SplitsOf(t, s)...)
	if err != nil || len(got) != 1 || len(*bad) != 4 {
		t.Fatalf("%v %v %v", got, *bad, err)
	}
	jdbctest.WantError(t, (*bad)[0].Err, "table t, column n", "NaN")
	if _, err := jdbctest.ReadAll(t, s, plugintest.Task(t, 1), jdbctest.SplitsOf(t, s)...); err == nil {
		t.Error("bad rows are only left out if the job allows them")
	}
}

func TestBytesAreNotTakenForTheBinaryFormatOfAType(t *testing.T) {
	t.Parallel()
	db := jdbctest.PostgresDB(t, "CREATE DOMAIN count AS int",
		"CREATE TABLE t (n count PRIMARY KEY, f real, at timestamp, b bytea, u uuid)")
	columns := []string{"n bytes", "f bytes", "at bytes", "b bytes", "u bytes"}
	const uuid = "30313233-3435-3637-3839-616263646566"
	for _, c := range []struct {
		columns       []string
		options, uuid string
	}{
		{columns[:4], generated, ""}, // by COPY
		{columns, generated, uuid},
		{columns, `query = "INSERT INTO t VALUES (?, ?, ?, ?, ?)"`, uuid},
	} {
		jdbctest.Exec(t, db, "DELETE FROM t")
		schema := jdbctest.SchemaOf(c.columns...)
		task, bad := jdbctest.Tolerant(t)
		rows := batch(t, schema, "+I|1234|1.25|20240131|\xff|0123456789abcdef", "+I|abcd|∅|∅|∅|∅", "+I|\x00\x00\x00\x01|∅|∅|∅|∅")
		if err := write(t, mustSink(t, db, schema, c.options), task, rows); err != nil || len(*bad) != 2 {
			t.Fatalf("%s: %v, with the rejected rows %v", c.options, err, *bad)
		}
		jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT format('%s %s %s %s %s', n, f, at::date, b, u) FROM t"), `1234 1.25 2024-01-31 \xff `+c.uuid)
	}

	jdbctest.Exec(t, db, "DELETE FROM t")
	from := jdbctest.MySQLDB(t, "mariadb", "CREATE TABLE t (n bit(32), f bit(8))", "INSERT INTO t VALUES (7, 49)")
	copied(t, from, "table_path = t", db, "generate_sink_sql = true\n table = t")
	jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT n || ' ' || f FROM t"), "7 49")
}

func TestBytesFillMACAddressesAndAreNotRounded(t *testing.T) {
	t.Parallel()
	db := jdbctest.PostgresDB(t, "CREATE TABLE t (n numeric(5,2), m macaddr, m8 macaddr8)")
	schema := jdbctest.SchemaOf("n bytes", "m bytes", "m8 bytes")
	task, bad := jdbctest.Tolerant(t)
	rows := batch(t, schema, "+I|1.25|\x08\x001234|\x08\x00123456", "+I|1.256|∅|∅")
	if err := write(t, mustSink(t, db, schema, generated), task, rows); err != nil || len(*bad) != 1 {
		t.Fatalf("%v, with the rejected rows %v", err, *bad)
	}
	jdbctest.WantRows(t, jdbctest.Rows(t, db, "SELECT format('%s %s %s', n, m, m8) FROM t"), "1.25 08:00:31:32:33:34 08:00:31:32:33:34:35:36")
}
