package format

import (
	"bytes"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode"

	"github.com/mattn/go-runewidth"

	"seikan/db/query"
)

// tableWriter writes a table for a terminal, with every column as wide as its longest value. If the terminal is too narrow,
// long text is cut. If even that is not enough, each row becomes a list with one line per column.
type tableWriter struct {
	to      io.Writer
	width   int // of the terminal; 0: any
	columns []tableColumn
	rows    keptRows
	buf     bytes.Buffer
}

type tableColumn struct {
	name  string
	width int // of the name and the longest value
	right bool
	text  bool // has a value that may be cut: numbers may not
}

// widths measures text as terminals show it: Chinese characters take two columns.
var widths = &runewidth.Condition{StrictEmojiNeutral: true}

const (
	between  = "  "
	shortest = 20 // to which text is cut: IDs remain complete
)

func newTable(to io.Writer, columns []query.Column, o Options) Writer {
	w := &tableWriter{to: to, width: o.Width}
	w.rows.spool.Dir = o.Dir
	for _, c := range columns {
		name := visible(c.Name)
		w.columns = append(w.columns, tableColumn{name: name, width: widths.StringWidth(name), right: isNumeric(c.Kind)})
	}
	return w
}

// Row implements Writer.
func (w *tableWriter) Row(row []any) error {
	for i, v := range row {
		c := &w.columns[i]
		c.width = max(c.width, widths.StringWidth(shown(v)))
		switch v.(type) {
		case nil:
		case int64, float64:
			c.right = c.right || !c.text
		default:
			c.text, c.right = true, false
		}
	}
	return w.rows.add(row)
}

// shown returns a value in one line.
func shown(v any) string {
	if v == nil {
		return "NULL"
	}
	return visible(string(appendText(nil, v)))
}

// visible replaces characters that would move the cursor, or change the terminal or the direction of text.
func visible(text string) string {
	if !strings.ContainsFunc(text, hidden) {
		return text
	}
	var out strings.Builder
	for _, r := range text {
		short := strings.IndexRune("\n\r\t", r)
		switch {
		case short >= 0:
			out.WriteString([]string{`\n`, `\r`, `\t`}[short])
		case hidden(r):
			fmt.Fprintf(&out, `\u%04x`, r)
		default:
			out.WriteRune(r)
		}
	}
	return out.String()
}

func hidden(r rune) bool {
	const joiner, nonJoiner = '\u200D', '\u200C' // parts of emoji and of words
	isFormatting := unicode.Is(unicode.Cf, r) && r != joiner && r != nonJoiner
	return unicode.IsControl(r) || r == '\u2028' || r == '\u2029' || isFormatting
}

// fit cuts columns with text until the table is as wide as the terminal. It reports whether that is possible.
func (w *tableWriter) fit() bool {
	total := len(between) * (len(w.columns) - 1)
	for _, c := range w.columns {
		total += c.width
	}
	for w.width > 0 && total > w.width {
		var longest, second int // widths
		for _, c := range w.columns {
			switch {
			case !c.text:
			case c.width > longest:
				longest, second = c.width, longest
			case c.width < longest:
				second = max(second, c.width)
			}
		}
		if longest <= shortest {
			return false
		}
		for i := range w.columns { // the longest ones become as wide as the next one, or as needed
			if c := &w.columns[i]; c.text && c.width == longest && total > w.width {
				cut := min(total-w.width, longest-max(second, shortest))
				c.width -= cut
				total -= cut
			}
		}
	}
	return true
}

// End implements Writer.
func (w *tableWriter) End() error {
	natural := slices.Clone(w.columns)
	if !w.fit() {
		w.columns = natural
		return w.lists()
	}
	for i, c := range w.columns {
		w.cell(i, c.name)
	}
	w.line()
	for i, c := range w.columns {
		w.cell(i, strings.Repeat("─", c.width))
	}
	w.line()
	err := w.rows.each(len(w.columns), func(row []any) error {
		for i, v := range row {
			w.cell(i, shown(v))
		}
		return w.line()
	})
	if err != nil {
		return err
	}
	return w.flush()
}

func (w *tableWriter) cell(i int, text string) {
	c := w.columns[i]
	if i > 0 {
		w.buf.WriteString(between)
	}
	text = widths.Truncate(text, c.width, "…")
	if c.right {
		text = widths.FillLeft(text, c.width)
	} else if i < len(w.columns)-1 {
		text = widths.FillRight(text, c.width)
	}
	w.buf.WriteString(text)
}

// line ends a line, and writes what has been collected now and then.
func (w *tableWriter) line() error {
	w.buf.WriteByte('\n')
	if w.buf.Len() < 32<<10 {
		return nil
	}
	return w.flush()
}

func (w *tableWriter) flush() error {
	_, err := w.buf.WriteTo(w.to)
	return err
}

// lists writes each row as a list.
func (w *tableWriter) lists() error {
	name, n := 0, 0
	for _, c := range w.columns {
		name = max(name, widths.StringWidth(c.name))
	}
	err := w.rows.each(len(w.columns), func(row []any) error {
		n++
		title := fmt.Sprintf("── row %d ", n)
		w.buf.WriteString(title + strings.Repeat("─", max(0, min(w.width, 40)-widths.StringWidth(title))) + "\n")
		for i, v := range row {
			text := widths.Truncate(shown(v), max(shortest, w.width-name-len(between)), "…")
			w.buf.WriteString(widths.FillRight(w.columns[i].name, name) + between + text + "\n")
		}
		return w.line()
	})
	if err != nil {
		return err
	}
	return w.flush()
}

// Close implements Writer.
func (w *tableWriter) Close() error { return w.rows.spool.Close() }
