package elasticsearch

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	jsonformat "seikan/engine/format/json"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/scan"
	"seikan/engine/plugin/tables"
	"seikan/engine/record"
	"seikan/engine/record/infer"
	"seikan/engine/record/textvalue"
)

type source struct {
	scan.Source
	*client
	tables map[string]*table
	slices int
}

// table is an index, alias or pattern.
type table struct {
	index, keep string
	search      object
	mapping     field // of all indexes
	indexes     map[string]mapping
	declared    bool                   // the job has a schema
	types       map[string]record.Type // see field.columnType
	names       []string               // of the columns
	complete    bool                   // all fields are read
	key         string                 // idField, if it is read and unique
}

var tableList = tables.Syntax{Key: "index_list", Duplicate: invalidIndex}

func invalidIndex(at *option.Values, _ string) error {
	return at.Problem("index", "", "the name is empty or listed twice")
}

func newSource(ctx context.Context, job plugin.Job, opts *option.Values) (plugin.Source, error) {
	c, err := newClient(job, opts)
	if err != nil {
		return nil, err
	}
	s := &source{client: c, tables: map[string]*table{}, slices: max(job.Parallelism, 1)}
	s.Source = scan.Source{SourceTraits: plugin.SourceTraits{Rereads: true}, Splits: s.splits, Read: s.read}
	list, err := tableList.Parse(opts)
	if err != nil {
		return nil, err
	}
	for _, entry := range list.Entries {
		index := entry.Own.String("index")
		if index == "" {
			return nil, invalidIndex(entry.Own, index)
		}
		if err := list.Claim(entry.Own, index); err != nil {
			return nil, err
		}
		if err := s.addTable(ctx, job, entry.Own); err != nil {
			return nil, err
		}
	}
	return s, nil
}

func (s *source) addTable(ctx context.Context, job plugin.Job, opts *option.Values) error {
	t := &table{index: opts.String("index"), keep: opts.String("scroll_time"), search: object{"size": opts.Int("scroll_size")}, types: map[string]record.Type{}}
	if query := opts.Tree("query"); query != nil {
		t.search["query"] = json.RawMessage(conf.JSON(query))
	}
	var indexes map[string]struct{ Mappings mapping }
	if err := retry.Planning(job.Started, job.Log).Do(ctx, func() error {
		return s.call(ctx, "GET", indexPath(t.index)+"/_mapping?allow_no_indices=false", nil, &indexes)
	}); err != nil {
		return advice.Errorf("index %s: %w", advice.Plain(t.index), err)
	}
	t.indexes = map[string]mapping{}
	t.declared = opts.Given("schema")
	for name, index := range indexes {
		t.indexes[name] = index.Mappings
		t.mapping = t.mapping.merge(field{Properties: index.Mappings.Properties})
		if stored := index.Mappings.Source; stored.Excludes != nil || stored.Includes != nil {
			opts.Warn(opts.Problem("index", "", "%s omits fields from _source; they are read as null", name))
			job.Differences.Add(report.Difference{Code: report.ValuesNulled, Origin: report.Predicted, Table: t.index, Example: name,
				Cause:  "the index omits fields from _source; they are read as null",
				Remedy: "load these fields from where the documents came from, because the index cannot return them"})
		}
	}
	if first := slices.Sorted(maps.Keys(indexes)); len(first) > 0 {
		t.adopt(indexes[first[0]].Mappings.Meta.Columns)
	}
	if err := t.choose(opts); err != nil {
		return err
	}
	if job.Surveys {
		maps.Copy(t.types, s.survey(ctx, t))
	}
	if hasID := slices.Contains(t.names, idField); hasID && len(indexes) > 1 {
		opts.Predict(opts.Problem("index", "", "_id is unique only within each of the %d indexes; in a target keyed by _id, documents with the same ID overwrite each other", len(indexes)))
	} else if hasID {
		t.key = idField
	}
	schema := &record.Schema{Path: record.TablePath{Table: t.index}}
	values := textvalue.Options{}
	for _, c := range t.columns() {
		meaning := t.meaningOf(c)
		if t.showsInstants(c) {
			meaning.Zone = job.InstantZone()
		}
		schema.Columns = append(schema.Columns, record.Column{Name: c.Name, Type: c.Type, Meaning: meaning})
	}
	if !t.declared {
		values.Strictness = textvalue.Exact
	}
	reading, err := jsonformat.PartialDocuments(job, schema.Freeze(), values)
	s.tables[schema.Table()] = t
	s.Readings = append(s.Readings, wholeDocuments{reading})
	return err
}

// adopt lists all fields: first the columns that the sink has recorded, then the rest of the mapping.
func (t *table) adopt(recorded [][2]string) {
	for _, c := range recorded {
		if typ, err := record.ParseType(c[1]); err == nil {
			t.names, t.types[c[0]] = append(t.names, c[0]), typ
		}
	}
	for _, name := range t.mapping.names() {
		if !slices.ContainsFunc(t.names, func(known string) bool { return strings.HasPrefix(known+".", name+".") }) {
			t.names = append(t.names, name)
		}
	}
}

// choose applies the options schema, array_column and source.
func (t *table) choose(opts *option.Values) error {
	declared, err := scan.Declared(opts)
	if err != nil {
		return err
	}
	if declared != nil {
		t.names = declared.Names()
		for _, c := range declared.Columns {
			t.types[c.Name] = c.Type
		}
		return nil
	}
	for _, p := range opts.Properties("array_column") {
		if t.types[p.Key], err = record.ParseType(p.Value); err != nil {
			return opts.Problem("array_column", "", "%s: %v", p.Key, err)
		}
	}
	chosen := slices.Clone(opts.List("source"))
	if len(chosen) == 0 {
		chosen = []string{"*"}
	}
	for _, name := range chosen {
		if name == "*" || name == idField || t.types[name].Kind != record.Null {
			continue
		}
		if t.mapping.isDerived(name) {
			return opts.Problem("source", "", "index %s has no field %q; its fields are %s", t.index, name, infer.List(t.names))
		}
		if _, mapped := t.mapping.find(name); !mapped { // a field is mapped when it gets its first value
			opts.Warn(opts.Problem("source", "", "field %q is not in the mapping of %s, so it is read as a STRING that may always be null; "+
				"the mapped fields are %s", name, t.index, infer.List(t.names)))
		}
	}
	if i := slices.Index(chosen, "*"); i >= 0 {
		rest := slices.DeleteFunc(t.names, func(name string) bool { return slices.Contains(chosen, name) })
		chosen = slices.Replace(chosen, i, i+1, rest...)
		t.complete = true
	}
	t.names = chosen
	if len(chosen) == 0 {
		return opts.Problem("index", "", "index %s has no mapped fields; %s", advice.Plain(t.index), advice.Set("schema", ""))
	}
	return nil
}

func (t *table) columns() (columns []record.Field) {
	for _, name := range t.names {
		f, _ := t.mapping.find(name)
		columns = append(columns, record.Field{Name: name, Type: f.columnType(name, t.types)})
	}
	return columns
}

// meaningOf returns the meaning of a column, as far as all indexes agree on it.
func (t *table) meaningOf(c record.Field) record.Meaning {
	contents := map[record.Content]bool{}
	var content record.Content
	for _, m := range t.indexes {
		content = m.contentOf(c.Name)
		contents[content] = true
	}
	isList := c.Type.Kind == record.Array && c.Type.Elem.Kind == record.String && content != record.JSON
	if len(contents) != 1 || (c.Type.Kind != record.String && !isList) {
		return record.Meaning{}
	}
	return record.Meaning{Content: content}
}

// jsonFields returns the JSON fields that the sink has made in an index. For an unknown index, such as one that has replaced
// another since the job was planned, it returns those of all indexes.
func (t *table) jsonFields(index string) (names []string) {
	if m, known := t.indexes[index]; known {
		return m.Meta.JSON
	}
	for _, m := range t.indexes {
		names = append(names, m.Meta.JSON...)
	}
	return names
}

// NameOf implements plugin.TableNamer.
func (s *source) NameOf(table string) (system, name string) { return s.hosts[0].Host, table }

// Reads implements plugin.DataReader.
func (s *source) Reads(ctx context.Context) (all []plugin.Dataset) {
	for _, t := range s.tables {
		all = append(all, s.datasets(ctx, t.index)...)
	}
	return all
}

func (s *source) splits(ctx context.Context) (splits []plugin.Split, _ error) {
	for _, schema := range s.Tables() {
		s.refresh(ctx, s.tables[schema.Table()].index)
		for i := range s.slices {
			split := plugin.Split{ID: fmt.Sprintf("%s#%d", schema.Table(), i), Table: schema.Table()}
			if s.slices > 1 {
				split.Data = fmt.Appendf(nil, `{"id":%d,"max":%d}`, i, s.slices)
			}
			splits = append(splits, split)
		}
	}
	return splits, nil
}

func (s *source) read(ctx context.Context, split plugin.Split, out *scan.Output) error {
	t := s.tables[split.Table]
	search := maps.Clone(t.search)
	if split.Data != nil {
		search["slice"] = json.RawMessage(split.Data)
	}
	return s.scroll(ctx, retry.Outage(out.Task.Log), t.index, t.keep, search, func(hits []hit) error {
		arrays := map[string]int64{}
		items := t.items(hits, func(path string) { arrays[path]++ })
		out.Task.ReportFor(split.Table, t.differences(hits, arrays)...)
		return out.Emit(items, nil)
	})
}

func (t *table) items(hits []hit, array func(path string)) []scan.Item {
	items, columns := make([]scan.Item, len(hits)), t.columns()
	for i, h := range hits {
		item := &items[i]
		*item = (scan.Item{Text: h.Source, Where: fmt.Sprintf("index %s, document %q", h.Index, h.ID)})
		if h.Source == nil {
			item.Err = advice.Errorf("the index does not store _source")
			continue
		}
		n := normalizer{complete: t.complete, declared: t.declared, json: t.jsonFields(h.Index), array: array}
		members := map[string][]byte{idField: textvalue.AppendJSONString(nil, h.ID)}
		fields := t.mapping
		if own, known := t.indexes[h.Index]; known && t.declared { // the indexes may disagree on the formats of dates
			fields = field{Properties: own.Properties}
		}
		text, err := n.object(make([]byte, 0, len(h.Source)+64), members, h.Source, columns, fields, "")
		item.Err = err
		if err == nil {
			item.Text = text
		}
	}
	return items
}

// inspect fills in array_column from the first documents, because a mapping does not say which fields hold arrays, or
// fractions although they are searched as integers.
func inspect(ctx context.Context, job plugin.Job, block *conf.Node, _ int64) (*plugin.Inspection, error) {
	opts, problems := plugin.FindSpec("source", "Elasticsearch").Parse(block)
	if err := problems.Err(); err != nil || opts.Given("schema") || opts.Given("index_list") {
		return &plugin.Inspection{Block: block}, err
	}
	job.Surveys = false
	opened, err := newSource(ctx, job, opts)
	if err != nil {
		return nil, err
	}
	s, sample := opened.(*source), searchResult{}
	t := s.tables[s.Tables()[0].Table()]
	s.refresh(ctx, t.index)
	err = s.call(ctx, "POST", indexPath(t.index)+"/_search", t.search, &sample)
	wider := s.survey(ctx, t)
	maps.Copy(t.types, wider)
	arrays := map[string]bool{}
	for known := -1; known < len(arrays); { // an array of objects hides the arrays inside it
		known = len(arrays)
		t.items(sample.Hits.Hits, func(path string) { arrays[path] = true })
		declared := cmp.Or(opts.Tree("array_column"), conf.ObjectOf())
		found := maps.Clone(arrays)
		for path := range wider {
			found[path] = true
		}
		for _, path := range slices.Backward(slices.Sorted(maps.Keys(found))) {
			f, _ := t.mapping.find(path)
			delete(t.types, path)
			typ := f.columnType(path, t.types)
			if own, hasFractions := wider[path]; hasFractions {
				typ = own
			}
			if arrays[path] {
				typ = record.ArrayOf(typ)
			}
			t.types[path] = typ
			declared.Put(path, t.types[path].Text())
			block.Put("array_column", declared)
		}
	}
	return &plugin.Inspection{Block: block, Key: t.key}, err
}
