package jobgen

import (
	"errors"
	"regexp"
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/confedit"
	"seikan/engine/plugin"
	"seikan/engine/plugin/savemode"
	"seikan/engine/record"
)

// The options by which a source finds new tables.
const (
	excludedKey       = "exclude_tables"
	patternKey        = "table-pattern"
	excludePatternKey = "table-exclude-pattern"
)

var errNoNewTables = errors.New("a job between these systems cannot pick up new tables")

// treeOf is Database.tree with Guided.NewTables. The source still names the chosen tables, so that Reopen need not connect.
func (g Guided) treeOf(d Database) (*conf.Node, error) {
	root, err := d.tree()
	if err != nil || !g.NewTables {
		return root, err
	}
	if d.From.URL == "" {
		return nil, errNoNewTables
	}
	source := itemsOf(root, "source")[0]
	var wildcards, skipped []string
	for _, schema := range d.schemas() {
		schema.Table = probe
		wildcards = append(wildcards, strings.Replace(regexp.QuoteMeta(schema.String()), probe, `[^.]+`, 1))
	}
	for _, name := range g.Skipped {
		if !slices.Contains(g.Tables, name) && !strings.Contains(d.pathOf(name).Table, ".") { // no wildcard matches a dot
			skipped = append(skipped, d.expressionOf(name))
		}
	}
	if d.Follow {
		d.followNewTables(source, wildcards, skipped)
		return root, nil
	}
	list := valueOf(source, "table_list")
	for _, wildcard := range wildcards {
		list.Items = append(list.Items, conf.ObjectOf(plugin.TablePath, wildcard, "use_regex", true))
	}
	if skipped != nil {
		source.Put(excludedKey, skipped)
	}
	return root, nil
}

// followNewTables replaces the list of tables in the options of a source that follows changes.
func (d Database) followNewTables(source *conf.Node, wildcards, skipped []string) {
	var chosen []string
	for _, name := range d.Names {
		chosen = append(chosen, d.expressionOf(name))
	}
	source.Remove("table-names")
	source.Put(patternKey, strings.Join(append(chosen, wildcards...), "|"))
	source.Put(excludePatternKey, strings.Join(append(skipped, ownTablesPattern), "|"))
	source.Put(keylessKey, keylessIfListed)
}

// fullPath returns the path of a table with its database and schema.
func (d Database) fullPath(name string) record.TablePath {
	d.Follow = true
	return d.pathInJob(d.pathOf(name))
}

func (d Database) expressionOf(name string) string {
	return regexp.QuoteMeta(d.fullPath(name).String())
}

// schemas returns the schemas of Names, as full paths without a table.
func (d Database) schemas() (schemas []record.TablePath) {
	for _, name := range d.Names {
		path := d.fullPath(name)
		path.Table = ""
		if !slices.Contains(schemas, path) {
			schemas = append(schemas, path)
		}
	}
	return schemas
}

// checkNewTables fails if a table that the job picks up could share a target, or have its rows written twice.
func (g Guided) checkNewTables(d Database, sink *conf.Node, saveMode string) error {
	if !g.NewTables {
		return nil
	}
	namesakes := d
	namesakes.Names = nil
	for _, schema := range d.schemas() {
		if g.Source == g.Target && schema.Schema == g.Within {
			return errors.New("the job would pick up its own targets as new tables; choose another schema for them")
		}
		schema.Table = "new"
		namesakes.Names = append(namesakes.Names, schema.Quoted())
	}
	namesEachTarget := namePlaceholder.MatchString(textOf(sink, d.To.targetKey()))
	if !namesEachTarget || valueOf(sink, plugin.TableTargets) != nil || namesakes.checkTargets(sink) != nil {
		return errors.New("a new table could get the target of another table; " +
			"to pick up new tables, read one schema and give no table a target name of its own")
	}
	if g.hasCursors() && !strings.EqualFold(saveMode, savemode.UpsertData) {
		return errors.New("a new table has no cursor column, so each run could add its rows again; add new tables by hand")
	}
	for _, name := range d.Names {
		short, _ := d.From.catalogName(name)
		if !d.Follow && short != name { // the source would take the two names for two tables
			return advice.Errorf("to pick up new tables, the job file must name table %s as %s", name, short)
		}
	}
	return nil
}

// readNewTables notes that the source has wildcards. skipped are the expressions of the tables that they leave out.
func (f *openFile) readNewTables(skipped []string) {
	f.choices.NewTables = true
	for _, written := range literalsIn(skipped) {
		name, _ := f.from.catalogName(written)
		f.choices.Skipped = append(f.choices.Skipped, name)
	}
}

// literalsIn returns the texts of those regular expressions that match only one.
func literalsIn(expressions []string) (texts []string) {
	for _, expression := range expressions {
		if text, isLiteral := unquoteMeta(expression); isLiteral {
			texts = append(texts, text)
		}
	}
	return texts
}

// wildcardEntries returns the entries of table_list that are patterns, in alphabetical order.
func wildcardEntries(source *conf.Node) []*conf.Node {
	entries := slices.DeleteFunc(slices.Clone(itemsOf(source, "table_list")), func(entry *conf.Node) bool { return !usesRegex(entry) })
	slices.SortFunc(entries, func(a, b *conf.Node) int { return strings.Compare(identity(a), identity(b)) })
	return entries
}

// samePatterns reports whether two sources find their tables by the same regular expressions.
func samePatterns(a, b *conf.Node) bool {
	differs := func(key string) bool { return !confedit.Equal(valueOf(a, key), valueOf(b, key)) }
	return !slices.ContainsFunc([]string{excludedKey, patternKey, excludePatternKey}, differs) &&
		slices.EqualFunc(wildcardEntries(a), wildcardEntries(b), confedit.Equal)
}
