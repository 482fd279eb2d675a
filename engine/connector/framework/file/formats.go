package file

import (
	"cmp"
	"slices"
	"strings"

	"seikan/engine/format/avro"
	"seikan/engine/format/binary"
	"seikan/engine/format/compress"
	"seikan/engine/format/csv"
	"seikan/engine/format/excel"
	"seikan/engine/format/json"
	"seikan/engine/format/orc"
	"seikan/engine/format/parquet"
	"seikan/engine/format/text"
	"seikan/engine/format/xml"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

// formats are the supported values of file_format_type.
var formats = []plugin.Format{
	text.Format{}, csv.Format{}, json.Format{}, orc.Format{}, parquet.Format{}, excel.Format{}, xml.Format{}, binary.Format{}, avro.Format{},
}

// sinkFormats are those that can be written.
var sinkFormats = slices.Concat(formats, changeFormats)

// formatNames returns the values of file_format_type.
func formatNames(formats []plugin.Format) []string {
	names := make([]string, len(formats))
	for i, f := range formats {
		names[i] = f.Name()
	}
	return names
}

func findFormat(name string) plugin.Format {
	i := slices.IndexFunc(sinkFormats, func(f plugin.Format) bool { return strings.EqualFold(f.Name(), name) })
	if i < 0 {
		return nil // cannot happen: the option only allows known formats
	}
	return sinkFormats[i]
}

// lineFormats are compressed as a whole file. The other formats compress their content, or do not compress.
var lineFormats = []string{"text", "csv", "json", "xml", "debezium_json", "canal_json", "maxwell_json"}

// mergeOptions joins lists of options. An option that several formats have is listed once, with the choices of all of
// them; checkChoices checks later whether the format supports the chosen value.
func mergeOptions(lists ...[]option.Option) []option.Option {
	var out []option.Option
	index := map[string]int{}
	for _, list := range lists {
		for _, o := range list {
			i, listed := index[o.Key]
			if !listed {
				index[o.Key] = len(out)
				o.Choices = slices.Clone(o.Choices)
				o.Group = cmp.Or(o.Group, option.Format) // those of formats have no group of their own
				out = append(out, o)
				continue
			}
			for _, c := range o.Choices {
				if !slices.Contains(out[i].Choices, c) {
					out[i].Choices = append(out[i].Choices, c)
				}
			}
		}
	}
	return out
}

// checkChoices reports option values that the chosen format does not support.
func checkChoices(opts *option.Values, format string, list []option.Option) error {
	for _, o := range list {
		if o.Type == option.Enum && opts.Given(o.Key) && !slices.Contains(o.Choices, opts.String(o.Key)) {
			return opts.Problem(o.Key, "", "%q is not supported for %s files", opts.String(o.Key), format).
				Labeled("one of %s", strings.Join(o.Choices, ", "))
		}
	}
	return nil
}

func has(list []option.Option, key string) bool {
	return slices.ContainsFunc(list, func(o option.Option) bool { return o.Key == key })
}

// codecOf returns the codec for the whole file. There is none if the format handles compress_codec itself, so that it
// is in own, or does not support it.
func codecOf(opts *option.Values, format plugin.Format, own []option.Option, known option.Option) (compress.Codec, error) {
	none, _ := compress.Find("none")
	name := opts.String(compress.OptionKey)
	switch {
	case name == none.Name || has(own, compress.OptionKey):
		return none, nil
	case !slices.Contains(lineFormats, format.Name()):
		opts.Ignore(compress.OptionKey, format.Name()+" files record their own compression, or are never compressed")
		return none, nil
	}
	if err := checkChoices(opts, format.Name(), []option.Option{known}); err != nil {
		return none, err
	}
	codec, _ := compress.Find(name)
	return codec, nil
}
