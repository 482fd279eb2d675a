package avro

import (
	"fmt"

	arrays "github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/format/changelog"
	"seikan/engine/format/typed"
	"seikan/engine/foundation/advice"
	"seikan/engine/record"
)

// layout is the typed.Layout of messages that are a record.
type layout struct {
	top  *node
	bare bool // the messages have no number of a schema in front
}

// Fields implements typed.Layout.
func (l *layout) Fields() []typed.Field { return fieldsOf(l.top) }

func fieldsOf(n *node) []typed.Field {
	out := make([]typed.Field, len(n.fields))
	for i, f := range n.fields {
		out[i] = typed.Field{Name: f.name, Aliases: f.aliases, Type: f.node.arrowType(), Comment: f.doc, NotNull: !f.node.nullable()}
		out[i].Content = f.node.textContent()
		if value := f.node.withoutNull(); value != nil {
			out[i].Unit = changelog.DurationUnit(value.connect)
		}
		out[i].Mark = f.node.unapplied(false)
		out[i].Instants = f.node.has(isInstant) && !f.node.has(isLocalTime)
		if f.preset != nil {
			out[i].Default = fmt.Append(nil, f.preset)
		}
	}
	return out
}

// Reader implements typed.Layout.
func (l *layout) Reader(fields []int, into []arrays.Builder) (typed.Reader, error) {
	row := rowReader(l.top, fields, into)
	var m message
	return func(data []byte) ([]record.RowKind, error) {
		m.reset(data)
		err := row(&m)
		if err == nil && len(m.rest) > 0 {
			err = advice.Errorf("%d of %d bytes are left over, so the schema is not that of the message", len(m.rest), len(data))
		}
		if err != nil && l.bare && len(data) > 5 && data[0] == 0 {
			err = advice.Errorf("%w. If the messages were written with a schema registry, %s", err, advice.Set("schema_registry_url", ""))
		}
		return typed.Inserted, err
	}, nil
}

// rowReader returns how to append the fields of a record with the given indexes to builders, and skip the others.
func rowReader(n *node, fields []int, into []arrays.Builder) read {
	values := make([]read, len(n.fields))
	for i, at := range fields {
		values[at] = n.fields[at].node.reader(into[i])
	}
	for i, f := range n.fields {
		if values[i] == nil {
			values[i] = f.node.skip
		}
	}
	return func(m *message) error {
		for i, value := range values {
			err := value(m)
			if err == nil {
				continue
			}
			for at, b := range fields {
				if b > i {
					into[at].AppendNull()
				}
			}
			return advice.Errorf("%w, at byte %d of the message", inField(n.fields[i].name, err), advice.Plain(m.at()))
		}
		return nil
	}
}

// writing returns how to write the rows of a table as records of n.
func (n *node) writing(table *record.Schema) (*typed.Writing, error) {
	fields := make([]typed.Output, len(n.fields))
	for i, f := range n.fields {
		write, err := f.node.writer()
		if err != nil {
			return nil, inField(f.name, err)
		}
		fields[i] = typed.Output{Name: f.name, Type: f.node.arrowType(), Required: !f.node.nullable(), Append: write}
	}
	return typed.NewWriting(fields, table)
}
