package changelog

import (
	"fmt"
	"time"

	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/header"
)

// schemaOf returns the columns of rows with a schema, and their key if the keys of the messages have the same columns.
// zone is that of Kafka Connect's timestamps; nil for Debezium, which uses them for columns without a time zone.
func schemaOf(row, key *connectType, zone *time.Location) (*record.Schema, error) {
	out := &record.Schema{}
	for i := range row.Fields {
		f := &row.Fields[i]
		t, err := f.columnType()
		if err != nil {
			return nil, err
		}
		meaning := record.Meaning{Content: f.content(), Unit: DurationUnit(f.Name)}
		if t.Contains(record.Timestamp) && !f.hasLocalTimes() {
			meaning.Zone = zone
		}
		out.Columns = append(out.Columns, record.Column{Name: f.Field, Type: t, NotNull: !f.Optional, Meaning: meaning})
	}
	if key == nil || len(key.Fields) == 0 {
		return out.Freeze(), nil
	}
	names := make([]string, len(key.Fields))
	for i := range key.Fields {
		names[i] = key.Fields[i].Field
		if out.Index(names[i]) < 0 {
			return out.Freeze(), nil
		}
	}
	out.PrimaryKey = &record.PrimaryKey{Columns: names}
	return out.Freeze(), nil
}

// errNoSchema explains what to do without a schema.
func errNoSchema(opts *option.Values, topic string, messages int) error {
	found := "there is no message yet"
	if messages > 0 {
		found = fmt.Sprintf("its first %d messages do not have one either", messages)
	}
	return retry.Permanent(fmt.Errorf("%s: the job has no schema for topic %q, and %s. Add schema { fields { name = type } }, or let Kafka Connect write schemas "+
		"(value.converter.schemas.enable = true)", opts.Owner(), topic, found))
}

// keySchema returns the schema in the key of a message, or nil.
func keySchema(m *plugin.Message) *connectType {
	if len(m.Key) == 0 {
		return nil
	}
	_, schema, _ := new(connectMessages).open(m.Key) // a key without a schema may have any form
	return schema
}

// withKey returns a struct that also has the fields of the key.
func withKey(row, key *connectType) *connectType {
	if key == nil {
		return row
	}
	out := *row
	out.Fields = append([]connectType(nil), row.Fields...)
	for _, f := range key.Fields {
		known := false
		for _, have := range row.Fields {
			known = known || header.Same(f.Field, have.Field)
		}
		if !known {
			out.Fields = append(out.Fields, f)
		}
	}
	return &out
}
