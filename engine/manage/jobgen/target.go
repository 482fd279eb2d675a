package jobgen

import (
	"context"
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// section returns a section with one plugin.
func section(name, plugin string, block *conf.Node) *conf.Field {
	block.Fields = slices.Insert(block.Fields, 0, conf.Entry("plugin_name", plugin))
	return conf.Entry(name, &conf.Node{Kind: conf.List, Items: []*conf.Node{block}})
}

// sinkBlock returns the options of the sink that writes to the place.
func (p Endpoint) sinkBlock(r plugin.WriteRequest) (*conf.Node, error) {
	write := p.Scheme.Write
	if p.hasFiles() {
		write = p.fileOptions
	}
	options, err := write(r)
	if err != nil {
		return nil, UsageError{err}
	}
	return p.block(options), nil
}

func (p Endpoint) fileOptions(r plugin.WriteRequest) (*conf.Node, error) {
	kind, err := kindOf(p.Path, r.Format)
	switch {
	case p.Download != "":
		return nil, errors.New("a web server can only be the source")
	case len(r.Keys) > 0:
		return nil, advice.New("files have no keys, so --key is only for databases").
			For(advice.Console, "files have no keys")
	case r.Evolve:
		return nil, advice.New("new files get the columns of the source, so --evolve is only for databases").
			For(advice.Console, "new files get the columns of the source")
	case r.Format == BinaryFormat:
		return p.binaryOptions(r), nil
	case err != nil:
		return nil, err
	}
	dir, name := path.Split(p.Path)
	dir = path.Clean(dir)
	if kind.extension == "" {
		dir = p.Path
	}
	block := conf.ObjectOf("path", dir, "file_format_type", kind.format)
	add := func(pairs ...any) { block.Fields = append(block.Fields, conf.ObjectOf(pairs...).Fields...) }
	add("tmp_path", stagingFolder(dir))
	if kind.delimiter != "" {
		add("field_delimiter", kind.delimiter)
	}
	switch kind.format { // the defaults are SeaTunnel's, which lose something
	case "csv", "text":
		add(textvalue.DateTimeFormatOption.Key, textvalue.ExactDateTime, textvalue.TimeFormatOption.Key, textvalue.ExactTime)
		add("nested_format", "JSON", "enable_header_write", kind.format == "csv")
	case "xml":
		add("xml_use_attr_format", false, "xml_omit_null", true)
	case "parquet", "avro":
		kind.codec = "snappy"
	}
	if kind.codec != "" {
		add("compress_codec", kind.codec)
	}
	stem := strings.TrimSuffix(name, kind.extension)
	switch {
	case p.IsFile():
		add("custom_filename", true, "file_name_expression", stem, "is_enable_transaction", false, "filename_extension", kind.extension,
			"single_file_mode", true, "create_empty_file_when_no_data", true)
	case kind.extension != "" && r.Replace:
		return nil, advice.New("--replace cannot be used with a {column} in the name of the files; delete the old ones first").
			For(advice.Console, "existing files cannot be replaced with a {column} in the name of the files; delete the old ones first")
	case kind.extension != "":
		add("file_name", stem, "filename_extension", kind.extension)
	case r.Replace:
		add("data_save_mode", "DROP_DATA")
	}
	return block, nil
}

// stagingFolder returns the tmp_path for a folder whose name may have placeholders: it is inside the deepest folder that
// has none. The default may be on another file system, and the user may have no rights elsewhere.
func stagingFolder(dir string) string {
	fixed, _, _ := strings.Cut(dir+"/", "${")
	parent, _ := path.Split(fixed)
	return path.Join(parent, ".seikan-tmp")
}

// inspect returns what a table of the place holds now. It is empty for sinks whose target has no columns of its own.
func (p Endpoint) inspect(ctx context.Context, table string) (plugin.TargetInfo, error) {
	if !p.Scheme.Flat && !p.Scheme.Typed {
		return plugin.TargetInfo{}, nil
	}
	sink, err := p.openSink(ctx, table)
	if inspector := plugin.ResolveSink(sink).TargetInspector; inspector != nil && err == nil {
		return inspector.Inspect(ctx)
	}
	return plugin.TargetInfo{}, err
}

// openSink returns the sink of a table of the place, for an input without columns.
func (p Endpoint) openSink(ctx context.Context, table string) (plugin.Sink, error) {
	block, err := p.sinkBlock(plugin.WriteRequest{Table: table})
	if err != nil {
		return nil, err
	}
	block.Remove("primary_keys") // the columns are not known yet
	block.Remove("primary_key")
	block.Remove("primary-key")
	block.Remove("create_constraints") // nor is the source
	block.Remove(ObjectsKey)
	block.Remove(PrivilegesKey)
	factory, _ := plugin.FindSink(p.Scheme.Plugin)
	opts, problems := factory.Spec.Parse(block)
	if err := problems.Err(); err != nil {
		return nil, err
	}
	input := &record.Schema{Path: record.TablePath{Table: table}}
	if p.URL != "" && table == p.Table { // a sink does not split the name of its input into a schema and a table
		input.Path.Table = table[strings.LastIndexByte(table, '.')+1:]
	}
	return factory.New(ctx, unlogged, input.Freeze(), opts)
}

// kind is a kind of file to write.
type kind struct {
	extension                string // with that of the codec; "" for a folder
	format, delimiter, codec string
	flat                     bool // its columns hold single values
}

var kinds = []kind{
	{extension: ".csv", format: "csv", flat: true},
	{extension: ".tsv", format: "csv", delimiter: "\t", flat: true},
	{extension: ".jsonl", format: "json"},
	{extension: ".ndjson", format: "json"},
	{extension: ".json", format: "json"},
	{extension: ".parquet", format: "parquet"},
	{extension: ".orc", format: "orc"},
	{extension: ".avro", format: "avro"},
	{extension: ".xlsx", format: "excel", flat: true},
	{extension: ".xml", format: "xml", flat: true},
	{extension: ".txt", format: "text", delimiter: "\t", flat: true},
}

var codecs = map[string]string{".gz": "gzip", ".zst": "zstd"}

// kindOf returns what to write to a path. format is the file_format_type, or "" if the name tells it.
func kindOf(path, format string) (kind, error) {
	name := strings.ToLower(path)
	packed := filepath.Ext(name)
	codec := codecs[packed]
	if codec != "" {
		name = strings.TrimSuffix(name, packed)
	}
	var k kind
	if i := slices.IndexFunc(kinds, func(k kind) bool { return strings.HasSuffix(name, k.extension) }); i >= 0 {
		k = kinds[i]
		k.extension = path[len(name)-len(k.extension):]
		k.codec = codec
		if codec != "" && !slices.Contains([]string{"csv", "json", "xml", "text"}, k.format) {
			return k, fmt.Errorf("%s files are compressed internally: remove %s from the name %s", k.format, packed, path)
		}
	}
	if format == "" && k.format == "" {
		if filepath.Ext(name) != "" && !strings.HasSuffix(name, "/") {
			return k, fmt.Errorf("cannot infer the format from the name %s; use a name that ends in .csv, .jsonl, .parquet, .orc, .avro, .xlsx, .xml or .txt, or end it in / for a folder", path)
		}
		format = "csv"
	}
	if format != "" && format != k.format {
		i := slices.IndexFunc(kinds, func(k kind) bool { return k.format == format })
		if i < 0 {
			return k, fmt.Errorf("unknown format %q; expected csv, json, parquet, orc, avro, excel, xml, text or binary", format)
		}
		extension := k.extension
		k = kinds[i]
		k.extension = extension
	}
	return k, nil
}

// IsFile reports whether the place is a single file to write.
func (p Endpoint) IsFile() bool {
	k, err := kindOf(p.Path, "")
	return err == nil && k.extension != "" && !columnInName.MatchString(p.Path)
}

var columnInName = lazyregexp.New(`(^|[^$])\{[^/]+\}[^/]*$`)
