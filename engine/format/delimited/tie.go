package delimited

import (
	"bytes"
	"path"
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/plugin"
)

// TieError is the error for a file that several delimiters fit equally well. It quotes no data.
type TieError struct {
	File    string
	Choices []plugin.Rival // at least two values of FieldDelimiter, with their columns
}

// Error names the delimiters, and the option that chooses each.
func (e *TieError) Error() string { return e.Parts().Error() }

// Parts implements advice.Structured.
func (e *TieError) Parts() *advice.Message {
	first := e.Choices[0]
	delimiters := advice.New("%q", advice.Plain(first.Value))
	remedies := setText(first.Key, first.Value)
	for _, c := range e.Choices[1:] {
		delimiters = advice.New("%s or by %q", delimiters, advice.Plain(c.Value))
		remedies = advice.New("%s, or %s", remedies, setText(c.Key, c.Value))
	}
	return advice.New("the fields of %s may be separated by %s; %s", advice.Place(e.File), delimiters, remedies)
}

// candidate is a delimiter that gives most rows the same number of fields.
type candidate struct {
	delim string // one of usual, and perhaps a space
	width int
	lines [][]byte
}

// delimiters returns those that fit the first rows best: that give most rows the same number of fields. Several are a tie.
func (h *Head) delimiters(given Lines, most int) []string {
	if given.Delim != nil {
		return []string{string(given.Delim)}
	}
	found := h.bestDelimiters(given, most)
	name := strings.ToLower(path.Base(h.File.Name()))
	isTable := strings.Contains(name, ".csv") || isTSV(name) // in a text, # may begin a heading
	if found != nil || !isTable {
		return found
	}
	rest := *h // the comments may outnumber the rows
	for isComment(bytes.TrimRight(rest.Text[:min(len(rest.Text), len("# "))], "\r\n")) {
		_, rest.Text, _ = bytes.Cut(rest.Text, []byte("\n"))
	}
	if len(rest.Text) == len(h.Text) {
		return nil
	}
	return rest.bestDelimiters(given, most)
}

func (h *Head) bestDelimiters(given Lines, most int) (out []string) {
	var best []candidate
	bestShare := 0.0
	for _, delim := range usual {
		if delim == " " { // texts have spaces, too
			continue
		}
		lines, rows := h.split(given, delim, most)
		share, width := regular(rows, given.Short)
		if width <= 1 || share <= 0.5 || share < bestShare {
			continue
		}
		if share > bestShare {
			best, bestShare = nil, share
		}
		if _, every := spaced(lines, &Lines{Delim: []byte(delim)}); every {
			delim += " "
		}
		best = append(best, candidate{delim, width, lines})
	}
	best = prefer(best, func(c candidate) bool { return separatorLine(c.lines) && bytes.IndexByte(c.lines[0], c.delim[0]) >= 0 })
	best = prefer(best, func(c candidate) bool { return c.delim[0] == '\t' && isTSV(h.File.Name()) })
	best = prefer(best, func(c candidate) bool { return c.isOutsideQuotes(given.Quote) })
	best = prefer(best, func(c candidate) bool {
		return !slices.ContainsFunc(best, func(other candidate) bool { return other.width > c.width })
	})
	best = prefer(best, func(c candidate) bool { return c.delim[0] == '\x01' }) // which no text has
	for _, c := range best {
		out = append(out, c.delim)
	}
	if out == nil && h.hasSpacedQuotes(given, most) {
		return []string{" "}
	}
	return out
}

// hasSpacedQuotes reports whether the file begins with quoted fields between spaces, and spaces give most rows the same number of
// fields. Such a file cannot be read as one column.
func (h *Head) hasSpacedQuotes(given Lines, most int) bool {
	lines, rows := h.split(given, " ", most)
	if given.Quote == 0 || len(lines) == 0 || len(rows[0]) < 2 {
		return false
	}
	share, width := regular(rows, given.Short)
	return lines[0][0] == given.Quote && width > 1 && share > 0.5
}

// prefer returns the candidates that have a trait, or all if none has it.
func prefer(all []candidate, has func(candidate) bool) []candidate {
	if len(all) == 1 || !slices.ContainsFunc(all, has) {
		return all
	}
	return slices.DeleteFunc(slices.Clone(all), func(c candidate) bool { return !has(c) })
}

// isOutsideQuotes reports whether some line has the delimiter outside a pair of quotes.
func (c candidate) isOutsideQuotes(quote byte) bool {
	for _, line := range c.lines {
		parts := bytes.Split(line, []byte{quote})
		for i, part := range parts {
			enclosed := i%2 == 1 && i < len(parts)-1
			if !enclosed && bytes.IndexByte(part, c.delim[0]) >= 0 {
				return true
			}
		}
	}
	return false
}

// isTSV reports whether a name ends in .tsv, before the extension of a codec if it has one.
func isTSV(name string) bool {
	name = strings.ToLower(name)
	last := path.Ext(name)
	return last == ".tsv" || (last != ".csv" && strings.HasSuffix(name, ".tsv"+last))
}

// IsTied reports whether several delimiters fit a file equally well. They are its Rivals then.
func IsTied(r *plugin.Recognized) bool {
	return len(r.Rivals) > 0 && r.Rivals[0].Key == FieldDelimiter.Key
}
