// Package docscmd is the hidden command seikan docs, which generates the reference pages of the manual.
package docscmd

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connectorscmd"
	"seikan/appliance/cli/terminal"
	"seikan/engine/jobfile/option"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/catalog"
)

// generated is the first line of every page that docs writes. It removes only pages that begin with it.
const generated = "<!-- Written by `make generate` from the code. Do not edit. -->\n"

// Command returns the hidden command seikan docs. newRoot returns a new tree of all commands.
func Command(t *terminal.Terminal, newRoot func() *cobra.Command) *cobra.Command {
	return &cobra.Command{
		Use:    "docs DIR",
		Short:  "Write the reference pages of the manual",
		Hidden: true,
		Args:   cmdline.ExactlyOne("a directory"),
		RunE: func(_ *cobra.Command, args []string) error {
			n, err := writeReference(args[0], newRoot())
			if err != nil {
				return fmt.Errorf("write the reference pages: %w", err)
			}
			fmt.Fprintf(t.Out, "%d pages in %s\n", n, args[0])
			return nil
		},
	}
}

// writeReference writes the index, the page of each plugin and those of the other references, and removes the pages of
// plugins that this build does not have.
func writeReference(dir string, root *cobra.Command) (int, error) {
	pages := map[string]string{"README.md": indexPage(), "env.md": specPage(plan.EnvSpec, sharedPart{}), "configuration.md": configurationPage(),
		"sql-functions.md": functionsPage(), "rest-api.md": restPage(), "error-codes.md": codesPage(),
		"sql-views.md": viewsPage(), "commands.md": commandsPage(root), "connectors.md": matrixPage(), "storage-keys.md": storageKeysPage(),
		"difference-codes.md": differencesPage(), "deviations.md": deviationsPage(), "type-mappings.md": typesPage(),
		"exit-codes.md": exitCodesPage(), "url-schemes.md": schemesPage(), "api-routes.md": apiRoutesPage()}
	for _, s := range plugin.Specs("") {
		pages[pageName(s)] = specPage(s, sharedPart{})
	}
	for _, f := range families() {
		f.addPages(pages)
	}
	for _, kind := range connectorscmd.Kinds {
		if err := os.MkdirAll(filepath.Join(dir, kind), 0o755); err != nil {
			return 0, err
		}
		old, err := filepath.Glob(filepath.Join(dir, kind, "*.md"))
		if err != nil {
			return 0, err
		}
		for _, path := range old {
			if pages[kind+"/"+filepath.Base(path)] != "" {
				continue
			}
			text, err := os.ReadFile(path)
			if err == nil && strings.HasPrefix(string(text), generated) {
				err = os.Remove(path)
			}
			if err != nil && !errors.Is(err, fs.ErrNotExist) {
				return 0, err
			}
		}
	}
	for name, text := range pages {
		if err := os.WriteFile(filepath.Join(dir, filepath.FromSlash(name)), []byte(text), 0o644); err != nil {
			return 0, err
		}
	}
	return len(pages), nil
}

func pageName(s *option.Spec) string { return s.Kind + "/" + s.Name + ".md" }

func indexPage() string {
	var b strings.Builder
	b.WriteString(generated + `
# Reference

These pages are generated from the code of this version.

| Page | What it lists |
|---|---|
| [Commands](commands.md) | Every command and flag |
| [Exit codes](exit-codes.md) | What the exit code of a command means |
| [URL schemes](url-schemes.md) | Every kind of URL that can be a source or a target |
| [Connector matrix](connectors.md) | Every source and sink, with its delivery guarantee and its promises |
| [env](env.md) | The options of the ` + "`env`" + ` block, which apply to the whole job |
| [File options](file-options.md) | The options for reading and writing files, on every kind of storage |
| [HTTP options](http-options.md) | The options that Http shares with the sources for web services |
| [Type mappings](type-mappings.md) | The type that each sink creates, and what the types of each system hold |
| [SQL functions](sql-functions.md) | Every function of the Sql transform |
| [REST API](rest-api.md) | Every call, with parameters, answers and status codes |
| [API routes](api-routes.md) | Every route of the console's API, with the role that it requires |
| [Views of the job history](sql-views.md) | Every view and column that [SQL](../sql.md) can query |
| [Sample queries](sql-samples.md) | Common questions about the job history, in SQL |
| [Storage keys](storage-keys.md) | Every key of the checkpoint and backup storage |
| [Error codes](error-codes.md) | Cause and fix of each code, such as CFG-081 |
| [Deviations from SeaTunnel's output](deviations.md) | Where a job file gives other output than in SeaTunnel |
| [Difference codes](difference-codes.md) | Every kind of difference in a [run report](../report.md) |
| [Configuration](configuration.md) | Every key of ` + "`seatunnel.yaml`, `hazelcast.yaml`" + ` and the other files that a node reads |

The tables below have the connectors and transforms of this build; ` + "`seikan connectors NAME`" + ` prints the same. Every plugin also takes
` + "`plugin_output` (formerly `result_table_name`), `plugin_input` (formerly `source_table_name`) and `parallelism`" + `: see
[wiring](../job-files.md#wiring).
`)
	for _, kind := range connectorscmd.Kinds {
		fmt.Fprintf(&b, "\n## %ss\n\n| Name | |\n|---|---|\n", strings.ToUpper(kind[:1])+kind[1:])
		for _, s := range plugin.Specs(kind) {
			fmt.Fprintf(&b, "| [%s](%s) | %s |\n", s.Name, pageName(s), cell(s.Summary))
		}
	}
	missingPlugins(&b)
	return b.String()
}

// missingPlugins lists what only SeaTunnel has, first the plugins that something else can stand in for.
func missingPlugins(b *strings.Builder) {
	var others, order []string
	replaced := map[string][]string{}
	for _, e := range catalog.All() {
		switch {
		case e.Supported:
		case e.Instead == "":
			others = append(others, e.Name)
		default:
			if replaced[e.Instead] == nil {
				order = append(order, e.Instead)
			}
			replaced[e.Instead] = append(replaced[e.Instead], e.Name)
		}
	}
	b.WriteString("\n## Not supported\n\nThese connectors and transforms of SeaTunnel 2.3.9 are not built in. Run a connector [from its jar](../connectors/hosted.md), or use\nthe alternative below.\n\n| Plugin | Instead |\n|---|---|\n")
	for _, instead := range order {
		fmt.Fprintf(b, "| %s | %s |\n", strings.Join(slices.Compact(replaced[instead]), ", "), cell(instead))
	}
	if len(others) > 0 {
		fmt.Fprintf(b, "| %s | |\n", strings.Join(slices.Compact(others), ", "))
	}
}

func specPage(s *option.Spec, shared sharedPart) string {
	var b strings.Builder
	title := s.Name + " " + s.Kind
	if s.Name == s.Kind {
		title = s.Name
	}
	fmt.Fprintf(&b, "%s\n# %s\n\n%s\n", generated, title, s.Summary)
	for _, p := range paragraphsOf(s) {
		if p != "" && !slices.Contains(paragraphsOf(&shared.Spec), p) {
			fmt.Fprintf(&b, "\n%s\n", p)
		}
	}
	if s.Example != "" {
		fmt.Fprintf(&b, "\n```hocon\n%s\n```\n", s.Example)
	}
	if delivery := connectorscmd.DeliveryOf(s); delivery != "" {
		fmt.Fprintf(&b, "\nDelivery: %s ([guarantees](../../how-seikan-works.md#delivery-guarantees)).\n", delivery)
	}
	b.WriteString("\n## Options\n")
	if shared.link != "" {
		fmt.Fprintf(&b, "\nMost options are in %s. %s adds these:\n", shared.link, s.Name)
	}
	own := slices.DeleteFunc(slices.Clone(s.Options), func(o option.Option) bool { return shared.Find(o.Key) != nil })
	optionTable(&b, own, s.Options, s.Rules, "")
	return b.String()
}

// optionTable writes some or all of the options of a level, its rules, and then the levels below.
func optionTable(b *strings.Builder, options, level []option.Option, rules []option.Rule, path string) {
	if len(options) == 0 {
		b.WriteString("\nNone.\n")
		return
	}
	b.WriteString("\n| Option | Type | Default | |\n|---|---|---|---|\n")
	for _, o := range options {
		def := "`" + strings.ReplaceAll(o.DefaultText(), "`", "'") + "`"
		switch {
		case option.IsRequired(rules, o.Key):
			def = "**required**"
		case o.Default == nil:
			def = ""
		}
		doc := o.Description()
		if len(o.Choices) > 0 {
			doc += " One of `" + strings.Join(o.Choices, "`, `") + "`."
		}
		doc += o.CopyNote()
		if o.Example != "" {
			doc += " Example: `" + o.Example + "`."
		}
		if o.Sensitive {
			doc += " Secret: masked wherever it is shown."
		}
		if len(o.Aliases) > 0 {
			lead := " Formerly `"
			if o.AnyName {
				lead = " Also `"
			}
			doc += lead + strings.Join(o.Aliases, "`, `") + "`."
		}
		if len(o.Fields) > 0 {
			doc += " Its options are below."
		}
		fmt.Fprintf(b, "| `%s` | %s | %s | %s |\n", o.Key, o.Type, cell(def), cell(strings.TrimSpace(doc)))
	}
	ruleList(b, rules, false)
	for _, o := range options {
		if len(o.Fields) == 0 {
			continue
		}
		fmt.Fprintf(b, "\n### `%s`\n", path+o.Key)
		if sameFields(o.Fields, level) {
			b.WriteString("\nEach block takes the options above, except those that hold blocks themselves.\n")
			ruleList(b, o.Rules, true)
			continue
		}
		if o.PerTable {
			b.WriteString("\nEach block takes `" + plugin.TablePath + "`, the table's name as `database.table` or `database.schema.table`, and the options above.\n")
			continue
		}
		optionTable(b, o.Fields, o.Fields, o.Rules, path+o.Key+".")
	}
}

// ruleList writes rules as sentences. What the table's "required" says is left out unless all
// is set.
func ruleList(b *strings.Builder, rules []option.Rule, all bool) {
	var out []string
	for _, r := range rules {
		if all || !r.MustBeGiven() {
			text := r.Text()
			out = append(out, "- "+strings.ToUpper(text[:1])+text[1:]+".")
		}
	}
	if len(out) > 0 {
		fmt.Fprintf(b, "\n%s\n", strings.Join(out, "\n"))
	}
}

// sameFields reports whether every nested option is one of the level above as well.
func sameFields(fields, above []option.Option) bool {
	keys := map[string]bool{}
	for _, o := range above {
		keys[o.Key] = true
	}
	for _, o := range fields {
		if !keys[o.Key] {
			return false
		}
	}
	return true
}

// cell makes text fit into a cell of a Markdown table.
func cell(text string) string {
	return strings.ReplaceAll(strings.Join(strings.Fields(text), " "), "|", `\|`)
}
