package schema

import (
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/record"
)

// catalogs are the two sides of a comparison.
type catalogs struct {
	defined *Definitions
	source  *dialect.Inventory // by position in defined.source.Tables
	designs []*design          // at least one

	target    *dialect.Definitions // by position in designs
	inventory *dialect.Inventory   // of the target, by position in designs
	created   *Created
}

// finding is a way in which the target differs from the design, with the step that removes it.
type finding struct {
	report.Difference
	about  string
	design *design // nil if it concerns no single table

	statements []string   // run in one transaction; nil if there is no step
	otherwise  []string   // replace statements that the database refuses
	records    []Creation // what the statements create
	renames    *renaming  // nil unless the statements rename an index or a constraint
	allowed    bool       // the copy has created all that the statements alter or drop

	relaxes bool // the step only lets the target accept more rows, so it is safe while changes are followed
	stopgap bool // the step is only for that time
	quiet   bool // the sides may only be spelled differently, so it is never reported
	chosen  bool // it concerns the definition of an application's table, which a cutover does not report; see Filling
	kept    bool // the step would remove what the user has added to a column
	acts    bool // the target has a foreign key that may have changed rows which the source has kept
	// awaited marks what Completion creates by other means. If that is an addition of the design, addition has its name.
	awaited  bool
	addition string
	precedes string // the column that follows the generated one which the step adds
	listing  bool   // an object that Completion lists by other means, or a leftOut of the design
}

// compare returns how a target differs from the designs of its tables, in both directions. Its steps are in the order in
// which they can run, but one may make another possible or necessary: compare again after applying them.
//
// Within one engine, definitions are compared by their texts. Between engines, they are compared by what they do.
func compare(c *catalogs) []finding {
	out := c.compareTypes()
	for i, g := range c.designs {
		t := c.table(i)
		switch {
		case t.source == nil: // a query, or a table that was dropped a moment ago
		case t.info == nil:
			t.add(finding{Difference: lacking("table " + g.table.Path.Table)})
		default:
			t.compareMembers()
			t.compareColumns()
			t.compareLeftOut()
		}
		out = append(out, t.findings...)
	}
	breakNameCycles(out)
	return slices.Concat(out, c.staleTypes(), c.extraTables(), c.compareObjects())
}

// tableComparison is the part of a comparison that concerns one table.
type tableComparison struct {
	*design
	d       dialect.Dialect
	name    string             // quoted
	source  *dialect.TableInfo // with all columns, before any transform
	info    *dialect.TableInfo // of the target
	has     dialect.TableDefinition
	created *Created
	owned   bool // the copy has created the table

	present  []string // the abouts of what the design leaves out, and the target has nevertheless
	findings []finding
}

func (c *catalogs) table(i int) *tableComparison {
	g := c.designs[i]
	t := &tableComparison{
		design:  g,
		d:       g.table.Dialect,
		name:    g.table.Dialect.Table(g.table.Path),
		info:    c.inventory.Infos[i],
		has:     c.defined.withoutKeysOfPartitions(g.table, c.target.Tables[i]),
		created: c.created,
		owned:   c.created.HasTable(g.table.Path),
	}
	if at, stored := c.defined.at[g.table.Input.Table()]; stored {
		t.source = c.source.Infos[at]
	}
	return t
}

func (t *tableComparison) add(f finding) {
	f.design = t.design
	f.Table = t.table.Input.Table()
	f.allowed = f.allowed && t.owned
	f.chosen = !t.native && !t.owned && t.info != nil && f.Code != report.ColumnOmitted
	t.findings = append(t.findings, f)
}

// made returns the entry that the record has for an object of the table if the copy has created it.
func (t *tableComparison) made(kind, name string) Creation {
	return Creation{Kind: kind, Table: t.name, Name: name}
}

// compareLeftOut lists what the design leaves out and the target lacks, and triggers and the like that only the target has.
func (t *tableComparison) compareLeftOut() {
	for _, d := range t.leftOut {
		if t.hasOwnSpelling(d) {
			continue
		}
		names := func(about string) bool { return isAbout(d, about) || d.Cause == Lacks+about }
		if !slices.ContainsFunc(t.present, names) && !slices.ContainsFunc(t.has.LeftOut, names) {
			t.add(finding{Difference: d, listing: true})
		}
	}
	isTrigger := func(about string) bool { return strings.HasPrefix(about, "trigger ") }
	if len(t.triggers) > 0 && !slices.ContainsFunc(t.has.LeftOut, isTrigger) { // a user may have written others
		t.add(finding{Difference: lacking("triggers for ON UPDATE CURRENT_TIMESTAMP"), awaited: t.owned, listing: true})
	}
	for _, about := range t.has.LeftOut {
		if t.native && !slices.Contains(t.design.source.LeftOut, about) {
			t.add(finding{Difference: extra(about), about: about})
		}
	}
}

// coversSource reports whether the job copies every table of the source's database.
func (c *catalogs) coversSource() bool { return len(c.source.Stored) == len(c.designs) }

// extraTables lists the tables that the source lacks. One that no copy has created is no difference at a cutover.
func (c *catalogs) extraTables() (out []finding) {
	known := map[string]bool{}
	for _, name := range c.source.Stored {
		known[strings.ToLower(name)] = true
	}
	targets := map[string]bool{}
	places := map[record.TablePath]bool{{}: true}
	for _, g := range c.designs {
		path := g.table.Path
		targets[strings.ToLower(path.Table)] = true
		places[record.TablePath{Database: path.Database, Schema: path.Schema}] = true
	}
	for _, name := range c.inventory.Stored {
		path, err := record.ParseTablePath(name, true)
		if err != nil || known[strings.ToLower(name)] || targets[strings.ToLower(path.Table)] {
			continue
		}
		created := c.created.HasTable(path)
		for place := range places {
			place.Table = path.Table
			created = created || (path.Schema == "" && c.created.HasTable(place))
		}
		if created || c.coversSource() {
			out = append(out, finding{Difference: extra("table " + name), listing: !created})
		}
	}
	return out
}

// compareObjects lists the views, routines and other objects of the database that one side lacks.
func (c *catalogs) compareObjects() (out []finding) {
	for _, about := range c.defined.source.LeftOut {
		if !slices.Contains(c.target.LeftOut, about) {
			out = append(out, finding{Difference: Omitted(about), listing: true})
		}
	}
	for _, about := range c.target.LeftOut {
		if c.designs[0].native && c.coversSource() && !slices.Contains(c.defined.source.LeftOut, about) {
			out = append(out, finding{Difference: extra(about), listing: true})
		}
	}
	return out
}

// lacking returns the difference for a definition that only the source has.
func lacking(about string) report.Difference {
	d := Omitted(about)
	d.Remedy = "add it to the target"
	return d
}

// extra returns the difference for a definition that only the target has.
func extra(about string) report.Difference {
	return report.Difference{
		Code:   report.SchemaDiffers,
		Remedy: "drop it in the target, unless you want to keep it",
	}.Because("only the target has %s", advice.Plain(about))
}

// unequal returns the difference for a definition that both sides have.
func unequal(about, source, target string) report.Difference {
	return report.Difference{
		Code:    report.SchemaDiffers,
		Remedy:  "give the target the definition of the source",
		Example: "source: " + source + "; target: " + target,
	}.Because("source and target differ in %s", advice.Plain(about))
}

// sameOutline reports whether two definitions may differ only in their spelling.
func sameOutline(a, b string, f sqltext.Flavor) bool {
	return a == b || slices.Equal(sqltext.Outline(a, f), sqltext.Outline(b, f))
}
