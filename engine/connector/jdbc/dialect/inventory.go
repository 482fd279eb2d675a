package dialect

import (
	"context"
	"database/sql"
	"slices"

	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/record"
)

// Inventory is what a comparison of two databases needs besides their Definitions.
type Inventory struct {
	Infos  []*TableInfo // of the tables that were asked for; nil for one that does not exist
	Stored []string     // all tables of the database as Dialect.Tables names them, without OwnTables
	Types  []NamedType
}

// TypeKind says what a NamedType is.
type TypeKind string

// The kinds of named types. A sequence counts as one, because columns share it in the same way.
const (
	Enum      TypeKind = "enum"
	Domain    TypeKind = "domain"
	Composite TypeKind = "composite"
	Range     TypeKind = "range"
	Sequence  TypeKind = "sequence"
	Identity  TypeKind = "identity" // the sequence of an identity column
)

// NamedType is a type or a sequence that a user has defined.
type NamedType struct {
	Kind TypeKind
	Name string // as in a statement
	// Base is the underlying type of a Domain or a Range, or the options of a sequence as ALTER SEQUENCE takes them.
	Base    string
	Labels  []string   // of an Enum, in their order
	Parts   []TypePart // the constraints of a Domain, or the fields of a Composite
	Default string     // of a Domain
	NotNull bool       // of a Domain
	Table   int        // the position of the table that owns a sequence, or Outside
	Column  string     // that owns a sequence
}

// TypePart is a constraint or a field.
type TypePart struct{ Name, Definition string }

// About returns the Object.About of the statement that creates the type.
func (t NamedType) About() string {
	if t.Kind == Sequence || t.Kind == Identity {
		return "sequence " + t.Name
	}
	return "type " + t.Name
}

var ownTable = lazyregexp.New(OwnTables)

// IsOwnTable reports whether a name matches OwnTables.
func IsOwnTable(name string) bool { return ownTable.MatchString(name) }

// ReadInventory reads the inventory for some tables. Without whole, it leaves out Stored.
func ReadInventory(ctx context.Context, conn *sql.Conn, d Dialect, tables []record.TablePath, whole bool) (*Inventory, error) {
	infos, err := DescribeAll(ctx, conn, d, tables)
	if err != nil {
		return nil, err
	}
	out := &Inventory{Infos: infos}
	if lister := d.Abilities().ObjectRelational; lister != nil {
		if out.Types, err = lister.NamedTypes(ctx, conn, tables); err != nil {
			return nil, err
		}
	}
	if !whole {
		return out, nil
	}
	stored, err := StoredTables(ctx, conn, d)
	out.Stored = slices.DeleteFunc(stored, IsOwnTable)
	return out, err
}
