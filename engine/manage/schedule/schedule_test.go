package schedule

import (
	"strings"
	"testing"
	"time"
)

func parsed(t *testing.T, expression, zone string) Times {
	t.Helper()
	times, err := Parse(expression, zone)
	if err != nil {
		t.Fatal(err)
	}
	return times
}

func at(t *testing.T, text string) time.Time {
	t.Helper()
	out, err := time.Parse(time.RFC3339, text)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

func TestNextStart(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		times, zone, last string
		want              string
	}{
		"every night":                            {"0 2 * * *", "UTC", "2026-12-24T02:00:00Z", "2026-12-25T02:00:00Z 2026-12-26T02:00:00Z"},
		"in a zone":                              {"0 2 * * *", "Asia/Tokyo", "2026-12-24T02:00:00Z", "2026-12-25T02:00:00+09:00"},
		"either day, as in crontab":              {"0 0 13 * 5", "UTC", "2026-11-01T00:00:00Z", "2026-11-06T00:00:00Z 2026-11-13T00:00:00Z 2026-11-20T00:00:00Z"},
		"a name":                                 {"@weekly", "UTC", "2026-12-24T00:00:00Z", "2026-12-27T00:00:00Z"},
		"29 February":                            {"0 0 29 2 *", "UTC", "2026-12-24T00:00:00Z", "2028-02-29T00:00:00Z"},
		"a skipped hour":                         {"30 2 * * *", "Europe/Berlin", "2027-03-27T02:30:00+01:00", "2027-03-28T03:30:00+02:00 2027-03-29T02:30:00+02:00"},
		"the start of a skipped hour":            {"0 2 * * *", "Europe/Berlin", "2027-03-27T02:00:00+01:00", "2027-03-28T03:00:00+02:00 2027-03-29T02:00:00+02:00"},
		"a repeated hour":                        {"30 2 * * *", "Europe/Berlin", "2027-10-30T02:30:00+02:00", "2027-10-31T02:30:00+02:00 2027-11-01T02:30:00+01:00"},
		"every half hour of a repeated hour":     {"*/30 * * * *", "Europe/Berlin", "2027-10-31T02:00:00+02:00", "2027-10-31T02:30:00+02:00 2027-10-31T02:00:00+01:00 2027-10-31T02:30:00+01:00 2027-10-31T03:00:00+01:00"},
		"every second hour, with a repeated one": {"0 */2 * * *", "Europe/Berlin", "2027-10-31T00:00:00+02:00", "2027-10-31T02:00:00+02:00 2027-10-31T04:00:00+01:00"},
	} {
		times, last := parsed(t, c.times, c.zone), at(t, c.last)
		for want := range strings.FieldsSeq(c.want) {
			next := times.Next(last)
			if !next.Equal(at(t, want)) {
				t.Errorf("%s: after %s comes %s, not %s", name, last, next, want)
				break
			}
			if newest := times.Last(next.Add(time.Second)); !newest.Equal(next) {
				t.Errorf("%s: the newest start at %s is %s", name, next, newest)
			}
			last = next
		}
	}
}

// TestEveryNightHappensOnce is about all hours of all nights on which a clock is changed.
func TestEveryNightHappensOnce(t *testing.T) {
	t.Parallel()
	for _, zone := range []string{"Europe/Berlin", "America/New_York", "America/Santiago", "Australia/Lord_Howe", "Africa/Casablanca", "Asia/Beirut", "Antarctica/Troll", "Asia/Kolkata"} {
		for _, times := range []string{"0 0 * * *", "0 1 * * *", "30 1 * * *", "0 2 * * *", "45 2 * * *", "0 3 * * *", "30 23 * * *"} {
			every, days := parsed(t, times, zone), 0
			first := time.Date(2027, 1, 1, 12, 0, 0, 0, every.zone)
			for next := every.Next(first); next.Before(first.AddDate(1, 0, 0)); next = every.Next(next) {
				days++
			}
			if days != 365 {
				t.Errorf("%s in %s: %d starts in a year", times, zone, days)
			}
		}
	}
}

func TestMissedStartsHappenOnce(t *testing.T) {
	t.Parallel()
	times := parsed(t, "0 2 * * *", "UTC")
	last := at(t, "2026-12-20T02:00:00Z")
	if _, due := times.Due(last, at(t, "2026-12-21T01:59:59Z")); due {
		t.Error("it is too early")
	}
	start, due := times.Due(last, at(t, "2026-12-24T09:00:00Z"))
	if !due || !start.Equal(at(t, "2026-12-24T02:00:00Z")) {
		t.Errorf("%s is due: %t", start, due)
	}
	if n := times.Count(last, start, 10); n != 4 {
		t.Errorf("%d starts", n)
	}
	if _, due := times.Due(start, at(t, "2026-12-24T09:00:01Z")); due {
		t.Error("it is due twice")
	}
}

func TestMistakesInTimes(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ times, zone, want string }{
		{"0 2 * *", "", `such as "0 2 * * *"`},
		{"0 25 * * *", "", "25"},
		{"0 0 30 2 *", "", "30"},
		{"@every 5m", "", "not supported"},
		{"TZ=UTC 0 2 * * *", "", "time zone"},
		{"0 2 * * *", "Berlin", `time zone "Berlin" is unknown`},
	} {
		if _, err := Parse(c.times, c.zone); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q in %q: %v", c.times, c.zone, err)
		}
	}
}
