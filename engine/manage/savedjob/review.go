package savedjob

import (
	"fmt"
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/change"
)

// Review says what a new version does to the targets of a job that has run.
type Review struct {
	// Compared is false if the effect is unknown. Note then says why, and Tables is empty.
	Compared bool   `json:"compared"`
	Note     string `json:"note,omitempty"`
	// NoteCode identifies Note: unplanned, old_unplanned, unknown_writer or start_refused. Problem is the error that Note quotes.
	NoteCode     string        `json:"note_code,omitempty"`
	Problem      string        `json:"problem,omitempty"`
	ProblemParts advice.Packed `json:"-"`
	// Digest changes with the saved job, its state and the schema of its source. See Request.Plan.
	Digest    string          `json:"digest"`
	Tables    []ReviewedTable `json:"tables"`
	Deletions []Offer         `json:"deletions"`
	// Restricts indicates that the new version may withhold data that the old one delivers.
	Restricts bool `json:"restricts,omitempty"`
	// ReturnsTo is the version that resumes if the new one fails before writing.
	ReturnsTo int64 `json:"returns_to_version,omitempty"`
	// Warnings say where values from before a new mask stay, and how to delete them.
	Warnings []string  `json:"warnings,omitempty"`
	Unmasked *Unmasked `json:"unmasked,omitempty"` // the facts of Warnings
	// Guarantees are the sinks that change between exactly-once and at-least-once delivery.
	Guarantees []GuaranteeChange `json:"guarantees,omitempty"`
}

// ReviewedTable is the effect of a change on one table of a source.
type ReviewedTable struct {
	Pipeline   int      `json:"pipeline"`
	Table      string   `json:"table"`
	Change     string   `json:"change"`             // unchanged, added, removed, copied_again or out_of_sync
	Reasons    []string `json:"reasons,omitempty"`  // source, target, key, masks, filter, columns, types, transform or cursor
	Reason     string   `json:"reason"`             // as a sentence
	Obstacle   string   `json:"obstacle,omitempty"` // with out_of_sync: would_duplicate or cannot_reread
	Remedy     string   `json:"remedy,omitempty"`   // of the obstacle
	Targets    []string `json:"targets"`
	NewTargets []string `json:"new_targets,omitempty"`
	// ReasonCode identifies Reason: continues, full_copy, returns, added, removed, changed or changed_full_copy, and with out_of_sync
	// duplicates, would_duplicate, cursor_would_duplicate, cannot_reread, target_behind, began_earlier or becomes_mirror.
	ReasonCode string   `json:"reason_code"`
	AppendOnly []string `json:"append_only,omitempty"` // the targets that would get rows twice
	TableDetails
	// MirrorDeletes indicates that env.mirror deletes the rows that the new version does not write, without a request.
	MirrorDeletes bool `json:"mirror_deletes,omitempty"`
	// Rows estimates how many rows are copied. It is omitted if that is unknown.
	Rows *int64 `json:"estimated_rows,omitempty"`
	// Duplicates is how many rows the append-only targets have, and would get a second time. It is omitted if that is unknown.
	Duplicates *int64 `json:"duplicated_rows,omitempty"`
}

// Offer is a deletion that the user may request with a change.
type Offer struct {
	ID        string `json:"id"`   // for Request.Delete
	Kind      string `json:"kind"` // rows, column or table
	Target    string `json:"target"`
	Column    string `json:"column,omitempty"`
	Effect    string `json:"effect"`  // as a sentence
	IfKept    string `json:"if_kept"` // as a sentence
	Requested bool   `json:"requested"`
	Unmasked  bool   `json:"unmasked,omitempty"` // the data lacks the new masks
}

// StaleError is the refusal of a request whose Plan is not the present one. It is a state.ErrConflict.
type StaleError struct {
	error
	Plan *Review // nil if there is nothing to compare
}

// Unwrap returns the conflict.
func (e StaleError) Unwrap() error { return e.error }

// UnapprovedReviewOf describes the outcome of a trial for a job that is not saved. Its runs delete nothing because of a change,
// and a streaming one does not copy a table again by itself.
func UnapprovedReviewOf(name string, o Outcome) *Review {
	r := reviewOf(name, o)
	r.Deletions = []Offer{}
	r.Warnings = o.Unmasked.warnings(name, "")
	for i := range r.Tables {
		t := &r.Tables[i]
		switch {
		case !o.Streaming:
			t.Remedy = o.Tables[i].remedy(name, "", false)
		case t.Change == string(change.OutOfSync) && t.Obstacle == "":
			t.Remedy = fmt.Sprintf("After the restore, copy it again: seikan jobs resync %q %q", name, t.Table)
		case t.Remedy != "":
			t.Remedy = "Empty the job's targets, and run the file without --restore."
		}
	}
	return r
}

// reviewOf describes the outcome of a trial. name is that of the job, for commands in remedies.
func reviewOf(name string, o Outcome) *Review {
	if !o.Compared {
		return o.notCompared()
	}
	r := &Review{Compared: true, Digest: o.Digest, Tables: []ReviewedTable{}, Deletions: []Offer{}}
	r.Guarantees = o.Guarantees
	r.Warnings = o.Unmasked.warnings(name, " -m cluster")
	if len(r.Warnings) > 0 {
		r.Unmasked = &o.Unmasked
	}
	for _, t := range o.Tables {
		r.Tables = append(r.Tables, t.reviewed(name, o.Streaming))
		r.Restricts = r.Restricts || t.Restricts
		if columns := t.Details.UnmaskedColumns; len(columns) > 0 {
			r.Warnings = append(r.Warnings, fmt.Sprintf("The job no longer masks %s of table %s, and writes the values in clear.",
				inWords(columns), t.Table))
		}
		masks := slices.Contains(t.Aspects, change.Masks) && !t.Details.onlyUnmasks()
		for _, d := range t.Deletions {
			if !slices.ContainsFunc(r.Deletions, func(other Offer) bool { return other.ID == d.ID() }) {
				r.Deletions = append(r.Deletions, offerOf(d, masks))
			}
		}
	}
	return r
}

// notCompared returns the review of a change whose effect is unknown, and which may therefore withhold data.
func notCompared(code, problem, note string) *Review {
	digest := change.Digest("not compared")
	return &Review{Note: note, NoteCode: code, Problem: problem, Digest: digest, Tables: []ReviewedTable{}, Deletions: []Offer{},
		Restricts: true}
}

func (r *Review) markRequested(deletions []change.Deletion) {
	for i, offer := range r.Deletions {
		r.Deletions[i].Requested = slices.ContainsFunc(deletions, func(d change.Deletion) bool { return d.ID() == offer.ID })
	}
}

// notCompared returns the review of an outcome without a comparison.
func (o Outcome) notCompared() *Review {
	const effect = "The effect of the change is unknown, and the job keeps its position or cursor"
	switch {
	case o.Problem != "":
		note := fmt.Sprintf("%s. Save the file again before its first run to compare it. It cannot be planned: %s", effect, o.Problem)
		review := notCompared("unplanned", o.Problem, note)
		review.ProblemParts = o.ProblemParts
		return review
	case o.OldProblem != "":
		note := fmt.Sprintf("%s. The version that last ran cannot be planned: %s", effect, o.OldProblem)
		return notCompared("old_unplanned", o.OldProblem, note)
	}
	return notCompared("unknown_writer", "", effect+". Its state does not say which version wrote it.")
}

func (t TriedTable) reviewed(job string, streaming bool) ReviewedTable {
	out := ReviewedTable{
		Pipeline:      t.Pipeline,
		Table:         t.Table,
		Change:        string(t.Kind),
		Reason:        t.reason(),
		ReasonCode:    t.reasonCode(),
		AppendOnly:    t.AppendOnly,
		TableDetails:  t.Details,
		Obstacle:      string(t.Obstacle),
		Remedy:        t.remedy(job, " -m cluster", streaming),
		Targets:       t.Targets,
		NewTargets:    t.NewTargets,
		MirrorDeletes: t.MirrorDeletes && t.Kind == change.CopiedAgain,
		Rows:          t.Rows,
		Duplicates:    t.Duplicates,
	}
	for _, aspect := range t.Aspects {
		out.Reasons = append(out.Reasons, string(aspect))
	}
	return out
}

// reasonCode returns ReviewedTable.ReasonCode.
func (t TriedTable) reasonCode() string {
	switch {
	case t.Doubted:
		return "began_earlier"
	case t.BecomesMirror && len(t.Aspects) == 0:
		return "becomes_mirror"
	case t.Returns && t.Kind == change.OutOfSync:
		return "target_behind"
	case t.Returns:
		return "returns"
	case t.Kind == change.Unchanged && t.KeepsState:
		return "continues"
	case t.Kind == change.Unchanged:
		return "full_copy"
	case t.Kind == change.Added || t.Kind == change.Removed:
		return string(t.Kind)
	case t.Obstacle == change.WouldDuplicate && t.FirstState:
		return "duplicates"
	case t.Obstacle == change.WouldDuplicate && slices.Contains(t.Aspects, change.Cursor):
		return "cursor_would_duplicate"
	case t.Obstacle != "":
		return string(t.Obstacle)
	case !t.KeepsState:
		return "changed_full_copy"
	}
	return "changed"
}

// reasonSentences have the sentence of each ReviewedTable.ReasonCode.
var reasonSentences = map[string]string{
	"began_earlier":          "The job began before release 0.3.0, so its targets get only new data.",
	"becomes_mirror":         "The job becomes a mirror, but rows that the source lacks stay until you resync the table.",
	"target_behind":          "A target lacks rows, but copying it again would duplicate the rows of another one.",
	"returns":                "It continues where its targets left off, or is copied again if they are empty.",
	"continues":              "It continues from its position.",
	"full_copy":              "Every run copies it in full.",
	"added":                  "It is new to the job.",
	"removed":                "It is no longer read, and its targets are kept.",
	"cannot_reread":          "Its {aspects} changed, but the source cannot read it again.",
	"cursor_would_duplicate": "Its {aspects} changed, so its runs fail instead of duplicating the rows of {targets}.",
	"duplicates":             "Its {aspects} changed, so the next run copies it in full and duplicates the rows of {targets}.",
	"would_duplicate":        "Its {aspects} changed, but copying it again would duplicate the rows of {targets}.",
	"changed_full_copy":      "Its {aspects} changed, and every run copies it in full.",
	"changed":                "Its {aspects} changed.",
}

func (t TriedTable) reason() string {
	var aspects []string
	for _, aspect := range t.Aspects {
		aspects = append(aspects, string(aspect))
	}
	values := strings.NewReplacer("{aspects}", inWords(aspects), "{targets}", inWords(t.AppendOnly))
	return values.Replace(reasonSentences[t.reasonCode()])
}

// remedy returns what overcomes the obstacle. flags are those that a command needs to find the job.
func (t TriedTable) remedy(job, flags string, streaming bool) string {
	switch {
	case t.Returns && t.Kind == change.OutOfSync:
		return fmt.Sprintf("To copy everything, empty the job's targets and run: seikan jobs forget %q%s", job, flags)
	case t.Obstacle == change.CannotReread:
		return "To read what the source still has, empty the job's targets and save with --apply start_over."
	case t.Obstacle != change.WouldDuplicate:
		return ""
	case t.FirstState:
		return fmt.Sprintf("Replace %s by a new target, or empty the target before the next run.", inWords(t.AppendOnly))
	case streaming:
		return fmt.Sprintf("Replace %s by a new target, or empty the job's targets and save with --apply start_over.",
			inWords(t.AppendOnly))
	}
	return fmt.Sprintf("Replace %s by a new target, or empty the job's targets and run: seikan jobs forget %q%s",
		inWords(t.AppendOnly), job, flags)
}

// inWords joins words as in "a, b and c".
func inWords(words []string) string {
	if len(words) < 2 {
		return strings.Join(words, "")
	}
	last := len(words) - 1
	return strings.Join(words[:last], ", ") + " and " + words[last]
}

// offerOf describes a deletion. masks reports that the masks of its table have changed.
func offerOf(d change.Deletion, masks bool) Offer {
	o := Offer{ID: d.ID(), Kind: string(d.Kind), Target: d.Target, Column: d.Column, Unmasked: masks}
	switch d.Kind {
	case change.DeleteRows:
		o.Effect = fmt.Sprintf("Delete the rows of %s that the new version does not write.", d.Target)
		o.IfKept = "They are no longer updated."
	case change.DropColumn:
		o.Effect = fmt.Sprintf("Drop the column %s of %s.", d.Column, d.Target)
		o.IfKept = "Its values stay readable."
	case change.DropTarget:
		o.Effect = fmt.Sprintf("Drop %s.", d.Target)
		o.IfKept = "Its rows are no longer updated."
	}
	if masks {
		o.IfKept = "The data stays without the new masks."
	}
	return o
}
