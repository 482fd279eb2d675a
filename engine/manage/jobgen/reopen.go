package jobgen

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/schemachange"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/confedit"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

// Places returns the NamedEndpoint of a connection, or the place of an uploaded file. It must not connect.
type Places func(name string) (Endpoint, error)

// EditorOnly is the reason why the wizard cannot change a job file, or cannot make one change safely.
type EditorOnly struct{ error }

func editorOnly(format string, args ...any) error { return EditorOnly{advice.Errorf(format, args...)} }

// Parts implements advice.Structured.
func (e EditorOnly) Parts() *advice.Message { return advice.Of(e.error) }

// openFile is a job file that has been read into choices.
type openFile struct {
	layout
	graph
	doc       *confedit.Document
	env       *conf.Node
	from, to  Endpoint
	choices   Guided
	generated blocks // for choices
	// effective has env, the source and the sinks with the options that env.defaults implies.
	effective map[*conf.Node]*conf.Node

	steps  map[string]*conf.Node // the transforms that have choices, by plugin
	chosen map[*conf.Field]bool  // the options from which choices were read
	kept   map[*conf.Field]bool  // the options of custom parts
	pinned map[string]bool       // the tables that a custom transform names
	locked []string
	custom []CustomPart
}

// Reopen reads a job file into choices. It fails with EditorOnly if they cannot describe the file.
func Reopen(text string, places Places) (Reopened, error) {
	f, err := open(text, places)
	if err != nil {
		return Reopened{}, err
	}
	return Reopened{Job: &f.choices, Locked: f.locked, Custom: f.custom}, nil
}

func open(text string, places Places) (*openFile, error) {
	doc, err := confedit.Open(text)
	if err != nil {
		return nil, EditorOnly{err}
	}
	f := &openFile{
		doc:     doc,
		env:     valueOf(doc.Root, "env"),
		choices: Guided{Tables: []string{}, Columns: map[string]TableChoice{}},
		steps:   map[string]*conf.Node{},
		chosen:  map[*conf.Field]bool{},
		kept:    map[*conf.Field]bool{},
		pinned:  map[string]bool{},
	}
	if f.env == nil || f.env.Kind != conf.Object {
		return nil, EditorOnly{errIncomplete}
	}
	if f.graph, err = readGraph(doc.Root); err != nil {
		return nil, EditorOnly{err}
	}
	if err := f.findPlaces(places); err != nil {
		return nil, err
	}
	f.lock("source", "follow", "encoding", "delimiter")
	f.readDefaults()
	f.readEnv()
	if err := f.readSource(); err != nil {
		return nil, err
	}
	f.readTransforms()
	f.readSink()
	if f.generated, err = f.generate(f.choices, f.from, f.to); err != nil {
		return nil, EditorOnly{forWizard(err)}
	}
	if !strings.EqualFold(textOf(f.source, nameKey), textOf(f.generated.source, nameKey)) {
		return nil, otherPlugin(f.source)
	}
	if f.choices.NewTables && !samePatterns(f.source, f.generated.source) {
		return nil, errTablePattern
	}
	f.listCustomOptions()
	slices.Sort(f.locked)
	f.locked = slices.Compact(f.locked)
	slices.SortStableFunc(f.custom, func(a, b CustomPart) int { return cmp.Compare(a.Lines[0].First, b.Lines[0].First) })
	return f, nil
}

var errIncomplete = errors.New("the job file lacks its env, source or sink section")

func otherPlugin(block *conf.Node) error {
	return editorOnly("the wizard does not write jobs with %s for this connection", textOf(block, nameKey))
}

// findPlaces looks up the connections of the source and the first sink.
func (f *openFile) findPlaces(places Places) (err error) {
	f.choices.Source = f.read(f.source, option.ConnectionKey)
	if f.choices.Source == "" && strings.EqualFold(textOf(f.source, nameKey), "LocalFile") {
		f.choices.Source = f.uploadedPath()
	}
	f.choices.Target = f.read(f.sink, option.ConnectionKey)
	for _, name := range []string{f.choices.Source, f.choices.Target} {
		if name == "" || strings.Contains(name, "${") {
			return editorOnly("the source and the target must each name a connection")
		}
	}
	if f.from, err = places(f.choices.Source); err != nil {
		return err
	}
	if f.to, err = places(f.choices.Target); err != nil {
		return err
	}
	if !strings.EqualFold(textOf(f.sink, nameKey), f.to.Scheme.Plugin) || plugin.FindSpec("sink", f.to.Scheme.Plugin) == nil {
		return otherPlugin(f.sink)
	}
	return nil
}

// uploadedPath returns the path of a source that reads an uploaded file, or "".
func (f *openFile) uploadedPath() string {
	if path := textOf(f.firstTable(), "path"); strings.HasPrefix(path, plugin.UploadPrefix) {
		return path
	}
	return ""
}

// read returns the text of an option, and notes that a choice stands for the option.
func (f *openFile) read(block *conf.Node, key string) string {
	f.chosen[block.Lookup(key)] = true
	return textOf(block, key)
}

func (f *openFile) lock(fields ...string) { f.locked = append(f.locked, fields...) }

// choose changes the choices of a table.
func (f *openFile) choose(table string, change func(*TableChoice)) {
	choice := f.choices.Columns[table]
	change(&choice)
	if choice.isZero() {
		delete(f.choices.Columns, table)
	} else {
		f.choices.Columns[table] = choice
	}
}

func (t TableChoice) isZero() bool {
	lengths := len(t.Include) + len(t.Exclude) + len(t.Rename) + len(t.Types) + len(t.Masks) + len(t.Key)
	return lengths == 0 && t.Overlap == 0 && t.Where+t.Cursor+t.Target == ""
}

func (f *openFile) readEnv() {
	f.choices.Name = f.read(f.env, "job.name")
	f.read(f.env, TypesKey)
	f.native = isNative(f.effective[f.env].Fields)
	switch policy := schemachange.Policy(strings.ToLower(textOf(f.env, schemachange.Key))); policy {
	case "", schemachange.Apply, schemachange.Ask, schemachange.Ignore:
		f.read(f.env, schemachange.Key)
		f.choices.SchemaChanges = string(policy)
	default:
		f.lock("schema_changes")
	}
	if limit, isNumber := numberOf(f.env, maxRejectedKey); isNumber {
		f.read(f.env, maxRejectedKey)
		f.choices.MaxRejected = limit
	} else {
		f.lock("max_rejected")
	}
	if limit, isNumber := numberOf(f.env, rateLimitKey); isNumber {
		f.read(f.env, rateLimitKey)
		f.choices.RateLimit = limit
	} else {
		f.lock("rate_limit")
	}
	if retries, isNumber := numberOf(f.env, retriesKey); !isNumber {
		f.lock("retries")
	} else if f.read(f.env, retriesKey) != "" {
		f.choices.Retries = &retries
	}
}

// listCustomOptions adds the parts that are not transforms.
func (f *openFile) listCustomOptions() {
	f.addOptions(CustomPart{Section: "env"}, f.env, f.generated.env)
	f.addOptions(CustomPart{Section: "source", Plugin: textOf(f.source, nameKey)}, f.source, f.generated.source)
	f.addOptions(CustomPart{Section: "sink", Plugin: textOf(f.sink, nameKey)}, f.sink, f.generated.sink)
	for _, sink := range f.sinks[1:] {
		part := CustomPart{Section: "sink", Plugin: textOf(sink, nameKey), Connection: textOf(sink, option.ConnectionKey)}
		part.Lines = []LineRange{f.lines(sink)}
		f.custom = append(f.custom, part)
	}
}

// addOptions adds a part with the options of a block that the choices do not stand for, if there are any.
func (f *openFile) addOptions(part CustomPart, block, generated *conf.Node) {
	for _, field := range f.customFields(ownOptions(block), generated) {
		f.kept[field] = true
		part.Lines = append(part.Lines, f.lines(field.Value))
		if !slices.Contains(part.Options, field.Key) {
			part.Options = append(part.Options, field.Key)
		}
	}
	if part.Options != nil {
		f.custom = append(f.custom, part)
	}
}

// customFields returns the options of a block, and of the entries of its lists of tables, that differ from the generated ones.
func (f *openFile) customFields(block, generated *conf.Node) (fields []*conf.Field) {
	isCustom := func(field *conf.Field) bool { return !f.chosen[field] }
	for _, field := range block.Fields {
		usual := valueOf(generated, field.Key)
		switch {
		case confedit.Equal(field.Value, usual):
		case usual == nil && field.Value.Fields != nil && !slices.ContainsFunc(field.Value.Fields, isCustom): // a nested key
		case isCustom(field):
			fields = append(fields, field)
		case hasEntries(field.Value):
			entries := byIdentity(usual)
			for _, entry := range field.Value.Items {
				fields = append(fields, f.customFields(entry, entries[identity(entry)])...)
			}
		}
	}
	return fields
}

func (f *openFile) lines(value *conf.Node) LineRange {
	first, last := f.doc.Lines(value)
	return LineRange{first, last}
}
