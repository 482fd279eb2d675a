package textvalue

import (
	"bytes"
	"slices"
	"strings"
	"unicode/utf8"

	"seikan/engine/jobfile/option"
	"seikan/engine/record"
)

// Options of sources for numbers and truth values as people write them.
var (
	DecimalSeparatorOption = option.Option{Key: "decimal_separator", Type: option.String, Default: ".", Example: ",",
		Doc: "Decimal separator: `,` reads 12,50. If not set and thousands_separator is a point, it is a comma."}
	ThousandsSeparatorOption = option.Option{Key: "thousands_separator", Type: option.String, Example: ".",
		Doc: "Thousands separator: `.` reads 1.234.567. A space also matches narrow and no-break spaces, and `'` also matches ’."}
	TrueValuesOption = option.Option{Key: "true_values", Type: option.List, Example: `["ja", "x"]`,
		Doc: "Strings that mean true, ignoring case. Without false_values, all others are false, except for true, t, yes, y and 1."}
	FalseValuesOption = option.Option{Key: "false_values", Type: option.List, Example: `["nein", "-"]`,
		Doc: "Strings that mean false, ignoring case. Strings that neither this option nor true_values lists are errors, except for the usual ones, such as no and 0."}
)

// notation says how numbers are written.
type notation struct {
	decimal   string
	thousands []string // texts that separate groups of digits
	example   string
}

// blanks and apostrophes stand for each other between groups of digits.
var (
	blanks      = []string{" ", "\u00a0", "\u202f", "\u2009"}
	apostrophes = []string{"'", "’"}
)

// readNotation reads the options for numbers. It returns nil if they are written as usual.
func readNotation(opts *option.Values) (*notation, error) {
	decimal := opts.String(DecimalSeparatorOption.Key)
	thousands := opts.String(ThousandsSeparatorOption.Key)
	if !opts.Given(DecimalSeparatorOption.Key) && thousands == "." {
		decimal = ","
	}
	for key, text := range map[string]string{DecimalSeparatorOption.Key: decimal, ThousandsSeparatorOption.Key: thousands} {
		if utf8.RuneCountInString(text) > 1 || strings.ContainsAny(text, "0123456789+-eE") || (text == "" && key == DecimalSeparatorOption.Key) {
			return nil, opts.Problem(key, "one character, such as a comma", "%q cannot separate digits", text)
		}
	}
	if decimal == thousands {
		return nil, opts.Problem(ThousandsSeparatorOption.Key, "a character other than decimal_separator", "%q is also the decimal separator", thousands)
	}
	return notationOf(decimal, thousands), nil
}

// NumberReader returns what Options.Canonical does for numbers with these separators and Literal strictness. thousands may be "".
func NumberReader(decimal, thousands string) func(text []byte) []byte {
	return Options{numbers: notationOf(decimal, thousands), Strictness: Literal}.Canonical(record.Of(record.Double))
}

// notationOf returns nil for the usual notation.
func notationOf(decimal, thousands string) *notation {
	n := &notation{decimal: decimal, example: "1" + thousands + "234" + decimal + "5"}
	switch {
	case thousands == "" && decimal == ".":
		return nil
	case slices.Contains(blanks, thousands):
		n.thousands = blanks
	case slices.Contains(apostrophes, thousands):
		n.thousands = apostrophes
	case thousands != "":
		n.thousands = []string{thousands}
	}
	return n
}

// group returns the length of the thousands separator that text starts with, or 0.
func (n *notation) group(text []byte) int {
	for _, t := range n.thousands {
		if text[0] == t[0] && len(text) >= len(t) && string(text[:len(t)]) == t {
			return len(t)
		}
	}
	return 0
}

// canonical returns a function that rewrites numbers in the usual notation. It returns nil for text that does not follow
// n, which must not be read as another number. The result is only valid until the next call.
// regular demands groups of three digits.
func (n *notation) canonical(regular bool) func(text []byte) []byte {
	var out []byte
	return func(text []byte) []byte {
		text = bytes.TrimSpace(text)
		out = out[:0]
		digits, groups := 0, 0 // digits of the current group, and separators before it
		i := 0
		for ; i < len(text); i++ {
			c := text[i]
			if c-'0' <= 9 {
				out = append(out, c)
				digits++
				continue
			}
			if digits == 0 && groups == 0 && (c == '-' || c == '+') {
				out = append(out, c)
				continue
			}
			size := n.group(text[i:])
			if size == 0 {
				break
			}
			isShort := digits < 2 || (regular && digits < 3) // 12,34,567 is usual in India
			if digits == 0 || digits > 3 || (groups > 0 && isShort) {
				return nil
			}
			i += size - 1
			digits, groups = 0, groups+1
		}
		if groups > 0 && digits != 3 {
			return nil
		}
		if rest, ok := bytes.CutPrefix(text[i:], []byte(n.decimal)); ok {
			out = append(out, '.')
			i = len(text) - len(rest)
		}
		if bytes.IndexByte(text[i:], '.') >= 0 {
			return nil
		}
		return append(out, text[i:]...)
	}
}

// booleanLiterals are texts for true and false, in lower case.
type booleanLiterals struct {
	yes, no []string
	strict  bool // other texts are errors
}

// usualTruths are texts that sources read without options.
var usualTruths = booleanLiterals{yes: []string{"true", "t", "yes", "y", "1"}, no: []string{"false", "f", "no", "n", "0"}}

// readTruths reads the options for truth values. It returns nil if there are none.
func readTruths(opts *option.Values) (*booleanLiterals, error) {
	yes := lower(opts.List(TrueValuesOption.Key))
	no := lower(opts.List(FalseValuesOption.Key))
	if len(yes)+len(no) == 0 {
		return nil, nil
	}
	for _, text := range yes {
		if slices.Contains(no, text) {
			return nil, opts.Problem(FalseValuesOption.Key, "strings that are not in true_values", "%q would be both true and false", text)
		}
	}
	return &booleanLiterals{yes: yes, no: no, strict: len(no) > 0}, nil
}

func lower(texts []string) []string {
	out := make([]string, len(texts))
	for i, t := range texts {
		out[i] = strings.ToLower(strings.TrimSpace(t))
	}
	return out
}

// canonical returns a function that returns true or false for a text, or nil for one with neither meaning.
func (t *booleanLiterals) canonical() func(text []byte) []byte {
	const most = 100
	seen := map[string][]byte{} // columns have few different texts
	return func(text []byte) []byte {
		meaning, ok := seen[string(text)]
		if !ok {
			meaning = t.meaning(text)
			if len(seen) < most {
				seen[string(text)] = meaning
			}
		}
		return meaning
	}
}

func (t *booleanLiterals) meaning(text []byte) []byte {
	word := strings.ToLower(string(bytes.TrimSpace(text)))
	switch {
	case slices.Contains(t.yes, word):
		return []byte("true")
	case slices.Contains(t.no, word):
		return []byte("false")
	case slices.Contains(usualTruths.yes, word):
		return []byte("true")
	case slices.Contains(usualTruths.no, word), !t.strict:
		return []byte("false")
	}
	return nil
}

// Expected describes the text of a scalar type, for messages.
func (o Options) Expected(t record.Type) string {
	usual := Expected(t)
	switch p := o.pattern(t); {
	case p != nil:
		return usual + ", or one like " + p.String()
	case t.Kind.Numeric() && o.numbers != nil:
		return usual + ", written like " + o.numbers.example
	case t.Kind == record.Boolean && o.truths != nil:
		return usual + ", or one of " + strings.Join(slices.Concat(o.truths.yes, o.truths.no), ", ")
	}
	return usual
}
