package jobgen

import (
	"regexp"
	"slices"
	"strings"

	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/confedit"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

var errTablePattern = editorOnly("the source selects its tables with a pattern or a query")

// readSource reads the tables, with the keys and cursors that the source has for them.
func (f *openFile) readSource() error {
	f.choices.Follow = strings.HasSuffix(strings.ToUpper(textOf(f.source, nameKey)), "-CDC")
	f.spelling = map[string]string{}
	hasCollections := f.from.Scheme.ReadTables != nil
	if f.from.URL == "" || f.choices.Follow {
		f.lock("cursor", "overlap")
	}
	switch {
	case hasCollections && (f.choices.Follow || f.source.Get("collection-pattern") != nil):
		return f.readCollections()
	case f.choices.Follow:
		return f.readFollowedTables()
	case f.from.URL != "" && f.source.Get("table_list") != nil:
		return f.readTableList()
	}
	return f.readOneTable()
}

// addTables adds tables under the names that the catalog has for them: without the database and the default schema.
func (f *openFile) addTables(written []string) error {
	if len(written) == 0 {
		return errTablePattern
	}
	for i, name := range written {
		table, omitted := f.from.catalogName(name)
		if _, listed := f.spelling[table]; listed {
			return editorOnly("the source lists table %s twice", table)
		}
		if i == 0 {
			f.omitted = omitted
		}
		f.spelling[table] = name
		f.choices.Tables = append(f.choices.Tables, table)
	}
	return nil
}

func (p Endpoint) catalogName(written string) (name string, omitted record.TablePath) {
	if !strings.Contains(written, ".") {
		return written, omitted
	}
	server := p.server()
	if server == nil {
		return written, omitted
	}
	path := Database{From: p}.pathOf(written)
	if path.Database == server.Database && path.Database != "" {
		omitted = record.TablePath{Database: path.Database, Schema: defaultSchema(server)}
		path.Database = ""
	}
	if path.Database == "" && path.Schema == defaultSchema(server) {
		omitted.Schema = path.Schema
		path.Schema = ""
	}
	return path.Quoted(), omitted
}

func (f *openFile) readTableList() error {
	f.read(f.source, "table_list")
	entries := slices.DeleteFunc(slices.Clone(itemsOf(f.source, "table_list")), usesRegex)
	if len(wildcardEntries(f.source)) > 0 {
		skipped, _ := namesOf(f.source, excludedKey) // samePatterns finds what is not a list of names
		f.readNewTables(skipped)
	}
	var written []string
	for _, entry := range entries {
		if textOf(entry, plugin.TablePath) == "" {
			return errTablePattern
		}
		written = append(written, textOf(entry, plugin.TablePath))
	}
	if err := f.addTables(written); err != nil {
		return err
	}
	for i, entry := range entries {
		f.readCursor(f.choices.Tables[i], entry)
		if key, ok := namesOf(entry, "primary_keys"); ok {
			f.choose(f.choices.Tables[i], func(t *TableChoice) { t.Key = key })
		} else {
			f.lock("key")
		}
	}
	return nil
}

func usesRegex(block *conf.Node) bool {
	return block.Get("use_regex") != nil && !strings.EqualFold(textOf(block, "use_regex"), "false")
}

func (f *openFile) readCursor(table string, block *conf.Node) {
	overlap, isNumber := numberOf(block, "incremental_overlap")
	if !isNumber {
		f.lock("cursor", "overlap")
	}
	f.choose(table, func(t *TableChoice) {
		t.Cursor = textOf(block, "incremental_column")
		t.Overlap = overlap
	})
}

func (f *openFile) readFollowedTables() error {
	written, _ := namesOf(f.source, "table-names") // addTables refuses an empty list
	if f.source.Get(patternKey) != nil {
		written = literalsIn(alternatives.FindAllString(textOf(f.source, patternKey), -1))
		skipped := strings.TrimSuffix(textOf(f.source, excludePatternKey), ownTablesPattern)
		f.readNewTables(alternatives.FindAllString(skipped, -1))
	}
	if strings.HasPrefix(textOf(f.source, "slot.name"), plugin.GeneratedSlotPrefix) { // that of a duplicate does not follow from its name
		f.read(f.source, "slot.name")
	}
	if err := f.addTables(written); err != nil {
		return err
	}
	const configKey = "table-names-config"
	d := f.copyOf(f.choices, f.from, f.to)
	for _, entry := range itemsOf(f.source, configKey) {
		table, _ := f.from.catalogName(textOf(entry, "table"))
		key, _ := namesOf(entry, "primaryKeys") // the comparison below finds what is not a list of names
		usual := conf.ObjectOf("table", d.pathInJob(d.pathOf(table)).Quoted(), "primaryKeys", key)
		if f.spelling[table] != "" {
			f.choose(table, func(t *TableChoice) { t.Key = key })
		}
		if !confedit.Equal(entry, usual) || f.spelling[table] == "" {
			f.lock("key")
			f.pinned[table] = true
		}
	}
	return nil
}

var escaped = lazyregexp.New(`\\(.)`)

// unquoteMeta returns the only text that a regular expression matches, or false.
func unquoteMeta(expression string) (string, bool) {
	text := escaped.ReplaceAllString(expression, "$1")
	return text, text != "" && regexp.QuoteMeta(text) == expression
}

// alternatives matches the parts of a regular expression between its bars.
var alternatives = lazyregexp.New(`(\\.|[^|\\])+`)

func (f *openFile) readCollections() error {
	f.lock("key")
	f.database = textOf(f.source, "database")
	expressions := alternatives.FindAllString(textOf(f.source, "collection-pattern"), -1)
	if f.choices.Follow {
		expressions, _ = namesOf(f.source, "collection") // addTables refuses an empty list
	}
	var names []string
	for _, expression := range expressions {
		name, literal := unquoteMeta(expression)
		if !literal {
			return errTablePattern
		}
		names = append(names, name)
	}
	return f.addTables(names)
}

// firstTable returns the options of the source's table. The sheets of a workbook have the same path.
func (f *openFile) firstTable() *conf.Node {
	entries := itemsOf(f.source, "tables_configs")
	differs := func(entry *conf.Node) bool { return textOf(entry, "path") != textOf(entries[0], "path") }
	if len(entries) == 0 || textOf(entries[0], "path") == "" || slices.ContainsFunc(entries, differs) {
		return f.source
	}
	return entries[0]
}

// readOneTable reads a source without a list of tables. Its other options describe that table, so the table cannot be changed.
func (f *openFile) readOneTable() error {
	f.single = true
	f.lock("tables", "format")
	block := f.firstTable()
	if block != f.source {
		f.lock(slices.Concat(columnFields, []string{"key", "target"})...)
	}
	key := "path"
	if !f.from.hasFiles() {
		key = probed(f.from.Scheme.Read(probe))
	}
	table := f.read(block, key)
	if table == "" || usesRegex(block) {
		return errTablePattern
	}
	if f.from.hasFiles() {
		f.choices.Encoding = textOf(block, "encoding")
		f.choices.Delimiter = textOf(block, "field_delimiter")
	}
	if f.from.readUpload == nil {
		f.choices.Tables = []string{table}
	}
	if f.from.URL != "" {
		f.readCursor(table, block)
	}
	return nil
}

// onlyTable returns the key of Guided.Columns in a job with one table.
func (f *openFile) onlyTable() string {
	if len(f.choices.Tables) == 0 {
		return f.choices.Source
	}
	return f.choices.Tables[0]
}
