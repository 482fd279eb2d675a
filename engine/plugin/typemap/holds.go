package typemap

import (
	"strings"

	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/record"
)

// Answer is the set of reasons why a column does not hold all values of another one as they are.
type Answer uint16

// Yes is the Answer without a reason.
const Yes Answer = 0

// The reasons.
const (
	Overflows     Answer = 1 << iota // large numbers are out of range
	Rounds                           // numbers lose digits
	RoundsSeconds                    // times lose digits after the second
	DropsTime                        // timestamps become dates
	TooLong                          // texts or bytes exceed the length
	OtherContent                     // the column takes only some texts, such as UUIDs
	OtherParts                       // a nested type has other elements or fields
	Parses                           // texts become values of another type
	Prints                           // values become texts
	Converts                         // values get any other new form: a decimal becomes an integer or a float, or a date a timestamp
)

// Has reports whether the answer has one of some reasons.
func (a Answer) Has(reasons Answer) bool { return a&reasons != 0 }

// Except returns the answer without some reasons.
func (a Answer) Except(reasons Answer) Answer { return a &^ reasons }

// Micros is the number of digits after the second that a time has unless it declares another.
const Micros = 6

// Column is a column to compare.
type Column struct {
	record.Column
	// Digits is the number of digits after the second of a time. The Scale of its type is 0 for both none and Micros.
	Digits int
}

var declaredDigits = lazyregexp.New(`\((\d)[,)]`)

// Describe returns a column with the Digits that it declares. The name of a type without an argument declares none, as in MySQL
// and ClickHouse, unless it is spelled as in standard SQL.
func Describe(c record.Column) Column {
	out := Column{Column: c}
	if !c.Type.Kind.Temporal() || c.Type.Kind == record.Date {
		return out
	}
	switch argument := declaredDigits.FindStringSubmatch(c.Source); {
	case c.Type.Scale > 0:
		out.Digits = c.Type.Scale
	case argument != nil:
		out.Digits = min(int(argument[1][0]-'0'), Micros)
	case c.Source == "", strings.HasSuffix(c.Source, "time zone"):
		out.Digits = Micros
	}
	return out
}

// Holds answers whether a column holds every value of the column in, apart from null. It states facts: each caller chooses the
// reasons on which it acts, and record.Wider finds a type that removes them.
func Holds(column, in Column) Answer {
	from, to := in.Type.Kind, column.Type.Kind
	switch {
	case from == record.Null:
		return Yes
	case from.Numeric() && to.Numeric():
		return holdsNumbers(column.Type, in.Type)
	case from.Temporal() && to.Temporal():
		return holdsTimes(column, in)
	case from == record.String && to == record.String:
		return holdsLength(column, in) | when(column.Content != "" && column.Content != in.Content, OtherContent)
	case from == record.String:
		return Parses
	case from == record.Bytes && to == record.String:
		return Prints | holdsLength(column, in)
	case to == record.String:
		return Prints
	case from != to:
		return Converts
	case from == record.Bytes:
		return holdsLength(column, in)
	}
	return holdsParts(column.Type, in.Type)
}

func when(applies bool, reason Answer) Answer {
	if applies {
		return reason
	}
	return Yes
}

// floatDigits has the decimal digits that the floating-point types always keep.
var floatDigits = map[record.Kind]int{record.Float: 6, record.Double: 15}

func holdsNumbers(to, from record.Type) Answer {
	fromFloat, toFloat := floatDigits[from.Kind] > 0, floatDigits[to.Kind] > 0
	switch {
	case fromFloat && toFloat:
		return when(to.Kind < from.Kind, Overflows|Rounds)
	case fromFloat:
		return Converts | Overflows | Rounds
	case toFloat:
		return Converts | when(max(from.Kind.Digits(), from.Precision) > floatDigits[to.Kind], Rounds)
	case from.Kind.Integer() && to.Kind.Integer():
		return when(to.Kind < from.Kind, Overflows)
	}
	needed := max(from.Kind.Digits(), from.Precision-from.Scale)
	room := max(to.Kind.Digits()-1, to.Precision-to.Scale, 0) // an integer type has only some of its longest numbers
	return when(room < needed, Overflows) | when(to.Scale < from.Scale, Rounds) | when(to.Kind.Integer(), Converts)
}

func holdsTimes(column, in Column) Answer {
	from, to := in.Type.Kind, column.Type.Kind
	switch {
	case to == record.Date && from >= record.Timestamp:
		return DropsTime
	case from == record.Date, to == record.Date:
		return when(from != to, Converts)
	}
	return when(from != to, Converts) | when(column.Digits < in.Digits, RoundsSeconds)
}

func holdsLength(column, in Column) Answer {
	isLimited := func(c Column) bool { return c.Length != nil && *c.Length > 0 }
	if !isLimited(column) {
		return Yes
	}
	return when(!isLimited(in) || *in.Length > *column.Length, TooLong)
}

// holdsParts compares two types of one kind. Of the reasons of their elements, it returns those that change a value without an error.
func holdsParts(to, from record.Type) Answer {
	if to.Equal(from) {
		return Yes
	}
	if to.Elem == nil || from.Elem == nil {
		return OtherParts
	}
	elements := Holds(Describe(record.Column{Type: *to.Elem}), Describe(record.Column{Type: *from.Elem}))
	return OtherParts | (elements & (Rounds | RoundsSeconds | DropsTime))
}
