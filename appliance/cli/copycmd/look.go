package copycmd

import (
	"context"
	"errors"
	"log/slog"

	"github.com/spf13/cobra"

	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/terminal"
	"seikan/engine/foundation/report"
	"seikan/engine/manage/jobgen"
	"seikan/engine/manage/profile"
	"seikan/engine/record"
	"seikan/engine/record/infer"
)

// lookSize is how many bytes of large data look reads. It takes about a quarter of a second.
const lookSize = 16 << 20

// LookCommand returns seikan look.
func LookCommand(t *terminal.Terminal) *cobra.Command {
	c := &cobra.Command{
		Use:   "look PLACE",
		Short: "Show what is in a file, a folder or a table",
		Long: "Look shows the format of the data, its columns with their types, nulls, smallest and largest values, and the first rows.\n" +
			"PLACE is a path or a URL, as for seikan copy, or - for standard input. For several files, it also shows how they differ. Above 16 MB,\n" +
			"it reads a sample from all parts.",
		Example: lookExamples,
		Args:    cmdline.ExactlyOne("a file, a folder or a database"),
	}
	output := cmdline.OutputFlag(c)
	var given corrections
	given.addFlags(c.Flags(), "the source", "that a database runs")
	c.RunE = func(c *cobra.Command, args []string) error {
		wanted, err := given.parse(t, args[0], "")
		if err == nil && wanted.Query != "" {
			err = errors.New("look runs --query in databases only; for other data, use seikan copy PLACE - --query")
		}
		if err != nil {
			return exit.Error{Code: exit.Usage, Err: err}
		}
		v, err := look(c.Context(), t, wanted.From, wanted.Types.ByName())
		if err != nil {
			t.Show(err, nil)
			return exit.Error{Code: exit.Failed}
		}
		if *output == "json" {
			return terminal.PrintJSON(t, v.view())
		}
		v.print(t)
		return nil
	}
	return c
}

// lookResult is what look has found.
type lookResult struct {
	sight  *jobgen.Inspection
	tables []*profile.Table
	notes  []string
	// differences are those that a copy of the source would report. notes has their texts.
	differences []report.Difference
}

// look looks at a place, and at a sample of its rows as a job would read them.
func look(ctx context.Context, t *terminal.Terminal, place jobgen.Endpoint, types map[string]record.Type) (*lookResult, error) {
	remove, err := Fetch(ctx, t, &place)
	defer remove()
	if err != nil {
		return nil, err
	}
	sight, err := jobgen.Inspect(ctx, place, lookSize, infer.Target{Types: types})
	if err != nil || sight.Source == nil {
		return &lookResult{sight: sight}, err
	}
	warnings := &warningList{}
	log := slog.New(terminal.WordedHandler{Handler: warnings, Terminal: t})
	var differences report.Set
	tables, err := profile.Of(ctx, sight.Source, lookSize, log, &differences)
	for _, d := range sight.Differences.List() {
		differences.Report(log, d)
	}
	notes := append(t.RenderAll(sight.Notes), warnings.texts...)
	return &lookResult{sight, tables, notes, differences.List()}, err
}
