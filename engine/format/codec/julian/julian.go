// Package julian converts the dates of Java's hybrid calendar, which Hive and Spark have stored in files.
package julian

import "time"

// FirstGregorian is 1582-10-15, in days since 1970.
const FirstGregorian = -141427

// ToGregorian converts a date from the Julian calendar, which Java's old calendar uses for early dates, to the date
// with the same year, month and day in the Gregorian calendar. Later dates do not change. Both count days from
// 1970-01-01. (Richards, "Calendars", in Explanatory Supplement to the Astronomical Almanac, 2013.)
func ToGregorian(day int64) int64 {
	if day >= FirstGregorian || day < -2_400_000 {
		return day
	}
	c := day + 2440588 + 32082 // days since -4800-03-01 of the Julian calendar
	y := (4*c + 3) / 1461
	e := c - 1461*y/4
	m := (5*e + 2) / 153
	date := time.Date(int(y-4800+m/10), time.Month(m+3-12*(m/10)), int(e-(153*m+2)/5+1), 0, 0, 0, 0, time.UTC)
	return date.Unix() / 86400 // exact at midnight
}
