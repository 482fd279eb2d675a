package sqltext

import (
	"slices"
	"strings"
)

// String returns a string literal.
func String(value string, f Flavor) string {
	if f == MySQL {
		value = strings.ReplaceAll(value, `\`, `\\`)
	}
	return "'" + strings.ReplaceAll(value, "'", "''") + "'"
}

var (
	// Division, LIKE and concatenation are missing because their results differ.
	portableOperators = []string{"(", ")", ",", "=", "<>", "!=", "<", "<=", ">", ">=", "+", "-", "*", "AND", "OR", "NOT", "IS", "NULL", "IN", "BETWEEN", "TRUE", "FALSE"}
	portableFunctions = []string{"abs", "coalesce", "nullif", "lower", "upper", "trim"}

	numericTypes = []string{"smallint", "integer", "bigint", "numeric", "real", "double precision"}
	// harmlessCasts are those that PostgreSQL adds to a column in order to compare it.
	harmlessCasts = []string{"text", "text[]", "character varying", "bpchar", "numeric", "double precision"}
)

// Translate returns a condition in another flavor, or false if it has anything that may mean something else there. column returns the
// expression for a name, or false if no column has it.
func Translate(condition string, from, to Flavor, column func(name string) (string, bool)) (string, bool) {
	ts, ok := plain(Scan(condition, from), from)
	var out strings.Builder
	for i, t := range ts {
		text, isCall := strings.ToUpper(t.Text), ts.At(i+1).Is("(")
		value, isString := t.Value(from)
		switch {
		case isString:
			text = String(value, to)
		case numeric.MatchString(t.Text), t.Is(portableOperators...), isCall && t.Is(portableFunctions...):
		case isCall && t.Is("btrim"):
			text = "TRIM"
		case isCall && t.Is("length") && from == MySQL:
			text = "OCTET_LENGTH"
		case isCall && t.Is("length", "char_length", "character_length"):
			text = "CHAR_LENGTH"
			if to == SQLite {
				text = "LENGTH"
			}
		default:
			var known bool
			text, known = column(t.Name())
			ok = ok && known && !isCall
		}
		if before := ts.At(i - 1); i > 0 && !before.Is("(") && !t.Is(")", ",") && (!t.Is("(") || before.Is(portableOperators...)) {
			out.WriteByte(' ')
		}
		out.WriteString(text)
	}
	return out.String(), ok
}

// plain removes what a catalog adds to an expression: MySQL's character sets of strings, and PostgreSQL's casts and its form of IN. It
// returns false for a cast that may change a value.
func plain(ts Tokens, f Flavor) (out Tokens, ok bool) {
	for i := 0; i < len(ts); i++ {
		switch t := ts[i]; {
		case f == MySQL && strings.HasPrefix(t.Text, "_utf8"), f == MySQL && t.Is("_latin1", "_ascii"):
		case t.Is("::") && len(out) > 0:
			typ, end := typeName(ts, i+1)
			last := &out[len(out)-1]
			value, isString := last.Value(f)
			isNumber := numeric.MatchString(out.At(len(out)-2).Text) && out.At(len(out)-3).Is("(")
			switch {
			case strings.Contains(typ, "("):
				return nil, false
			case isString && slices.Contains(numericTypes, typ) && numeric.MatchString(value):
				last.Text = value
			case !isString && !last.Is("NULL") && !slices.Contains(harmlessCasts, typ) && !(isNumber && typ == "bigint"):
				return nil, false
			}
			i = end - 1
		case t.Is("=") && ts.At(i+1).Is("ANY"), t.Is("<>") && ts.At(i+1).Is("ALL"):
			end := ts.Next(i + 2)
			array, ok := plain(ts[i+2:end], f)
			array = unwrapped(array)
			if !ok || !array.At(0).Is("ARRAY") || array.Next(1) != len(array) || len(array) < 4 {
				return nil, false
			}
			if t.Is("<>") {
				out = append(out, Token{Text: "NOT"})
			}
			out = slices.Concat(out, Tokens{{Text: "IN"}, {Text: "("}}, array[2:len(array)-1], Tokens{{Text: ")"}})
			i = end - 1
		default:
			out = append(out, t)
		}
	}
	return out, true
}

// typeName returns the name of the type that begins at token i, and the index after it.
func typeName(ts Tokens, i int) (name string, end int) {
	name = ts.At(i).Name()
	for end = i + 1; ; end = ts.Next(end) {
		switch t := ts.At(end); {
		case t.Is("varying", "precision", "with", "without", "time", "zone"):
			name += " " + t.Text
		case t.Is("["):
			name += "[]"
		case t.Is("("):
			name += "()"
		case t.Is("."):
			end++
			name += "." + ts.At(end).Name()
		default:
			return name, end
		}
	}
}

// unwrapped removes the parentheses around all tokens.
func unwrapped(ts Tokens) Tokens {
	for len(ts) > 1 && ts[0].Is("(") && ts.Next(0) == len(ts) {
		ts = ts[1 : len(ts)-1]
	}
	return ts
}
