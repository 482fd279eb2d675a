package excel

import (
	"math"

	"seikan/engine/format/numfmt"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// Days from serial number 0 to 1970-01-01 in both date systems.
const (
	epoch1900 = 25569
	epoch1904 = epoch1900 - 1462
)

func (b *book) epoch() int64 {
	if b.since1904 {
		return epoch1904
	}
	return epoch1900
}

// instant converts a serial number to an instant, with milliseconds, which is the precision of Excel. It returns
// false outside the years 1900 to 9999.
func (b *book) instant(serial float64) (textvalue.Instant, bool) {
	if !(serial >= 0 && serial < 2958466) {
		return textvalue.Instant{}, false
	}
	if !b.since1904 && serial >= 1 && serial < 61 { // Excel has a February 29 in 1900, which did not exist
		if serial >= 60 {
			return textvalue.Instant{}, false
		}
		serial++
	}
	millis := int64(math.Round(serial*86400e3)) - b.epoch()*86400e3
	at := textvalue.Instant{Seconds: millis / 1000}
	if millis%1000 < 0 {
		at.Seconds--
	}
	at.Nanos = int32(millis-at.Seconds*1000) * 1e6
	return at, true
}

// serial is the inverse of instant, for the text of a date.
func (b *book) serial(text []byte) (float64, bool) {
	at, ok := textvalue.ParseDateTime(text)
	if days, day := textvalue.ParseDate(text); day {
		at, ok = textvalue.Instant{Seconds: int64(days) * 86400}, true
	}
	serial := float64(at.Seconds)/86400 + float64(at.Nanos)/86400e9 + float64(b.epoch())
	if !b.since1904 && serial < 61 {
		serial--
	}
	return serial, ok && serial >= 0
}

// moment returns a number as text for a temporal type. Like the text of a csv file, the cell must not show more than
// the type can hold, such as 36:00:00 for TIME, or a time of day for DATE.
func (s *scanner) moment(f float64, c *cell, t record.Type) ([]byte, error) {
	// Numbers of five digits are the days from 1927 to 2173. Others that are not formatted as dates, such as 2024 or
	// 240229, are not meant as days.
	const firstPlain, behindPlain = 1e4, 1e5
	const year = 366

	shows := s.book.format(c.style).Shows(f)
	if shows == 0 && c.kind == "d" {
		shows = numfmt.Day | numfmt.Clock
	}
	at, ok := s.book.instant(f)
	days := at.Seconds / 86400
	if at.Seconds%86400 < 0 {
		days--
	}
	clock := (at.Seconds-days*86400)*1e9 + int64(at.Nanos)
	if t.Kind == record.Time {
		// A day that is not shown is cut off, unless the number is rather a duration of more than 24 hours.
		ok = ok && (f < 1 || (shows == numfmt.Clock && f >= year))
		if ok {
			s.buf = textvalue.AppendTime(s.buf[:0], clock, textvalue.TimeISO)
			return s.buf, nil
		}
	}
	if shows == 0 {
		ok = ok && f >= firstPlain && f < behindPlain
	} else {
		ok = ok && (f >= 1 || s.book.since1904) && shows&numfmt.Elapsed == 0 && (f >= year || shows&numfmt.Day != 0)
	}
	switch {
	case t.Kind == record.Time, !ok, t.Kind == record.Date && clock != 0 && (shows != numfmt.Day || s.reading.values.Strictness != textvalue.Lenient):
		text, err := s.shown(c)
		if err != nil {
			return nil, err
		}
		return nil, textvalue.Wrong(text, t, textvalue.Expected(t))
	case t.Kind == record.Date:
		s.buf = textvalue.AppendDate(s.buf[:0], int32(days), textvalue.DateDash)
	default:
		s.buf = textvalue.AppendDateTime(s.buf[:0], at, textvalue.DateTimeDashShort)
	}
	return s.buf, nil
}
