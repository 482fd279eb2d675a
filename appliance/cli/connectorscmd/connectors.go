// Package connectorscmd is seikan connectors, which lists the plugins and their options.
package connectorscmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/terminal"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/catalog"
)

// Kinds are the kinds of plugins, in the order of a job file.
var Kinds = []string{"source", "transform", "sink"}

// Command returns seikan connectors.
func Command(t *terminal.Terminal) *cobra.Command {
	var kind string
	c := &cobra.Command{
		Use:               "connectors [NAME]",
		Short:             "List the sources, transforms and sinks of this build, or show the options of one",
		Example:           "  seikan connectors\n  seikan connectors LocalFile --kind sink",
		Aliases:           []string{"connector", "plugins"},
		ValidArgsFunction: CompletePlugins(func(int) string { return "" }),
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) > 1 {
				return exit.Error{Code: exit.Usage, Err: errors.New("connectors expects at most one argument, the name of a plugin")}
			}
			return nil
		},
	}
	output := cmdline.OutputFlag(c)
	c.RunE = func(c *cobra.Command, args []string) error {
		if kind != "" && !slices.Contains(Kinds, kind) {
			return exit.Error{Code: exit.Usage, Err: fmt.Errorf("--kind %s: expected source, transform or sink", kind)}
		}
		switch {
		case *output == "json" && len(args) == 0:
			return terminal.PrintJSON(t, viewSpecs(append(plugin.Specs(kind), hostedSpecs(kind)...), false))
		case *output == "json":
			specs, err := FindSpecs(c.Context(), kind, args[0])
			if err != nil {
				return err
			}
			return terminal.PrintJSON(t, viewSpecs(specs, true))
		case len(args) == 0:
			return listConnectors(t, kind)
		}
		return Show(c.Context(), t, kind, args[0])
	}
	c.Flags().StringVarP(&kind, "kind", "k", "", "source, transform or sink only")
	_ = c.RegisterFlagCompletionFunc("kind", cobra.FixedCompletions(Kinds, cobra.ShellCompDirectiveNoFileComp)) // the flag exists
	return c
}

// CompletePlugins completes plugin names; kind returns the kind of plugin for the argument at an index.
func CompletePlugins(kind func(index int) string) cobra.CompletionFunc {
	return func(_ *cobra.Command, args []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
		return pluginNames(kind(len(args))), cobra.ShellCompDirectiveNoFileComp
	}
}

// pluginNames returns the names of a kind, or of all kinds, without duplicates.
func pluginNames(kind string) []string {
	var names []string
	for _, s := range plugin.Specs(kind) {
		names = append(names, s.Name)
	}
	return slices.Compact(names)
}

func listConnectors(t *terminal.Terminal, kind string) error {
	w := tabwriter.NewWriter(t.Out, 0, 0, 2, ' ', 0)
	for _, k := range Kinds {
		if kind != "" && kind != k {
			continue
		}
		for _, s := range plugin.Specs(k) {
			fmt.Fprintf(w, "%s\t%s\t%s\n", k, s.Name, s.Summary)
		}
	}
	for _, s := range hostedSpecs(kind) {
		fmt.Fprintf(w, "%s\t%s\t%s\n", s.Kind, s.Name, s.Summary)
	}
	return w.Flush()
}

// hostedSpecs lists the hosted plugins of a kind, or of all kinds, without their options.
func hostedSpecs(kind string) (out []*option.Spec) {
	for _, h := range plugin.HostedPlugins() {
		if kind == "" || kind == h.Kind {
			out = append(out, catalog.HostedSpec(h))
		}
	}
	return out
}

// FindSpecs returns the options of the built-in and hosted plugins with a name, whatever its case. kind "" means all kinds.
func FindSpecs(ctx context.Context, kind, name string) ([]*option.Spec, error) {
	var found []*option.Spec
	for _, s := range plugin.Specs(kind) {
		if strings.EqualFold(s.Name, name) && plugin.FindHosted(s.Kind, name) == nil {
			found = append(found, s)
		}
	}
	for _, k := range Kinds {
		if h := plugin.FindHosted(k, name); h != nil && (kind == "" || kind == k) {
			spec, err := catalog.DescribeHosted(ctx, h)
			if err != nil {
				return nil, err
			}
			spec.Doc = "Jar: " + h.Jar
			found = append(found, spec)
		}
	}
	if len(found) > 0 {
		return found, nil
	}
	for _, k := range Kinds {
		if err := plugin.WhyNotHosted(k, name); err != nil && (kind == "" || kind == k) {
			return nil, exit.Error{Code: exit.NotFound, Err: err}
		}
		if missing, ok := catalog.Missing(k, name); ok && (kind == "" || kind == k) {
			text := fmt.Sprintf("%s is not supported: %s. %s", missing.Name, missing.Availability(), missing.Instead)
			return nil, exit.Error{Code: exit.NotFound, Err: errors.New(strings.TrimSpace(text))}
		}
	}
	what := kind
	if kind == "" {
		what = "plugin"
	}
	err := fmt.Errorf("%s %q not found; seikan connectors lists all", what, name)
	if near := option.Nearest(name, pluginNames(kind)); near != "" {
		err = fmt.Errorf("%s %q not found; did you mean %q?", what, name, near)
	}
	return nil, exit.Error{Code: exit.NotFound, Err: err}
}

// Show prints the options of the plugins that FindSpecs returns.
func Show(ctx context.Context, t *terminal.Terminal, kind, name string) error {
	specs, err := FindSpecs(ctx, kind, name)
	if err != nil {
		return err
	}
	for i, s := range specs {
		if i > 0 {
			fmt.Fprintln(t.Out)
		}
		printSpec(t, s)
	}
	return nil
}

func printSpec(t *terminal.Terminal, s *option.Spec) {
	fmt.Fprintf(t.Out, "%s %s: %s\n", s.Kind, s.Name, s.Summary)
	if s.Doc != "" {
		fmt.Fprintf(t.Out, "\n%s\n", option.Wrap(s.Doc, "", 120))
	}
	if delivery := DeliveryOf(s); delivery != "" {
		fmt.Fprintf(t.Out, "\nDelivery: %s\n", delivery)
	}
	fmt.Fprintln(t.Out)
	printOptions(t, s.Options, s.Rules, "  ")
	if s.Example != "" {
		fmt.Fprintf(t.Out, "\nExample:\n  %s\n", strings.ReplaceAll(s.Example, "\n", "\n  "))
	}
}

// DeliveryOf returns what a native sink guarantees, or "" for other plugins.
func DeliveryOf(s *option.Spec) string {
	if f, ok := plugin.FindSink(s.Name); ok && s.Kind == "sink" && f.Hosted == nil {
		return catalog.DeliveryOf(f).String()
	}
	return ""
}

// PromisesOf returns the promises of a sink, or nil for other plugins.
func PromisesOf(s *option.Spec) plugin.Promises {
	if f, ok := plugin.FindSink(s.Name); ok && s.Kind == "sink" {
		return f.Promises
	}
	return nil
}

func printOptions(t *terminal.Terminal, options []option.Option, rules []option.Rule, indent string) {
	for _, o := range options {
		fmt.Fprintf(t.Out, "%s%s (%s)\n", indent, o.Key, strings.Join(notes(&o, rules), ", "))
		if doc := o.Description() + o.CopyNote(); doc != "" {
			fmt.Fprintln(t.Out, option.Wrap(doc, indent+"    ", 120))
		}
		if o.PerTable { // the same options again
			printOptions(t, o.Fields[:1], nil, indent+"    ")
			continue
		}
		printOptions(t, o.Fields, o.Rules, indent+"    ")
	}
	for _, r := range rules {
		if !r.MustBeGiven() {
			fmt.Fprintf(t.Out, "%srule: %s\n", indent, r.Text())
		}
	}
}

// notes returns the type, default and other properties of an option.
func notes(o *option.Option, rules []option.Rule) []string {
	out := []string{typeText(o)}
	switch {
	case option.IsRequired(rules, o.Key):
		out = append(out, "required")
	case o.Default != nil:
		out = append(out, "default "+o.DefaultText())
	}
	if o.Sensitive {
		out = append(out, "secret")
	}
	if len(o.Aliases) > 0 {
		lead := "formerly "
		if o.AnyName {
			lead = "also "
		}
		out = append(out, lead+strings.Join(o.Aliases, ", "))
	}
	if o.Since != "" {
		out = append(out, "since "+o.Since)
	}
	return out
}

func typeText(o *option.Option) string {
	if o.Type == option.Enum {
		return strings.Join(o.Choices, " | ")
	}
	return o.Type.String()
}
