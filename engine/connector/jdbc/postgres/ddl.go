package postgres

import (
	"cmp"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/record"
)

var ddlTraits = dialect.DDLTraits{
	ExactNames:           true,
	KeepsConstraintNames: true,
	DeferrableKeys:       true,
	ExactForeignKeys:     true,
	Comments:             true,
	RefusesZeroDates:     true,
	ValidatesJSON:        true,
}

// ComparedType implements dialect.DDL.
func (server) ComparedType(c record.Column) string {
	if c.Native.Collation != "" {
		return cmp.Or(c.Native.Domain, c.Source) + " COLLATE " + c.Native.Collation
	}
	return cmp.Or(c.Native.Domain, c.Source)
}

// AlterColumn implements dialect.DDL.
func (d server) AlterColumn(table record.TablePath, e dialect.ColumnEdit) []string {
	column := d.Quote(e.Result.Name)
	if e.Action == dialect.SetComment {
		return []string{"COMMENT ON COLUMN " + d.Table(table) + "." + column + " IS " + stringLiteral(e.Result.Comment)}
	}
	var out []string
	for _, action := range d.columnActions(e) {
		out = append(out, "ALTER TABLE "+d.Table(table)+" ALTER COLUMN "+column+" "+action)
	}
	return out
}

// CommentOnTable implements dialect.DDL.
func (d server) CommentOnTable(table record.TablePath, text string) []string {
	return []string{"COMMENT ON TABLE " + d.Table(table) + " IS " + stringLiteral(text)}
}

// AddConstraint implements dialect.DDL.
func (d server) AddConstraint(table record.TablePath, m dialect.Member) []string {
	return []string{"ALTER TABLE " + d.Table(table) + " ADD " + m.Definition}
}

// DropConstraint implements dialect.DDL.
func (d server) DropConstraint(table record.TablePath, m dialect.Member) []string {
	return []string{"ALTER TABLE " + d.Table(table) + " DROP CONSTRAINT " + d.Quote(m.Name)}
}

// RenameMember implements dialect.DDL.
func (d server) RenameMember(table record.TablePath, m dialect.Member, name string) []string {
	if m.Constraint {
		return []string{"ALTER TABLE " + d.Table(table) + " RENAME CONSTRAINT " + d.Quote(m.Name) + " TO " + d.Quote(name)}
	}
	index := table
	index.Table = m.Name
	return []string{"ALTER INDEX " + d.Table(index) + " RENAME TO " + d.Quote(name)}
}

func stringLiteral(text string) string { return sqltext.String(text, sqltext.PostgreSQL) }

// columnActions returns what follows ALTER COLUMN and the name in each statement of an edit.
func (d server) columnActions(e dialect.ColumnEdit) []string {
	switch e.Action {
	case dialect.SetNotNull:
		return []string{"SET NOT NULL"}
	case dialect.DropNotNull:
		return []string{"DROP NOT NULL"}
	case dialect.SetType:
		return d.typeChange(e, "")
	case dialect.SetTypeThroughText:
		return d.typeChange(e, "::text")
	case dialect.SetClause:
		return []string{clauseAddition(e.Kind, e.New)}
	case dialect.DropClause:
		return []string{clauseRemoval(e.Kind, e.Old)}
	case dialect.ReplaceClause:
		return []string{clauseRemoval(e.Kind, e.Old), clauseAddition(e.Kind, e.New)}
	case dialect.ChangeIdentity:
		return []string{identityChange(e.New)}
	}
	return nil
}

// typeChange returns the actions that change the type of a column. through is a cast that precedes the one to that type.
func (d server) typeChange(e dialect.ColumnEdit, through string) []string {
	c := e.Result.Column
	action := "TYPE " + d.ComparedType(c) + " USING " + d.Quote(c.Name) + through + "::" + cmp.Or(c.Native.Domain, c.Source)
	if strings.HasPrefix(e.Old, "DEFAULT") { // it may have no cast
		return []string{"DROP DEFAULT", action}
	}
	return []string{action}
}

// clauseAddition returns the action that sets a clause.
func clauseAddition(kind dialect.ClauseKind, clause string) string {
	switch {
	case kind == dialect.Generated:
		expression, _ := sqltext.Scan(clause, sqltext.PostgreSQL).Group()
		return "SET EXPRESSION AS (" + expression.In(clause) + ")"
	case strings.HasPrefix(clause, "GENERATED"):
		return "ADD " + clause
	}
	return "SET " + clause
}

// clauseRemoval returns the action that removes a clause.
func clauseRemoval(kind dialect.ClauseKind, clause string) string {
	switch {
	case kind == dialect.Generated:
		return "DROP EXPRESSION"
	case strings.HasPrefix(clause, "GENERATED"):
		return "DROP IDENTITY"
	}
	return "DROP DEFAULT"
}

// identityChange returns the action that gives an identity another clause. Its sequence keeps its value.
func identityChange(clause string) string {
	generated, options, _ := strings.Cut(strings.TrimSuffix(clause, ")"), " AS IDENTITY (")
	action, cycle := "SET "+generated, " SET NO CYCLE"
	for option := range slices.Chunk(strings.Fields(options), 2) {
		if option[0] == "CYCLE" {
			cycle = ""
		}
		action += " SET " + strings.Join(option, " ")
	}
	return action + cycle
}
