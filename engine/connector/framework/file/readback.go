package file

import (
	"regexp"
	"slices"
	"strings"

	"seikan/engine/format/delimited"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record/schemaconf"
)

// ownFormats are formats whose files have their own schema.
var ownFormats = []string{"parquet", "orc"}

// ReadBack implements plugin.ReadableSink.
func (s *sink) ReadBack(opts *option.Values) (plugin.ReadBackConfig, error) {
	if s.binary() {
		return plugin.ReadBackConfig{}, opts.Problem("file_format_type", "", "binary files cannot be compared by their rows")
	}
	if _, changes := s.format.(changeFormat); changes {
		return plugin.ReadBackConfig{}, opts.Problem("file_format_type", "", "files with changes cannot be compared by their rows")
	}
	w := plugin.ReadBackConfig{Plugin: s.connector.Name, Name: "directory " + s.dir, Block: &conf.Node{Kind: conf.Object, Pos: opts.Pos()}}
	kind := s.format.Name()
	for _, o := range plugin.FindSpec("source", s.connector.Name).Options {
		if o.Key == "schema" || o.Key == "tables_configs" || isFormatOption(o.Key) && !slices.ContainsFunc(s.format.ReadOptions(), func(r option.Option) bool { return r.Key == o.Key }) {
			continue
		}
		for _, key := range append([]string{o.Key}, o.Aliases...) {
			if f := opts.Raw().Lookup(key); f != nil {
				w.Block.Set(o.Key, f.KeyPos, f.Value)
				break
			}
		}
	}
	set := func(key string, value any) { w.Block.Set(key, opts.Pos(), conf.Entry(key, value).Value) }
	set("file_format_type", kind)
	if kind == "xml" {
		set("xml_row_tag", opts.String("xml_row_tag"))
	}
	if kind == "excel" || (kind == "csv" || kind == "text") && opts.Bool(delimited.EnableHeader.Key) {
		set(delimited.UseHeader.Key, true)
	}
	if !slices.Contains(ownFormats, kind) {
		set("schema", &conf.Node{Kind: conf.Object, Fields: []*conf.Field{conf.Entry("fields", schemaconf.FieldsOf(s.schema.Columns))}})
	}
	if pattern := s.naming.pattern(); pattern != "" {
		set("file_filter_pattern", pattern)
	}
	return w, nil
}

func isFormatOption(key string) bool {
	return slices.ContainsFunc(formats, func(f plugin.Format) bool {
		return slices.ContainsFunc(f.ReadOptions(), func(o option.Option) bool { return o.Key == key })
	})
}

var namePart = regexp.MustCompile(`\$\{[^}]*\}|\{[^}]*\}`)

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
