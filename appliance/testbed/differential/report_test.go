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
	return slices.ContainsFunc(r.warnings, func(line string) bool {
		return (strings.Contains(line, table) || strings.Contains(line, strconv.Quote(table))) && (strings.Contains(line+" ", " column="+column+" ") || strings.Contains(line, " column="+strconv.Quote(column)))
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
