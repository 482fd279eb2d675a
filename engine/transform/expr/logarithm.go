package expr

import "math"

// pair is a number as the sum of two doubles, which gives it about 31 digits. Logarithms and powers are computed with
// pairs, so that LOG10(1000) is 3 and not the double beside it.
type pair struct{ hi, lo float64 }

// sum returns a + b, where |a| >= |b|.
func sum(a, b float64) pair {
	s := a + b
	return pair{s, b - (s - a)}
}

func (a pair) plus(b pair) pair {
	s := a.hi + b.hi
	t := s - a.hi
	return sum(s, (a.hi-(s-t))+(b.hi-t)+a.lo+b.lo)
}

func (a pair) times(b pair) pair {
	p := float64(a.hi * b.hi)
	return sum(p, math.FMA(a.hi, b.hi, -p)+(a.hi*b.lo+a.lo*b.hi))
}

func (a pair) over(b pair) pair {
	q := a.hi / b.hi
	rest := a.plus(b.times(pair{-q, 0}))
	return sum(q, rest.hi/b.hi)
}

var (
	ln2  = pair{math.Ln2, 2.3190468138462996e-17}
	ln10 = pair{math.Ln10, -2.1707562233822494e-16}

	// odd[k] is 1/(2k+1).
	odd [16]pair
)

func init() {
	for k := range odd {
		odd[k] = pair{1, 0}.over(pair{float64(2*k + 1), 0})
	}
}

// ln returns the natural logarithm of x, which is positive and finite.
func ln(x float64) pair {
	m, e := math.Frexp(x)
	if m < math.Sqrt2/2 {
		m, e = 2*m, e-1
	}
	// With s = (m-1)/(m+1), ln m is 2s (1 + s²/3 + s⁴/5 + …).
	s := pair{m - 1, 0}.over(sum(1, m))
	if m > 1 {
		s = pair{m - 1, 0}.over(sum(m, 1))
	}
	z := s.times(s)
	small := 0.0 // the terms for which a double is enough
	for k := len(odd) - 1; k > 4; k-- {
		small = small*z.hi + odd[k].hi
	}
	series := pair{small, 0}
	for k := 4; k >= 0; k-- {
		series = series.times(z).plus(odd[k])
	}
	return pair{float64(e), 0}.times(ln2).plus(s.times(series).times(pair{2, 0}))
}

// logarithm returns the logarithm of x to a base.
func logarithm(base pair, x float64) float64 {
	if math.IsNaN(x) || math.IsInf(x, 1) {
		return x
	}
	return ln(x).over(base).hi
}

// power returns a to the power of b.
func power(a, b float64) float64 {
	whole, rest := math.Modf(math.Abs(b))
	rough := math.Pow(a, b)
	isExtreme := math.IsInf(rough, 0) || math.IsNaN(rough) || math.Abs(rough) < 0x1p-900 || math.Abs(rough) > 0x1p900
	if whole > 1024 || (a <= 0 && rest != 0) || isExtreme {
		return rough
	}
	out, factor := pair{1, 0}, pair{a, 0}
	for n := int(whole); n > 0; n >>= 1 {
		if n&1 == 1 {
			out = out.times(factor)
		}
		if n > 1 {
			factor = factor.times(factor)
		}
	}
	if rest == 0.5 {
		root := math.Sqrt(a) // and what it lacks
		out = out.times(sum(root, math.FMA(-root, root, a)/(2*root)))
	} else if rest != 0 {
		x := ln(a).times(pair{rest, 0})
		e := math.Exp(x.hi)
		out = out.times(sum(e, e*x.lo))
	}
	if b < 0 {
		out = pair{1, 0}.over(out)
	}
	return out.hi
}
