package terminal

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"
)

// PrintJSON prints a value as indented JSON to the standard output.
func PrintJSON(t *Terminal, v any) error {
	e := json.NewEncoder(t.Out)
	e.SetIndent("", "  ")
	e.SetEscapeHTML(false)
	return e.Encode(v)
}

// PrintViews prints the JSON view of each item as a list, which may be empty.
func PrintViews[T, V any](t *Terminal, items []T, view func(T) V) error {
	views := make([]V, len(items))
	for i, item := range items {
		views[i] = view(item)
	}
	return PrintJSON(t, views)
}

// PrintResult prints that something is done.
func PrintResult(t *Terminal, output, result string) error {
	if output == "json" {
		return PrintJSON(t, map[string]string{"result": result})
	}
	fmt.Fprintln(t.Out, result)
	return nil
}

// PrintTable prints items as JSON, or as a table with a row for each.
func PrintTable[T any](t *Terminal, output string, items []T, header string, row func(T) []any) error {
	if output == "json" {
		return PrintJSON(t, items)
	}
	w := tabwriter.NewWriter(t.Out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, header)
	for _, item := range items {
		var cells []string
		for _, cell := range row(item) {
			cells = append(cells, cmp.Or(WithoutControls(strings.Join(strings.Fields(fmt.Sprint(cell)), " ")), "-"))
		}
		fmt.Fprintln(w, strings.Join(cells, "\t"))
	}
	return w.Flush()
}

// PrintWithGroups is PrintTable with a last column for the groups, if there are any.
func PrintWithGroups[T any](t *Terminal, output string, all []T, header string, row func(T) []any, groupOf func(T) string) error {
	if !slices.ContainsFunc(all, func(one T) bool { return groupOf(one) != "" }) {
		return PrintTable(t, output, all, header, row)
	}
	return PrintTable(t, output, all, header+"\tGROUP", func(one T) []any { return append(row(one), groupOf(one)) })
}
