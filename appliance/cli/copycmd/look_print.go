package copycmd

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strings"
	"text/tabwriter"

	"seikan/appliance/cli/terminal"
	"seikan/engine/foundation/report"
	"seikan/engine/manage/profile"
)

// print writes what look has found, for people.
func (v *lookResult) print(t *terminal.Terminal) {
	if s := v.sight; s.Parts != nil {
		fmt.Fprintf(t.Out, "%s with different columns, %s. Look at one of them:\n", terminal.Counted(s.Files, "file"), terminal.Size(s.Bytes))
		for _, part := range s.Parts {
			fmt.Fprintf(t.Out, "  %s\n", terminal.Printable(part))
		}
		return
	}
	if v.sight.Source == nil {
		count := terminal.Counted(len(v.sight.Tables), "table")
		if v.sight.More && len(v.sight.Tables) == 0 {
			count = "which cannot list its contents; add a name to the address"
		} else if v.sight.More {
			count = "more than " + count + ". The first ones:"
		}
		fmt.Fprintf(t.Out, "%s, %s\n", v.sight.System, count)
		for _, name := range v.sight.Tables {
			fmt.Fprintf(t.Out, "  %s\n", terminal.Printable(name))
		}
		return
	}
	for i, table := range v.tables {
		if i > 0 {
			fmt.Fprintln(t.Out)
		}
		fmt.Fprintln(t.Out, strings.Join(v.facts(table), ", "))
		printColumns(t.Out, table)
		printRows(t.Out, table)
		if table.Rejected > 0 {
			fmt.Fprintf(t.Out, "\n%s cannot be read: %v\n", terminal.Counted(table.Rejected, "row"), t.Reader().Render(table.Problem))
		}
	}
	for i, note := range v.notes {
		if i == 0 {
			fmt.Fprintln(t.Out)
		}
		fmt.Fprintf(t.Out, "note: %s\n", terminal.WithoutControls(note))
	}
}

// facts describes the data as a whole.
func (v *lookResult) facts(table *profile.Table) []string {
	s := v.sight
	var out []string
	if s.Format != "" {
		out = append(out, s.Format)
	} else {
		out = append(out, "table "+table.Name)
	}
	if s.Files > 1 {
		out = append(out, terminal.Counted(s.Files, "file"))
	}
	if s.Bytes >= 1<<10 {
		out = append(out, terminal.Size(s.Bytes))
	} else if s.Bytes > 0 {
		out = append(out, terminal.Counted(s.Bytes, "byte"))
	}
	if s.Encoding != "" {
		out = append(out, s.Encoding)
	}
	if s.Delimiter != "" {
		out = append(out, fmt.Sprintf("fields separated by %q", s.Delimiter))
	}
	switch {
	case s.Header > 0:
		out = append(out, fmt.Sprintf("header in row %d", s.Header))
	case s.Format == "xml":
		out = append(out, fmt.Sprintf("rows are the elements %q", s.Block.Get("xml_row_tag").Value.Text))
	case s.Columns != nil && s.Format != "json":
		out = append(out, "no header row")
	}
	if len(s.Sheets) > 0 {
		out = append(out, "sheet "+s.Sheet)
	}
	if len(s.Sheets) > 1 {
		out = append(out, "other sheets: "+strings.Join(v.sheets()[1:], ", "))
	}
	if table.All {
		return append(out, terminal.Counted(table.Rows, "row"))
	}
	return append(out, fmt.Sprintf("a sample of %s", terminal.Counted(table.Rows, "row")))
}

// sheets returns those of a workbook, beginning with the one that is read.
func (v *lookResult) sheets() []string {
	s := v.sight
	if at := slices.Index(s.Sheets, s.Sheet); at > 0 {
		return slices.Concat([]string{s.Sheet}, s.Sheets[:at], s.Sheets[at+1:])
	}
	return s.Sheets
}

func printColumns(out io.Writer, table *profile.Table) {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "\nCOLUMN\tTYPE\tNULLS\tSMALLEST\tLARGEST")
	for _, c := range table.Columns {
		fmt.Fprintf(w, "%s\t%s\t%d\t%s\t%s\n", cellText(&c.Name), terminal.Shorten(c.Type.Text(), 60), c.Nulls, extreme(c.Min), extreme(c.Max))
	}
	_ = w.Flush() // to a terminal
}

func printRows(out io.Writer, table *profile.Table) {
	if len(table.First) == 0 {
		return
	}
	fmt.Fprintln(out)
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	names := make([]string, len(table.Columns))
	for i := range names {
		names[i] = cellText(&table.Columns[i].Name)
	}
	fmt.Fprintln(w, strings.Join(names, "\t"))
	for _, row := range table.First {
		cells := make([]string, len(row))
		for i := range row {
			cells[i] = cellText(row[i])
		}
		fmt.Fprintln(w, strings.Join(cells, "\t"))
	}
	_ = w.Flush() // to a terminal
}

// cellText returns a value for a table on the terminal. Null is ∅.
func cellText(value *string) string {
	if value == nil {
		return "∅"
	}
	return terminal.Shorten(terminal.Printable(*value), 30)
}

// extreme returns the smallest or largest value, if there is one.
func extreme(value *string) string {
	if value == nil {
		return ""
	}
	return cellText(value)
}

// view is the JSON of look.
func (v *lookResult) view() any {
	type column struct {
		Name     string  `json:"name"`
		Type     string  `json:"type"`
		Nulls    int64   `json:"nulls"`
		Smallest *string `json:"smallest"`
		Largest  *string `json:"largest"`
	}
	type table struct {
		Name    string      `json:"name,omitempty"`
		Rows    int64       `json:"rows"`
		All     bool        `json:"all"` // false: the figures are those of a sample
		Columns []column    `json:"columns"`
		First   [][]*string `json:"first"`
	}
	out := struct {
		Format    string   `json:"format,omitempty"`
		Files     int      `json:"files,omitempty"`
		Bytes     int64    `json:"bytes,omitempty"`
		Encoding  string   `json:"encoding,omitempty"`
		Delimiter string   `json:"delimiter,omitempty"`
		Header    int      `json:"header,omitempty"`
		Sheets    []string `json:"sheets,omitempty"`
		Tables    []table  `json:"tables"`
		More      bool     `json:"more,omitempty"` // there are more tables
		Parts     []string `json:"parts,omitempty"`
		Notes     []string `json:"notes,omitempty"`

		Differences []report.Difference `json:"differences,omitempty"`
	}{v.sight.Format, v.sight.Files, v.sight.Bytes, v.sight.Encoding, v.sight.Delimiter, v.sight.Header, v.sheets(), []table{},
		v.sight.More, v.sight.Parts, v.notes,
		v.differences}
	for _, name := range v.sight.Tables {
		out.Tables = append(out.Tables, table{Name: name})
	}
	for _, t := range v.tables {
		shown := table{Name: t.Name, Rows: t.Rows, All: t.All, First: t.First}
		for _, c := range t.Columns {
			shown.Columns = append(shown.Columns, column{c.Name, c.Type.Text(), c.Nulls, c.Min, c.Max})
		}
		out.Tables = append(out.Tables, shown)
	}
	return out
}

// warningList is a slog.Handler that keeps the texts of warnings.
type warningList struct{ texts []string }

// Enabled implements slog.Handler.
func (*warningList) Enabled(_ context.Context, level slog.Level) bool { return level >= slog.LevelWarn }

// Handle implements slog.Handler.
func (w *warningList) Handle(_ context.Context, r slog.Record) error {
	text := r.Message
	r.Attrs(func(a slog.Attr) bool {
		text += fmt.Sprintf(" (%s %v)", a.Key, a.Value)
		return true
	})
	w.texts = append(w.texts, text)
	return nil
}

// WithAttrs implements slog.Handler.
func (w *warningList) WithAttrs([]slog.Attr) slog.Handler { return w }

// WithGroup implements slog.Handler.
func (w *warningList) WithGroup(string) slog.Handler { return w }
