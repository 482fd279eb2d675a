package docscmd

import (
	"fmt"
	"strings"

	"seikan/engine/foundation/report"
)

// differencesPage explains the code of every kind of difference.
func differencesPage() string {
	var b strings.Builder
	b.WriteString(generated + "\n# Difference codes\n\n" +
		"Each difference in a [run report](../report.md) has one of these codes, along with its own cause and remedy. " +
		"A released code never changes.\n\n" +
		"| Code | Meaning |\n|---|---|\n")
	for _, m := range report.Meanings {
		fmt.Fprintf(&b, "| `%s` | %s |\n", m.Code, cell(m.Text))
	}
	return b.String()
}
