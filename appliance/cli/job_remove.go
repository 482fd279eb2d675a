package cli

import (
	"context"
	"errors"
	"fmt"
	"log/slog"

	"seikan/appliance/api"
	"seikan/engine/manage/savedjob"
)

// keepSlotUsage describes --keep-slot.
const keepSlotUsage = "keep the PostgreSQL replication slots of a removed job, so that its savepoints can still be restored"

// removeSaved removes a saved job from a cluster, and says what became of its replication slots.
func removeSaved(ctx context.Context, t *terminal, client *api.Client, r savedjob.RemoveRequest) (savedjob.Removal, error) {
	var removal savedjob.Removal
	err := client.Ask(ctx, "saved.delete", r, &removal)
	if errors.Is(err, api.ErrRequest) { // a node of release 0.2.0
		if err = client.Ask(ctx, "saved.remove", r.Name, nil); err == nil {
			fmt.Fprintf(t.err, "warning: the node is not upgraded and drops no replication slot; if job %s has one, drop it with pg_drop_replication_slot\n", r.Name)
		}
	}
	printSlots(t, removal)
	for _, follower := range removal.Followers {
		printNotes(t, fmt.Sprintf("job %s ran after %s and has become manual", follower, r.Name))
	}
	return removal, err
}

func printSlots(t *terminal, removal savedjob.Removal) {
	for _, slot := range removal.Slots {
		label := "warning:"
		if slot.Dropped {
			label = "note:"
		}
		fmt.Fprintln(t.err, label, withoutControls(slot.String()))
	}
}

// removeFromCluster is seikan job remove.
func removeFromCluster(ctx context.Context, t *terminal, p clusterTarget, r savedjob.RemoveRequest, output string) error {
	client, _, err := t.dial(ctx, p, slog.New(newLogHandler(t, slog.LevelWarn)))
	if err != nil {
		return err
	}
	removal, err := removeSaved(ctx, t, client, r)
	if err != nil {
		return err
	}
	result := fmt.Sprintf("job %s removed", r.Name)
	if output != "json" {
		return printResult(t, output, result)
	}
	return printJSON(t, struct {
		Result string `json:"result"`
		savedjob.Removal
	}{result, removal})
}
