package file

import (
	"context"
	"math"

	"seikan/engine/format/compress"
	"seikan/engine/foundation/release"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

const (
	defaultTemp      = "/tmp/seatunnel"
	defaultPartition = "${k0}=${v0}/${k1}=${v1}/.../${kn}=${vn}/"
	transactionVar   = "${transactionId}"
	uuidVar          = "${uuid}"
	nowVar           = "${now}"
)

// SinkFactory returns the factory for the sink of a connector.
func SinkFactory(c Connector) *plugin.SinkFactory {
	schemaMode, dataMode := saveModeOptions()
	lists := [][]option.Option{{
		{Key: "path", PerJob: true, Group: option.Connection, Main: true, Type: option.String, Path: true, Doc: "Directory for the files. It may contain placeholders such as `${table_name}`.", Example: "/data/out/${table_name}"},
		{Key: "tmp_path", Group: option.Writing, Type: option.String, Path: true, Default: defaultTemp, Doc: "Directory for files that are not committed yet. If files cannot be renamed from there to `path`, because it is on another file system, a hidden directory next to `path` is used and a warning is logged."},
		{Key: "file_format_type", Group: option.Format, Main: true, Type: option.Enum, Choices: formatNames(sinkFormats),
			Default: "csv", Doc: "Format of the files."},
	}, c.Options, {
		fileName,
		plainFolder,
		{Key: "custom_filename", Group: option.Writing, Type: option.Bool, Default: false, Doc: "Use `file_name_expression` also for binary files, and in a directory whose files have the default names."},
		{Key: "file_name_expression", Group: option.Writing, Type: option.String, Placeholders: []string{"now", "uuid", "transactionId"}, Default: transactionVar, Doc: "Name of the files without part number and suffix. Variables: `${now}`, `${uuid}`, `${transactionId}`. If there is a file of this name, it stays and the new one gets the next free number."},
		{Key: "filename_time_format", Group: option.Writing, Type: option.String, Default: "yyyy.MM.dd", Doc: "Java date pattern for `${now}`."},
		{Key: "filename_extension", Group: option.Writing, Type: option.String, Doc: "Extension of the files, such as `.dat`. Default: the extension of the format."},
		{Key: "single_file_mode", Group: option.Writing, Type: option.Bool, Default: false, Doc: "Each writer writes one file, without a part number, and `batch_size` is ignored. With `parallelism = 1` and no checkpoints the job writes a single file."},
		{Key: "create_empty_file_when_no_data", Group: option.Writing, Type: option.Bool, Default: false, Doc: "Write a file, with its header, even if there are no rows."},
		{Key: "have_partition", Group: option.Writing, Main: true, Type: option.Bool, Default: false, Doc: "Use `partition_by` also in a directory that has files without partitions."},
		{Key: "partition_by", Decides: true, Group: option.Writing, Main: true, Type: option.List, Doc: "Columns that determine the directory of a row."},
		{Key: "partition_dir_expression", Group: option.Writing, Type: option.String, Placeholders: []string{"k*", "v*"}, Default: defaultPartition, Doc: "Name of the directory. `${k0}` is the name of the first partition column, `${v0}` its value in the row."},
		{Key: "is_partition_field_write_in_file", Group: option.Writing, Type: option.Bool, Default: false, Doc: "Whether to write the partition columns to the files, too."},
		{Key: "sink_columns", Group: option.Writing, Type: option.List, Doc: "Columns to write, in this order. Default: all."},
		{Key: "is_enable_transaction", Group: option.Writing, Type: option.Bool, Default: true, Doc: "Whether `file_name_expression` must contain `${transactionId}`. Files are committed the same way in either case."},
		{Key: "batch_size", Group: option.Writing, Type: option.Int, Default: int64(1_000_000), Min: 1, Max: math.MaxInt32, Doc: "Number of rows after which the next file is started."},
		compress.WriteOption(),
		{Key: compress.ArchiveOptionKey, Type: option.Enum, Default: "none", Choices: compress.ArchiveOption().Choices, NoEffect: "sinks write no archives.", Doc: "Archive format."},
		schemaMode,
		dataMode,
		replaceFiles,
	}}
	if c.NodeBound == "" {
		lists = append(lists, []option.Option{publishMode})
	}
	if c.MultiTable {
		lists = append(lists, []option.Option{{Key: "multi_table_sink_replica", Group: option.Writing, Type: option.Int, Default: int64(1), Min: 1, Max: 1024, Doc: "Writers per table and subtask."}})
	}
	for _, f := range sinkFormats {
		lists = append(lists, f.WriteOptions())
	}
	spec := option.Spec{
		Name:    c.Name,
		Summary: "Writes " + c.Summary,
		Doc: c.Doc + "\n\nFiles appear in `path` when a checkpoint is complete, or at the end of a batch job, " +
			"so rows appear exactly once. Old files are replaced in the same step. A subtask without rows writes no file.",
		Options:     withCopyDefaults(mergeOptions(lists...)),
		Unsupported: option.Lacks("choose what happens with env.schema-changes", "schema_evolution_enabled=false"),
		Rules:       append([]option.Rule{option.Required(append([]string{"path"}, c.Required...)...), option.RequiredIf("have_partition", []string{"true"}, "partition_by")}, c.Rules...),
		Example:     c.Name + " {\n" + c.Example + "  path = \"/data/out\"\n  file_format_type = \"csv\"\n  enable_header_write = true\n}",
	}
	return &plugin.SinkFactory{
		Spec:      &spec,
		LocalData: c.localData(sinkRoots),
		Guarantee: func(opts *option.Values) plugin.Guarantee {
			if c.publishesDirectly(opts) {
				return plugin.AtLeastOnce
			}
			return plugin.TwoPhaseCommit
		},
		TakesInstants: func(opts *option.Values) bool { return opts.String("file_format_type") == "parquet" },
		Promises:      Promises,
		Types:         formatTypes,
		Prototype:     (*sink)(nil),
		MultiTable:    c.MultiTable,
		Committer:     true,
		New: func(ctx context.Context, job plugin.Job, table *record.Schema, opts *option.Values) (plugin.Sink, error) {
			s, err := c.newSink(job, table, opts)
			if err != nil {
				return nil, err
			}
			s.native, s.upgraded = job.NativeTypes, job.Has(release.FileForms)
			s.guardsTables = guardsTables(job, opts)
			if err := s.checkOneTransaction(job); err != nil {
				return nil, err
			}
			s.protect(job)
			if err := s.openSystem(ctx, job, &spec); err != nil {
				return s, err
			}
			s.findOriginal(job)
			return s, nil
		},
		Connect: c.connectSink,
	}
}

// withCopyDefaults completes the options that sources and message formats share with the sink.
func withCopyDefaults(options []option.Option) []option.Option {
	spec := option.Spec{Options: options}
	spec.Find(compress.OptionKey).Copy = option.ForFormats("snappy", "parquet", "avro")
	spec.Find("enable_header_write").Copy = option.ForFormats(true, "csv")
	spec.Find("nested_format").Copy = option.ForFormats("JSON", "csv", "text")
	spec.Find("xml_use_attr_format").Copy = option.ForFormats(false, "xml")
	spec.Find("xml_omit_null").Copy = option.ForFormats(true, "xml")
	return options
}
