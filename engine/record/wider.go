package record

// Wider returns the type to which a stored column is changed so that it also holds values of another scalar type. That is stored itself if
// no change is needed or none helps, and STRING if the types have nothing in common. It never changes a stored value, but a new one may
// still not fit: no DECIMAL holds every DOUBLE, or the other way around.
func Wider(stored, other Type) Type {
	a, b := stored.Kind, other.Kind
	switch {
	case b == Null || a > TimestampTZ || b > TimestampTZ || a == Bytes || b == Bytes || a == Boolean && b == Boolean:
		return stored
	case a.Numeric() && b.Numeric():
		return widerNumber(stored, other)
	case !a.Temporal() || !b.Temporal() || (a == Time) != (b == Time):
		return Of(String)
	case a == Date:
		return other
	case other.Nanos():
		stored.Scale = other.Scale
	}
	return stored
}

// integerDigits has the most digits of a value of each integer type. The type holds all values with fewer.
var integerDigits = map[Kind]int{TinyInt: 3, SmallInt: 5, Int: 10, BigInt: 19}

func widerNumber(stored, other Type) Type {
	const maxDigits, floatDigits = 38, 6
	whole := func(t Type) int { return max(integerDigits[t.Kind], t.Precision-t.Scale) }
	a, b := stored.Kind, other.Kind
	digits := max(whole(stored), whole(other))
	places := max(stored.Scale, other.Scale)
	switch {
	case a == Double, a == Float && b != Double && digits+places <= floatDigits:
		return stored
	case a == Float, a < BigInt && (b == Float || b == Double):
		return Of(Double)
	case b == Float || b == Double:
		return DecimalOf(maxDigits, max(stored.Scale, min(18, maxDigits-digits)))
	case a.Integer() && b.Integer():
		return Of(max(a, b))
	case a.Integer() && places == 0 && whole(other) < whole(stored):
		return stored
	case a.Integer() && places == 0 && whole(other) < integerDigits[BigInt]:
		return Of(BigInt)
	case digits+places > maxDigits:
		return Of(String)
	}
	return DecimalOf(digits+places, places)
}
