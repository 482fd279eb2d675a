package plugin

import (
	"context"
	"slices"

	"seikan/engine/jobfile/change"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/record"
)

// TransformFactory describes a transform plugin to the registry.
type TransformFactory struct {
	Spec *option.Spec
	// Sentinels says whether the input may have a record.Sentinel. See Job.Sentinels.
	Sentinels SentinelUse
	// Defines is the aspect of a target's contents that the transform's options decide. The default is change.Transform.
	Defines change.Aspect
	// KeepsRows indicates that the transform returns each row that it does not reject, in its table and with the same
	// columns, of which it may only convert some. It can read Verbatim columns, so Job.TargetSystem and Job.Source
	// apply through it.
	KeepsRows bool
	// PicksColumns indicates that the transform only selects, orders and renames columns. In a job with native types,
	// Job.TargetSystem applies through such transforms if they are the last ones before sinks with Numerals.
	PicksColumns bool
	// RecordsChanges indicates that the transform turns each change into an insert, which records the change.
	RecordsChanges bool
	// Conversions returns the Job.Conversions of the source before a transform with KeepsRows. It may be nil.
	Conversions func(opts *option.Values) Conversions
	// ReadsPlaces, unless nil, reports whether a block needs Job.NotesPlaces.
	ReadsPlaces func(block *conf.Node) bool
	// CheckInputs, unless nil, is called once per plan with all tables that reach the transform. It may return warnings.
	CheckInputs func(ctx context.Context, job Job, inputs []*record.Schema, opts *option.Values) error
	// New is called once per subtask, and once more to plan. It must have no side effects.
	New func(ctx context.Context, job Job, input *record.Schema, opts *option.Values) (Transform, error)
}

// Conversions returns the Type and Content to which a transform converts a column, or false if the column passes unchanged.
type Conversions func(table record.TablePath, column string) (to record.Column, converted bool)

// SentinelUse is what a transform does with a record.Sentinel.
type SentinelUse uint8

// The uses of sentinels.
const (
	RefusesSentinels SentinelUse = iota // it might compute with one as with an ordinary value, so the source delivers none
	PassesSentinels                     // it passes each one in its type, or rejects the row
	PrintsSentinels                     // it asks the source for them, and prints, passes or rejects each one
)

// Transform maps batches of one table to batches. It is used by one goroutine at a time.
type Transform interface {
	// Schema returns the schema of the batches that Apply returns, or nil if the transform drops the whole table. Then
	// Apply is not called.
	Schema() *record.Schema
	// Apply returns a batch that the caller releases; in stays the caller's too. It may drop rows (see
	// record.Filter), and replace a row by several, which keep its ordinal. Rows that cannot be computed go to task.Dirty.
	Apply(ctx context.Context, task Task, in *record.Batch) (*record.Batch, error)
	Close() error
}

// SlowTransform is a Transform that waits for an external service, such as a language model, perhaps for minutes.
// Checkpoints do not wait for it: a barrier overtakes the batch that Apply works on, and after a restart from that
// checkpoint the whole batch is read again. If a savepoint ends the job, the context of Apply ends and its result is
// dropped.
type SlowTransform interface {
	Transform
	// BatchRows returns the most rows that the reader may put into a batch: enough to keep Apply busy, and few, because
	// a restart may repeat a batch.
	BatchRows() int
}

// RowMultiplier is a Transform that returns many rows for one, perhaps more than fit into memory.
type RowMultiplier interface {
	Transform
	// Multiply is called in place of Apply. It passes the rows to yield in batches of the usual size, at least one,
	// which yield releases. Each covers the same range of the split as in; a row may continue in the next batch, unless
	// it is part of an update.
	Multiply(ctx context.Context, task Task, in *record.Batch, yield func(*record.Batch) error) error
}

// Router is a Transform that returns rows of several tables.
type Router interface {
	Transform
	// Schemas returns the schemas of the batches that Route returns, in the same order. Schema is the first of them.
	Schemas() []*record.Schema
	// Route is called in place of Apply. It returns a batch for each table, also for those without rows: a sink keeps a
	// position for each table.
	Route(ctx context.Context, task Task, in *record.Batch) ([]*record.Batch, error)
}

// Schemas returns the schemas of all tables that t returns.
func (t ResolvedTransform) Schemas() []*record.Schema {
	if t.Router != nil {
		return t.Router.Schemas()
	}
	if s := t.Transform.Schema(); s != nil {
		return []*record.Schema{s}
	}
	return nil
}

// The options that every transform has, because its input may have several tables.
const (
	TableMatchRegex = "table_match_regex"
	TableTransform  = "table_transform"
	TablePath       = "table_path" // in table_transform
	RuleMatchMode   = "rule_match_mode"
)

// The values of RuleMatchMode.
const (
	FirstMatch = "FIRST_MATCH"
	AllMatch   = "ALL_MATCH"
)

// perTable adds TableMatchRegex, TableTransform and RuleMatchMode to the spec of a transform.
func perTable(spec *option.Spec) {
	own := append([]option.Option{{Key: TablePath, Main: true, Type: option.String, Group: option.Table,
		Doc: "The table, as `database.table` or `database.schema.table`."}}, spec.Options...)
	spec.Options = append(slices.Clip(spec.Options),
		option.Option{Key: TableMatchRegex, Type: option.String, Default: ".*", Group: option.Table, Example: `shop\\.order.*`,
			Doc: "Which tables the options of this block apply to, if the input has several: a regular expression for the whole name, such as `shop.orders`. Other tables pass unchanged."},
		option.Option{Key: TableTransform, Type: option.Objects, Group: option.Table, Fields: own, Rules: append([]option.Rule{option.Required(TablePath)}, spec.Rules...), PerTable: true,
			Doc: "Per-table options, which override those of the block."},
		option.Option{Key: RuleMatchMode, Type: option.Enum, Choices: []string{FirstMatch, AllMatch}, Group: option.Table,
			Inherited: true, Since: "0.5.0", OnceIgnored: true, Defines: change.Nothing,
			Doc: "Which entries apply if `table_transform` lists a table several times: the first, or all in their order. Without it, the last one does."})
}
