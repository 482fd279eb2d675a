package dialect

import (
	"strings"

	"seikan/engine/plugin/typemap"
	"seikan/engine/record"
)

// ParsedJSON is the Source that Declare gets for the JSON values of another system that stores them parsed, so that no
// object repeats a key.
const ParsedJSON = "parsed JSON"

// Kinds and conditions that the tables of types share.
var (
	TextKinds   = typemap.Of(record.String, record.Null)
	NestedKinds = typemap.Of(record.Array, record.Map, record.Row)

	IsNumeral = typemap.Condition{
		Text:  "that is a decimal of more than 38 digits in its source",
		Holds: func(c record.Column) bool { return c.Numeral != nil },
	}
	BelowMicroseconds = typemap.Condition{
		Text:  "with 1 to 5 digits after the second",
		Holds: func(c record.Column) bool { return c.Type.Scale > 0 && c.Type.Scale < 6 },
	}
)

// UpTo returns the condition that a column has a declared length of at most limit. text is that limit for the manual.
func UpTo(limit int64, text string) typemap.Condition {
	return typemap.Condition{
		Text:  "with a length of up to " + text,
		Holds: func(c record.Column) bool { return c.Length != nil && *c.Length > 0 && *c.Length <= limit },
	}
}

// Holding returns a type without limits.
func Holding(names []string, classes ...typemap.Class) typemap.Type {
	return typemap.Type{Names: names, Holds: classes}
}

// Integer returns a type for the integers from least to greatest.
func Integer(least, greatest string, names ...string) typemap.Type {
	return typemap.Type{Names: names, Holds: []typemap.Class{typemap.Integers}, Min: least, Max: greatest}
}

// IsPlainText reports whether a column is a STRING that may hold any text.
func IsPlainText(c record.Column) bool { return c.Type.Kind == record.String && c.Content == "" }

// StoredType returns the type of an existing column, with the name JSON for MariaDB's checked text.
func StoredType(stored record.Column) string {
	if stored.Content == record.JSON && strings.HasPrefix(stored.Source, "longtext") {
		return "JSON"
	}
	return stored.Source
}
