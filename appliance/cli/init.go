package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"seikan/engine/conf"
	"seikan/engine/draft"
	"seikan/engine/option"
	"seikan/engine/plan"
)

func initCommand(t *terminal) *cobra.Command {
	var transforms []string
	var from string
	c := &cobra.Command{
		Use:   "init SOURCE SINK",
		Short: "Print a commented job file to start from",
		Long: "Init prints a job file with every option of the chosen plugins. Required options have an example and the mark FILL IN,\n" +
			"the others are commented out with their defaults. Once the marked places are filled in, seikan check accepts the file.\n\n" +
			"With --from, the options and the schema of the source are those of a file, a folder or a table. Nested fields get a Sql\n" +
			"transform that makes columns of them.",
		Example: "  seikan init LocalFile Jdbc > job.conf\n  seikan init LocalFile Jdbc --from customers.jsonl > job.conf\n  seikan init FakeSource Console --transform Sql --transform FilterRowKind",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 2 {
				return coded{exitUsage, errors.New("init expects two arguments, a source and a sink; seikan connectors lists them")}
			}
			return nil
		},
		ValidArgsFunction: completePlugins(func(index int) string { return []string{"source", "sink", "none"}[min(index, 2)] }),
		RunE: func(c *cobra.Command, args []string) error {
			var known map[string]*conf.Node
			if from != "" {
				var err error
				if known, err = blocksOf(c.Context(), t, args[0], from); err != nil {
					return err
				}
				if known["Sql"] != nil && !slices.Contains(transforms, "Sql") {
					transforms = append([]string{"Sql"}, transforms...)
				}
			}
			specs, err := chosen(args[0], transforms, args[1])
			if err != nil {
				return err
			}
			var text strings.Builder
			if err := writeJobFile(&text, specs, known); err != nil {
				return err
			}
			return t.printJobFile(text.String())
		},
	}
	c.Flags().StringArrayVarP(&transforms, "transform", "t", nil, "`NAME` of a transform between source and sink (repeatable)")
	c.Flags().StringVar(&from, "from", "", "`PLACE` of the data to read: a file, a folder, or a database with a table, as for seikan look")
	_ = c.RegisterFlagCompletionFunc("transform", completePlugins(func(int) string { return "transform" })) // the flag exists
	return c
}

// blocksOf returns the options that are known of the data at a place: those of its source and of the Sql transform.
func blocksOf(ctx context.Context, t *terminal, source, from string) (map[string]*conf.Node, error) {
	place, err := draft.ParsePlace(from)
	if err != nil {
		return nil, coded{exitUsage, err}
	}
	if place.Stream {
		return nil, coded{exitUsage, errors.New("--from expects a file, a folder or a database, not -")}
	}
	sight, err := draft.Look(ctx, place, copySize)
	if err != nil {
		return nil, err
	}
	if !strings.EqualFold(source, sight.Plugin) {
		return nil, coded{exitUsage, fmt.Errorf("%s is read by the source %s, not %s", from, sight.Plugin, source)}
	}
	if sight.Source == nil {
		return nil, fmt.Errorf("%s has several tables; name one of them:\n  %s", from, strings.Join(append(sight.Parts, sight.Tables...), "\n  "))
	}
	printNotes(t, sight)
	block, query := sight.Prepare(place.Name(), true)
	out := map[string]*conf.Node{sight.Plugin: block}
	if query != "" {
		out["Sql"] = &conf.Node{Kind: conf.Object, Fields: []*conf.Field{conf.Entry("query", query)}}
	}
	return out, nil
}

// chosen finds the specs of a source, transforms and a sink, in this order.
func chosen(source string, transforms []string, sink string) ([]*option.Spec, error) {
	var out []*option.Spec
	add := func(kind, name string) error {
		found, err := findSpecs(kind, name)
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

const fillIn = "FILL IN"

// writeJobFile writes the job file of a chain of plugins, a source first and a sink last. known has options of the source
// and of transforms, by plugin.
func writeJobFile(w io.Writer, specs []*option.Spec, known map[string]*conf.Node) error {
	f := &starter{}
	f.line("# Fill in the places marked " + fillIn + ", then: seikan check THIS_FILE --sample 5")
	f.line("# Lines that are commented out show the defaults. ${name} is replaced by -i name=value.")
	f.line("")
	f.open("env")
	f.line(`job.name = "my_job"`)
	f.line(`job.mode = "BATCH"`)
	f.line("parallelism = 1")
	for i := range plan.EnvSpec.Options {
		if o := &plan.EnvSpec.Options[i]; !slices.Contains([]string{"job.name", "job.mode", "parallelism"}, o.Key) {
			f.option(o, nil, false)
		}
	}
	f.close()
	edge := func(n int) string { return "rows" + strconv.Itoa(n+1) }
	section := ""
	for i, s := range specs {
		if s.Kind != section {
			if section != "" {
				f.close()
			}
			f.line("")
			f.open(s.Kind)
			section = s.Kind
		}
		f.line("# " + s.Summary)
		f.open(s.Name)
		if i > 0 {
			f.line("plugin_input = " + strconv.Quote(edge(i-1)))
		}
		if i < len(specs)-1 {
			f.line("plugin_output = " + strconv.Quote(edge(i)))
		}
		if block := known[s.Name]; block != nil && s.Kind != "sink" {
			f.known(s, block)
		} else {
			f.options(s)
		}
		f.close()
	}
	f.close()
	_, err := io.WriteString(w, f.String())
	return err
}

// starter writes a job file.
type starter struct {
	strings.Builder
	indent string
}

func (f *starter) line(text string) {
	f.WriteString(strings.TrimRight(f.indent+text, " ") + "\n")
}

func (f *starter) open(name string) {
	f.line(name + " {")
	f.indent += "  "
}

func (f *starter) close() {
	f.indent = f.indent[2:]
	f.line("}")
}

// options writes a plugin's options. Those of its example and required ones are set, the others are
// commented out.
func (f *starter) options(s *option.Spec) {
	example := exampleOf(s)
	needed := map[string]bool{}
	for _, r := range s.Rules {
		given := func(k string) bool { return example.Lookup(k) != nil }
		switch {
		case r.MustBeGiven():
			for _, k := range r.Keys() {
				needed[k] = true
			}
		case r.NeedsOne():
			key := r.Keys()[max(0, slices.IndexFunc(r.Keys(), given))]
			needed[key] = true
		}
	}
	for i := range s.Options {
		o := &s.Options[i]
		f.option(o, example.Lookup(o.Key), needed[o.Key])
	}
}

// known writes a plugin's options of which some are known. The others are commented out.
func (f *starter) known(s *option.Spec, block *conf.Node) {
	for i := range s.Options {
		f.option(&s.Options[i], block.Lookup(s.Options[i].Key), false)
	}
}

func (f *starter) option(o *option.Option, example *conf.Field, needed bool) {
	doc := strings.Join(strings.Fields(o.Description()), " ")
	if o.Type == option.Enum {
		doc += " One of " + strings.Join(o.Choices, ", ") + "."
	}
	if needed {
		doc = fillIn + ". " + doc
	}
	f.WriteString("\n")
	f.line("# " + strings.ReplaceAll(wrap(strings.TrimSpace(doc), "", 110-len(f.indent)), "\n", "\n"+f.indent+"# "))
	switch {
	case example != nil:
		text := strings.TrimRight(string(conf.Format(&conf.Node{Kind: conf.Object, Fields: []*conf.Field{{Key: o.Key, Value: example.Value}}})), "\n")
		f.line(strings.ReplaceAll(text, "\n", "\n"+f.indent))
	case needed:
		f.line(o.Key + " = " + valueText(o))
	case o.Default == nil && o.Example == "" && len(o.Fields) == 0:
		f.line("# " + o.Key + " = <" + o.Type.String() + ">")
	default:
		f.line("# " + o.Key + " = " + valueText(o))
	}
}

// exampleOf returns the plugin's example as a tree, which is empty if there is no example.
func exampleOf(s *option.Spec) *conf.Node {
	v, err := conf.Parse(s.Name, []byte(s.Example), conf.Options{})
	if err == nil && len(v.Fields) == 1 && v.Fields[0].Value.Kind == conf.Object {
		return v.Fields[0].Value
	}
	return &conf.Node{Kind: conf.Object}
}

// valueText returns a value for an option: its default, its example, or a placeholder of its type.
func valueText(o *option.Option) string {
	switch {
	case o.Default != nil:
		return o.DefaultText()
	case o.Example != "" && o.Type == option.String:
		return strconv.Quote(o.Example)
	case o.Example != "":
		return o.Example
	}
	switch o.Type {
	case option.Bool:
		return "false"
	case option.Int, option.Long:
		return fmt.Sprint(int64(max(o.Min, 0)))
	case option.Double:
		return fmt.Sprint(max(o.Min, 0))
	case option.Enum:
		return strconv.Quote(o.Choices[0])
	case option.List:
		return `["..."]`
	case option.Objects:
		return "[ { " + fields(o) + " } ]"
	case option.Map, option.Object:
		return "{ " + fields(o) + " }"
	case option.Schema:
		return "{ fields { id = bigint, name = string } }"
	}
	return `"..."`
}

// fields returns a few nested options, required ones first.
func fields(o *option.Option) string {
	const few = 4
	var must, may []string
	for i := range o.Fields {
		c := &o.Fields[i]
		if required(o.Rules, c.Key) {
			must = append(must, c.Key+" = "+valueText(c))
		} else if c.Type != option.Objects && c.Type != option.Object {
			may = append(may, c.Key+" = "+valueText(c))
		}
	}
	return strings.Join(append(must, may[:min(len(may), max(few-len(must), 0))]...), ", ")
}
