//go:build releases

package releases

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func lines(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return r == '\n' })
}

// difference describes how two lists of rows differ, whatever their order. It returns "" if they are equal.
func difference(got, want []string) string {
	surplus := map[string]int{}
	for _, row := range got {
		surplus[row]++
	}
	for _, row := range want {
		surplus[row]--
	}
	var missing, extra []string
	for row, n := range surplus {
		if n < 0 {
			missing = append(missing, row)
		} else if n > 0 {
			extra = append(extra, row)
		}
	}
	if len(missing)+len(extra) == 0 {
		return ""
	}
	some := func(rows []string) []string {
		slices.Sort(rows)
		return rows[:min(len(rows), 5)]
	}
	return fmt.Sprintf("%d rows are missing %q, %d are repeated or unexpected %q", len(missing), some(missing), len(extra), some(extra))
}

func sameRows(t *testing.T, what string, got, want []string) {
	t.Helper()
	if d := difference(got, want); d != "" {
		t.Errorf("%s: %s", what, d)
	}
}

// numbered returns one row for each number from first to last. format gets the number.
func numbered(format string, first, last int) (rows []string) {
	for i := first; i <= last; i++ {
		rows = append(rows, fmt.Sprintf(format, i))
	}
	return rows
}
