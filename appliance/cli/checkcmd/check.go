// Package checkcmd has the commands that work on a job file without moving its data: check, test, encrypt and decrypt.
package checkcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/jobview"
	"seikan/appliance/cli/runcmd"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/local"
	"seikan/engine/foundation/cloud"
	"seikan/engine/jobfile/conf"
	"seikan/engine/manage/jobs"
	"seikan/engine/manage/submit"
	"seikan/engine/manage/wording"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
	"seikan/engine/runtime/task"
)

// Command returns seikan check.
func Command(t *terminal.Terminal) *cobra.Command {
	var variables []string
	var sample int
	var verbose bool
	var output *string
	c := &cobra.Command{
		Use:   "check FILE|DIR",
		Short: "Check a job file and show what it would do",
		Long: "Check reports all problems of a job file at once. For a valid file it prints the columns of each step and\n" +
			"the guarantee of each sink. It examines sources and targets as a run does, and writes nothing.\n\n" +
			"For a folder, it prints a line for each job file: it runs as in SeaTunnel, gives other output, or cannot run. If a server\n" +
			"does not answer or a variable has no value, the line says what is not checked. -o json prints all, also for one file.\n\n" +
			"Exit codes: 0 valid, 1 the sample could not be read, 3 invalid, a run would fail, or a database cannot be reached.\n" +
			"For a folder and with -o json: 3 if a file cannot run, otherwise 0.",
		Example: "  seikan check job.conf -i date=2024-01-31\n  seikan check job.conf --sample 5\n  seikan check jobs -o json",
		Args:    cmdline.ExactlyOne("a job file"),
		RunE: func(c *cobra.Command, args []string) error {
			if sample < 0 {
				return exit.Error{Code: exit.Usage, Err: fmt.Errorf("--sample %d: expected a number of rows", sample)}
			}
			info, err := os.Stat(args[0])
			isFolder := err == nil && info.IsDir()
			switch {
			case sample > 0 && (isFolder || *output == "json"):
				return exit.Error{Code: exit.Usage, Err: errors.New("--sample needs one job file, and prints no JSON")}
			case isFolder:
				return checkFolder(c.Context(), t, args[0], variables, *output)
			case *output == "json":
				return checkFiles(c.Context(), t, "", args, variables, *output)
			}
			t.OwnWords = t.Out.Screen
			o := Options{Variables: variables, Sample: sample, verdictFirst: t.Out.Screen, brief: t.Out.Screen && !verbose}
			return File(c.Context(), t, args[0], o)
		},
	}
	c.Flags().StringArrayVarP(&variables, "variable", "i", nil, "set `key=value` for ${key} in the file (repeatable)")
	output = cmdline.OutputFlag(c)
	c.Flags().BoolVarP(&verbose, "verbose", "v", false, "on a terminal, also print the pipelines, their slots and the engine's names")
	c.Flags().IntVar(&sample, "sample", 0, "also read `N` rows, run them through the transforms and print what each sink would receive")
	return c
}

// Options say how a file is checked.
type Options struct {
	Variables []string
	Sample    int  // rows to print
	Lenient   bool // see jobs.Draft

	verdictFirst bool // scripts find it on the last line instead
	brief        bool // without pipelines and the names of vertices
}

// File checks a file and prints the plan, or all problems. The error it returns has been printed.
func File(ctx context.Context, t *terminal.Terminal, path string, o Options) error {
	if o.verdictFirst {
		t.Hold()
		defer t.Release("") // the errors of an invalid file are its verdict
	}
	if o.brief {
		t.Names.Store(&wording.Names{})
	}
	file, err := runcmd.LoadFile(t, path, o.Variables, false)
	if err == nil {
		err = submit.Unsupported(file, nil).Err()
	}
	if err != nil {
		t.Show(err, submit.Excerpts(file))
		return exit.Error{Code: exit.Config}
	}
	draft := jobs.Draft{File: file, Path: runcmd.AbsolutePath(path), NeedsTargets: true, Lenient: o.Lenient}
	var handler slog.Handler = terminal.NewLogHandler(t, slog.LevelWarn)
	if t.Err.Screen {
		handler = terminal.WordedHandler{Handler: terminal.PlainHandler{Terminal: t, Level: slog.LevelWarn}, Terminal: t}
	}
	draft.Log = slog.New(terminal.FindingHandler{Handler: handler, Terminal: t, All: true})
	return local.WithService(ctx, draft.Log, func(service *jobs.Service) error { return checkDraft(ctx, t, service, draft, path, o) })
}

func checkDraft(ctx context.Context, t *terminal.Terminal, service *jobs.Service, draft jobs.Draft, path string, o Options) error {
	file := draft.File
	ctx, used := cloud.WithIdentities(ctx)
	p, ofTargets, err := service.Check(ctx, draft)
	for _, name := range used.Names() {
		fmt.Fprintf(t.Out, "identity: %s\n", terminal.WithoutControls(name))
	}
	if err != nil {
		t.Show(err, submit.Excerpts(file))
		return exit.Error{Code: exit.Config}
	}
	runcmd.NameFlows(t, p)
	if problems := slices.Concat(p.Warnings, ofTargets); len(problems) > 0 {
		t.Show(problems, submit.Excerpts(file))
	}
	t.Remarks.LogRest(draft.Log, p.Differences)
	t.ShowNotes(p.Notes)
	valid, doubt := verdictOfCheck(path, ofTargets, "below")
	t.Release(valid + doubt)
	for _, pipeline := range p.Pipelines {
		describe(ctx, t, pipeline, o.brief)
		if o.Sample > 0 {
			if err := printSample(ctx, t, p, pipeline, o.Sample); err != nil {
				t.Show(fmt.Errorf("sample of pipeline %d: %w", pipeline.ID, err), submit.Excerpts(file))
				return exit.Error{Code: exit.Failed}
			}
		}
	}
	if !o.verdictFirst {
		valid, doubt = verdictOfCheck(path, ofTargets, "above")
		fmt.Fprint(t.Out, valid)
		fmt.Fprint(t.Err, doubt)
	}
	if ofTargets.Err() != nil {
		return exit.Error{Code: exit.Config}
	}
	return nil
}

// verdictOfCheck returns the line that calls a file valid, and the line about the problems of its targets. Either may be empty.
func verdictOfCheck(path string, ofTargets conf.Diagnostics, where string) (valid, doubt string) {
	if ofTargets.Err() != nil {
		return "", fmt.Sprintf("%s would fail; see the errors %s.\n", path, where)
	}
	if len(ofTargets) > 0 {
		doubt = fmt.Sprintf("A run may still fail; see the warnings %s.\n", where)
	}
	return path + " is valid.\n", doubt
}

// describe prints one pipeline of the plan. brief leaves out what only the engine needs.
func describe(ctx context.Context, t *terminal.Terminal, p *plan.Pipeline, brief bool) {
	w := t.Out
	step := func(action string, from []int) {
		if brief || from == nil {
			fmt.Fprintf(w, "  %s\n", t.VertexName(action))
			return
		}
		fmt.Fprintf(w, "  %s <- %s\n", action, strings.Join(inputs(p, from), ", "))
	}
	if !brief {
		fmt.Fprintf(w, "pipeline-%d: parallelism %d, %s\n", p.ID, p.Parallelism, terminal.Counted(p.Slots(), "slot"))
	}
	step(p.Source.Action, nil)
	describeHosted(w, p.Source.Factory.Hosted)
	for _, s := range p.Source.Tables {
		schemaLine(w, s)
		describePushdown(w, s, p.Pushdown[s.Table()])
	}
	for _, transform := range p.Transforms {
		step(transform.Action, transform.Inputs)
		for _, s := range transform.Output() {
			schemaLine(w, s)
		}
	}
	for _, s := range p.Sinks {
		step(s.Action, s.Inputs)
		describeHosted(w, s.Factory.Hosted)
		fmt.Fprintf(w, "      guarantee: %s\n", jobview.GuaranteeText(p.Deliver(s)))
		for _, explanation := range s.DeletesFirst(ctx) {
			fmt.Fprintf(w, "      deletes first: %s\n", terminal.WithoutControls(explanation))
		}
		for _, table := range s.Tables {
			if ledger := table.LedgerSink; ledger != nil && s.Guarantee == plugin.Ledger && ledger.LedgerDDL() != "" {
				fmt.Fprintf(w, "      ledger, created if it does not exist:\n%s\n", indented(ledger.LedgerDDL(), "          "))
				break
			}
		}
	}
}

// describePushdown prints what the source leaves out of a table, if anything.
func describePushdown(w io.Writer, table *record.Schema, p plugin.Pushdown) {
	if len(p.Omitted) > 0 {
		read := slices.DeleteFunc(table.Names(), func(name string) bool { return slices.Contains(p.Omitted, name) })
		fmt.Fprintf(w, "      pushdown: columns (%s)\n", terminal.WithoutControls(strings.Join(read, ", ")))
	}
	if p.Condition != "" {
		fmt.Fprintf(w, "      pushdown: where %s\n", terminal.WithoutControls(p.Condition))
	}
}

func indented(text, by string) string {
	return by + strings.ReplaceAll(strings.TrimSpace(text), "\n", "\n"+by)
}

func inputs(p *plan.Pipeline, vertices []int) []string {
	out := make([]string, len(vertices))
	for i, v := range vertices {
		out[i] = p.Source.Action
		if v > 0 {
			out[i] = p.Transforms[v-1].Action
		}
	}
	return out
}

func schemaLine(w io.Writer, s *record.Schema) {
	cols := make([]string, len(s.Columns))
	for i, c := range s.Columns {
		cols[i] = c.Name + " " + c.Type.String()
		if c.NotNull {
			cols[i] += " NOT NULL"
		}
	}
	table := s.Table()
	if table == "" {
		table = "rows"
	}
	fmt.Fprintf(w, "      %s(%s)\n", table, strings.Join(cols, ", "))
	if s.PrimaryKey != nil {
		fmt.Fprintf(w, "      primary key (%s)\n", strings.Join(s.PrimaryKey.Columns, ", "))
	}
}

// printSample prints the rows that would reach each sink of a pipeline.
func printSample(ctx context.Context, t *terminal.Terminal, p *plan.Plan, pipeline *plan.Pipeline, n int) error {
	w := t.Out
	shown := 0
	err := task.Sample(ctx, p, pipeline, n, func(sink *plan.SinkNode, b *record.Batch) {
		shown += b.Rows()
		rows := terminal.Counted(b.Rows(), "row")
		if table := b.Schema.Table(); table != "" {
			rows += " of " + table
		}
		fmt.Fprintf(w, "  -> %s, %s\n", t.VertexName(sink.Action), rows)
		fmt.Fprintf(w, "      %s\n", strings.Join(b.Schema.Names(), " | "))
		for i := range b.Rows() {
			cells := make([]string, b.Data.NumCols())
			for c := range cells {
				cells[c] = "∅"
				if col := b.Data.Column(c); col.IsValid(i) {
					cells[c] = terminal.Printable(string(textvalue.Bind(b.Schema.Columns[c].Type, textvalue.Options{}, col)(nil, i)))
				}
			}
			fmt.Fprintf(w, "      %s %s\n", b.Kind(i).Short(), strings.Join(cells, " | "))
		}
	})
	switch {
	case errors.Is(err, context.Canceled):
		return fmt.Errorf("stopped: %w", err)
	case err == nil && shown == 0:
		fmt.Fprintf(w, "  no rows reached a sink (--sample %d)\n", n)
	}
	return err
}

// describeHosted prints the jar of a plugin in a plan, if it has one.
func describeHosted(w io.Writer, h *plugin.Hosted) {
	if h != nil {
		fmt.Fprintf(w, "      hosted: %s\n", terminal.WithoutControls(filepath.Base(h.Jar)))
	}
}
