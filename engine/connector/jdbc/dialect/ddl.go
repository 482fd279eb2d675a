package dialect

import "seikan/engine/record"

// DDL is the part of Native that writes the statements by which an existing table follows the definitions of its source.
// A method returns nil if the database has no such statements.
type DDL interface {
	// ComparedType returns the type of a column in the form in which databases of this flavor compare it.
	ComparedType(c record.Column) string
	// AlterColumn changes a column.
	AlterColumn(table record.TablePath, e ColumnEdit) []string
	// CommentOnTable sets the comment of a table.
	CommentOnTable(table record.TablePath, text string) []string
	// AddConstraint adds a member that is a Constraint.
	AddConstraint(table record.TablePath, m Member) []string
	// DropConstraint drops a member that is a Constraint and has a name.
	DropConstraint(table record.TablePath, m Member) []string
	// RenameMember gives an index or a constraint another name.
	RenameMember(table record.TablePath, m Member, name string) []string
}

// DDLTraits are the constant facts about the definitions of a Native dialect.
type DDLTraits struct {
	// ExactNames says that definitions spell the name of a column in its own case.
	ExactNames bool
	// IndexNamesPerTable says that tables may have indexes of the same name. Otherwise, the names are unique in a schema.
	IndexNamesPerTable bool
	// KeepsConstraintNames says that a constraint can always have the name that it has in a source of the same flavor.
	KeepsConstraintNames bool
	// InlineConstraints says that only CREATE TABLE takes checks and foreign keys. The catalog keeps the text of that statement.
	InlineConstraints bool
	// DeferrableKeys says that foreign keys may be DEFERRABLE.
	DeferrableKeys bool
	// ExactForeignKeys says that the catalog shows all options of a foreign key, in one spelling.
	ExactForeignKeys bool
	// BoundedKeys says that an indexed text needs a length, and both sides of a foreign key one collation.
	BoundedKeys bool
	// ChoosesIndexMethods says that servers choose and print the method of an index differently.
	ChoosesIndexMethods bool
	// ColumnsInDefaults says that a default may use other columns.
	ColumnsInDefaults bool
	// Comments says that tables and columns have comments.
	Comments bool
	// RefusesZeroDates says that no column for dates takes 0000-00-00.
	RefusesZeroDates bool
	// JSONCheck is the function of the unnamed check that makes a text column a JSON one, or "".
	JSONCheck string
	// ValidatesJSON says that the types for JSON never need such a check.
	ValidatesJSON bool
	// Clauses are the kinds that are compared besides Default, AutoIncrement and Generated. NativeClauses are compared only with
	// a source of the same flavor.
	Clauses, NativeClauses []ClauseKind
}

// Redefiner is a Native dialect that changes a column by repeating its whole definition.
type Redefiner interface {
	// MoveColumns returns the statement that puts columns, in their order, after another one, or first if that is "".
	MoveColumns(table record.TablePath, after string, columns []DefinedColumn) string
	// SetDefaultCollation returns the statement that chooses the collation of a table's future columns.
	SetDefaultCollation(table record.TablePath, collation string) string
	// Redefines reports whether a statement from Retype ends with the definition of a column of a table.
	Redefines(table record.TablePath, statement string) bool
}

// DefinedColumn is a column with its clauses in native SQL.
type DefinedColumn struct {
	record.Column
	Clauses []string
}

// ColumnEdit is a change of one column. A Redefiner applies all of Result, and other dialects only the Action.
type ColumnEdit struct {
	Action ColumnAction
	Result DefinedColumn
	// Kind, Old and New are the clause that the action concerns. If the type changes, Old is the column's default.
	Kind     ClauseKind
	Old, New string
}

// ColumnAction says what a ColumnEdit changes.
type ColumnAction uint8

// The actions.
const (
	SetNotNull ColumnAction = iota
	DropNotNull
	SetComment
	SetType
	SetTypeThroughText // for values that have no cast to the new type
	SetClause
	DropClause
	ReplaceClause  // DropClause and SetClause
	ChangeIdentity // to another identity clause; its sequence keeps its value
)

// Member is an index or a constraint of a table.
type Member struct {
	Kind       MemberKind
	Name       string
	Definition string // a statement or, with Constraint, what follows ALTER TABLE ADD
	Constraint bool
	Primary    bool
}

// MemberKind says what an index or a constraint of a table is, in the words of messages. Targets store these texts in CreatedList.
type MemberKind string

// The kinds of members.
const (
	IndexMember      MemberKind = "index"
	CheckMember      MemberKind = "check"
	ForeignKeyMember MemberKind = "foreign key"
)
