package plugin

import (
	"context"

	"seikan/engine/record"
)

// ChangeSource is a Source for change data capture: it takes a snapshot, then streams the database's log. See
// record.Batch.FromLog.
type ChangeSource interface {
	// OldRows describes the tables whose deletes and old rows lack columns, by name. It may connect.
	OldRows(ctx context.Context) (map[string]OldRows, error)
	// OmitUnchanged allows updates of some tables to leave out values, see record.RowNote.Unchanged. It is called
	// before any reader is opened.
	OmitUnchanged(tables []string)
	// ExcludedColumns returns the columns of a table that Tables lacks because the options leave them out.
	ExcludedColumns(table string) []record.Column
	// RetainedLog returns the latest measurement of the log that the server keeps. It does not block, and is
	// safe for concurrent use.
	RetainedLog() RetainedLog
}

// OldRows describes deletes and old rows that are incomplete. An update that changes none of their columns has no old row.
type OldRows struct {
	Columns   []string // that they have; the others are null
	Help      string   // how to make them complete
	Statement string   // Help, if that is SQL
}

// RowFilter is a Transform that may drop rows because of their values.
type RowFilter interface {
	// FilterColumns returns the input columns that the filter tests, or nil if it drops no rows.
	FilterColumns() []int
}

// KindFilter is a Transform that drops rows of some kinds, or gives them another kind.
type KindFilter interface {
	// Passes reports whether rows of a kind leave the transform as such.
	Passes(kind record.RowKind) bool
}

// ColumnDeriver is a Transform that knows where its columns come from. For other transforms, a column is taken to come
// from the one with its name or its place in the primary key, and otherwise from all.
type ColumnDeriver interface {
	// DerivedFrom returns the input columns from which a column of Schema is computed.
	DerivedFrom(column int) []int
}

// KeyedSink is a Sink that may apply changes to the rows of its target.
type KeyedSink interface {
	// Key returns the input columns by which it finds a row, or nothing if it only appends.
	Key() []int
	// KeepsUnchanged reports whether it can apply updates that leave out values, see record.RowNote.Unchanged.
	KeepsUnchanged() bool
}

// RetainedLog is the log that a server keeps for a job. Zero means unknown or unlimited.
type RetainedLog struct {
	Bytes      int64 `json:"bytes,omitempty"`
	LimitBytes int64 `json:"limit_bytes,omitempty"`
	LifetimeMS int64 `json:"lifetime_ms,omitempty"` // age at which the server deletes changes
}

// Used returns the share of the limit that a job with this lag has used up.
func (l RetainedLog) Used(lagMS int64) float64 {
	switch {
	case l.LimitBytes > 0:
		return float64(l.Bytes) / float64(l.LimitBytes)
	case l.LifetimeMS > 0:
		return float64(max(lagMS, 0)) / float64(l.LifetimeMS)
	}
	return 0
}
