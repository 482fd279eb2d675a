package header

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"seikan/engine/foundation/advice"
)

// maxNames is the number of unknown names to remember.
const maxNames = 1000

// MissingText is the warning about columns that Missing returns.
const MissingText = "columns of the schema are missing from every row of a file; they are null"

// Names finds the columns of a file that names the values in every row, such as json and xml. It remembers which
// columns occurred. It is used by one reader.
type Names struct {
	Columns []string
	Rows    int // number of rows, counted by the reader
	// Mixed indicates that the rows come from several programs, which may write the names in different case.
	Mixed bool
	// Exact indicates that names in another case are other names.
	Exact bool

	index map[string]int // by name in the file; -1 for names that are no column
	found []bool
	other []string // some of the names that are no column
}

// NewNames returns Names for the columns of a schema.
func NewNames(columns []string) *Names {
	n := &Names{Columns: columns, index: map[string]int{}, found: make([]bool, len(columns))}
	for i, name := range columns {
		n.index[name] = i
	}
	return n
}

// Column returns the column that a name in the file stands for, or -1. The case does not matter, unless the file also
// has the exact name.
func (n *Names) Column(name []byte) int {
	column, known := n.index[string(name)]
	if !known {
		column = n.resolve(string(name))
	}
	if column >= 0 {
		n.found[column] = true
	}
	return column
}

func (n *Names) resolve(name string) int {
	column := -1
	if !n.Exact {
		column = slices.IndexFunc(n.Columns, func(c string) bool { return foldKey(name) == foldKey(c) })
	}
	if column >= 0 && n.found[column] && !n.Mixed {
		column = -1
	}
	if len(n.index) < maxNames+len(n.Columns) {
		n.index[name] = column
		if column < 0 {
			n.other = append(n.other, name)
		}
	}
	return column
}

// Occurs notes that a row has a column.
func (n *Names) Occurs(column int) { n.found[column] = true }

// Has reports whether a row had a column.
func (n *Names) Has(column int) bool { return n.found[column] }

// Other returns some of the names in the file that are no column.
func (n *Names) Other() []string { return n.other[:min(len(n.other), 20)] }

// Missing returns the columns that no row had, except those that come from elsewhere. It is an error if the rows had
// none of several columns, but other names.
func (n *Names) Missing(elsewhere func(column int) bool) ([]string, error) {
	if n.Rows == 0 {
		return nil, nil
	}
	var missing []string
	for i, found := range n.found {
		if !found && !elsewhere(i) {
			missing = append(missing, n.Columns[i])
		}
	}
	if len(missing) > 1 && len(missing) == len(n.Columns) && len(n.other) > 0 {
		return nil, advice.Errorf("none of the %d rows has a column of the schema, which has %s; their names are %s",
			advice.Plain(n.Rows), advice.Plain(strings.Join(missing, ", ")), advice.Value(strings.Join(n.Other(), ", ")))
	}
	return missing, nil
}

// List returns the quoted names of columns for a message, shortened if there are many.
func List(names []string) string {
	const most = 50
	quoted := make([]string, min(len(names), most))
	for i := range quoted {
		quoted[i] = strconv.Quote(names[i])
	}
	text := strings.Join(quoted, ", ")
	if more := len(names) - most; more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return text
}
