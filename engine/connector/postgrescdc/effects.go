package postgrescdc

import (
	"reflect"
	"slices"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/foundation/advice"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

const replaced = cdc.Rewrites | cdc.Adds | cdc.Removes

// atCatalog returns the change to the definition in the catalog, for a log that has reached it. e is nil if the table is gone. empty has
// the new partitions without rows.
func (d definition) atCatalog(e *entry, empty map[uint32]bool) *change {
	if e == nil {
		c := &change{definition: d}
		c.Gone = true
		if !d.Gone {
			c.note(cdc.Drops, "the table was dropped or renamed")
		}
		return c
	}
	var columns []attribute
	for _, a := range e.Attributes {
		a.NotNull = a.NotNull || a.typ.Required
		if e.copies(&a) {
			columns = append(columns, a)
		}
	}
	var c *change
	if d.isTable(e.OID) {
		c = d.withColumns(columns, e)
		c.conformNumerals(columns)
		d.compareParts(c, e, empty)
		d.comparePublication(c, e)
	} else {
		c = d.replacedBy(columns)
	}
	if d.Doubt != "" {
		c.note(cdc.Rewrites, d.Doubt)
	}
	for i, a := range columns {
		c.schema.Columns[i].NotNull = a.NotNull
	}
	c.setKeys(c.keys(e))
	c.adopt(e)
	c.Last = e.Last
	c.Assumed = false
	c.Doubt = ""
	return c
}

// isTable reports whether d is about the table with an OID.
func (d definition) isTable(oid uint32) bool { return !d.Gone && (d.OID == oid || d.OID == 0) }

// replacedBy returns the change to another table with the same name. Columns with the same name correspond.
func (d definition) replacedBy(columns []attribute) *change {
	anonymous := slices.Clone(columns)
	for i := range anonymous {
		anonymous[i].Number = 0
	}
	c := d.withColumns(anonymous, nil)
	c.facts = facts{Columns: c.Columns}
	for i, a := range columns {
		c.Columns[i].Number = a.Number
		c.Last = max(c.Last, a.Number)
	}
	c.effect = replaced
	c.reasons = []string{"another table has taken its name"}
	return c
}

// compareParts notes the rows that have come and gone with partitions, or while the table was unlogged.
func (d definition) compareParts(c *change, e *entry, empty map[uint32]bool) {
	left := map[uint32]storage{}
	for _, s := range d.Parts {
		left[s.OID] = s
	}
	for _, p := range e.Parts {
		was, known := left[p.OID]
		delete(left, p.OID)
		switch {
		case p.Link == "":
			// VACUUM FULL, CLUSTER and TRUNCATE keep the TOAST table, and SET UNLOGGED replaces it.
			if known && was.File != p.File && !e.Publication.ByTable && (p.Toast == 0 || p.Toast != was.Toast) && c.effect == 0 {
				c.note(cdc.Adds|cdc.Removes, "the table was rewritten, perhaps by SET UNLOGGED")
			}
		case known && was.File != p.File: // the log does not have the TRUNCATE of a partition
			c.note(cdc.Adds|cdc.Removes, "a partition was truncated or rewritten")
		case known && was.Link != unlinked:
			if was.Link != p.Link {
				c.note(cdc.Adds|cdc.Removes, "a partition was detached")
			}
		case !p.Born && !empty[p.OID]:
			c.note(cdc.Adds, "a partition was attached")
		case p.Born && p.File != 0 && p.File != p.OID && !empty[p.OID]:
			c.note(cdc.Adds, "a new partition was rewritten")
		}
	}
	for _, s := range left {
		if s.File != 0 && s.Link != "" {
			c.note(cdc.Removes, "a partition was dropped or detached")
		}
	}
}

// comparePublication notes that the publication may have left out changes for a while.
func (d definition) comparePublication(c *change, e *entry) {
	var now facts
	now.join(e)
	switch {
	case d.Member == "" || now.Member == "":
	case d.Member != now.Member:
		c.note(cdc.Adds|cdc.Removes, "the table was temporarily missing from the publication")
	case d.Revision != now.Revision && d.Settings == now.Settings:
		c.note(cdc.Adds|cdc.Removes, "the options of the publication were changed")
	}
}

// atRelation returns the change to the columns that the log has described. types has theirs, as far as they still exist.
//
// e may be ahead of the log, or nil. Rows on the way there need not satisfy the constraints that only one side has. So constraints are
// dropped here, and added by atCatalog.
func (d definition) atRelation(oid uint32, rel *relation, types map[typeID]*dataType, e *entry) (*change, error) {
	if e != nil && e.OID != oid {
		e = nil
	}
	numbered := d.logged()
	sent := numbered.copied(rel, e)
	same := d.isTable(oid)
	if !same {
		numbered = definition{schema: &record.Schema{}}
	}
	numbers, doubt := numbered.number(sent, e)
	columns := make([]attribute, len(sent))
	for i, s := range sent {
		var err error
		if columns[i], err = numbered.attribute(s, numbers[i], types[typeID{s.oid, s.modifier}], e); err != nil {
			return nil, err
		}
	}
	columns = withGenerated(columns, d.generatedAt(oid, e))
	c := d.withColumns(columns, e)
	if !same {
		c = d.replacedBy(columns)
		if e != nil {
			c.adopt(e)
		}
	} else if c.effect != 0 && e != nil && e.Kind != "p" && !d.keyAltered(e) { // a copy that starts here covers each rewrite up to e
		c.Parts = []storage{e.Parts[0].storage}
	}
	// A copy keeps the rows that the log gives it, so it must start again after a statement that may have changed their keys.
	if c.effect != 0 && e != nil && numbered.rewritten(e) && (!same || d.keyAltered(e)) {
		c.Doubt = "the table was rewritten, perhaps with other keys"
	}
	c.OID = oid
	if doubt && same {
		c.Doubt = "columns were dropped and added, and the log does not tell them apart"
	}
	key, others := c.schema.PrimaryKey, c.schema.Constraints
	var next *record.PrimaryKey
	if e != nil {
		var remaining []record.ConstraintKey
		next, remaining = c.keys(e)
		others = slices.DeleteFunc(others, func(k record.ConstraintKey) bool {
			return k.Kind == record.UniqueKey && !slices.ContainsFunc(remaining, func(r record.ConstraintKey) bool { return r.Kind == k.Kind && slices.Equal(r.Columns, k.Columns) })
		})
	}
	c.setKeys(keyAt(sent, rel.byPrimaryKey, key, next), others)
	return c, nil
}

// keyAltered reports whether a column of the key, in d or in e, was added, altered or dropped between them.
func (d definition) keyAltered(e *entry) bool {
	var numbers []int
	for _, name := range schemadiff.Key(d.schema) {
		numbers = append(numbers, d.Columns[d.schema.Index(name)].Number)
	}
	for _, x := range e.Indexes {
		if x.Primary {
			numbers = append(numbers, x.Columns...)
		}
	}
	return slices.ContainsFunc(numbers, func(n int) bool {
		a := e.attribute(n)
		return a == nil || !slices.ContainsFunc(d.Columns, func(f columnFacts) bool { return f.Number == n && f.Stamp == a.Stamp })
	})
}

// copied returns the columns of a relation without the generated ones, which PostgreSQL 18 can publish.
func (d definition) copied(rel *relation, e *entry) []relationColumn {
	return slices.DeleteFunc(slices.Clone(rel.columns), func(s relationColumn) bool {
		a := e.named(s.name)
		return a != nil && a.Generated && d.schema.Index(s.name) < 0
	})
}

// attribute returns a column of the log. What the log does not say stays as it is in d, until the log has reached e.
func (d definition) attribute(s relationColumn, number int, typ *dataType, e *entry) (attribute, error) {
	a := attribute{Number: number, Name: s.name, Type: s.oid, Modifier: s.modifier, typ: typ}
	now := e.attribute(number)
	if now != nil {
		a.NotNull = now.NotNull || now.typ.Required
		a.Comment = now.Comment
		a.Stamp = "?"
		if now.Type == a.Type && now.Modifier == a.Modifier {
			a.Stamp = now.Stamp
			a.Collation = now.Collation
		}
	}
	from := slices.IndexFunc(d.Columns, func(f columnFacts) bool { return f.Number == number })
	if number == 0 {
		from = d.schema.Index(s.name)
	}
	if from >= 0 {
		was, old := d.Columns[from], d.schema.Columns[from]
		a.NotNull = old.NotNull && (a.NotNull || e == nil)
		if was.Type == a.Type && was.Modifier == a.Modifier {
			a.Stamp = was.Stamp
			a.Collation = was.Collation
			a.typ = was.dataType(old)
		}
	}
	if a.typ == nil {
		return a, advice.Errorf("the log has values of column %s whose type has been dropped", advice.Column(s.name))
	}
	return a, nil
}

// keyAt returns the primary key at a place in the log: the old one, the next one, or the one that the replica identity stands for.
func keyAt(sent []relationColumn, byPrimaryKey bool, old, next *record.PrimaryKey) *record.PrimaryKey {
	var identity []string
	for _, s := range sent {
		if s.identity {
			identity = append(identity, s.name)
		}
	}
	is := func(k *record.PrimaryKey) bool {
		return k != nil && reflect.DeepEqual(slices.Sorted(slices.Values(k.Columns)), slices.Sorted(slices.Values(identity)))
	}
	switch {
	case is(old):
		return old
	case is(next):
		return next
	case byPrimaryKey && len(identity) > 0:
		return &record.PrimaryKey{Name: "pkey", Columns: identity}
	case old == nil:
		return next
	}
	return old
}

// leadsFrom reports whether c changes anything.
func (c *change) leadsFrom(d definition) bool {
	a, b := c.stored(), d.schema
	otherConstraints := len(a.Constraints)+len(b.Constraints) > 0 && !reflect.DeepEqual(a.Constraints, b.Constraints)
	otherKey := !reflect.DeepEqual(a.PrimaryKey, b.PrimaryKey)
	otherFacts := a.Options[factsKey] != b.Options[factsKey]
	return c.effect != 0 || otherFacts || !reflect.DeepEqual(a.Columns, b.Columns) || otherKey || otherConstraints
}
