package numfmt

import (
	"math"
	"strconv"
	"strings"
	"time"
)

// Codes for dates and times that a spreadsheet shows as the computer is set up to. These are the same everywhere.
const (
	isoDate     = "yyyy-mm-dd"
	isoTime     = "hh:mm:ss"
	isoDateTime = isoDate + " " + isoTime
)

// Moments that can be shown: up to the end of the year 9999.
const (
	lastDay    = 2958465
	days1904   = 1462 // days between the first days of both date systems
	secondsDay = 86400
)

// moment prepares the tokens of a date: it tells minutes from months, and finds fractional seconds.
func (s *section) moment() {
	kept := s.tokens[:0:0]
	before := byte(0) // the part before the current one
	for i := 0; i < len(s.tokens); i++ {
		t := s.tokens[i]
		switch t.kind {
		case 'm':
			if before == 'h' || before == 'H' || s.followed(i) {
				t.kind = 'i'
			}
		case '.':
			for i+1 < len(s.tokens) && s.tokens[i+1].kind == '0' {
				i++
				t.n++
			}
			t.n = min(t.n, 6)
			if t.n > 0 {
				t.kind = 'f'
				s.second = max(s.second, t.n)
			}
		case 'a':
			s.half = true
		}
		switch t.kind {
		case 'y', 'm', 'd', 'e', 'b':
			s.shows |= Day
			before = t.kind
		case 'h', 'i', 's', 'a':
			s.shows |= Clock
			before = t.kind
		case 'H', 'I', 'S':
			s.shows |= Elapsed
			before = t.kind
		}
		kept = append(kept, t)
	}
	s.tokens = kept
}

// followed reports whether the next part after token i is seconds.
func (s *section) followed(i int) bool {
	for _, t := range s.tokens[i+1:] {
		switch t.kind {
		case 's', 'S':
			return true
		case 'y', 'm', 'd', 'h', 'e', 'b', 'a', 'H', 'I':
			return false
		}
	}
	return false
}

// date appends the moment v. Seconds are rounded to the digits that are shown, and all else is cut off.
func (s *section) date(dst []byte, v float64, since1904 bool) ([]byte, bool) {
	if v < 0 || v >= lastDay+1 {
		return dst, false
	}
	unit := math.Pow10(s.second)
	if s.shows == Day {
		unit = 1000
	}
	ticks := int64(math.Round(v * secondsDay * unit))
	seconds := ticks / int64(unit)
	days, clock := seconds/secondsDay, int(seconds%secondsDay)
	serial := days
	if since1904 {
		serial += days1904
	}
	year, month, day := calendar(serial)
	hour := clock / 3600
	if s.half {
		hour = (hour+11)%12 + 1
	}
	for i := range s.tokens {
		t := &s.tokens[i]
		switch t.kind {
		case 'y', 'e', 'b':
			y := year
			if t.kind == 'b' {
				y += 543
			}
			if t.n > 2 || t.kind == 'e' {
				dst = strconv.AppendInt(dst, int64(y), 10)
			} else {
				dst = padded(dst, int64(y%100), 2)
			}
		case 'm':
			switch name := time.Month(month).String(); t.n {
			case 1, 2:
				dst = padded(dst, int64(month), t.n)
			case 3:
				dst = append(dst, name[:3]...)
			case 5:
				dst = append(dst, name[0])
			default:
				dst = append(dst, name...)
			}
		case 'd':
			switch name := time.Weekday((serial + 6) % 7).String(); t.n {
			case 1, 2:
				dst = padded(dst, int64(day), t.n)
			case 3:
				dst = append(dst, name[:3]...)
			default:
				dst = append(dst, name...)
			}
		case 'h':
			dst = padded(dst, int64(hour), min(t.n, 2))
		case 'i':
			dst = padded(dst, int64(clock/60%60), min(t.n, 2))
		case 's':
			dst = padded(dst, int64(clock%60), min(t.n, 2))
		case 'f':
			part := ticks % int64(unit)
			for range s.second - t.n {
				part /= 10
			}
			dst = padded(append(dst, '.'), part, t.n)
		case 'a':
			am, pm, _ := strings.Cut(strings.ToUpper(t.text), "/")
			if clock >= secondsDay/2 {
				am = pm
			}
			dst = append(dst, am...)
		case 'H':
			dst = padded(dst, seconds/3600, t.n)
		case 'I':
			dst = padded(dst, seconds/60, t.n)
		case 'S':
			dst = padded(dst, seconds, t.n)
		case 'g':
		default:
			dst = append(dst, t.text...)
		}
	}
	return dst, true
}

// calendar returns the date of a day. Like spreadsheets, it counts February 29, 1900, which did not exist, and calls
// day 0 January 0, 1900.
func calendar(serial int64) (year, month, day int) {
	switch {
	case serial == 0:
		return 1900, 1, 0
	case serial == 60:
		return 1900, 2, 29
	case serial < 60:
		serial++
	}
	y, m, d := time.Date(1899, 12, 30+int(serial), 0, 0, 0, 0, time.UTC).Date()
	return y, int(m), d
}

func padded(dst []byte, n int64, width int) []byte {
	for limit := int64(10); width > 1; width-- {
		if n < limit {
			dst = append(dst, "0000000000"[:min(width-1, 10)]...)
			break
		}
		limit *= 10
	}
	return strconv.AppendInt(dst, n, 10)
}
