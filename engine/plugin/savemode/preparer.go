package savemode

import (
	"context"
	"errors"
	"fmt"

	"seikan/engine/foundation/cause"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

// Subject is a table, index or collection that can be examined.
type Subject interface {
	// Dataset identifies the target.
	Dataset(ctx context.Context) plugin.Dataset
	// Describe reports the state of the target. hasRows matters only if Modes.NeedsRowCheck is true.
	Describe(ctx context.Context) (exists, hasRows bool, err error)
}

// Target is a Subject that can be changed. Its methods must be idempotent, because they are repeated after an outage.
type Target interface {
	Subject
	// Create creates the target.
	Create(ctx context.Context) error
	// Truncate deletes all rows, or arranges for the first commit to delete them.
	Truncate(ctx context.Context) error
	// Drop deletes the target.
	Drop(ctx context.Context) error
}

// unchanged is the Target of a dry run.
type unchanged struct{ Subject }

func (unchanged) Create(context.Context) error   { return nil }
func (unchanged) Truncate(context.Context) error { return nil }
func (unchanged) Drop(context.Context) error     { return nil }

// Preparer carries out plans on a Target. It makes the sink that embeds it a plugin.TablePreparer and SwitchingSink.
type Preparer struct {
	Switcher
	target Target
}

// New returns a Preparer with the modes of a block.
func New(opts *option.Values, target Target) Preparer {
	return Preparer{Switcher: Switcher{Modes: Read(opts), subject: target, facts: new(ReplaceFacts)}, target: target}
}

// PrepareTable implements plugin.TablePreparer.
func (p Preparer) PrepareTable(ctx context.Context, task plugin.Task) error {
	_, err := p.ApplyModes(ctx, task)
	return err
}

// ApplyModes decides on a plan, carries it out and returns it. It waits out an outage. The steps RequireKey and
// RunCustomSQL are left to the caller. If the run loads a staging table, the plan is to do nothing. In a dry run, the
// target stays as it is, so the caller must not expect one that the plan creates.
func (p Preparer) ApplyModes(ctx context.Context, task plugin.Task) (Plan, error) {
	if task.DryRun {
		p.target = unchanged{p.target}
	}
	var plan Plan
	if Decide(p.Modes, Facts{}) == plan && Decide(p.Modes, Facts{Exists: true}) == plan {
		return plan, nil // nothing depends on the target, so the user needs no right to inspect it
	}
	err := task.Outage().Do(ctx, func() error {
		exists, hasRows, err := p.target.Describe(ctx)
		if err != nil {
			return err
		}
		staged, err := p.Stage(ctx, task, exists && hasRows)
		if err != nil {
			return err
		}
		plan = Decide(p.Modes, Facts{Exists: exists || staged, Empty: !hasRows, ReplacedOnCommit: staged})
		if err := p.applySchemaStep(ctx, plan.Schema); err != nil {
			return err
		}
		if plan.Schema == CreateTarget && task.Created != nil {
			task.Created()
		}
		return p.applyDataStep(ctx, plan.Data)
	})
	if err != nil {
		return Plan{}, fmt.Errorf("%s: %w", p.target.Dataset(ctx).Name, err)
	}
	return plan, nil
}

func (p Preparer) applySchemaStep(ctx context.Context, step SchemaStep) error {
	switch step {
	case FailMissing:
		return retry.Permanent(cause.TargetMissing.Mark(errors.New("the target does not exist, and schema_save_mode is " + p.SchemaMode)))
	case CreateTarget:
		return p.target.Create(ctx)
	case RecreateTarget:
		if err := p.target.Drop(ctx); err != nil {
			return err
		}
		return p.target.Create(ctx)
	}
	return nil
}

func (p Preparer) applyDataStep(ctx context.Context, step DataStep) error {
	switch step {
	case RequireEmpty: // Describe has found rows
		return retry.Permanent(cause.TargetNotEmpty.Mark(errors.New("the target has data, and data_save_mode is " + p.DataMode)))
	case DeleteRows:
		return p.target.Truncate(ctx)
	}
	return nil
}

// Writes implements plugin.DataWriter.
func (p Preparer) Writes(ctx context.Context) plugin.Dataset { return p.target.Dataset(ctx) }

// Replaces implements plugin.DataReplacer.
func (p Preparer) Replaces(ctx context.Context) []plugin.Dataset {
	if !p.Deletes() {
		return nil
	}
	return []plugin.Dataset{p.target.Dataset(ctx)}
}

// Impact implements plugin.DataReplacer. A target that cannot be reached is assumed to have rows.
func (p Preparer) Impact(ctx context.Context) plugin.TargetImpact {
	name := []string{p.target.Dataset(ctx).Name}
	exists, hasRows, err := p.target.Describe(ctx)
	if err == nil && !exists {
		return plugin.TargetImpact{Creates: name}
	}
	if p.Deletes() && (hasRows || err != nil) {
		return plugin.TargetImpact{Deletes: name}
	}
	return plugin.TargetImpact{}
}
