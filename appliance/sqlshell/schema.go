package sqlshell

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"seikan/db/views"
	"seikan/web/api"
)

// Schema is what a history has: views and sample queries.
type Schema struct {
	Views     []views.Description
	Questions []views.Question
}

// schemaOf returns the schema that a node describes.
func schemaOf(s api.SQLSchema) *Schema {
	out := &Schema{}
	for _, v := range s.Views {
		d := views.Description{Name: v.Name, Doc: v.Description}
		for _, c := range v.Columns {
			d.Columns = append(d.Columns, views.ColumnDoc{Name: c.Name, Kind: c.Type, Unit: c.Unit, Doc: c.Description})
		}
		out.Views = append(out.Views, d)
	}
	for _, q := range s.Questions {
		out.Questions = append(out.Questions, views.Question{ID: q.ID, Title: q.Title, SQL: q.SQL})
	}
	return out
}

func (s *Schema) view(name string) *views.Description {
	i := slices.IndexFunc(s.Views, func(v views.Description) bool { return strings.EqualFold(v.Name, name) })
	if i < 0 {
		return nil
	}
	return &s.Views[i]
}

// writeViews lists the views whose names have a part.
func (s *Schema) writeViews(to io.Writer, part string, width int) {
	var rows [][2]string
	for _, v := range s.Views {
		if strings.Contains(v.Name, strings.ToLower(strings.Trim(part, "%*"))) {
			rows = append(rows, [2]string{v.Name, v.Doc})
		}
	}
	writeList(to, rows, width)
}

// writeView describes the columns of a view.
func (s *Schema) writeView(to io.Writer, name string, width int) error {
	v := s.view(name)
	if v == nil {
		return fmt.Errorf("there is no view %s: .tables lists them", name)
	}
	fmt.Fprintf(to, "%s: %s\n\n", v.Name, v.Doc)
	var rows [][2]string
	for _, c := range v.Columns {
		kind := c.Kind
		if c.Unit != "" {
			kind += ", " + c.Unit
		}
		rows = append(rows, [2]string{c.Name, strings.TrimSuffix(c.Doc, ".") + " (" + kind + ")"})
	}
	writeList(to, rows, width)
	return nil
}

// writeList writes names with what they mean, which is wrapped at a width; 0: it is not.
func writeList(to io.Writer, rows [][2]string, width int) {
	names := 0
	for _, r := range rows {
		names = max(names, len(r[0]))
	}
	for _, r := range rows {
		fmt.Fprintf(to, "%-*s", names, r[0])
		column, line := names+1, 0
		for w := range strings.FieldsSeq(r[1]) {
			if size := len([]rune(w)); width > names+20 && line > 0 && column+1+size > width {
				fmt.Fprintf(to, "\n%-*s", names, "")
				column, line = names+1, 0
			}
			if line == 0 {
				fmt.Fprint(to, " ")
			}
			fmt.Fprint(to, " "+w)
			column += 1 + len([]rune(w))
			line++
		}
		fmt.Fprintln(to)
	}
}
