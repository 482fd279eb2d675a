//go:build cdc

package postgrescdc

import (
	"strings"
	"testing"
)

// TestValuesArriveAsTheServerPrintsThem has types whose binary format the job does not know, or that have none.
func TestValuesArriveAsTheServerPrintsThem(t *testing.T) {
	everywhere(t, func(t *testing.T, s *server) {
		s.exec(`CREATE TYPE word AS ENUM ('a', '', 'NULL', 'b c', 'q"\', '{'); CREATE DOMAIN cents AS bigint; CREATE DOMAIN price AS cents;
CREATE DOMAIN address AS inet; CREATE TABLE t (id int PRIMARY KEY, words word[], net price, host address, one aclitem, many aclitem[])`, "INSERT INTO t VALUES (0)")
		r := s.follow(one, nil)
		r.Rows(1)
		for _, values := range []string{
			`1, enum_range(NULL::word) || NULL::word, 5, '10.0.0.1', '=r/postgres', NULL`,
			`2, '[0:1][-1:0]={{a,a},{a,NULL}}', 5, '::1', NULL, NULL`,
			`3, '{}', 5, '::1', NULL, '{=r/postgres}'`, // the server cannot send this array in binary format
			`4, '{a}', -9, '::1', '=r/postgres', '{}'`,
		} {
			want := s.rows("INSERT INTO t VALUES (" + values + ") RETURNING *")
			s.exec("ALTER DOMAIN address ADD CHECK (VALUE <> '10.0.0.1') NOT VALID")
			same(t, "row", []string{strings.ReplaceAll(r.Rows(1)[0], "∅", "")}, "+I|"+want[0])
		}
	})
}

func TestAnEmptyQueryArrivesWithinOtherTypes(t *testing.T) {
	everywhere(t, func(t *testing.T, s *server) {
		s.exec(`CREATE TYPE search AS (n int, query tsquery); CREATE TYPE span AS RANGE (subtype = tsquery);
CREATE TABLE t (id int PRIMARY KEY, one search, many search[], bounds span)`, "INSERT INTO t VALUES (0)")
		r := s.follow(one, nil)
		r.Rows(1)
		want := s.rows(`INSERT INTO t VALUES (1, (1, '')::search, ARRAY[(2, '')::search], span('', NULL)) RETURNING *`)
		same(t, "row", r.Rows(1), "+I|"+want[0])
	})
}
