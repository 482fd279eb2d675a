package redis

import (
	"slices"

	"seikan/engine/format/messages"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/scan"
	"seikan/engine/record/schemaconf"
	"seikan/engine/record/textvalue"
)

// readableSink is a sink whose keys each hold all columns of a row by name, and do not expire.
type readableSink struct{ *sink }

// ReadBack implements plugin.ReadableSink.
func (s readableSink) ReadBack(opts *option.Values) (plugin.ReadBackConfig, error) {
	read := plugin.ReadBackConfig{Plugin: "Redis", Name: "keys " + s.keys.pattern, Updates: true}
	for _, i := range s.KeyColumns {
		read.Key = append(read.Key, s.table.Columns[i].Name)
	}
	fields := schemaconf.FieldsOf(s.table.Columns)
	if s.HasOnlyColumns() {
		read.OtherFields = scan.OtherFields
		fields.Put(scan.OtherFields, "string")
	}
	shared := slices.Concat(sharedOptions, messages.Options(plugin.MessageFormat.ReadOptions, formats...))
	read.Block = (&option.Spec{Options: shared}).Pick(opts.Raw())
	read.Block.Put("keys", s.keys.pattern)
	read.Block.Put("keys_regex", s.keys.shape.String())
	read.Block.Put("schema", conf.ObjectOf("fields", fields))
	return read, nil
}

// withOtherFields adds the column scan.OtherFields to a JSON object.
func (s *source) withOtherFields(object []byte) ([]byte, error) {
	others := map[string][]byte{}
	_, err := textvalue.JSONMembers(object, 0, func(name, value []byte) error {
		if s.table.Index(string(name)) < 0 {
			others[string(name)] = value
		}
		return nil
	})
	if err != nil || len(others) == 0 {
		return object, err
	}
	return slices.Concat([]byte(`{"`+scan.OtherFields+`":`), scan.NamesOf(others), []byte(","), object[1:]), nil
}
