package sqltext

import "strings"

// ReplaceColumns returns a part of a table's definition, as a catalog prints it, with other names for its columns. rename is
// called for each name that may be that of a column, and returns the new name, or its argument.
func ReplaceColumns(text string, f Flavor, rename func(name string) string) string {
	var out strings.Builder
	done := 0
	tokens := Scan(text, f)
	for i, t := range tokens {
		if !tokens.mayBeColumn(i, f) {
			continue
		}
		if name := rename(t.Name()); name != t.Name() {
			out.WriteString(text[done:t.Start])
			out.WriteString(quoteName(name, f))
			done = t.End
		}
	}
	return out.String() + text[done:]
}

// mayBeColumn reports whether token i is a name, and not that of a function, a type, a collation, an index or a constraint.
func (ts Tokens) mayBeColumn(i int, f Flavor) bool {
	t, before := ts[i], ts.At(i-1)
	named := before.Is("CONSTRAINT", "COLLATE", "KEY", "INDEX", "USING", "::", ".")
	called := ts.At(i+1).Is("(", ".")
	switch {
	case named:
		return false
	case f == MySQL: // which quotes each column; the length of a prefix may follow
		return t.Text[0] == '`'
	case called || t.Text[0] == '\'' || numeric.MatchString(t.Text):
		return false
	case f == SQLite:
		return !before.Is("AS")
	}
	// PostgreSQL prints keywords in upper case. A name after another one continues a type, or is an operator class.
	return isLowerName(t) && !isLowerName(before)
}

// isLowerName reports whether a token is a name as PostgreSQL prints it: in quotes, or in lower case.
func isLowerName(t Token) bool {
	if t.Text == "" {
		return false
	}
	first := t.Text[0]
	return first == '"' || first == '_' || (first >= 'a' && first <= 'z')
}

func quoteName(name string, f Flavor) string {
	quote := `"`
	if f == MySQL {
		quote = "`"
	}
	return quote + strings.ReplaceAll(name, quote, quote+quote) + quote
}
