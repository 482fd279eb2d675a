package plugin

import "context"

// Key is the key that the plan has derived for the rows of a table, from their source and through all transforms.
// Package engine/plugin/keys decides whether a sink uses it.
type Key struct {
	Columns []string // nil if the rows have no key
	Origin  KeyOrigin
	// Primary indicates that SeaTunnel passes these columns on as the primary key: it does not for a unique index, or
	// after a transform that selects a column under another name.
	Primary bool
	// Placeholder indicates that an option of the sink asks for the key with ${primary_key}.
	Placeholder bool
}

// KeyOrigin says where a key comes from, and so whether two rows can have the same. Later values promise less.
type KeyOrigin uint8

// The origins of keys.
const (
	NoKey       KeyOrigin = iota
	DeclaredKey           // the source enforces it, and its values arrive unchanged
	NamedKey              // an option or a schema names it, and nothing enforces it
	ComputedKey           // a transform has computed one of its columns, or does not say that it copies them
	MergedKey             // the rows come from several tables
)

// MayRepeat reports whether different rows of the source can have the same key.
func (o KeyOrigin) MayRepeat() bool { return o > DeclaredKey }

// KeyedSource is a Source whose server enforces keys. The keys of a ChangeSource count as enforced without it.
type KeyedSource interface {
	// UniqueKey returns columns of a table that are never null, and in which no two rows agree, or nil. They are its
	// primary key if it has one. For a query, they may be a key that the schema does not declare. It does not connect.
	UniqueKey(table string) []string
}

// HistorySource is a Source that can tell whether its rows are several versions of the same thing, as those of a history table are.
type HistorySource interface {
	// MayHaveVersions is false if a run reads no rows of a table that others, with the same values in some columns, have
	// superseded. columns is nil if they are not known. It may read all data behind the table, also beyond its filter.
	MayHaveVersions(ctx context.Context, table string, columns []string) (bool, error)
}

// ColumnCopier is a Transform that knows which of its columns are unchanged input columns. A key follows them through a
// change of names.
type ColumnCopier interface {
	// CopiedFrom returns the input column whose values a column of Schema has, or -1 if it is computed.
	CopiedFrom(column int) int
}
