package mysqlcdc

import (
	"cmp"
	"slices"
	"strings"

	"seikan/engine/connector/framework/cdc"
	jdbcmysql "seikan/engine/connector/jdbc/mysql"
	"seikan/engine/record"
)

// storingEngines keep the rows of a table that is converted to them.
var storingEngines = []string{"innodb", "myisam", "aria", "memory", "rocksdb", "tokudb", "ndbcluster"}

// apply changes a definition as the server does. A job that begins at an earlier place than its definitions reads statements that these
// already contain, so a column that is added twice, or dropped twice, is not an error.
func (a *alteration) apply(d *definition) error {
	if a.err != nil {
		return a.err
	}
	d.Collation = a.collation(a.charset, d.Collation)
	if a.engine != "" && a.engine != d.Engine && !slices.Contains(storingEngines, a.engine) {
		a.effect |= cdc.Adds | cdc.Removes
	}
	d.Engine = cmp.Or(a.engine, d.Engine)
	if a.comment != nil {
		d.comment = *a.comment
	}
	if a.versioned != nil {
		d.Versioned = *a.versioned
	}
	before := *d
	renamed := a.applyToColumns(d)
	for i, c := range d.columns {
		if c.Name == "" || d.find(c.Name) != i { // as when the definition is newer than a rename, and has the old name again
			a.fail("a second column with the name " + c.Name)
			return a.err
		}
	}
	a.applyToIndexes(d, renamed)
	if key := d.findIndex(primary); key >= 0 {
		for _, name := range d.indexes[key].names() {
			if c := &d.columns[d.find(name)]; !c.NotNull {
				c.NotNull = true
				c.derived = c.derived && c.Default != nil
			}
		}
	}
	strict := a.st.sqlMode&strictModes != 0 && !a.st.ignore
	retyped := false
	for _, old := range before.columns {
		if name := renamed[old.Name]; name != "" {
			c := &d.columns[d.find(name)]
			c.changed = c.changed || !a.db.keepsValues(old, *c, strict)
			retyped = retyped || c.Source != old.Source || c.Collation != old.Collation
		}
	}
	for i, c := range d.columns { // the job does not know what they are computed from
		d.columns[i].changed = c.changed || (c.generated && retyped)
	}
	return a.err
}

// applyToColumns changes the columns of a table. It returns the present name of each that it had before.
func (a *alteration) applyToColumns(d *definition) map[string]string {
	before, renamed := *d, map[string]string{}
	d.columns = nil
	replacement := func(c declaration, old column) column {
		out := a.column(c, d.Collation)
		out.was = old.was
		out.derived = old.derived
		out.changed = old.changed || out.generated
		renamed[old.Name] = out.Name
		return out
	}
	for _, old := range before.columns {
		i := slices.IndexFunc(a.declared, func(c declaration) bool { return strings.EqualFold(c.old, old.Name) })
		switch {
		case containsFold(a.dropped, old.Name):
		case i < 0:
			c := old
			c.Name = cmp.Or(a.renamed[strings.ToLower(old.Name)], old.Name)
			if a.converts {
				a.convert(&c.Column, d.Collation)
			}
			d.columns = append(d.columns, c)
			renamed[old.Name] = c.Name
		default: // it moves later, so that an earlier AFTER finds it here
			d.columns = append(d.columns, replacement(a.declared[i], old))
		}
	}
	for _, c := range a.declared {
		var made column
		switch old := before.find(c.old); {
		case c.old == "" && (d.find(c.name) >= 0 || (c.conditional && before.find(c.name) >= 0)):
			continue
		case c.old == "":
			made = a.column(c, d.Collation)
		case old < 0 && slices.ContainsFunc(a.declared, func(o declaration) bool { return o.old == "" && strings.EqualFold(o.name, c.old) }):
			a.fail("a statement that both adds and changes column " + c.old)
			continue
		case old < 0, !c.first && c.after == "", d.find(c.name) < 0:
			continue
		default:
			i := d.find(c.name)
			made = d.columns[i]
			d.columns = slices.Delete(d.columns, i, i+1)
		}
		at := len(d.columns)
		if c.first {
			at = 0
		} else if i := d.find(c.after); i >= 0 {
			at = i + 1
		}
		d.columns = slices.Insert(d.columns, at, made)
	}
	for i := range d.columns {
		c := &d.columns[i]
		if value, ok := a.defaults[strings.ToLower(c.Name)]; ok {
			c.Default = literal(value, c.Column)
			c.derived = false
		}
	}
	return renamed
}

// convert gives a column another collation, as CONVERT TO CHARACTER SET does. A text grows if its characters need more bytes.
func (a *alteration) convert(c *record.Column, collation string) {
	typ := typeOf(*c)
	if (!typ.characters() && !typ.enumerated()) || c.Collation == "binary" {
		return
	}
	if i := slices.Index(texts, typ.name); i >= 0 {
		from := a.db.charsets[charsetOf(c.Collation)]
		to := a.db.charsets[charsetOf(collation)]
		typ.name = texts[max(i, slices.Index(texts, sized(texts, blobSizes[i]/cmp.Or(from.width, 1)*to.width)))]
	}
	a.db.setType(c, typ, collation)
	if c.Content == record.JSON && !jdbcmysql.MayBeCheckedJSON(*c) { // the catalog then lists MariaDB's JSON as a plain text
		c.Content = ""
	}
}
