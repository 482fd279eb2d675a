package expr

import (
	"bytes"
	"slices"
	"unicode/utf8"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
)

func padding(left bool) func(k *call) (*node, error) {
	return func(k *call) (*node, error) {
		return k.rows(record.String, func(r *row) error {
			s, fill := r.text(0), []byte{' '}
			if len(r.a) == 3 && len(r.text(2)) > 0 {
				fill = r.text(2)
			}
			n, want := charLen(s), max(r.int(1), 0)
			if want <= int64(n) {
				r.append(s[:byteAt(s, int(want))]...)
				return nil
			}
			if want > maxValue/utf8.UTFMax {
				return advice.Errorf("%s: a string of %d characters may be longer than %d bytes",
					advice.Plain(k.name), advice.Value(want), maxValue)
			}
			if !left {
				r.append(s...)
			}
			missing := int(want) - n
			if len(fill) > 1 {
				each := charLen(fill)
				for ; missing >= each; missing -= each {
					r.append(fill...)
				}
				fill = fill[:byteAt(fill, missing)]
				missing = min(missing, 1)
			}
			r.out.data = appendCopies(r.out.data, fill, missing)
			if left {
				r.append(s...)
			}
			return nil
		})
	}
}

func trimming(left, right bool) func(k *call) (*node, error) {
	return func(k *call) (*node, error) {
		return k.rows(record.String, func(r *row) error {
			s, set := r.text(0), []byte{' '}
			if len(r.a) == 2 {
				set = r.text(1)
			}
			if len(set) == 1 {
				for left && len(s) > 0 && s[0] == set[0] {
					s = s[1:]
				}
				for right && len(s) > 0 && s[len(s)-1] == set[0] {
					s = s[:len(s)-1]
				}
				r.append(s...)
				return nil
			}
			for left && len(s) > 0 {
				_, size := utf8.DecodeRune(s)
				if !bytes.Contains(set, s[:size]) {
					break
				}
				s = s[size:]
			}
			for right && len(s) > 0 {
				_, size := utf8.DecodeLastRune(s)
				if !bytes.Contains(set, s[len(s)-size:]) {
					break
				}
				s = s[:len(s)-size]
			}
			r.append(s...)
			return nil
		})
	}
}

func repeat(r *row, s []byte, n int64) error {
	if n <= 0 || len(s) == 0 {
		return nil
	}
	if n > maxValue/int64(len(s)) {
		return advice.Errorf("%d copies of %d bytes are more than %d bytes", advice.Value(n), len(s), maxValue)
	}
	r.out.data = appendCopies(r.out.data, s, int(n))
	return nil
}

func appendCopies(dst, s []byte, n int) []byte {
	for range n {
		dst = append(dst, s...)
	}
	return dst
}

func replaceText(r *row) error {
	s := r.text(0)
	find := r.text(1)
	if len(find) == 0 {
		r.append(s...)
		return nil
	}
	var with []byte
	if len(r.a) == 3 {
		with = r.text(2)
	}
	if len(with) > len(find) && bytes.Count(s, find)*(len(with)-len(find))+len(s) > maxValue {
		return advice.Errorf("REPLACE: the result is longer than %d bytes", maxValue)
	}
	for {
		i := bytes.Index(s, find)
		if i < 0 {
			r.append(s...)
			return nil
		}
		r.append(s[:i]...)
		r.append(with...)
		s = s[i+len(find):]
	}
}

// soundex computes the American Soundex code of the National Archives: equal codes are merged if only H or W is
// between them, but not if a vowel is.
func soundex(s []byte) []byte {
	const codes = "01230120022455012623010202" // A to Z
	out := make([]byte, 0, 4)
	var last byte
	for _, b := range s {
		b &^= 0x20
		if b < 'A' || b > 'Z' {
			continue
		}
		code := codes[b-'A']
		switch {
		case len(out) == 0:
			out = append(out, b)
		case b == 'H' || b == 'W':
			continue
		case code != '0' && code != last:
			out = append(out, code)
		}
		last = code
		if len(out) == 4 {
			return out
		}
	}
	for len(out) > 0 && len(out) < 4 {
		out = append(out, '0')
	}
	return out
}

// substringRange returns the range of characters that SUBSTRING selects from a text of n. It is empty unless
// from < to.
func substringRange(n, from int64, length *int64) (int64, int64) {
	switch {
	case from > 0:
		from--
	case from < 0:
		from = max(n+from, 0)
	}
	if length != nil && *length < n-from {
		return from, from + *length
	}
	return from, n
}

func substring(k *call) (*node, error) {
	each := func(r *row) error {
		s := r.text(0)
		n := int64(charLen(s))
		var length *int64
		if len(r.a) == 3 {
			l := r.int(2)
			length = &l
		}
		from, to := substringRange(n, r.int(1), length)
		r.append(chars(s, int(from), int(to))...)
		return nil
	}
	args := k.given()
	return k.c.node(k.e, record.Of(record.String), args, func(f *frame, out *vec) {
		vecs := make([]*vec, len(args))
		plain := true // the text is an ASCII column, where a character is a byte, and the other arguments are constant
		for i, a := range args {
			vecs[i] = a.run(f)
			plain = plain && (vecs[i].mask == 0) == (i > 0) && !(i > 0 && vecs[i].isNull(0))
		}
		if !plain || vecs[0].typ.Kind == record.Null || !isASCII(vecs[0].data[vecs[0].off[0]:vecs[0].off[f.n]]) {
			runVecs(f, out, vecs, true, each)
			return
		}
		var length *int64
		if len(vecs) == 3 {
			length = &vecs[2].i[0]
		}
		out.strictNulls(f.n, vecs[0])
		substrings(f, out, vecs[0], vecs[1].i[0], length)
	}), nil
}

// substrings takes the same substring of all texts in an ASCII column. Adjacent results are copied at once.
func substrings(f *frame, out, in *vec, start int64, length *int64) {
	data := slices.Grow(out.data, int(in.off[f.n]-in.off[0]))
	kept, end := in.off[0], in.off[0] // the range to copy next
	size := int32(0)
	for i := range f.n {
		at := in.off[i]
		from, to := substringRange(int64(in.off[i+1]-at), start, length)
		if from < to {
			if from, to := at+int32(from), at+int32(to); from == end {
				end = to
			} else {
				data = append(data, in.data[kept:end]...)
				kept, end = from, to
			}
			size += int32(to - from)
		}
		out.off = append(out.off, size)
	}
	out.data = append(data, in.data[kept:end]...)
}

// translation says what becomes of each character: another one, or removed.
type translation struct {
	ascii [utf8.RuneSelf]rune // keep, removed, or the other character
	more  map[rune]rune
}

const (
	keep    rune = 0
	removed rune = -1
)

// translating compiles TRANSLATE. The table of characters is made once if it does not depend on the row.
func translating(k *call) (*node, error) {
	from, okFrom := k.literal(1)
	to, okTo := k.literal(2)
	var fixed *translation
	if okFrom && okTo {
		fixed = newTranslation(from, to)
	}
	return k.rows(record.String, func(r *row) error {
		t := fixed
		if t == nil {
			t = newTranslation(r.str(1), r.str(2))
		}
		for _, c := range r.str(0) {
			with := keep
			if c < utf8.RuneSelf {
				with = t.ascii[c]
			} else {
				with = t.more[c]
			}
			switch with {
			case keep:
				r.out.data = utf8.AppendRune(r.out.data, c)
			case removed:
			default:
				r.out.data = utf8.AppendRune(r.out.data, with)
			}
		}
		return nil
	})
}

// newTranslation makes the table. If a character is in from more than once, its first place counts.
func newTranslation(from, to string) *translation {
	t := &translation{}
	for _, c := range from {
		with, size := removed, 0
		if to != "" {
			with, size = utf8.DecodeRuneInString(to)
			to = to[size:]
		}
		switch {
		case c >= utf8.RuneSelf:
			if t.more == nil {
				t.more = map[rune]rune{}
			}
			if t.more[c] == keep {
				t.more[c] = with
			}
		case t.ascii[c] == keep:
			t.ascii[c] = with
		}
	}
	return t
}
