package jobscmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/runcmd"
	"seikan/appliance/cli/terminal"
	"seikan/db/state"
	"seikan/engine/manage/savedjob"
)

// submission is a job file that a cluster runs once.
type submission struct {
	runcmd.ClusterRun
	wait   bool
	key    string
	outage time.Duration
}

// submissionFlags are the names of the flags that need a cluster. The first fileFlags of them also need a file.
var submissionFlags = []string{"name", "job-id", "strict", "wait", "key", outageFlag}

const fileFlags = 3

func (r *submission) addFlags(c *cobra.Command) {
	f := c.Flags()
	f.StringVarP(&r.Name, "name", "n", "", "name for the job of a file; overrides env.job.name")
	f.StringVar(&r.ID, "job-id", "", "`ID` for the job of a file, a number")
	f.BoolVarP(&r.wait, "wait", "w", false, "wait for the run to end; Ctrl-C cancels only that of a file without --key")
	runcmd.StrictFlag(c, &r.Request)
}

func (r submission) send(ctx context.Context, t *terminal.Terminal, p connect.Target, file, output string) error {
	r.File, r.Place = file, p
	if err := connect.CheckID(r.ID); err != nil {
		return exit.Error{Code: exit.Usage, Err: err}
	}
	return send(ctx, t, r.ClusterRun, r.wait, output)
}

// submitCommand is seikan jobs run for files only.
func submitCommand(t *terminal.Terminal, p *connect.Target, output *string) *cobra.Command {
	var r submission
	c := &cobra.Command{Use: "submit FILE", Short: "Run a job file on the cluster", Args: cmdline.ExactlyOne("a job file"),
		RunE: func(c *cobra.Command, args []string) error { return r.send(c.Context(), t, *p, args[0], *output) }}
	c.Flags().StringArrayVarP(&r.Variables, "variable", "i", nil, "set `key=value` for ${key} in the file (repeatable)")
	r.addFlags(c)
	return c
}

// acceptFile lets the command that runs a saved job take a job file instead of the name. variables are those of its flag -i.
func acceptFile(c *cobra.Command, t *terminal.Terminal, s *connect.Scope, variables *[]string, output *string) *cobra.Command {
	var r submission
	r.addFlags(c)
	r.addOutageFlag(c)
	c.Flags().StringVar(&r.key, "key", "", "start the job only once for this `KEY`, such as the ID of a workflow's run")
	onName := c.RunE
	c.RunE = func(c *cobra.Command, args []string) error {
		isFile := len(args) == 1 && canBeJobFile(args[0]) && !c.Flags().Changed("start-over")
		flag := slices.IndexFunc(submissionFlags, c.Flags().Changed)
		r.Variables = *variables
		switch {
		case flag >= 0 && !s.Cluster():
			return exit.Error{Code: exit.Usage,
				Err: fmt.Errorf("--%s needs a cluster: add -m cluster; seikan run FILE runs a job file here", submissionFlags[flag])}
		case flag >= 0 && flag < fileFlags && !isFile:
			return exit.Error{Code: exit.Usage, Err: fmt.Errorf("--%s is for a job file that exists, and not for a saved job", submissionFlags[flag])}
		case c.Flags().Changed("key"), r.wait && !isFile:
			return scriptError(c.Context(), r.runScripted(c, t, *s.Target, args, *output))
		case c.Flags().Changed(outageFlag):
			return exit.Error{Code: exit.Usage, Err: errors.New("--outage-timeout needs --key, or a saved job and --wait")}
		case !isFile || !s.Cluster():
			return explainNotRun(onName(c, args), args, isFile)
		case flag < 0: // a saved job with this name comes first, whatever files the working directory has
			err := connect.Ask(c.Context(), t, *s.Target, api.MethodSavedShow, savedjob.Ref{Name: args[0]}, new(savedjob.Details))
			if err == nil {
				return onName(c, args)
			}
			if !errors.Is(err, state.ErrNotFound) {
				return err
			}
		}
		return r.send(c.Context(), t, *s.Target, args[0], *output)
	}
	return c
}

// explainNotRun rewords the error of seikan jobs run for an argument that looks like a file, and is not the name of a saved job.
func explainNotRun(err error, args []string, isFile bool) error {
	if failed, ok := errors.AsType[exit.Error](err); !ok || failed.Code != exit.NotFound || len(args) != 1 {
		return err
	}
	name := terminal.Printable(args[0])
	switch {
	case isFile:
		return exit.Error{Code: exit.NotFound, Err: fmt.Errorf("job %s is not scheduled; to run the file, use seikan run, or add -m cluster", name)}
	case filepath.Ext(name) != "":
		return exit.Error{Code: exit.NotFound, Err: fmt.Errorf("job file or saved job %s not found; check the path or the name", name)}
	}
	return err
}

// runScripted is seikan jobs run with --key, or for a saved job with --wait. A saved job comes before a file of the same name.
func (r *submission) runScripted(c *cobra.Command, t *terminal.Terminal, p connect.Target, args []string, output string) error {
	ctx, given := c.Context(), c.Flags().Changed
	switch {
	case givenFilter(c) != "", given("start-over"), given("job-id"):
		return exit.Error{Code: exit.Usage,
			Err: errors.New("--label, other filters, --start-over and --job-id cannot be combined with --key, or with --wait for a saved job")}
	case given("key") && r.key == "", strings.HasPrefix(r.key, "-"): // as from a variable that is not set
		return exit.Error{Code: exit.Usage, Err: errors.New("--key is empty, or begins with a hyphen")}
	}
	client, err := r.connect(ctx, t, p, output)
	if err != nil {
		return err
	}
	isFile := canBeJobFile(args[0])
	if isFile && !slices.ContainsFunc(submissionFlags[:fileFlags], given) {
		err := api.MethodSavedShow.Call(ctx, client, savedjob.Ref{Name: args[0]}, nil)
		if isFile = errors.Is(err, state.ErrNotFound); err != nil && !isFile {
			return err
		}
	}
	if !isFile {
		err := r.start(ctx, t, client, args[0])
		isMissingFile := errors.Is(err, state.ErrNotFound) && filepath.Ext(args[0]) != ""
		if isMissingFile && !given("key") { // the form for files has this exit code
			return exit.Error{Code: exit.Usage, Err: fmt.Errorf("--wait is for a job file that exists, or for a saved job: %w", err)}
		}
		return err
	}
	r.File = args[0]
	return r.start(ctx, t, client, "")
}

func canBeJobFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && !info.IsDir()
}
