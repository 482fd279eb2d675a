package backupcmd

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/cluster"
	"seikan/db/backup"
)

// RestoreCommand returns seikan backup restore.
func RestoreCommand(t *terminal.Terminal) *cobra.Command {
	place := &backupPlace{}
	var asOf, to string
	var force bool
	c := &cobra.Command{
		Use:   "restore",
		Short: "Restore the state of a cluster from a backup",
		Long: "Restore finds the newest valid backup and prepares this node to form a cluster with its state. The node must be stopped\n" +
			"and in no cluster. Start it first; any number of other nodes join with empty state directories. Jobs resume from their\n" +
			"latest checkpoints. Damaged backups are skipped, with a warning. Nothing is overwritten. A cluster whose nodes all start\n" +
			"with empty disks and have a map-store restores itself without this command.\n\n" +
			"Stop the cluster that made the backup first, or its jobs run twice. If it is still running, restore notices that within seconds\n" +
			"and refuses.\n\n" +
			"Users, API tokens, passwords, roles and certificates that the newest backup no longer has stay revoked, and all sessions end.\n\n" +
			"With --to the state is only written to a file, an SQLite database.",
		Example: "  seikan backup restore --from s3a://bucket/imap --cluster orders\n" +
			"  seikan backup restore --from file:///mnt/imap --as-of \"2024-01-31 12:00:00\" --to state.db",
		Args: cobra.NoArgs,
	}
	output := cmdline.OutputFlag(c)
	place.flags(c, "from")
	place.folderFlag(c)
	c.Flags().StringVar(&asOf, "as-of", "", "restore the newest backup taken at or before `TIME`: 2024-01-31 12:00:00 (local time) or 2024-01-31T12:00:00Z")
	c.Flags().StringVar(&to, "to", "", "write the state to `FILE`, which must not exist, and leave this node alone")
	c.Flags().BoolVar(&force, "force", false, "restore even if the cluster that made the backup is running; its jobs then run twice and delete each other's checkpoints and staged files")
	c.RunE = func(c *cobra.Command, _ []string) error {
		at, err := parseTime(asOf)
		if err != nil {
			return err
		}
		place.restores = to == ""
		place.here = c.Flags().Changed("instance")
		return place.with(c.Context(), t, func(o openedBackups) error {
			if to == "" && !o.valid { // the configuration says neither the cluster nor the state directory
				return exit.Error{Code: exit.Config}
			}
			return restoreState(c.Context(), t, o, at, to, force, *output)
		})
	}
	return c
}

// parseTime reads a time with a zone, or in this machine's time zone.
func parseTime(text string) (time.Time, error) {
	if text == "" {
		return time.Time{}, nil
	}
	if at, err := time.Parse(time.RFC3339, text); err == nil {
		return at, nil
	}
	for _, layout := range []string{"2006-01-02 15:04:05", "2006-01-02T15:04:05", "2006-01-02 15:04"} {
		if at, err := time.ParseInLocation(layout, text, time.Local); err == nil {
			return at, nil
		}
	}
	return time.Time{}, exit.Error{Code: exit.Usage, Err: fmt.Errorf("--as-of %q: expected a time like 2024-01-31 12:00:00 or 2024-01-31T12:00:00Z", text)}
}

func restoreState(ctx context.Context, t *terminal.Terminal, o openedBackups, asOf time.Time, to string, force bool, output string) (err error) {
	var stopped *cluster.StoppedNode
	if to == "" { // before the backups are read, which takes time
		if stopped, err = cluster.LockStopped(o.cfg); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, stopped.Close()) }()
	}
	if to == "" && !force {
		err := backup.EnsureAbandoned(ctx, o.store, o.selector())
		if errors.Is(err, backup.ErrAlive) {
			err = fmt.Errorf("%w: stop its nodes first, or its jobs run twice; --force restores anyway", err)
		}
		if err != nil {
			return err
		}
	}
	selector := o.selector()
	selector.AsOf = asOf
	i, err := backup.Newest(ctx, o.store, o.key, selector)
	if err != nil {
		return err
	}
	for _, skipped := range i.Skipped {
		fmt.Fprintf(t.Err, "warning: backup skipped: %v\n", skipped)
	}
	if n := len(i.Skipped); n > 0 {
		fmt.Fprintf(t.Err, "warning: %s cannot be restored: changes after backup %d (%s) are lost\n", terminal.Counted(n, "newer backup"), i.Seq,
			i.Taken.Local().Format(terminal.TimeLayout))
	}
	if to == "" {
		access, err := stopped.CompareAccess(ctx, o.store, i, o.key, selector)
		if err != nil {
			return err
		}
		if err := stopped.BeginWith(ctx, o.store, i, o.key, access.Revoked); err != nil {
			return err
		}
		printAccess(t, access)
	} else if err := backup.RestoreFile(ctx, o.store, i, o.key, to); err != nil {
		return err
	}
	if output == "json" {
		v := viewBackup(i)
		v.File = to
		if to == "" {
			v.StateDir = o.cfg.StateDir
		}
		return terminal.PrintJSON(t, v)
	}
	state := fmt.Sprintf("the state of cluster %s as of %s, %d bytes, from backup %d", i.Cluster, i.Taken.Local().Format(terminal.TimeLayout), i.Bytes, i.Seq)
	if to != "" {
		fmt.Fprintf(t.Out, "%s: %s\n", to, state)
		return nil
	}
	fmt.Fprintf(t.Out, "the node with state directory %s is prepared to form cluster %s with %s\nstart it first; the other nodes join it\n", o.cfg.StateDir, o.cfg.ClusterName, state)
	return nil
}

func printAccess(t *terminal.Terminal, a cluster.RestoredAccess) {
	const separator = "\n  "
	if a.Unread != nil {
		fmt.Fprintf(t.Err, "warning: the restore undoes later revocations, because the newest backup cannot be read: %v\n", a.Unread)
	}
	if revoked := a.Revocations(); revoked != nil {
		fmt.Fprintln(t.Err, "note: these stay revoked, because the newest backup no longer has them:"+separator+strings.Join(revoked, separator))
	}
	if admitted := a.Admitted(); admitted != nil {
		fmt.Fprintf(t.Err, "note: the restored cluster admits these; repeat any revocation that came after %s:%s\n",
			a.AsOf.Local().Format(terminal.TimeLayout), separator+strings.Join(admitted, separator))
	}
}
