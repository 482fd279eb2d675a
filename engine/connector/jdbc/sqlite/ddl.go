package sqlite

import (
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/record"
)

var ddlTraits = dialect.DDLTraits{
	InlineConstraints: true,
	DeferrableKeys:    true,
	NativeClauses:     []dialect.ClauseKind{dialect.Collation},
}

// ComparedType implements dialect.DDL.
func (files) ComparedType(c record.Column) string {
	return strings.ToLower(strings.ReplaceAll(c.Source, " ", ""))
}

// AlterColumn implements dialect.DDL.
func (files) AlterColumn(record.TablePath, dialect.ColumnEdit) []string { return nil }

// CommentOnTable implements dialect.DDL.
func (files) CommentOnTable(record.TablePath, string) []string { return nil }

// AddConstraint implements dialect.DDL.
func (d files) AddConstraint(table record.TablePath, m dialect.Member) []string {
	if m.Kind != dialect.CheckMember {
		return nil
	}
	condition, _ := sqltext.Scan(m.Definition, sqltext.SQLite).Group()
	valid := "SELECT 1 FROM " + d.Table(table) + " WHERE " + condition.In(m.Definition) + " LIMIT 0"
	line := sqltext.String(",\n  "+m.Definition+")", sqltext.SQLite)
	return append([]string{valid}, editedText(table, "iif(sql LIKE '%)', substr(sql, 1, length(sql) - 1) || "+line+", sql)")...)
}

// DropConstraint implements dialect.DDL.
func (d files) DropConstraint(table record.TablePath, m dialect.Member) []string {
	if m.Kind != dialect.CheckMember {
		return nil
	}
	line := sqltext.String(",\n  CONSTRAINT "+d.Quote(m.Name)+" "+m.Definition, sqltext.SQLite)
	return editedText(table, "replace(sql, "+line+", '')")
}

// RenameMember implements dialect.DDL.
func (files) RenameMember(record.TablePath, dialect.Member, string) []string { return nil }

// editedText returns the statements that replace the text of a table in SQLite, which has no other way to change a check; see
// https://sqlite.org/lang_altertable.html#otheralter. The view makes this connection parse the text, and the others reload it.
func editedText(table record.TablePath, expression string) []string {
	return []string{
		"PRAGMA writable_schema = ON",
		"UPDATE sqlite_schema SET sql = " + expression + " WHERE type = 'table' AND name = " +
			sqltext.String(table.Table, sqltext.SQLite) + " COLLATE NOCASE",
		"PRAGMA writable_schema = RESET",
		"CREATE VIEW seikan_reload AS SELECT 1",
		"DROP VIEW seikan_reload",
	}
}

// StrictType implements dialect.DynamicTyper. In a table that is not STRICT, ANY would turn texts into numbers.
func (files) StrictType(options string, c record.Column, typ string) string {
	if !strings.EqualFold(c.Source, "ANY") || !strings.HasPrefix(typ, "/*") {
		return ""
	}
	if tokens := sqltext.Scan(options, sqltext.SQLite); tokens.Find("STRICT") == len(tokens) {
		return ""
	}
	return "ANY " + typ
}
