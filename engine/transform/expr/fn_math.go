package expr

import (
	"cmp"
	"math"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
)

var mathFunctions = []builtin{
	{name: "ABS", params: "x:number", doc: "Absolute value.", make: func(k *call) (*node, error) {
		shown := k.args[0].typ
		k.args[0] = k.args[0].full()
		t := k.args[0].typ
		n, err := k.typed(t, func(r *row) error {
			switch familyOf(t.Kind) {
			case famFloat:
				r.setFloat(math.Abs(r.float(0)))
			case famDecimal:
				r.out.d[r.i] = r.dec(0).Abs()
			default:
				v := r.int(0)
				if v < 0 {
					v = wrap(-v, t.Kind)
				}
				if v < 0 {
					return advice.Errorf("ABS(%d) is out of range for %s", advice.Value(v), advice.Plain(t))
				}
				r.setInt(v)
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
		return k.c.shown(k.e, n, shown), nil
	}},
	{name: "ACOS", params: "x:double", doc: "Arc cosine.", make: double(math.Acos)},
	{name: "ASIN", params: "x:double", doc: "Arc sine.", make: double(math.Asin)},
	{name: "ATAN", params: "x:double", doc: "Arc tangent.", make: double(math.Atan)},
	{name: "COS", params: "x:double", doc: "Cosine.", make: double(math.Cos)},
	{name: "COSH", params: "x:double", doc: "Hyperbolic cosine.", make: double(math.Cosh)},
	{name: "SIN", params: "x:double", doc: "Sine.", make: double(math.Sin)},
	{name: "SINH", params: "x:double", doc: "Hyperbolic sine.", make: double(math.Sinh)},
	{name: "TAN", params: "x:double", doc: "Tangent.", make: double(math.Tan)},
	{name: "TANH", params: "x:double", doc: "Hyperbolic tangent.", make: double(math.Tanh)},
	{name: "EXP", params: "x:double", doc: "e to the power of x.", make: double(math.Exp)},
	{name: "RADIANS", params: "x:double", doc: "Degrees to radians.", make: double(func(x float64) float64 { return x / 180 * math.Pi })},
	{name: "SQRT", params: "x:double", doc: "Square root; NaN of a negative number.", make: double(math.Sqrt)},
	{name: "COT", params: "x:double", doc: "Cotangent.", make: doubles(func(x []float64) (float64, error) {
		if t := math.Tan(x[0]); t != 0 {
			return 1 / t, nil
		}
		return 0, advice.Errorf("COT(%g): %w", advice.Value(x[0]), errDivideByZero)
	})},
	{name: "LN", params: "x:double", doc: "Natural logarithm.", make: doubles(func(x []float64) (float64, error) {
		if err := positive("LN", x[0]); err != nil {
			return 0, err
		}
		return logarithm(pair{1, 0}, x[0]), nil
	})},
	{name: "LOG10", params: "x:double", doc: "Logarithm to base 10.", make: doubles(func(x []float64) (float64, error) {
		if err := positive("LOG10", x[0]); err != nil {
			return 0, err
		}
		return logarithm(ln10, x[0]), nil
	})},
	{name: "LOG", params: "base:double x:double", doc: "Logarithm of x to a base.", make: doubles(func(x []float64) (float64, error) {
		for _, v := range x {
			if err := positive("LOG", v); err != nil {
				return 0, err
			}
		}
		if x[0] == 1 || math.IsNaN(x[0]) || math.IsInf(x[0], 1) {
			return 0, advice.Errorf("LOG: there are no logarithms to base %s", advice.Value(appendFloat(nil, x[0], 64)))
		}
		return logarithm(ln(x[0]), x[1]), nil
	})},
	{name: "ATAN2", params: "y:double x:double", doc: "Angle of the point (x, y).", make: doubles(func(x []float64) (float64, error) { return math.Atan2(x[0], x[1]), nil })},
	{name: "POWER", params: "a:double b:double", doc: "a to the power of b.", make: doubles(func(x []float64) (float64, error) { return power(x[0], x[1]), nil })},
	{name: "MOD", params: "a:number b:number", doc: "Remainder of a / b, with the sign of a; the same as a % b.", make: func(k *call) (*node, error) {
		return k.c.arith(k.e, '%', k.args[0], k.args[1])
	}},
	{name: "SIGN", params: "x:number", doc: "-1, 0 or 1.", make: func(k *call) (*node, error) {
		k.args[0] = k.args[0].full()
		return k.rows(record.Int, func(r *row) error {
			switch familyOf(r.a[0].typ.Kind) {
			case famFloat:
				if math.IsNaN(r.float(0)) {
					return errNaN
				}
				r.setInt(int64(cmp.Compare(r.float(0), 0)))
			case famDecimal:
				r.setInt(int64(r.dec(0).Sign()))
			default:
				r.setInt(int64(cmp.Compare(r.int(0), 0)))
			}
			return nil
		})
	}},
	{name: "PI", doc: "The number π.", make: func(k *call) (*node, error) {
		return k.rows(record.Double, func(r *row) error {
			r.setFloat(math.Pi)
			return nil
		})
	}},
	{name: "RAND RANDOM", params: "seed:int?", volatile: true, doc: "A random number from 0 (inclusive) to 1 (exclusive); deterministic with a seed.", make: func(k *call) (*node, error) {
		return k.rows(record.Double, func(r *row) error {
			if len(r.a) == 1 {
				r.setFloat(javaRandom(r.int(0)))
			} else {
				r.setFloat(float64(r.f.env.Random()>>11) / (1 << 53))
			}
			return nil
		})
	}},
}

var errNaN = advice.Errorf("NaN has no sign")

func positive(name string, x float64) error {
	if x <= 0 {
		return advice.Errorf("%s(%g): the argument must be greater than 0", advice.Plain(name), advice.Value(x))
	}
	return nil
}

// double makes a function of one DOUBLE argument.
func double(fn func(float64) float64) func(k *call) (*node, error) {
	return doubles(func(x []float64) (float64, error) { return fn(x[0]), nil })
}

// doubles makes a function of several DOUBLE arguments.
func doubles(fn func(x []float64) (float64, error)) func(k *call) (*node, error) {
	return func(k *call) (*node, error) {
		return k.rows(record.Double, func(r *row) error {
			var x [2]float64
			for i := range r.a {
				x[i] = r.float(i)
			}
			v, err := fn(x[:len(r.a)])
			r.setFloat(v)
			return err
		})
	}
}

// javaRandom returns what new java.util.Random(seed).nextDouble() does.
func javaRandom(seed int64) float64 {
	const mult, mask = 0x5DEECE66D, 1<<48 - 1
	s := (uint64(seed) ^ mult) & mask
	next := func(bits uint) uint64 {
		s = (s*mult + 0xB) & mask
		return s >> (48 - bits)
	}
	hi := next(26) << 27
	return float64(hi+next(27)) * 0x1p-53
}
