package jobgen

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
	"seikan/engine/plugin/savemode"
	"seikan/engine/record"
	"seikan/engine/record/infer"
)

// Choose applies choices to the tables that the source has now. The notes say what that means for later tables.
func (d *Database) Choose(ctx context.Context, c Choices) (notes []*advice.Message, _ error) {
	if c.empty() {
		return nil, nil
	}
	if c.hasCursors() {
		if err := checkIncremental(d.From, d.To, d.Replace, d.Follow); err != nil {
			return nil, err
		}
	}
	if d.From.HasChangeTopics() && d.To.StoresTables() { // the job may read topics whose columns are not known now
		return nil, usage("a copy from several topics cannot mask columns; copy one topic to one table, or mask in the copy to Kafka")
	}
	reader, block, err := d.tablesSource(false)
	if err != nil {
		return nil, err
	}
	factory, _ := plugin.FindSource(reader)
	opts, problems := factory.Spec.Parse(block)
	if err := problems.Err(); err != nil {
		return nil, err
	}
	source, err := factory.New(ctx, unlogged, opts)
	if err != nil {
		return nil, err
	}
	if d.chosen, err = c.resolve(source.Tables()); err != nil {
		return nil, err
	}
	if d.From.URL == "" && slices.ContainsFunc(d.chosen, func(t chosenTable) bool { return len(t.Key) > 0 }) {
		return nil, usage("the tables of %s keep their own keys", d.From.Scheme.Plugin)
	}
	if c.hasCursors() {
		return d.chooseRepetition()
	}
	if d.Follow && !d.From.HasChangeTopics() && slices.ContainsFunc(c.Masks, ColumnMask.fitsLaterTables) {
		d.Tables = nil
		for _, t := range d.chosen {
			d.Tables = append(d.Tables, record.TablePath{Schema: t.Path.Schema, Table: t.Path.Table}.String())
		}
		notes = append(notes, advice.New("Tables that the source gets later are not followed, because they might need a mask. "+
			"To add them, stop the copy and run it again."))
	}
	return notes, nil
}

// fitsLaterTables reports whether the mask may name a column of a table that does not exist yet.
func (m ColumnMask) fitsLaterTables() bool {
	table := m.Name[:max(strings.LastIndexByte(m.Name, '.'), 0)]
	return table == "" || strings.ContainsAny(table, "*?")
}

// checkIncremental fails unless a copy can add the new rows of a source to a target.
func checkIncremental(from, to Endpoint, replace, follow bool) error {
	const incremental = "an incremental copy "
	switch {
	case follow:
		return withFlags(usage(incremental+"cannot follow changes"), "omit --follow or --incremental")
	case replace:
		return withFlags(usage(incremental+"reads only new rows, so replacing the target would lose the others"), "omit --replace")
	case from.hasFiles():
		return withFlags(usage(incremental+"needs a SQL database as its source"), "to read only new files, use --set discovery_mode=new")
	case from.URL == "":
		return usage(incremental + "needs a SQL database as its source")
	case to.Stream || to.IsFile():
		return usage(incremental + "adds rows to its target, so it cannot write a single file or standard output; name a folder")
	}
	return nil
}

// chooseRepetition lets an incremental copy run again. Each table needs a cursor, or a key by which its rows are replaced.
func (d *Database) chooseRepetition() (notes []*advice.Message, _ error) {
	appends := false
	var inFull []string
	for _, t := range d.chosen {
		upserts := d.To.StoresTables() && t.key() != nil && !slices.ContainsFunc(t.key(), t.hides)
		switch {
		case t.Cursor == "" && !upserts:
			return nil, withFlags(usage("table %s has no cursor column, and the target does not replace its rows by a key, so each run would "+
				"add them again", t.Table()), "%s, or %s", advice.Do(advice.ChooseCursor, "name a column with --incremental"),
				advice.Do(advice.Exclude, "skip the table with --exclude"))
		case t.Cursor == "":
			inFull = append(inFull, t.Table())
		case !upserts && d.To.StoresTables() && d.To.URL == "":
			return nil, withFlags(usage("table %s has no key", t.Table()), "skip it with --exclude, and copy it with a command of its own")
		case !upserts:
			appends = true
		}
	}
	if appends && !d.To.sets("data_save_mode") { // Jdbc still replaces the rows of tables with a key
		d.To.Settings = append(slices.Clip(d.To.Settings), conf.Entry("data_save_mode", savemode.AppendData))
	}
	if inFull != nil {
		notes = append(notes, advice.New("Each run copies these tables in full, because they have no cursor column: %s.", infer.List(inFull)))
	}
	return notes, nil
}

// readOptions returns the options of a Jdbc source for the table. There are none for most tables.
func (t chosenTable) readOptions() (options []*conf.Field) {
	if len(t.Key) > 0 {
		options = append(options, conf.Entry("primary_keys", t.Key))
	}
	return append(options, t.cursorOptions()...)
}

// cursorOptions returns the options with which a Jdbc source reads only the changed rows of the table.
func (t chosenTable) cursorOptions() (options []*conf.Field) {
	if t.Cursor != "" {
		options = append(options, conf.Entry("incremental_column", t.Cursor))
	}
	if t.Cursor != "" && t.Overlap != 0 {
		options = append(options, conf.Entry("incremental_overlap", t.Overlap))
	}
	return options
}

// withReadOptions returns the entries of table_list with the options of the chosen tables. Such an entry takes precedence
// over a pattern.
func (d Database) withReadOptions(entries []*conf.Node) []*conf.Node {
	listed := map[string]*conf.Node{}
	for _, entry := range entries {
		if entry.Get("use_regex") == nil {
			listed[entry.Get("table_path").Value.Text] = entry
		}
	}
	for _, t := range d.chosen {
		options := t.readOptions()
		if options == nil {
			continue
		}
		entry := listed[t.Path.Quoted()]
		if entry == nil {
			entry = conf.ObjectOf("table_path", t.Path.Quoted())
			entries = append(entries, entry)
		}
		entry.Fields = append(entry.Fields, options...)
	}
	return entries
}

// addKeys adds the chosen keys to the options of a source that follows changes.
func (d Database) addKeys(source *conf.Node) {
	entries := &conf.Node{Kind: conf.List}
	for _, t := range d.chosen {
		if len(t.Key) > 0 {
			entries.Items = append(entries.Items, conf.ObjectOf("table", d.pathInJob(t.Path).Quoted(), "primaryKeys", t.Key))
		}
	}
	if entries.Items != nil {
		source.Put("table-names-config", entries)
	}
}

// pathInJob returns the name that the job gives to a table of a plain copy. Change data capture uses full names.
func (d Database) pathInJob(path record.TablePath) record.TablePath {
	server := d.From.server()
	if !d.Follow || server == nil {
		return path
	}
	path.Database = cmp.Or(path.Database, server.Database)
	path.Schema = cmp.Or(path.Schema, defaultSchema(server))
	return path
}
