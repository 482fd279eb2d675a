package savemode

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/failpoint"
	"seikan/engine/foundation/notekey"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// A swap is a pass of a change stream whose rows go to a staging table, which replaces the target when the pass ends. Each pass
// has its own staging table, so a late write of an earlier attempt cannot reach a later load. One note for each table has the
// name and the ID of the newest. As in a batch run, the ID tells whether the switch has happened, so every step can be repeated.

// ErrSwapLost is the error of a swap whose rows can no longer be published.
var ErrSwapLost = retry.Permanent(advice.Errorf("the staging table with the copied rows is gone; %s",
	advice.Do(advice.Resync, "resync the table")))

// SwapObstacle implements plugin.Clearer for a Switchable target.
func (w Switcher) SwapObstacle(ctx context.Context) (plugin.Obstacle, error) {
	return w.stager.obstacle(ctx, false)
}

// Swap applies an action of a pass to the staging table. required says that the pass must be a swap. Swap reports whether it
// is one; the caller applies the actions of other passes. target is the sink itself.
func (w Switcher) Swap(ctx context.Context, task plugin.Task, target plugin.Pruner, action record.TableAction, required bool) (bool, error) {
	g := w.stager
	name := g.swapName(task, action.Pass)
	if action.Kind == record.BeginPass && required {
		return true, g.beginSwap(ctx, task, name)
	}
	id, err := g.swapID(ctx, task, name)
	switch {
	case err != nil:
		return false, err
	case id == "" && required && action.Kind == record.EndPass:
		return true, ErrSwapLost
	case id == "":
		return false, nil
	case action.Kind == record.BeginPass: // it is repeated, and the rows follow the note
		return true, g.beginSwap(ctx, task, name)
	case action.Kind == record.EndPass:
		return true, g.endSwap(ctx, task, name, id, func() error { return checkRows(ctx, target, action.MaxRows) })
	}
	return true, g.target.DropStaging(ctx, name)
}

// SwapName returns the name of the staging table that gets the rows of a pass, or "" if the pass is no swap. It asks the state
// and the server, so a writer calls it once for each pass.
func (w Switcher) SwapName(ctx context.Context, task plugin.Task, pass int) (string, error) {
	if pass == 0 {
		return "", nil
	}
	g := w.stager
	name := g.swapName(task, pass)
	id, err := g.swapID(ctx, task, name)
	if err != nil || id == "" {
		return "", err
	}
	found, err := g.target.Identify(ctx, name)
	if err == nil && found != id {
		return "", ErrSwapLost
	}
	return name, err
}

// PassName is SwapName for a pass that is known to be a swap. task is any task of the job.
func (w Switcher) PassName(task plugin.Task, pass int) string { return w.stager.swapName(task, pass) }

func (g *stager) swapName(task plugin.Task, pass int) string {
	return fmt.Sprintf("%s%.4x", g.target.StagingPrefix(), sha256.Sum256(fmt.Appendln(nil, task.JobID, pass)))
}

// swapID returns the ID with which a staging table was created, or "" unless it is that of the table's newest swap.
func (g *stager) swapID(ctx context.Context, task plugin.Task, name string) (string, error) {
	if task.Notes == nil {
		return "", nil
	}
	note, err := task.Notes.Get(ctx, notekey.Swap(task.Action, g.table))
	if id, found := strings.CutPrefix(note, name+"\n"); found {
		return id, err
	}
	return "", err
}

// beginSwap creates an empty staging table, and drops those of earlier passes.
func (g *stager) beginSwap(ctx context.Context, task plugin.Task, name string) error {
	g.dropLeftovers(ctx, task, name)
	if err := g.target.DropStaging(ctx, name); err != nil {
		return err
	}
	if err := g.target.CreateStaging(ctx, name, false); err != nil {
		g.drop(ctx, task, name)
		return refusedSwap(err)
	}
	failpoint.Point("swap.staged")
	id, err := g.target.Identify(ctx, name)
	if err != nil {
		return err
	}
	if id == "" {
		return fmt.Errorf("cannot find the new staging table %s", name)
	}
	return task.Notes.Set(ctx, notekey.Swap(task.Action, g.table), name+"\n"+id)
}

// endSwap switches the target unless that has happened, and drops what remains under the staging name. lastCheck precedes the switch.
func (g *stager) endSwap(ctx context.Context, task plugin.Task, name, id string, lastCheck func() error) error {
	staged, err := g.target.Identify(ctx, name)
	if err != nil {
		return err
	}
	if staged == id {
		before, err := g.target.Identify(ctx, "")
		if err != nil {
			return err
		}
		if hasSwitched := before == id; hasSwitched { // an index keeps its name when the alias moves
			lastCheck = func() error { return nil }
		}
		if err := g.switchUnlessObstructed(ctx, name, lastCheck); err != nil {
			return refusedSwap(err)
		}
	}
	serving, err := g.target.Identify(ctx, "")
	if err != nil {
		return err
	}
	if serving != id {
		return ErrSwapLost
	}
	g.drop(ctx, task, name)
	return nil
}

// switchUnlessObstructed looks for obstacles once more, because the target may have changed during the load.
func (g *stager) switchUnlessObstructed(ctx context.Context, name string, lastCheck func() error) error {
	obstacle, err := g.obstacle(ctx, false)
	if err != nil {
		return err
	}
	if obstacle.Exists() {
		return Refused(obstacle)
	}
	if err := lastCheck(); err != nil {
		return err
	}
	return g.switchTo(ctx, name)
}

// ErrRowsAdded is the error of a swap whose target has more rows than record.TableAction.MaxRows.
var ErrRowsAdded = retry.Permanent(advice.Errorf("the target keeps its old rows, because others have added rows during its swap; "+
	"move those elsewhere if you need them, and %s", advice.Do(advice.Resync, "resync the table")))

func checkRows(ctx context.Context, target plugin.Pruner, maxRows *int64) error {
	if maxRows == nil {
		return nil
	}
	rows, err := target.CountRows(ctx)
	if err == nil && rows > *maxRows {
		return ErrRowsAdded
	}
	return err
}

// refusedSwap turns Refused into the failure of the table, and returns other errors unchanged.
func refusedSwap(err error) error {
	refused, ok := errors.AsType[Refused](err)
	if !ok {
		return err
	}
	return retry.Permanent(advice.Errorf("the target keeps its old rows, because %s; %s",
		advice.Text(refused.Reason), advice.Text(refused.Remedy)))
}

func (g *stager) switchTo(ctx context.Context, name string) error {
	failpoint.Point("switch.before")
	if err := g.target.Switch(ctx, name); err != nil {
		return err
	}
	failpoint.Point("switch.after")
	return nil
}
