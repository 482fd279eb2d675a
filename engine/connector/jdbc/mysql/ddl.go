package mysql

import (
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/record"
)

var ddlTraits = dialect.DDLTraits{
	IndexNamesPerTable:  true,
	BoundedKeys:         true,
	ChoosesIndexMethods: true,
	ColumnsInDefaults:   true,
	Comments:            true,
	JSONCheck:           "json_valid",
	Clauses:             []dialect.ClauseKind{dialect.OnUpdate, dialect.Attribute},
}

// ComparedType implements dialect.DDL.
func (server) ComparedType(c record.Column) string {
	return strings.Replace(onlyMariaDBPrints.ReplaceAllString(dialect.StoredType(c), "$1"), "JSON", "json", 1)
}

// AlterColumn implements dialect.DDL.
func (d server) AlterColumn(table record.TablePath, e dialect.ColumnEdit) []string {
	return []string{"ALTER TABLE " + d.Table(table) + " " + d.modifyColumn(e.Result)}
}

// CommentOnTable implements dialect.DDL.
func (d server) CommentOnTable(table record.TablePath, text string) []string {
	return []string{"ALTER TABLE " + d.Table(table) + d.Comment(text, true)}
}

// AddConstraint implements dialect.DDL.
func (d server) AddConstraint(table record.TablePath, m dialect.Member) []string {
	return []string{"ALTER TABLE " + d.Table(table) + " ADD " + m.Definition}
}

// DropConstraint implements dialect.DDL.
func (d server) DropConstraint(table record.TablePath, m dialect.Member) []string {
	drop := "ALTER TABLE " + d.Table(table) + " DROP "
	switch {
	case m.Kind == dialect.CheckMember:
		return []string{drop + "CONSTRAINT " + d.Quote(m.Name)}
	case m.Primary:
		return []string{drop + "PRIMARY KEY"}
	}
	return []string{drop + strings.ToUpper(string(m.Kind)) + " " + d.Quote(m.Name)}
}

// RenameMember implements dialect.DDL.
func (d server) RenameMember(table record.TablePath, m dialect.Member, name string) []string {
	if m.Kind != dialect.IndexMember || m.Primary {
		return nil
	}
	return []string{"ALTER TABLE " + d.Table(table) + " RENAME INDEX " + d.Quote(m.Name) + " TO " + d.Quote(name)}
}

// onlyMariaDBPrints matches what MySQL 8 leaves out of the name of a type, and MariaDB does not.
var onlyMariaDBPrints = lazyregexp.New(`(int|year)\(\d+\)| /\*.*`)

// MoveColumns implements dialect.Redefiner.
func (d server) MoveColumns(table record.TablePath, after string, columns []dialect.DefinedColumn) string {
	var moves []string
	for _, c := range columns {
		place := " FIRST"
		if after != "" {
			place = " AFTER " + d.Quote(after)
		}
		moves = append(moves, d.modifyColumn(c)+place)
		after = c.Name
	}
	return "ALTER TABLE " + d.Table(table) + " " + strings.Join(moves, ", ")
}

// SetDefaultCollation implements dialect.Redefiner.
func (d server) SetDefaultCollation(table record.TablePath, collation string) string {
	return "ALTER TABLE " + d.Table(table) + " DEFAULT COLLATE " + collation
}

// Redefines implements dialect.Redefiner.
func (d server) Redefines(table record.TablePath, statement string) bool {
	return strings.HasPrefix(statement, "ALTER TABLE "+d.Table(table)+" MODIFY COLUMN ")
}

// modifyColumn returns the action that defines a column anew.
func (d server) modifyColumn(c dialect.DefinedColumn) string {
	typ := dialect.StoredType(c.Column)
	line := "MODIFY COLUMN " + d.Quote(c.Name) + " " + typ + dialect.Collate(typ, c.Collation)
	if clauses := strings.Join(c.Clauses, " "); clauses != "" {
		line += " " + clauses
	}
	if c.NotNull {
		line += " NOT NULL"
	} else if strings.HasPrefix(typ, "timestamp") { // older servers would store the current time for null
		line += " NULL"
	}
	if c.Comment != "" {
		line += d.Comment(c.Comment, false)
	}
	return line
}
