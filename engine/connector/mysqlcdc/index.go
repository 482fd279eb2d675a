package mysqlcdc

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"seikan/engine/record"
)

// newIndex is an index as a statement declares it.
type newIndex struct {
	index
	lengths     []int64 // of the prefix of each column; 0 for none
	implicit    bool    // it is for a foreign key, unless another index serves
	conditional bool    // IF NOT EXISTS
}

// constraint takes an index or a constraint of the table, and reports whether one was next.
func (a *alteration) constraint(t *tokens) bool {
	var x newIndex
	if t.accept("CONSTRAINT") {
		x.conditional = t.condition()
		if !t.peek().is("PRIMARY", "UNIQUE", "FOREIGN", "CHECK") {
			x.Name = t.next().text
		}
	}
	kind := t.peek()
	keyName := x.Name
	switch {
	case t.accept("CHECK"), t.phrase("PERIOD", "FOR"), t.phrase("PERIOD", "IF"):
		t.until(",", "PARTITION", "REMOVE")
		return true
	case t.phrase("VECTOR", "INDEX"), t.phrase("VECTOR", "KEY"), t.accept("FULLTEXT", "SPATIAL"):
		x.Special = true
	case t.accept("PRIMARY", "UNIQUE"):
		x.Unique = true
	case t.accept("FOREIGN"):
		x.implicit = true
	case !t.peek().is("INDEX", "KEY"):
		return false
	}
	t.accept("INDEX", "KEY")
	x.conditional = t.condition() || x.conditional
	if !t.peek().is("(", "USING") {
		if name := t.next().text; !x.implicit || x.Name == "" {
			x.Name = name
		}
	}
	before := t.until("(")
	for _, part := range t.list() {
		if part.peek().is("(") || part.has("WITHOUT", "OVERLAPS") {
			x.Special = true
			continue
		}
		c := record.KeyColumn{Name: part.next().text, Sort: "ASC"}
		var length int64
		if prefix := part.list(); prefix != nil {
			length, _ = strconv.ParseInt(prefix[0].peek().text, 10, 64) // the server has accepted it
		}
		if part.accept("DESC") {
			c.Sort = "DESC"
		}
		x.Columns = append(x.Columns, c)
		x.lengths = append(x.lengths, length)
	}
	if t.accept("REFERENCES") {
		k := a.references(t)
		k.Name = keyName
		if a.db.mariadb { // it also takes the name that follows FOREIGN KEY
			k.Name = x.Name
		}
		k.Columns = x.names()
		a.addedKeys = append(a.addedKeys, k)
	}
	options := t.until(",", "PARTITION", "REMOVE")
	if kind.is("PRIMARY") {
		x.Name = primary
	}
	x.Hash = a.db.mariadb && kind.is("UNIQUE") && (before.has("USING", "HASH") || options.has("USING", "HASH"))
	a.added = append(a.added, x)
	return true
}

// applyToIndexes changes the indexes of a table that has its new columns. renamed has the present name of each column that it had before.
func (a *alteration) applyToIndexes(d *definition, renamed map[string]string) {
	var kept []index
	for _, x := range d.indexes {
		if containsFold(a.droppedIndexes, x.Name) || (x.Unique && containsFold(a.droppedConstraints, x.Name)) {
			continue
		}
		x.Name = cmp.Or(a.renamedIndexes[strings.ToLower(x.Name)], x.Name)
		var columns []record.KeyColumn
		for _, c := range x.Columns {
			c.Name = renamed[c.Name]
			if c.Name != "" {
				columns = append(columns, c)
			}
		}
		if len(columns) > 0 || len(x.Columns) == 0 {
			x.Columns = columns
			kept = append(kept, x)
		}
	}
	d.indexes = kept
	for _, implicit := range []bool{false, true} {
		for _, x := range a.added {
			if x.implicit == implicit {
				a.addIndex(d, x)
			}
		}
	}
	for i, x := range d.indexes {
		if a.db.mariadb && x.Unique && x.Name != primary && !x.Prefix && a.tooLong(d, x) {
			d.indexes[i].Hash = true
		}
	}
}

func (a *alteration) addIndex(d *definition, x newIndex) {
	x.Columns = slices.Clone(x.Columns)
	for i, k := range x.Columns {
		at := d.find(k.Name)
		if at < 0 {
			return
		}
		c := d.columns[at]
		x.Columns[i].Name = c.Name
		x.Prefix = x.Prefix || (x.lengths[i] > 0 && (c.Length == nil || x.lengths[i] < *c.Length))
	}
	name := "functional_index"
	if len(x.Columns) > 0 {
		name = x.Columns[0].Name
	}
	serves := func(o index) bool {
		return !o.Special && !o.Prefix && len(o.Columns) >= len(x.Columns) && slices.Equal(o.names()[:len(x.Columns)], x.names())
	}
	switch {
	case x.implicit && slices.ContainsFunc(d.indexes, serves), x.conditional && d.findIndex(cmp.Or(x.Name, name)) >= 0:
		return
	case x.Name == "":
		x.Name = name
		for n := 2; d.findIndex(x.Name) >= 0 || strings.EqualFold(x.Name, primary); n++ {
			x.Name = fmt.Sprint(name, "_", n)
		}
	case d.findIndex(x.Name) >= 0: // the definition is newer than the statement
		return
	}
	d.indexes = append(d.indexes, x.index)
}

// tooLong reports whether the values of an index do not fit into a B-tree.
func (a *alteration) tooLong(d *definition, x index) bool {
	limit := cmp.Or(map[string]int64{"myisam": 1000, "aria": 2300}[d.Engine], 3072)
	for _, k := range x.Columns {
		c := d.columns[d.find(k.Name)]
		switch typ := typeOf(c.Column); {
		case typ.is(texts...), typ.is(blobs...):
			return true
		case typ.is("char", "varchar", "binary", "varbinary"):
			limit -= typ.arg(0) * cmp.Or(a.db.charsets[charsetOf(c.Collation)].width, 1)
		}
	}
	return limit < 0
}

func containsFold(names []string, name string) bool {
	return slices.ContainsFunc(names, func(n string) bool { return strings.EqualFold(n, name) })
}
