package mysqlcdc

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/connector/framework/cdc"
	jdbcmysql "seikan/engine/connector/jdbc/mysql"
	"seikan/engine/record"
)

// decodes fills a table, and compares the rows of the log with those of a SELECT. Each column is given as "TYPE | VALUE | VALUE".
func (s *server) decodes(columns ...string) {
	s.t.Helper()
	create := "CREATE TABLE t (id int PRIMARY KEY"
	var rows [][]string
	for i, column := range columns {
		fields := strings.Split(column+" | NULL", " | ")
		create += fmt.Sprintf(", c%d %s", i, fields[0])
		for n, value := range fields[1:] {
			if n == len(rows) {
				rows = append(rows, slices.Repeat([]string{"NULL"}, len(columns)))
			}
			rows[n][i] = value
		}
	}
	var values []string
	for n, row := range rows {
		values = append(values, fmt.Sprintf("(%d, %s)", n, strings.Join(row, ", ")))
	}
	s.exec("SET time_zone = '+00:00', sql_mode = 'ALLOW_INVALID_DATES'; DROP TABLE IF EXISTS t; " + create + ")")
	r := s.record("t")
	s.exec("INSERT INTO t VALUES " + strings.Join(values, ", "))
	n := 0
	check(s.t, r.catchUp(func(l *log, e *cdc.Event) {
		if e.Kind == cdc.Insert {
			want := r.selectRow(n)
			for _, zone := range []*time.Location{time.FixedZone("", 8*60*60), nil} {
				r.db.conn.Target.Zone = zone
				compareRow(s.t, l, e.After, want)
			}
			n++
		}
		check(s.t, e.Err)
	}))
	equal(s.t, "the number of rows in the log", n, len(rows))
}

func (r *recording) selectRow(id int) (row []driver.Value) {
	check(r.s.t, r.db.conn.Do(r.s.t.Context(), func(ctx context.Context, conn *sql.Conn) (err error) {
		row, err = jdbcmysql.Row(ctx, conn, r.db.conn.Target, r.tables[0], []any{int64(id)})
		return err
	}))
	return row
}

// compareRow compares both the values and the batch of a row with what the snapshot has.
func compareRow(t testing.TB, l *log, raw [][]byte, selected []driver.Value) {
	d, err := l.newDecoder(l.tables[0])
	check(t, err)
	defer d.Release()
	snapshot := array.NewRecordBuilder(memory.DefaultAllocator, d.schema.Arrow())
	defer snapshot.Release()
	appenders, err := jdbcmysql.Appenders(l.db.conn.Target, d.schema, snapshot)
	check(t, err)
	var refused error
	for i, got := range d.values(raw) {
		c, want := d.schema.Columns[i], selected[i]
		if !sameRow([]driver.Value{want}, []driver.Value{got}) {
			t.Errorf("row %v, %.40s %s: the log has %.300q, SELECT has %.300q", selected[0], c.Source, c.Collation, fmt.Sprint(got), fmt.Sprint(want))
		}
		if text, ok := want.(string); ok {
			want = []byte(text)
		}
		if err := appenders[i](want); err != nil && refused == nil {
			refused = fmt.Errorf("column %s: %w", c.Name, err)
		}
	}
	equal(t, "the error of a row", fmt.Sprint(d.Add(raw)), fmt.Sprint(refused))
	got, want := d.Build(), snapshot.NewRecordBatch()
	defer got.Release()
	defer want.Release()
	for i, c := range d.schema.Columns {
		if !array.Equal(got.Column(i), want.Column(i)) {
			t.Errorf("row %v, %.40s: the batch has %.100v, that of the snapshot %.100v", selected[0], c.Source, got.Column(i), want.Column(i))
		}
	}
}

// decodesWithAnyMetadata is decodes with each amount of metadata that the server can put into a table map.
func (s *server) decodesWithAnyMetadata(columns ...string) {
	s.decodes(columns...)
	for _, amount := range map[string][]string{"mysql": {"FULL"}, "mariadb": {"MINIMAL", "NO_LOG"}}[s.part] {
		s.setGlobal("binlog_row_metadata", amount)
		s.decodes(columns...)
	}
}

func TestNumbersAreThoseOfASelect(t *testing.T) {
	taped(t, func(t *testing.T, s *server) {
		s.decodesWithAnyMetadata(
			"year | 0 | 1901 | 2000 | 2155",
			"tinyint | -128 | -1 | 0 | 127",
			"tinyint unsigned | 0 | 127 | 128 | 255",
			"bit(1) | 0 | 1",
			"smallint | -32768 | -1 | 258 | 32767",
			"smallint unsigned | 0 | 32768 | 65535",
			"float | -3.40282e38 | 0.1 | 1e-38 | 16777216",
			"mediumint | -8388608 | -1 | 66051 | 8388607",
			"mediumint unsigned | 0 | 8388608 | 16777215",
			"double | 1.7976931348623157e308 | -0.1 | 5e-324 | 0",
			"int | -2147483648 | -1 | 16909060 | 2147483647",
			"int unsigned | 0 | 2147483648 | 4294967295",
			"decimal(5,2) | 1.5",
			"bigint | -9223372036854775808 | -1 | 72623859790382856 | 9223372036854775807",
			"bigint unsigned | 0 | 9223372036854775807 | 9223372036854775808 | 18446744073709551615",
			"tinyint(1) | 0 | 1 | -5",
			"double(20,5) | -0.00001 | 1.1",
			"double(10,0) | 3",
			"float(7,3) | -0.001 | 1.1",
			"int(5) zerofill | 7",
			"bit(8) | 0 | 255",
			"bit(9) | 1 | 258",
			"bit(64) | 1 | 18446744073709551615")
	})
}

func TestDecimalsAreThoseOfASelect(t *testing.T) {
	var columns []string
	for _, size := range [][2]int{{1, 0}, {0, 1}, {2, 7}, {3, 6}, {4, 5}, {8, 8}, {9, 0}, {0, 9}, {9, 9}, {10, 1}, {1, 10}, {18, 0}, {0, 18}, {19, 0},
		{10, 9}, {20, 18}, {38, 0}, {35, 30}, {65, 0}} {
		whole, scale := size[0], size[1]
		column := fmt.Sprintf("decimal(%d,%d) | 0 | '1e-%[2]d' | '-1e-%[2]d'", whole+scale, scale)
		for _, pattern := range []string{"9", "1234567", "1000000000"} {
			digits := strings.Repeat(pattern, 65)
			column += fmt.Sprintf(" | '%s.%s' | '-%[1]s.%[2]s'", digits[:whole], digits[:scale])
		}
		columns = append(columns, column)
	}
	taped(t, func(t *testing.T, s *server) { s.decodes(columns...) })
}

func TestTimesAreThoseOfASelect(t *testing.T) {
	columns := []string{"date | '0000-00-00' | '0000-01-01' | '0001-01-01' | '1969-12-31' | '2024-02-29' | '2023-02-29' | '2024-04-31' | '2024-00-01' | " +
		"'2024-01-00' | '9999-12-31'"}
	for digits := range 7 {
		fractions := strings.NewReplacer("#", fmt.Sprint(digits), ".N", ".999999"[:1+digits], ".F", ".123456"[:1+digits], ".S", "."+"000001"[6-digits:])
		for _, column := range []string{
			"time(#) | '00:00:00' | '23:59:59.N' | '12:34:56.F' | '838:59:59' | '-838:59:59' | '-00:00:00.S' | '-01:02:03.F' | '-00:00:01' | '24:00:00'",
			"datetime(#) | '1000-01-01 00:00:00.S' | '9999-12-31 23:59:59.N' | '1969-12-31 12:34:56.F' | '0000-00-00' | '2023-02-29 01:02:03' | '2024-01-00'",
			"timestamp(#) NULL | '1970-01-01 00:00:01.S' | '2038-01-19 03:14:07.N' | '2024-02-29 12:34:56.F' | '0000-00-00' | '1970-01-01 00:00:00.F'",
		} {
			columns = append(columns, fractions.Replace(column))
		}
	}
	taped(t, func(t *testing.T, s *server) {
		s.decodes(columns...)
		if s.part == "mariadb" {
			s.setGlobal("mysql56_temporal_format", "OFF")
			s.decodes(columns[:4]...)
			s.exec("CREATE TABLE old (at time(1))")
			s.record("old").loses("INSERT INTO old VALUES (1)", "format of MariaDB 5.3")
		}
	})
}

// numbered returns a list of n elements, each with its number in a format.
func numbered(format string, n int) string {
	var elements []string
	for i := range n {
		elements = append(elements, fmt.Sprintf(format, i+1))
	}
	return strings.Join(elements, ",")
}

func TestTextsAndBytesAreThoseOfASelect(t *testing.T) {
	taped(t, func(t *testing.T, s *server) {
		s.decodesWithAnyMetadata(
			"point | ST_GeomFromText('POINT(1 2)')",
			"char(255) CHARSET latin1 | '' | REPEAT('ä', 255) | x'80818d8f909d' | x'c3a4'",
			"char(4) | '' | ' a ' | '😀😀😀😀'",
			"char(64) | 'a' | REPEAT('😀', 64)",
			"char(255) | 'a' | REPEAT('😀', 255)",
			"varchar(255) CHARSET cp1251 | '' | REPEAT('я', 255)",
			"varchar(64) | '' | 'a ' | REPEAT('😀', 64)",
			"tinytext | '' | REPEAT('x', 255)",
			"text CHARSET utf8 | 'é' | REPEAT('x', 256)",
			"mediumtext | '' | REPEAT('x', 65536)",
			`longtext | '' | 'a\0b'`,
			"binary(4) | '' | x'0100' | x'00000001' | x'20202020' | x'010203'",
			"varbinary(256) | '' | x'ff00'",
			"blob | '' | x'00ff00'",
			"char(3) CHARSET ucs2 | 'zé ' | x'feff0041' | '†'",
			"char(3) CHARSET utf16 | 'z😀' | x'fffe0041'",
			"char(3) CHARSET utf16le | 'z😀' | 'a'",
			"char(3) CHARSET utf32 | 'z😀' | ''",
			`enum('red','it''s','a,b','c\\d') | 1 | 2 | 3 | 4 | 'invalid'`,
			"enum('ä','ö') CHARSET latin1 | 2",
			"enum("+numbered("'m%d'", 300)+") | 1 | 256 | 300",
			"set('a','я','c') CHARSET cp1251 | 0 | 1 | 6 | 7",
			"set('','a') | 1 | 2 | 3",
			"set("+numbered("'m%d'", 64)+") | 'm64' | 'm1,m9,m33'")
	})
}

func TestATableMapMayHaveADefaultCharacterSetAndManyColumns(t *testing.T) {
	modern(t, func(t *testing.T, s *server) {
		s.setGlobal("binlog_row_metadata", "FULL")
		usual := slices.Repeat([]string{"char(1) | 'é'", "enum('é') | 1"}, 130)
		s.decodes(append(usual, "char(1) CHARSET koi8r | 'я'", "enum('я') CHARSET cp1251 | 1", "tinyint unsigned | 255")...)
	})
}

func TestCharactersOfSeveralBytesAreThoseOfASelect(t *testing.T) {
	t.Parallel()
	tapedServer(t, "mysql").decodes(
		"text CHARSET sjis | 'テスト表aｱｲ' | x'815f5c7e'",
		"text CHARSET ujis | 'aテｱ' | x'8fb0a141'",
		"text CHARSET gb18030 | '中a文bcde' | '😀' | 'ßa😀b' | x'8135F437' | x'a8bc'")
}

func TestTypesOfMariaDBAreThoseOfASelect(t *testing.T) {
	t.Parallel()
	s := tapedServer(t, "mariadb")
	columns := []string{
		"uuid | '123e4567-e89b-12d3-a456-426655440000' | '00000000-0000-0000-0000-000000000000' | '31323334-3132-3132-3132-313233343536'",
		"inet4 | '0.0.0.0' | '10.1.0.0' | '255.255.255.255' | '1.2.3.32'",
		"inet6 | '::' | '::1' | '1::' | '::1.2.3.4' | '::ffff:1.2.3.4' | '::fffe:1:2' | '1:2:3:4:5:6:7:8' | '1:0:3:4:5:6:7:8' | '1:0:0:4:5:0:0:8' | " +
			"'1:0:3:0:0:0:7:8' | '1::8'",
		"mediumtext COMPRESSED CHARSET latin1 | '' | 'ä' | REPEAT('ä', 200) | REPEAT('text', 20000)",
		"varbinary(300) COMPRESSED | '' | x'00' | REPEAT('b', 300)",
		"varchar(255) COMPRESSED CHARSET ascii | 'a' | REPEAT('b', 255)",
		`json | '{"b":1,  "a":2}'`,
	}
	s.decodes(columns...)
	s.exec("SET column_compression_zlib_wrap = ON")
	s.setGlobal("log_bin_compress", "ON")
	s.decodesWithAnyMetadata(append(columns, "bigint | 1", "text UNIQUE | 'a' | 'b'", "blob UNIQUE | 'c'", "bigint | 2")...)
}

func TestJSONIsThatOfASelect(t *testing.T) {
	t.Parallel()
	const scalars = `null, true, false, -32768, 32767, 32768, -32769, -2147483648, 2147483647, 2147483648, -9223372036854775808, 18446744073709551615, ` +
		`CAST(65535 AS unsigned), CAST(4294967295 AS unsigned), ''`
	tapedServer(t, "mysql").decodes("json | " + strings.Join([]string{
		"'null'", "'true'", "'-1'", "'{}'", "'[]'", `'{"bb": {"": []}, "a": [{"é\\"": 1}, 2]}'`,
		`'"\\u0000\\u001f \\u007f\\b\\f\\n\\r\\t\\"\\\\/😀"'`,
		"JSON_ARRAY(" + scalars + ")",
		"JSON_ARRAY(" + scalars + ", REPEAT('x', 65536), 'y')",
		"JSON_OBJECT('a', 70000, 'b', REPEAT('x', 65536), 'c', JSON_ARRAY(70000), REPEAT('k', 300), -1)",
		"JSON_ARRAY(REPEAT('x', 127), REPEAT('x', 128), REPEAT('x', 16384))",
		"CONCAT(REPEAT('[', 100), REPEAT(']', 100))",
		"JSON_ARRAY(0e0, -0e0, 1e0, 0.1e0, 1e14, 1e15, -1.5e15, 1.234567890123456e15, -1.234567890123456e15, 1.2345678901234567e15, 1.2345678901234567e16)",
		"JSON_ARRAY(1e-5, 1e-15, 1e-16, 1.2345678901234567e-15, -1.2345678901234567e-15, 5e-324, 1.7976931348623157e308)",
		"JSON_ARRAY(1.50, -0.001, 0.0, 12345678901234567890.5, CAST(7 AS decimal(1)), CAST(1 AS decimal(65,30)), 1 / 3, 1.5 / 7 / 7 / 7 / 7 / 7)",
		"JSON_ARRAY(DATE '9999-12-31', TIME '-838:59:58.7', TIME '00:00:00', TIMESTAMP '2023-12-31 23:59:58.999999', TIMESTAMP '1000-01-01 00:00:00.000001')",
		"JSON_ARRAY(b'101', x'fbff', x'', x'0102030405060708', UNHEX('61'), @b := x'62', CAST(2000 AS year))",
		"JSON_ARRAY(CAST(REPEAT('x', 57) AS binary), CAST(REPEAT('x', 58) AS binary))",
		"JSON_ARRAY(CAST(REPEAT('x', 120) AS binary))",
	}, " | "))
}

func TestKeysAndReportsHaveDecodedValues(t *testing.T) {
	d := &decoder{
		table: &table{
			formats:  []format{{kind: typeTiny}, {kind: typeVarchar}, {kind: typeVarchar}, {kind: typeEnum}},
			unsigned: make([]bool, 4), texts: make([]textDecoder, 4), members: make([][]string, 4),
		},
		schema: &record.Schema{Columns: []record.Column{{}, {}, {Type: record.Of(record.Bytes)}, {}}},
	}
	for column, want := range []string{`97 97`, `"a" "a"`, `[]byte{0x61} x'61'`, `<nil> x'61'`} {
		raw := []byte("a")
		key, text := d.Key(column, raw), d.Text(column, raw)
		clear(raw) // the next event overwrites it
		equal(t, "the key and the text of a value", fmt.Sprintf("%#v %s", key, text), want)
		equal(t, "the text of null", d.Text(column, nil), "null")
	}
}
