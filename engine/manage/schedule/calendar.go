package schedule

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// Calendar returns the starts after a time as systemd.timer(5) expects them in OnCalendar=. The timer elapses at each start, and
// sometimes in between: Due says which is which.
func (t Times) Calendar(from time.Time) []string {
	hours := formatField(t.spec.Hour, 0, 23)
	minutes := formatField(t.spec.Minute, 0, 59)
	days := formatField(t.spec.Dom, 1, 31)
	months := formatField(t.spec.Month, 1, 12)
	weekdays := formatField(t.spec.Dow, 0, 6)
	clock := " " + hours + ":" + minutes + ":00"
	if t.zone != time.Local {
		clock += " " + t.zone.String()
	}
	var out []string
	if days != "*" || weekdays == "*" {
		out = append(out, "*-"+months+"-"+days+clock)
	}
	if weekdays != "*" {
		out = append(out, weekdayNames(t.spec.Dow)+" *-"+months+"-*"+clock)
	}
	return append(out, t.clockChanges(from)...)
}

// clockChanges returns the starts in the nights in which the clock changes. systemd leaves out a time that the clock skips, and starts
// only once at one that it repeats. The rules for these nights repeat themselves after 28 years.
func (t Times) clockChanges(from time.Time) (out []string) {
	type night struct {
		weekdays, hours, minutes uint64
		first, last              int // day of the month
	}
	nights := map[time.Month]*night{}
	for day := from.In(t.zone); day.Before(from.AddDate(28, 0, 0)); day = day.Add(24 * time.Hour) {
		_, before := day.Zone()
		_, after := day.Add(24 * time.Hour).Zone()
		if before == after {
			continue
		}
		_, change := day.ZoneBounds()
		end := change.Add(time.Duration(max(after-before, before-after)) * time.Second)
		for s := t.Next(change.Add(-time.Second)); !s.IsZero() && s.Before(end); s = t.Next(s) {
			u := s.UTC()
			n := nights[u.Month()]
			if n == nil {
				n = &night{first: u.Day(), last: u.Day()}
				nights[u.Month()] = n
			}
			n.weekdays = n.weekdays | 1<<u.Weekday()
			n.hours = n.hours | 1<<u.Hour()
			n.minutes = n.minutes | 1<<u.Minute()
			n.first, n.last = min(n.first, u.Day()), max(n.last, u.Day())
		}
	}
	for _, month := range slices.Sorted(maps.Keys(nights)) {
		n := nights[month]
		days := fmt.Sprintf("%02d..%02d", n.first, n.last)
		if n.first == n.last {
			days = fmt.Sprintf("%02d", n.first)
		}
		out = append(out, fmt.Sprintf("%s *-%02d-%s %s:%s:00 UTC", weekdayNames(n.weekdays), month, days, formatField(n.hours, 0, 23), formatField(n.minutes, 0, 59)))
	}
	return out
}

// formatField lists the numbers of a field, "*" for all of them.
func formatField(bits uint64, from, to int) string {
	var out []string
	for n := from; n <= to; n++ {
		if bits&(1<<n) != 0 {
			out = append(out, fmt.Sprintf("%02d", n))
		}
	}
	if len(out) == to-from+1 {
		return "*"
	}
	return strings.Join(out, ",")
}

func weekdayNames(bits uint64) string {
	var out []string
	for day := time.Sunday; day <= time.Saturday; day++ {
		if bits&(1<<day) != 0 {
			out = append(out, day.String()[:3])
		}
	}
	return strings.Join(out, ",")
}
