package terminal

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/conf"
)

// The labels of messages.
const (
	NoteLabel    = "note: "
	WarningLabel = "warning: "
)

// maxRemarks is how many warnings, and how many notes, the JSON of a run has.
const maxRemarks = 1000

// Remarks are the warnings and notes that a command has given. They are safe for concurrent use.
type Remarks struct {
	mu      sync.Mutex
	byLabel map[string][]string
	causes  report.Set // of the differences that have appeared
	planned report.Set // the causes among them that were printed as problems of the job
}

// Keep remembers a message once.
func (r *Remarks) Keep(label, text string) {
	text = secret.Conceal(text)
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.byLabel == nil {
		r.byLabel = map[string][]string{}
	}
	if kept := r.byLabel[label]; len(kept) < maxRemarks && !slices.Contains(kept, text) {
		r.byLabel[label] = append(kept, text)
	}
}

// List returns a copy of the messages with a label, the oldest first.
func (r *Remarks) List(label string) []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.byLabel[label])
}

// appeared notes that the user has seen a text, which may be the cause of a difference.
func (r *Remarks) appeared(cause string) { r.causes.Add(report.Difference{Cause: cause}) }

// PrintedProblem notes that the user has seen a problem of the job.
func (r *Remarks) PrintedProblem(cause string) {
	r.appeared(cause)
	r.planned.Add(report.Difference{Cause: cause})
}

// WithoutPrinted returns a report without the ignored options and the predictions that the run has begun with.
func (r *Remarks) WithoutPrinted(all report.Report) report.Report {
	all.Differences = slices.DeleteFunc(slices.Clone(all.Differences), r.WasPlanned)
	return all
}

// WasPlanned reports whether a difference was printed as a problem of the job.
func (r *Remarks) WasPlanned(d report.Difference) bool {
	isOfPlan := d.Code == report.OptionIgnored || d.Origin == report.Predicted
	return isOfPlan && r.planned.Has(report.Difference{Cause: d.Cause})
}

// keepProblems remembers the problems of a job file, some of which are also differences.
func (r *Remarks) keepProblems(problems conf.Diagnostics) {
	for _, p := range problems {
		r.PrintedProblem(p.Message)
		p.Parts().Find(func(part *advice.Message) bool {
			r.appeared(part.Error())
			return false
		})
		if p.Warning {
			r.Keep(WarningLabel, p.Error())
		}
	}
}

// LogRest logs the differences whose causes have not appeared yet. The end of a run logs the number of rejected rows itself.
func (r *Remarks) LogRest(log *slog.Logger, differences []report.Difference) {
	hasAppeared := func(d report.Difference) bool {
		return d.Code == report.RowsRejected || r.causes.Has(report.Difference{Cause: d.Cause})
	}
	for _, d := range slices.DeleteFunc(slices.Clone(differences), hasAppeared) {
		d.Log(log)
	}
}

// Remark prints a note or a warning.
func (t *Terminal) Remark(label, text string) {
	t.Remarks.Keep(label, text)
	fmt.Fprintln(t.Err, label+text)
}

// FindingHandler is the first handler of a command's log. It keeps the warnings, and shows the differences that are none as notes
// if the command asks for all.
type FindingHandler struct {
	slog.Handler
	Terminal *Terminal
	All      bool
}

// Enabled implements slog.Handler.
func (h FindingHandler) Enabled(ctx context.Context, level slog.Level) bool {
	if d, ok := report.Logged(ctx); ok && !d.Treatment().Warns {
		return h.All
	}
	return h.Handler.Enabled(ctx, level)
}

// Handle implements slog.Handler.
func (h FindingHandler) Handle(ctx context.Context, r slog.Record) error {
	d, isDifference := report.Logged(ctx)
	if isDifference {
		h.Terminal.Remarks.appeared(d.Cause)
	}
	if isDifference && !d.Treatment().Warns {
		h.Terminal.Remarks.Keep(NoteLabel, recordText(r))
		return WordedHandler{PlainHandler{Terminal: h.Terminal}, h.Terminal}.Handle(ctx, r)
	}
	if r.Level == slog.LevelWarn && d.Code != report.RowsRejected { // their errors quote rows, and the report counts them
		h.Terminal.Remarks.Keep(WarningLabel, recordText(r))
	}
	return h.Handler.Handle(ctx, r)
}

// WithAttrs implements slog.Handler.
func (h FindingHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	h.Handler = h.Handler.WithAttrs(attrs)
	return h
}

// recordText returns the message of a record with its attributes.
func recordText(r slog.Record) string {
	var details []string
	for a := range r.Attrs {
		if !isForLogFile(a) {
			details = append(details, a.Key+": "+a.Value.Resolve().String())
		}
	}
	if len(details) == 0 {
		return r.Message
	}
	return r.Message + " (" + strings.Join(details, "; ") + ")"
}
