package mysqlcdc

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	jdbcmysql "seikan/engine/connector/jdbc/mysql"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/record"
)

// declaration is a column as a statement declares it.
type declaration struct {
	name    string
	old     string // the column that it replaces; "" for a new one
	typ     dataType
	charset charsetClause
	value   tokens // of DEFAULT
	comment string
	after   string

	null, notNull            bool // as written
	generated, autoIncrement bool
	onUpdate                 bool
	first                    bool
	conditional              bool // IF NOT EXISTS
	validJSON                bool // its check is that of MariaDB's type JSON
}

// charsetClause is what a statement says about the character set of a column or table.
type charsetClause struct {
	charset, collation string
	binary             bool // the binary collation of the character set
}

// take reads CHARACTER SET or COLLATE, and reports whether one of them was next.
func (c *charsetClause) take(t *tokens) bool {
	switch {
	case t.phrase("CHARACTER", "SET"), t.phrase("CHAR", "SET"), t.accept("CHARSET"):
		c.charset = strings.ToLower(t.value().text)
	case t.accept("COLLATE"):
		c.collation = strings.ToLower(t.value().text)
	default:
		return false
	}
	return true
}

// collation returns the collation that a clause chooses. inherited is that of the table or the database.
func (a *alteration) collation(c charsetClause, inherited string) string {
	db := a.db
	charset := db.canonical(cmp.Or(c.charset, charsetOf(inherited)))
	switch {
	case c == charsetClause{}:
		return inherited
	case strings.HasPrefix(c.collation, "uca"): // MariaDB's short names
		return charset + "_" + c.collation
	case c.collation != "" && c.collation != "default":
		return db.canonical(charsetOf(c.collation)) + strings.TrimPrefix(c.collation, charsetOf(c.collation))
	case charset != "" && db.charsets[charset].collation == "":
		a.fail("the character set " + charset)
	case c.binary && charset != "binary" && charset != "":
		return charset + "_bin"
	case charset == "utf8mb4" && a.st.utf8mb4 != "":
		return a.st.utf8mb4
	}
	return db.charsets[charset].collation
}

// declare reads a column, such as: price decimal(10,2) NOT NULL DEFAULT 0 AFTER name.
func (a *alteration) declare(t *tokens, old string, conditional bool) {
	c := declaration{name: t.next().text, old: old, conditional: conditional}
	written := t.peek()
	var known bool
	if c.typ, known = parseType(t, a.st.sqlMode); !known {
		a.fail("the type of column " + c.name)
	}
	switch {
	case written.is("NATIONAL", "NCHAR", "NVARCHAR"):
		c.charset.charset = "utf8"
	case written.is("SERIAL"):
		c.typ.unsigned = true
		a.serial(&c)
	case written.is("JSON") && a.db.mariadb:
		c.typ.name = "longtext"
		c.validJSON = true
		c.charset = charsetClause{charset: "utf8mb4", binary: true}
	}
	for len(*t) > 0 && !t.peek().is(",", ";", "PARTITION", "REMOVE") {
		if !c.attribute(t) && !a.columnConstraint(&c, t) {
			a.fail(t.next().text + " in the definition of column " + c.name)
		}
	}
	a.declared = append(a.declared, c)
}

func (a *alteration) serial(c *declaration) {
	c.notNull = true
	c.autoIncrement = true
	a.addKey(c, index{Unique: true})
}

func (a *alteration) addKey(c *declaration, x index) {
	x.Columns = []record.KeyColumn{{Name: c.name, Sort: "ASC"}}
	a.added = append(a.added, newIndex{index: x, lengths: []int64{0}, conditional: c.conditional})
}

// attribute takes the next attribute of a column, and reports whether it knows it.
func (c *declaration) attribute(t *tokens) bool {
	switch {
	case c.charset.take(t):
	case t.accept("UNSIGNED"):
		c.typ.unsigned = true
	case t.accept("ZEROFILL"):
		c.typ.unsigned = true
		c.typ.zerofill = true
	case t.accept("BINARY"):
		c.charset.binary = true
	case t.accept("ASCII"):
		c.charset.charset = "latin1"
	case t.accept("UNICODE"):
		c.charset.charset = "ucs2"
	case t.accept("BYTE"):
		c.charset.charset = "binary"
	case t.accept("COMPRESSED"):
		c.typ.compressed = true
		if t.peek().is("=") {
			t.value()
		}
	case t.phrase("NOT", "NULL"):
		c.notNull = true
		c.null = false
	case t.accept("NULL"):
		c.notNull = false
		c.null = true
	case t.accept("DEFAULT"):
		c.value = operand(t)
	case t.phrase("ON", "UPDATE"):
		c.onUpdate = operand(t) != nil
	case t.accept("AUTO_INCREMENT"):
		c.notNull = true
		c.autoIncrement = true
	case t.accept("COMMENT"):
		c.comment = t.next().text
	case t.accept("AS"):
		c.generated = t.list() != nil
		return c.generated
	case t.accept("FIRST"):
		c.first = true
	case t.accept("AFTER"):
		c.after = t.next().text
	case t.accept("CHECK"):
		check := t.item()
		c.validJSON = len(check) == 6 && check[1].is("JSON_VALID") && strings.EqualFold(check[3].text, c.name)
	case t.accept("COLUMN_FORMAT", "STORAGE", "SRID", "REF_SYSTEM_ID", "ENGINE_ATTRIBUTE", "SECONDARY_ENGINE_ATTRIBUTE"):
		t.value()
	default:
		return t.accept("SIGNED", "GENERATED", "ALWAYS", "VIRTUAL", "STORED", "PERSISTENT", "VISIBLE", "INVISIBLE", "ENFORCED") ||
			t.phrase("NOT", "ENFORCED") || t.phrase("NOT", "SECONDARY") || t.phrase("WITHOUT", "SYSTEM", "VERSIONING")
	}
	return true
}

// columnConstraint takes a constraint in the definition of a column, and reports whether one was next.
func (a *alteration) columnConstraint(c *declaration, t *tokens) bool {
	switch {
	case t.phrase("SERIAL", "DEFAULT", "VALUE"):
		a.serial(c)
	case t.accept("UNIQUE"):
		t.accept("KEY")
		a.addKey(c, index{Unique: true})
	case t.phrase("PRIMARY", "KEY"), t.accept("KEY"):
		a.addKey(c, index{Name: primary, Unique: true})
	case t.accept("CONSTRAINT"):
		t.until("CHECK", "REFERENCES")
	case t.accept("REFERENCES"):
		k := a.references(t)
		k.Columns = []string{c.name}
		if (a.db.mariadb && a.db.atLeast("10.5.0")) || a.db.isMySQL("9.0.0") {
			a.addedKeys = append(a.addedKeys, k)
		}
		if a.db.mariadb { // MySQL ignores it
			a.addKey(c, index{})
			a.added[len(a.added)-1].implicit = true
		}
	default:
		return false
	}
	return true
}

// operand takes a literal, a call, or an expression in parentheses.
func operand(t *tokens) tokens {
	all := *t
	t.skip("-", "+")
	if first := t.item(); first.peek().kind == word && t.peek().is("(") {
		t.item()
	}
	for t.peek().kind == text { // as in DATE '2026-01-01'
		t.next()
	}
	return all[:len(all)-len(*t)]
}

// column returns the column that a declaration makes in a table with this default collation.
func (a *alteration) column(c declaration, collation string) column {
	out := column{Column: record.Column{Name: c.name, NotNull: c.notNull, Comment: c.comment}, generated: c.generated, autoIncrement: c.autoIncrement}
	if a.converts && c.charset.charset != "binary" {
		c.charset = charsetClause{}
	}
	a.db.setType(&out.Column, c.typ, a.collation(c.charset, collation))
	if a.db.mariadb && c.validJSON && jdbcmysql.MayBeCheckedJSON(out.Column) {
		out.Content = record.JSON
	}
	if c.typ.is("timestamp") && a.st.implicitTimestamp && !c.null && !c.generated {
		out.NotNull = true
	}
	out.Default = literal(c.value, out.Column)
	null := c.value == nil || (len(c.value) == 1 && c.value[0].is("NULL"))
	defaultsToNull := null && !out.NotNull && !c.onUpdate
	out.derived = !c.generated && !c.autoIncrement && (out.Default != nil || defaultsToNull)
	return out
}

var plainNumber = lazyregexp.New(`^-?\d+(?:\.(\d+))?$`)

// literal returns a default value if the column stores it exactly as it is written, or else nil.
func literal(t tokens, c record.Column) any {
	typ, value := typeOf(c), ""
	takesNumbers := !typ.characters() && !typ.enumerated()
	switch {
	case len(t) == 1 && (t[0].kind == text || (t[0].kind == number && takesNumbers)):
		value = t[0].text
	case len(t) == 2 && t[0].is("-") && t[1].kind == number && c.Type.Kind.Numeric():
		value = "-" + t[1].text
	case len(t) == 1 && t[0].is("TRUE"), len(t) == 2 && t[0].is("B") && t[1].text == "1" && c.Type.Kind == record.Boolean:
		value = "1"
	case len(t) == 1 && t[0].is("FALSE"), len(t) == 2 && t[0].is("B") && t[1].text == "0" && c.Type.Kind == record.Boolean:
		value = "0"
	default:
		return nil
	}
	n, err := strconv.ParseInt(value, 10, 64)
	digits := plainNumber.FindStringSubmatch(value)
	exact := false
	switch kind := c.Type.Kind; {
	case kind == record.Boolean && (value == "0" || value == "1"), err == nil && ((kind.Integer() && !typ.is("year")) || kind == record.Decimal):
		return n
	case kind == record.Decimal:
		exact = digits != nil && len(digits[1]) <= c.Type.Scale
	case typ.is(floats...):
		exact = digits != nil && typ.args == nil && len(value) <= 6 && !strings.HasPrefix(value, "-0")
		if exact && err == nil {
			return n
		}
	case typ.characters():
		exact = !strings.Contains(value, "\x00") && (!typ.is("char") || !strings.HasSuffix(value, " "))
	case typ.enumerated():
		exact = slices.Contains(typ.members, value) || (typ.is("set") && value == "")
	case typ.is("date", "datetime"):
		layout := map[string]string{"date": time.DateOnly, "datetime": time.DateTime}[typ.name]
		at, err := time.Parse(layout, value)
		exact = err == nil && at.Year() > 0 && at.Format(layout) == value
	}
	if !exact {
		return nil
	}
	return value
}
