package numfmt

import (
	"math"
	"strconv"
	"strings"
)

// ratio describes a format of fractions, such as "# ??/??", by indexes of its tokens.
type ratio struct {
	whole, wholeEnd int // digits of the whole part; none if both are the same
	above, slash    int // digits of the numerator
	end             int // after the denominator
	limit           int // the highest denominator
	fixed           bool
}

func placeholder(t token) bool { return t.kind == '0' || t.kind == '#' || t.kind == '?' }

// ratio finds the parts of a fraction. It returns false if the slash is none.
func (s *section) ratio() bool {
	r := &s.parts
	for s.tokens[r.slash].kind != '/' {
		r.slash++
	}
	r.above = r.slash
	for r.above > 0 && placeholder(s.tokens[r.above-1]) {
		r.above--
	}
	for r.whole < r.above && !placeholder(s.tokens[r.whole]) {
		r.whole++
	}
	r.wholeEnd = r.whole
	for r.wholeEnd < r.above && placeholder(s.tokens[r.wholeEnd]) {
		r.wholeEnd++
	}
	denominator := ""
	end := r.slash + 1
	for ; end < len(s.tokens); end++ {
		t := &s.tokens[end]
		if placeholder(*t) {
			denominator += "0"
			continue
		}
		rest := strings.TrimLeft(t.text, "0123456789")
		if t.kind != 'L' || rest == t.text {
			break
		}
		denominator += t.text[:len(t.text)-len(rest)]
		t.text = rest
		if rest != "" {
			break
		}
	}
	r.end = end
	if r.above == r.slash || denominator == "" || len(denominator) > 9 {
		return false
	}
	r.limit, _ = strconv.Atoi(denominator) // only digits
	r.fixed = r.limit > 0
	if !r.fixed {
		r.limit = int(math.Pow10(len(denominator))) - 1
	}
	places(s.tokens[r.whole:r.wholeEnd])
	places(s.tokens[r.above:r.slash])
	return true
}

func places(tokens []token) {
	for i := range tokens {
		tokens[i].n = len(tokens) - 1 - i
	}
}

// fraction appends a number as a fraction. One that is 0 is left out.
func (s *section) fraction(dst []byte, v float64) []byte {
	r := &s.parts
	for _, t := range s.tokens[:r.whole] {
		dst = append(dst, t.text...)
	}
	whole := 0.0
	if r.whole < r.wholeEnd {
		whole, v = math.Modf(v)
	}
	above := int64(math.Round(v * float64(r.limit)))
	below := int64(r.limit)
	if !r.fixed {
		above, below = approximate(v, int64(r.limit))
	}
	whole += float64(above / below)
	if r.whole < r.wholeEnd {
		above %= below
	}
	start := len(dst)
	if r.whole < r.wholeEnd {
		dst = integer(dst, s.tokens[r.whole:r.wholeEnd], whole)
		if len(dst) == start && above == 0 {
			dst = append(dst, '0')
		}
	}
	if above > 0 || r.whole == r.wholeEnd {
		if len(dst) > start {
			for _, t := range s.tokens[r.wholeEnd:r.above] {
				dst = append(dst, t.text...)
			}
		}
		if above == 0 {
			dst = append(dst, '0')
		}
		dst = append(integer(dst, s.tokens[r.above:r.slash], float64(above)), '/')
		dst = strconv.AppendInt(dst, below, 10)
	}
	for _, t := range s.tokens[r.end:] {
		dst = append(dst, t.text...)
	}
	return dst
}

// integer appends a number without decimals.
func integer(dst []byte, tokens []token, v float64) []byte {
	s := section{whole: len(tokens)}
	d := digitsOf(v)
	for i := range tokens {
		dst = s.digit(dst, &tokens[i], &d)
	}
	return dst
}

// approximate returns the last convergent of v's continued fraction whose denominator is at most limit.
func approximate(v float64, limit int64) (above, below int64) {
	const noise = 5e-8
	p0 := int64(0)
	q0 := int64(1)
	p := int64(1)
	q := int64(0)
	for rest := v; ; {
		a := math.Floor(rest)
		if a > 1e12 {
			return p, max(q, 1)
		}
		p1, q1 := int64(a)*p+p0, int64(a)*q+q0
		if q1 > limit {
			return p, q
		}
		p0 = p
		q0 = q
		p = p1
		q = q1
		if rest-a < noise {
			return p, q
		}
		rest = 1 / (rest - a)
	}
}
