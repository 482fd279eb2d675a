package docscmd

import (
	"fmt"
	"slices"
	"strings"

	"seikan/db/views"
)

// viewsPage has the views of the job history with their columns.
func viewsPage() string {
	var b strings.Builder
	b.WriteString(generated + "\n# Views of the job history\n\n" +
		"[Query job history with SQL](../sql.md) explains how to use them. `.schema VIEW` in `seikan sql` and the view schema_docs have the same text.\n\n" +
		"| View | |\n|---|---|\n")
	all := views.Describe()
	for _, group := range views.Groups() {
		for _, name := range group.Views {
			v := all[slices.IndexFunc(all, func(v views.Description) bool { return v.Name == name })]
			fmt.Fprintf(&b, "| [%s](#%s) | %s |\n", v.Name, v.Name, cell(v.Doc))
		}
	}
	for _, v := range all {
		fmt.Fprintf(&b, "\n## %s\n\n%s\n\n| Column | Type | |\n|---|---|---|\n", v.Name, v.Doc)
		for _, c := range v.Columns {
			kind := c.Kind
			if c.Unit != "" {
				kind += ", " + c.Unit
			}
			fmt.Fprintf(&b, "| `%s` | %s | %s |\n", c.Name, kind, cell(c.Doc))
		}
	}
	return b.String()
}
