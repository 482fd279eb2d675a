package cli

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"

	"seikan/engine/manage/verify"
)

// print shows the errors of the targets that were skipped, and the results of the others.
func (r verifyRequest) print(t *terminal, results []verify.Compared, skipped ...error) (err error) {
	for _, problem := range skipped {
		t.show(problem, nil)
	}
	if *r.output == "json" {
		return printViews(t, results, viewCompared)
	}
	for i, c := range results {
		if i > 0 {
			fmt.Fprintln(t.out)
		}
		err = errors.Join(err, printCompared(t.out, c))
	}
	if t.out.screen && len(results)+len(skipped) > 1 {
		fmt.Fprintf(t.out, "\n%s\n", sumOfCompared(results, len(skipped)))
	}
	return err
}

// sumOfCompared returns one line about all targets.
func sumOfCompared(results []verify.Compared, skipped int) string {
	var differing, unknown, equal int
	for _, c := range results {
		switch {
		case c.Differing > 0:
			differing++
		case c.Equal():
			equal++
		default:
			unknown++
		}
	}
	var parts []string
	add := func(count int, state string) {
		if count > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", count, state))
		}
	}
	add(differing, "with differences")
	add(skipped, "not compared")
	add(unknown, "not known to be equal")
	add(equal, "without differences")
	return fmt.Sprintf("%s: %s.", counted(len(results)+skipped, "table"), strings.Join(parts, ", "))
}

// printCompared prints how the target of a job differs.
func printCompared(w io.Writer, r verify.Compared) error {
	result := "no differences"
	if r.Differing > 0 {
		result = counted(r.Differing, "row") + " with differences"
	} else if !r.Equal() {
		result = "not known to be equal"
	} else if r.Outside > 0 {
		result = "the rows of this run are equal"
	}
	if r.More && r.Differing > 0 {
		result = "at least " + result
	}
	fmt.Fprintf(w, "%s: %s in the source, %s in the target, %s\n", printable(r.Place),
		counted(r.Source, "row"), counted(r.Target+r.Outside, "row"), result)
	if len(r.Missing) > 0 {
		fmt.Fprintf(w, "not compared, because the target does not have them: %s\n", printable(strings.Join(r.Missing, ", ")))
	}
	for _, cause := range r.Omitted {
		fmt.Fprintf(w, "not compared, because the source leaves it out: %s\n", printable(cause))
	}
	if len(r.Rounded) > 0 {
		fmt.Fprintf(w, "compared only with the lower precision of the target: %s\n", printable(strings.Join(r.Rounded, ", ")))
	}
	if r.Repeated > 0 {
		fmt.Fprintf(w, "not in the target, because a later row of the source has the same key (%s): %s\n",
			printable(strings.Join(r.Keys, ", ")), counted(r.Repeated, "row"))
	}
	if r.Outside > 0 {
		fmt.Fprintf(w, "not compared, because they may be from runs with other variables or dates: %s of the target\n", counted(r.Outside, "row"))
	}
	printRejected(w, "source", r.SourceRejected)
	printRejected(w, "target", r.TargetRejected)
	if r.Changing > 0 {
		fmt.Fprintf(w, "not compared, because they kept changing: %s\n", counted(r.Changing, "row"))
	}
	if len(r.Rows) == 0 {
		return nil
	}
	fmt.Fprintln(w)
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	for _, k := range r.Rows[0].Key {
		fmt.Fprintf(table, "%s\t", printable(k.Column))
	}
	fmt.Fprintln(table, "DIFFERENCE")
	for _, row := range r.Rows {
		for _, k := range row.Key {
			fmt.Fprintf(table, "%s\t", sideText(k.Text))
		}
		var parts []string
		for _, c := range row.Changes {
			parts = append(parts, fmt.Sprintf("%s: %s in the source, %s in the target", printable(c.Column), sideText(c.Source), sideText(c.Target)))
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
		fmt.Fprintf(w, "not compared, because they were rejected: %s of the %s, such as: %s\n", counted(r.Rows, "row"), side, printable(r.First))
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
	return printable(*text)
}

// comparedView is the JSON of a comparison.
type comparedView struct {
	Sink           string           `json:"sink"`
	Target         string           `json:"target"`
	SourceRows     int64            `json:"source_rows"`
	TargetRows     int64            `json:"target_rows"`
	Differences    int64            `json:"differences"`
	More           bool             `json:"more"`
	Changing       int64            `json:"changing"`
	Inserts        int64            `json:"inserts"` // of a repair
	Updates        int64            `json:"updates"`
	Deletes        int64            `json:"deletes"`
	NotCompared    []string         `json:"not_compared,omitempty"`
	Rounded        []string         `json:"rounded,omitempty"`
	Repeated       int64            `json:"repeated_keys,omitempty"`
	Outside        int64            `json:"outside,omitempty"`
	SourceRejected int64            `json:"source_rejected,omitempty"`
	TargetRejected int64            `json:"target_rejected,omitempty"`
	Rows           []differenceView `json:"rows"`
}

type differenceView struct {
	Key     map[string]*string       `json:"key"`
	Only    string                   `json:"only_in,omitempty"`
	Changes map[string]changedValues `json:"changes,omitempty"`
}

type changedValues struct {
	Source *string `json:"source"`
	Target *string `json:"target"`
}

func viewCompared(r verify.Compared) comparedView {
	v := comparedView{
		Sink:        r.Sink,
		Target:      r.Place,
		SourceRows:  r.Source,
		TargetRows:  r.Target,
		Differences: r.Differing,
		More:        r.More,
		Changing:    r.Changing,
		Inserts:     r.Missed,
		Updates:     r.Changed,
		Deletes:     r.Extra,
		NotCompared: slices.Concat(r.Missing, r.Omitted),
		Rows:        []differenceView{},
	}
	v.Rounded = r.Rounded
	v.Repeated = r.Repeated
	v.Outside = r.Outside
	v.SourceRejected = r.SourceRejected.Rows
	v.TargetRejected = r.TargetRejected.Rows
	for _, row := range r.Rows {
		d := differenceView{Key: map[string]*string{}, Only: row.Only, Changes: map[string]changedValues{}}
		for _, k := range row.Key {
			d.Key[k.Column] = k.Text
		}
		for _, c := range row.Changes {
			d.Changes[c.Column] = changedValues{c.Source, c.Target}
		}
		v.Rows = append(v.Rows, d)
	}
	return v
}
