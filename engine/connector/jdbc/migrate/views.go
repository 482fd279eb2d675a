package migrate

import (
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/schema"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/plugin/typemap"
	"seikan/engine/record"
)

// viewTranslator translates the views of a source for a target of another flavor.
type viewTranslator struct {
	defined *schema.Definitions
	objects []dialect.DatabaseObject // of the source
	paths   []record.TablePath       // of the source's tables
	target  *schema.Table            // any of them
	flavor  sqltext.Flavor           // of the target

	views map[string]*translatedView // by name; nil for one that cannot be translated
}

type translatedView struct {
	sqltext.Relation
	query string
}

func newViewTranslator(d *schema.Definitions, objects []dialect.DatabaseObject, paths []record.TablePath) *viewTranslator {
	target := d.Targets()[0]
	return &viewTranslator{
		defined: d,
		objects: objects,
		paths:   paths,
		target:  target,
		flavor:  target.Dialect.Traits().Flavor,
		views:   map[string]*translatedView{},
	}
}

// object returns a view with either the Statements that create it in the target, or a reason in Omit.
func (t *viewTranslator) object(o dialect.DatabaseObject) dialect.DatabaseObject {
	view := t.view(o)
	o.Statements = nil
	o.Cleanup = nil
	o.AsOwner = nil
	switch {
	case o.Omit != "":
	case view == nil:
		o.Omit = "it cannot be translated"
		o.Remedy = "write it in the SQL of " + t.target.Dialect.Name() + ", and add it after the copy"
	case t.flavor == sqltext.MySQL: // where the privileges on a database extend to its views
		o.Statements = []string{"CREATE SQL SECURITY INVOKER VIEW " + view.SQL + " AS " + view.query}
	default:
		o.Statements = []string{"CREATE VIEW " + view.SQL + " AS " + view.query}
	}
	return o
}

// view returns nil if the view is not portable, or if it would need another name, as one outside the default schema does.
func (t *viewTranslator) view(o dialect.DatabaseObject) *translatedView {
	if view, seen := t.views[o.Name]; seen {
		return view
	}
	t.views[o.Name] = nil // SQLite accepts views that name each other
	keepsNames := t.target.Cased("aA") == "aA" && !strings.Contains(o.Name, ".")
	if o.Kind != dialect.View || o.Omit != "" || !keepsNames {
		return nil
	}
	source := sqltext.View{Query: o.Query, Columns: o.Columns, From: t.defined.Flavor(), To: t.flavor}
	source.Relation = func(name []string) (sqltext.Relation, bool) { return t.relation(o.Uses, name) }
	if query, columns, ok := source.Translate(); ok {
		t.views[o.Name] = &translatedView{sqltext.Relation{SQL: t.target.Dialect.Quote(o.Name), Columns: columns}, query}
	}
	return t.views[o.Name]
}

// relation finds the one view, or the one table among those that a view uses, that a name can stand for.
func (t *viewTranslator) relation(uses []dialect.Use, name []string) (sqltext.Relation, bool) {
	last, qualifier := name[len(name)-1], strings.Join(name[:len(name)-1], ".")
	isNamed := func(other string) bool {
		return other == last || (t.defined.Flavor() == sqltext.SQLite && strings.EqualFold(other, last))
	}
	view := slices.IndexFunc(t.objects, func(o dialect.DatabaseObject) bool { return o.Query != "" && isNamed(o.Name) })
	if view >= 0 && qualifier == "" {
		if found := t.view(t.objects[view]); found != nil {
			return found.Relation, true
		}
		return sqltext.Relation{}, false
	}
	table := dialect.Outside
	for _, use := range uses {
		if use.Table == dialect.Outside {
			return sqltext.Relation{}, false
		}
		path := t.paths[use.Table]
		if !isNamed(path.Table) || (qualifier != "" && qualifier != path.Schema) || use.Table == table {
			continue
		}
		if table != dialect.Outside {
			return sqltext.Relation{}, false
		}
		table = use.Table
	}
	if table == dialect.Outside || t.hasChildren(table) {
		return sqltext.Relation{}, false
	}
	return t.table(table), true
}

// hasChildren reports whether a query of a table may also read the tables that inherit from it.
func (t *viewTranslator) hasChildren(table int) bool {
	inherits := func(about string) bool {
		return strings.HasPrefix(about, "inheritance from ") && strings.Contains(about, t.paths[table].Table)
	}
	isChild := func(d dialect.TableDefinition) bool { return slices.ContainsFunc(d.LeftOut, inherits) }
	return slices.ContainsFunc(t.defined.Source().Tables, isChild)
}

// table returns the columns of a table. objectPolicy leaves out a view that uses one which a transform changes.
func (t *viewTranslator) table(position int) sqltext.Relation {
	s := t.defined.Targets()[position]
	out := sqltext.Relation{SQL: s.Dialect.Table(s.Path)}
	for i, c := range s.Input.Columns {
		f := sqltext.Field{Name: c.Name, SQL: s.Dialect.Quote(s.Columns[i]), NotNull: c.NotNull}
		f.Class = classOf(c, t.defined.Flavor(), t.flavor)
		out.Columns = append(out.Columns, f)
	}
	return out
}

// unpaddedText matches the types of text whose values have no trailing spaces added. PostgreSQL calls its char character.
var unpaddedText = lazyregexp.New(`(?i)^(n?(var)?char|character varying|(tiny|medium|long)?text|clob|enum)(\(|$)`)

// classOf returns how the values of a column behave in both flavors. SQLite has no types for decimals and times, and may
// store a boolean in any form.
func classOf(c record.Column, from, to sqltext.Flavor) sqltext.Class {
	switch kind := c.Type.Kind; {
	case c.Sink != "" || c.Content != "":
	case kind == record.String && unpaddedText.MatchString(c.Source):
		return textClass(c, to)
	case kind.Integer() && (from != sqltext.SQLite || strings.Contains(strings.ToUpper(c.Source), "INT")):
		return sqltext.Integer
	case kind == record.Boolean && from != sqltext.SQLite:
		return sqltext.Boolean
	case from == sqltext.SQLite || to == sqltext.SQLite:
	case kind == record.Decimal:
		return sqltext.Decimal
	case kind == record.Date:
		return sqltext.Date
	case typemap.ClassOf(c) == typemap.Instants:
		return sqltext.Instant
	case kind == record.Timestamp:
		return sqltext.LocalTime
	}
	return sqltext.Opaque
}

// textClass never takes a text in a MySQL target for exact, because it may get the default collation, which ignores case.
func textClass(c record.Column, to sqltext.Flavor) sqltext.Class {
	isBinary := c.Collation == "" || strings.HasSuffix(c.Collation, "_nopad_bin") || strings.HasSuffix(c.Collation, "_0900_bin")
	if to == sqltext.MySQL || !isBinary || c.Native.Collation != "" {
		return sqltext.LooseText
	}
	return sqltext.ExactText
}
