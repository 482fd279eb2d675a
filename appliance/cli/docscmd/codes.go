package docscmd

import (
	"fmt"
	"strings"

	"seikan/engine/foundation/cause"
	"seikan/engine/jobfile/conf"
)

// codesPage explains every error code.
func codesPage() string {
	var b strings.Builder
	b.WriteString(generated + "\n# Error codes\n\n" +
		"A mistake in a job file or in a configuration file is shown with its code, place and a suggestion:\n\n" +
		"```\nerror[CFG-081]: there is no source called \"LocalFil\"\n```\n\n" +
		"A warning has the same form and does not stop the job or the node. `seikan check FILE` finds the mistakes of a job file,\n" +
		"`seikan config check` those of the configuration.\n\n" +
		"| Code | What | Cause | Fix |\n|---|---|---|---|\n")
	for _, c := range conf.Codes {
		fmt.Fprintf(&b, "| `%s` | %s | %s | %s |\n", c.ID, cell(c.Title), cell(c.Cause), cell(c.Fix))
	}
	b.WriteString("\n## Causes of failures\n\n" +
		"A failed run has one cause: a code, the side (`source`, `transform` or `sink`), that side's named connection, and the table.\n" +
		"The side is that of the server that refused, even if another step asked it. The engine's own causes have no side, and those\n" +
		"that concern all tables name none. Later releases may add codes, and give one to failures that are `other` now.\n\n" +
		"| Code | Meaning | Fix |\n|---|---|---|\n")
	for _, m := range cause.Meanings {
		fmt.Fprintf(&b, "| `%s` | %s | %s |\n", m.Code, cell(m.Summary), cell(m.Remedy))
	}
	return b.String()
}
