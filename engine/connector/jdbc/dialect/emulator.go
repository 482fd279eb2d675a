package dialect

import (
	"fmt"

	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/record"
)

// Emulator is a Native dialect that uses triggers and indexes on expressions for definitions that only other engines have.
// The definition of an index is what follows the name of its table.
type Emulator interface {
	// OnUpdateTriggers returns the objects that stand for an ON UPDATE clause.
	OnUpdateTriggers(u UpdatedColumn) []Object
	// LookupIndex returns the definition of an index for queries. It has the whole values, because the database does not use an
	// index on a prefix to find them.
	LookupIndex(columns []IndexedColumn) string
	// UniqueIndex returns the definition of an index on the values as a source of a flavor compares them.
	UniqueIndex(columns []IndexedColumn, from sqltext.Flavor) string
	// FullTextIndex returns the definition of an index on the words of some texts, or "" if the database has none.
	FullTextIndex(columns []IndexedColumn) string
}

// UpdatedColumn is a column with ON UPDATE CURRENT_TIMESTAMP. MySQL sets it if an UPDATE changes the row and does not assign the
// column. Assigning the old value keeps it. One trigger cannot tell that from not assigning it, so there is a second one, for UPDATE OF.
type UpdatedColumn struct {
	*Target
	Column   string // quoted
	Now      string // the expression of its new value
	Assigned string // the name of the trigger for UPDATE OF
	Changed  string // the name of the other trigger
}

// IndexedColumn is a part of an index in the target.
type IndexedColumn struct {
	record.Column
	Part      sqltext.IndexPart
	Quoted    string
	IsText    bool // in the target
	FoldsCase bool // the source takes values for equal that differ in case, and the column in the target does not
}

// Ordered returns the column with its direction.
func (c IndexedColumn) Ordered() string {
	if c.Part.Desc {
		return c.Quoted + " DESC"
	}
	return c.Quoted
}

// Prefix returns the expression for as much of a value as the source indexes.
func (c IndexedColumn) Prefix() string {
	if c.Part.Prefix > 0 {
		return fmt.Sprintf("substr(%s, 1, %d)", c.Quoted, c.Part.Prefix)
	}
	return c.Quoted
}
