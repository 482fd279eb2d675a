package expr

import (
	"encoding/hex"
	"slices"
	"strconv"
	"unicode/utf16"
	"unicode/utf8"

	"golang.org/x/text/cases"
	"golang.org/x/text/language"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
	"seikan/engine/transform/expr/syntax"
)

var stringFunctions = []builtin{
	{name: "ASCII", params: "s:text", doc: "Unicode code point of the first character; 0 for an empty string.", make: func(k *call) (*node, error) {
		return k.rows(record.Int, func(r *row) error {
			r.setInt(0)
			if s := r.text(0); len(s) > 0 {
				c, _ := utf8.DecodeRune(s)
				r.setInt(int64(c))
			}
			return nil
		})
	}},
	{name: "BIT_LENGTH", params: "s:bytes", doc: "Length in bits; of a string in UTF-8.", make: lengthBy(func(s []byte) int { return 8 * len(s) })},
	{name: "OCTET_LENGTH", params: "s:bytes", doc: "Length in bytes; of a string in UTF-8.", make: lengthBy(func(s []byte) int { return len(s) })},
	{name: "CHAR_LENGTH LENGTH", params: "s:bytes", doc: "Length in characters; of BYTES in bytes.", make: func(k *call) (*node, error) {
		if k.args[0].typ.Kind == record.Bytes {
			return lengthBy(func(s []byte) int { return len(s) })(k)
		}
		return lengthBy(charLen)(k)
	}},
	{name: "CHAR CHR", params: "n:int", doc: "The character with this Unicode code point.", make: func(k *call) (*node, error) {
		return k.rows(record.String, func(r *row) error {
			n := r.int(0)
			if n < 0 || n > utf8.MaxRune || !utf8.ValidRune(rune(n)) {
				return advice.Errorf("%s: there is no character with the number %d", advice.Plain(k.name), advice.Value(n))
			}
			r.out.data = utf8.AppendRune(r.out.data, rune(n))
			return nil
		})
	}},
	{name: "CONCAT", params: "a:text a:text*", doc: "Concatenates strings; nulls are skipped.", make: func(k *call) (*node, error) {
		return k.c.concat(k.e, k.args, false), nil
	}},
	{name: "CONCAT_WS", params: "sep:text a:text*", doc: "Concatenates strings with a separator; nulls are skipped, and a null separator is empty.", make: func(k *call) (*node, error) {
		return k.loose(record.String, false, func(r *row) error {
			first := true
			for i := 1; i < len(r.a); i++ {
				if r.isNull(i) {
					continue
				}
				if !first && !r.isNull(0) {
					r.append(r.text(0)...)
				}
				r.append(r.text(i)...)
				first = false
			}
			return nil
		})
	}},
	{name: "HEXTORAW", params: "s:text", doc: "The text whose characters are written as four hexadecimal digits each (UTF-16).", make: func(k *call) (*node, error) {
		return k.rows(record.String, func(r *row) error {
			s := r.str(0)
			if len(s)%4 != 0 {
				return advice.Errorf("HEXTORAW needs four hexadecimal digits for each character; %s has %d digits",
					advice.Value(quoted(s)), len(s))
			}
			for ; s != ""; s = s[4:] {
				c, err := strconv.ParseUint(s[:4], 16, 16)
				if err != nil {
					return advice.Errorf("HEXTORAW: %s are not hexadecimal digits", advice.Value(quoted(s[:4])))
				}
				char := rune(c)
				if utf16.IsSurrogate(char) && len(s) >= 8 { // half of a character above FFFF
					low, _ := strconv.ParseUint(s[4:8], 16, 16)
					char = utf16.DecodeRune(char, rune(low))
					s = s[4:]
				}
				if utf16.IsSurrogate(char) || (char == utf8.RuneError && c != utf8.RuneError) {
					return advice.Errorf("HEXTORAW: %04x is an unpaired surrogate", advice.Value(c))
				}
				r.out.data = utf8.AppendRune(r.out.data, char)
			}
			return nil
		})
	}},
	{name: "RAWTOHEX", params: "s:bytes", doc: "Hexadecimal digits, in lower case: four for each character of a text (UTF-16), two for each byte of BYTES.", make: func(k *call) (*node, error) {
		return k.rows(record.String, func(r *row) error {
			if r.a[0].typ.Kind == record.Bytes {
				r.out.data = hex.AppendEncode(r.out.data, r.text(0))
				return nil
			}
			var units [2]uint16
			for _, c := range r.str(0) {
				for _, u := range utf16.AppendRune(units[:0], c) {
					r.append(hexDigits[u>>12], hexDigits[u>>8&15], hexDigits[u>>4&15], hexDigits[u&15])
				}
			}
			return nil
		})
	}},
	{name: "INSERT", params: "s:text start:int len:int add:text", doc: "Replaces len characters from start with add; returns the string unchanged if start is out of range.", make: func(k *call) (*node, error) {
		return k.rows(record.String, insertText)
	}},
	{name: "LOWER LCASE", params: "s:text", doc: "In lower case.", make: caseChange('A', 'Z', cases.Lower)},
	{name: "UPPER UCASE", params: "s:text", doc: "In upper case.", make: caseChange('a', 'z', cases.Upper)},
	{name: "LEFT", params: "s:text n:int", doc: "The first n characters.", make: func(k *call) (*node, error) {
		return k.rows(record.String, func(r *row) error {
			s := r.text(0)
			r.append(s[:byteAt(s, clip(r.int(1), len(s)))]...)
			return nil
		})
	}},
	{name: "RIGHT", params: "s:text n:int", doc: "The last n characters.", make: func(k *call) (*node, error) {
		return k.rows(record.String, func(r *row) error {
			s := r.text(0)
			n := charLen(s)
			r.append(s[byteAt(s, n-clip(r.int(1), n)):]...)
			return nil
		})
	}},
	{name: "LPAD", params: "s:text n:int pad:text?", doc: "Pads on the left to n characters with pad, or with spaces; truncates longer strings.", make: padding(true)},
	{name: "RPAD", params: "s:text n:int pad:text?", doc: "Pads on the right to n characters; like LPAD.", make: padding(false)},
	{name: "LTRIM", params: "s:text c:text?", doc: "Removes spaces from the left end, or any of the characters of c.", make: trimming(true, false)},
	{name: "RTRIM", params: "s:text c:text?", doc: "Removes characters from the right end; like LTRIM.", make: trimming(false, true)},
	{name: "TRIM", params: "s:text c:text?", doc: "Removes characters from both ends; like LTRIM.", make: trimming(true, true)},
	{name: "REPEAT", params: "s:text n:int", doc: "n copies of a string.", make: func(k *call) (*node, error) {
		return k.rows(record.String, func(r *row) error { return repeat(r, r.text(0), r.int(1)) })
	}},
	{name: "SPACE", params: "n:int", doc: "n blanks.", make: func(k *call) (*node, error) {
		return k.rows(record.String, func(r *row) error { return repeat(r, []byte{' '}, r.int(0)) })
	}},
	{name: "REPLACE", params: "s:text find:text rep:text?", doc: "Replaces every occurrence of find with rep, or removes it if rep is omitted.", make: func(k *call) (*node, error) {
		return k.rows(record.String, replaceText)
	}},
	{name: "SOUNDEX", params: "s:text", doc: "The Soundex code: a letter and three digits.", make: func(k *call) (*node, error) {
		return k.rows(record.String, func(r *row) error {
			r.append(soundex(r.text(0))...)
			return nil
		})
	}},
	{name: "SUBSTRING SUBSTR", params: "s:text start:int len:int?", doc: "Characters from start, counted from 1 or, when negative, from the end.", make: substring},
	{name: "TRANSLATE", params: "s:text from:text to:text", doc: "Replaces each character of from with the corresponding character of to, or removes it if there is none.", make: translating},
}

func lengthBy(length func([]byte) int) func(k *call) (*node, error) {
	return func(k *call) (*node, error) {
		return k.rows(record.BigInt, func(r *row) error {
			r.setInt(int64(length(r.text(0))))
			return nil
		})
	}
}

// clip limits v to the range from 0 to n.
func clip(v int64, n int) int { return int(min(max(v, 0), int64(n))) }

// concat concatenates texts. Nulls are skipped unless strict is set.
func (c *compiler) concat(e syntax.Expr, args []*node, strict bool) *node {
	return c.node(e, record.Of(record.String), args, func(f *frame, out *vec) {
		vecs := make([]*vec, len(args))
		size, nulls := 0, false
		for k, a := range args {
			v := a.run(f)
			vecs[k] = v
			switch {
			case v.null != nil || v.typ.Kind == record.Null:
				nulls = true
			case v.mask == 0:
				size += f.n * len(v.text(0))
			default:
				size += int(v.off[f.n] - v.off[0])
			}
		}
		if strict {
			out.strictNulls(f.n, vecs...)
		}
		if !nulls && size <= maxColumn {
			concatAll(f.n, out, vecs, size)
			return
		}
		for i := range f.n {
			if out.null == nil || !out.null[i] {
				for _, v := range vecs {
					if !v.isNull(i) {
						out.data = append(out.data, v.text(i)...)
					}
				}
				if len(out.data) > maxColumn {
					f.fail(i, advice.Errorf("the column's values take more than %d bytes in one batch", maxColumn))
					out.data = out.data[:out.off[i]]
				}
			}
			out.endText()
		}
	})
}

// concatAll concatenates texts that are not null. size is their total length.
func concatAll(n int, out *vec, vecs []*vec, size int) {
	data := slices.Grow(out.data, size)
	off := slices.Grow(out.off, n)
	for i := range n {
		for _, v := range vecs {
			k := i & v.mask
			data = append(data, v.data[v.off[k]:v.off[k+1]]...)
		}
		off = append(off, int32(len(data)))
	}
	out.data, out.off = data, off
}

// concatOp compiles a || b || … into one node for the whole chain.
func (c *compiler) concatOp(x *syntax.Binary) (*node, error) {
	var parts []syntax.Expr
	for {
		parts = append(parts, x.R)
		l, ok := x.L.(*syntax.Binary)
		if !ok || l.Op != "||" {
			parts = append(parts, x.L)
			break
		}
		x = l
	}
	args := make([]*node, len(parts))
	for i, p := range parts {
		n, err := c.expr(p)
		if err == nil && familyOf(n.typ.Kind) == famArray {
			err = at(p, "|| joins texts; %s is %s", p, n.typ)
		}
		if err == nil {
			n, err = c.convert(p, n, record.Of(record.String))
		}
		if err != nil {
			return nil, err
		}
		args[len(parts)-1-i] = n
	}
	return c.concat(x, args, c.mode == ANSI), nil
}

const hexDigits = "0123456789abcdef"

// insertText compiles INSERT.
func insertText(r *row) error {
	s := r.text(0)
	start := r.int(1) - 1
	length := r.int(2)
	if n := int64(charLen(s)); start < 0 || start > n || length < 0 {
		r.append(s...)
		return nil
	}
	from := byteAt(s, int(start))
	r.append(s[:from]...)
	r.append(r.text(3)...)
	rest := s[from:]
	r.append(rest[byteAt(rest, clip(length, len(rest))):]...)
	return nil
}

// caseChange changes the case of ASCII letters from lo to hi, in all texts of a batch at once. If there are other
// letters, it uses the Unicode rules.
func caseChange(lo, hi byte, full func(language.Tag, ...cases.Option) cases.Caser) func(k *call) (*node, error) {
	return func(k *call) (*node, error) {
		arg := k.args[0]
		return k.c.node(k.e, record.Of(record.String), k.args, func(f *frame, out *vec) {
			in := arg.run(f)
			out.strictNulls(f.n, in)
			if in.mask != 0 {
				from, to := in.off[0], in.off[f.n]
				if all := in.data[from:to]; isASCII(all) {
					out.data = append(out.data, all...)
					for i, b := range out.data {
						if b-lo <= hi-lo {
							out.data[i] = b ^ 0x20
						}
					}
					for _, o := range in.off[1 : f.n+1] {
						out.off = append(out.off, o-from)
					}
					return
				}
			}
			caser := full(language.Und)
			for i := range f.n {
				if s := in.text(i); isASCII(s) {
					start := len(out.data)
					out.data = append(out.data, s...)
					for j, b := range out.data[start:] {
						if b-lo <= hi-lo {
							out.data[start+j] = b ^ 0x20
						}
					}
				} else {
					out.data = append(out.data, caser.Bytes(s)...)
				}
				out.endText()
			}
		}), nil
	}
}
