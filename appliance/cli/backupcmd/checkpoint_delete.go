package backupcmd

import (
	"context"
	"fmt"

	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/terminal"
)

func deleteCheckpoint(ctx context.Context, t *terminal.Terminal, b checkpointStore, text string, force bool) error {
	key, err := resolveKey(ctx, b, text, connect.OnlyRun)
	if err != nil {
		return err
	}
	if err := b.Delete(ctx, key, force); err != nil {
		return noCheckpoint(err, key)
	}
	fmt.Fprintf(t.Out, "checkpoint %s deleted\n", text)
	return nil
}
