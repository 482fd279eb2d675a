package orc

import (
	"errors"
	"time"
)

// Calendar says how a file counts the days before 1582-10-15.
type Calendar uint8

// The calendars.
const (
	Gregorian Calendar = iota
	Julian
	UnknownCalendar // reading such a day fails with ErrCalendar
)

// ErrCalendar is the error for a date that depends on an unknown calendar.
var ErrCalendar = errors.New("a date is before 1582-10-15, and the file does not state its calendar")

// AssumeCalendar sets the calendar of a file from a Java writer that states none. The default is Julian. Call it before Open.
func (r *Reader) AssumeCalendar(c Calendar) {
	if r.assumed {
		r.calendar, r.assumed = c, false
	}
}

// GuessedCalendar reports whether a value that was read so far depends on a calendar that neither the file nor the caller has stated.
func (r *Reader) GuessedCalendar() bool { return r.assumed && r.shifted }

// firstGregorian is 1582-10-15, in days since 1970.
const firstGregorian = -141427

// gregorian converts a date from the Julian calendar, which Java's old calendar uses for early dates, to the date
// with the same year, month and day in the Gregorian calendar. Later dates do not change. Both count days from
// 1970-01-01. (Richards, "Calendars", in Explanatory Supplement to the Astronomical Almanac, 2013.)
func gregorian(day int64) int64 {
	if day >= firstGregorian || day < -2_400_000 {
		return day
	}
	c := day + 2440588 + 32082 // days since -4800-03-01 of the Julian calendar
	y := (4*c + 3) / 1461
	e := c - 1461*y/4
	m := (5*e + 2) / 153
	date := time.Date(int(y-4800+m/10), time.Month(m+3-12*(m/10)), int(e-(153*m+2)/5+1), 0, 0, 0, 0, time.UTC)
	return floorDiv(date.Unix(), 86400)
}

func floorDiv(a, b int64) int64 {
	q := a / b
	if a%b < 0 {
		q--
	}
	return q
}
