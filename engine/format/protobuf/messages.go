// Package protobuf is the format protobuf of message queues: messages of a .proto schema, either alone or, with a schema registry, behind
// the number of their schema.
package protobuf

import (
	"context"

	"google.golang.org/protobuf/reflect/protoreflect"

	"seikan/engine/format/registry"
	"seikan/engine/format/typed"
	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Messages is the plugin.MessageFormat.
type Messages struct{}

// Options.
const (
	schemaText  = "protobuf_schema"
	messageName = "protobuf_message_name"
	stripHeader = "strip_schema_registry_header"
)

// Name implements plugin.MessageFormat.
func (Messages) Name() string { return "protobuf" }

func options() []option.Option {
	return []option.Option{
		{Key: schemaText, Type: option.String, Group: option.Format, OnlyWith: "format = protobuf",
			Doc:     "Text of the .proto file of the messages. It may import Google's own types, such as `google/protobuf/timestamp.proto`.",
			Example: `syntax = "proto3"; message Order { int64 id = 1; string name = 2; }`},
		{Key: messageName, Type: option.String, Group: option.Format, OnlyWith: "format = protobuf",
			Doc: "Name of the message in the schema. Default: the first message.", Example: "Order"},
	}
}

// ReadOptions implements plugin.MessageFormat.
func (Messages) ReadOptions() []option.Option {
	strip := option.Option{Key: stripHeader, Type: option.Bool, Default: false, Group: option.Format, OnlyWith: "format = protobuf",
		Doc: "Whether to skip the header that a schema registry's serializer writes, and read the messages with `protobuf_schema`."}
	return append(append(options(), strip), registry.Options()...)
}

// WriteOptions implements plugin.MessageFormat.
func (Messages) WriteOptions() []option.Option { return append(options(), registry.WriteOptions()...) }

// messageOf returns the message type that the options name.
func messageOf(ctx context.Context, opts *option.Values) (protoreflect.MessageDescriptor, error) {
	text := opts.String(schemaText)
	if text == "" {
		return nil, advice.Errorf("format protobuf needs a schema: %s or schema_registry_url", advice.Set(schemaText, ""))
	}
	file, err := compile(ctx, text, nil)
	if err != nil {
		return nil, opts.Problem(schemaText, "expected the text of a .proto file", "%v", err)
	}
	m, err := find(file, opts.String(messageName))
	if err != nil {
		return nil, opts.Problem(messageName, "expected a message of the schema", "%v", err)
	}
	return m, nil
}

// Reading implements plugin.MessageFormat.
func (Messages) Reading(ctx context.Context, job plugin.Job, opts *option.Values, declared *record.Schema, topic string) (plugin.MessageReading, error) {
	schemas, err := registry.Open(job, opts)
	if err != nil {
		return nil, err
	}
	if schemas != nil {
		name := opts.String(messageName)
		return schemas.Reading(ctx, job, declared, topic, func(s *registry.Schema) (registry.Layouts, error) { return registered(s, name) })
	}
	m, err := messageOf(ctx, opts)
	if err != nil {
		return nil, err
	}
	if opts.Bool(stripHeader) {
		return typed.NewReading(job, stripped{&layout{m}}, declared)
	}
	return typed.NewReading(job, &layout{m}, declared)
}

// Writing implements plugin.MessageFormat.
func (Messages) Writing(ctx context.Context, job plugin.Job, opts *option.Values, schema *record.Schema, topic string, part plugin.MessagePart) (plugin.MessageWriting, error) {
	schemas, err := registry.Open(job, opts)
	if err != nil {
		return nil, err
	}
	if schemas != nil {
		return newRegistered(ctx, job, schemas, opts, schema, topic, part)
	}
	m, err := messageOf(ctx, opts)
	if err != nil {
		return nil, err
	}
	return writing(m, schema)
}

// writing returns how to write the rows of a table as messages.
func writing(m protoreflect.MessageDescriptor, table *record.Schema) (*typed.Writing, error) {
	fields := make([]typed.Output, m.Fields().Len())
	for i := range fields {
		f := m.Fields().Get(i)
		outer := within(nil, m)
		fields[i] = typed.Output{Name: string(f.Name()), Type: arrowType(f, outer), Append: fieldWriter(f, outer)}
	}
	return typed.NewWriting(fields, table)
}
