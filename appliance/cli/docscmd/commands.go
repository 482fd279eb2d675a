package docscmd

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/seatunnel"
)

// commandsPage returns the reference page for all commands and flags.
func commandsPage(root *cobra.Command) string {
	var b strings.Builder
	b.WriteString(generated + "\n# Commands\n\n`seikan COMMAND --help` prints the same information. " +
		"[Command line](../job-files.md#run-a-job-file) explains how to use the commands in scripts.\n")
	root.InitDefaultCompletionCmd()
	for _, group := range root.Groups() {
		fmt.Fprintf(&b, "\n| %s | Purpose |\n|---|---|\n", group.ID)
		for _, c := range root.Commands() {
			if c.GroupID == group.ID && c.IsAvailableCommand() {
				fmt.Fprintf(&b, "| [%s](#seikan-%[1]s) | %s |\n", c.Name(), cell(c.Short))
			}
		}
	}
	writeSubcommands(&b, root, "##")
	b.WriteString("\n## Other names\n\nHelp does not list these commands. They keep their arguments, flags, output and exit codes.\n\n" +
		"| Other name | Command |\n|---|---|\n")
	writeOtherNames(&b, root)
	b.WriteString("\n## seatunnel.sh\n\nThe descriptions follow SeaTunnel's help text.\n\n| Flag | Description |\n|---|---|\n")
	for _, f := range seatunnel.Flags {
		fmt.Fprintf(&b, "| `%s` | %s |\n", strings.TrimSpace(strings.Join(f.Names, ", ")+" "+f.Arg), cell(f.Doc))
	}
	return b.String()
}

// writeSubcommands writes a section for every visible command below parent. Help texts are not Markdown, so they go into code blocks.
func writeSubcommands(b *strings.Builder, parent *cobra.Command, heading string) {
	for _, c := range parent.Commands() {
		if !c.IsAvailableCommand() {
			continue
		}
		fmt.Fprintf(b, "\n%s %s\n\n%s.\n\n```text\n%s\n", heading, c.CommandPath(), c.Short, c.UseLine())
		if c.Long != "" {
			fmt.Fprintf(b, "\n%s\n", strings.TrimSpace(c.Long))
		}
		if c.Example != "" {
			fmt.Fprintf(b, "\nExamples:\n%s\n", c.Example)
		}
		b.WriteString("```\n")
		writeFlags(b, c.LocalNonPersistentFlags(), "Flag")
		writeFlags(b, c.PersistentFlags(), "Flag (also for subcommands)")
		writeSubcommands(b, c, "###")
	}
}

// writeOtherNames writes a row for every other name of the commands below parent.
func writeOtherNames(b *strings.Builder, parent *cobra.Command) {
	for _, c := range parent.Commands() {
		if current := cmdline.CurrentName(c); current != "" {
			fmt.Fprintf(b, "| `%s` | `%s` |\n", c.CommandPath(), current)
			continue
		}
		for _, alias := range c.Aliases {
			fmt.Fprintf(b, "| `%s %s` | `%s` |\n", parent.CommandPath(), alias, c.CommandPath())
		}
		writeOtherNames(b, c)
	}
}

func writeFlags(b *strings.Builder, flags *pflag.FlagSet, title string) {
	if !flags.HasAvailableFlags() {
		return
	}
	fmt.Fprintf(b, "\n| %s | Description |\n|---|---|\n", title)
	flags.VisitAll(func(f *pflag.Flag) {
		if f.Hidden {
			return
		}
		value, usage := pflag.UnquoteUsage(f)
		name := strings.TrimSpace("--" + f.Name + " " + value)
		if f.Shorthand != "" {
			name = "-" + f.Shorthand + ", " + name
		}
		switch f.DefValue {
		case "", "false", "0", "0s", "[]":
		default:
			usage += " (default: `" + f.DefValue + "`)"
		}
		fmt.Fprintf(b, "| `%s` | %s |\n", cell(name), cell(strings.ReplaceAll(usage, "*", `\*`)))
	})
}
