package mysqlcdc

import (
	"cmp"
	"slices"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/record"
)

// keepsValues reports whether every value of a column is certain to read the same after the column was changed. strict says that the
// statement would have failed rather than replace a null.
func (db *database) keepsValues(old, c column, strict bool) bool {
	from, to := typeOf(old.Column), typeOf(c.Column)
	source := charsetOf(old.Collation)
	target := charsetOf(c.Collation)
	switch {
	case c.autoIncrement && !old.autoIncrement: // zeros get numbers
		return false
	case c.NotNull && !old.NotNull && (!strict || to.is("timestamp")):
		return false
	case source != target && (target != "utf8mb4" || source == "binary" || source == ""):
		return false
	case old.Source == c.Source && (source == target || !to.is(texts...)):
		return true
	case old.Type.Kind == record.Boolean || c.Type.Kind == record.Boolean: // all numbers but 0 were read as true
		return false
	case from.is(integers...) && to.is(integers...):
		return (to.unsigned == from.unsigned || from.unsigned) && valueBits(to) >= valueBits(from)
	case from.is("decimal") && to.is("decimal"):
		return (from.unsigned || !to.unsigned) && to.arg(0) <= 38 && to.arg(1) >= from.arg(1) && to.arg(0)-to.arg(1) >= from.arg(0)-from.arg(1)
	case from.is(fractions...):
		return to.name == from.name && to.arg(0) >= from.arg(0)
	case from.is("enum") && to.is("enum"):
		return len(from.members) > 0 && !slices.ContainsFunc(from.members, func(m string) bool { return !slices.Contains(to.members, m) })
	case from.is("set") && to.is("set"): // a value lists its members in the order of the definition
		kept := slices.DeleteFunc(slices.Clone(to.members), func(m string) bool { return !slices.Contains(from.members, m) })
		return len(from.members) > 0 && slices.Equal(kept, from.members)
	case old.Length == nil || c.Length == nil:
		return false
	case from.is(texts...) && to.is(texts...) && source == target:
		return *c.Length >= *old.Length
	case (from.characters() || from.enumerated()) && to.characters(): // CHAR drops trailing spaces
		room := *c.Length
		if to.is(texts...) {
			room /= cmp.Or(db.charsets[target].width, 4)
		}
		return (!to.is("char") || from.is("char")) && (room >= *old.Length || to.is("longtext"))
	}
	return (from.is("binary", "varbinary") || from.is(blobs...)) && (to.is("varbinary") || to.is(blobs...)) && *c.Length >= *old.Length
}

// valueBits returns the number of bits of the greatest value of an integer.
func valueBits(t dataType) int {
	n := integerBits[slices.Index(integers, t.name)]
	if !t.unsigned {
		n--
	}
	return n
}

// changes returns the steps that give a target with the columns of before those of after, which is the schema of d, and what these steps
// leave undone. The target takes them one by one, and perhaps twice, so a name that passes from one column to another is no rename.
func (d *definition) changes(before, after *record.Schema) (out []record.ColumnChange, effect cdc.Effect) {
	var rest []record.ColumnChange
	kept := map[string]bool{}
	for i, c := range d.columns {
		change := record.ColumnChange{Kind: record.ModifyColumn, OldName: c.Name, Column: after.Columns[i]}
		namesake, origin := before.Index(c.Name), before.Index(c.was)
		rewritten := c.changed
		switch {
		case origin >= 0 && origin == namesake:
		case origin >= 0 && namesake < 0 && after.Index(c.was) < 0:
			change.Kind = record.RenameColumn
			change.OldName = c.was
		case namesake >= 0 && before.Columns[namesake].Source == c.Source:
			origin = namesake
			rewritten = true
		default:
			change.Kind = record.AddColumn
			change.OldName = ""
			origin = -1
			rewritten = rewritten || c.was != "" || !c.derived || namesake >= 0
			if i > 0 {
				change.After = d.columns[i-1].Name
			}
		}
		if rewritten {
			effect |= cdc.Rewrites
			if before.PrimaryKey != nil && slices.Contains(before.PrimaryKey.Columns, cmp.Or(change.OldName, c.Name)) { // the target has rows with the old keys
				effect |= cdc.Removes
			}
		}
		kept[change.OldName] = true
		if change.Kind != record.ModifyColumn || !sameColumn(before.Columns[origin], change.Column) {
			rest = append(rest, change)
		}
	}
	for _, c := range before.Columns {
		if !kept[c.Name] {
			out = append(out, record.ColumnChange{Kind: record.DropColumn, OldName: c.Name})
		}
	}
	return append(out, rest...), effect
}

// sameColumn reports whether two columns take the same values.
func sameColumn(a, b record.Column) bool {
	return a.Source == b.Source && a.Collation == b.Collation && a.NotNull == b.NotNull
}
