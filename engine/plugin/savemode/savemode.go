// Package savemode applies schema_save_mode and data_save_mode to a target.
package savemode

import (
	"context"
	"errors"
	"fmt"

	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

// The values of schema_save_mode.
const (
	Recreate        = "RECREATE_SCHEMA"
	CreateIfMissing = "CREATE_SCHEMA_WHEN_NOT_EXIST"
	ErrorIfMissing  = "ERROR_WHEN_SCHEMA_NOT_EXIST"
	Ignore          = "IGNORE"
)

// The values of data_save_mode.
const (
	DropData    = "DROP_DATA"
	AppendData  = "APPEND_DATA"
	ErrorIfData = "ERROR_WHEN_DATA_EXISTS"
)

// Options returns the options that New reads.
func Options() []option.Option {
	return []option.Option{
		{Key: "schema_save_mode", Group: option.Table, Type: option.Enum, Default: CreateIfMissing, Choices: []string{Recreate, CreateIfMissing, ErrorIfMissing, Ignore},
			Doc: "Whether to create the target, or drop and recreate it, before the job starts."},
		{Key: "data_save_mode", Group: option.Table, Main: true, Type: option.Enum, Default: AppendData, Choices: []string{DropData, AppendData, ErrorIfData},
			Doc: "What to do with existing rows before the job starts."},
	}
}

// Target is a table, index or collection. Its methods must be idempotent.
type Target interface {
	Dataset(ctx context.Context) plugin.Dataset
	Describe(ctx context.Context) (exists, hasRows bool, err error)
	Create(ctx context.Context) error
	Truncate(ctx context.Context) error
	Drop(ctx context.Context) error
}

// Modes makes the sink that embeds it a plugin.TablePreparer, DataReplacer and ImpactReporter.
type Modes struct {
	target       Target
	schema, data string
}

// New returns the save modes of a block.
func New(opts *option.Values, target Target) Modes {
	return Modes{target, opts.String("schema_save_mode"), opts.String("data_save_mode")}
}

// Deletes reports whether the modes delete existing rows.
func (m Modes) Deletes() bool { return m.schema == Recreate || m.data == DropData }

// PrepareTable applies the modes, and waits out an outage.
func (m Modes) PrepareTable(ctx context.Context, task plugin.Task) error {
	if m.schema == Ignore && m.data == AppendData {
		return nil
	}
	if err := retry.Outage(task.Log).Do(ctx, func() error { return m.apply(ctx) }); err != nil {
		return fmt.Errorf("%s: %w", m.target.Dataset(ctx).Name, err)
	}
	return nil
}

func (m Modes) apply(ctx context.Context) error {
	switch exists, hasRows, err := m.target.Describe(ctx); {
	case err != nil:
		return err
	case !exists && m.schema == ErrorIfMissing:
		return retry.Permanent(errors.New("the target does not exist, and schema_save_mode is " + ErrorIfMissing))
	case !exists && m.schema != Ignore:
		return m.target.Create(ctx)
	case m.schema == Recreate:
		if err := m.target.Drop(ctx); err != nil {
			return err
		}
		return m.target.Create(ctx)
	case hasRows && m.data == ErrorIfData:
		return retry.Permanent(errors.New("the target has data, and data_save_mode is " + ErrorIfData))
	case hasRows && m.data == DropData:
		return m.target.Truncate(ctx)
	}
	return nil
}

// Replaces implements plugin.DataReplacer.
func (m Modes) Replaces(ctx context.Context) []plugin.Dataset {
	if !m.Deletes() {
		return nil
	}
	return []plugin.Dataset{m.target.Dataset(ctx)}
}

// Impact implements plugin.ImpactReporter. A target that cannot be reached is assumed to have rows.
func (m Modes) Impact(ctx context.Context) (impact plugin.TargetImpact) {
	name := []string{m.target.Dataset(ctx).Name}
	if exists, hasRows, err := m.target.Describe(ctx); err == nil && !exists {
		impact.Creates = name
	} else if m.Deletes() && (hasRows || err != nil) {
		impact.Deletes = name
	}
	return impact
}
