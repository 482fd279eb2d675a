package expr

import (
	"math"
	"testing"

	"pgregory.net/rapid"
)

func TestLogarithmsOfPowersAreWhole(t *testing.T) {
	t.Parallel()
	for n := -300; n <= 300; n++ {
		x := power(10, float64(n))
		if got := logarithm(ln10, x); got != float64(n) {
			t.Errorf("LOG10(1e%d) is %v", n, got)
		}
		if got := logarithm(ln(2), math.Ldexp(1, n)); got != float64(n) {
			t.Errorf("LOG(2, 2^%d) is %v", n, got)
		}
	}
	for base, n := 3.0, 1.0; n < 30; n++ {
		if got := logarithm(ln(base), power(base, n)); got != n {
			t.Errorf("LOG(3, 3^%v) is %v", n, got)
		}
	}
}

// The logarithm of a product is the sum of the logarithms, to many more digits than a double has.
func TestLogarithmsHaveTwiceTheDigits(t *testing.T) {
	t.Parallel()
	if d := ln(10).plus(pair{-ln10.hi, -ln10.lo}).hi; math.Abs(d) > 1e-25 {
		t.Errorf("ln 10 is wrong by %g", d)
	}
	rapid.Check(t, func(t *rapid.T) {
		a := float64(rapid.IntRange(1, 1<<26).Draw(t, "a"))
		b := float64(rapid.IntRange(1, 1<<26).Draw(t, "b"))
		x, y := ln(a*b), ln(a).plus(ln(b))
		if d := x.plus(pair{-y.hi, -y.lo}).hi; math.Abs(d) > 1e-24 {
			t.Fatalf("ln(%v × %v) is wrong by %g", a, b, d)
		}
	})
}

func TestPowersAreThoseOfTheMathLibrary(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		a := rapid.Float64Range(0.01, 1000).Draw(t, "a")
		b := rapid.Float64Range(-50, 50).Draw(t, "b")
		if rapid.Bool().Draw(t, "whole") {
			b = math.Trunc(b)
		}
		if got, want := power(a, b), math.Pow(a, b); math.Abs(got-want) > 1e-13*want {
			t.Fatalf("POWER(%v, %v) is %v, not %v", a, b, got, want)
		}
	})
}
