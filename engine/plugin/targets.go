package plugin

import "context"

// Targets describes to a source what becomes of its tables. An answer may change once a sink has prepared its target, so a source asks
// when it decides.
type Targets interface {
	// Prunes returns the names of the targets of a table if all of them are Pruners that get no rows of other tables, else nil.
	Prunes(table string) []string
	// Clearers returns the targets of a table if all of them are Clearable and get no rows of other tables, else nil.
	Clearers(table string) []Clearer
	// Shares reports whether a target of a table is a Pruner that is Shared, and no SchemalessSink, so that another table may alter
	// its columns.
	Shares(table string) bool
	// Merged returns an entry for each target that replaces the rows of several tables by their key. It has the columns of these
	// tables that become that key, and lacks the tables for which a transform computes it.
	Merged() []map[string][]string
	// Repeatable reports whether all targets of a table stay as they are if a row is written again.
	Repeatable(table string) bool
	// Schemaless reports whether a target of a table is a SchemalessSink that KeepsOldFields.
	Schemaless(table string) bool
	// ReplacesRows reports whether a target of a table overwrites all columns of a row, also those that the job does not write.
	ReplacesRows(table string) bool
	// Upserts is Task.Overwrites for the targets of one table.
	Upserts(table string) bool
	// Renames reports whether all targets of a table apply record.Join.
	Renames(table string) bool
	// Omitted returns the columns of a table that a transform with PicksColumns leaves out.
	Omitted(table string) []string
	// Masked reports whether a Masker hides columns of a table. A column that is added to such a table may be as private as those, so
	// it must wait for approval even if other schema changes are applied at once.
	Masked(table string) bool
	// EmptyColumns returns the columns of a table that an EmptyColumnFinder among its targets has found. It may read whole targets.
	EmptyColumns(ctx context.Context, table string) []string
	// Replaces reports whether the rows of any table take the place of what a target holds, see DataReplacer.
	Replaces(ctx context.Context) bool
}

// EmptyColumnFinder is a Sink that can tell which columns the earlier runs have not filled.
type EmptyColumnFinder interface {
	// EmptyColumns returns the columns of the input that are null in all rows of the target, if that has rows.
	EmptyColumns(ctx context.Context) ([]string, error)
}

// WithTargets returns the task for an enumerator or a reader whose rows reach targets.
func (t Task) WithTargets(targets Targets) Task {
	t.targets = targets
	return t
}

// Targets is never nil. If the rows reach no target, as in a preview, every answer is the zero value.
func (t Task) Targets() Targets {
	if t.targets == nil {
		return noTargets{}
	}
	return t.targets
}

type noTargets struct{}

func (noTargets) Prunes(string) []string        { return nil }
func (noTargets) Clearers(string) []Clearer     { return nil }
func (noTargets) Shares(string) bool            { return false }
func (noTargets) Merged() []map[string][]string { return nil }
func (noTargets) Repeatable(string) bool        { return false }
func (noTargets) Schemaless(string) bool        { return false }
func (noTargets) ReplacesRows(string) bool      { return false }
func (noTargets) Upserts(string) bool           { return false }
func (noTargets) Renames(string) bool           { return false }
func (noTargets) Omitted(string) []string       { return nil }
func (noTargets) Masked(string) bool            { return false }
func (noTargets) Replaces(context.Context) bool { return false }

func (noTargets) EmptyColumns(context.Context, string) []string { return nil }
