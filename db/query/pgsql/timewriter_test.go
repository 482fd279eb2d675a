package pgsql

import "testing"

func TestArithmeticOfTimesIsRightOrRefused(t *testing.T) {
	t.Parallel()
	g := history(t)
	const from = " FROM (SELECT timestamptz '2027-01-02 00:00Z' AS a, timestamptz '2027-01-02 00:00:02.415Z' AS b, '2027-01-01'::text AS s) t"
	for expression, want := range map[string]string{
		"b::date - '2027-01-01'":        "1",
		"date(b) - date('2027-01-01')":  "1",
		"('2027-01-05') - b::date":      "3",
		"(b - '2027-01-01')::text":      "1 day 00:00:02.415",
		"a - '1 day', a - '01:00'":      "2027-01-01 00:00:00.000|2027-01-01 23:00:00.000",
		"1 + b::date, b::date - NULL":   "2027-01-03|<nil>",
		"'took ' || (b - a)":            "took 00:00:02.415",
		"b - a || '!'":                  "00:00:02.415!",
		"concat('took ', b - a)":        "took 00:00:02.415",
		"format('took %s', max(b - a))": "took 00:00:02.415",
		"json_build_array(b - a)":       `["00:00:02.415"]`,
	} {
		if got, err := ask(g, "SELECT "+expression+from); err != nil || got != want {
			t.Errorf("%s: got %s, %v, want %s", expression, got, err, want)
		}
	}
	for _, expression := range []string{
		"b::date - s", "b::date + '2027-01-01'", "b::date - '1 month'", "b::date - date(b, '-1 day')", "b - s",
		"b::date * 2", "a + b", "interval '1 day' - b", "1 - b::date", "b::date - time '10:00'",
	} {
		if got, err := ask(g, "SELECT "+expression+from); err == nil {
			t.Errorf("%s: got %s, want an error", expression, got)
		}
	}
}
