package postgrescdc

import (
	"database/sql"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/postgres"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

// OIDs of types.
const (
	textOID    = 25
	varcharOID = 1043
	tsqueryOID = 3615
)

// withColumns returns the change to other columns. e is the entry of the same table, or nil.
func (d definition) withColumns(columns []attribute, e *entry) *change {
	c := &change{definition: d}
	c.Columns = make([]columnFacts, len(columns))
	origins, byName := d.origins(columns)
	if byName {
		c.note(cdc.Rewrites, "a column has taken the name of another one")
		c.renamed = d.otherNames(columns)
	}
	names := d.schema.Names()
	for i, name := range names {
		if !slices.Contains(origins, i) {
			c.steps = append(c.steps, record.ColumnChange{Kind: record.DropColumn, OldName: name})
		}
	}
	var added []record.ColumnChange
	out, after := make([]record.Column, len(columns)), ""
	for i := range columns {
		a, from := &columns[i], origins[i]
		c.Last = max(c.Last, a.Number)
		if from < 0 {
			out[i] = d.added(c, a, e)
			c.Columns[i] = a.facts()
			added = append(added, record.ColumnChange{Kind: record.AddColumn, Column: out[i], After: after})
		} else {
			names[from] = a.Name
			out[i], c.Columns[i] = d.kept(c, from, a, e)
		}
		after = a.Name
	}
	c.schema = d.schema.Renamed(names).WithColumns(out)
	c.steps = append(c.steps, added...)
	return c
}

// origins returns which column of d each column has been, or -1. If a name has passed from one column to another, no list of steps is safe
// to repeat in a target. The columns are then matched by name, and need new values.
func (d definition) origins(columns []attribute) (out []int, byName bool) {
	out = make([]int, len(columns))
	for i, a := range columns {
		named := d.schema.Index(a.Name)
		out[i] = slices.IndexFunc(d.Columns, func(f columnFacts) bool { return f.Number == a.Number })
		if a.Number == 0 {
			out[i] = named
		}
		byName = byName || (named >= 0 && named != out[i])
	}
	for i := 0; byName && i < len(columns); i++ {
		out[i] = d.schema.Index(columns[i].Name)
	}
	return out, byName
}

// otherNames returns the new names of the columns of d that were renamed, by their old ones.
func (d definition) otherNames(columns []attribute) map[string]string {
	out := map[string]string{}
	for _, a := range columns {
		i := slices.IndexFunc(d.Columns, func(f columnFacts) bool { return f.Number == a.Number })
		if a.Number != 0 && i >= 0 && d.schema.Columns[i].Name != a.Name {
			out[d.schema.Columns[i].Name] = a.Name
		}
	}
	return out
}

// column describes an attribute as the Jdbc source does.
func (d definition) column(a *attribute) record.Column {
	c := record.Column{Name: a.Name, NotNull: a.NotNull, Comment: a.Comment}
	c.Origin = record.Origin{Source: a.typ.Source, Native: record.Native{Domain: a.typ.Domain, Collation: a.Collation}}
	c.Type, c.Length = postgres.Type(a.typ.Base, a.typ.Modifier)
	if slices.ContainsFunc(d.schema.Columns, func(c record.Column) bool { return c.Verbatim }) {
		return postgres.Verbatim(c)
	}
	if d.reading.widen != nil {
		return d.reading.widen(d.schema, c)
	}
	return c
}

// conformNumerals reads as numerals the same columns as a snapshot. That depends on their names, and on the job's transforms.
func (c *change) conformNumerals(columns []attribute) {
	for i := range columns {
		if now := c.column(&columns[i]); (now.Numeral == nil) != (c.schema.Columns[i].Numeral == nil) {
			c.schema.Columns[i] = now
			c.steps = append(c.steps, record.ColumnChange{Kind: record.ModifyColumn, OldName: now.Name, Column: now})
		}
	}
}

// kept returns what has become of a column of d, and adds the steps to c.
func (d definition) kept(c *change, from int, a *attribute, e *entry) (record.Column, columnFacts) {
	old := d.schema.Columns[from]
	was := d.Columns[from]
	is := a.facts()
	out := old
	out.Name = a.Name
	if old.Name != a.Name {
		c.steps = append(c.steps, record.ColumnChange{Kind: record.RenameColumn, OldName: old.Name, Column: out})
	}
	retyped := was.Type != a.Type || was.Modifier != a.Modifier
	if was.Type == 0 {
		retyped = !a.typ.declares(old)
	}
	textual := func(oid uint32) bool { return oid == textOID || oid == varcharOID }
	rewrites := cdc.Rewrites
	if slices.Contains(schemadiff.Key(d.schema), old.Name) { // USING may have given the rows other keys
		rewrites |= cdc.Removes
	}
	changesBase := was.Base != is.Base && !(textual(was.Base) && textual(is.Base))
	switch {
	case retyped && (changesBase || d.rewritten(e)):
		c.note(rewrites, fmt.Sprintf("the values of column %s were converted to %s", a.Name, a.typ.Source))
	case is.Generated && was.Stamp != is.Stamp:
		c.note(rewrites, fmt.Sprintf("the generated column %s was altered", a.Name))
	case was.Stamp != is.Stamp && was.Stamp != "" && d.rewritten(e):
		c.note(rewrites, fmt.Sprintf("column %s was altered, and the table rewritten", a.Name))
	case slices.ContainsFunc(was.Members, func(m uint32) bool { return !slices.Contains(is.Members, m) }):
		c.note(rewrites, fmt.Sprintf("a value or a field of the type of column %s was changed", a.Name))
	}
	if retyped || (was.Type != 0 && was.Collation != is.Collation) {
		out = d.column(a)
		c.steps = append(c.steps, record.ColumnChange{Kind: record.ModifyColumn, OldName: a.Name, Column: out})
	}
	out.NotNull = a.NotNull
	return out, is
}

// rewritten reports whether the table may have been rewritten between d and e.
func (d definition) rewritten(e *entry) bool {
	return e == nil || slices.ContainsFunc(e.Parts, func(p part) bool {
		i, known := d.part(p.OID)
		return (known && d.Parts[i].File != p.File) || (!known && p.File != 0 && p.File != p.OID)
	})
}

// added returns a new column. Its default is the value of the old rows, if a target can fill that in.
func (d definition) added(c *change, a *attribute, e *entry) record.Column {
	out := d.column(a)
	now := e.attribute(a.Number)
	if now == nil { // it is dropped later
		return out
	}
	var values []sql.NullString // by partition
	for _, p := range e.Parts {
		if p.File != 0 {
			value, has := p.Missing[now.Name]
			values = append(values, sql.NullString{String: value, Valid: has})
		}
	}
	values = slices.Compact(values)
	exact := !a.Generated && a.Number > d.Last && len(values) <= 1 && !d.rewritten(e)
	switch {
	case exact && len(values) == 1 && values[0].Valid:
		out.Default, exact = defaultOf(out, values[0].String)
	case d.Assumed && now.Computed:
		exact = false
	}
	if !exact {
		c.note(cdc.Rewrites, fmt.Sprintf("the new column %s has values in old rows", a.Name))
	}
	out.NotNull = out.NotNull && out.Default != nil
	return out
}

// defaultOf returns the text of a value as a default, or false if a target may take it for another value.
func defaultOf(c record.Column, text string) (any, bool) {
	switch kind := c.Type.Kind; {
	case kind == record.Boolean:
		return text == "t", true
	case kind == record.Bytes, c.Numeral != nil: // a numeral has other digits than this text
	case c.Verbatim, kind.Integer(), kind == record.String:
		return text, true
	case kind == record.Date, kind == record.Timestamp, kind.Numeric():
		if strings.Trim(text, "0123456789-.: ") == "" { // not NaN, infinity, BC or a currency
			return text, true
		}
	}
	return nil, false
}

// namedKey reports whether the job file has replaced the primary key.
func (d definition) namedKey() bool {
	return d.schema.PrimaryKey != nil && d.schema.PrimaryKey.Name == ""
}

// keys returns the primary key and the other indexes of an entry, with the names that their columns have in d.
func (d definition) keys(e *entry) (*record.PrimaryKey, []record.ConstraintKey) {
	var all dialect.Indexes
	primary := ""
	for _, x := range e.Indexes {
		if x.Primary {
			primary = x.Name
		}
		for i, n := range x.Columns {
			var name sql.NullString
			if at := slices.IndexFunc(d.Columns, func(f columnFacts) bool { return f.Number == n }); at >= 0 && n > 0 {
				name = sql.NullString{String: d.schema.Columns[at].Name, Valid: true}
			}
			all.Add(x.Name, x.Unique, name, x.Options[i]&1 == 1)
		}
	}
	var out record.Schema
	all.Describe(&out, primary)
	if x := e.keyIndex(); x != nil {
		out.PrimaryKey = d.indexKey(x)
	}
	return out.PrimaryKey, out.Constraints
}

// indexKey returns an index as a cdc.IndexKey, or nil if d lacks one of its columns.
func (d definition) indexKey(x *index) *record.PrimaryKey {
	key := &record.PrimaryKey{Name: cdc.IndexKey}
	for _, number := range x.Columns {
		at := slices.IndexFunc(d.Columns, func(f columnFacts) bool { return f.Number == number })
		if at < 0 {
			return nil
		}
		key.Columns = append(key.Columns, d.schema.Columns[at].Name)
	}
	return key
}

// setKeys gives the new definition its keys. One that the job file names stays.
func (c *change) setKeys(key *record.PrimaryKey, others []record.ConstraintKey) {
	c.schema.Constraints = others
	if !c.namedKey() {
		c.schema.PrimaryKey = key
	}
	key = c.schema.PrimaryKey
	if key != nil {
		for _, name := range key.Columns {
			c.schema.Columns[c.schema.Index(name)].NotNull = true
		}
	}
}
