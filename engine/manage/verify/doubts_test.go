//go:build databases

package verify_test

import (
	"slices"
	"testing"

	"seikan/engine/manage/verify"
)

func TestLocalTimesOfARepeatedHourAreNamed(t *testing.T) {
	t.Parallel()
	my, pg := newDatabase(t, "mariadb"), newDatabase(t, "postgres")
	my.exec(t, "CREATE TABLE t (id int PRIMARY KEY, night timestamp NULL, noon timestamp NULL)",
		"INSERT INTO t VALUES (1, '2024-10-27 01:30:00', '2024-10-27 12:00:00')")
	pg.exec(t, "CREATE TABLE t (id int PRIMARY KEY, night timestamptz, noon timestamptz)",
		"INSERT INTO t VALUES (1, '2024-10-27 00:30:00Z', '2024-10-27 12:00:00Z')")
	zoned := my.url + "&serverTimezone=Europe/Berlin"
	for _, urls := range [][2]string{{zoned, pg.url}, {pg.url, zoned}, {my.url, pg.url}} {
		r := planned(t, copyJob(urls[0], "t", "", urls[1], "t", ""))(verify.Options{}).Results()[0]
		isNamed := slices.Equal(r.Ambiguous, []string{"night"})
		if isFound := r.Differing == 1 && r.Ambiguous == nil; !isFound && (!isNamed || urls[0] == my.url) {
			t.Errorf("%v: %+v", urls, r.Result)
		}
	}
}

func TestBytesOutsideACharacterSetAreNotTakenForEqual(t *testing.T) {
	t.Parallel()
	for _, server := range []string{"mysql", "mariadb"} {
		d := newDatabase(t, server)
		d.exec(t, "CREATE TABLE a (id int PRIMARY KEY, v varchar(9), w text) CHARSET cp1250", "CREATE TABLE b LIKE a",
			"INSERT INTO a VALUES (1, 'ž?', 'ž?'), (2, '?', NULL)", "INSERT INTO b SELECT * FROM a")
		compare := planned(t, copyJob(d.url, "a", "", d.url, "b", ""))
		if r := compare(verify.Options{}).Results()[0]; !r.Equal() {
			t.Errorf("%s, valid texts: %+v", server, r.Result)
		}
		for table, bytes := range map[string]string{"a": "81", "b": "83"} {
			d.exec(t, "UPDATE "+table+" SET v = _cp1250 x'"+bytes+"' WHERE id = 2")
			if r := compare(verify.Options{}).Results()[0]; r.Equal() || !slices.Equal(r.Undecodable, []string{"v"}) {
				t.Errorf("%s, table %s: %+v", server, table, r.Result)
			}
			d.exec(t, "UPDATE "+table+" SET v = '?' WHERE id = 2")
		}
	}
}
