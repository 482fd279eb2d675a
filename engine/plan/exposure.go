package plan

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/conceal"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

// Exposure says which values a plugin sees before a mask hides them, and removes them from what the plugin has to say. A nil
// Exposure is that of a plugin which sees none, and changes nothing.
type Exposure struct {
	tables map[string]exposedTable
	names  map[string]bool // of the tables and columns, which errors may quote
	source bool
}

// exposedTable divides the columns of a table. A column that the source adds later is in neither list.
type exposedTable struct{ public, private []string }

// Exposure returns that of the source, which is vertex 0, of a transform, or of a sink, see SinkVertex.
func (p *Pipeline) Exposure(vertex int) *Exposure {
	if vertex < 0 || vertex >= len(p.exposures) {
		return nil
	}
	return p.exposures[vertex]
}

// noteExposures computes the Exposure of each vertex.
func (p *Pipeline) noteExposures() {
	if p.contents == nil {
		return
	}
	p.exposures = []*Exposure{p.contents.exposure([]int{0})}
	if p.exposures[0] != nil {
		p.exposures[0].source = true
	}
	for _, t := range p.Transforms {
		p.exposures = append(p.exposures, p.contents.exposure(t.Inputs))
	}
	for _, s := range p.Sinks {
		p.exposures = append(p.exposures, p.contents.exposure(s.Inputs))
	}
}

// exposure returns that of a plugin which gets the rows of some vertices.
func (all contents) exposure(vertices []int) *Exposure {
	e := &Exposure{tables: map[string]exposedTable{}, names: map[string]bool{}}
	exposed := false
	for _, v := range vertices {
		for name, columns := range all[v] {
			t := e.tables[name]
			for _, c := range columns {
				e.names[c.column] = true
				if c.reveals() {
					exposed = true
					t.private = append(t.private, c.column)
				} else {
					t.public = append(t.public, c.column)
				}
			}
			e.tables[name] = t
			for _, part := range append(strings.Split(name, "."), name) {
				e.names[part] = true
			}
		}
	}
	if !exposed {
		return nil
	}
	return e
}

// Has reports whether the rows of a table may have values that a mask hides.
func (e *Exposure) Has(table string) bool {
	if e == nil {
		return false
	}
	t, known := e.tables[table]
	return !known || len(t.private) > 0
}

// detailsWithheld ends the errors that take the place of one about a value.
const detailsWithheld = "the details are withheld, because the row has values that the job masks"

// Row returns a rejected row without the values that a mask hides. Unless it has Cells, that takes its whole content.
func (e *Exposure) Row(row plugin.DirtyRow) plugin.DirtyRow {
	undecoded := e != nil && e.source && row.Cells == nil // its table may be a guess
	if !e.Has(row.Table) && !undecoded {
		return row
	}
	t := e.tables[row.Table]
	invalid := advice.New("the row is invalid; " + detailsWithheld)
	if column := t.namedIn(row.Err); column != "" {
		invalid = advice.New("column %s: %s", advice.Column(column), invalid)
	}
	if row.Table != "" {
		invalid = advice.New("table %s, %s", advice.Table(row.Table), invalid)
	}
	if row.Locate == nil {
		position := fmt.Sprintf("part %s, position %d", row.Split, row.At.Rows) // in place of the one in the error
		row.Locate = func(context.Context) string { return position }
	}
	row.Err = retry.Permanent(withheld(row.Err, invalid))
	row.Raw = []byte(conceal.Withheld)
	row.Values = nil
	if row.Cells != nil {
		row.Cells = slices.Clone(row.Cells)
		for i, c := range row.Cells {
			if !slices.Contains(t.public, c.Column) || slices.Contains(t.private, c.Column) {
				row.Cells[i].Text = conceal.Withheld
			}
		}
		row.Raw = row.Cells.Text()
	}
	return row
}

// namedIn returns the column that a message is about, or "". Only the name of a known column can pass, whatever the message has.
func (t exposedTable) namedIn(err error) string {
	known := slices.Concat(t.private, t.public)
	found := advice.Of(err).Find(func(part *advice.Message) bool {
		isColumn := part.Kind == advice.KindColumn || part.Kind == advice.KindField
		return isColumn && slices.Contains(known, cmp.Or(part.Name, part.Text))
	})
	if found == nil {
		return ""
	}
	return cmp.Or(found.Name, found.Text)
}

// withheld returns err with another text, also for plugin.MismatchOf.
func withheld(err error, text *advice.Message) error {
	out := withheldError{conceal.Replace(err, text.Error()), text}
	if plugin.MismatchOf(err) != nil {
		return plugin.Mismatch(out)
	}
	return out
}

// withheldError marks an error whose text is the engine's own.
type withheldError struct {
	error
	text *advice.Message
}

// Parts implements advice.Structured.
func (e withheldError) Parts() *advice.Message { return e.text }

func (e withheldError) Unwrap() error { return e.error }

// Withhold returns an error that may be about a value, without any of its text.
func (e *Exposure) Withhold(err error) error {
	if e == nil || err == nil {
		return err
	}
	return withheld(err, advice.New("a row cannot be processed; "+detailsWithheld))
}

// Error returns an error of the plugin without the values that it may have. Most errors are about servers and settings, and must
// stay useful, so they lose only their quotations.
func (e *Exposure) Error(err error) error {
	switch {
	case e == nil || err == nil:
		return err
	case isAboutValues(err) && !errors.As(err, new(withheldError)):
		return e.Withhold(err)
	}
	return conceal.Error(err, e.knows)
}

func (e *Exposure) knows(name string) bool { return e.names[name] }

// isAboutValues reports whether an error is about data that does not fit, or has the SQLSTATE of a value or a constraint.
func isAboutValues(err error) bool {
	var sql interface{ SQLState() string }
	if errors.As(err, &sql) {
		return strings.HasPrefix(sql.SQLState(), "22") || strings.HasPrefix(sql.SQLState(), "23")
	}
	return plugin.MismatchOf(err) != nil
}

// Task returns the task for the plugin, whose log, differences and rejected rows are free of the values.
func (e *Exposure) Task(t plugin.Task) plugin.Task {
	if e == nil {
		return t
	}
	reject := t.Dirty
	t.Dirty = func(ctx context.Context, row plugin.DirtyRow) error { return reject(ctx, e.Row(row)) }
	t.Log = conceal.Log(t.Log, e.knows)
	t.Conceal = e.Error
	return t
}
