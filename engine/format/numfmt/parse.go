package numfmt

import (
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// token is a part of a section.
type token struct {
	// kind is L for a text, 0, # or ? for a digit, a character with a function in numbers (. % E /), G for General,
	// @ for a text's own place, or the letter of a date's part: y, m for months, i for minutes, d, h, s, f for
	// fractional seconds, a for AM or PM, b for Buddhist years, g for eras, and H, I, S for elapsed hours, minutes and
	// seconds.
	kind byte
	text string
	n    int // how often the letter is repeated, or the number of digits to come before the decimal point
}

// General is the code of the format that shows numbers with all their digits.
const General = "General"

// Parse parses the code of a number format. Every code is valid: what has no function is text.
func Parse(code string) *Format {
	if code == "" {
		code = General
	}
	parts := split(code)
	f := &Format{}
	if last := parts[len(parts)-1]; len(parts) >= 4 || slices.ContainsFunc(last.tokens, func(t token) bool { return t.kind == '@' }) {
		parts = parts[:min(len(parts)-1, 3)]
		if len(last.tokens) != 1 || last.tokens[0].kind != '@' {
			f.text = &last
		}
	}
	if len(parts) == 0 {
		parts = split(General)
	}
	f.sections = parts
	return f
}

// split parses the sections of a code.
func split(code string) []section {
	var all []section
	for {
		s, rest, more := parse(code)
		all = append(all, s)
		if !more {
			return all
		}
		code = rest
	}
}

// parse parses the first section of code. more reports whether another one follows.
func parse(code string) (s section, rest string, more bool) {
	for len(code) > 0 && code[0] != ';' {
		var t token
		t, code = next(code, &s)
		if last := len(s.tokens) - 1; t.kind == 'L' && last >= 0 && s.tokens[last].kind == 'L' {
			s.tokens[last].text += t.text
		} else if t.kind != 0 {
			s.tokens = append(s.tokens, t)
		}
	}
	s.classify()
	if len(code) > 0 {
		return s, code[1:], true
	}
	return s, "", false
}

// halves are the marks for the halves of a day.
var halves = []string{"AM/PM", "A/P", "上午/下午"}

// next returns the first token of code, and the rest. The token has no kind if nothing is shown for it.
func next(code string, s *section) (token, string) {
	c := code[0]
	switch lower := c | 0x20; {
	case c == '"':
		text, rest, _ := strings.Cut(code[1:], `"`)
		return token{kind: 'L', text: text}, rest
	case c == '\\' && len(code) > 1:
		_, size := utf8.DecodeRuneInString(code[1:])
		return token{kind: 'L', text: code[1 : 1+size]}, code[1+size:]
	case c == '_' || c == '*': // space as wide as a character, or a character repeated to fill the cell
		_, size := utf8.DecodeRuneInString(code[1:])
		return token{}, code[1+size:]
	case c == '[':
		inner, rest, _ := strings.Cut(code[1:], "]")
		return bracket(inner, s), rest
	case len(code) >= len(General) && strings.EqualFold(code[:len(General)], General):
		return token{kind: 'G'}, code[len(General):]
	case strings.IndexByte("0#?.,%/@", c) >= 0:
		return token{kind: c, text: code[:1]}, code[1:]
	case lower == 'e' && len(code) > 1 && (code[1] == '+' || code[1] == '-'):
		n := 2
		for n < len(code) && strings.IndexByte("0#?", code[n]) >= 0 {
			n++
		}
		return token{kind: 'E', text: code[1:2], n: n - 2}, code[n:]
	case lower == 'b' && len(code) > 1 && (code[1] == '1' || code[1] == '2'): // the calendar; only the usual one is known
		return token{}, code[2:]
	case strings.IndexByte("ymdhsebg", lower) >= 0 && lower >= 'a':
		n := 1
		for n < len(code) && code[n]|0x20 == lower {
			n++
		}
		return token{kind: lower, text: code[:n], n: n}, code[n:]
	}
	for _, h := range halves {
		if len(code) >= len(h) && strings.EqualFold(code[:len(h)], h) {
			return token{kind: 'a', text: code[:len(h)]}, code[len(h):]
		}
	}
	_, size := utf8.DecodeRuneInString(code)
	return token{kind: 'L', text: code[:size]}, code[size:]
}

// bracket interprets what appears in brackets: a condition, a currency, elapsed time, a color or a locale.
func bracket(inner string, s *section) token {
	if n := len(inner) - len(strings.TrimLeft(inner, "<>=")); n > 0 {
		if v, err := strconv.ParseFloat(strings.TrimSpace(inner[n:]), 64); err == nil {
			s.condition = condition{inner[:n], v}
		}
		return token{}
	}
	if currency, ok := strings.CutPrefix(inner, "$"); ok {
		symbol, locale, _ := strings.Cut(currency, "-")
		switch strings.ToLower(locale) {
		case "f800", "x-sysdate":
			return token{kind: 'D'}
		case "f400", "x-systime":
			return token{kind: 'T'}
		}
		return token{kind: 'L', text: symbol}
	}
	if lower := strings.ToLower(inner); lower != "" && strings.Trim(lower, lower[:1]) == "" && strings.Contains("hms", lower[:1]) {
		return token{kind: map[byte]byte{'h': 'H', 'm': 'I', 's': 'S'}[lower[0]], n: len(inner)}
	}
	return token{}
}

// classify determines what the section shows and prepares its tokens.
func (s *section) classify() {
	has := func(kinds string) int {
		return slices.IndexFunc(s.tokens, func(t token) bool { return strings.IndexByte(kinds, t.kind) >= 0 })
	}
	if has("DT") >= 0 { // the date or time as the computer is set up to show it
		pattern := isoTime
		if has("D") >= 0 {
			pattern = isoDate
		}
		s.tokens = split(pattern)[0].tokens
	}
	digit := has("0#?")
	digitsAreFraction := digit > 0 && has("sShH") >= 0 && has("sShH") < digit && s.tokens[digit-1].kind == '.'
	switch {
	case has("ymdhsebaHIS") >= 0 && (digit < 0 || digitsAreFraction):
		s.kind = date
		s.moment()
		return
	case has("G") >= 0:
		s.kind = general
	case digit < 0:
		s.kind = literal
	case has("E") > digit:
		s.kind = scientific
	case has("/") > digit && s.ratio():
		s.kind = fraction
	default:
		s.kind = number
	}
	for i := range s.tokens { // letters of dates are text here
		if t := &s.tokens[i]; strings.IndexByte("ymdhsebga", t.kind) >= 0 || (t.kind == '/' && s.kind != fraction) {
			t.kind = 'L'
		}
	}
	if s.kind == number || s.kind == scientific {
		s.layout()
	}
}

// layout counts digits, and tells thousands separators from commas that divide by a thousand.
func (s *section) layout() {
	isDigit := func(t token) bool { return t.kind == '0' || t.kind == '#' || t.kind == '?' }
	point, commas := false, 0
	kept := s.tokens[:0:0]
	for _, t := range s.tokens {
		switch {
		case isDigit(t):
			if commas > 0 && !point {
				s.grouped = true
			}
			commas = 0
			if point {
				s.decimals++
			} else {
				s.whole++
			}
		case t.kind == ',':
			if s.whole+s.decimals > 0 {
				commas++
			} else {
				kept = append(kept, token{kind: 'L', text: ","})
			}
			continue
		case t.kind == '.':
			if point {
				t.kind = 'L'
			}
			s.shift -= 3 * commas
			point, commas = true, 0
		case t.kind == '%':
			s.shift += 2
			t.kind = 'L'
		}
		kept = append(kept, t)
	}
	s.shift -= 3 * commas
	s.tokens = kept
	left := s.whole
	for i := range s.tokens {
		if t := &s.tokens[i]; isDigit(*t) {
			left--
			t.n = left // the place of the digit: 0 for ones, 1 for tens, -1 for tenths
		}
	}
}
