package cmdline

import (
	"strings"

	"github.com/spf13/cobra"
)

func init() {
	cobra.EnableCommandSorting = false // help lists commands in the order in which they are added, the most common first
}

// AddGroup adds commands that help lists under a title, and returns the ID of their group.
func AddGroup(parent *cobra.Command, title string, commands ...*cobra.Command) string {
	parent.AddGroup(&cobra.Group{ID: title, Title: title + ":"})
	for _, c := range commands {
		c.GroupID = title
	}
	parent.AddCommand(commands...)
	return title
}

// currentNameKey is the annotation of a command that AsOtherName has hidden.
const currentNameKey = "current name"

// AsOtherName makes c a hidden command that is kept for scripts. use replaces the first word of its usage line, and
// current is what help shows instead, without "seikan".
func AsOtherName(c *cobra.Command, use, current string) *cobra.Command {
	c.Use = use + strings.TrimPrefix(c.Use, c.Name())
	c.Hidden = true
	c.Annotations = map[string]string{currentNameKey: "seikan " + current}
	c.Long = "This command is another name for seikan " + current + ", whose help describes it."
	c.Example = ""
	return c
}

// CurrentName returns the command that help shows instead of c, or "" if c is not another name of a command.
func CurrentName(c *cobra.Command) string { return c.Annotations[currentNameKey] }

// JobArgumentHelp states the rule of pickRun.
const JobArgumentHelp = `JOB is the ID of a run, or the name of a job. A name means the run that has not ended or, if all have ended, the newest one.
If several have not ended, the command lists them and changes nothing.`
