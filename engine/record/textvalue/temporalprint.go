package textvalue

import "strconv"

// DateFormat is a date_format of SeaTunnel.
type DateFormat uint8

// The date formats, by their Java patterns.
const (
	DateDash  DateFormat = iota // yyyy-MM-dd
	DateDot                     // yyyy.MM.dd
	DateSlash                   // yyyy/MM/dd
)

// DateTimeFormat is a datetime_format of SeaTunnel.
type DateTimeFormat uint8

// The date-time formats, by their Java patterns.
const (
	DateTimeISO       DateTimeFormat = iota // yyyy-MM-dd'T'HH:mm:ss with as many fractional digits as needed
	DateTimeDash                            // yyyy-MM-dd HH:mm:ss
	DateTimeDash6                           // yyyy-MM-dd HH:mm:ss.SSSSSS
	DateTimeDot                             // yyyy.MM.dd HH:mm:ss
	DateTimeSlash                           // yyyy/MM/dd HH:mm:ss
	DateTimeCompact                         // yyyyMMddHHmmss
	DateTimeT                               // yyyy-MM-dd'T'HH:mm:ss
	DateTimeT3                              // yyyy-MM-dd'T'HH:mm:ss.SSS
	DateTimeT6                              // yyyy-MM-dd'T'HH:mm:ss.SSSSSS
	DateTimeT9                              // yyyy-MM-dd'T'HH:mm:ss.SSSSSSSSS
	DateTimeDashShort                       // yyyy-MM-dd HH:mm:ss with as many fractional digits as needed
)

// TimeFormat is a time_format of SeaTunnel.
type TimeFormat uint8

// The time formats, by their Java patterns.
const (
	TimeISO    TimeFormat = iota // HH:mm:ss with as many fractional digits as needed
	TimeSecond                   // HH:mm:ss
	TimeMilli                    // HH:mm:ss.SSS
	timeExact                    // the same as TimeISO, chosen by ExactTime
)

// minimal means as many fractional digits as needed.
const minimal = 10

var dateTimeParts = [...]struct{ sep, mid, fraction byte }{
	DateTimeISO: {'-', 'T', minimal}, DateTimeDash: {'-', ' ', 0}, DateTimeDash6: {'-', ' ', 6},
	DateTimeDot: {'.', ' ', 0}, DateTimeSlash: {'/', ' ', 0}, DateTimeCompact: {},
	DateTimeT: {'-', 'T', 0}, DateTimeT3: {'-', 'T', 3}, DateTimeT6: {'-', 'T', 6}, DateTimeT9: {'-', 'T', 9},
	DateTimeDashShort: {'-', ' ', minimal},
}

// AppendDate formats days since 1970-01-01.
func AppendDate(dst []byte, days int32, f DateFormat) []byte {
	return appendDate(dst, int64(days), [...]byte{'-', '.', '/'}[f])
}

func appendDate(dst []byte, days int64, sep byte) []byte {
	if n := uint64(days + 719468); n < 3652365 && sep != 0 { // from March of the year 0 to 9999
		// Neri and Schneider, "Euclidean affine functions and their application to calendar algorithms", 2022.
		century, rest := (4*n+3)/146097, 2939745*((4*n+3)%146097|3)
		monthDay := monthDays[uint32(rest)/(4*2939745)]
		year := 100*century + rest>>32 + uint64(monthDay[4])
		a, b := 2*(year/100), 2*(year%100)
		return append(dst, pairs[a], pairs[a+1], pairs[b], pairs[b+1], sep, monthDay[0], monthDay[1], sep, monthDay[2], monthDay[3])
	}
	year, month, day := dateOf(days)
	if year < 0 || year > 9999 {
		dst = strconv.AppendInt(dst, year, 10)
	} else {
		a, b := 2*(year/100), 2*(year%100)
		dst = append(dst, pairs[a], pairs[a+1], pairs[b], pairs[b+1])
	}
	if sep == 0 {
		return append(dst, pairs[2*month], pairs[2*month+1], pairs[2*day], pairs[2*day+1])
	}
	return append(dst, sep, pairs[2*month], pairs[2*month+1], sep, pairs[2*day], pairs[2*day+1])
}

// monthDays has, for each day from March 1, the digits of its month and day, and 1 if it is in the next year.
var monthDays = func() (out [366][5]byte) {
	for i := range out {
		year, month, day := dateOf(int64(424 + i)) // from March 1971
		out[i] = [5]byte{pairs[2*month], pairs[2*month+1], pairs[2*day], pairs[2*day+1], byte(year - 1971)}
	}
	return out
}()

// AppendTime formats nanoseconds since midnight.
func AppendTime(dst []byte, nanos int64, f TimeFormat) []byte {
	return appendClock(dst, nanos, ':', [...]byte{TimeISO: minimal, TimeSecond: 0, TimeMilli: 3, timeExact: minimal}[f])
}

func appendClock(dst []byte, nanos int64, sep, fraction byte) []byte {
	sec := uint64(nanos) / 1e9
	h := 2 * (sec / 3600 % 24)
	m := 2 * (sec / 60 % 60)
	s := 2 * (sec % 60)
	if sep == 0 {
		dst = append(dst, pairs[h], pairs[h+1], pairs[m], pairs[m+1], pairs[s], pairs[s+1])
	} else {
		dst = append(dst, pairs[h], pairs[h+1], sep, pairs[m], pairs[m+1], sep, pairs[s], pairs[s+1])
	}
	rest := uint64(nanos) % 1e9
	switch {
	case fraction == 0, fraction == minimal && rest == 0:
		return dst
	case fraction == minimal:
		fraction = 9
		for rest%10 == 0 {
			rest /= 10
			fraction--
		}
	default:
		rest /= uint64(pow10[9-fraction])
	}
	return appendPadded(append(dst, '.'), rest, int(fraction))
}

// AppendDateTime formats an instant in UTC.
func AppendDateTime(dst []byte, at Instant, f DateTimeFormat) []byte {
	days := at.Seconds / secondsADay
	if at.Seconds < days*secondsADay {
		days--
	}
	p := dateTimeParts[f]
	dst = appendDate(dst, days, p.sep)
	clock := (at.Seconds-days*secondsADay)*1e9 + int64(at.Nanos)
	if p.mid == 0 {
		return appendClock(dst, clock, 0, 0)
	}
	return appendClock(append(dst, p.mid), clock, ':', p.fraction)
}

// instantOf converts a count of units since 1970 to an Instant.
func instantOf(v, perSecond int64) Instant {
	sec := v / perSecond
	rest := v - sec*perSecond
	if rest < 0 {
		sec--
		rest += perSecond
	}
	return Instant{Seconds: sec, Nanos: int32(rest * (1e9 / perSecond))}
}
