package runcmd

import (
	"context"

	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/terminal"
	"seikan/engine/runtime/hazard"
)

// DeclinedError ends a command whose user has answered no.
type DeclinedError struct{ kind hazard.Kind }

// Error implements error.
func (e DeclinedError) Error() string {
	if e.kind == hazard.ExistingRows {
		return "nothing was copied or deleted; to keep these rows, add --set mirror=false, or --exclude their tables"
	}
	return "nothing was copied or deleted"
}

// confirm shows the hazards of a run apart from its refusals. On a terminal, a copy asks once for each kind of hazard with
// a question, and returns a DeclinedError unless the user agrees.
func (r *LocalRun) confirm(ctx context.Context, review hazard.Review) error {
	r.Review = review
	if review.Hazards == nil {
		return nil
	}
	r.Scan.End()
	r.Digest.Flush(false)
	user := &terminal.Questioner{Context: ctx, Terminal: r.Terminal}
	asks := r.Intent.Copy && review.Refusal() == nil && user.Possible()
	hasQuestion := false
	for i, h := range review.Hazards {
		r.showHazard(h)
		hasQuestion = hasQuestion || h.Level == hazard.Question
		if continues := i+1 < len(review.Hazards) && review.Hazards[i+1].Kind == h.Kind; continues {
			continue
		}
		if asks && hasQuestion && !user.Yes(questionAbout(h.Kind)) {
			return DeclinedError{h.Kind}
		}
		hasQuestion = false
	}
	return nil
}

func (r *LocalRun) showHazard(h hazard.Hazard) {
	switch {
	case h.Level == hazard.Refusal:
	case h.Level != hazard.Note:
		r.Terminal.Say("warning:", h)
	case !r.Quiet:
		r.Terminal.Say("note:", h)
	default:
		r.Terminal.Remarks.Keep(terminal.NoteLabel, r.Terminal.Render(h))
	}
}

func questionAbout(kind hazard.Kind) string {
	if kind == hazard.CutOver {
		return "Overwrite the target?"
	}
	return "Continue?"
}

// hazardExits has the exit codes of the refusals that do not end with exit.Failed.
var hazardExits = map[hazard.Kind]int{
	hazard.OtherFiles:    exit.Usage,
	hazard.ProtectedData: exit.Config,
	hazard.OutsideRows:   exit.Config,
	hazard.SameTable:     exit.Config,
}
