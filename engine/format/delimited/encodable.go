package delimited

import (
	"maps"

	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/record"
)

// Check implements plugin.RowChecker.
func (w *Writing) Check(b *record.Batch) (map[int]error, []report.Difference) {
	bad := w.Charset.Check(b)
	if w.Reject != nil {
		bad = joined(bad, w.Reject(b))
	}
	return bad, w.Losses.Of(b)
}

// joined returns the errors of both maps. It may change the first one.
func joined(bad, more map[int]error) map[int]error {
	if bad == nil {
		return more
	}
	maps.Copy(bad, more)
	return bad
}

// Check returns an error for each row with a character that is not in the character set.
func (c *Charset) Check(b *record.Batch) map[int]error {
	if c == nil {
		return nil
	}
	var bad map[int]error
	for i, column := range b.Schema.Columns {
		k := column.Type.Kind
		if k.Numeric() || k.Temporal() || k == record.Boolean || k == record.Null {
			continue
		}
		values := b.Data.Column(i)
		texts, plain := values.(*array.String)
		for row := range values.Len() {
			if values.IsNull(row) {
				continue
			}
			text := ""
			if plain {
				text = texts.Value(row)
			} else {
				text = values.ValueStr(row)
			}
			if character, ok := c.lacks(text); ok && bad[row] == nil {
				if bad == nil {
					bad = map[int]error{}
				}
				bad[row] = advice.Errorf("column %q: %s has no %q, in %.60q; choose another encoding, such as UTF-8, %s",
					advice.Column(column.Name), advice.Plain(c.name), advice.Value(character), advice.Value(text), InEncoding)
			}
		}
	}
	return bad
}

// lacks returns the first character of a text that is not in the character set.
func (c *Charset) lacks(text string) (rune, bool) {
	ascii := true
	for i := range len(text) {
		ascii = ascii && text[i] < 0x80
	}
	if ascii {
		return 0, false
	}
	if c.enc != nil {
		if _, err := c.enc.NewEncoder().String(text); err == nil {
			return 0, false
		}
	}
	for _, r := range text {
		if r < 0x80 {
			continue
		}
		if c.enc == nil {
			return r, true
		}
		if _, err := c.enc.NewEncoder().String(string(r)); err != nil {
			return r, true
		}
	}
	return 0, false
}
