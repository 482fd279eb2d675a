package file

import (
	"slices"

	"seikan/engine/format/compress"
	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

// tableOptions returns the options for one table of a source, including those of the formats.
func tableOptions(c *Connector) []option.Option {
	lists := [][]option.Option{{
		{Key: "path", PerJob: true, Group: option.Connection, Main: true, Type: option.String, Path: true, Doc: "File or directory to read. Directories are read recursively. Empty files and names that start with `.`, `_` or `~$` are skipped.", Example: "/data/orders"},
		{Key: "file_format_type", Group: option.Format, Main: true, Type: option.Enum, Choices: formatNames(formats), Doc: "Format of the files."},
	}, c.Options, {
		{Key: "schema", Group: option.Format, Main: true, Type: option.Schema, Doc: "Columns of the rows. Required for csv, json and xml, and inferred for excel. By default, text files have one column, `content`. orc, parquet, avro and binary files have their own schema."},
		{Key: "read_columns", Group: option.Reading, Main: true, Type: option.List, Doc: "Columns to read, in this order. Default: all."},
		{Key: "parse_partition_from_path", Group: option.Reading, Type: option.Bool, Default: true, Doc: "Add a STRING column for each `k=v` directory, after the other columns. The names come from the path of the first file. A column of the same name in the files takes precedence."},
	}, filterOptions(), newOptions(), {
		compress.ReadOption(),
		compress.ArchiveOption(),
		asDirectory,
		dosNames,
		NameColumn,
		plugin.ReportOmitted,
		plainFolder,
		{Key: "enable_file_split", Group: option.Reading, Type: option.Bool, Default: true, NoEffect: "large files are always divided among the readers.", Doc: "Whether to split large files."},
		{Key: "file_split_size", Group: option.Reading, Type: option.Long, NoEffect: "the parts depend on the size of all files and the number of readers.", Doc: "Bytes in a part of a file."},
	}, option.WithoutEffect(option.Reading, "files are not compared with a target.", "update_compare_parallelism", "update_compare_bulk_threshold")}
	for _, f := range formats {
		lists = append(lists, f.ReadOptions())
	}
	return mergeOptions(lists...)
}

// SourceFactory returns the factory for the source of a connector.
func SourceFactory(c Connector) *plugin.SourceFactory {
	options := tableOptions(&c)
	must := append([]string{"path", "file_format_type"}, c.Required...)
	spec := option.Spec{
		Name:    c.Name,
		Summary: "Reads " + c.Summary,
		Doc: c.Doc + "\n\nText, csv and json files are split at line ends into parts of 8 to 256 MiB, parquet and orc files between row groups or stripes, " +
			"so that readers can share a single large file. Each compressed file, archive, excel, xml or binary file is read by one reader. " +
			"If there are no files to read, the job finishes with a warning.",
		Options: append(slices.Clone(options), option.Option{
			Key: "tables_configs", PerJob: true, Aliases: []string{"table_list"}, AnyName: true, Group: option.Connection, Type: option.Objects, Fields: options, Rules: append([]option.Rule{option.Required(must...)}, c.Rules...),
			Doc: "Several tables in one source: a list of blocks, each with the options for one table.",
		}),
		Unsupported: slices.Concat([]option.Unsupported{
			{Key: "sync_mode", Harmless: "full", Instead: readChangedFiles},
			{Key: "post_sync_action", Harmless: "none", Instead: readFilesOnce},
			{Key: "sort_files_by_modification_time", Harmless: "false", Instead: "remove it if the order does not matter, or choose the files with file_filter_modified_start"},
		},
			option.Lacks(readChangedFiles, "target_path", "target_hadoop_conf", "update_strategy=distcp", "compare_mode=len_mtime"),
			option.Lacks(readFilesOnce, "backup_path", "retention_max_age", "retention_check_interval=1H", "scan_interval=10S", "start_mode=earliest"),
			option.Lacks("documents cannot be read as rows", "markdown_rag_metadata_enabled=false", "pdf_rag_metadata_enabled=false"),
			option.Lacks("list the columns in schema", "schema.metadata_table_id", "metalake_type=gravitino"),
		),
		Rules:   append([]option.Rule{option.OneOf("path", "tables_configs"), option.Together(must...)}, c.Rules...),
		Example: c.Name + " {\n" + c.Example + "  path = \"/data/orders\"\n  file_format_type = \"csv\"\n  schema { fields { id = bigint, name = string } }\n}",
	}
	return &plugin.SourceFactory{Spec: &spec, New: c.newSource(&spec), Connect: c.connectSource, Inspect: c.look(&spec),
		LocalData: c.localData(sourceRoots)}
}

var readChangedFiles = advice.Define("to read only new and changed files, %s and %s",
	advice.Set("discovery_mode", "new"), advice.Set("on_changed_file", "read").Worded("on_changed_file = read"))

var readFilesOnce = advice.Define("source files are never moved or deleted; to read each one once, %s",
	advice.Set("discovery_mode", "new"))
