package manual

import (
	"slices"
	"strings"
	"unicode/utf8"

	"seikan/engine/foundation/lazyregexp"
)

const (
	shortText = 600 // bytes; a shorter section only introduces those below it
	longTable = 25  // rows; a search shows only the matching rows of a longer table
)

var (
	inlineMarkup = lazyregexp.New("`[^`]*`|!?\\[([^\\]]*)\\]\\(([^)\\s]+)\\)|\\*\\*|<!--.*?-->")
	listMarker   = lazyregexp.New(`^ *(?:[-*]|\d+\.) `)
)

// Plain returns a section with those below it as text for a terminal of a width. Without such an anchor, it returns the whole page.
func (p Page) Plain(anchor string, width int) string {
	w := plainWriter{page: p.Name, width: width}
	for _, s := range p.withSubsections(anchor) {
		w.section(s)
	}
	return w.text()
}

// Plain returns the section as text for a terminal of a width. A short introduction comes with the sections that follow below it.
func (m Match) Plain(width int) string {
	w := plainWriter{page: m.Page.Name, width: width, terms: m.terms}
	for _, s := range m.Page.withSubsections(m.Section.Anchor) {
		if w.out.Len() < shortText {
			w.section(s)
		}
	}
	return w.text()
}

func (p Page) withSubsections(anchor string) []Section {
	first := max(p.section(anchor), 0)
	end := first + 1
	for end < len(p.Sections) && p.Sections[end].Level > p.Sections[first].Level {
		end++
	}
	return p.Sections[first:end]
}

// plainWriter turns Markdown into text. Links become the commands that print their targets.
type plainWriter struct {
	page  string
	width int
	terms []term   // of a search, or nil
	block []string // lines of the paragraph, list item or table that is not written yet
	out   strings.Builder
}

func (w *plainWriter) text() string { return strings.TrimSpace(w.out.String()) + "\n" }

func (w *plainWriter) section(s Section) {
	w.out.WriteString(s.Title + "\n" + strings.Repeat("-", utf8.RuneCountInString(s.Title)) + "\n")
	eachLine(s.text, func(line string, code bool) string {
		trimmed := strings.TrimSpace(line)
		if code || trimmed == "" || listMarker.MatchString(line) {
			w.flush()
		}
		switch {
		case strings.HasPrefix(trimmed, "```"):
		case trimmed == "":
			w.out.WriteString("\n")
		case code:
			w.out.WriteString("    " + line)
		default:
			w.block = append(w.block, strings.TrimRight(line, "\n"))
		}
		return ""
	})
	w.flush()
}

func (w *plainWriter) flush() {
	text := strings.Join(w.block, " ")
	if len(w.block) > 2 && strings.HasPrefix(strings.TrimSpace(text), "|") {
		w.table(cellsOf(w.block[0]), w.block[2:])
	} else {
		marker := listMarker.FindString(text)
		w.wrap(marker, text[len(marker):])
	}
	w.block = nil
}

// table writes each row as a list of its cells, because few tables fit into a terminal.
func (w *plainWriter) table(header, rows []string) {
	matching := slices.DeleteFunc(slices.Clone(rows), func(row string) bool { return coverage(w.terms, stemsOf(row)) == 0 })
	if len(rows) > longTable && len(matching) > 0 && len(matching) < len(rows) {
		w.wrap("", "The matching rows of the table:")
		rows = matching
	}
	for _, row := range rows {
		cells := cellsOf(row)
		w.wrap("  ", cells[0])
		for i := 1; i < min(len(cells), len(header)); i++ {
			if header[i] != "" && cells[i] != "" {
				cells[i] = header[i] + ": " + cells[i]
			}
			w.wrap("      ", cells[i])
		}
	}
}

func cellsOf(row string) []string {
	const escapedBar = "\x00"
	row = strings.ReplaceAll(strings.TrimSpace(row), `\|`, escapedBar)
	cells := strings.Split(strings.TrimSuffix(strings.TrimPrefix(row, "|"), "|"), "|")
	for i, c := range cells {
		cells[i] = strings.ReplaceAll(strings.TrimSpace(c), escapedBar, "|")
	}
	return cells
}

// wrap writes a paragraph after a prefix, and indents its other lines as far.
func (w *plainWriter) wrap(prefix, text string) {
	words := strings.Fields(inlineMarkup.ReplaceAllStringFunc(text, w.inline))
	if len(words) == 0 {
		return
	}
	line := prefix + words[0]
	for _, word := range words[1:] {
		if utf8.RuneCountInString(line+word) < w.width {
			line += " " + word
			continue
		}
		w.out.WriteString(line + "\n")
		line = strings.Repeat(" ", len(prefix)) + word
	}
	w.out.WriteString(line + "\n")
}

// inline returns the text for a match of inlineMarkup. Code keeps its backquotes, which show where it ends.
func (w *plainWriter) inline(match string) string {
	if match[0] == '`' {
		return match
	}
	if match[0] != '[' {
		return ""
	}
	m := inlineMarkup.FindStringSubmatch(match)
	label, target := m[1], m[2]
	address, inManual := strings.CutPrefix(target, "/manual/")
	switch {
	case target == "/manual":
		return label
	case target[0] == '#':
		target = Command(w.page, target[1:])
	case strings.HasPrefix(address, "options/"):
		target = "seikan connectors " + address[strings.LastIndex(address, "/")+1:]
	case inManual:
		target = Command(split(address))
	}
	return label + " (" + target + ")"
}

// Command returns the command that prints a section, or a whole page if the anchor is "".
func Command(page, anchor string) string {
	if anchor == "" {
		page += ".md" // some pages have the name of a command
	}
	return "seikan help " + join(page, anchor)
}
