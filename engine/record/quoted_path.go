package record

import "strings"

// splitPath splits a name at its dots, except for those in a part that is enclosed in double quotes or backticks. Such a part loses its
// quotes, and a doubled quote in it stands for one. Other quotes belong to the name.
func splitPath(text string) (parts []string) {
	for more := true; more; {
		var part string
		if name, rest, ok := cutQuoted(text); ok {
			part = name
			text, more = strings.CutPrefix(rest, ".")
		} else {
			part, text, more = strings.Cut(text, ".")
		}
		parts = append(parts, part)
	}
	return parts
}

// cutQuoted returns the first part of a path without its quotes, and the text after the closing quote. It returns false
// unless the quotes enclose the whole part and the part has a dot.
func cutQuoted(text string) (name, rest string, ok bool) {
	if !strings.HasPrefix(text, `"`) && !strings.HasPrefix(text, "`") {
		return "", "", false
	}
	quote := text[:1]
	rest = text[1:]
	for {
		piece, after, closed := strings.Cut(rest, quote)
		if !closed {
			return "", "", false
		}
		name += piece
		var doubled bool
		if rest, doubled = strings.CutPrefix(after, quote); !doubled {
			break
		}
		name += quote
	}
	endsPart := rest == "" || rest[0] == '.'
	return name, rest, endsPart && strings.Contains(name, ".")
}

// Quoted is String with quotes around the parts that have a dot, as ParseTablePath takes them.
func (p TablePath) Quoted() string {
	for _, part := range []*string{&p.Database, &p.Schema, &p.Table} {
		if strings.Contains(*part, ".") {
			*part = `"` + strings.ReplaceAll(*part, `"`, `""`) + `"`
		}
	}
	return p.String()
}
