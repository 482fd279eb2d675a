package jobgen

import (
	"maps"
	"path"
	"slices"
	"strings"

	"seikan/engine/jobfile/confedit"
	"seikan/engine/plugin"
	"seikan/engine/plugin/savemode"
)

// readSink reads the choices that are options of the first sink.
func (f *openFile) readSink() {
	f.readExisting()
	f.readFormat()
	if f.single {
		f.readOnlyTarget()
		f.readSinkKey()
		return
	}
	if f.to.Scheme.Ungrouped { // the pattern shows the prefix
		f.lock("within")
	}
	if !f.readNaming() {
		f.lock("within", "table_names", "target")
	}
	if !f.readOwnTargets() {
		f.lock("within", "target")
		for _, table := range f.choices.Tables {
			f.choose(table, func(t *TableChoice) { t.Target = "" })
		}
	}
}

func (f *openFile) readExisting() {
	f.choices.Existing = keepRows
	switch strings.ToUpper(textOf(f.sink, saveModeKey)) {
	case "", savemode.AppendData, savemode.UpsertData:
	case savemode.DropData:
		f.choices.Existing = replaceRows
	case savemode.ErrorIfData:
		f.choices.Existing = stopAtRows
	default:
		f.lock("existing")
		return
	}
	f.read(f.sink, saveModeKey)
	recreates := strings.EqualFold(textOf(f.sink, "schema_save_mode"), "RECREATE_SCHEMA")
	if recreates {
		f.choices.Existing = replaceRows
	}
	env := f.effective[f.env]
	mirrors := env.Get("mirror") != nil && !strings.EqualFold(textOf(env, "mirror"), "false")
	if recreates || (mirrors && (!f.choices.Follow || f.choices.Existing != replaceRows)) {
		f.lock("existing")
	}
}

func (f *openFile) readFormat() {
	key := f.to.writtenKey(plugin.WriteRequest{Format: probe})
	if f.to.hasFiles() {
		key = "file_format_type"
	}
	format := strings.ToLower(textOf(f.sink, key))
	if _, err := kindOf("/", format); f.to.hasFiles() && err != nil {
		f.lock("format")
		return
	}
	if !f.to.hasFiles() {
		f.lock("format")
	}
	f.read(f.sink, key)
	f.choices.Format = format
}

// readOnlyTarget reads the table, topic or folder of a job with one table.
func (f *openFile) readOnlyTarget() {
	key := f.to.writtenKey(plugin.WriteRequest{Table: probe})
	if f.to.hasFiles() {
		key = "path"
	}
	f.choices.Within = f.read(f.sink, key)
	if f.choices.Within == "" || (f.to.hasFiles() && !path.IsAbs(f.choices.Within)) {
		f.lock("within", "table_names", "target")
	}
	if f.to.hasFiles() {
		f.choices.Within = strings.TrimSuffix(f.choices.Within, "/")
	}
}

// readSinkKey reads the key of a job with one table. The sink knows the columns by their new names.
func (f *openFile) readSinkKey() {
	option := f.to.writtenKey(plugin.WriteRequest{Keys: []string{probe}})
	key, isList := namesOf(f.sink, option)
	if text := textOf(f.sink, option); text != "" && !strings.Contains(text, "${") {
		key = strings.Split(strings.ReplaceAll(text, ", ", ","), ",")
	}
	items := itemsOf(f.sink, option)
	isDerived := len(items) == 1 && strings.HasPrefix(items[0].Text, "${primary_key")
	if option == "" || (key == nil && !isList && !isDerived) {
		f.lock("key")
		return
	}
	f.read(f.sink, option)
	f.choose(f.onlyTable(), func(t *TableChoice) {
		for _, from := range slices.Sorted(maps.Keys(t.Rename)) {
			if i := slices.Index(key, t.Rename[from]); i >= 0 {
				key[i] = from
			}
		}
		t.Key = key
	})
}

// splitTarget returns the schema or folder of a sink's target, and the name within it.
func (f *openFile) splitTarget(target string) (within, name string) {
	switch {
	case f.to.hasFiles():
		within, name = path.Split(strings.TrimSuffix(target, "/"))
		return strings.TrimSuffix(within, "/"), name
	case f.to.URL == "":
		name, _, _ = strings.Cut(target, ":{${primary_key") // which Redis appends
		return "", name
	}
	if within, name, qualified := strings.Cut(target, "."); qualified {
		return within, name
	}
	return "", target
}

// readNaming reads what the tables are called in the target, and reports whether the choices stand for exactly that.
func (f *openFile) readNaming() bool {
	key := f.to.targetKey()
	target := strings.TrimSuffix(textOf(f.sink, key), "/")
	within, name := f.splitTarget(target)
	placeholder := namePlaceholder.FindString(name)
	if f.to.hasFiles() && placeholder == "" {
		f.choices.Within = target
		return false
	}
	if placeholder != "" {
		name = strings.ReplaceAll(name, placeholder, tableName)
	}
	if isOwnPattern(name) {
		f.choices.TableNames = name
	}
	form := placeholder
	if within+"." == sourceSchema {
		form = sourceSchema + placeholder
	} else {
		f.choices.Within = within
	}
	sample := f.choices
	sample.Tables = sample.Tables[:1]
	for _, candidate := range []string{"", form, tableName} {
		f.form = candidate
		b, err := f.generate(sample, f.from, f.to)
		if err == nil && strings.TrimSuffix(textOf(b.sink, key), "/") == target {
			f.read(f.sink, key)
			return true
		}
	}
	return false
}

// readOwnTargets reads the names of single tables in the target, and reports whether the choices stand for exactly those.
func (f *openFile) readOwnTargets() bool {
	written := valueOf(f.sink, plugin.TableTargets)
	if written == nil {
		return true
	}
	tables := f.tablesByPath()
	for _, entry := range written.Fields {
		if table, listed := tables[entry.Key]; listed {
			f.choose(table, func(t *TableChoice) { _, t.Target = f.splitTarget(entry.Value.Text) })
		}
	}
	b, err := f.generate(f.choices, f.from, f.to)
	return err == nil && confedit.Equal(written, valueOf(b.sink, plugin.TableTargets))
}
