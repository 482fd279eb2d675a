package draft

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"seikan/engine/conf"
	"seikan/engine/convert"
	"seikan/engine/format/excel"
	"seikan/engine/job"
	"seikan/engine/record"
)

// Job copies the data at one place to another.
type Job struct {
	Name    string
	From    *Sight
	Table   string // name of the rows
	To      Place
	Keys    []string // columns that identify a row in a database
	Replace bool     // delete what the target has
	Format  string   // of the target's files, if their names do not tell
}

// Prepare returns the source's block for a target, and the query of the Sql transform between them, or "". flatten is for
// targets without nested columns.
func (s *Sight) Prepare(table string, flatten bool) (block *conf.Node, query string) {
	block = s.Block.Clone()
	if s.Plugin == "Jdbc" {
		s.Place.setPassword(block)
		return block, ""
	}
	schema := block.Get("schema")
	if schema == nil {
		schema = conf.Entry("schema", &conf.Node{Kind: conf.Object})
		block.Fields = append(block.Fields, schema)
	}
	if schema.Value.Get("table") == nil {
		schema.Value.Fields = slices.Insert(schema.Value.Fields, 0, conf.Entry("table", table))
	}
	columns := s.Columns
	if columns == nil || !flatten || !slices.ContainsFunc(columns, func(c record.Column) bool { return !scalar(c.Type) }) {
		return block, ""
	}
	columns, query = flat(columns, table)
	schema.Value.Set("fields", conf.Pos{}, job.FieldsOf(columns))
	return block, query
}

func scalar(t record.Type) bool {
	return t.Kind != record.Row && t.Kind != record.Array && t.Kind != record.Map
}

// Text returns the job file.
func (j Job) Text() ([]byte, error) {
	sink, flatten, err := j.sink()
	if err != nil {
		return nil, err
	}
	var source *conf.Node
	var query string
	if j.perSheet() {
		_, source = j.From.Place.Source()
		source.Fields = append(source.Fields, conf.Entry("file_format_type", j.From.Format), conf.Entry("sheet_name", excel.AllSheets))
	} else {
		source, query = j.From.Prepare(j.Table, flatten)
	}
	env := &conf.Node{Kind: conf.Object, Fields: []*conf.Field{conf.Entry("job.name", j.Name), conf.Entry("job.mode", "BATCH")}}
	root := &conf.Node{Kind: conf.Object, Fields: []*conf.Field{conf.Entry("env", env), section("source", j.From.Plugin, source)}}
	if query != "" {
		root.Fields = append(root.Fields, section("transform", "Sql", &conf.Node{Kind: conf.Object, Fields: []*conf.Field{conf.Entry("query", query)}}))
	}
	root.Fields = append(root.Fields, sink)
	return conf.Format(root), nil
}

// perSheet reports whether each sheet of a workbook becomes a table of the database.
func (j Job) perSheet() bool { return len(j.From.Sheets) > 1 && j.To.URL != "" && j.To.Table == "" }

// section returns a section with one plugin.
func section(name, plugin string, block *conf.Node) *conf.Field {
	block.Fields = slices.Insert(block.Fields, 0, conf.Entry("plugin_name", plugin))
	return conf.Entry(name, &conf.Node{Kind: conf.List, Items: []*conf.Node{block}})
}

func (j Job) sink() (sink *conf.Field, flatten bool, err error) {
	block := &conf.Node{Kind: conf.Object}
	set := func(key string, value any) { block.Fields = append(block.Fields, conf.Entry(key, value)) }
	if j.To.URL != "" {
		set("url", j.To.URL)
		j.To.setPassword(block)
		set("generate_sink_sql", true)
		table := j.To.Table
		switch {
		case j.perSheet():
			table = "${table_name}"
		case table == "":
			table = j.Table
		}
		set("table", table)
		if len(j.Keys) > 0 {
			keys := &conf.Node{Kind: conf.List}
			for _, k := range j.Keys {
				keys.Items = append(keys.Items, conf.TextAt(conf.Pos{}, k))
			}
			set("primary_keys", keys)
		}
		if j.Replace {
			set("data_save_mode", "DROP_DATA")
		}
		return section("sink", "Jdbc", block), true, nil
	}
	if len(j.Keys) > 0 {
		return nil, false, errors.New("files have no keys, so --key is only for databases")
	}
	kind, err := kindOf(j.To.Path, j.Format)
	if err != nil {
		return nil, false, err
	}
	dir, file := filepath.Split(j.To.Path)
	if kind.extension == "" { // a folder
		set("path", j.To.Path)
		if j.Replace {
			set("data_save_mode", "DROP_DATA")
		}
	} else {
		set("path", filepath.Clean(dir+"."))
	}
	set("file_format_type", kind.format)
	if kind.delimiter != "" {
		set("field_delimiter", kind.delimiter)
	}
	if kind.format == "csv" || kind.format == "text" { // their defaults drop fractions of seconds
		set(convert.DateTimeFormatOption.Key, convert.ExactDateTime)
		set(convert.TimeFormatOption.Key, convert.ExactTime)
	}
	if kind.format == "csv" {
		set("enable_header_write", true)
	}
	if kind.format == "xml" {
		set("xml_use_attr_format", false)
	}
	if kind.codec != "" {
		set("compress_codec", kind.codec)
	}
	if kind.extension != "" {
		set("custom_filename", true)
		set("file_name_expression", strings.TrimSuffix(file, kind.extension))
		set("is_enable_transaction", false)
		set("filename_extension", kind.extension)
		set("single_file_mode", true)
		set("create_empty_file_when_no_data", true)
	}
	return section("sink", "LocalFile", block), kind.flat, nil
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
		if k.codec = codec; codec != "" && !slices.Contains([]string{"csv", "json", "xml", "text"}, k.format) {
			return k, fmt.Errorf("%s files are compressed inside: leave %s out of the name %s", k.format, packed, path)
		}
	}
	if format == "" && k.format == "" {
		if filepath.Ext(name) != "" && !strings.HasSuffix(name, "/") {
			return k, fmt.Errorf("the name %s does not tell the format; use one that ends in .csv, .jsonl, .parquet, .orc, .xlsx, .xml or .txt, or end it in / for a folder", path)
		}
		format = "csv"
	}
	if format != "" && format != k.format {
		i := slices.IndexFunc(kinds, func(k kind) bool { return k.format == format })
		if i < 0 {
			return k, fmt.Errorf("the format %q is not known; expected csv, json, parquet, orc, excel, xml or text", format)
		}
		extension := k.extension
		k = kinds[i]
		k.extension = extension
	}
	return k, nil
}

// IsFile reports whether the place is a single file to write.
func (p Place) IsFile() bool {
	k, err := kindOf(p.Path, "")
	return p.URL == "" && err == nil && k.extension != ""
}
