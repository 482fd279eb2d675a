package mysqlcdc

import (
	"strings"

	jdbcmysql "seikan/engine/connector/jdbc/mysql"

	"seikan/engine/record"
)

// statement is what a statement of the log does to tables. Only what matters to a copy is read, so that statements in a newer or a
// foreign dialect never stop a job.
type statement struct {
	verb    string // ALTER, RENAME, TRUNCATE, CREATE or DROP of tables, or a statement that changes rows; otherwise empty
	tables  []record.TablePath
	changes []columnChange // ALTER; the columns of CREATE
}

// columnChange is a change of a column in ALTER TABLE.
type columnChange struct {
	record.ColumnChange
	first bool // the column becomes the first one
	moved bool // After is given
}

// rowVerbs begin statements that change rows. The log must have the rows instead.
var rowVerbs = []string{"INSERT", "UPDATE", "DELETE", "REPLACE", "LOAD"}

// parse reads a statement that was run with a default database.
func (db *database) parse(sql, database string) statement {
	t := tokens(scan(sql))
	if t.accept("SET") { // MariaDB: SET STATEMENT variable = value FOR statement
		for len(t) > 0 && !t.accept("FOR") {
			t.next()
		}
	}
	verb := strings.ToUpper(t.peek().text)
	if t.next().kind != word {
		return statement{}
	}
	out := statement{verb: verb}
	switch verb {
	case "ALTER":
		t.skip("ONLINE", "OFFLINE", "IGNORE")
		if !t.accept("TABLE") {
			return statement{}
		}
		t.skip("IF", "EXISTS")
		path := t.table(database)
		out.tables = append(out.tables, path)
		if t.accept("WAIT") {
			t.next()
		}
		t.skip("NOWAIT")
		for _, clause := range t.list() {
			if to, ok := out.clause(db, clause, path.Database); ok {
				out.tables = append(out.tables, to)
			}
		}
	case "RENAME":
		if !t.accept("TABLE", "TABLES") {
			return statement{}
		}
		t.skip("IF", "EXISTS")
		for _, one := range t.list() {
			one.table(database)
			for len(one) > 0 && !one.accept("TO") {
				one.next()
			}
			out.tables = append(out.tables, one.table(database))
		}
	case "TRUNCATE":
		t.skip("TABLE")
		out.tables = append(out.tables, t.table(database))
	case "CREATE", "DROP":
		t.skip("OR", "REPLACE")
		if !t.accept("TABLE") { // such as TEMPORARY TABLE, which is not in the log of rows
			return statement{}
		}
		conditional := t.peek().is("IF")
		t.skip("IF", "NOT", "EXISTS")
		for _, one := range t.list() {
			out.tables = append(out.tables, one.table(database))
			if verb == "CREATE" {
				if !conditional && one.accept("(") { // MySQL logs IF NOT EXISTS even if the table exists, with other columns
					out.add(db, one)
				}
				break
			}
		}
	default:
		for _, v := range rowVerbs {
			if v == verb {
				out.tables = t.names(database)
				return out
			}
		}
		return statement{}
	}
	return out
}

// table takes the name of a table.
func (t *tokens) table(database string) record.TablePath {
	out := record.TablePath{Database: database, Table: t.next().text}
	if t.accept(".") {
		out.Database, out.Table = out.Table, t.next().text
	}
	return out
}

// names returns all names that may be those of changed tables.
func (t *tokens) names(database string) (out []record.TablePath) {
	for len(*t) > 0 && !t.peek().is("SET", "VALUES", "VALUE", "SELECT", "WHERE", "(") {
		if k := t.peek().kind; k == word || k == quoted {
			out = append(out, t.table(database))
		} else {
			t.next()
		}
	}
	return out
}

// noColumns follow ADD, DROP and RENAME if it is not about a column.
var noColumns = []string{"INDEX", "KEY", "UNIQUE", "PRIMARY", "CONSTRAINT", "FULLTEXT", "SPATIAL", "VECTOR", "FOREIGN", "CHECK", "PARTITION", "PERIOD", "SYSTEM"}

// clause reads one change of ALTER TABLE. It returns the new name of the table if that is the change.
func (s *statement) clause(db *database, t tokens, database string) (renamed record.TablePath, ok bool) {
	verb := t.next()
	if verb.is("RENAME") && !t.peek().is("COLUMN", "INDEX", "KEY") {
		t.skip("TO", "AS", "=")
		return t.table(database), true
	}
	column := t.accept("COLUMN")
	if !column && t.peek().is(noColumns...) {
		return renamed, false
	}
	t.skip("IF", "NOT", "EXISTS")
	switch {
	case verb.is("ADD") && t.accept("("):
		s.add(db, t)
	case verb.is("ADD"):
		s.changes = append(s.changes, db.defined(record.AddColumn, "", t))
	case verb.is("DROP"):
		s.changes = append(s.changes, columnChange{ColumnChange: record.ColumnChange{Kind: record.DropColumn, OldName: t.next().text}})
	case verb.is("MODIFY"):
		s.changes = append(s.changes, db.defined(record.ModifyColumn, t.peek().text, t))
	case verb.is("CHANGE"):
		old, kind := t.next().text, record.RenameColumn
		if strings.EqualFold(old, t.peek().text) {
			kind = record.ModifyColumn
		}
		s.changes = append(s.changes, db.defined(kind, old, t))
	case verb.is("RENAME") && column:
		old := t.next().text
		t.skip("TO")
		s.changes = append(s.changes, columnChange{ColumnChange: record.ColumnChange{Kind: record.RenameColumn, OldName: old, Column: record.Column{Name: t.next().text}}})
	}
	return renamed, false
}

// add reads a list of definitions, up to its closing parenthesis.
func (s *statement) add(db *database, t tokens) {
	for _, one := range t.list() {
		if !one.peek().is(noColumns...) && !one.peek().is("LIKE") {
			s.changes = append(s.changes, db.defined(record.AddColumn, "", one))
		}
	}
}

// synonyms are other names of types.
var synonyms = map[string]string{"integer": "int", "int1": "tinyint", "int2": "smallint", "int3": "mediumint", "middleint": "mediumint", "int4": "int", "int8": "bigint",
	"bool": "tinyint(1)", "boolean": "tinyint(1)", "dec": "decimal", "numeric": "decimal", "fixed": "decimal", "number": "decimal", "real": "double", "float4": "float", "float8": "double",
	"character": "char", "nchar": "char", "national": "varchar", "nvarchar": "varchar", "varcharacter": "varchar", "varchar2": "varchar", "clob": "longtext", "long": "mediumtext",
	"raw": "varbinary", "serial": "bigint unsigned"}

// defined reads the definition of a column, such as: price decimal(10,2) NOT NULL DEFAULT 0 AFTER name.
func (db *database) defined(kind record.ChangeKind, old string, t tokens) (out columnChange) {
	c := record.Column{Name: t.next().text}
	typ := strings.ToLower(t.next().text)
	if other := synonyms[typ]; other != "" {
		typ = other
	}
	if (typ == "enum" || typ == "set") && t.accept("(") {
		typ = enumeration(typ, t.list())
		t.accept(")")
	} else if t.accept("(") {
		typ += "("
		for i, one := range t.list() {
			if i > 0 {
				typ += ","
			}
			for _, a := range one {
				typ += a.text
			}
		}
		typ += ")"
		t.accept(")")
	} else if typ == "decimal" {
		typ = "decimal(10,0)"
	} else if typ == "bit" || typ == "char" || typ == "binary" {
		typ += "(1)"
	}
	out = columnChange{ColumnChange: record.ColumnChange{Kind: kind, OldName: old}}
	for len(t) > 0 {
		switch a := t.next(); {
		case a.is("("):
			t.list()
		case a.is("UNSIGNED"):
			typ += " unsigned"
		case a.is("NOT") && t.accept("NULL"):
			c.NotNull = true
		case a.is("COLLATE"):
			if name := strings.ToLower(t.next().text); !strings.HasPrefix(name, "uca") { // MariaDB's short names do not say the character set
				c.Collation = name
			}
		case a.is("COMMENT"):
			c.Comment = t.next().text
		case a.is("DEFAULT") && t.peek().kind == text:
			c.Default = t.next().text
		case a.is("FIRST"):
			out.first = true
		case a.is("AFTER"):
			out.After, out.moved = t.next().text, true
		}
	}
	c.Source = typ
	c.Type, c.Length = jdbcmysql.Type(db.conn.Target, typ)
	out.Column = c
	return out
}
