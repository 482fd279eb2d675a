package expr

import (
	"bytes"
	"fmt"
	"strings"

	"seikan/engine/record"
	"seikan/engine/record/javacompat/datepattern"
	"seikan/engine/record/javacompat/regex"
)

var searchFunctions = []builtin{
	{name: "LOCATE POSITION", params: "search:text s:text start:int?", doc: "Position of search in s, counted from 1; 0 if not found. A negative start searches backwards from the end.", make: locating(1, 0)},
	{name: "INSTR", params: "s:text search:text start:int?", doc: "LOCATE with the arguments swapped.", make: locating(0, 1)},
	{name: "TO_CHAR", params: "v:any fmt:text?", doc: "A value as text, as CAST gives it; a date or time by a Java pattern, if there is one. Numbers ignore it.", make: toChar},
}

// locating makes LOCATE and its variants; s and search are the indexes of its arguments.
func locating(s, search int) func(k *call) (*node, error) {
	return func(k *call) (*node, error) {
		return k.rows(record.Int, func(r *row) error {
			start := int64(1)
			if len(r.a) == 3 {
				start = r.int(2)
			}
			r.setInt(locate(r.text(s), r.text(search), start))
			return nil
		})
	}
}

func locate(s, search []byte, start int64) int64 {
	if start < 0 {
		last := int64(charLen(s)) + start // the last character where a match can start
		if last < 0 {
			return 0
		}
		end := byteAt(s, int(last))
		if i := bytes.LastIndex(s[:min(end+len(search), len(s))], search); i >= 0 {
			return int64(charLen(s[:i])) + 1
		}
		return 0
	}
	begin := 0
	if start > 1 {
		if start-1 > int64(charLen(s)) {
			return 0
		}
		begin = byteAt(s, int(start-1))
	}
	if i := bytes.Index(s[begin:], search); i >= 0 {
		return int64(charLen(s[:begin+i])) + 1
	}
	return 0
}

func toChar(k *call) (*node, error) {
	v := k.args[0]
	if familyOf(v.typ.Kind) == famArray {
		return nil, k.fail(0, "%s has no text", v.typ)
	}
	if !v.typ.Kind.Temporal() {
		n, err := k.c.convert(k.exprs[0], v, record.Of(record.String))
		if err == nil && len(k.args) == 2 && v.typ.Kind.Numeric() {
			k.c.warnings = append(k.c.warnings, fmt.Sprintf("%s ignores the format of a number", k.e))
		}
		if err == nil && len(k.args) == 2 { // the format is ignored, but the result is null if it is null
			return k.c.rows(k.e, n.typ, []*node{n, k.args[1]}, func(r *row) error {
				r.append(r.text(0)...)
				return nil
			}), nil
		}
		return n, err
	}
	k.args[0] = k.c.local(k.exprs[0], v)
	if len(k.args) == 1 {
		return k.c.convert(k.exprs[0], k.args[0], record.Of(record.String))
	}
	return formatMoment(k)
}

// formatMoment formats argument 0 with the Java date pattern in argument 1.
func formatMoment(k *call) (*node, error) {
	kind := k.args[0].typ.Kind
	pattern, err := k.datePattern(1)
	if err != nil {
		return nil, err
	}
	check := func(p *datepattern.Pattern) error {
		missing := ""
		switch {
		case p.NeedsZone():
			missing = "time zone"
		case p.NeedsTime() && kind == record.Date:
			missing = "time of day"
		case p.NeedsDate() && kind == record.Time:
			missing = "date"
		default:
			return nil
		}
		return fmt.Errorf("the date pattern %q asks for a %s, which a %s does not have", p, missing, kind)
	}
	if text, ok := k.literal(1); ok {
		p, _ := datepattern.Compile(text)
		if err := check(p); err != nil {
			return nil, k.fail(1, "%s", err)
		}
		check = func(*datepattern.Pattern) error { return nil }
	}
	return k.rows(record.String, func(r *row) error {
		p, err := pattern(r)
		if err == nil {
			err = check(p)
		}
		if err == nil {
			r.out.data = p.Append(r.out.data, r.a[0].time(r.i))
		}
		return err
	})
}

// datePattern compiles the pattern in argument i, only once if it is a literal.
func (k *call) datePattern(i int) (func(r *row) (*datepattern.Pattern, error), error) {
	if text, ok := k.literal(i); ok {
		p, err := datepattern.Compile(text)
		if err != nil {
			return nil, k.fail(i, "%s", err)
		}
		return func(*row) (*datepattern.Pattern, error) { return p, nil }, nil
	}
	return func(r *row) (*datepattern.Pattern, error) { return datepattern.Compile(strings.Clone(r.str(i))) }, nil
}

var regexFunctions = []builtin{
	{name: "REGEXP_REPLACE", params: "s:text re:text rep:text flags:text?", doc: "Replaces all matches of a Java regular expression; $1 stands for a group.", make: regexReplace},
	{name: "REGEXP_LIKE", params: "s:text re:text flags:text?", doc: "Whether a Java regular expression is found in s.", make: func(k *call) (*node, error) {
		expression, err := k.regex(1, 2)
		if err != nil {
			return nil, err
		}
		return k.matching(record.Boolean, 2, func(r *row) error {
			re, err := expression(r)
			if err != nil {
				return err
			}
			ok, err := re.Match(r.str(0))
			r.setBool(ok)
			return err
		})
	}},
	{name: "REGEXP_SUBSTR", params: "s:text re:text pos:int? occ:int? flags:text? group:int?", doc: "The occ-th match from pos on, or a group of it; null when there is none.", make: regexSubstr},
}

// parseFlags parses the flags i, c, n and m.
func parseFlags(text string) (regex.Flags, error) {
	var out regex.Flags
	for _, c := range text {
		switch c {
		case 'i':
			out |= regex.CaseInsensitive
		case 'c':
			out &^= regex.CaseInsensitive
		case 'n':
			out |= regex.DotAll
		case 'm':
			out |= regex.Multiline
		default:
			return 0, fmt.Errorf("unknown regular expression flag %q; expected one of i, c, n, m", c)
		}
	}
	return out, nil
}

// regex compiles the regular expression in argument i with the flags in argument flags, only once if both are
// literals.
func (k *call) regex(i, flags int) (func(r *row) (*regex.Regexp, error), error) {
	text, literal := k.literal(i)
	flagText, flagLiteral := k.literal(flags)
	if !k.has(flags) || k.args[flags].isNull() {
		flagLiteral = true
	}
	if literal && flagLiteral {
		f, err := parseFlags(flagText)
		if err != nil {
			return nil, k.fail(flags, "%s", err)
		}
		re, err := regex.Compile(text, f)
		if err != nil {
			return nil, k.fail(i, "%s", err)
		}
		return func(*row) (*regex.Regexp, error) { return re, nil }, nil
	}
	given := k.has(flags)
	return func(r *row) (*regex.Regexp, error) {
		var f regex.Flags
		if given && !r.isNull(flags) {
			var err error
			if f, err = parseFlags(r.str(flags)); err != nil {
				return nil, err
			}
		}
		return r.f.regex(r.str(i), f, false)
	}, nil
}

// matching is rows for a function with optional arguments from index needed on. A null there is the same as leaving
// the argument out.
func (k *call) matching(t record.Kind, needed int, set func(r *row) error) (*node, error) {
	return k.loose(t, true, func(r *row) error {
		for i := 1; i < needed; i++ {
			if r.isNull(i) {
				r.null = true
				return nil
			}
		}
		return set(r)
	})
}

func regexReplace(k *call) (*node, error) {
	expression, err := k.regex(1, 3)
	if err != nil {
		return nil, err
	}
	literal, isLiteral := k.literal(2)
	var ready *regex.Replacement
	if _, ok := k.literal(1); ok && isLiteral {
		if re, err := expression(nil); err == nil {
			if ready, err = re.Replacement(literal); err != nil {
				return nil, k.fail(2, "%s", err)
			}
		}
	}
	return k.matching(record.String, 3, func(r *row) error {
		re, err := expression(r)
		if err != nil {
			return err
		}
		with := ready
		if with == nil {
			if with, err = re.Replacement(r.str(2)); err != nil {
				return err
			}
		}
		r.out.data, err = re.Replace(r.out.data, r.str(0), with, -1, maxValue)
		return err
	})
}

func regexSubstr(k *call) (*node, error) {
	expression, err := k.regex(1, 4)
	if err != nil {
		return nil, err
	}
	return k.matching(record.String, 2, func(r *row) error {
		re, err := expression(r)
		if err != nil {
			return err
		}
		arg := func(i int, otherwise int64) int64 {
			if i < len(r.a) && !r.isNull(i) {
				return r.int(i)
			}
			return otherwise
		}
		pos := arg(2, 1)
		occ := arg(3, 1)
		group := arg(5, 0)
		if group < 0 || group > int64(re.Groups()) {
			return fmt.Errorf("REGEXP_SUBSTR: group %d does not exist; the expression has %d", group, re.Groups())
		}
		s := r.str(0)
		r.null = true
		if occ < 1 || occ > int64(len(s))+1 || pos > int64(len(s))+1 {
			return nil
		}
		from := byteAt(r.text(0), int(max(pos, 1))-1)
		found, err := re.Find(s, from, int(occ))
		if err != nil || len(found) < int(occ) {
			return err
		}
		m := found[occ-1][2*group:]
		if m[0] >= 0 {
			r.null = false
			r.append(r.text(0)[m[0]:m[1]]...)
		}
		return nil
	})
}
