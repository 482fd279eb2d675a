package backupcmd

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/terminal"
	"seikan/db/backup"
)

func verifyBackups(ctx context.Context, t *terminal.Terminal, o openedBackups, args []string, output string) error {
	all, err := backup.List(ctx, o.store, o.folder)
	if err != nil {
		return err
	}
	found := []checked{}
	for _, i := range all {
		if len(args) == 1 && args[0] != strconv.FormatInt(i.Seq, 10) {
			continue
		}
		one := checked{Name: i.Name, Good: true}
		_, err := backup.Verify(ctx, o.store, i, o.key, o.selector())
		switch sealed := errors.Is(err, backup.ErrKey) || errors.Is(err, backup.ErrNewer); {
		case err == nil:
		case ctx.Err() != nil || (!sealed && !errors.Is(err, backup.ErrDamaged)): // the storage failed, not the backup
			return err
		default:
			one.Good = false
			one.Sealed = sealed
			one.Error = err.Error()
		}
		found = append(found, one)
	}
	switch {
	case len(found) == 0 && len(args) == 1 && len(all) > 0:
		return exit.Error{Code: exit.NotFound,
			Err: fmt.Errorf("backup %s of cluster %s not found in %s; seikan backup list shows all", args[0], o.folder, o.store)}
	case len(found) == 0:
		return fmt.Errorf("%w of cluster %s in %s", backup.ErrNoBackup, o.folder, o.store)
	}
	return printChecked(t, found, output)
}
