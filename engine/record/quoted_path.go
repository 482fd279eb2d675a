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

func cutQuoted(text string) (name, rest string, ok bool) {
	if text == "" || text[0] != '"' && text[0] != '`' {
		return "", "", false
	}
	quote := text[:1]
	for rest = text[1:]; ; name, rest = name+quote, rest[1:] {
		var piece string
		if piece, rest, ok = strings.Cut(rest, quote); !ok {
			return "", "", false
		}
		name += piece
		if !strings.HasPrefix(rest, quote) {
			return name, rest, strings.Contains(name, ".") && (rest == "" || rest[0] == '.')
		}
	}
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
