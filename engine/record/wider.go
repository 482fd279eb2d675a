package record

const (
	maxDecimalDigits = 38 // the greatest precision of a DECIMAL
	floatDigits      = 6  // the decimal digits that a FLOAT always keeps
	maxFloatPlaces   = 18 // the scale that a DECIMAL gets for floating-point numbers, if it has room
)

// Wider returns the type to which a stored column is changed so that it also holds values of another scalar type. That
// is stored itself if no change is needed or none helps, and STRING if the types have nothing in common. It never
// changes a stored value, but a new one may still not fit: no DECIMAL holds every DOUBLE, or the other way around.
func Wider(stored, other Type) Type {
	a, b := stored.Kind, other.Kind
	switch {
	case b == Null, !widens(a), !widens(b), a == Boolean && b == Boolean:
		return stored
	case a.Numeric() && b.Numeric():
		return widerNumber(stored, other)
	case !a.Temporal() || !b.Temporal():
		return Of(String)
	case (a == Time) != (b == Time): // only one of them has a date
		return Of(String)
	case a == Date:
		return other
	case other.Nanos():
		stored.Scale = other.Scale
	}
	return stored
}

// widens reports whether Wider handles a kind. It leaves bytes, nested types and vectors alone.
func widens(k Kind) bool { return k <= TimestampTZ && k != Bytes }

// wholeDigits returns the most digits before the point of an integer or DECIMAL.
func wholeDigits(t Type) int { return max(t.Kind.Digits(), t.Precision-t.Scale) }

func widerNumber(stored, other Type) Type {
	a, b := stored.Kind, other.Kind
	digits := max(wholeDigits(stored), wholeDigits(other))
	places := max(stored.Scale, other.Scale)
	otherFloats := b == Float || b == Double
	staysWhole := a.Integer() && places == 0
	switch {
	case a == Double, a == Float && b != Double && digits+places <= floatDigits:
		return stored
	case a == Float, a < BigInt && otherFloats:
		return Of(Double)
	case otherFloats:
		return DecimalOf(maxDecimalDigits, max(stored.Scale, min(maxFloatPlaces, maxDecimalDigits-digits)))
	case a.Integer() && b.Integer():
		return Of(max(a, b))
	case staysWhole && wholeDigits(other) < wholeDigits(stored):
		return stored
	case staysWhole && wholeDigits(other) < BigInt.Digits():
		return Of(BigInt)
	case digits+places > maxDecimalDigits:
		return Of(String)
	}
	return DecimalOf(digits+places, places)
}
