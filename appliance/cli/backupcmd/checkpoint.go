package backupcmd

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/history"
	"seikan/appliance/local"
	"seikan/db/state"
)

// CheckpointCommand returns seikan checkpoint.
func CheckpointCommand(t *terminal.Terminal) *cobra.Command {
	c := &cobra.Command{
		Use:   "checkpoint",
		Short: "List, show, check and delete checkpoints",
		Long: "A checkpoint is named JOB/PIPELINE/NUMBER, as list prints it. The commands apply to jobs that ran here without a\n" +
			"cluster; with -m cluster, --cluster or --at they apply to the jobs of a cluster.\n\n" + cmdline.JobArgumentHelp +
			"\ndelete takes a name only if a single run has it.",
		Example: "  seikan checkpoint list                      # of all jobs that ran here, newest first\n" +
			"  seikan checkpoint list -m cluster           # of all jobs of the cluster\n" +
			"  seikan checkpoint show 871234567890123456/1/5\n" +
			"  seikan checkpoint check                     # check all manifests",
		Args: cmdline.KnownCommand,
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	p, output := connect.TargetFlags(c), cmdline.OutputFlag(c)
	where := &cmdline.Choice{Value: "local", Choices: []string{"local", "cluster"}}
	c.PersistentFlags().VarP(where, "master", "m", "checkpoints of local jobs or of a cluster: local or cluster")
	add := func(use, short string, args cobra.PositionalArgs, f func(ctx context.Context, b checkpointStore, args []string) error) *cobra.Command {
		sub := &cobra.Command{Use: use, Short: short, Args: args, RunE: func(c *cobra.Command, args []string) error {
			do := func(b checkpointStore) error { return f(c.Context(), b, args) }
			if where.Value == "local" && *p == (connect.Target{}) {
				return withCheckpoints(c.Context(), t, do)
			}
			return connect.WithCluster(c.Context(), t, *p, func(b connect.JobStore) error { return do(b.(connect.ClusterJobs)) })
		}}
		c.AddCommand(sub)
		return sub
	}
	add("list [JOB]", "List the checkpoints of a job, or of all", cmdline.AtMostOne("the ID or name of a job"),
		func(ctx context.Context, b checkpointStore, args []string) error {
			return listCheckpoints(ctx, t, b, args, *output)
		})
	add("show JOB/PIPELINE/NUMBER", "Show the content of a checkpoint's manifest", cmdline.ExactlyOne("a checkpoint"),
		func(ctx context.Context, b checkpointStore, args []string) error {
			return showCheckpoint(ctx, t, b, args[0], *output)
		})
	check := func() *cobra.Command {
		return add("check [JOB/PIPELINE/NUMBER]", "Read manifests and the files they refer to, and compare them with the state (default all)",
			cmdline.AtMostOne("a checkpoint"), func(ctx context.Context, b checkpointStore, args []string) error {
				return verifyCheckpoints(ctx, t, b, args, *output)
			})
	}
	check()
	cmdline.AsOtherName(check(), "verify", "checkpoint check")
	var force bool
	del := add("delete JOB/PIPELINE/NUMBER", "Delete a checkpoint or savepoint", cmdline.ExactlyOne("a checkpoint"),
		func(ctx context.Context, b checkpointStore, args []string) error {
			return deleteCheckpoint(ctx, t, b, args[0], force)
		})
	del.Flags().BoolVar(&force, "force", false, "delete even the newest checkpoint of a job, which then cannot be restored")
	return c
}

// checkpointStore has the checkpoints of jobs: this user's own, or a cluster's.
type checkpointStore interface {
	connect.JobStore
	Look(ctx context.Context, key state.Key) (api.CheckpointDetails, error)
	Verify(ctx context.Context, key state.Key) (problem string, err error)
	Delete(ctx context.Context, key state.Key, force bool) error
}

// localCheckpoints are those of local mode.
type localCheckpoints struct {
	connect.LocalJobs
	c history.Checkpoints
}

func (l localCheckpoints) Look(ctx context.Context, key state.Key) (api.CheckpointDetails, error) {
	return l.c.Look(ctx, key)
}

func (l localCheckpoints) Verify(ctx context.Context, key state.Key) (string, error) {
	return l.c.Verify(ctx, key)
}

func (l localCheckpoints) Delete(ctx context.Context, key state.Key, force bool) error {
	return l.c.Delete(ctx, key, force)
}

func withCheckpoints(ctx context.Context, t *terminal.Terminal, f func(checkpointStore) error) error {
	dir, err := local.StateDir()
	if err != nil {
		return err
	}
	l, err := local.Open(ctx, dir, slog.New(terminal.NewLogHandler(t, slog.LevelWarn)))
	if err != nil {
		return err
	}
	return errors.Join(f(localCheckpoints{connect.LocalJobs{Rows: l.Jobs, State: l}, history.Checkpoints{Jobs: l.Jobs, Blobs: l.Master.Blobs}}), l.Close())
}

// resolveKey reads JOB/PIPELINE/NUMBER. JOB may be a name, which may contain slashes.
func resolveKey(ctx context.Context, l connect.JobStore, text string, rule connect.NameRule) (state.Key, error) {
	parts := strings.Split(text, "/")
	last := len(parts) - 1
	if (last == 2 && parts[0] != "") || (last > 2 && !connect.IsJobID(parts[0])) {
		pipeline, perr := strconv.ParseInt(parts[last-1], 10, 32)
		id, ierr := strconv.ParseInt(parts[last], 10, 64)
		if perr == nil && ierr == nil && pipeline >= 0 && id > 0 {
			job, err := connect.ResolveID(ctx, l, strings.Join(parts[:last-1], "/"), rule)
			return state.Key{JobID: job, PipelineID: pipeline, ID: id}, err
		}
	}
	return state.Key{}, exit.Error{Code: exit.Usage, Err: fmt.Errorf("checkpoint %q: expected JOB/PIPELINE/NUMBER, as seikan checkpoint list prints it", text)}
}

func keyText(k state.Key) string { return fmt.Sprintf("%s/%d/%d", k.JobID, k.PipelineID, k.ID) }

// noCheckpoint turns "not found" into a message that names the checkpoint.
func noCheckpoint(err error, key state.Key) error {
	if errors.Is(err, state.ErrNotFound) {
		return exit.Error{Code: exit.NotFound,
			Err: fmt.Errorf("checkpoint %s not found; seikan checkpoint list %s shows the job's checkpoints", keyText(key), key.JobID)}
	}
	return err
}
