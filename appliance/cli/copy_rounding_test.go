//go:build cdc

package cli_test

import "testing"

func TestACopyOfAFileRoundsAndClampsOnlyOnRequest(t *testing.T) {
	h := newHunt(t)
	db := newPostgres(t, "rounding", "CREATE TABLE prices (id int PRIMARY KEY, price numeric(5,2), stock smallint)")
	target := db.url + "/prices"
	h.file("fine.csv", "id,price,stock\n1,12.345,1\n")
	h.file("large.csv", "id,price,stock\n2,12345.5,99999\n")
	h.says(1, `12\.345`, "copy", "fine.csv", target)
	h.says(1, "out_of_range", "copy", "large.csv", target, "--set", "rounding=ALLOW")
	h.says(0, "values_rounded", "copy", "fine.csv", target, "--set", "rounding=ALLOW")
	h.says(0, "values_changed", "copy", "large.csv", target, "--set", "out_of_range=CLAMP")
	const want = "(1,12.35,1) (2,999.99,32767)"
	if got := db.value("SELECT string_agg(prices::text, ' ' ORDER BY id) FROM prices"); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
