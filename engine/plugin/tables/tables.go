// Package tables parses the list of tables in a source block: table_list, tables_configs or index_list.
//
// A connector declares a [Syntax], and [Syntax.Parse] returns the entries; start reading there. A block without a list
// is its own only entry, so a connector reads one table and many tables with the same code.
//
// The package never contacts a server, and never reads an option that the connector has not asked for, because that
// would suppress the warning about options without effect.
package tables

import (
	"cmp"

	"seikan/engine/jobfile/option"
)

// Syntax describes a connector's list of tables.
type Syntax struct {
	// Key is the option that holds the list. Its type must be option.Objects.
	Key string
	// EmptyLabel is the label of the error for an empty list. If EmptyLabel is "", an empty list counts as no list.
	EmptyLabel string
	// Duplicate returns the error for the second table with a name. Only List.Claim needs it.
	Duplicate DuplicateFunc
}

// DuplicateFunc returns the error for a table name that is taken. at is the argument of List.Claim.
type DuplicateFunc func(at *option.Values, name string) error

// DuplicateAt returns the usual DuplicateFunc, which points at the option key.
func DuplicateAt(key, label string) DuplicateFunc {
	return func(at *option.Values, name string) error {
		return at.Problem(key, label, "two tables are called %q", name)
	}
}

// Parse returns the list of a block, which has at least one entry.
func (s Syntax) Parse(block *option.Values) (*List, error) {
	entries := s.Listed(block)
	explicit := len(entries) > 0
	if !explicit {
		if s.EmptyLabel != "" && block.Given(s.Key) {
			return nil, block.Problem(s.Key, s.EmptyLabel, "the list is empty")
		}
		entries = []Entry{Single(block)}
	}
	return &List{Entries: entries, Explicit: explicit, duplicate: s.Duplicate, names: map[string]bool{}}, nil
}

// Listed returns only the entries that are written in the list. There may be none.
func (s Syntax) Listed(block *option.Values) []Entry {
	var entries []Entry
	for _, own := range block.Objects(s.Key) {
		entries = append(entries, Entry{Own: own, Block: block})
	}
	return entries
}

// List holds the entries of a block, in file order, and the table names that are taken.
type List struct {
	Entries  []Entry
	Explicit bool // false if the block is its own only entry

	duplicate DuplicateFunc
	names     map[string]bool
}

// Claim takes a table name. If the name is already taken, Claim returns an error that points into the options at.
// The connector claims the names itself, because a name may come from the server, and an entry may match many tables.
func (l *List) Claim(at *option.Values, name string) error {
	if l.names[name] {
		return l.duplicate(at, name)
	}
	l.names[name] = true
	return nil
}

// Entry is an element of a list. An option is inherited only if the connector reads it through From or Inherited.
type Entry struct {
	Own   *option.Values // the options of the element
	Block *option.Values // the block around the list
}

// Single returns a block as its own entry.
func Single(block *option.Values) Entry { return Entry{Own: block, Block: block} }

// From returns the options that determine key: the entry's own if they set key, even to "", otherwise the block's.
func (e Entry) From(key string) *option.Values {
	if e.Own.Given(key) {
		return e.Own
	}
	return e.Block
}

// Inherited returns the entry's value of a string option, or the block's value if that is "". Both count as read.
func (e Entry) Inherited(key string) string {
	return cmp.Or(e.Own.String(key), e.Block.String(key))
}
