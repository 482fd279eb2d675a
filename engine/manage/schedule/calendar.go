package schedule

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// Calendar returns the starts after a time as systemd.timer(5) expects them in OnCalendar=. The timer elapses at each
// start, and sometimes in between: Due says which is which.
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

// clockChanges returns the starts in the nights in which the clock changes. systemd leaves out a time that the clock
// skips, and starts only once at one that it repeats. The rules for these nights repeat themselves after 28 years.
func (t Times) clockChanges(from time.Time) (out []string) {
	nights := map[time.Month]*night{}
	until := from.AddDate(28, 0, 0)
	for day := from.In(t.zone); day.Before(until); day = day.Add(24 * time.Hour) {
		_, offsetBefore := day.Zone()
		_, offsetAfter := day.Add(24 * time.Hour).Zone()
		if offsetBefore == offsetAfter {
			continue
		}
		_, change := day.ZoneBounds()
		shift := time.Duration(offsetAfter-offsetBefore) * time.Second
		end := change.Add(shift.Abs())
		for start := t.Next(change.Add(-time.Second)); !start.IsZero() && start.Before(end); start = t.Next(start) {
			utc := start.UTC()
			if nights[utc.Month()] == nil {
				nights[utc.Month()] = &night{firstDay: utc.Day(), lastDay: utc.Day()}
			}
			nights[utc.Month()].add(utc)
		}
	}
	for _, month := range slices.Sorted(maps.Keys(nights)) {
		out = append(out, nights[month].calendar(month))
	}
	return out
}

// night covers, in UTC, the starts that fall into the change of the clock in one month, over many years.
type night struct {
	weekdays, hours, minutes uint64 // sets of bits
	firstDay, lastDay        int    // of the month
}

func (n *night) add(start time.Time) {
	n.weekdays |= 1 << start.Weekday()
	n.hours |= 1 << start.Hour()
	n.minutes |= 1 << start.Minute()
	n.firstDay = min(n.firstDay, start.Day())
	n.lastDay = max(n.lastDay, start.Day())
}

// calendar returns the night as a value of OnCalendar=.
func (n *night) calendar(month time.Month) string {
	days := fmt.Sprintf("%02d..%02d", n.firstDay, n.lastDay)
	if n.firstDay == n.lastDay {
		days = fmt.Sprintf("%02d", n.firstDay)
	}
	hours := formatField(n.hours, 0, 23)
	minutes := formatField(n.minutes, 0, 59)
	return fmt.Sprintf("%s *-%02d-%s %s:%s:00 UTC", weekdayNames(n.weekdays), month, days, hours, minutes)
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
