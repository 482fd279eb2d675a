package verifycmd

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"seikan/appliance/cli/jobview"
	"seikan/appliance/cli/terminal"
	"seikan/engine/manage/verify"
)

// print shows the errors of the targets that were skipped, and the results of the others.
func (r verifyRequest) print(t *terminal.Terminal, results []verify.Compared, skipped ...error) (err error) {
	for _, problem := range skipped {
		t.Show(problem, nil)
	}
	if *r.output == "json" {
		return terminal.PrintViews(t, results, viewCompared)
	}
	for i, c := range results {
		if i > 0 {
			fmt.Fprintln(t.Out)
		}
		err = errors.Join(err, jobview.PrintCompared(t.Out, c))
	}
	if t.Out.Screen && len(results)+len(skipped) > 1 {
		fmt.Fprintf(t.Out, "\n%s\n", sumOfCompared(results, len(skipped)))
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
	return fmt.Sprintf("%s: %s.", terminal.Counted(len(results)+skipped, "table"), strings.Join(parts, ", "))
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
	Ambiguous      []string         `json:"ambiguous,omitempty"`
	Repeated       int64            `json:"repeated_keys,omitempty"`
	Outside        int64            `json:"outside,omitempty"`
	Kept           int64            `json:"kept,omitempty"`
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
		NotCompared: slices.Concat(r.Missing, r.Omitted, r.Undecodable),
		Rows:        []differenceView{},
	}
	v.Rounded = r.Rounded
	v.Ambiguous = r.Ambiguous
	v.Repeated = r.Repeated
	v.Outside = r.Outside
	v.Kept = r.Kept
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
