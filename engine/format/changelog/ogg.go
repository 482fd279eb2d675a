package changelog

import (
	"bytes"
	"context"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// OGG is the format ogg_json, of Oracle GoldenGate.
type OGG struct{}

// Name implements plugin.MessageFormat.
func (OGG) Name() string { return "ogg_json" }

// ReadOptions implements plugin.MessageFormat.
func (OGG) ReadOptions() []option.Option { return append(textvalue.SourceFormatOptions(), tableFilter) }

// WriteOptions implements plugin.MessageFormat.
func (OGG) WriteOptions() []option.Option { return append(textvalue.FormatOptions(), MergeUpdate) }

// Reading implements plugin.MessageFormat.
func (OGG) Reading(_ context.Context, job plugin.Job, opts *option.Values, declared *record.Schema, _ string) (plugin.MessageReading, error) {
	return newTableReading(job, opts, declared, func(tables *tableSelector) parser {
		return &oggParser{tables: tables, written: dataParser{tables: tables}}
	})
}

// Writing implements plugin.MessageFormat. SeaTunnel writes the envelope of Canal.
func (OGG) Writing(_ context.Context, job plugin.Job, opts *option.Values, schema *record.Schema, _ string, part plugin.MessagePart) (plugin.MessageWriting, error) {
	return newWriting(job, opts, schema, part, dataEnvelope(schema, "es", textvalue.AppendInt))
}

// oggParser finds the rows in messages of GoldenGate's JSON formatters: {"op_type":"U","before":{…},"after":{…}}, or the members of the
// row beside op_type.
type oggParser struct {
	tables    *tableSelector
	qualified []byte     // table of the last message
	name      tableName  // its parts
	written   dataParser // for messages of a sink
}

// parse implements parser.
func (p *oggParser) parse(m *plugin.Message, out *changes) error {
	var op, before, after, keys, table []byte
	if err := members(m.Value, func(name, value []byte) error {
		switch string(name) {
		case "op_type":
			op = value
		case "before":
			before = value
		case "after":
			after = value
		case "table":
			table = value
		case "primary_keys":
			keys = value
		}
		return nil
	}); err != nil {
		return err
	}
	if op == nil {
		return p.written.parse(m, out)
	}
	if !bytes.Equal(table, p.qualified) {
		p.qualified, p.name = bytes.Clone(table), splitName(table)
	}
	if wanted, err := p.tables.wanted(m.Topic, p.name); !wanted {
		return err
	}
	kind, form := unquote(op), &out.values.text
	if row := textOf(m.Value); before == nil && after == nil && kind == "D" {
		before = row
	} else if before == nil && after == nil {
		after = row
	}
	switch {
	case kind == "T":
		return errTruncate
	case kind == "I" && !isNull(after):
		return out.add(record.Insert, after, form)
	case kind == "D" && !isNull(before):
		return out.add(record.Delete, before, form)
	case kind == "U" && !isNull(after):
		return p.update(before, after, keys, out)
	case kind == "I", kind == "D", kind == "U":
		return advice.Errorf("the row is missing in a message with op_type = %q", advice.Value(kind))
	default:
		return advice.Errorf("op_type is %.20q; expected one of I, U, D", advice.Value(kind))
	}
}

// update adds the rows of an update. after may lack values that have not changed.
func (p *oggParser) update(before, after, keys []byte, out *changes) error {
	v := out.values
	found := make([]bool, len(v.columns))
	for _, row := range [][]byte{before, after} {
		if isNull(row) {
			continue
		}
		if _, err := textvalue.JSONMembers(row, 0, func(name, _ []byte) error {
			if i := v.names.Column(name); i >= 0 {
				found[i] = true
			}
			return nil
		}); err != nil {
			return err
		}
	}
	for i, ok := range found {
		if !ok {
			return advice.Errorf("column %q is missing in an update; make GoldenGate send all columns (LOGALLSUPCOLS, NOCOMPRESSUPDATES)",
				advice.Column(v.columns[i].Name))
		}
	}
	if isNull(before) {
		return out.add(record.UpdateAfter, after, &v.text)
	}
	first, second, err := out.updateKinds(before, after, keys)
	if err != nil {
		return err
	}
	if err := out.addOld(first, after, before, &v.text); err != nil {
		return err
	}
	return out.addOld(second, before, after, &v.text)
}
