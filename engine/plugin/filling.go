package plugin

import (
	"context"
	"log/slog"
)

// FillingSink is a Sink that can fill the tables which an application has created in a database of another engine. Its methods
// concern all tables that the sink's block writes to that database.
type FillingSink interface {
	// SurveyFilling changes nothing. It returns nil unless the job fills such tables.
	SurveyFilling(ctx context.Context) (*Filling, error)
	// EmptyTargets deletes all rows in one transaction. It fails if a row of another table refers to one of them.
	EmptyTargets(ctx context.Context, log *slog.Logger) error
}

// Filling says how the tables of a source meet those that an application has created in a database of another engine. Tables of
// the source have the names that they have in the job's rows.
type Filling struct {
	WithRows   []string // tables of the target that have rows, such as those of an installer
	OnlySource []string // tables that the job would create
	OnlyTarget []string // tables that the source's database lacks
	Unfit      []UnfitTable
	Linked     bool // a foreign key of the target connects tables of the job
	// LooseSequences are those of the target that belong to no column, so that the job cannot advance them.
	LooseSequences []string
}

// UnfitTable is a table of the source whose rows its target cannot take.
type UnfitTable struct {
	Table   string
	Columns []string // that the target lacks
	Key     []string // by which rows are written, if the target has no such key
}
