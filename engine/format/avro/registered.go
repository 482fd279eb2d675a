package avro

import (
	"context"
	"errors"
	"slices"

	"github.com/twmb/avro"
	"github.com/twmb/franz-go/pkg/sr"

	"seikan/engine/format/registry"
	"seikan/engine/format/typed"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// registered returns how to read messages with a schema of a registry. declared are the columns of the job, if it names them.
func registered(s *registry.Schema, declared *record.Schema) (registry.Layouts, error) {
	n, err := parse(s)
	if err != nil {
		return nil, err
	}
	if value := n.envelope(); value != nil && (declared == nil || (declared.Index("op") < 0 && declared.Index("after") < 0)) {
		return single{&changes{layout{top: n}, value}}, nil
	}
	return single{&layout{top: n}}, nil
}

// single is a schema with one layout.
type single struct{ layout typed.Layout }

// Layout implements registry.Layouts.
func (s single) Layout(message []byte) (typed.Layout, []byte, error) { return s.layout, message, nil }

func parse(s *registry.Schema) (*node, error) {
	if s.Type != sr.TypeAvro {
		return nil, advice.Errorf("the schema type is %s, not Avro; %s accordingly", advice.Plain(s.Type), advice.Set("format", ""))
	}
	texts := make([]string, len(s.References))
	for i, r := range s.References {
		texts[i] = r.Text
	}
	n, err := parseSchema(s.Text, texts...)
	if err == nil && n.kind != recordKind {
		err = errors.New("the Avro schema is not a record, so the messages have no columns")
	}
	return n, err
}

// ownStyle is how columns are written if the registry has no schema yet.
var ownStyle = style{nulls: true, elements: true, notNull: true, micros: true}

// newRegistered returns how to write messages with a schema of a registry: the latest one of the topic if the columns fit it, or else a new version.
func newRegistered(ctx context.Context, job plugin.Job, schemas *registry.Registry, table *record.Schema, topic string, part plugin.MessagePart) (plugin.MessageWriting, error) {
	own, err := ownStyle.describe(table.Columns)
	if err != nil {
		return nil, err
	}
	subject, err := schemas.Subject(topic, part)
	if err != nil && job.ID == "" { // the topic is not known while a job is only checked
		return writingOf(own, table)
	}
	if err != nil {
		return nil, err
	}
	latest, err := schemas.Latest(ctx, subject)
	if errors.Is(err, registry.ErrUnknown) && schemas.Register {
		return added(schemas, subject, own, table)
	}
	if err != nil {
		return nil, err
	}
	n, err := parse(latest)
	if err != nil {
		return nil, retry.Permanent(err)
	}
	w, err := n.writing(table)
	if errors.As(err, new(typed.Missing)) && schemas.Register && len(latest.References) == 0 {
		wider, err := widen(latest.Text, own)
		if err != nil {
			return nil, err
		}
		return added(schemas, subject, wider, table)
	}
	if err != nil {
		return nil, retry.Permanent(err)
	}
	w.Prefix = registry.Known(latest.ID)
	return w, nil
}

func writingOf(s *avro.Schema, table *record.Schema) (*typed.Writing, error) {
	n, err := parseSchema(s.String())
	if err != nil {
		return nil, err
	}
	return n.writing(table)
}

// added writes with a schema that is added to the registry before the first message.
func added(schemas *registry.Registry, subject string, s *avro.Schema, table *record.Schema) (plugin.MessageWriting, error) {
	w, err := writingOf(s, table)
	if err != nil {
		return nil, retry.Permanent(err)
	}
	w.Prefix = schemas.Adding(subject, sr.TypeAvro, s.String())
	return w, nil
}

// widen returns a schema with the fields that it lacks of another one. They may be null, so that older messages fit the new version.
func widen(text string, by *avro.Schema) (*avro.Schema, error) {
	lax := avro.WithLaxNames(nil)
	s, err := avro.Parse(text, lax)
	if err != nil {
		return nil, err
	}
	top := s.Root()
	for _, f := range by.Root().Fields {
		if slices.ContainsFunc(top.Fields, func(old avro.SchemaField) bool { return old.Name == f.Name }) {
			continue
		}
		if f.Type.Type != "union" {
			f.Type, f.HasDefault = orNull(f.Type), true
		}
		top.Fields = append(top.Fields, f)
	}
	return top.Schema(lax)
}
