package dialect

import (
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/record"
)

// Definitions are those of some tables of a database.
type Definitions struct {
	Tables  []TableDefinition
	Before  []Object // what the tables need, such as types
	After   []Object // what follows their rows, such as the values of sequences
	LeftOut []string // what is never copied, such as "view sales"
}

// Object is something that a native statement creates or sets.
type Object struct {
	About  string // such as "type mood"
	Exists string // a query that is true if the statement must not run; may be ""
	// SQL is the statement. If it has a Tail, the name of its table goes between the two.
	SQL, Tail string
	Implied   bool // a database of another flavor does not miss it, or gets it with the columns that use it
	// Unresolved indicates that the statement names a sequence which only the application's search path finds.
	Unresolved bool
}

// Reached is the function that Native.Advances takes.
type Reached = func(table int, column string) (last *int64, wanted bool)

// Statement returns the statement of the object for a table, whose name is quoted.
func (o Object) Statement(table string) string {
	if o.Tail == "" {
		return o.SQL
	}
	return o.SQL + table + o.Tail
}

// TableDefinition is what defines a table besides the names, types and comments of its columns, and its primary key.
type TableDefinition struct {
	Clauses     []ColumnClause
	Checks      []Check
	Indexes     []Index
	ForeignKeys []ForeignKey
	After       []Object // what follows the table's rows
	LeftOut     []string // what is never copied, such as "trigger audit"

	Misspelled []Misspelling `json:",omitempty"`

	// For a database of the same flavor:
	KeyOption string // follows the columns of the primary key
	Options   string // follow the definitions of the columns
	Collation string // that MySQL gives to new columns; "" if it is unknown
}

// Misspelling is an ENUM or SET of MySQL in whose members the catalog may show question marks for other characters.
type Misspelling struct {
	Column  string
	Certain bool // it does so, and an Enumeration has the true members
}

// ClauseKind says what a ColumnClause is, in the words of messages.
type ClauseKind string

// The kinds of clauses.
const (
	Default       ClauseKind = "default"
	AutoIncrement ClauseKind = "auto-increment"
	Generated     ClauseKind = "generation expression"
	OnUpdate      ClauseKind = "ON UPDATE clause"
	Collation     ClauseKind = "collation"
	Attribute     ClauseKind = "attribute"
	Enumeration   ClauseKind = "enum"
)

// ColumnClause is a part of the definition of a column.
type ColumnClause struct {
	Column     string
	Kind       ClauseKind
	Native     string   // the clause; "" if the column's type implies it
	Expression string   // of a Default
	Values     []string // of an Enumeration
	// Type and Next are set for a Generated column of a database whose log lacks it. Next is the first column after it that is not generated.
	Type, Next string
	Last       *int64 // the last value that an AutoIncrement has generated; nil if it is unknown or there is none
}

// Check is a CHECK constraint.
type Check struct {
	Name      string
	Condition string // "" if old rows may violate it
	Native    string // from CHECK on; "" if the type of a column implies it
	Column    string // what VALUE means in the condition of a domain
}

// Index is an index, or a constraint that has one.
type Index struct {
	Name    string
	Primary bool
	// One of these is its native SQL.
	Constraint string // as in CREATE TABLE
	Create     Object
	Early      bool // the table cannot be created without the Constraint
}

// Generator makes a new column generate keys.
type Generator struct {
	Type, Clause  string
	Before, After []Object // the table is created; it has its rows
}

// DefinitionOf returns the clauses, checks and foreign keys in the text of table number n. parent finds the table that a foreign key names.
func DefinitionOf(statement string, t sqltext.Table, n int, parent func(name []string) (int, record.TablePath)) (out TableDefinition) {
	constraint := func(c sqltext.Clause, column string) {
		switch {
		case c.Is("CHECK"):
			condition, rest := c.Tokens.Group()
			if rest.At(0).Is("NOT") { // ENFORCED
				condition = nil
			}
			out.Checks = append(out.Checks, Check{Name: c.Name, Condition: condition.In(statement), Native: c.Tokens.In(statement)})
		case c.Is("FOREIGN", "REFERENCES"):
			k := ForeignKey{Reference: sqltext.ParseReference(statement, c.Tokens), Name: c.Name, From: n}
			k.To, k.ParentPath = parent(k.Parent)
			if k.Columns == nil {
				k.Columns = []string{column}
			}
			out.ForeignKeys = append(out.ForeignKeys, k)
		}
	}
	kinds := map[string]ClauseKind{"DEFAULT": Default, "AUTO_INCREMENT": AutoIncrement, "GENERATED": Generated, "AS": Generated, "ON": OnUpdate,
		"INVISIBLE": Attribute, "SRID": Attribute}
	for _, column := range t.Columns {
		for _, c := range column.Clauses {
			constraint(c, column.Name)
			for keyword, kind := range kinds {
				if c.Is(keyword) && !c.Tokens.At(1).Is("NULL") {
					out.Clauses = append(out.Clauses, ColumnClause{Column: column.Name, Kind: kind, Native: c.Tokens.In(statement), Expression: c.Tokens[1:].In(statement)})
				}
			}
		}
	}
	for _, c := range t.Constraints {
		constraint(c, "")
	}
	return out
}
