package chinese

import (
	"slices"
	"strings"
)

// separators has the Chinese form of what stands between clauses. A sentence includes its full stop, so only a space follows.
var separators = map[string]string{"; ": "；", ": ": "：", " ": ""}

// maxClauses is the most clauses of an entry. It limits the work for a long text.
const maxClauses = 24

// passage is a piece of a format: consecutive clauses with their entry, or one clause with the zero entry.
type passage struct {
	english   string
	separator string // that follows
	entry     entry
}

// passages divides a format into the longest passages that have entries.
func (d dictionary) passages(format string) (out []passage) {
	for format != "" {
		p := d.firstPassage(format)
		out = append(out, p)
		format = format[len(p.english)+len(p.separator):]
	}
	return out
}

func (d dictionary) firstPassage(format string) passage {
	var candidates []passage
	for i := 0; i+2 <= len(format) && len(candidates) < maxClauses; i++ {
		switch mark := format[i : i+2]; mark {
		case "; ", ": ":
			candidates = append(candidates, passage{english: format[:i], separator: mark})
		case ". ":
			candidates = append(candidates, passage{english: format[:i+1], separator: " "})
		}
	}
	candidates = append(candidates, passage{english: format})
	for _, p := range slices.Backward(candidates) {
		if e, found := d.find(p.english); found {
			p.entry = e
			return p
		}
	}
	return candidates[0]
}

// translate returns the Chinese format, and whether every clause has a translation.
func (d dictionary) translate(format string) (chinese string, complete bool) {
	var out strings.Builder
	complete = true
	next := 1 // the number of the next argument
	for _, p := range d.passages(format) {
		switch {
		case p.entry != entry{}:
			out.WriteString(p.entry.chineseFormat(next) + separators[p.separator])
		case p.english == "%s":
			out.WriteString(numberedVerb(next) + separators[p.separator])
		default:
			out.WriteString(numbered(p.english, next) + p.separator)
			complete = false
		}
		next += countArguments(p.english)
	}
	return out.String(), complete
}
