package copycmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"seikan/appliance/cli/connectorscmd"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/terminal"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/manage/jobgen"
	"seikan/engine/record/infer"
)

// InitCommand returns seikan init.
func InitCommand(t *terminal.Terminal) *cobra.Command {
	var transforms []string
	var from string
	var given corrections
	c := &cobra.Command{
		Use:   "init SOURCE SINK",
		Short: "Print a commented job file to start from",
		Long: "Init prints a job file with every option of the chosen plugins. Required options have an example and the mark FILL IN,\n" +
			"the others are commented out with their defaults. Once the marked values are filled in, seikan check accepts the file.\n\n" +
			"With --from, the options and the schema of the source are those of a file, a folder or a table. Nested fields get a Sql\n" +
			"transform that flattens them into columns.",
		Example: "  seikan init LocalFile Jdbc > job.conf\n  seikan init LocalFile Jdbc --from customers.jsonl > job.conf\n  seikan init FakeSource Console --transform Sql --transform FilterRowKind",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 2 {
				return exit.Error{Code: exit.Usage, Err: errors.New("init expects two arguments, a source and a sink; seikan connectors lists them")}
			}
			return nil
		},
		ValidArgsFunction: connectorscmd.CompletePlugins(func(index int) string {
			switch index {
			case 0:
				return "source"
			case 1:
				return "sink"
			}
			return "none"
		}),
		RunE: func(c *cobra.Command, args []string) error {
			var known map[string]*conf.Node
			if from != "" {
				var err error
				if known, err = blocksOf(c.Context(), t, args[0], from, given); err != nil {
					return err
				}
				if known["Sql"] != nil && !slices.Contains(transforms, "Sql") {
					transforms = append([]string{"Sql"}, transforms...)
				}
			}
			specs, err := chosen(c.Context(), args[0], transforms, args[1])
			if err != nil {
				return err
			}
			var text strings.Builder
			if err := jobgen.WriteStarter(&text, specs, known); err != nil {
				return err
			}
			return t.PrintJobFile(text.String())
		},
	}
	c.Flags().StringArrayVarP(&transforms, "transform", "t", nil, "`NAME` of a transform between source and sink (repeatable)")
	c.Flags().StringVar(&from, "from", "", "`PLACE` of the data to read: a file, a folder, or a database with a table, as for seikan look")
	given.addFlags(c.Flags(), "the source of --from", "for the source of --from, as for seikan copy")
	_ = c.RegisterFlagCompletionFunc("transform", connectorscmd.CompletePlugins(func(int) string { return "transform" })) // the flag exists
	return c
}

// blocksOf returns the options that are known of the data at a place: those of its source and of the Sql transform.
func blocksOf(ctx context.Context, t *terminal.Terminal, source, from string, given corrections) (map[string]*conf.Node, error) {
	wanted, err := given.parse(t, from, "")
	if err != nil {
		return nil, exit.Error{Code: exit.Usage, Err: err}
	}
	place := wanted.From
	if !strings.EqualFold(source, place.Scheme.Plugin) {
		return nil, exit.Error{Code: exit.Usage, Err: fmt.Errorf("the data is read by the source %s, not %s", place.Scheme.Plugin, source)}
	}
	remove, err := Fetch(ctx, t, &place)
	defer remove()
	if err != nil {
		return nil, err
	}
	target := infer.Target{Types: wanted.Types.ByName(), Flat: wanted.Query == ""}
	sight, err := jobgen.Inspect(ctx, place, jobgen.LargeSample, target)
	if err != nil {
		return nil, err
	}
	if sight.Source == nil {
		return nil, sight.SeveralTables()
	}
	block, notes := sight.SourceBlock(place.Name(), true)
	terminal.PrintNotes(t, t.RenderAll(append(sight.Notes, notes...))...)
	out := map[string]*conf.Node{sight.Plugin: block}
	if query := cmp.Or(wanted.Query, sight.FlatQuery(place.Name())); query != "" {
		out["Sql"] = conf.ObjectOf("query", query)
	}
	return out, nil
}

// chosen finds the specs of a source, transforms and a sink, in this order.
func chosen(ctx context.Context, source string, transforms []string, sink string) ([]*option.Spec, error) {
	var out []*option.Spec
	add := func(kind, name string) error {
		found, err := connectorscmd.FindSpecs(ctx, kind, name)
		if err == nil {
			out = append(out, found[0])
		}
		return err
	}
	if err := add("source", source); err != nil {
		return nil, err
	}
	for _, name := range transforms {
		if err := add("transform", name); err != nil {
			return nil, err
		}
	}
	return out, add("sink", sink)
}
