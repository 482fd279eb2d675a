package backupcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"seikan/appliance/api"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/local"
	"seikan/db/backup"
	localstore "seikan/db/local"
	"seikan/db/state"
)

func backupNowCommand(t *terminal.Terminal, output *string) *cobra.Command {
	local := &backupPlace{}
	var ownJobs bool
	now := &cobra.Command{Use: "now", Short: "Back up the state of the cluster now", Args: cobra.NoArgs}
	p := connect.TargetFlags(now)
	local.flags(now, "storage")
	now.Flags().BoolVar(&ownJobs, "local", false, "back up the state of jobs that ran here without a cluster, to --storage")
	now.PersistentFlags().Lookup("cluster").Usage = "`NAME` of the cluster; with --local, of the folder with the backups"
	now.RunE = func(c *cobra.Command, _ []string) error {
		if ownJobs {
			local.cluster, local.writes = p.Name, true
			return local.with(c.Context(), t, func(o openedBackups) error { return backUpLocal(c.Context(), t, o, *output) })
		}
		if local.url != "" {
			return exit.Error{Code: exit.Usage,
				Err: errors.New("--storage requires --local: a cluster backs up its state to the map-store in its hazelcast.yaml")}
		}
		return backUpNow(c.Context(), t, *p, *output)
	}
	return now
}

// backUpNow makes a cluster back up its state.
func backUpNow(ctx context.Context, t *terminal.Terminal, p connect.Target, output string) error {
	c, _, err := connect.Dial(ctx, t, p, slog.New(terminal.NewLogHandler(t, slog.LevelWarn)))
	if err != nil {
		return err
	}
	var b api.BackupStatus
	if err := api.MethodClusterBackup.Call(ctx, c, api.Empty{}, &b); err != nil {
		return err
	}
	if output == "json" {
		return terminal.PrintJSON(t, b)
	}
	fmt.Fprintf(t.Out, "backup %d: %s/%s, %d bytes, verified\n", b.Number, b.Storage, b.Newest, b.Bytes)
	return nil
}

// backUpLocal backs up the state of local mode.
func backUpLocal(ctx context.Context, t *terminal.Terminal, o openedBackups, output string) (err error) {
	dir, err := local.StateDir()
	if err != nil {
		return err
	}
	path := filepath.Join(dir, "local.db")
	if _, err := os.Stat(path); err != nil {
		return exit.Error{Code: exit.NotFound, Err: fmt.Errorf("no jobs have run here yet: %w", err)}
	}
	s, err := localstore.Open(path, localstore.Options{})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	u := &backup.Uploader{Store: o.store, Folder: o.folder, Cluster: "(local)", ClusterID: "local", Key: o.key,
		Log:    slog.New(terminal.NewLogHandler(t, slog.LevelWarn)),
		Source: func(w io.Writer) error { return s.Backup(ctx, w) }, Version: state.New(s, time.Now, state.RandomID).Changes}
	i, err := u.Now(ctx)
	if err != nil {
		return err
	}
	if output == "json" {
		return terminal.PrintJSON(t, viewBackup(i))
	}
	fmt.Fprintf(t.Out, "backup %d: %s/%s, %d bytes, verified\n", i.Seq, o.store, i.Name, i.Size)
	return nil
}
