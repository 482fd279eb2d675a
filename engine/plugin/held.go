package plugin

import (
	"context"

	"seikan/engine/jobfile/option"
)

// HeldFunc returns what the system of a block keeps for a run, besides its data and its ReplicationSlot. job.ID and runID are those
// of the run. The options of a sink may have placeholders.
type HeldFunc func(ctx context.Context, job Job, opts *option.Values, runID string) ([]Held, error)

// HeldKind says what a Held is.
type HeldKind string

// The kinds of what systems keep.
const (
	LedgerRows    HeldKind = "ledger_rows"
	WorkTable     HeldKind = "work_table"
	ConsumerGroup HeldKind = "consumer_group"
)

// Held is something that a system keeps for a run.
type Held struct {
	Kind   HeldKind
	Name   string
	Server string // without a login
	Count  int64  // of rows, or 0
	// Keep says why it stays even if the run can never be restored. If Keep is "", Release removes it, as does Statement.
	Keep      string
	Statement string
	Release   func(ctx context.Context) error
}
