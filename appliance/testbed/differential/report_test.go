//go:build databases || cdc

package differential

import (
	"slices"
	"strconv"
	"strings"
)

// rowID identifies the rows with one number.
type rowID struct{ table, number string }

// report is what a job has said.
type report struct {
	rejected map[rowID][]string // errors
	warnings []string
}

// warnsOf reports whether a warning names a column and its table.
func (r report) warnsOf(table, column string) bool {
	quoted := strconv.Quote(table)
	escaped := quoted[1 : len(quoted)-1] // as it follows its schema in a quoted attribute
	return slices.ContainsFunc(r.warnings, func(line string) bool {
		namesTable := strings.Contains(line, table) || strings.Contains(line, escaped)
		namesColumn := strings.Contains(line+" ", " column="+column+" ") ||
			strings.Contains(line, " column="+strconv.Quote(column))
		return namesTable && namesColumn
	})
}

// warningsIn returns the warnings in the log of a job, apart from those for rejected rows and those that excuse no difference.
func warningsIn(log string) (out []string) {
	for line := range strings.Lines(log) {
		keepsValues := strings.Contains(line, "difference=type_poorer") && !strings.Contains(line, "lacks a type or collation")
		if strings.Contains(line, " WARN ") && !strings.Contains(line, "row rejected") && !keepsValues {
			out = append(out, strings.TrimSpace(line))
		}
	}
	return out
}
