package file

import (
	"context"
	"log/slog"
	"regexp"
	"slices"
	"strings"
	"time"

	"seikan/engine/format/csv"
	"seikan/engine/format/delimited"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/schemaconf"
	"seikan/engine/record/textvalue"
)

// hasOwnSchema reports whether the files say what their columns are.
func (s *sink) hasOwnSchema() bool {
	return slices.Contains([]string{"parquet", "orc", "avro"}, s.format.Name())
}

// ReadBack implements plugin.ReadableSink.
func (s *sink) ReadBack(opts *option.Values) (plugin.ReadBackConfig, error) {
	if s.binary() {
		return plugin.ReadBackConfig{}, opts.Problem("file_format_type", "", "binary files cannot be compared by their rows")
	}
	if _, changes := s.format.(changeFormat); changes {
		return plugin.ReadBackConfig{}, opts.Problem("file_format_type", "", "files with changes cannot be compared by their rows")
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	s, err := s.asStored(ctx)
	if err != nil {
		return plugin.ReadBackConfig{}, err
	}
	stored, err := s.withForms(s.chooseForms(ctx, slog.New(slog.DiscardHandler)))
	if err != nil {
		return plugin.ReadBackConfig{}, err
	}
	block := s.sourceBlock(opts, stored.written.Columns)
	if s.format.Name() == "parquet" && s.zone == nil && stored.restoresInstants() {
		block.Put(textvalue.StrictnessOption.Key, textvalue.Exact.String()) // otherwise they are read as local times
	}
	name := "directory " + s.dir
	if s.writesOneFile() {
		name = "file " + strings.TrimSuffix(s.dir, "/") + "/" + s.naming.numbered(s.naming.expression, 0, "")
	}
	config := plugin.ReadBackConfig{Plugin: s.connector.Name, Name: name, Block: block}
	if s.format.Name() == "parquet" {
		config.Zone = s.zone // in which the source shows the instants
	}
	return config, nil
}

var _ plugin.ZoneKeeper = (*sink)(nil)

// KeptZones returns the zones in which the files have the instants of input columns as local times, for verify.
func (s *sink) KeptZones(ctx context.Context) (map[string]*time.Location, error) {
	chosen := s.chooseForms(ctx, slog.New(slog.DiscardHandler))
	zones := map[string]*time.Location{}
	for _, c := range s.twoFormed() {
		if c.LocalZone != nil && !chosen[c.Name] {
			zones[c.Name] = c.LocalZone
		}
	}
	return zones, ctx.Err()
}

// restoresInstants reports whether local times of the input are written as instants.
func (s *sink) restoresInstants() bool {
	for i, c := range s.schema.Columns {
		if c.Type.Kind == record.Timestamp && s.written.Columns[i].Type.Kind == record.TimestampTZ {
			return true
		}
	}
	return false
}

// sourceBlock returns the options of a source that reads the sink's files, which have the given columns.
func (s *sink) sourceBlock(opts *option.Values, columns []record.Column) *conf.Node {
	block := &conf.Node{Kind: conf.Object, Pos: opts.Pos()}
	kind := s.format.Name()
	for _, o := range plugin.FindSpec("source", s.connector.Name).Options {
		if o.Key == "schema" || o.Key == "tables_configs" || (isFormatOption(o.Key) && !slices.ContainsFunc(s.format.ReadOptions(), func(r option.Option) bool { return r.Key == o.Key })) {
			continue
		}
		for _, key := range append([]string{o.Key}, o.Aliases...) {
			if f := opts.Raw().Lookup(key); f != nil {
				block.Set(o.Key, f.KeyPos, f.Value)
				break
			}
		}
	}
	set := func(key string, value any) { block.Set(key, opts.Pos(), conf.Entry(key, value).Value) }
	set("file_format_type", kind)
	if kind == "csv" && opts.String(csv.NullMarker.Key) != "" {
		set(delimited.NullFormat.Key, opts.String(csv.NullMarker.Key))
	}
	if kind == "xml" {
		set("xml_row_tag", opts.String("xml_row_tag"))
	}
	if kind == "excel" || ((kind == "csv" || kind == "text") && opts.Bool(delimited.EnableHeader.Key)) {
		set(delimited.UseHeader.Key, true)
	}
	if !s.hasOwnSchema() {
		set("schema", &conf.Node{Kind: conf.Object, Fields: []*conf.Field{conf.Entry("fields", schemaconf.FieldsOf(columns))}})
	}
	if embedded := embeddedFormats(columns); kind == "json" && len(embedded.Items) > 0 {
		set(textvalue.ColumnFormatsOption.Key, embedded)
	}
	if pattern := s.naming.pattern(); pattern != "" {
		set("file_filter_pattern", pattern)
	}
	return block
}

// embeddedFormats returns the column_formats with which embedded JSON values are read as they were written.
func embeddedFormats(columns []record.Column) *conf.Node {
	list := &conf.Node{Kind: conf.List}
	for _, c := range columns {
		if c.Content == record.JSON {
			list.Items = append(list.Items, conf.ObjectOf("column", c.Name, textvalue.ColumnJSONKey, true))
		}
	}
	return list
}

func isFormatOption(key string) bool {
	return slices.ContainsFunc(formats, func(f plugin.Format) bool {
		return slices.ContainsFunc(f.ReadOptions(), func(o option.Option) bool { return o.Key == key })
	})
}

var namePart = lazyregexp.New(`\$\{[^}]*\}|\{[^}]*\}`)

// pattern returns a regular expression for the names of the files, or "" if they have no common part.
func (n naming) pattern() string {
	if n.expression == transactionVar || n.expression == "" {
		return ""
	}
	fixed := namePart.Split(n.expression, -1)
	for i, text := range fixed {
		fixed[i] = regexp.QuoteMeta(text)
	}
	return strings.Join(fixed, ".*") + `(_.*)?` + regexp.QuoteMeta(n.extension)
}
