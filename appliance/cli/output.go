package cli

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"
)

// outputFlag adds -o to a command and its subcommands.
func outputFlag(c *cobra.Command) *string {
	output := &choice{value: "table", choices: []string{"table", "json"}}
	c.PersistentFlags().VarP(output, "output", "o", "output format: table or json")
	_ = c.RegisterFlagCompletionFunc("output", cobra.FixedCompletions(output.choices, cobra.ShellCompDirectiveNoFileComp)) // the flag exists
	return &output.value
}

// choice is a flag with a few possible values. It implements pflag.Value.
type choice struct {
	value   string
	choices []string
}

func (c *choice) String() string { return c.value }

func (c *choice) Type() string { return "format" }

func (c *choice) Set(s string) error {
	if !slices.Contains(c.choices, s) {
		return fmt.Errorf("expected %s", strings.Join(c.choices, " or "))
	}
	c.value = s
	return nil
}

// counted returns a number with its noun: 1 row, 2 rows.
func counted[N int | int64](n N, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return fmt.Sprintf("%d %s", n, noun)
}

func printJSON(t *terminal, v any) error {
	e := json.NewEncoder(t.out)
	e.SetIndent("", "  ")
	e.SetEscapeHTML(false)
	return e.Encode(v)
}

// printViews prints the JSON view of each item as a list, which may be empty.
func printViews[T, V any](t *terminal, items []T, view func(T) V) error {
	views := make([]V, len(items))
	for i, item := range items {
		views[i] = view(item)
	}
	return printJSON(t, views)
}

// printResult prints that something is done.
func printResult(t *terminal, output, result string) error {
	if output == "json" {
		return printJSON(t, map[string]string{"result": result})
	}
	fmt.Fprintln(t.out, result)
	return nil
}

// printTable prints items as JSON, or as a table with a row for each.
func printTable[T any](t *terminal, output string, items []T, header string, row func(T) []any) error {
	if output == "json" {
		return printJSON(t, items)
	}
	w := tabwriter.NewWriter(t.out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, header)
	for _, item := range items {
		var cells []string
		for _, cell := range row(item) {
			cells = append(cells, cmp.Or(withoutControls(strings.Join(strings.Fields(fmt.Sprint(cell)), " ")), "-"))
		}
		fmt.Fprintln(w, strings.Join(cells, "\t"))
	}
	return w.Flush()
}

// timeText formats milliseconds since 1970, and 0 as "".
func timeText(ms int64) string {
	if ms == 0 {
		return ""
	}
	return time.UnixMilli(ms).Format(boxTime)
}
