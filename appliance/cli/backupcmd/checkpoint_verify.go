package backupcmd

import (
	"context"
	"errors"
	"fmt"
	"time"

	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/terminal"
	"seikan/db/state"
)

// checked is the result of verify for one checkpoint or backup.
type checked struct {
	Name  string `json:"name"`
	Good  bool   `json:"good"`
	Error string `json:"error,omitempty"`
	// Sealed: it cannot be checked here, because a key or a newer program is needed.
	Sealed bool `json:"sealed,omitempty"`
}

// printChecked prints the results of verify. It returns an error unless all are good.
func printChecked(t *terminal.Terminal, all []checked, output string) error {
	bad, sealed := 0, 0
	for _, c := range all {
		switch {
		case c.Sealed:
			sealed++
		case !c.Good:
			bad++
		}
	}
	if output == "json" {
		if err := terminal.PrintJSON(t, all); err != nil {
			return err
		}
	} else {
		for _, c := range all {
			switch {
			case c.Good:
				fmt.Fprintf(t.Out, "good  %s\n", c.Name)
			case c.Sealed:
				fmt.Fprintf(t.Out, "?     %s\n", c.Error)
			default:
				fmt.Fprintf(t.Out, "BAD   %s: %s\n", c.Name, c.Error)
			}
		}
		fmt.Fprintf(t.Out, "%d good, %d bad", len(all)-bad-sealed, bad)
		if sealed > 0 {
			fmt.Fprintf(t.Out, ", %d not checked", sealed)
		}
		fmt.Fprintln(t.Out)
	}
	if bad+sealed > 0 {
		return exit.Error{Code: exit.Failed}
	}
	return nil
}

// A checkpoint that is replaced loses its files first, and soon after that its row.
const (
	lookAgain   = 100 * time.Millisecond
	lookAtTimes = 30
)

// replaced reports whether a checkpoint that cannot be read is no longer one of the job's: a newer one has replaced it, or the
// job has ended.
func replaced(ctx context.Context, b checkpointStore, key state.Key) bool {
	for range lookAtTimes {
		all, err := b.Checkpoints(ctx, key.JobID, 100000)
		if errors.Is(err, state.ErrNotFound) {
			return true
		}
		kept, newer := false, false
		for _, c := range all {
			if c.PipelineID == key.PipelineID && c.Status == state.CheckpointCompleted {
				kept, newer = kept || c.ID == key.ID, newer || c.ID > key.ID
			}
		}
		switch {
		case err != nil:
			return false
		case !kept:
			return true
		case !newer: // the newest is not replaced
			return false
		}
		select {
		case <-ctx.Done():
			return false
		case <-time.After(lookAgain):
		}
	}
	return false
}

func verifyCheckpoints(ctx context.Context, t *terminal.Terminal, b checkpointStore, args []string, output string) error {
	var keys []state.Key
	if len(args) == 1 {
		key, err := resolveKey(ctx, b, args[0], connect.CurrentRun)
		if err != nil {
			return err
		}
		keys = []state.Key{key}
	} else {
		all, err := checkpointsOf(ctx, b, nil)
		if err != nil {
			return err
		}
		for _, c := range all {
			if c.Status == state.CheckpointCompleted {
				keys = append(keys, c.Key)
			}
		}
	}
	found := []checked{}
	for _, key := range keys {
		problem, err := b.Verify(ctx, key)
		if errors.Is(err, state.ErrNotFound) && len(args) == 0 {
			continue // deleted in the meantime
		}
		if err != nil {
			return noCheckpoint(err, key)
		}
		if problem != "" && len(args) == 0 && replaced(ctx, b, key) {
			continue
		}
		found = append(found, checked{Name: keyText(key), Good: problem == "", Error: problem})
	}
	return printChecked(t, found, output)
}
