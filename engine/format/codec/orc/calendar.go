package orc

import "errors"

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

func floorDiv(a, b int64) int64 {
	q := a / b
	if a%b < 0 {
		q--
	}
	return q
}
