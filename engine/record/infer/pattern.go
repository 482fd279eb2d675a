package infer

import (
	"bytes"
	"math/bits"
	"slices"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
	"seikan/engine/record/javacompat/datepattern"
	"seikan/engine/record/textvalue"
)

// pattern is a way to write dates that sources only read if the job names it.
type pattern struct {
	text       string
	kind       record.Kind
	monthFirst bool
	*datepattern.Pattern
}

// patterns are the usual ones. A pattern comes before those that allow more.
var patterns = []pattern{
	{text: "dd.MM.yyyy", kind: record.Date},
	{text: "d.M.yyyy", kind: record.Date},
	{text: "dd/MM/yyyy", kind: record.Date},
	{text: "d/M/yyyy", kind: record.Date},
	{text: "MM/dd/yyyy", kind: record.Date, monthFirst: true},
	{text: "M/d/yyyy", kind: record.Date, monthFirst: true},
	{text: "dd-MM-yyyy", kind: record.Date},
	{text: "MM-dd-yyyy", kind: record.Date, monthFirst: true},
	{text: "d MMM yyyy", kind: record.Date},
	{text: "d-MMM-yyyy", kind: record.Date},
	{text: "dd.MM.yyyy HH:mm", kind: record.Timestamp},
	{text: "dd.MM.yyyy HH:mm:ss", kind: record.Timestamp},
	{text: "dd/MM/yyyy HH:mm", kind: record.Timestamp},
	{text: "dd/MM/yyyy HH:mm:ss", kind: record.Timestamp},
	{text: "MM/dd/yyyy HH:mm", kind: record.Timestamp, monthFirst: true},
	{text: "MM/dd/yyyy HH:mm:ss", kind: record.Timestamp, monthFirst: true},
	{text: "M/d/yyyy H:mm", kind: record.Timestamp, monthFirst: true},
	{text: "d/M/yyyy H:mm", kind: record.Timestamp},
}

func init() {
	for i := range patterns {
		p, err := datepattern.Compile(patterns[i].text)
		if err != nil {
			panic(err) // cannot happen: a test reads them
		}
		patterns[i].Pattern = p
	}
}

// matches reports whether a text is a date of the pattern. Days that do not exist are none.
func (p *pattern) matches(text string) bool {
	parsed, err := p.Parse(text)
	return err == nil && !parsed.Moved && parsed.Time.Year() > 999
}

// timeStyle is what the dates and times of a column have in common.
type timeStyle struct {
	nanos   bool // some have digits below the microsecond
	remote  bool // some are outside the years that a timestamp with nanoseconds holds
	offsets bool // some have an offset from UTC
}

// add returns the ways to read a text as a date or time.
func (s *timeStyle) add(text []byte, wanted kinds) (found kinds) {
	if len(text) < len("10:30") || text[0]-'0' > 9 || !slices.ContainsFunc(text, func(c byte) bool { return c-'0' > 9 }) {
		return 0
	}
	if _, ok := textvalue.ParseDate(text); ok {
		return date
	}
	at, ok := textvalue.ParseDateTime(text)
	found = moment
	if !ok {
		at, ok = textvalue.ParseInstant(text)
		found = instant
		if rest := bytes.TrimRight(text, "0:"); ok && rest[len(rest)-1]-'0' <= 9 {
			s.offsets = true
		}
	}
	if !ok {
		_, ok = textvalue.ParseTime(text)
		at, found = textvalue.Instant{}, clock
	}
	if ok {
		_, near := at.UnixNanos()
		s.nanos = s.nanos || textvalue.HasNanos(text)
		s.remote = s.remote || !near
		return found
	}
	found = 0
	for i := range patterns {
		if p := firstPattern << i; wanted&p != 0 && patterns[i].matches(string(text)) {
			found |= p
		}
	}
	return found
}

// typeOf returns the type of values that can all be read in the common ways. example is one of them.
func (s *timeStyle) typeOf(common kinds, example string) Type {
	if common&temporal != 0 {
		t := record.Of(map[kinds]record.Kind{date: record.Date, clock: record.Time, moment: record.Timestamp, instant: record.TimestampTZ}[common&-common])
		switch {
		case s.nanos && s.remote:
			return Type{Type: stringType, Doubt: advice.New("no timestamp holds both its years and its nanoseconds"), Likely: t.Kind}
		case s.nanos:
			t.Scale = 9
		}
		return Type{Type: t}
	}
	p := &patterns[bits.TrailingZeros32(uint32(common/firstPattern))]
	for i, other := range patterns {
		if common&(firstPattern<<i) != 0 && other.monthFirst != p.monthFirst {
			return Type{Type: stringType, Doubt: advice.New("values such as %s may begin with the day or the month",
				advice.Value(example)),
				Remedy: advice.New("%s or %s", setText(patternKey(p.kind), p.text), setText(patternKey(p.kind), other.text))}
		}
	}
	return Type{Type: record.Of(p.kind), Pattern: p.text}
}

func patternKey(k record.Kind) string {
	if k == record.Date {
		return textvalue.DateFormatOption.Key
	}
	return textvalue.DateTimeFormatOption.Key
}
