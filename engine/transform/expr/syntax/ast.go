package syntax

// Expr is a node of an expression. String prints it like SeaTunnel's parser, because that text names columns without
// an alias.
type Expr interface {
	// At is the byte offset where the expression starts.
	At() int
	String() string
}

// Pos is a byte offset in the text.
type Pos int

// At returns p.
func (p Pos) At() int { return int(p) }

type (
	// Column names a column, optionally after its table, or a member of a nested column.
	Column struct {
		Pos
		Parts []Name
	}
	// Name is an identifier; Quote is 0, ` or ".
	Name struct {
		Text  string
		Quote byte
	}
	// Number is a literal, as written.
	Number struct {
		Pos
		Text string
	}
	// Text is a string literal.
	Text struct {
		Pos
		Value string
	}
	// Null is the literal NULL.
	Null struct{ Pos }
	// Moment is DATE '…', TIME '…' or TIMESTAMP '…'.
	Moment struct {
		Pos
		Kind, Value string
	}
	// Unary is -x, +x or NOT x.
	Unary struct {
		Pos
		Op string
		X  Expr
	}
	// Binary is arithmetic, ||, a comparison, IS [NOT] DISTINCT FROM, AND or OR.
	Binary struct {
		Pos
		Op   string
		L, R Expr
	}
	// Paren is (x).
	Paren struct {
		Pos
		X Expr
	}
	// IsNull is x IS [NOT] NULL.
	IsNull struct {
		Pos
		X   Expr
		Not bool
	}
	// IsTrue is x IS [NOT] TRUE, or FALSE if Value is not set.
	IsTrue struct {
		Pos
		X          Expr
		Value, Not bool
	}
	// In is x [NOT] IN (list).
	In struct {
		Pos
		X    Expr
		Not  bool
		List []Expr
	}
	// Like is x [NOT] LIKE pattern [ESCAPE escape].
	Like struct {
		Pos
		X, Pattern, Escape Expr
		Not                bool
	}
	// Between is x [NOT] BETWEEN lo AND hi.
	Between struct {
		Pos
		X, Lo, Hi Expr
		Not       bool
	}
	// Case is CASE [operand] WHEN … THEN … [ELSE …] END; Operand and Else may be nil.
	Case struct {
		Pos
		Operand Expr
		Whens   []When
		Else    Expr
	}
	// When is one branch of a Case.
	When struct{ Cond, Then Expr }
	// Cast is CAST(x AS type), x::type when Short, or TRY_CAST(x AS type) when Try.
	Cast struct {
		Pos
		X          Expr
		Type       TypeName
		Short, Try bool
	}
	// AtZone is x AT TIME ZONE zone.
	AtZone struct {
		Pos
		X, Zone Expr
	}
	// TypeName is a type as written, with its arguments.
	TypeName struct {
		Pos
		Name string
		Args []string
	}
	// Call is a function call. Bare is a call without parentheses: CURRENT_DATE.
	Call struct {
		Pos
		Name string
		Args []Expr
		Star bool // COUNT(*)
		Bare bool
	}
	// Extract is EXTRACT(unit FROM x).
	Extract struct {
		Pos
		Unit string
		X    Expr
	}
)

// Item is one element of a select list.
type Item struct {
	Star  bool // * or table.*
	Table string
	Expr  Expr
	Alias string
	Reads []Reference // the names in Expr
}

// Name returns the name of the output column: the alias, otherwise the column's name, otherwise the text of the
// expression.
func (i Item) Name() string {
	if i.Alias != "" {
		return i.Alias
	}
	if c, ok := i.Expr.(*Column); ok {
		return c.Parts[len(c.Parts)-1].Text
	}
	return i.Expr.String()
}

// Select is the statement.
type Select struct {
	Text     string
	Distinct bool
	Items    []Item
	From     string
	FromAt   Pos
	Views    []View
	Where    Expr
	Having   Expr
	// ViewsAt and FilterAt are where the views begin, and where WHERE and HAVING do. An absent part is empty.
	ViewsAt, FilterAt int
	// FilterReads are the names in Where and Having.
	FilterReads []Reference
}

// Reference is a name in a statement, with the offset at which it ends.
type Reference struct {
	*Column
	End int
}
