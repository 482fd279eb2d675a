package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"slices"
	"strings"
	"unicode"

	"github.com/spf13/cobra"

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

func checkCommand(t *terminal) *cobra.Command {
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
		Args:    exactlyOne("a job file"),
		RunE: func(c *cobra.Command, args []string) error {
			if sample < 0 {
				return coded{exitUsage, fmt.Errorf("--sample %d: expected a number of rows", sample)}
			}
			info, err := os.Stat(args[0])
			isFolder := err == nil && info.IsDir()
			switch {
			case sample > 0 && (isFolder || *output == "json"):
				return coded{exitUsage, errors.New("--sample needs one job file, and prints no JSON")}
			case isFolder:
				return checkFolder(c.Context(), t, args[0], variables, *output)
			case *output == "json":
				return checkFiles(c.Context(), t, "", args, variables, *output)
			}
			t.ownWords = t.out.screen
			o := checkOptions{variables: variables, sample: sample, verdictFirst: t.out.screen, brief: t.out.screen && !verbose}
			return checkFile(c.Context(), t, args[0], o)
		},
	}
	c.Flags().StringArrayVarP(&variables, "variable", "i", nil, "set `key=value` for ${key} in the file (repeatable)")
	output = outputFlag(c)
	c.Flags().BoolVarP(&verbose, "verbose", "v", false, "on a terminal, also print the pipelines, their slots and the engine's names")
	c.Flags().IntVar(&sample, "sample", 0, "also read `N` rows, run them through the transforms and print what each sink would receive")
	return c
}

// checkOptions say how a file is checked.
type checkOptions struct {
	variables []string
	sample    int  // rows to print
	lenient   bool // see jobs.Draft

	verdictFirst bool // scripts find it on the last line instead
	brief        bool // without pipelines and the names of vertices
}

// checkFile checks a file and prints the plan, or all problems. The error it returns has been printed.
func checkFile(ctx context.Context, t *terminal, path string, o checkOptions) error {
	if o.verdictFirst {
		t.hold()
		defer t.release("") // the errors of an invalid file are its verdict
	}
	if o.brief {
		t.names.Store(&wording.Names{})
	}
	file, err := loadFile(t, path, o.variables, false)
	if err == nil {
		err = submit.Unsupported(file, nil).Err()
	}
	if err != nil {
		t.show(err, submit.Excerpts(file))
		return coded{code: exitConfig}
	}
	draft := jobs.Draft{File: file, Path: absolutePath(path), NeedsTargets: true, Lenient: o.lenient}
	var handler slog.Handler = newLogHandler(t, slog.LevelWarn)
	if t.err.screen {
		handler = wordedHandler{plainHandler{t: t, level: slog.LevelWarn}, t}
	}
	draft.Log = slog.New(findingHandler{handler, t, true})
	return local.WithService(ctx, draft.Log, func(service *jobs.Service) error { return checkDraft(ctx, t, service, draft, path, o) })
}

func checkDraft(ctx context.Context, t *terminal, service *jobs.Service, draft jobs.Draft, path string, o checkOptions) error {
	file := draft.File
	ctx, used := cloud.WithIdentities(ctx)
	p, ofTargets, err := service.Check(ctx, draft)
	for _, name := range used.Names() {
		fmt.Fprintf(t.out, "identity: %s\n", withoutControls(name))
	}
	if err != nil {
		t.show(err, submit.Excerpts(file))
		return coded{code: exitConfig}
	}
	nameFlows(t, p)
	if problems := slices.Concat(p.Warnings, ofTargets); len(problems) > 0 {
		t.show(problems, submit.Excerpts(file))
	}
	t.remarks.logRest(draft.Log, p.Differences)
	t.showNotes(p.Notes)
	valid, doubt := verdictOfCheck(path, ofTargets, "below")
	t.release(valid + doubt)
	for _, pipeline := range p.Pipelines {
		describe(ctx, t, pipeline, o.brief)
		if o.sample > 0 {
			if err := printSample(ctx, t, p, pipeline, o.sample); err != nil {
				t.show(fmt.Errorf("sample of pipeline %d: %w", pipeline.ID, err), submit.Excerpts(file))
				return coded{code: exitFailed}
			}
		}
	}
	if !o.verdictFirst {
		valid, doubt = verdictOfCheck(path, ofTargets, "above")
		fmt.Fprint(t.out, valid)
		fmt.Fprint(t.err, doubt)
	}
	if ofTargets.Err() != nil {
		return coded{code: exitConfig}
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
func describe(ctx context.Context, t *terminal, p *plan.Pipeline, brief bool) {
	w := t.out
	step := func(action string, from []int) {
		if brief || from == nil {
			fmt.Fprintf(w, "  %s\n", t.vertexName(action))
			return
		}
		fmt.Fprintf(w, "  %s <- %s\n", action, strings.Join(inputs(p, from), ", "))
	}
	if !brief {
		fmt.Fprintf(w, "pipeline-%d: parallelism %d, %s\n", p.ID, p.Parallelism, counted(p.Slots(), "slot"))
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
		fmt.Fprintf(w, "      guarantee: %s\n", guaranteeText(p.Deliver(s)))
		for _, explanation := range s.DeletesFirst(ctx) {
			fmt.Fprintf(w, "      deletes first: %s\n", withoutControls(explanation))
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
		fmt.Fprintf(w, "      pushdown: columns (%s)\n", withoutControls(strings.Join(read, ", ")))
	}
	if p.Condition != "" {
		fmt.Fprintf(w, "      pushdown: where %s\n", withoutControls(p.Condition))
	}
}

func guaranteeText(d plan.Delivery) string {
	switch {
	case d.Unverified:
		return d.Reason
	case d.ExactlyOnce:
		return "exactly-once: " + d.Reason
	}
	return "at-least-once: " + d.Reason
}

// printable replaces control characters, which could steer the terminal, and shortens long values.
func printable(text string) string {
	const limit = 200 // characters
	text = withoutControls(text)
	if runes := []rune(text); len(runes) > limit {
		text = string(runes[:limit]) + "…"
	}
	return text
}

func withoutControls(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return '·'
		}
		return r
	}, strings.ToValidUTF8(text, "·"))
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
func printSample(ctx context.Context, t *terminal, p *plan.Plan, pipeline *plan.Pipeline, n int) error {
	w := t.out
	shown := 0
	err := task.Sample(ctx, p, pipeline, n, func(sink *plan.SinkNode, b *record.Batch) {
		shown += b.Rows()
		rows := counted(b.Rows(), "row")
		if table := b.Schema.Table(); table != "" {
			rows += " of " + table
		}
		fmt.Fprintf(w, "  -> %s, %s\n", t.vertexName(sink.Action), rows)
		fmt.Fprintf(w, "      %s\n", strings.Join(b.Schema.Names(), " | "))
		for i := range b.Rows() {
			cells := make([]string, b.Data.NumCols())
			for c := range cells {
				cells[c] = "∅"
				if col := b.Data.Column(c); col.IsValid(i) {
					cells[c] = printable(string(textvalue.Bind(b.Schema.Columns[c].Type, textvalue.Options{}, col)(nil, i)))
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
