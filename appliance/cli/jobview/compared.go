package jobview

import (
	"fmt"
	"io"
	"strings"
	"text/tabwriter"

	"seikan/appliance/cli/terminal"
	"seikan/engine/manage/verify"
)

// PrintCompared prints how the target of a job differs.
func PrintCompared(w io.Writer, r verify.Compared) error {
	result := "no differences"
	if r.Differing > 0 {
		result = terminal.Counted(r.Differing, "row") + " with differences"
	} else if !r.Equal() {
		result = "not known to be equal"
	} else if r.Outside > 0 {
		result = "the rows of this run are equal"
	}
	if r.More && r.Differing > 0 {
		result = "at least " + result
	}
	fmt.Fprintf(w, "%s: %s in the source, %s in the target, %s\n", terminal.Printable(r.Place),
		terminal.Counted(r.Source, "row"), terminal.Counted(r.Target+r.Outside, "row"), result)
	if len(r.Missing) > 0 {
		fmt.Fprintf(w, "not compared, because the target does not have them: %s\n", terminal.Printable(strings.Join(r.Missing, ", ")))
	}
	for _, cause := range r.Omitted {
		fmt.Fprintf(w, "not compared, because the source leaves it out: %s\n", terminal.Printable(cause))
	}
	if len(r.Rounded) > 0 {
		fmt.Fprintf(w, "compared only with the lower precision of the target: %s\n", terminal.Printable(strings.Join(r.Rounded, ", ")))
	}
	if len(r.Ambiguous) > 0 {
		fmt.Fprintf(w, "compared only as local times, some of which can be an hour off because the clocks go back: %s; "+
			"copy and verify without a time zone in the URL\n", terminal.Printable(strings.Join(r.Ambiguous, ", ")))
	}
	if len(r.Undecodable) > 0 {
		fmt.Fprintf(w, "not compared, because they are read as question marks: the bytes outside the character set of %s; "+
			"correct the values, or give the column the right character set\n", terminal.Printable(strings.Join(r.Undecodable, ", ")))
	}
	if r.Repeated > 0 {
		fmt.Fprintf(w, "not in the target, because a later row of the source has the same key (%s): %s\n",
			terminal.Printable(strings.Join(r.Keys, ", ")), terminal.Counted(r.Repeated, "row"))
	}
	if r.Outside > 0 {
		fmt.Fprintf(w, "not compared, because they may be from runs with other variables or dates: %s of the target\n", terminal.Counted(r.Outside, "row"))
	}
	if r.Kept > 0 {
		fmt.Fprintf(w, "not deleted, because a view, a function or a variable may have chosen them in earlier runs: %s of the target; "+
			"list them without --repair, and delete those that do not belong there\n", terminal.Counted(r.Kept, "row"))
	}
	printRejected(w, "source", r.SourceRejected)
	printRejected(w, "target", r.TargetRejected)
	if r.Changing > 0 {
		fmt.Fprintf(w, "not compared, because they kept changing: %s\n", terminal.Counted(r.Changing, "row"))
	}
	if len(r.Rows) == 0 {
		return nil
	}
	fmt.Fprintln(w)
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	for _, k := range r.Rows[0].Key {
		fmt.Fprintf(table, "%s\t", terminal.Printable(k.Column))
	}
	fmt.Fprintln(table, "DIFFERENCE")
	for _, row := range r.Rows {
		for _, k := range row.Key {
			fmt.Fprintf(table, "%s\t", sideText(k.Text))
		}
		var parts []string
		for _, c := range row.Changes {
			parts = append(parts, fmt.Sprintf("%s: %s in the source, %s in the target", terminal.Printable(c.Column), sideText(c.Source), sideText(c.Target)))
		}
		if row.Only != "" {
			parts = []string{"only in the " + row.Only}
		}
		fmt.Fprintln(table, strings.Join(parts, "; "))
	}
	if err := table.Flush(); err != nil {
		return err
	}
	if rest := r.Differing - int64(len(r.Rows)); rest > 0 || r.More {
		fmt.Fprintln(w, "…")
	}
	return nil
}

func printRejected(w io.Writer, side string, r verify.Rejected) {
	if r.Rows > 0 {
		fmt.Fprintf(w, "not compared, because they were rejected: %s of the %s, such as: %s\n", terminal.Counted(r.Rows, "row"), side,
			terminal.Printable(r.First))
	}
}

// sideText returns a value for a table.
func sideText(text *string) string {
	switch {
	case text == nil:
		return "∅"
	case *text == "":
		return `""`
	}
	return terminal.Printable(*text)
}
