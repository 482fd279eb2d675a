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
