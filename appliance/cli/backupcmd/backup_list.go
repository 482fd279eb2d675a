package backupcmd

import (
	"context"
	"fmt"
	"strconv"
	"text/tabwriter"
	"time"

	"seikan/appliance/cli/terminal"
	"seikan/db/backup"
)

// backupView is a backup as -o json prints it.
type backupView struct {
	Number    int64     `json:"number"`
	Taken     time.Time `json:"taken"`
	ClusterID string    `json:"cluster_id"`
	Base      int64     `json:"base,omitempty"`
	Bytes     int64     `json:"bytes"`
	Object    string    `json:"object"`
	State     int64     `json:"state_bytes,omitempty"`
	Passed    []string  `json:"passed,omitempty"`
	File      string    `json:"file,omitempty"`
	StateDir  string    `json:"state_dir,omitempty"` // of the node it was restored to
}

func viewBackup(i backup.Info) backupView {
	v := backupView{Number: i.Seq, Taken: i.Taken, ClusterID: i.ClusterID, Base: i.BaseSeq, Bytes: i.Size, Object: i.Name, State: i.Bytes}
	for _, err := range i.Skipped {
		v.Passed = append(v.Passed, err.Error())
	}
	return v
}

func listBackups(ctx context.Context, t *terminal.Terminal, o openedBackups, output string) error {
	all, err := backup.List(ctx, o.store, o.folder)
	if err != nil {
		return err
	}
	if output == "json" {
		return terminal.PrintViews(t, all, viewBackup)
	}
	if len(all) == 0 {
		return fmt.Errorf("%w of cluster %s in %s", backup.ErrNoBackup, o.folder, o.store)
	}
	w := tabwriter.NewWriter(t.Out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "NUMBER\tTAKEN\tBYTES\tBASE\tCLUSTER ID")
	for _, i := range all {
		base := "full"
		if !i.Full() {
			base = strconv.FormatInt(i.BaseSeq, 10)
		}
		fmt.Fprintf(w, "%d\t%s\t%d\t%s\t%s\n", i.Seq, i.Taken.Local().Format(terminal.TimeLayout), i.Size, base, i.ClusterID)
	}
	return w.Flush()
}
