package backupcmd

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/terminal"
	"seikan/db/state"
)

// manifestView is a manifest as -o json prints it.
type manifestView struct {
	storedCheckpoint
	RunID       string           `json:"run_id"`
	Parallelism int              `json:"parallelism"`
	Splits      int              `json:"splits"`
	AllFound    bool             `json:"all_splits_found"`
	Writers     int              `json:"writer_states"`
	Commits     int              `json:"prepared_commits"`
	StateBytes  int64            `json:"state_bytes"`
	Pieces      int              `json:"pieces"`
	PieceBytes  int64            `json:"piece_bytes"`
	Counters    map[string]int64 `json:"counters,omitempty"`
	Positions   []string         `json:"positions,omitempty"`
}

func showCheckpoint(ctx context.Context, t *terminal.Terminal, b checkpointStore, text, output string) error {
	key, err := resolveKey(ctx, b, text, connect.CurrentRun)
	if err != nil {
		return err
	}
	found, err := b.Look(ctx, key)
	if err != nil {
		return noCheckpoint(err, key)
	}
	c := found.Row
	v := manifestView{storedCheckpoint: viewStored(found.Row), Positions: found.Positions}
	if i := found.Manifest; i != nil {
		v.RunID = i.RunID
		v.Parallelism = i.Parallelism
		v.Splits = i.Splits
		v.AllFound = i.AllFound
		v.Writers = i.Writers
		v.Commits = i.Commits
		v.StateBytes = i.StateBytes
		v.Pieces = i.StateBlobs
		v.PieceBytes = i.StateBlobBytes
		v.Counters = i.Counters
	}
	if output == "json" {
		return terminal.PrintJSON(t, v)
	}
	fmt.Fprintf(t.Out, "%s %s: %s, attempt %d\n", v.Kind, v.Checkpoint, v.Status, v.Attempt)
	if v.Error != "" {
		fmt.Fprintf(t.Out, "  error: %s\n", v.Error)
	}
	if c.Status != state.CheckpointCompleted {
		return nil
	}
	more := "the source may find more"
	if v.AllFound {
		more = "the source has found all"
	}
	fmt.Fprintf(t.Out, "  manifest %s, %d bytes, SHA-256 %s\n", v.Manifest, v.Bytes, v.SHA256)
	fmt.Fprintf(t.Out, "  run %s, parallelism %d\n", v.RunID, v.Parallelism)
	fmt.Fprintf(t.Out, "  %s left to read (%s), %s, %s, %d bytes of state\n", terminal.Counted(v.Splits, "split"), more,
		terminal.Counted(v.Writers, "writer state"), terminal.Counted(v.Commits, "uncommitted transaction"), v.StateBytes)
	if v.Pieces > 0 {
		fmt.Fprintf(t.Out, "  %d bytes of the state are in %s next to the manifest\n", v.PieceBytes, terminal.Counted(v.Pieces, "file"))
	}
	for _, position := range v.Positions {
		fmt.Fprintf(t.Out, "  position: %s\n", position)
	}
	for _, name := range slices.Sorted(maps.Keys(v.Counters)) {
		fmt.Fprintf(t.Out, "  %s: %d\n", name, v.Counters[name])
	}
	return nil
}
