package verifycmd

import (
	"fmt"

	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/terminal"
	"seikan/engine/foundation/report"
)

// showDefinitions prints the result of verify --schema, and returns an exit code.
func (r verifyRequest) showDefinitions(t *terminal.Terminal, differences []report.Difference, err error) int {
	if err == nil && *r.output == "json" {
		err = terminal.PrintJSON(t, differences)
	} else if err == nil {
		printDefinitions(t, differences)
	}
	if err != nil {
		t.Show(err, nil)
	}
	if err != nil || len(differences) > 0 {
		return exit.Failed
	}
	return exit.OK
}

func printDefinitions(t *terminal.Terminal, differences []report.Difference) {
	if len(differences) == 0 {
		fmt.Fprintln(t.Out, "definitions: no differences")
		return
	}
	fmt.Fprintf(t.Out, "definitions: %s\n", terminal.Counted(len(differences), "difference"))
	for _, group := range terminal.GroupBy(differences, func(d report.Difference) string { return d.Table }) {
		title := "database"
		if table := group[0].Table; table != "" {
			title = "table " + table
		}
		fmt.Fprintf(t.Out, "\n%s\n", terminal.Printable(title))
		for _, d := range group {
			fmt.Fprintf(t.Out, "  %s\n", terminal.Printable(d.Cause))
			for _, detail := range []string{d.Example, d.Statement} {
				if detail != "" {
					fmt.Fprintf(t.Out, "    %s\n", terminal.Printable(detail))
				}
			}
		}
	}
}
