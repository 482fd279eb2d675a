package jobgen

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
)

// checkCursors fails if the copy is incremental, and cannot be.
func (c Copy) checkCursors() error {
	if !c.Choices.hasCursors() {
		return nil
	}
	return checkIncremental(c.From, c.To, c.Replace, false)
}

// onlyChoice returns the entry of Choices.ByTable, whatever it calls the only table.
func (c Copy) onlyChoice() TableChoice {
	for _, choice := range c.Choices.ByTable {
		return choice
	}
	return TableChoice{}
}

// choose applies the choices to the table of a copy.
func (c Copy) choose(t *table) error {
	source := *t.Source.Tables()[0]
	if c.From.URL == "" { // as the job file names it
		source.Path = record.TablePath{Table: t.name}
	}
	choice := c.onlyChoice()
	unknown := func(name string) bool { return source.Index(name) < 0 } // the sink may still find it
	if len(choice.Key) == 0 && c.Query == "" && !slices.ContainsFunc(c.Keys, unknown) {
		choice.Key = c.Keys
	}
	choices := c.Choices
	choices.ByTable = map[string]TableChoice{source.Path.Quoted(): choice}
	choices.Masks = slices.DeleteFunc(slices.Clone(choices.Masks), func(m ColumnMask) bool { return !m.namesColumnOf(&source) })
	chosen, err := choices.resolve([]*record.Schema{&source})
	if err != nil {
		return err
	}
	t.chosen = chosen[0]
	if t.chosen.hides(t.Key) || !t.chosen.arrives(t.Key) {
		t.Key = ""
	}
	for column := range t.chosen.Masks {
		t.dropNotesOn(column)
	}
	return c.maskResult(t)
}

// dropNotesOn removes the notes that may quote the values of a column.
func (t *table) dropNotesOn(column string) {
	t.Notes = slices.DeleteFunc(t.Notes, func(note *advice.Message) bool { return mentions(note, column) })
}

// newNames returns the names of some columns in the target.
func (t chosenTable) newNames(columns []string) (names []string) {
	for _, name := range columns {
		names = append(names, t.newName(name))
	}
	return names
}

// arriving returns those of some columns that are copied, under their new names.
func (t chosenTable) arriving(columns []record.Column) (out []record.Column) {
	for _, c := range columns {
		if t.arrives(c.Name) {
			c.Name = t.newName(c.Name)
			out = append(out, c)
		}
	}
	return out
}

// unchanged returns those of some columns that arrive as the source has them.
func (t chosenTable) unchanged(columns []record.Column) []record.Column {
	return slices.DeleteFunc(columns, func(c record.Column) bool {
		return t.Masks[c.Name]+t.Types[c.Name]+t.Rename[c.Name] != "" || !t.arrives(c.Name)
	})
}

// errMaskedRow stands for the reason why a row cannot be read, which may quote the row.
var errMaskedRow = errors.New("a row cannot be read; the reason is not shown, because it may quote a masked value; " +
	"seikan look shows the source without masks")

// mentions reports whether an argument of a note contains the name of a column.
func mentions(note *advice.Message, column string) bool {
	return note.Find(func(part *advice.Message) bool {
		return part.Kind != advice.KindSentence && strings.Contains(cmp.Or(part.Name, part.Text), column)
	}) != nil
}
