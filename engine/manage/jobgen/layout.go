package jobgen

import (
	"cmp"
	"maps"
	"slices"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// layout is what a job file decides besides its choices. With it, the options that some choices stand for are known without
// connecting anywhere.
type layout struct {
	single      bool              // the source has one table and no list of tables
	native      bool              // env.types is native
	abbreviated bool              // env.defaults is copy
	form        string            // see naming
	database    string            // the option of a MongoDB source
	spelling    map[string]string // of the tables in the file, by their names in Guided
	omitted     record.TablePath  // what the file writes before a table, and Guided leaves out
}

// blocks are the options that some choices stand for.
type blocks struct {
	env, source, sink *conf.Node
	steps             map[string]*conf.Node // by plugin, without their names and edges
}

// generate returns the options that New job writes for some choices, except for those that depend on the data.
func (l layout) generate(g Guided, from, to Endpoint) (blocks, error) {
	g.Compatible = !l.native
	generate := l.generateDatabase
	if l.single {
		generate = generateOneTable
	}
	b, steps, err := generate(g, from, to)
	if err != nil {
		return b, err
	}
	if l.abbreviated { // the implied options stay, because the file may spell them out
		addDefaultsLine(&job.File{Env: b.env, Source: []*conf.Node{b.source}, Sink: []*conf.Node{b.sink}})
	}
	from.refer("source", b.source)
	to.refer("sink", b.sink)
	b.source = without(b.source, edgeKeys...)
	b.sink = without(b.sink, edgeKeys...)
	b.steps = map[string]*conf.Node{}
	for _, step := range steps {
		b.steps[textOf(step, nameKey)] = ownOptions(step)
	}
	return b, nil
}

func (l layout) generateDatabase(g Guided, from, to Endpoint) (_ blocks, steps []*conf.Node, _ error) {
	root, err := g.treeOf(l.copyOf(g, from, to))
	if err != nil {
		return blocks{}, nil, err
	}
	b := blocks{env: valueOf(root, "env"), source: itemsOf(root, "source")[0], sink: itemsOf(root, "sink")[0]}
	return b, itemsOf(root, "transform"), nil
}

// copyOf returns the copy of several tables. Its tables have no columns.
func (l layout) copyOf(g Guided, from, to Endpoint) Database {
	if l.database != "" {
		from.Options = from.Options.Clone()
		from.Options.Put("database", l.database)
	}
	if !to.hasFiles() { // a job file can also send several tables to a system for which New job does not offer that
		scheme := *to.Scheme
		scheme.ManyTables = true
		to.Scheme = &scheme
	}
	d := g.database(from, to)
	d.naming.form = l.form
	d.Names = make([]string, len(g.Tables))
	for i, table := range g.Tables {
		d.Names[i] = l.spell(d, table)
		if choice, chosen := g.Columns[table]; chosen {
			d.chosen = append(d.chosen, chosenTable{&record.Schema{Path: d.pathOf(d.Names[i])}, choice})
		}
	}
	return d
}

// spell returns the name of a table in the file. A new table gets the same parts as the first one.
func (l layout) spell(d Database, table string) string {
	if written, known := l.spelling[table]; known || l.omitted == (record.TablePath{}) {
		return cmp.Or(written, table)
	}
	path := d.pathOf(table)
	path.Database = cmp.Or(path.Database, l.omitted.Database)
	path.Schema = cmp.Or(path.Schema, l.omitted.Schema)
	return path.Quoted()
}

func generateOneTable(g Guided, from, to Endpoint) (_ blocks, steps []*conf.Node, _ error) {
	c, err := g.oneTable(from, to)
	if err != nil {
		return blocks{}, nil, err
	}
	t := chosenTable{TableChoice: c.onlyChoice()}
	b := blocks{env: conf.ObjectOf("job.name", c.Name, "job.mode", "BATCH"), source: c.From.sourceBlock()}
	apply(b.env, c.Env)
	apply(b.source, t.cursorOptions())
	c.Table = cmp.Or(c.To.Table, c.From.Name())
	c.Keys = t.newNames(t.Key)
	c.Native = isNative(c.Env)
	if b.sink, err = c.To.sinkBlock(c.WriteRequest); err != nil {
		return blocks{}, nil, err
	}
	section("source", from.Scheme.Plugin, b.source)
	section("sink", to.Scheme.Plugin, b.sink)
	return b, t.steps(), nil
}

// checkAlone is chosenTable.check for a table of which only the columns that the choices name are known.
func (t TableChoice) checkAlone() error {
	names := slices.Concat(t.Include, t.Exclude, t.Key)
	for _, byColumn := range []map[string]string{t.Rename, t.Types, t.Masks} {
		names = slices.AppendSeq(names, maps.Keys(byColumn))
	}
	if t.Cursor != "" {
		names = append(names, t.Cursor)
	}
	slices.Sort(names)
	schema := &record.Schema{}
	for _, name := range slices.Compact(names) {
		schema.Columns = append(schema.Columns, record.Column{Name: name})
	}
	return chosenTable{schema, t}.check()
}

// probe is a name by which an option is recognized among those that a Scheme writes.
const probe = "\x00"

// probed returns the key of the option that has the probe, or "".
func probed(block *conf.Node) string {
	for _, f := range block.Fields {
		if f.Value.Text == probe || (len(f.Value.Items) == 1 && f.Value.Items[0].Text == probe) {
			return f.Key
		}
	}
	return ""
}

// writtenKey returns the option of the sink that gets the probe of a request, or "".
func (p Endpoint) writtenKey(r plugin.WriteRequest) string {
	if p.hasFiles() {
		return ""
	}
	block, err := p.Scheme.Write(r)
	if err != nil {
		return ""
	}
	return probed(block)
}
