package cli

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

	"seikan/db/state"
	"seikan/engine/connector/framework/file"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/conf"
	"seikan/engine/manage/jobgen"
	"seikan/engine/manage/wording"
	"seikan/engine/plan"
	"seikan/engine/runtime/master"
)

// runOutputFlag adds -o and --verbose to copy and run. As in other commands, table is the default.
func runOutputFlag(c *cobra.Command, r *runRequest) *string {
	c.Flags().BoolVarP(&r.verbose, "verbose", "v", false, "print all notes and, on a terminal, the full report instead of the summary")
	output := &choice{value: "table", choices: []string{"text", "json", "table", "summary"}}
	c.Flags().VarP(output, "output", "o",
		"output format: summary, json, text (the full report) or table (SeaTunnel's\nstatistics); a terminal gets the summary for the last two")
	_ = c.RegisterFlagCompletionFunc("output", cobra.FixedCompletions(output.choices, cobra.ShellCompDirectiveNoFileComp)) // the flag exists
	return &output.value
}

// chooseOutput applies the value of runOutputFlag. From here on, messages do not have the engine's names of sources and sinks.
func (r *runRequest) chooseOutput(t *terminal, format string) {
	r.setOutput(format)
	t.names.Store(&wording.Names{})
	asOnScreen := format == "summary" || (t.out.screen && !r.json)
	t.ownWords = asOnScreen
	t.concise = t.concise || format == "summary"
	forPeople := asOnScreen || format == "text"
	r.plainLog = forPeople || (t.err.screen && r.quiet)
	if forPeople && !r.quiet {
		r.people = &textOutput{began: time.Now(), redirected: !asOnScreen}
	}
	if asOnScreen && !r.quiet && !r.verbose {
		r.digest = newDigest(t)
	}
}

// tell prints a note or a warning, after a label such as "note: ".
func (r runRequest) tell(t *terminal, label string, message error) {
	if r.digest != nil {
		r.digest.addMessage(label, message)
		return
	}
	t.remark(label, withoutControls(t.render(message)))
}

// note prints a note of a copy. A harmless one needs --verbose.
func (r runRequest) note(t *terminal, m *advice.Message) {
	if r.verbose || !m.IsHarmless() {
		r.tell(t, noteLabel, m)
	}
}

// warnOfPlan prints the warnings of a plan.
func (r runRequest) warnOfPlan(t *terminal, warnings conf.Diagnostics, text func(file string) []byte) {
	if r.digest != nil && r.file == "" {
		for _, p := range warnings {
			t.remarks.printedProblem(p.Message)
			r.digest.addMessage(warningLabel, t.withoutJobFile(p))
		}
	} else if len(warnings) > 0 {
		t.show(warnings, text)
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
	if c.From.Table == "" && c.To.Table != "" && !c.IsDatabase() { // the rows of a file or a query have a made-up name
		t.tables = map[string]string{c.From.Name(): c.To.Table}
	}
	if o := r.run.people; o != nil {
		o.oneFile = c.To.IsFile()
		o.target = names.Target
		isDatabase := c.To.StoresTables() || c.To.Table != ""
		if isDatabase && !o.redirected {
			o.target = withoutLogin(o.target)
		}
	}
}

// withoutLogin shortens the URL of a database to its host and path.
func withoutLogin(place string) string {
	if u, err := url.Parse(place); err == nil && u.Host != "" {
		return withoutControls(u.Host + u.Path)
	}
	return place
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
func nameFlows(t *terminal, p *plan.Plan) {
	if known := t.names.Load(); known != nil {
		t.names.Store(&wording.Names{Flows: p.Flows(), Source: known.Source, Target: known.Target})
	}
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
	began      time.Time      // when the command did
	redirected bool           // scripts may read the output
	target     string         // of a copy
	oneFile    bool           // target names the only file
	fileSinks  []string       // names of the vertices that write files
	upserts    bool           // see ending
	database   bool           // all its tables are copied
	follow     follower       // nil unless the copy follows changes
	files      *file.Activity // of the job
	missing    missingTables
	ending     *ending // nil until a job has ended without an error
}

// begin is called before a job prepares its targets.
func (o *textOutput) begin(ctx context.Context, t *terminal, r runRequest, p *plan.Plan, id string) {
	o.ending = nil
	o.fileSinks = nil
	o.upserts = !p.Env.Streaming
	tables := 0
	for _, pipeline := range p.Pipelines {
		o.upserts = o.upserts && pipeline.Overwrites()
		for _, sink := range pipeline.Sinks {
			tables += len(sink.Tables)
			if strings.HasSuffix(strings.ToLower(sink.Factory.Spec.Name), "file") {
				o.fileSinks = append(o.fileSinks, t.vertexName(sink.Action))
			}
		}
	}
	if r.digest == nil || (tables <= shownExamples && !o.database) {
		o.missing = findMissingTables(ctx, p)
	}
	if r.digest != nil {
		r.digest.setEndless(p.Env.Streaming && (o.follow == nil || !o.follow.cutsOver()))
	}
	if p.Env.Streaming && o.follow == nil {
		effect := "cancel"
		if p.Env.CopyDefaults {
			effect = "stop"
		}
		fmt.Fprintf(t.err, "Job %s is running. Press Ctrl-C to %s it.\n", id, effect)
	}
}

// report prints the created tables and the report of a job that has ended, and notes the facts for the last line.
func (o *textOutput) report(ctx context.Context, t *terminal, r runRequest, l jobStore, j state.Job, stored *report.Report) {
	created := o.missing.created(ctx, j.Status == state.Finished)
	if !o.redirected && !o.oneFile {
		created = append(created, createdFiles(o.files)...)
	}
	r.digest.flush(false)
	for _, line := range created {
		fmt.Fprintln(t.out, line)
	}
	if stored != nil && (j.Status == state.Finished || !isBlank(*stored)) {
		nameTables(t, stored.Tables)
		text := reportText{limit: closingLines, whole: commandOn(t, l, "report", j.ID), reader: t.readerOf(shownIn(l, j.ID, j.Name))}
		switch {
		case r.digest != nil:
			r.printProblems(t, text.problems(t.remarks.withoutPrinted(*stored)), j.Status)
		case len(created) == 0:
			fmt.Fprintln(t.out, strings.TrimPrefix(text.brief(*stored), "\n"))
		default:
			fmt.Fprintln(t.out, text.brief(*stored))
		}
	}
	r.digest.flush(true)
	if j.Status == state.Failed {
		return
	}
	o.ending = &ending{status: j.Status, report: stored, target: o.target, took: time.Since(o.began), followed: o.follow != nil,
		redirected: o.redirected, fileSinks: o.fileSinks, upserts: o.upserts}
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

// nameTables gives the tables of a report the names that the user knows.
func nameTables(t *terminal, tables []report.Table) {
	if names := t.names.Load(); len(tables) == 1 && names.Target != "" { // the sink may have written to a temporary place
		only := &tables[0]
		only.Table = cmp.Or(t.tables[only.Table], only.Table, names.Source)
		only.Target = only.Table
	}
	for i := range tables {
		tables[i].Sink = t.vertexName(tables[i].Sink)
	}
}

// printProblems prints the problems of a report in place of the warnings about them.
func (r runRequest) printProblems(t *terminal, problems []*problem, status state.Status) {
	for _, p := range problems {
		r.digest.yieldTo(p)
		if isTheError := status == state.Failed && p.code == report.RowsRejected && p.count == 1; !isTheError {
			fmt.Fprintln(t.out, secret.Conceal(p.String()))
		}
	}
}

// createdFiles returns the line about the files that a run has committed, if there are any.
func createdFiles(files *file.Activity) []string {
	count, paths := files.Committed()
	paths = paths[:min(len(paths), shownExamples)]
	if dir, err := os.Getwd(); err == nil {
		for i := range paths {
			paths[i] = strings.TrimPrefix(paths[i], dir+"/")
		}
	}
	list := withoutControls(strings.Join(paths, ", "))
	switch {
	case count == 0:
		return nil
	case count == 1:
		return []string{"Created file " + list}
	case count > len(paths):
		list += " and " + grouped(int64(count-len(paths))) + " more"
	}
	return []string{"Created " + quantity(int64(count), "file") + ": " + list}
}

// end prints the last line, once. A copy calls it after all that follows its job, which may still fail. o may be nil.
func (o *textOutput) end(t *terminal, code int) {
	if o == nil || o.ending == nil || (code != exitOK && code != exitCanceled) {
		return
	}
	fmt.Fprintln(t.out, o.ending)
	o.ending = nil
}

// barName returns the label of a pipeline's progress bar.
func barName(t *terminal, p master.PipelineProgress) string {
	switch names := t.names.Load(); {
	case names == nil:
		return fmt.Sprintf("pipeline-%d %s", p.ID, p.Source)
	case names.Source != "":
		return short(names.Source, 50)
	default:
		return strings.TrimPrefix(t.vertexName(p.Source), "the ")
	}
}
