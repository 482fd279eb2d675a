package runcmd

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/terminal"
	"seikan/db/state"
	"seikan/engine/connector/framework/file"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/conf"
	"seikan/engine/manage/wording"
	"seikan/engine/plan"
	"seikan/engine/runtime/master"
)

// OutputFlag adds -o and --verbose to copy and run. As in other commands, table is the default.
func OutputFlag(c *cobra.Command, r *Request) *string {
	c.Flags().BoolVarP(&r.verbose, "verbose", "v", false, "print all notes and, on a terminal, the full report instead of the summary")
	output := &cmdline.Choice{Value: "table", Choices: []string{"text", "json", "table", "summary"}}
	c.Flags().VarP(output, "output", "o",
		"output format: summary, json, text (the full report) or table (SeaTunnel's\nstatistics); a terminal gets the summary for the last two")
	_ = c.RegisterFlagCompletionFunc("output", cobra.FixedCompletions(output.Choices, cobra.ShellCompDirectiveNoFileComp)) // the flag exists
	return &output.Value
}

// ChooseOutput applies the value of OutputFlag. From here on, messages do not have the engine's names of sources and sinks.
func (r *Request) ChooseOutput(t *terminal.Terminal, format string) {
	r.SetOutput(format)
	t.Names.Store(&wording.Names{})
	asOnScreen := format == "summary" || (t.Out.Screen && !r.JSON)
	t.OwnWords = asOnScreen
	t.Concise = t.Concise || format == "summary"
	forPeople := asOnScreen || format == "text"
	r.PlainLog = forPeople || (t.Err.Screen && r.Quiet)
	if forPeople && !r.Quiet {
		r.People = &TextOutput{began: time.Now(), Redirected: !asOnScreen}
	}
	if asOnScreen && !r.Quiet && !r.verbose {
		r.Digest = terminal.NewDigest(t)
	}
}

// tell prints a note or a warning, after a label such as "note: ".
func (r Request) tell(t *terminal.Terminal, label string, message error) {
	if r.Digest != nil {
		r.Digest.AddMessage(label, message)
		return
	}
	t.Remark(label, terminal.WithoutControls(t.Render(message)))
}

// Note prints a note of a copy. A harmless one needs --verbose.
func (r Request) Note(t *terminal.Terminal, m *advice.Message) {
	if r.verbose || !m.IsHarmless() {
		r.tell(t, terminal.NoteLabel, m)
	}
}

// warnOfPlan prints the warnings of a plan.
func (r Request) warnOfPlan(t *terminal.Terminal, warnings conf.Diagnostics, text func(file string) []byte) {
	if r.Digest != nil && r.File == "" {
		for _, p := range warnings {
			t.Remarks.PrintedProblem(p.Message)
			r.Digest.AddMessage(terminal.WarningLabel, t.WithoutJobFile(p))
		}
	} else if len(warnings) > 0 {
		t.Show(warnings, text)
	}
}

// WithoutLogin shortens the URL of a database to its host and path.
func WithoutLogin(place string) string {
	if u, err := url.Parse(place); err == nil && u.Host != "" {
		return terminal.WithoutControls(u.Host + u.Path)
	}
	return place
}

// ShownPlace returns an argument of copy without its password and parameters.
func ShownPlace(argument string) string {
	place := strings.Replace(secret.Mask(argument), ":"+secret.Masked+"@", "@", 1)
	path, isSQLite := strings.CutPrefix(place, "sqlite:")
	if isSQLite || strings.Contains(place, "://") {
		place, _, _ = strings.Cut(path, "?")
	}
	return terminal.WithoutControls(place)
}

// NameFlows lets messages name the connections of a job.
func NameFlows(t *terminal.Terminal, p *plan.Plan) {
	if known := t.Names.Load(); known != nil {
		t.Names.Store(&wording.Names{Flows: p.Flows(), Source: known.Source, Target: known.Target})
	}
}

// seaTunnelLog returns the logger for the lines in which SeaTunnel announces a job's start and end. People find them only in the log file.
func (r Request) seaTunnelLog(t *terminal.Terminal, log *slog.Logger, id string) *slog.Logger {
	switch {
	case r.People == nil:
		return log
	case t.Log == nil:
		return slog.New(slog.DiscardHandler)
	}
	return t.Log.With("job", id)
}

// TextOutput is the output of copy and run for people: the created tables, the report, and a last line.
type TextOutput struct {
	began      time.Time      // when the command did
	Redirected bool           // scripts may read the output
	Target     string         // of a copy
	OneFile    bool           // target names the only file
	fileSinks  []string       // names of the vertices that write files
	upserts    bool           // see ending
	Database   bool           // all its tables are copied
	Follow     Follower       // nil unless the copy follows changes
	files      *file.Activity // of the job
	missing    missingTables
	Ending     *Ending // nil until a job has ended without an error
}

// begin is called before a job prepares its targets.
func (o *TextOutput) begin(ctx context.Context, t *terminal.Terminal, r Request, p *plan.Plan, id string) {
	o.Ending = nil
	o.fileSinks = nil
	o.upserts = !p.Env.Streaming
	tables := 0
	for _, pipeline := range p.Pipelines {
		o.upserts = o.upserts && pipeline.Overwrites()
		for _, sink := range pipeline.Sinks {
			tables += len(sink.Tables)
			if strings.HasSuffix(strings.ToLower(sink.Factory.Spec.Name), "file") {
				o.fileSinks = append(o.fileSinks, t.VertexName(sink.Action))
			}
		}
	}
	if r.Digest == nil || (tables <= terminal.ShownExamples && !o.Database) {
		o.missing = findMissingTables(ctx, p)
	}
	if r.Digest != nil {
		r.Digest.SetEndless(p.Env.Streaming && (o.Follow == nil || !o.Follow.CutsOver()))
	}
	if p.Env.Streaming && o.Follow == nil {
		effect := "cancel"
		if p.Env.CopyDefaults {
			effect = "stop"
		}
		fmt.Fprintf(t.Err, "Job %s is running. Press Ctrl-C to %s it.\n", id, effect)
	}
}

// report prints the created tables and the report of a job that has ended, and notes the facts for the last line.
func (o *TextOutput) report(ctx context.Context, t *terminal.Terminal, r Request, l connect.JobStore, j state.Job, stored *report.Report) {
	created := o.missing.created(ctx, j.Status == state.Finished, stored)
	if !o.Redirected && !o.OneFile {
		created = append(created, createdFiles(o.files)...)
	}
	r.Digest.Flush(false)
	for _, line := range created {
		fmt.Fprintln(t.Out, line)
	}
	if stored != nil && (j.Status == state.Finished || !isBlank(*stored)) {
		nameTables(t, stored.Tables)
		text := terminal.ReportText{Limit: closingLines, Whole: connect.CommandOn(t, l, "report", j.ID), Reader: t.ReaderOf(connect.ShownIn(l, j.ID, j.Name))}
		switch {
		case r.Digest != nil:
			r.printProblems(t, text.Problems(t.Remarks.WithoutPrinted(*stored)), j.Status)
		case len(created) == 0:
			fmt.Fprintln(t.Out, strings.TrimPrefix(text.Brief(*stored), "\n"))
		default:
			fmt.Fprintln(t.Out, text.Brief(*stored))
		}
	}
	r.Digest.Flush(true)
	if j.Status == state.Failed {
		return
	}
	o.Ending = &Ending{status: j.Status, report: stored, target: o.Target, took: time.Since(o.began), followed: o.Follow != nil,
		redirected: o.Redirected, fileSinks: o.fileSinks, upserts: o.upserts}
	if o.Ending.resumed = r.Restore != ""; o.Ending.resumed {
		o.Ending.took = j.Finished.Sub(j.Started)
	}
	tables, err := l.Tables(ctx, j.ID)
	if err != nil {
		fmt.Fprintln(t.Err, "warning: the states of the tables cannot be read:", err)
		o.Ending.report = nil
	}
	for _, table := range tables {
		if table.State == state.TableFailed {
			o.Ending.failedTables++
		}
	}
}

// nameTables gives the tables of a report the names that the user knows.
func nameTables(t *terminal.Terminal, tables []report.Table) {
	if names := t.Names.Load(); len(tables) == 1 && names.Target != "" { // the sink may have written to a temporary place
		only := &tables[0]
		only.Table = cmp.Or(t.Tables[only.Table], only.Table, names.Source)
		only.Target = only.Table
	}
	for i := range tables {
		tables[i].Sink = t.VertexName(tables[i].Sink)
	}
}

// printProblems prints the problems of a report in place of the warnings about them.
func (r Request) printProblems(t *terminal.Terminal, problems []*terminal.Problem, status state.Status) {
	for _, p := range problems {
		r.Digest.YieldTo(p)
		if isTheError := status == state.Failed && p.Code == report.RowsRejected && p.Count == 1; !isTheError {
			fmt.Fprintln(t.Out, secret.Conceal(p.String()))
		}
	}
}

// createdFiles returns the line about the files that a run has committed, if there are any.
func createdFiles(files *file.Activity) []string {
	count, paths := files.Committed()
	paths = paths[:min(len(paths), terminal.ShownExamples)]
	if dir, err := os.Getwd(); err == nil {
		for i := range paths {
			paths[i] = strings.TrimPrefix(paths[i], dir+"/")
		}
	}
	list := terminal.WithoutControls(strings.Join(paths, ", "))
	switch {
	case count == 0:
		return nil
	case count == 1:
		return []string{"Created file " + list}
	case count > len(paths):
		list += " and " + terminal.Grouped(int64(count-len(paths))) + " more"
	}
	return []string{"Created " + terminal.Quantity(int64(count), "file") + ": " + list}
}

// End prints the last line, once. A copy calls it after all that follows its job, which may still fail. o may be nil.
func (o *TextOutput) End(t *terminal.Terminal, code int) {
	if o == nil || o.Ending == nil || (code != exit.OK && code != exit.Canceled) {
		return
	}
	fmt.Fprintln(t.Out, o.Ending)
	o.Ending = nil
}

// barName returns the label of a pipeline's progress bar.
func barName(t *terminal.Terminal, p master.PipelineProgress) string {
	switch names := t.Names.Load(); {
	case names == nil:
		return fmt.Sprintf("pipeline-%d %s", p.ID, p.Source)
	case names.Source != "":
		return terminal.Shorten(names.Source, 50)
	default:
		return strings.TrimPrefix(t.VertexName(p.Source), "the ")
	}
}
