package postgrescdc

import (
	"context"
	"encoding/json"
	"errors"
	"slices"

	"seikan/engine/record"
)

// The log lacks generated columns. With generated-columns = copy, the server computes them again from the values in the log
// (compute.go), so that each version of a row gets its own. That requires a formula. Other generated columns are read from the
// table by key, like unchanged large values (lookup.go).

// formula is the expression of a generated column that uses only built-in functions and types. The job never evaluates code of the
// database's users: it would run with the job's privileges, and may have changed since the row was written.
type formula struct {
	Expression string    `json:"expression"` // cast to the type of the column
	Operands   []operand `json:"operands,omitempty"`
}

// operand is a column in a formula.
type operand struct {
	Number    int    `json:"number"`
	Name      string `json:"name"` // in the expression; the column may have been renamed since
	Type      uint32 `json:"type"`
	Collation string `json:"collation,omitempty"` // as SQL
}

// firstUserOID is the least OID of an object that is not built in.
const firstUserOID = 16384

// formulaQuery reads the default $1. PostgreSQL 14 records its dependencies for the column. pg_get_expr may wait for a rename, so
// the names of the operands do not come from the query's snapshot either.
const formulaQuery = `WITH own AS (SELECT * FROM pg_attrdef WHERE oid = $1),
  uses AS (SELECT p.* FROM own, pg_depend p WHERE (classid, objid) = ('pg_attrdef'::regclass, own.oid)
    OR (classid, objid, objsubid) = ('pg_class'::regclass, adrelid, adnum))
SELECT json_build_object('expression', pg_get_expr(adbin, adrelid),
  'operands', (SELECT json_agg(json_build_object('number', attnum, 'type', atttypid::int8,
      'name', (pg_identify_object_as_address('pg_class'::regclass, attrelid, attnum)).object_names[3],
      'collation', nullif(attcollation, 0)::regcollation) ORDER BY attnum)
    FROM pg_attribute WHERE attrelid = adrelid AND attnum <> adnum AND attnum IN (SELECT refobjsubid FROM uses WHERE refobjid = adrelid)),
  'newest', (SELECT max(refobjid::int8) FROM uses WHERE refobjid <> adrelid AND refclassid <> 'pg_collation'::regclass))
FROM own`

// addFormulas sets the formulas of the generated columns that the job copies. Each is read once, because that locks the table.
func (s *session) addFormulas(ctx context.Context, e *entry) error {
	if e == nil || !e.copiesGenerated || e.Kind != "r" { // each partition may have another expression
		return nil
	}
	for i := range e.Attributes {
		a := &e.Attributes[i]
		if !a.Generated {
			continue
		}
		if known, ok := s.db.formulas.Load(a.Stamp); ok {
			a.formula = known.(*formula)
			continue
		}
		var err error
		if a.formula, err = s.readFormula(ctx, e, a); err != nil {
			return err
		}
		s.db.formulas.Store(a.Stamp, a.formula)
	}
	return nil
}

// readFormula returns the formula of a generated column, or nil if it has none.
func (s *session) readFormula(ctx context.Context, e *entry, a *attribute) (*formula, error) {
	var found struct {
		formula
		Newest uint32 // the greatest OID among the functions and types that it uses
	}
	defaultOID := a.Stamp[1:]
	err := s.query(ctx, formulaQuery, []string{defaultOID}, func(row [][]byte) error { return json.Unmarshal(row[0], &found) })
	if err != nil {
		return nil, err
	}
	if found.Expression == "" {
		return nil, errors.New("a generated column was altered while the catalog was read")
	}
	isUnusable := func(o operand) bool {
		column := e.attribute(o.Number) // nil for tableoid
		return column == nil || column.typ.Base >= firstUserOID
	}
	if max(found.Newest, a.typ.Base) >= firstUserOID || slices.ContainsFunc(found.Operands, isUnusable) {
		return nil, nil
	}
	found.Expression = "(" + found.Expression + ")::" + a.typ.Source
	return &found.formula, nil
}

// copies reports whether the job delivers a column of the table.
func (e *entry) copies(a *attribute) bool { return a.sent() || (a.Generated && e.copiesGenerated) }

// unobtainable returns a generated column that the job copies but cannot get for the changes of a table with this key, or "".
func (e *entry) unobtainable(key []string) string {
	if !e.copiesGenerated {
		return ""
	}
	for _, a := range e.Attributes {
		lacksKey := a.formula == nil && len(key) == 0
		if a.Generated && (lacksKey || slices.Contains(key, a.Name)) {
			return a.Name
		}
	}
	return ""
}

// logged returns d without its generated columns.
func (d definition) logged() definition {
	out := d
	out.Columns = nil
	var columns []record.Column
	for i, f := range d.Columns {
		if !f.Generated {
			out.Columns = append(out.Columns, f)
			columns = append(columns, d.schema.Columns[i])
		}
	}
	out.schema = d.schema.WithColumns(columns)
	return out
}

// generatedAt returns the generated columns that the table with an OID has where the log describes it. e is its entry, which may be
// ahead of the log, or nil. New columns wait for atCatalog.
func (d definition) generatedAt(oid uint32, e *entry) (out []attribute) {
	if !d.isTable(oid) {
		for i := 0; e != nil && i < len(e.Attributes); i++ {
			if a := e.Attributes[i]; a.Generated && e.copies(&a) {
				out = append(out, a)
			}
		}
		return out
	}
	for i, f := range d.Columns {
		now := e.attribute(f.Number)
		isDropped := e != nil && now == nil
		if !f.Generated || isDropped {
			continue
		}
		c := d.schema.Columns[i]
		a := attribute{Number: f.Number, Name: c.Name, Type: f.Type, Modifier: f.Modifier, Collation: f.Collation, Stamp: f.Stamp}
		a.Generated = true
		a.typ = f.dataType(c)
		a.NotNull = c.NotNull && (now == nil || now.NotNull || now.typ.Required)
		hasOtherExpression := now != nil && now.Generated && now.Stamp != f.Stamp
		if !hasOtherExpression || d.schema.PrimaryKey == nil { // the old one may fail for new rows; atCatalog has all rows copied again
			a.formula = f.Formula
		}
		out = append(out, a)
	}
	return out
}

// withGenerated inserts generated columns among those of the log, except for those that have become ordinary ones.
func withGenerated(columns, generated []attribute) []attribute {
	for _, g := range generated {
		if slices.ContainsFunc(columns, func(a attribute) bool { return a.Number == g.Number || a.Name == g.Name }) {
			continue
		}
		at := slices.IndexFunc(columns, func(a attribute) bool { return a.Number > g.Number })
		if at < 0 {
			at = len(columns)
		}
		columns = slices.Insert(columns, at, g)
	}
	return columns
}
