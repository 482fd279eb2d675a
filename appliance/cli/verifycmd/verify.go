// Package verifycmd is seikan verify, which compares the targets of a job or a copy with its sources, and repairs them.
package verifycmd

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"

	"github.com/spf13/cobra"

	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/copycmd"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/local"
	"seikan/engine/manage/jobs"
	"seikan/engine/manage/submit"
	"seikan/engine/manage/verify"
)

// Command returns seikan verify.
func Command(t *terminal.Terminal) *cobra.Command {
	r := verifyRequest{}
	o := &r.Options
	c := &cobra.Command{
		Use:   "verify JOB | SOURCE TARGET",
		Short: "Compare the rows of a job's target with those of its source",
		Long: "JOB is a job file, the ID of a run, or the name of a job of this machine or, with -m cluster, of a cluster.\n" +
			"A name means the run that has not ended or, if all have ended, the newest one.\n\n" +
			"SOURCE and TARGET are those of seikan copy. Repeat the flags that have defined the copy, such as --tables, --query, --mask,\n" +
			"--type and --set. This form never writes, so it has no --repair.\n\n" +
			"Verify reads the source of the job again, with its transforms, and compares the rows with those in the target. It prints\n" +
			"the rows that differ, and changes them only with --repair. The job may be running. Rows are found by the key of the\n" +
			"table; rows of files, and of tables without a key, are compared as a whole unless --key names a column.\n\n" +
			"With --schema, verify compares definitions instead of rows: columns, defaults, indexes, constraints, types, and the names of\n" +
			"other objects. It prints each difference, with a statement that removes it if there is one.\n\n" +
			"Exit codes: 0 no differences, 1 rows or definitions differ or cannot be read, 3 the file is invalid.",
		Example: verifyExamples,
		Args: func(c *cobra.Command, args []string) error {
			if len(args) == 1 || (len(args) == 2 && args[1] != "") {
				return nil
			}
			return exit.Error{Code: exit.Usage, Err: errors.New("verify expects a job file, the name or id of a job, or a source and a target; " +
				"see seikan verify --help")}
		},
	}
	c.Flags().StringArrayVarP(&r.variables, "variable", "i", nil, "set `key=value` for ${key} in the file (repeatable)")
	c.Flags().StringSliceVarP(&o.Keys, "key", "k", nil, "`COLUMN` that identifies a row (repeatable)")
	c.Flags().DurationVar(&o.Wait, "wait", 0, "how long a running job may take to write a change; rows that differ are rechecked for this `TIME` (default: 10s for streaming jobs)")
	c.Flags().IntVar(&o.Limit, "limit", 20, "print at most `N` rows that differ")
	c.Flags().BoolVar(&o.Repair, "repair", false, "make the target equal to the source, after confirmation")
	c.Flags().BoolVar(&r.schema, "schema", false, "compare the definitions of the tables instead of their rows")
	c.Flags().BoolVarP(&r.yes, "yes", "y", false, "do not ask for confirmation")
	r.output, r.place = cmdline.OutputFlag(c), connect.ScopeFlags(c, "", "whose job JOB is")
	var copied copycmd.Request
	copyFlags := copycmd.AddFlags(c, &copied)
	c.RunE = func(c *cobra.Command, args []string) error {
		if o.Limit < 1 {
			return exit.Error{Code: exit.Usage, Err: fmt.Errorf("--limit %d: expected at least 1", o.Limit)}
		}
		if o.Wait < 0 {
			return exit.Error{Code: exit.Usage, Err: fmt.Errorf("--wait %v: expected a duration such as 30s", o.Wait)}
		}
		for _, flag := range []string{"repair", "key", "wait", "limit"} {
			if r.schema && c.Flags().Changed(flag) {
				return exit.Error{Code: exit.Usage, Err: fmt.Errorf("--%s is for rows, and cannot be combined with --schema", flag)}
			}
		}
		if !c.Flags().Changed("wait") {
			o.Wait = -1
		}
		if len(args) == 2 {
			copied.Source, copied.Target = args[0], args[1]
			return r.verifyCopy(c.Context(), t, &copied)
		}
		if i := slices.IndexFunc(copyFlags, c.Flags().Changed); i >= 0 {
			return exit.Error{Code: exit.Usage, Err: fmt.Errorf("--%s describes a copy: give its source and target instead of a job", copyFlags[i])}
		}
		return exit.With(r.run(c.Context(), t, args[0]))
	}
	return c
}

// verifyRequest is what the flags say.
type verifyRequest struct {
	verify.Options
	variables []string
	yes       bool
	schema    bool
	output    *string
	place     *connect.Scope
}

// run compares source and target of a job and returns an exit code.
func (r verifyRequest) run(ctx context.Context, t *terminal.Terminal, what string) int {
	client, id, err := r.onCluster(ctx, t, what)
	switch {
	case err != nil:
		return r.follow(ctx, t, nil, func() ([]verify.Compared, error) { return nil, err }, nil)
	case client != nil && r.schema:
		differences, err := client.CompareDefinitions(ctx, id)
		return r.showDefinitions(t, differences, err)
	case client != nil:
		on := func(repair bool) func() ([]verify.Compared, error) {
			return func() ([]verify.Compared, error) { return r.compareThere(ctx, client, id, repair) }
		}
		return r.follow(ctx, t, nil, on(false), on(true))
	}
	subject, err := LoadJob(ctx, t, what, r.variables)
	if err != nil {
		t.Show(err, submit.Excerpts(subject.File))
		return exit.Config
	}
	return r.runHere(ctx, t, subject)
}

// runHere is run for a job that this process reads.
func (r verifyRequest) runHere(ctx context.Context, t *terminal.Terminal, subject jobs.Subject) (code int) {
	err := local.WithService(ctx, slog.New(terminal.NewLogHandler(t, slog.LevelWarn)), func(service *jobs.Service) error {
		code = r.compareHere(ctx, t, service, subject)
		return nil
	})
	if err != nil {
		t.Show(err, nil)
		return exit.Failed
	}
	return code
}

func (r verifyRequest) compareHere(ctx context.Context, t *terminal.Terminal, service *jobs.Service, subject jobs.Subject) int {
	excerpts := submit.Excerpts(subject.File)
	inspection, err := service.Inspect(ctx, subject)
	if err != nil {
		t.Show(err, excerpts)
		return exit.Config
	}
	if r.schema {
		differences, err := inspection.CompareDefinitions(ctx)
		return r.showDefinitions(t, differences, err)
	}
	var c *verify.Comparison
	return r.follow(ctx, t, excerpts, func() (_ []verify.Compared, err error) {
		if c, err = inspection.Compare(ctx, r.Options); err != nil {
			return nil, err
		}
		if skipped := c.Skipped(); len(skipped) > 0 {
			return nil, exit.Error{Code: exit.Failed, Err: r.print(t, c.Results(), skipped...)}
		}
		return c.Results(), nil
	}, func() ([]verify.Compared, error) {
		err := c.Repair(ctx)
		return c.Results(), err
	})
}

// follow compares, repairs if the user wants that, and prints the results. It returns an exit code.
func (r verifyRequest) follow(ctx context.Context, t *terminal.Terminal, excerpts func(string) []byte, compare, repair func() ([]verify.Compared, error)) int {
	results, err := compare()
	if err == nil && r.Repair {
		err = refusedRepair(results) // before the rows are shown, which may have values that the job now masks
	}
	if err == nil && r.Repair && differ(results) {
		if *r.output != "json" {
			err = r.print(t, results)
		}
		if r.agreed(ctx, t, results) {
			if err == nil {
				results, err = repair()
			}
		} else if *r.output != "json" {
			return exit.Failed
		}
	}
	if err == nil {
		err = r.print(t, results)
	}
	var code exit.Error
	switch {
	case ctx.Err() != nil:
		return exit.Canceled
	case errors.As(err, &code):
		if code.Err != nil {
			t.Show(code.Err, excerpts)
		}
		return code.Code
	case err != nil:
		t.Show(err, excerpts)
		return exit.Failed
	case slices.ContainsFunc(results, func(r verify.Compared) bool { return !r.Equal() }):
		return exit.Failed
	}
	return exit.OK
}

func refusedRepair(results []verify.Compared) error {
	for _, c := range results {
		if c.Differing > 0 && c.Refusal != "" {
			return fmt.Errorf("%s cannot be repaired: %s", c.Place, c.Refusal)
		}
	}
	return nil
}

func differ(results []verify.Compared) bool {
	return slices.ContainsFunc(results, func(r verify.Compared) bool { return r.Differing > 0 })
}

// agreed says what a repair would change and asks whether to do it.
func (r verifyRequest) agreed(ctx context.Context, t *terminal.Terminal, results []verify.Compared) bool {
	asked := &terminal.Questioner{Context: ctx, Terminal: t}
	fmt.Fprintln(t.Err)
	for _, c := range results {
		if c.Differing > 0 {
			fmt.Fprintf(t.Err, "The repair inserts %s into %s, changes %d and deletes %d.\n", terminal.Counted(c.Missed, "row"), terminal.Printable(c.Place),
				c.Changed, c.Extra)
		}
	}
	switch {
	case r.yes:
		return true
	case !asked.Possible():
		fmt.Fprintln(t.Err, "Nothing was changed, because there is no terminal for confirmation. To repair without confirmation, add --yes.")
		return false
	}
	return asked.Yes("Repair now?")
}
