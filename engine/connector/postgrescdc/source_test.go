//go:build cdc

package postgrescdc

import (
	"slices"
	"strings"
	"testing"
)

func TestTablesAreCopiedAndFollowed(t *testing.T) {
	everywhere(t, func(t *testing.T, s *server) {
		s.exec("CREATE TABLE t (id int PRIMARY KEY, name text)", "INSERT INTO t VALUES (1, 'a'), (2, 'b')")
		r := s.follow(`table-names = ["public.t"]`, nil)
		same(t, "copied", r.Rows(2), "+I|1|a", "+I|2|b")
		s.exec("INSERT INTO t VALUES (3, 'c')", "UPDATE t SET name = 'B' WHERE id = 2", "UPDATE t SET id = 4 WHERE id = 1", "DELETE FROM t WHERE id = 3")
		same(t, "followed", r.Rows(5), "+I|3|c", "+U|2|B", "-D|1|∅", "+I|4|a", "-D|3|∅")
		saved := r.Checkpoint()
		r.Stop()
		s.exec("ALTER TABLE t REPLICA IDENTITY FULL", "UPDATE t SET name = 'bb' WHERE id = 2")
		same(t, "after a restart", s.follow(`table-names = ["public.t"]`, saved).Rows(2), "-U|2|B", "+U|2|bb")
	})
}

// everyType has a column of each type, and everyValue rows with the values at their limits.
const (
	everyType = `CREATE DOMAIN amount AS numeric(12,3) CHECK (VALUE <> 5);
CREATE TYPE color AS ENUM ('red', 'green');
CREATE TABLE every (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, a boolean, b smallint, c integer, d bigint, e real, f double precision, g numeric(38,18), h numeric, i amount,
 j char(4), k varchar(10), l text, m uuid, n json, o jsonb, p bytea, q date, r time, s timestamp, t timestamptz, u timestamp(3), v interval, w inet, x color, y int[], z text[],
 aa bit(3), ab xml, ac money, ad numrange, ae point, af timestamptz[], ag "char", ah oid, ai inet[], aj timetz, ak macaddr, al tsvector, am color[], an cidr)`
	everyValue = `INSERT INTO every (a) VALUES (NULL);
INSERT INTO every (a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q, r, s, t, u, v, w, x, y, z, aa, ab, ac, ad, ae, af, ag, ah, ai, aj, ak, al, am, an) VALUES
 (true, -32768, -2147483648, -9223372036854775808, '-3.4028235e38', '1.7976931348623157e308', -12345678901234567890.123456789012345678, 0.000000000000000001, -0.001,
  'a', '', E'tab\t newline\n back\\slash "quotes" \U0001F600', 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11', '{"a": [1, null]}', '{"b":   2}', '\x00ff5c', '0001-01-01', '23:59:59.999999',
  '9999-12-31 23:59:59.999999', '2024-03-31 01:30:00+00', '2024-01-01 00:00:00.123', '1 year -2 days 03:04:05.6', '10.1.2.3/8', 'green', '{1,NULL,-3}', E'{"a,b","q\\"r",NULL,""}',
  B'101', '<a/>', '-12.34', '[1.5,2)', '(1,2.5)', '{2024-01-01 00:00:00+00,NULL}', 'x', 4294967295, '{10.0.0.1,::1}', '12:00+00', '08:00:2b:01:02:03', 'a:1 fat:2', '{red,green}', '10.0.0.0/8');
INSERT INTO every (a, b, c, d, e, f, g, h, i, j, k, l, n, p, q, r, s, t, v, w, y, z) VALUES
 (false, 32767, 2147483647, 9223372036854775807, 'NaN', '-Infinity', 99999999999999999999.999999999999999999, 10000, 999999999.999, 'abcd', 'ten chars!', repeat('x', 100000), 'null',
  '', '9999-12-31', '00:00', '0001-01-01', '1970-01-01 00:00:00+00', '-178000000 years', '192.168.1.1', '{}', '{}')`
)

func TestTheLogHasTheValuesOfTheSnapshot(t *testing.T) {
	everywhere(t, func(t *testing.T, s *server) {
		s.exec(everyType, everyValue)
		r := s.follow(`table-names = ["public.every"]`, nil)
		want := r.Rows(3)
		s.exec("UPDATE every SET a = NOT a")
		got := r.Rows(3)
		s.exec("ALTER TABLE every REPLICA IDENTITY FULL", "UPDATE every SET a = NOT a", "DELETE FROM every")
		full := r.Rows(9)
		for i, row := range want {
			flipped := strings.NewReplacer("|true|", "|false|", "|false|", "|true|").Replace(row[2:])
			same(t, "updated", []string{got[i]}, "+U"+flipped)
			same(t, "with old values", []string{full[2*i], full[2*i+1], full[6+i]}, "-U"+flipped, "+U"+row[2:], "-D"+row[2:])
		}
	})
}

func TestTablesAreAddedAndRemoved(t *testing.T) {
	everywhere(t, func(t *testing.T, s *server) {
		s.exec("CREATE TABLE t (id int PRIMARY KEY)", "CREATE TABLE u (id int PRIMARY KEY)", "INSERT INTO t VALUES (1)", "INSERT INTO u VALUES (100)")
		r := s.follow(one, nil)
		same(t, "one table", r.Rows(1), "+I|1")
		s.exec("INSERT INTO t VALUES (2)")
		same(t, "one table", r.Rows(1), "+I|2")
		saved := r.Checkpoint()
		r.Stop()
		s.exec("INSERT INTO t VALUES (3)", "INSERT INTO u VALUES (101)")
		r = s.follow(`table-names = [t, u]`, saved)
		got := r.Rows(3)
		slices.Sort(got)
		same(t, "with another table", got, "+I|100", "+I|101", "+I|3")
		s.exec("INSERT INTO u VALUES (102)")
		same(t, "followed", r.Rows(1), "+I|102")
		saved = r.Checkpoint()
		r.Stop()
		s.exec("INSERT INTO t VALUES (4)", "INSERT INTO u VALUES (103)")
		same(t, "without the first one", s.follow(`table-names = [u]`, saved).Rows(1), "+I|103")
	})
}
