package cli

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"seikan/db/state"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/secret"
	"seikan/engine/manage/jobgen"
	"seikan/engine/manage/wording"
	"seikan/engine/plan"
	"seikan/engine/runtime/master"
)

// runOutputFlag adds -o to copy and run. As in other commands, table is the default.
func runOutputFlag(c *cobra.Command) *string {
	output := &choice{value: "table", choices: []string{"text", "json", "table"}}
	c.Flags().VarP(output, "output", "o", "output format: text, json, or table, which is text on a terminal and SeaTunnel's statistics elsewhere")
	_ = c.RegisterFlagCompletionFunc("output", cobra.FixedCompletions(output.choices, cobra.ShellCompDirectiveNoFileComp)) // the flag exists
	return &output.value
}

// chooseOutput applies the value of runOutputFlag. From here on, messages do not have the engine's names of sources and sinks.
func (r *runRequest) chooseOutput(t *terminal, format string) {
	r.setOutput(format)
	t.names.Store(&wording.Names{})
	forPeople := format == "text" || format == "table" && t.out.screen
	r.plainLog = forPeople || t.err.screen && r.quiet
	if forPeople && !r.quiet {
		r.people = &textOutput{began: time.Now()}
	}
}

// nameArguments makes messages call the source and the target of a copy as the user has.
func (r *copyRequest) nameArguments(t *terminal, c jobgen.Copy) {
	names := wording.Names{Source: shownPlace(r.source), Target: shownPlace(r.target)}
	if c.From.IsTemporary() {
		names.Source = c.From.Origin()
	}
	if c.To.Stream {
		names.Target = "standard output"
	}
	t.names.Store(&names)
}

// shownPlace returns an argument of copy without its password and parameters.
func shownPlace(argument string) string {
	place := strings.Replace(secret.Mask(argument), ":"+secret.Masked+"@", "@", 1)
	path, isSQLite := strings.CutPrefix(place, "sqlite:")
	if isSQLite || strings.Contains(place, "://") {
		place, _, _ = strings.Cut(path, "?")
	}
	return withoutControls(place)
}

// nameFlows lets messages name the connections of a job.
func (t *terminal) nameFlows(p *plan.Plan) {
	if known := t.names.Load(); known != nil {
		t.names.Store(&wording.Names{Flows: p.Flows(), Source: known.Source, Target: known.Target})
	}
}

// named returns a text with the names that the user knows.
func (t *terminal) named(text string) string {
	if names := t.names.Load(); names != nil {
		return names.Apply(text)
	}
	return text
}

// seaTunnelLog returns the logger for the lines in which SeaTunnel announces a job's start and end. People find them only in the log file.
func (r runRequest) seaTunnelLog(t *terminal, log *slog.Logger, id string) *slog.Logger {
	switch {
	case r.people == nil:
		return log
	case t.log == nil:
		return slog.New(slog.DiscardHandler)
	}
	return t.log.With("job", id)
}

// textOutput is the output of copy and run for people: the created tables, the report, and a last line.
type textOutput struct {
	began   time.Time // when the command did
	missing missingTables
	ending  *ending // nil until a job has ended without an error
}

// begin is called before a job prepares its targets.
func (o *textOutput) begin(ctx context.Context, t *terminal, r runRequest, p *plan.Plan, id string) {
	o.ending = nil
	o.missing = findMissingTables(ctx, p)
	if p.Env.Streaming && r.follow == nil {
		fmt.Fprintf(t.err, "Job %s is running. Press Ctrl-C to cancel it.\n", id)
	}
}

// report prints the created tables and the report of a job that has ended, and notes the facts for the last line.
func (o *textOutput) report(ctx context.Context, t *terminal, r runRequest, l jobStore, j state.Job, stored *report.Report) {
	names := t.names.Load()
	created := o.missing.created(ctx, j.Status == state.Finished)
	for _, line := range created {
		fmt.Fprintln(t.out, line)
	}
	if stored != nil && (j.Status == state.Finished || !isBlank(*stored)) {
		if len(stored.Tables) == 1 && names.Target != "" { // the sink may have written to a temporary place
			only := &stored.Tables[0]
			only.Table = cmp.Or(only.Table, names.Source)
			only.Target = only.Table
		}
		for i, table := range stored.Tables {
			stored.Tables[i].Sink = t.named(table.Sink) // before the columns are aligned
		}
		local := strings.NewReplacer("seikan job rejected lists", "seikan jobs rejected "+j.ID+" lists")
		text := reportText{limit: closingLines, whole: "seikan jobs report " + j.ID}
		text.reader = t.readerOf(&shownJob{j.ID, j.Name, r.cluster})
		text.reader.Fallback = func(text string) string { return local.Replace(t.rewritten(text)) }
		body := t.named(text.brief(*stored))
		if len(created) == 0 {
			body = strings.TrimPrefix(body, "\n")
		}
		fmt.Fprintln(t.out, body)
	}
	if j.Status == state.Failed {
		return
	}
	o.ending = &ending{status: j.Status, report: stored, target: names.Target, took: time.Since(o.began), followed: r.follow != nil}
	if o.ending.resumed = r.restore != ""; o.ending.resumed {
		o.ending.took = j.Finished.Sub(j.Started)
	}
	tables, err := l.Tables(ctx, j.ID)
	if err != nil {
		fmt.Fprintln(t.err, "warning: the states of the tables cannot be read:", err)
		o.ending.report = nil
	}
	for _, table := range tables {
		if table.State == state.TableFailed {
			o.ending.failedTables++
		}
	}
}

// end prints the last line, once. A copy calls it after all that follows its job, which may still fail. o may be nil.
func (o *textOutput) end(t *terminal, code int) {
	if o == nil || o.ending == nil || code != exitOK && code != exitCanceled {
		return
	}
	fmt.Fprintln(t.out, t.named(o.ending.String()))
	o.ending = nil
}

// barName returns the label of a pipeline's progress bar.
func (t *terminal) barName(p master.PipelineProgress) string {
	switch names := t.names.Load(); {
	case names == nil:
		return fmt.Sprintf("pipeline-%d %s", p.ID, p.Source)
	case names.Source != "":
		return short(names.Source, 50)
	default:
		return strings.TrimPrefix(names.Apply(p.Source), "the ")
	}
}
