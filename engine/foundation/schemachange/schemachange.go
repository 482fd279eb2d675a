// Package schemachange describes the changes of a source's schema that have not reached the targets, and what users decide
// about them. Start with Change. The package has only the types that sources, the state store and the API share;
// engine/plugin/schemadrift finds the changes. The JSON names are stored and shown.
package schemachange

import "slices"

// Policy is the value of env.schema-changes. The empty Policy leaves schema changes to the options of the plugins.
type Policy string

// The policies.
const (
	Apply  Policy = "apply"  // targets change like the source, unless that loses data or may expose it
	Ask    Policy = "ask"    // every change waits for a Decision
	Ignore Policy = "ignore" // targets keep their columns
)

// Key is the name of the option in env.
const Key = "schema-changes"

// Decision is what a user has chosen for a Change. The empty Decision means that the change waits.
type Decision string

// The decisions.
const (
	Ignored     Decision = "ignore"       // the targets keep their columns
	Approved    Decision = "approve"      // the targets are altered, but keep the columns that the source has dropped
	ApprovedAll Decision = "approve_drop" // the targets are altered, and lose those columns
)

// Approves reports whether the targets are to be altered.
func (d Decision) Approves() bool { return d == Approved || d == ApprovedAll }

// Change is how a table of a source differs from the definition that its targets have.
type Change struct {
	// ID differs for each pair of definitions. A decision names it, so that it applies to no other change.
	ID         string   `json:"id"`
	Summary    string   `json:"summary"`
	OldColumns []Column `json:"old_columns"`
	NewColumns []Column `json:"new_columns"`
	Steps      []Step   `json:"steps"`
	// Masked indicates that the table has masks, which do not cover its new columns.
	Masked bool `json:"masked,omitempty"`
	// Blocked says why rows cannot be written with the old columns, if that is so.
	Blocked string `json:"blocked,omitempty"`
	// NeedsDrop indicates that the change cannot be approved without dropping columns.
	NeedsDrop bool `json:"needs_drop,omitempty"`
	// CopiesAgain indicates that the whole table is read after an approval.
	CopiesAgain bool `json:"copies_again,omitempty"`
	// LeavesGaps indicates that old rows will lack values, because copying the table again would duplicate rows.
	LeavesGaps bool `json:"leaves_gaps,omitempty"`
	// ErasesDropped indicates that a row that is written again loses its values in dropped columns, whatever the decision.
	ErasesDropped bool `json:"erases_dropped,omitempty"`
	// MissesDeletes indicates that the table is stopped, and that an approval leaves the rows that the source has deleted since.
	MissesDeletes bool `json:"misses_deletes,omitempty"`
}

// Column is a column of a source's table.
type Column struct {
	Name string `json:"name"`
	Type string `json:"type"` // as the source declares it
}

// Step is a part of a Change.
type Step struct {
	// Kind is added, dropped, renamed, retyped, key_changed or unique_dropped.
	Kind string `json:"kind"`
	// Column is the present name of the column, the last name of a dropped one, or the columns of a key.
	Column  string `json:"column"`
	OldName string `json:"old_name,omitempty"`
	Type    string `json:"type,omitempty"`
	OldType string `json:"old_type,omitempty"`
}

// The kinds of steps.
const (
	Added         = "added"
	Dropped       = "dropped"
	Renamed       = "renamed"
	Retyped       = "retyped"
	KeyChanged    = "key_changed"
	UniqueDropped = "unique_dropped"
)

// Drops reports whether the source has dropped a column.
func (c Change) Drops() bool {
	return slices.ContainsFunc(c.Steps, func(s Step) bool { return s.Kind == Dropped })
}
