package schema

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// derivedTable restates the definition of a source's table for the columns that transforms make of it. What held only for the
// source's values is left out, because it would reject the rows that arrive.
type derivedTable struct {
	*plugin.Derivation
	flavor  sqltext.Flavor
	traits  dialect.DDLTraits // of the source
	leftOut []report.Difference
}

// column returns what becomes of a column that a definition names. SQLite keeps the spelling of the user's statement.
func (t *derivedTable) column(name string) plugin.DerivedColumn {
	if _, exact := t.Columns[name]; exact || t.traits.ExactNames {
		return t.Of(name)
	}
	for changed, derived := range t.Columns {
		if strings.EqualFold(changed, name) {
			return derived
		}
	}
	return t.Of(name)
}

// use is what transforms do to the columns of a definition.
type use struct {
	worst   plugin.ValueChange
	dropped bool
}

// rename returns the new name of a column, and notes its use.
func (u *use) rename(t *derivedTable, name string) string {
	c := t.column(name)
	u.worst = max(u.worst, c.Values)
	u.dropped = u.dropped || c.Name == ""
	return cmp.Or(c.Name, name)
}

// renameIn returns some SQL of the source with the new names, and notes the use of its columns.
func (u *use) renameIn(t *derivedTable, text string) string {
	return sqltext.ReplaceColumns(text, t.flavor, func(name string) string { return u.rename(t, name) })
}

// omit notes that a definition is left out because of its columns.
func (t *derivedTable) omit(about string, u use) {
	reason := ": a transform changes one of its columns"
	if u.dropped {
		reason = ": a transform leaves out one of its columns"
	}
	d := Omitted(about + reason)
	d.Remedy = "if the target needs it, define it there for the columns as they arrive"
	t.leftOut = append(t.leftOut, d)
}

// definition returns the derived definition, except for its foreign keys.
func (t *derivedTable) definition(source dialect.TableDefinition) dialect.TableDefinition {
	if len(t.Columns) == 0 {
		return source
	}
	out := source
	out.Clauses = t.clauses(source.Clauses)
	out.Checks = t.checks(source.Checks)
	out.Indexes = t.indexes(source.Indexes)
	out.After = nil
	for _, o := range source.After { // each belongs to a default, which is reported
		var u use
		column, isOfColumn := strings.CutPrefix(o.Tail, ".")
		if isOfColumn {
			o.Tail = "." + u.renameIn(t, column)
		}
		if u.worst <= plugin.Converted {
			out.After = append(out.After, o)
		}
	}
	var u use
	if out.Options = u.renameIn(t, source.Options); u.worst > plugin.Copied {
		out.Options = ""
		t.omit("the table's options", u)
	}
	return out
}

// clauses leaves it to the design whether a clause suits a converted column. A column that is left out needs no clauses.
func (t *derivedTable) clauses(source []dialect.ColumnClause) (out []dialect.ColumnClause) {
	for _, c := range source {
		about := fmt.Sprintf("%s of column %s", c.Kind, c.Column)
		var own, operands use
		c.Column = own.rename(t, c.Column)
		if c.Kind == dialect.Generated || t.traits.ColumnsInDefaults {
			c.Native = operands.renameIn(t, c.Native)
		}
		switch {
		case own.dropped:
		case own.worst > plugin.Converted:
			t.omit(about, own)
		case operands.worst > plugin.Copied:
			t.omit(about, operands)
		default:
			out = append(out, c)
		}
	}
	return out
}

func (t *derivedTable) checks(source []dialect.Check) (out []dialect.Check) {
	for _, c := range source {
		about := aboutCheck(c)
		var u use
		if c.Column != "" {
			c.Column = u.rename(t, c.Column)
		} else {
			c.Condition = u.renameIn(t, c.Condition)
			c.Native = u.renameIn(t, c.Native)
		}
		if u.worst > plugin.Copied {
			t.omit(about, u)
			continue
		}
		out = append(out, c)
	}
	return out
}

func (t *derivedTable) indexes(source []dialect.Index) (out []dialect.Index) {
	for _, index := range source {
		var u use
		index.Constraint = u.renameIn(t, index.Constraint)
		index.Create.Tail = u.renameIn(t, index.Create.Tail)
		isPlain := func(k record.ConstraintKey) bool { return k.Name == index.Name && k.Kind != record.PrefixKey }
		suitsHashes := index.Primary || slices.ContainsFunc(t.Source.Constraints, isPlain)
		if u.worst > plugin.Hashed || (u.worst == plugin.Hashed && !suitsHashes) {
			t.omit("index "+index.Name, u)
			continue
		}
		out = append(out, index)
	}
	for _, k := range t.Source.Constraints { // SQLite has no statement for the index of a UNIQUE clause
		var u use
		for _, c := range k.Columns {
			u.rename(t, c.Name)
		}
		if u.worst > plugin.Hashed && !slices.ContainsFunc(source, func(i dialect.Index) bool { return i.Name == k.Name }) {
			t.omit("index "+k.Name, u)
		}
	}
	return out
}

// keys returns the plain indexes of the source that hold for the derived columns. Some transforms drop those of the columns that
// they rename.
func (t *derivedTable) keys() (out []record.ConstraintKey) {
	for _, k := range t.Source.Constraints {
		var u use
		k.Columns = slices.Clone(k.Columns)
		for i, c := range k.Columns {
			k.Columns[i].Name = u.rename(t, c.Name)
		}
		if u.worst <= plugin.Hashed {
			out = append(out, k)
		}
	}
	return out
}

// foreignKeys returns the keys that the derived rows satisfy. parents are by the position in the source's definitions.
func (t *derivedTable) foreignKeys(source []dialect.ForeignKey, parents []*derivedTable) (out []dialect.ForeignKey) {
	for _, k := range source {
		if k.To == dialect.Outside {
			out = append(out, k)
			continue
		}
		parent, about := parents[k.To], aboutForeignKey(k)
		if key := parent.Source.PrimaryKey; k.ParentColumns == nil && key != nil {
			k.ParentColumns = key.Columns
		}
		var u use
		hashedAlike := true
		k.Columns = slices.Clone(k.Columns)
		k.ParentColumns = slices.Clone(k.ParentColumns)
		for i := range min(len(k.Columns), len(k.ParentColumns)) {
			own, theirs := t.column(k.Columns[i]), parent.column(k.ParentColumns[i])
			hashedAlike = hashedAlike && (own.Values == plugin.Hashed) == (theirs.Values == plugin.Hashed)
			k.Columns[i] = u.rename(t, k.Columns[i])
			k.ParentColumns[i] = u.rename(parent, k.ParentColumns[i])
		}
		switch {
		case u.worst > plugin.Hashed || !hashedAlike:
			t.omit(about, u)
		case parent.Filtered:
			d := Omitted(about + ": a transform filters the rows that it refers to")
			d.Remedy = "filter the referring rows as well, and add the key to the target after the copy"
			t.leftOut = append(t.leftOut, d)
		default:
			out = append(out, k)
		}
	}
	return out
}

func aboutForeignKey(k dialect.ForeignKey) string {
	return fmt.Sprintf("foreign key (%s) to %s", strings.Join(k.Columns, ", "), k.ParentPath.Table)
}

func aboutCheck(c dialect.Check) string {
	about := "check " + cmp.Or(c.Name, c.Condition)
	if c.Column != "" {
		about += " of column " + c.Column
	}
	return about
}
