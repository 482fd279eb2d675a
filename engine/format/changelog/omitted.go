package changelog

import (
	"bytes"
	"slices"

	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// reportOmitted reports once each column that a new row image lacks. Old images often have only the key. Only nulls are looked up
// in the text, so batches without any cost nothing.
func (d *decoder) reportOmitted(out plugin.Decoded, messages []plugin.Message) {
	if out.Data == nil {
		return
	}
	c, columns := &d.changes, out.Data.Columns()
	var withNulls, nulls []int
	for i, column := range columns {
		if !d.omitted[i] && column.NullN() > 0 {
			withNulls = append(withNulls, i)
		}
	}
	if len(withNulls) == 0 {
		return
	}
	for row, change := 0, 0; row < int(out.Data.NumRows()); row, change = row+1, change+1 {
		message := row
		if out.Of != nil {
			message = int(out.Of[row])
		}
		if message > 0 {
			change = max(change, c.ends[message-1].rows) // passes over rejected messages
		}
		if kind := c.kinds[change]; kind == record.Delete || kind == record.UpdateBefore {
			continue
		}
		nulls = nulls[:0]
		for _, i := range withNulls {
			if !d.omitted[i] && columns[i].IsNull(row) {
				nulls = append(nulls, i)
			}
		}
		for _, i := range c.values.missing(c.row(change), nulls) {
			d.omitted[i] = true
			m, name := &messages[message], d.schema.Columns[i].Name
			d.tables.differ(report.Difference{Code: report.ValuesNulled, Column: name, Example: placeOf(m),
				Cause: "a row image lacks a column, which becomes NULL",
				Remedy: "check that the column was not renamed, that the source logs full rows, and that the producer writes nulls, " +
					"as Maxwell does with output_nulls=true"})
		}
	}
}

// row returns the object of a row, which separators may follow.
func (c *changes) row(i int) []byte {
	if i+1 < len(c.starts) {
		return c.text[c.starts[i]:c.starts[i+1]]
	}
	return c.text[c.starts[i]:]
}

// missing reduces columns to those that a row lacks. It parses the row only if their names are not in the order and spelling of the schema,
// or may belong to a nested object.
func (v *values) missing(row []byte, columns []int) []int {
	if len(columns) == 0 {
		return nil
	}
	rest, found := row, bytes.IndexByte(row[1:], '{') < 0
	for i := 0; found && i < len(columns); i++ {
		_, rest, found = bytes.Cut(rest, []byte(v.members[columns[i]]))
	}
	if found {
		return nil
	}
	_, _ = textvalue.JSONMembers(row, 0, func(name, _ []byte) error { // the row has been decoded, so it is valid
		if i, ok := slices.BinarySearch(columns, v.names.Column(name)); ok {
			columns = slices.Delete(columns, i, i+1)
		}
		return nil
	})
	return columns
}
