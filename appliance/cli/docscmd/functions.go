package docscmd

import (
	"fmt"
	"strings"

	"seikan/engine/transform/expr"
)

// functionsPage has every function of the Sql transform.
func functionsPage() string {
	var b strings.Builder
	b.WriteString(generated + "\n# SQL functions\n\n" +
		"For the transform [Sql](transform/Sql.md). Arguments in `[ ]` are optional, and `…` stands for more of the same.\n" +
		"A function gives null if an argument is null, unless its row says otherwise. Positions and lengths count characters, from 1.\n\n" +
		"A statement sees one row at a time, so there are no aggregates such as `COUNT` or `SUM`. A row that a function cannot compute is a\n" +
		"[rejected row](../rejected-rows.md#rejected-rows).\n")
	group := ""
	for _, f := range expr.Functions() {
		if f.Group != group {
			group = f.Group
			fmt.Fprintf(&b, "\n## %s\n\n| Function | Type | Result | Example |\n|---|---|---|---|\n", group)
		}
		doc := f.Doc
		if len(f.Aliases) > 0 {
			doc += " Also `" + strings.Join(f.Aliases, "`, `") + "`."
		}
		example := ""
		if f.Example != "" {
			example = fmt.Sprintf("`%s` is `%s`", cell(f.Example), cell(f.Value))
		}
		fmt.Fprintf(&b, "| `%s` | %s | %s | %s |\n", f.Usage, f.Type, cell(doc), example)
	}
	return b.String()
}
