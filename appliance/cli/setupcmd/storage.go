package setupcmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"

	"seikan/appliance/cli/installed"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/config"
	"seikan/appliance/doctor"
	"seikan/appliance/relocation"
	"seikan/appliance/setup"
	"seikan/storage/open"
)

// withMovedBackups amends the changes, so that backups in the checkpoint storage move with it, unless the answers put them elsewhere.
func (r setupRequest) withMovedBackups(a setup.Answers, changes []setup.Change, o config.Options) ([]setup.Change, error) {
	below, isInside := relocation.BackupsBelow(r.current)
	if !isInside || r.given("backup-dir") {
		return changes, nil
	}
	cfg, problems := setup.Validate(a, changes, o, os.ReadFile) // the caller reports the problems
	if problems.Err() != nil || relocation.IsChanged(r.current.MapStore.Storage, cfg.MapStore.Storage) ||
		!relocation.IsChanged(r.current.Checkpoint.Storage, cfg.Checkpoint.Storage) {
		return changes, nil
	}
	return setup.WithBackups(changes, cfg, below)
}

func (r setupRequest) storageChange(cfg *config.Config) relocation.Change {
	return relocation.Change{StateDir: cfg.StateDir, From: storageOutsideUnit(r.current), To: storageOutsideUnit(cfg),
		Backups: relocation.MovingBackups(r.current, cfg),
		Running: func(ctx context.Context) []string { return doctor.RunningNodes(ctx, r.current) }}
}

// prepareDirectory creates the directory that a node's data moves to, and shares it like the one that it leaves.
func prepareDirectory(t *terminal.Terminal, change relocation.Change, cfg *config.Config) {
	owner := doctor.NodeUser(cfg)
	if !change.MayHaveData() || change.To.Kind != open.Local || !owner.Known {
		return
	}
	_ = setup.Directory(change.To.Location, int(owner.UID)) // Move reports it if there is something to copy
	share := func() error { return setup.ShareLike(change.To.Location, change.From.Location) }
	if change.From.Kind != open.Local || share() == nil {
		return
	}
	if err := asUser(owner, share); err != nil { // NFS may refuse root
		fmt.Fprintf(t.Err, "warning: %s is not shared through a group as %s is: %v; check it with seikan doctor on the other hosts\n", change.To, change.From, err)
	}
}

// moveStorage takes the node's data along if cfg has another checkpoint storage than the current configuration.
func (r setupRequest) moveStorage(ctx context.Context, t *terminal.Terminal, cfg *config.Config) error {
	change := r.storageChange(cfg)
	prepareDirectory(t, change, cfg)
	if r.leave {
		return relocation.Forget(cfg.StateDir)
	}
	if !change.MayHaveData() {
		return nil
	}
	var copied relocation.Copied
	err := asUser(doctor.NodeUser(cfg), func() (err error) {
		copied, err = relocation.Move(ctx, change)
		return err
	})
	if err != nil {
		return err
	}
	if copied.Objects > 0 {
		fmt.Fprintf(t.Out, "copied %s (%s) to %s; %s is unchanged\n", terminal.Counted(copied.Objects, "object"), terminal.Counted(int(copied.Bytes), "byte"),
			change.To, change.From)
	}
	for _, name := range copied.Differ {
		fmt.Fprintf(t.Err, "not copied: %s already has another version of %s\n", change.To, name)
	}
	return nil
}

// storageOutsideUnit returns the checkpoint storage as this process sees it. In seikan-worker.service, the default directory is a
// mount of that of the other units.
func storageOutsideUnit(c *config.Config) config.Storage {
	s := c.Checkpoint.Storage
	if installed.Packages.Owns(c.Dir) && s.Location == filepath.Join(installed.Packages.State, "worker", "checkpoint")+"/" {
		return relocation.MountedFrom(s, filepath.Join(installed.Packages.State, "checkpoint"))
	}
	return s
}

// asUser calls do with the identity of the node's user if root runs this program, so that new files belong to the node.
func asUser(a doctor.Account, do func() error) error {
	if os.Geteuid() != 0 || !a.Known || a.UID == 0 {
		return do()
	}
	ownGroup := os.Getegid()
	ownGroups, err := os.Getgroups()
	if err != nil {
		return err
	}
	var groups []int
	for _, g := range a.Groups {
		groups = append(groups, int(g))
	}
	if len(groups) == 0 {
		groups = []int{int(a.UID)}
	}
	err = errors.Join(syscall.Setgroups(groups), syscall.Setegid(groups[0]), syscall.Seteuid(int(a.UID)))
	if err == nil {
		err = do()
	}
	return errors.Join(err, syscall.Seteuid(0), syscall.Setegid(ownGroup), syscall.Setgroups(ownGroups))
}
