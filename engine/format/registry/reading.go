package registry

import (
	"context"
	"errors"
	"fmt"

	"seikan/engine/format/typed"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// Reading is the plugin.MessageReading of messages that have the number of their schema in front.
type Reading struct {
	table   *record.Schema
	latest  []typed.Field
	schemas cache
}

// Reading returns how to read the messages of a topic. parse reads a schema. Without declared columns, the table has those of the latest
// schema of the topic.
func (r *Registry) Reading(ctx context.Context, job plugin.Job, declared *record.Schema, topic string, parse func(*Schema) (Layouts, error)) (*Reading, error) {
	out := &Reading{table: declared, schemas: cache{registry: r, parse: parse}}
	columns := declared != nil && len(declared.Columns) > 0
	name, err := r.Subject(topic, plugin.ValuePart)
	if err != nil && columns {
		return out, nil
	}
	if err != nil {
		return nil, retry.Permanent(fmt.Errorf("the columns come from the schema registry: %w, or schema", err))
	}
	latest, err := r.Latest(ctx, name)
	switch {
	case err == nil:
		out.latest, err = fieldsOf(latest, parse)
	case columns && errors.Is(err, ErrUnknown):
		return out, nil // the schemas may have other names
	case errors.Is(err, ErrUnknown):
		return nil, retry.Permanent(advice.Errorf("%w. %s or %s", err, fit.SetFirst("schema"), subject))
	}
	if err != nil {
		return nil, err
	}
	if columns {
		out.table = typed.WithZones(job, declared, out.latest)
		return out, nil
	}
	found, err := typed.Columns(out.latest)
	if err != nil {
		return nil, retry.Permanent(advice.Errorf("schema %q: %w. %s to read only other columns", name, err, fit.SetFirst("schema")))
	}
	if out.table == nil {
		out.table = &record.Schema{Path: record.TablePath{Table: topic}}
	}
	out.table = typed.WithZones(job, out.table.WithColumns(found), out.latest)
	return out, nil
}

func fieldsOf(s *Schema, parse func(*Schema) (Layouts, error)) ([]typed.Field, error) {
	schema, err := parse(s)
	if err != nil {
		return nil, retry.Permanent(fmt.Errorf("schema %d: %w", s.ID, err))
	}
	l, _, err := schema.Layout(nil)
	if err != nil {
		return nil, retry.Permanent(fmt.Errorf("schema %d: %w", s.ID, err))
	}
	return l.Fields(), nil
}

// Schema implements plugin.MessageReading.
func (r *Reading) Schema() *record.Schema { return r.table }

// Decoder implements plugin.MessageReading.
func (r *Reading) Decoder() (plugin.MessageDecoder, error) {
	return &decoder{reading: r, rows: typed.Decoder{Table: r.table, Latest: r.latest}}, nil
}

type decoder struct {
	reading *Reading
	rows    typed.Decoder
	schemas map[int]entry // of the current messages
}

// Decode implements plugin.MessageDecoder.
func (d *decoder) Decode(ctx context.Context, messages []plugin.Message) (plugin.Decoded, error) {
	d.schemas = map[int]entry{}
	for _, m := range messages { // all schemas first, because a registry that does not answer must not leave half of the rows behind
		id, _, err := Split(m.Value)
		if _, known := d.schemas[id]; known || err != nil {
			continue
		}
		if d.schemas[id], err = d.reading.schemas.find(ctx, id); err != nil {
			return plugin.Decoded{}, err
		}
	}
	for i, m := range messages {
		if len(m.Value) == 0 {
			continue
		}
		if err := d.add(i, m.Value); err != nil {
			d.rows.Reject(i, err)
		}
	}
	return d.rows.Decoded()
}

func (d *decoder) add(i int, message []byte) error {
	id, rest, err := Split(message)
	if err != nil {
		return err
	}
	schema := d.schemas[id]
	if schema.wrong != nil {
		return schema.wrong
	}
	l, content, err := schema.schema.Layout(rest)
	if err != nil {
		return err
	}
	d.rows.Add(i, l, content)
	return nil
}
