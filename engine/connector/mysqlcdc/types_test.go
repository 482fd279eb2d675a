//go:build cdc

package mysqlcdc

import (
	"strings"
	"testing"

	"seikan/engine/connector/framework/cdc/cdctest"
	"seikan/engine/record"
)

// everyValue inserts rows with the values at the limits of everyType.
const (
	everyValue = "SET time_zone = '+00:00', sql_mode = ''; INSERT INTO every (flag) VALUES (0);" +
		" INSERT INTO every (a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u, v, w, x, y, z, aa, ab, ac, ad, ae, af, ag, ah, ai, aj, ak, al, am, an, ao, ap, aq, ar, at, au, av, aw) VALUES" +
		" (1, -128, 255, -32768, 65535, -8388608, 16777215, -2147483648, 4294967295, -9223372036854775808, 18446744073709551615, -12345678.90, -12345678901234567890.123456789012345678," +
		" 0.000000000000000001, 99999, -3.40282e38, 1.7976931348623157e308, 0.1, b'1', b'1000000001', b'1111111111111111111111111111111111111111111111111111111111111111', 2155, '1000-01-01'," +
		" '23:59:59', '00:00:00.001', '9999-12-31 23:59:59', '1000-01-01 00:00:00.000001', '1970-01-01 00:00:01', '2038-01-19 03:14:07.999999'," +
		" 'a ', '', REPEAT('é', 300), 'tab\\t \\\\ \"q\" 😀', REPEAT('x', 100000), 0x0100, 0x0100, 0x00ff, 'it''s', 'a,c''d', 'Äpfel €', '中文', 'zé', 'Привет', 'テスト', '', ''," +
		` '{"bb": 1.5, "a": [1, -2, 70000, 5000000000, 18446744073709551615, 1e100, 1.0, true, null, "é\\n\\u0001\\"/"], "c": {}, "d": []}', ST_GeomFromText('POINT(1 2)')),` +
		" (0, 127, 0, 32767, 0, 8388607, 0, 2147483647, 0, 9223372036854775807, 0, 0, 99999999999999999999.999999999999999999, -0.5, 0, 0, -0.0, 3, b'0', b'0', b'0', 1901, '0000-00-00'," +
		" '00:00:00', '23:59:59.999', '0000-00-00 00:00:00', '2024-02-29 12:00:00', '2024-03-31 01:30:00', '2024-10-27 00:30:00.5'," +
		" 'abcd', '0123456789', 'b', '', NULL, 0x01020304, '', '', '', '', '', '', '', '', '', 'x', REPEAT('y', 70000), 'null', NULL)," +
		" (5, 0, 1, 0, 1, 0, 1, 0, 1, 0, 9223372036854775808, 1, 1, 1, 1, 1e-30, 0.1, 16777216, b'1', b'11', b'1', 0, '2024-02-00'," +
		" '00:00:01', '01:02:03.4', '2024-01-00 00:00:00', '0000-00-00', '2024-01-01', '0000-00-00'," +
		" 'ab', 'b', 'b', 'b', 'b', 'b', 'b', 'b', 'invalid', 'b', 'b', 'b', 'b', 'b', 'b', 'b', 'b', '[]', NULL)"
)

func TestTheLogHasTheValuesOfTheSnapshot(t *testing.T) {
	everywhere(t, func(t *testing.T, s *server) {
		create := everyType
		if s.part == "mysql56" {
			create = strings.Replace(create, "av json", "av text", 1)
		}
		s.exec(create, everyValue)
		r := s.follow(`table-names = ["`+s.name+`.every"]`, nil)
		want := r.Rows(4)
		s.exec("UPDATE every SET flag = 1", "DELETE FROM every")
		got := r.Rows(12)
		for i, row := range want {
			id, rest, _ := strings.Cut(row[3:], "|0|")
			columns(t, got[2*i], "-U|"+id+"|0|"+rest)
			columns(t, got[2*i+1], "+U|"+id+"|1|"+rest)
			columns(t, got[8+i], "-D|"+id+"|1|"+rest)
		}
	})
}

func TestATimeThatIsConvertedToTextKeepsDurations(t *testing.T) {
	everywhere(t, func(t *testing.T, s *server) {
		s.exec("CREATE TABLE t (id int PRIMARY KEY, a time, b time(6))",
			"INSERT INTO t VALUES (1, '838:59:59', '-00:00:01.5'), (2, '-30:00:00', '08:00:00')")
		job := cdctest.Job
		job.Conversions = func(_ record.TablePath, column string) (record.Column, bool) {
			return record.Column{Type: record.Of(record.String)}, column != "id"
		}
		r := cdctest.StartJob(t, job, "MySQL-CDC", s.block("table-names = [t]"), nil)
		same(t, "snapshot", r.Rows(2), "+I|1|838:59:59|-00:00:01.5", "+I|2|-30:00:00|08:00:00")
		s.exec("DELETE FROM t ORDER BY id")
		same(t, "log", r.Rows(2), "-D|1|838:59:59|-00:00:01.5", "-D|2|-30:00:00|08:00:00")
	})
}

// columns compares two rows.
func columns(t *testing.T, got, want string) {
	t.Helper()
	g, w := strings.Split(got, "|"), strings.Split(want, "|")
	if len(g) != len(w) {
		t.Fatalf("%.200s\nwant\n%.200s", got, want)
	}
	for i := range w {
		if g[i] != w[i] {
			t.Errorf("row %s, column %d: %.300q, want %.300q", w[1], i, g[i], w[i])
		}
	}
}

func TestJSONIsPrintedLikeTheServerDoes(t *testing.T) {
	t.Parallel()
	s := newServer(t, "mysql", "CREATE TABLE j (id int AUTO_INCREMENT PRIMARY KEY, flag int NOT NULL DEFAULT 0, v json)",
		"INSERT INTO j (v) VALUES (JSON_OBJECT('long key', 1, 'b', 2, 'a', JSON_ARRAY(1e0, 100000.0e0, 1e14, 1e15, 123456789012345680e0, 1e16, 1e17, 1.5e300, 0.1e0, 1e-5, 1e-14, 1e-15, 1e-16, 1.25e-7, -0e0, 1.2345678901234567e0, 1.2345678901234567e-15, 1.2345678901234567e-9, 1.2345678901234567e-5, 1.2345678901234567e-3, -1.2345678901234567e-4, 1.234567890123e-8, 1.2345678901e-11, 123456789012345.67e0, 1.2345678901234567e15, 1.234567890123456e15, 1.5e15, 1.2345678901234567e16, -1.2345678901234567e-3, -1.234567890123456e-4)))",
		"INSERT INTO j (v) VALUES (JSON_ARRAY(1.50, -0.001, 12345678901234567890.5, CAST('2024-01-02' AS date), CAST('-12:34:56.7' AS time(6)), CAST('2024-01-02 03:04:05' AS datetime), b'101', x'ff00', 'x'))",
		"INSERT INTO j (v) SELECT JSON_OBJECT('big', REPEAT('long text', 10000), 'n', 70000, 'm', 1, 'x', CAST(JSON_ARRAY(REPEAT('y', 70000), 5, -5, 70000, true) AS json))",
		"INSERT INTO j (v) VALUES ('\"text\"'), ('1'), ('true'), ('null'), ('\"\\\\u0000\\\\u001f\\\\u007f\\\\b\\\\f\\\\n\\\\r\\\\t\"')")
	r := s.follow(`table-names = ["`+s.name+`.j"]`, nil)
	want := r.Rows(8)
	s.exec("DELETE FROM j")
	for i, got := range r.Rows(8) {
		if got[2:] != want[i][2:] {
			t.Errorf("%.500s\nwant\n%.500s", got, want[i])
		}
	}
}

func TestTypesOfMariaDB(t *testing.T) {
	t.Parallel()
	s := newServer(t, "mariadb", "CREATE TABLE own (id int PRIMARY KEY, u uuid, i inet6, j inet4, c text COMPRESSED, d varbinary(300) COMPRESSED, v int AS (id * 2) VIRTUAL, p int AS (id * 3) STORED)",
		"INSERT INTO own (id, u, i, j, c, d) VALUES (1, '123e4567-e89b-12d3-a456-426655440000', '2001:db8::ff00:42:8329', '10.1.2.3', REPEAT('text', 100), REPEAT('b', 250)), (2, '31323334-3132-3132-3132-313233343536', '::ffff:1.2.3.4', '0.0.0.0', '', ''), (3, NULL, NULL, NULL, NULL, NULL)")
	r := s.follow("table-names = [own]", nil)
	want := r.Rows(3)
	s.exec("DELETE FROM own")
	for i, got := range r.Rows(3) {
		columns(t, got, "-D"+want[i][2:])
	}
}

func TestADoubleWithAScaleIsReadAsTheServerPrintsIt(t *testing.T) {
	everywhere(t, func(t *testing.T, s *server) {
		s.exec("CREATE TABLE t (id int PRIMARY KEY, v double(20,5))", "INSERT INTO t VALUES (1, -0.00001)")
		r := s.follow("table-names = [t]", nil)
		want := r.Rows(1)[0]
		s.exec("DELETE FROM t")
		columns(t, r.Rows(1)[0], "-D"+want[2:])
	})
}
