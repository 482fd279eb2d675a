// Package schedule says when a saved job starts, for clusters and for the timers of a single host alike.
//
// Start reading at [Decide] in decide.go, which returns the next step for a saved job. [Times] in schedule.go computes
// the starts of a cron expression in a time zone, and calendar.go translates them for systemd. queue.go has the starts
// that wait, after.go the trigger "after another job", and backfill.go the runs over a range of dates. period.go
// gives each start its period, gaps.go keeps those that no run has finished, and catchup.go delivers them later. obstacle.go
// says when a start would double or overwrite rows, and restore.go what is known of the starts since a backup.
// skips.go has what the history learns of planned and skipped starts.
//
// Decide must depend only on its arguments. A planned start must never happen twice, not even when the clock is
// put back, and no start may overlap a run of the same job.
package schedule

import (
	"fmt"
	"strings"
	"sync"
	"time"

	cron "github.com/netresearch/go-cron"
)

// DateReference and TimeReference stand for the date and the time of the start in the stored text of a scheduled job.
const (
	DateReference = "${run_date}"
	TimeReference = "${run_time}"
)

// Times are the starts of a job: a cron expression in a time zone. Each start happens once, even if the clock skips or repeats
// its hour. Starts of every hour or more often keep their pace then.
type Times struct {
	zone *time.Location
	spec *cron.SpecSchedule
	wall *cron.SpecSchedule // spec for a clock that is never changed
}

// parser reads expressions as in crontab(5): if both the day of the month and of the week are limited, either is enough.
var parser = cron.MustNewParser(cron.Minute | cron.Hour | cron.Dom | cron.Month | cron.Dow |
	cron.Descriptor | cron.DowOrDom | cron.StepWildcard | cron.StrictDays)

// expectedSyntax says what an expression looks like.
const expectedSyntax = `expected minute, hour, day of the month, month and day of the week, such as "0 2 * * *" for every night at 2:00`

// Parse reads a cron expression of five fields, or a name such as @daily. zone is the name of a time zone, "" for that
// of this host.
func Parse(expression, zone string) (Times, error) {
	location, err := zoneOf(zone)
	if err != nil {
		return Times{}, err
	}
	if strings.Contains(expression, "TZ=") {
		return Times{}, fmt.Errorf("%q: the time zone is a separate setting, not part of the schedule", expression)
	}
	parsed, err := parser.Parse(expression)
	if err != nil {
		return Times{}, fmt.Errorf("%q: %w; %s", expression, err, expectedSyntax)
	}
	spec, ok := parsed.(*cron.SpecSchedule)
	if !ok { // @every, which counts from the start of a process
		return Times{}, fmt.Errorf("%q is not supported; %s", expression, expectedSyntax)
	}
	inZone := *spec
	inZone.Location = location
	wall := *spec
	wall.Location = time.UTC
	t := Times{zone: location, spec: &inZone, wall: &wall}
	if t.Next(time.Now()).IsZero() {
		return Times{}, fmt.Errorf("%q: there is no such day", expression)
	}
	return t, nil
}

// zones caches the time zones by name, because loading one reads a file.
var zones sync.Map

// zoneOf returns a time zone, that of this host for "".
func zoneOf(name string) (*time.Location, error) {
	if name == "" {
		return time.Local, nil
	}
	if known, ok := zones.Load(name); ok {
		return known.(*time.Location), nil
	}
	location, err := time.LoadLocation(name)
	if err != nil || name == "Local" {
		return nil, fmt.Errorf("time zone %q is unknown: expected a name such as Europe/Berlin or UTC", name)
	}
	zones.Store(name, location)
	return location, nil
}

// Zone returns the time zone.
func (t Times) Zone() *time.Location { return t.zone }

// Next returns the first start after a time.
func (t Times) Next(after time.Time) time.Time {
	next := t.spec.Next(after.In(t.zone))
	for !next.IsZero() && t.isRepeated(next) {
		next = t.spec.Next(next)
	}
	return next
}

// Last returns the newest start that is not after a time.
func (t Times) Last(now time.Time) time.Time {
	last := t.spec.Prev(now.In(t.zone).Truncate(time.Second).Add(time.Second))
	for !last.IsZero() && t.isRepeated(last) {
		last = t.spec.Prev(last)
	}
	return last
}

// Due returns the start that is to be carried out now, if there is one after the last: several that were missed happen
// once.
func (t Times) Due(last, now time.Time) (start time.Time, due bool) {
	start = t.Last(now)
	return start, start.After(last)
}

// Count returns how many starts there are after a time, until and including another. It stops at limit.
func (t Times) Count(after, until time.Time, limit int) (n int) {
	for next := t.Next(after); n < limit && !next.IsZero() && !next.After(until); next = t.Next(next) {
		n++
	}
	return n
}

// isRepeated reports whether the clock shows a time for the second time, after it was put back, and the start has
// happened at the first. Starts that are at most as far apart as the clock was put back continue at their pace.
func (t Times) isRepeated(start time.Time) bool {
	back := putBack(start)
	if back == 0 {
		return false
	}
	wall := time.Date(start.Year(), start.Month(), start.Day(), start.Hour(), start.Minute(), 0, 0, time.UTC)
	return !t.startsAtWallTime(wall.Add(-back)) && !t.startsAtWallTime(wall.Add(back))
}

// startsAtWallTime reports whether there is a start when a clock that is never changed shows this time.
func (t Times) startsAtWallTime(wall time.Time) bool {
	return t.wall.Next(wall.Add(-time.Second)).Equal(wall)
}

// putBack returns how far the clock was put back if it shows this time for the second time, otherwise 0.
func putBack(at time.Time) time.Duration {
	began, _ := at.ZoneBounds()
	if began.IsZero() {
		return 0
	}
	_, before := began.Add(-time.Second).Zone()
	_, now := at.Zone()
	if back := time.Duration(before-now) * time.Second; at.Sub(began) < back {
		return back
	}
	return 0
}
