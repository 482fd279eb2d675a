package plugin

import (
	"context"

	"seikan/engine/foundation/schemachange"
	"seikan/engine/record"
)

// AcceptedSchemas is what a run of a batch job knows of the tables that a pipeline has read in earlier runs.
type AcceptedSchemas struct {
	// Owner is the Job.Identity under which the definitions are stored. If it is "", nothing is stored.
	Owner string
	// Tables has the definitions of the source's tables for which the targets were made, by table.
	Tables map[string]*record.Schema
	// Decisions has the decisions that apply to the run, by schemachange.Change.ID.
	Decisions map[string]schemachange.Decision
	// Partial indicates that the run cannot complete an approved change: it has begun before the approval, or moves no cursors.
	Partial bool
}

// TableAlterer is a Sink whose target has columns, and that can alter them before a batch run.
type TableAlterer interface {
	// AlterTable applies a change that leads to the sink's input. It is called before the save modes, possibly again for a
	// change that the target has. It does nothing if the target does not exist, or if the save modes create it again.
	AlterTable(ctx context.Context, task Task, change *record.SchemaChange) error
}
