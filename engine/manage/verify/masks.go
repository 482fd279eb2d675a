package verify

import (
	"slices"

	"seikan/engine/foundation/conceal"
)

// withholdMasked keeps what the target has in masked columns out of the result. A row that was written before the mask has the
// original value there.
func (t *Table) withholdMasked(columns []string) {
	for i, c := range t.columns {
		t.columns[i].masked = c.masked || slices.Contains(columns, c.name)
	}
}

func (t *Table) hasMasks() bool {
	return slices.ContainsFunc(t.columns, func(c column) bool { return c.masked })
}

// shown returns the text to show for a value of a side in column i.
func (t *Table) shown(s *side, i int, text *string) *string {
	if text == nil || s != &t.target || !t.columns[i].masked {
		return text
	}
	withheld := conceal.Withheld
	return &withheld
}
