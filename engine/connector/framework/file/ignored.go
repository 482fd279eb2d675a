package file

import (
	"slices"
	"strings"

	"seikan/engine/format/compress"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

// ignoreOthers marks the options of other formats: own are those of the chosen one, and list returns those of any.
func ignoreOthers(opts *option.Values, format plugin.Format, list func(plugin.Format) []option.Option) {
	if format.Name() == binaryFormat {
		opts.Ignore(plainFolder.Key, "binary files are copied as they are")
	}
	owners := map[string][]string{}
	for _, f := range sinkFormats {
		for _, o := range list(f) {
			owners[o.Key] = append(owners[o.Key], f.Name())
		}
	}
	for key, names := range owners {
		if !slices.Contains(names, format.Name()) && key != compress.OptionKey { // see codecOf
			opts.Ignore(key, "it applies to "+strings.Join(names, ", ")+" files, not to "+format.Name())
		}
	}
}

// ignoreForBinary marks the options of a sink that cannot apply to binary files, which are copied one by one.
func ignoreForBinary(opts *option.Values) {
	if !opts.Bool("custom_filename") {
		opts.Ignore("single_file_mode", "binary files keep their names")
	}
	for _, key := range []string{fileName.Key, "create_empty_file_when_no_data", "have_partition", "partition_by", "partition_dir_expression",
		"is_partition_field_write_in_file", "batch_size"} {
		opts.Ignore(key, "binary files are copied as they are")
	}
}
