package delimited

import (
	"encoding/json"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/google/uuid"

	"seikan/engine/foundation/advice"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// syntax describes the texts of a record.Content.
type syntax struct {
	name  string
	valid func(text string) bool
}

var syntaxes = map[record.Content]syntax{
	record.JSON: {"JSON", func(text string) bool { return json.Valid([]byte(text)) }},
	record.UUID: {"a UUID", func(text string) bool { return uuid.Validate(text) == nil }},
}

// RejectMalformed returns a function that finds the rows with a text that is not what the Content of its column in schema
// says. Only STRING columns may have a Content.
func RejectMalformed(schema *record.Schema) func(b *record.Batch) map[int]error {
	return func(b *record.Batch) map[int]error {
		rejected := map[int]error{}
		for i, c := range schema.Columns {
			expected, checked := syntaxes[c.Content]
			if !checked {
				continue
			}
			texts := b.Data.Column(i).(*array.String)
			for row := range texts.Len() {
				if texts.IsValid(row) && !expected.valid(texts.Value(row)) {
					err := advice.Errorf("column %q: %.60q is not %s",
						advice.Column(c.Name), advice.Value(texts.Value(row)), advice.Plain(expected.name))
					rejected[row] = advice.Add(err, "to write any text, cast the column to string %s", fit.InTransform)
				}
			}
		}
		return rejected
	}
}
