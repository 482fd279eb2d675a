package docscmd

import (
	"fmt"
	"slices"
	"strings"

	"seikan/appliance/cli/connectorscmd"
	"seikan/engine/plugin"
)

// promisesSection returns the table of the promises that each sink keeps. Sinks with the same terms share a row, and
// conditions and reasons are numbered notes.
func promisesSection() string {
	var rows, notes []string
	sinks := map[string][]string{} // by the cells of their row
	for _, s := range plugin.Specs("sink") {
		cells := ""
		for _, kind := range plugin.PromiseKinds {
			answer, note := describeTerms(connectorscmd.PromisesOf(s)[kind.Promise])
			if note != "" {
				if !slices.Contains(notes, note) {
					notes = append(notes, note)
				}
				answer += fmt.Sprintf(" (%d)", slices.Index(notes, note)+1)
			}
			cells += " " + answer + " |"
		}
		if sinks[cells] == nil {
			rows = append(rows, cells)
		}
		sinks[cells] = append(sinks[cells], fmt.Sprintf("[%s](%s)", s.Name, pageName(s)))
	}
	var b strings.Builder
	b.WriteString("\n## Promises\n\nEach sink keeps these promises, or says why it cannot:\n\n")
	header := "| Sink |"
	for _, kind := range plugin.PromiseKinds {
		fmt.Fprintf(&b, "- **%s.** %s\n", kind.Title, kind.Text)
		header += " " + kind.Title + " |"
	}
	fmt.Fprintf(&b, "\n%s\n|---|%s\n", header, strings.Repeat("---|", len(plugin.PromiseKinds)))
	for _, cells := range rows {
		fmt.Fprintf(&b, "| %s |%s\n", strings.Join(sinks[cells], ", "), cells)
	}
	b.WriteString("\n")
	for i, note := range notes {
		fmt.Fprintf(&b, "%d. %s\n", i+1, note)
	}
	return b.String()
}

// describeTerms returns yes or no, and a sentence with the condition or the reason if there is one.
func describeTerms(terms plugin.Terms) (answer, note string) {
	switch {
	case !terms.Kept:
		return "no", "No, because " + terms.Reason + "."
	case terms.Condition != "":
		return "yes", "Yes, " + terms.Condition + "."
	}
	return "yes", ""
}
