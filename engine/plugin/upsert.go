package plugin

import (
	"context"

	"seikan/engine/jobfile/option"
	"seikan/engine/record"
)

// UpsertKind says what an upsert does to the stored values that its row lacks. The names appear in JSON output.
type UpsertKind string

// The kinds of upserts. plan.SinkTable.KeepColumns has the rule for those that replace.
const (
	// MergesRows keeps the columns that the input lacks.
	MergesRows UpsertKind = "merges_rows"
	// MergesDocuments also keeps the fields that a single row lacks, see record.RowNote.Absent. If the options can make the sink
	// replace documents without the user's choice, it is a ReplacingSink as well.
	MergesDocuments UpsertKind = "merges_documents"
	// ReplacesRows erases the columns that the input lacks. The sink is a ReplacingSink.
	ReplacesRows UpsertKind = "replaces_rows"
)

// The values of WriteModeOption that the engine knows.
const (
	WriteAuto    = "auto"
	WriteMerge   = "merge"
	WriteReplace = "replace"
)

// WriteModeOption is the option of a ReplacingSink with which the user overrides the rule for upserts that lack columns.
var WriteModeOption = option.Option{Key: "write_mode", Group: option.Writing, Type: option.Enum, Since: "0.6.0",
	Default: WriteAuto, Choices: []string{WriteAuto, WriteMerge, WriteReplace},
	Doc: "What an upsert does if the target has values in columns that the input lacks. `merge` keeps them if the server can, and " +
		"otherwise refuses the job. `replace` erases them. `auto` is `merge`, except in jobs that an earlier release has let replace rows."}

// ReplacingSink is a Sink whose rows may replace stored ones as a whole. It has an option with the key of WriteModeOption.
type ReplacingSink interface {
	// Replacement examines the target for the rows of a schema, and changes nothing. changes indicates that some are known to be updates.
	// The result is zero if the sink does not replace rows, if an option other than write_mode asks for whole rows, or if the target
	// does not exist.
	Replacement(ctx context.Context, input *record.Schema, changes bool) (Replacement, error)
}

// Replacement is what the target would lose if its rows were replaced.
type Replacement struct {
	// Erased has the columns that the input lacks and that have values, or may have some that the user cannot read. It leaves out
	// those that the server computes.
	Erased []string
	// Merge makes the writers of the sink keep such columns from now on. It is nil if the server cannot, and safe for concurrent use.
	Merge func()
	// Unkept has such columns that a merge erases too, because the target does not store their values in a form that it can read.
	Unkept []string
	// RefusedBefore indicates that release 0.5.0 did not let such a job erase columns either.
	RefusedBefore bool
}
