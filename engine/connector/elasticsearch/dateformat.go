package elasticsearch

import (
	"bytes"
	"cmp"
	"fmt"
	"math/big"
	"slices"
	"strings"
	"sync"
	"time"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/record/javacompat/datepattern"
	"seikan/engine/record/textvalue"
)

const (
	isoFormat     = "strict_date_optional_time"
	epochMillis   = "epoch_millis"
	defaultFormat = isoFormat + "||" + epochMillis
	// anyFraction stands for 1 to 9 digits of a second in builtinFormats.
	anyFraction = "{S}"
)

// builtinFormats has the patterns of the server's named formats, which may also have the prefix strict_. It lacks those with weeks.
var builtinFormats = map[string]string{
	"basic_date":                        "uuuuMMdd",
	"basic_date_time":                   "uuuuMMdd'T'HHmmss.{S}XX",
	"basic_date_time_no_millis":         "uuuuMMdd'T'HHmmssXX",
	"basic_ordinal_date":                "uuuuDDD",
	"basic_ordinal_date_time":           "uuuuDDD'T'HHmmss.{S}XX",
	"basic_ordinal_date_time_no_millis": "uuuuDDD'T'HHmmssXX",
	"basic_time":                        "HHmmss.{S}XX",
	"basic_time_no_millis":              "HHmmssXX",
	"basic_t_time":                      "'T'HHmmss.{S}XX",
	"basic_t_time_no_millis":            "'T'HHmmssXX",
	"date":                              "uuuu-MM-dd",
	"date_hour":                         "uuuu-MM-dd'T'HH",
	"date_hour_minute":                  "uuuu-MM-dd'T'HH:mm",
	"date_hour_minute_second":           "uuuu-MM-dd'T'HH:mm:ss",
	"date_hour_minute_second_fraction":  "uuuu-MM-dd'T'HH:mm:ss.{S}",
	"date_hour_minute_second_millis":    "uuuu-MM-dd'T'HH:mm:ss.{S}",
	"date_time":                         "uuuu-MM-dd'T'HH:mm:ss[.{S}]XXX",
	"date_time_no_millis":               "uuuu-MM-dd'T'HH:mm:ssXXX",
	"hour":                              "HH",
	"hour_minute":                       "HH:mm",
	"hour_minute_second":                "HH:mm:ss",
	"hour_minute_second_fraction":       "HH:mm:ss.{S}",
	"hour_minute_second_millis":         "HH:mm:ss.SSS",
	"ordinal_date":                      "uuuu-DDD",
	"ordinal_date_time":                 "uuuu-DDD'T'HH:mm:ss.{S}XXX",
	"ordinal_date_time_no_millis":       "uuuu-DDD'T'HH:mm:ssXXX",
	"time":                              "HH:mm:ss.{S}XXX",
	"time_no_millis":                    "HH:mm:ssXXX",
	"t_time":                            "'T'HH:mm:ss.{S}XXX",
	"t_time_no_millis":                  "'T'HH:mm:ssXXX",
	"year":                              "uuuu",
	"year_month":                        "uuuu-MM",
	"year_month_day":                    "uuuu-MM-dd",
}

// isoNames are the formats that take every date and time of ISO 8601.
var isoNames = []string{"date_optional_time", "date_optional_time_nanos", "dateOptionalTime", "iso8601"}

// notation is one way to spell a time.
type notation interface {
	parse(text []byte) (time.Time, bool)
	// append adds a time in UTC, without the parts that the notation lacks.
	append(dst []byte, at time.Time) []byte
}

// dateFormat is the format of a date field. It is immutable.
type dateFormat struct {
	text      string
	notations []notation // in the order in which the server tries them
	// writable lacks the patterns after an unknown one, which might take their texts for other times.
	writable []notation
	unknown  string // the first alternative that is not understood
}

// dateFormats caches the formats by their text and locale. Mappings have few of them.
var dateFormats sync.Map

// dateFormat returns the format of the times in a field. Those in a numeric field are milliseconds.
func (f field) dateFormat() *dateFormat {
	key := [2]string{cmp.Or(f.Format, defaultFormat), f.Locale}
	if scalars[f.Type].Kind.Numeric() {
		key[0] = epochMillis
	}
	known, found := dateFormats.Load(key)
	if !found {
		known, _ = dateFormats.LoadOrStore(key, compileFormat(key[0], key[1]))
	}
	return known.(*dateFormat)
}

func compileFormat(text, locale string) *dateFormat {
	f := &dateFormat{text: text}
	for name := range strings.SplitSeq(strings.TrimPrefix(text, "8"), "||") { // 8 marked the patterns of java.time in version 6
		found := notationsOf(name, locale)
		if found == nil {
			f.unknown = cmp.Or(f.unknown, name)
			continue
		}
		f.notations = append(f.notations, found...)
		if _, isPattern := found[0].(pattern); !isPattern || f.unknown == "" {
			f.writable = append(f.writable, found...)
		}
	}
	return f
}

// notationsOf returns nil if an alternative is not understood.
func notationsOf(name, locale string) (all []notation) {
	builtin := strings.TrimPrefix(name, "strict_")
	switch {
	case name == "epoch_second":
		return []notation{epoch(9)}
	case name == epochMillis:
		return []notation{epoch(6)}
	case slices.Contains(isoNames, builtin):
		return []notation{iso{}}
	}
	text := cmp.Or(builtinFormats[builtin], name)
	for _, digits := range []int{3, 6, 9, 1, 2, 4, 5, 7, 8} {
		p, understood := compilePattern(strings.Replace(text, anyFraction, strings.Repeat("S", digits), 1), locale)
		if !understood {
			return nil
		}
		all = append(all, p)
		if !strings.Contains(text, anyFraction) {
			break
		}
	}
	return all
}

// parse returns the time that the server indexes for a text.
func (f *dateFormat) parse(text []byte) (time.Time, bool) {
	for _, n := range f.notations {
		if at, ok := n.parse(text); ok {
			return at, true
		}
	}
	return time.Time{}, false
}

// read is parse for a value that the server has accepted. It also knows the usual spellings of a year, month and day in this
// order, which lenient and unknown formats may have let in.
func (f *dateFormat) read(text []byte) (time.Time, bool) {
	if at, ok := f.parse(text); ok {
		return at, true
	}
	_, isNumber := textvalue.ParseInt(text)
	for name := range strings.SplitSeq(f.text, "||") {
		if isNumber == strings.Contains(name, "MMdd") && strings.Index(name, "dd") >= strings.Index(name, "MM") {
			return parseISO(text)
		}
	}
	return time.Time{}, false
}

// takesISO reports whether every time can be sent in ISO 8601.
func (f *dateFormat) takesISO() bool { return len(f.notations) > 0 && f.notations[0] == iso{} }

// append adds a time as a JSON value, and returns the time that the server takes it for. The first notation that keeps the time
// applies, or else the one that cuts off the least.
func (f *dateFormat) append(dst []byte, at time.Time) ([]byte, time.Time, error) {
	var best notation
	var kept time.Time
	start := len(dst)
	for _, n := range f.writable {
		dst = n.append(dst[:start], at)
		read, ok := f.parse(dst[start:])
		isCut := ok && !read.After(at) && read.Year() == at.Year()
		if isCut && (best == nil || read.After(kept)) {
			best, kept = n, read
		}
		if isCut && read.Equal(at) {
			break
		}
	}
	switch {
	case best == nil && f.unknown != "":
		return nil, kept, advice.Errorf("the date format %q of its field is not supported", advice.Plain(f.unknown))
	case best == nil:
		return nil, kept, advice.Errorf("the date format %q of its field cannot express %s",
			advice.Plain(f.text), advice.Value(at.Format(time.DateTime)))
	}
	dst = best.append(dst[:start], at)
	if _, isEpoch := best.(epoch); isEpoch && bytes.IndexByte(dst[start:], '.') < 0 { // a merge would round a fraction
		return dst, kept, nil
	}
	return textvalue.AppendJSONString(dst[:start], string(dst[start:])), kept, nil
}

// iso is ISO 8601 with optional parts.
type iso struct{}

var shortISO = sync.OnceValue(func() pattern {
	p, _ := compilePattern("uuuu[-MM[-dd['T'HH[:mm][XXX]]]]", "") // it is valid
	return p
})

func (iso) parse(text []byte) (time.Time, bool) {
	const day = len(time.DateOnly)
	if len(text) >= day && text[4] == '-' && (len(text) == day || text[day] == 'T') {
		if at, ok := parseISO(text); ok {
			return at, true
		}
	}
	if len(text) < 4 || text[0] == '-' || (len(text) > 4 && text[4] != '-') {
		return time.Time{}, false
	}
	return shortISO().parse(text)
}

func (iso) append(dst []byte, at time.Time) []byte {
	return textvalue.AppendDateTime(dst, textvalue.Instant{Seconds: at.Unix(), Nanos: int32(at.Nanosecond())}, textvalue.DateTimeISO)
}

// parseISO parses a date with an optional time and offset, also with other separators than those of ISO 8601.
func parseISO(text []byte) (time.Time, bool) {
	if days, ok := textvalue.ParseDate(text); ok {
		return time.Unix(int64(days)*86400, 0).UTC(), true
	}
	at, ok := textvalue.ParseInstant(text)
	return time.Unix(at.Seconds, int64(at.Nanos)).UTC(), ok
}

// epoch counts units since 1970. Its value is the number of digits after the point that give nanoseconds.
type epoch int

var nanosPerSecond = big.NewInt(1e9)

func (e epoch) parse(text []byte) (time.Time, bool) {
	switch whole, ok := textvalue.ParseInt(text); {
	case ok && e == 9:
		return time.Unix(whole, 0).UTC(), true
	case ok:
		return time.UnixMilli(whole).UTC(), true
	}
	nanos, ok := textvalue.ParseDecimal(text, 27, int(e))
	seconds, rest := new(big.Int).DivMod(nanos.BigInt(), nanosPerSecond, new(big.Int))
	return time.Unix(seconds.Int64(), rest.Int64()).UTC(), ok
}

func (e epoch) append(dst []byte, at time.Time) []byte {
	seconds, nanos := at.Unix(), int64(at.Nanosecond())
	if seconds < 0 {
		dst = append(dst, '-')
		if seconds = -seconds; nanos > 0 {
			seconds, nanos = seconds-1, 1e9-nanos
		}
	}
	units := seconds
	if e == 6 {
		units, nanos = seconds*1e3+nanos/1e6, nanos%1e6
	}
	dst = textvalue.AppendInt(dst, units)
	if nanos == 0 {
		return dst
	}
	return bytes.TrimRight(fmt.Appendf(dst, ".%0*d", int(e), nanos), "0")
}

// pattern is a pattern of java.time.
type pattern struct {
	printer *datepattern.Pattern
	// parser reads defaults before the text, which supplies the parts of the date that the pattern lacks.
	parser   *datepattern.Pattern
	defaults string
}

var (
	quotedText = lazyregexp.New(`'[^']*'`)
	localWords = lazyregexp.New(`MMM|LLL|[EaG]`)
	english    = lazyregexp.New(`^(|ROOT|en|en[-_]US)$`)
	// probeTime has a different digit in each place of its fraction.
	probeTime = time.Date(2001, 2, 3, 16, 5, 6, 123456789, time.UTC)
)

// compilePattern refuses weeks and the words of other languages, which depend on the server's Java, and patterns that do not
// determine their time, such as hh without a.
func compilePattern(text, locale string) (p pattern, understood bool) {
	letters := quotedText.ReplaceAllString(text, "")
	if strings.ContainsAny(letters, "YwQq") || (localWords.MatchString(letters) && !english.MatchString(locale)) {
		return p, false
	}
	prefix := "yyyy|MM|dd|"
	p.defaults = "1970|01|01|"
	if strings.Contains(letters, "D") {
		prefix, p.defaults = "", ""
	}
	var err, invalid error
	p.printer, err = datepattern.Compile(text)
	p.parser, invalid = datepattern.Compile(prefix + text)
	if err != nil || invalid != nil {
		return p, false
	}
	_, understood = p.parse(p.append(nil, probeTime))
	return p, understood
}

func (p pattern) parse(text []byte) (time.Time, bool) {
	parsed, err := p.parser.Parse(p.defaults + string(text))
	return parsed.Time.UTC(), err == nil && !parsed.Moved
}

func (p pattern) append(dst []byte, at time.Time) []byte { return p.printer.Append(dst, at) }
