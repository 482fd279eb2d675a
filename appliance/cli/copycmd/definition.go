package copycmd

import (
	"context"
	"errors"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/terminal"
	"seikan/engine/manage/jobgen"
)

// AddFlags lets verify take the flags that define a copy, and returns their names. They are hidden, because their help speaks
// of writing. A flag that verify has itself keeps its meaning.
func AddFlags(c *cobra.Command, copied *Request) (names []string) {
	ofCopy := pflag.NewFlagSet("copy", pflag.ContinueOnError)
	copied.addJobFlags(ofCopy)
	ofCopy.VisitAll(func(f *pflag.Flag) {
		if c.Flags().Lookup(f.Name) == nil {
			f.Hidden = true
			c.Flags().AddFlag(f)
			names = append(names, f.Name)
		}
	})
	return names
}

// TextToCompare returns the job file of a copy. code is the exit code if there is an error.
func (r *Request) TextToCompare(ctx context.Context, t *terminal.Terminal, c jobgen.Copy, keys []string) (text []byte, code int, _ error) {
	if c.IsDatabase() {
		d, code, err := r.defineDatabase(ctx, t, c)
		if err != nil {
			return nil, code, err
		}
		if text, err = d.Text(); err != nil {
			return nil, exit.Usage, err
		}
		return text, exit.Failed, d.Check(ctx)
	}
	r.keys = keys
	if err := r.defineTable(&c); err != nil {
		return nil, exit.Usage, err
	}
	j, err := c.ToCompare(ctx)
	if errors.As(err, new(jobgen.UsageError)) {
		return nil, exit.Usage, err
	}
	if err != nil {
		return nil, exit.Failed, err
	}
	terminal.PrintNotes(t, t.RenderAll(j.Notes)...) // they say what is not compared, such as skipped sheets
	return j.Text, exit.OK, nil
}
