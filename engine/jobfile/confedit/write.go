package confedit

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
)

// replacement puts text in place of a range of the opened text. Ranges may overlap.
type replacement struct {
	from, to int
	text     string
}

// writer collects the replacements that turn the opened text into that of Root.
type writer struct {
	*Document
	newline      string
	replacements []replacement
	err          error
}

// Text returns the opened text with the changes of Root. New entries follow the indentation, commas and line ends of their
// neighbors. Text fails unless the result reads as Root.
func (d *Document) Text() (string, error) {
	w := &writer{Document: d, newline: "\n"}
	if first, _, _ := strings.Cut(d.text, "\n"); strings.HasSuffix(first, "\r") {
		w.newline = "\r\n"
	}
	w.container(d.root)
	if w.err != nil {
		return "", w.err
	}
	slices.SortStableFunc(w.replacements, func(a, b replacement) int { return cmp.Compare(a.from, b.from) })
	var out strings.Builder
	done := 0
	for _, r := range w.replacements {
		out.WriteString(d.text[done:max(done, r.from)])
		out.WriteString(r.text)
		done = max(done, r.to)
	}
	out.WriteString(d.text[done:])
	if result, err := parse(out.String()); err != nil || !Equal(result, d.Root) {
		return "", errors.New("the change would also affect other options")
	}
	return out.String(), nil
}

func (w *writer) replace(from, to int, text string) {
	w.replacements = append(w.replacements, replacement{from, to, text})
}

func (w *writer) insert(at int, text string) { w.replace(at, at, text) }

// gap is the stretch of a container between two children that stay.
type gap struct {
	parent        *span
	before, after *span // nil at the ends
	removed       []*span
	added         []*conf.Field // without keys in a list
}

// container writes the changes within a list or an object.
func (w *writer) container(s *span) {
	byKey := map[string]int{}
	byNode := map[*conf.Node]int{}
	for i, child := range s.children {
		byKey[child.key] = i
		byNode[child.node] = i
	}
	wanted := s.fields()
	for _, item := range s.node.Items {
		wanted = append(wanted, &conf.Field{Value: item})
	}
	g := gap{parent: s}
	next := 0
	for _, f := range wanted {
		i, found := byNode[f.Value]
		if s.node.Kind == conf.Object {
			i, found = byKey[f.Key]
		}
		if !found || i < next {
			g.added = append(g.added, f)
			continue
		}
		g.after = s.children[i]
		g.removed = s.children[next:i]
		w.gap(g)
		w.value(g.after, f)
		g = gap{parent: s, before: g.after}
		next = i + 1
	}
	g.removed = s.children[next:]
	w.gap(g)
}

// value writes the changes of a child that stays.
func (w *writer) value(s *span, f *conf.Field) {
	written := w.text[s.valueStart:s.end]
	indent := w.indentAt(s.start)
	switch {
	case f.Value == s.node && s.bracket != 0:
		w.container(s)
	case Equal(f.Value, s.node):
	case s.bracket == 0 && strings.Contains(written, "${") && !strings.Contains(s.node.Text, "${"):
		w.err = advice.Errorf("line %d takes its value from another key", w.lineAt(s.start))
	case s.bracket == '{':
		w.replace(s.start, s.end, w.render(f, indent))
	default:
		value := *f.Value
		value.Quoted = value.Quoted && (s.node.Quoted || s.bracket != 0)
		w.replace(s.valueStart, s.end, w.render(&conf.Field{Value: &value}, indent))
	}
}

func (w *writer) gap(g gap) {
	onOwnLines := false
	if len(g.added) > 0 {
		onOwnLines = w.add(g)
	}
	for _, s := range g.removed {
		w.remove(s)
	}
	if g.before == nil || g.after != nil || len(g.removed) == 0 || onOwnLines {
		return
	}
	// The comma of the new last child goes, unless the old last child had one.
	if g.before.comma >= 0 && g.removed[len(g.removed)-1].comma < 0 {
		end := g.before.comma + 1
		if strings.Trim(w.text[end:g.removed[0].start], blanks) == "" {
			end = g.removed[0].start
		}
		w.replace(g.before.comma, end, "")
	}
}

// remove deletes a child with its comma, and its lines if it has them to itself.
func (w *writer) remove(s *span) {
	end := s.end
	if s.comma >= 0 && s.comma == w.afterBlanks(end) {
		end = w.afterBlanks(s.comma + 1)
	} else if s.comma >= 0 {
		w.replace(s.comma, s.comma+1, "")
	}
	lineEnd := w.afterBlanks(end)
	if !w.startsLine(s.start) || !strings.HasPrefix(w.text[lineEnd:], "\n") {
		w.replace(s.start, s.end+len(strings.TrimSuffix(w.text[s.end:end], "\r")), "")
		return
	}
	start := w.lineStart(s.start)
	end = lineEnd + 1
	if strings.HasSuffix(w.text[:start], "\n"+w.newline) && strings.HasPrefix(w.text[end:], w.newline) {
		end += len(w.newline) // one of the two empty lines around it
	}
	w.replace(start, end, "")
}

// add writes the new children of a gap, and reports whether they got lines of their own.
func (w *writer) add(g gap) (onOwnLines bool) {
	children := g.parent.children
	if len(children) == 0 {
		w.fill(g)
		return true
	}
	neighbor := cmp.Or(g.before, children[0])
	indent := w.indentAt(neighbor.start)
	lineEnd, endsLine := w.endOfLine(g.parent.valueStart + 1)
	if g.before != nil {
		lineEnd, endsLine = w.endOfLine(g.before.end)
	}
	if !endsLine || !w.startsLine(neighbor.start) {
		text := strings.Join(w.renderAdded(g, indent), ", ")
		switch {
		case g.before != nil:
			w.insert(g.before.end, ", "+text)
		case g.after != nil:
			w.insert(neighbor.start, text+", ")
		default:
			w.insert(neighbor.start, text)
		}
		return false
	}
	comma := ""
	if children[0].comma == w.afterBlanks(children[0].end) || (len(children) == 1 && g.parent.bracket == '[') {
		comma = ","
	}
	if g.before != nil && g.before.comma < 0 {
		w.insert(g.before.end, comma)
	}
	lineBreak := w.newline + indent
	if g.parent == w.root {
		lineBreak = w.newline + lineBreak
	}
	text := lineBreak + strings.Join(w.renderAdded(g, indent), comma+lineBreak)
	if g.after != nil || children[len(children)-1].comma >= 0 {
		text += comma
	}
	w.insert(lineEnd, text)
	return true
}

// fill writes the children of an empty container.
func (w *writer) fill(g gap) {
	outer := w.indentAt(g.parent.start)
	lineBreak := w.newline + outer + "  "
	text := lineBreak + strings.Join(w.renderAdded(g, outer+"  "), lineBreak)
	if lineEnd, endsLine := w.endOfLine(g.parent.valueStart + 1); endsLine {
		w.insert(lineEnd, text)
		return
	}
	w.insert(g.parent.valueStart+1, text+w.newline+outer)
}

func (w *writer) renderAdded(g gap, indent string) (texts []string) {
	for _, f := range g.added {
		if g.parent.isSection {
			fields := f.Value.Fields
			f = conf.Entry(fields[0].Value.Text, &conf.Node{Kind: conf.Object, Fields: fields[1:]})
		}
		texts = append(texts, w.render(f, indent))
	}
	return texts
}

// render returns the text of an entry, or of a value without a key, for a line with some indentation.
func (w *writer) render(f *conf.Field, indent string) string {
	key := cmp.Or(f.Key, "value")
	text := strings.TrimSuffix(string(conf.Format(conf.ObjectOf(key, f.Value))), "\n")
	if f.Key == "" {
		text = strings.TrimLeft(strings.TrimPrefix(text, key), " =")
	}
	parts := strings.Split(text, tripleQuotes)
	for i := 0; i < len(parts); i += 2 { // the others are within quotes
		parts[i] = strings.ReplaceAll(parts[i], "\n", w.newline+indent)
	}
	return strings.Join(parts, tripleQuotes)
}

func (d *Document) lineStart(at int) int { return d.lineStarts[d.lineAt(at)-1] }

func (d *Document) afterBlanks(at int) int {
	return len(d.text) - len(strings.TrimLeft(d.text[at:], blanks))
}

func (d *Document) indentAt(at int) string {
	start := d.lineStart(at)
	return d.text[start:min(at, d.afterBlanks(start))]
}

func (d *Document) startsLine(at int) bool { return d.afterBlanks(d.lineStart(at)) >= at }

// endOfLine returns where the line break after a place begins, or false if more than a comma and a comment is in between.
func (d *Document) endOfLine(at int) (int, bool) {
	rest := strings.TrimLeft(d.text[at:], blanks+",")
	if rest != "" && rest[0] != '\n' && !isComment(rest) {
		return 0, false
	}
	line, _, _ := strings.Cut(d.text[at:], "\n")
	return at + len(strings.TrimSuffix(line, "\r")), true
}
