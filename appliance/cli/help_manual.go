package cli

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"seikan/appliance/cli/terminal"
	"seikan/web/manual"
)

const manualWidth = 100 // columns of text, unless the terminal is narrower

// addHelp adds cobra's help command, and makes it look in the manual for whatever is not a command.
func addHelp(root *cobra.Command, t *terminal.Terminal) {
	root.InitDefaultHelpCmd()
	commands := root.Commands()
	help := commands[len(commands)-1] // commands are not sorted
	describeCommand := help.Run
	help.Use = "help [COMMAND | WORDS | PAGE[#SECTION]]"
	help.Short = "Describe a command, or search the manual"
	help.Long = "Help describes a command, prints a page or a section of the manual, or searches the manual.\n" +
		"A search prints the section that clearly matches best, or else a short list.\n" +
		"If a page has the name of a command, add .md to its name."
	help.Example = "  seikan help copy\n  seikan help skip bad rows\n  seikan help sql.md"
	help.Run = nil
	help.RunE = func(c *cobra.Command, args []string) error {
		if _, rest, err := root.Find(args); err == nil && len(rest) == 0 {
			describeCommand(c, args)
			return nil
		}
		return printManual(t, strings.Join(args, " "))
	}
}

// printManual prints the page or section with an address, the section that clearly answers a question, or a list of those that may.
func printManual(t *terminal.Terminal, question string) error {
	width := min(cmp.Or(t.Out.Width(), manualWidth), manualWidth)
	if page, anchor, ok := manual.Resolve(question); ok {
		fmt.Fprint(t.Out, page.Plain(anchor, width))
		return nil
	}
	found := manual.Search(question, manual.ShortList)
	if len(found) == 0 {
		fmt.Fprintf(t.Out, "The manual has nothing about %q. seikan --help lists the commands, and these are the pages:\n", question)
		for _, p := range manual.Pages() {
			fmt.Fprintf(t.Out, "  %-48s %s\n", manual.Command(p.Name, ""), p.Title)
		}
		return nil
	}
	if best := found[0]; best.Wins {
		fmt.Fprintf(t.Out, "%s\nFrom the page %q: %s\n", best.Plain(width), best.Page.Title, manual.Command(best.Page.Name, ""))
		listSections(t, "\nSee also:", found[1:], width)
		return nil
	}
	listSections(t, fmt.Sprintf("The best matches for %q:", question), found, width)
	return nil
}

// listSections prints the title of each section, a line of its text, and the command that prints all of it.
func listSections(t *terminal.Terminal, heading string, found []manual.Match, width int) {
	const indent = "    "
	if len(found) > 0 {
		fmt.Fprintln(t.Out, heading)
	}
	for _, m := range found {
		title, anchor := m.Page.Title, ""
		if m.Section.Level > 1 {
			title += ": " + m.Section.Title
			anchor = m.Section.Anchor
		}
		fmt.Fprintf(t.Out, "\n%s\n", title)
		if line := m.Excerpt(width - len(indent)); line != "" {
			fmt.Fprintln(t.Out, indent+line)
		}
		fmt.Fprintln(t.Out, indent+manual.Command(m.Page.Name, anchor))
	}
}
