package cli

import (
	"github.com/spf13/cobra"
)

func submitCommand(t *terminal, p *clusterTarget, output *string) *cobra.Command {
	var r clusterRun
	var wait bool
	c := &cobra.Command{Use: "submit FILE", Short: "Submit a job file, with the variables, includes and environment of this machine", Args: exactlyOne("a job file"),
		RunE: func(c *cobra.Command, args []string) error {
			r.file, r.place = args[0], *p
			if err := checkID(r.id); err != nil {
				return coded{exitUsage, err}
			}
			return send(c.Context(), t, r, wait, *output)
		}}
	f := c.Flags()
	f.StringArrayVarP(&r.variables, "variable", "i", nil, "set `key=value` for ${key} in the file (repeatable)")
	f.StringVarP(&r.name, "name", "n", "", "job name; overrides env.job.name")
	f.StringVar(&r.id, "job-id", "", "`ID` for the job, a number")
	f.BoolVarP(&wait, "wait", "w", false, "wait for the job to end; Ctrl-C cancels the job")
	strictFlag(c, &r.runRequest)
	return c
}
