package changelog

import (
	"slices"

	"seikan/engine/foundation/advice"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// debeziumParser finds the rows in messages of Debezium: change events, and the rows that its ExtractNewRecordState makes of them.
type debeziumParser struct {
	decimals string // decimal.handling.mode, or "" if unknown
	tables   *tableSelector
	inferred bool // the columns are those of some messages, and not a choice of the user

	messages connectMessages
	keys     connectMessages
	schema   *connectType // of form
	form     rowForm
	known    bool                              // form is set
	checked  struct{ value, key *connectType } // the last schemas that reportDrift has seen
	event    debeziumEvent
}

// parse implements parser.
func (p *debeziumParser) parse(m *plugin.Message, out *changes) error {
	payload, schema, err := p.messages.open(m.Value)
	if err != nil || isNull(payload) {
		return err
	}
	if !p.known || schema != p.schema {
		p.schema = schema
		p.form = p.formFor(schema, out.values)
		p.known = true
	}
	e := &p.event
	if err := e.read(payload); err != nil {
		return err
	}
	if e.ddl {
		p.tables.skippedDDL(m, "ddl", e.name)
	}
	if e.control {
		return nil
	}
	if wanted, err := p.tables.wanted(m.Topic, e.name); !wanted {
		return err
	}
	if p.inferred {
		p.reportDrift(m, schema, out.values)
	}
	if !e.envelope() {
		return p.flat(payload, e, out)
	}
	if err := e.documents(); err != nil {
		return err
	}
	if HasPlaceholder(payload) {
		if e.before, e.after, err = restore(e.before, e.after, out.values); err != nil {
			return err
		}
	}
	op := unquote(e.op)
	switch op {
	case "c", "r":
		if isNull(e.after) {
			return advice.Errorf("after is missing in a message with op = %q", advice.Value(op))
		}
		return out.add(record.Insert, e.after, &p.form)
	case "u":
		if isNull(e.after) {
			return errNoAfter
		}
		if !isNull(e.before) {
			if err := out.add(record.UpdateBefore, e.before, &p.form); err != nil {
				return err
			}
		}
		return out.add(record.UpdateAfter, e.after, &p.form)
	case "d":
		if isNull(e.before) {
			return p.deleteKey(m.Key, out)
		}
		return out.add(record.Delete, e.before, &p.form)
	case "t":
		return errTruncate
	}
	return advice.Errorf("op is %.20q; expected one of c, r, u, d", advice.Value(op))
}

var (
	errTruncate = advice.Errorf("the table was truncated at the source, which is not passed on: delete the rows in the " +
		"target if necessary, " +
		"and let the messages be skipped")
	errNoBefore = advice.Errorf("a delete without a before image, in a message without a key; for PostgreSQL, set " +
		"REPLICA IDENTITY FULL for the table")
	errNoAfter = advice.Errorf("an update without an after image; for MongoDB, set capture.mode = " +
		"change_streams_update_full in the Debezium connector")
)

func isNull(value []byte) bool { return len(value) == 0 || value[0] == 'n' }

// unquote returns the text of a short JSON string.
func unquote(value []byte) string {
	if len(value) < 2 || value[0] != '"' {
		return string(value)
	}
	return string(value[1 : len(value)-1])
}

// flat adds a row of ExtractNewRecordState.
func (p *debeziumParser) flat(row []byte, e *debeziumEvent, out *changes) error {
	op := unquote(e.flatOp)
	if unquote(e.deleted) == "true" {
		op = "d"
	}
	kind := record.Insert
	switch op {
	case "u":
		kind = record.UpdateAfter
	case "d":
		kind = record.Delete
	case "t":
		return errTruncate
	}
	if HasPlaceholder(row) {
		var err error
		if _, row, err = restore(nil, row, out.values); err != nil {
			return err
		}
	}
	return out.add(kind, row, &p.form)
}

// formFor returns the form of rows in messages with the given schema, or without one.
func (p *debeziumParser) formFor(schema *connectType, v *values) rowForm {
	if row := rowType(schema); row != nil {
		return v.described(row)
	}
	return v.rowForm(func(c record.Column) form {
		switch {
		case c.Type.Kind != record.Decimal || p.decimals == "":
			return form{}
		case p.decimals == "precise":
			return form{kind: unscaled, scale: c.Type.Scale}
		}
		return form{kind: text}
	})
}

// rowType returns the type of the rows in messages with the given schema, or nil if it is not there.
func rowType(schema *connectType) *connectType {
	if schema == nil || schema.Type != "struct" {
		return nil
	}
	for _, name := range []string{"after", "before"} {
		if row := schema.field(name); row != nil && row.Type == "struct" {
			return row
		}
	}
	if schema.field("op") != nil && schema.field("source") != nil {
		return nil
	}
	row := *schema
	row.Fields = slices.DeleteFunc(slices.Clone(schema.Fields), func(f connectType) bool { return f.Field == "__deleted" || f.Field == "__op" })
	return &row
}

// deleteKey adds a delete of which only the key is known.
func (p *debeziumParser) deleteKey(key []byte, out *changes) error {
	if len(key) == 0 {
		return errNoBefore
	}
	payload, schema, err := p.keys.open(key)
	if err != nil {
		return advice.Errorf("key of the message: %w", err)
	}
	if isNull(payload) || payload[0] != '{' {
		return errNoBefore
	}
	var id []byte
	if _, err := textvalue.JSONMembers(payload, 0, func(name, value []byte) error {
		if string(name) == "id" {
			id = value
		}
		return nil
	}); err != nil {
		return advice.Errorf("key of the message: %w", err)
	}
	if id != nil && out.values.has("_id") && !out.values.has("id") { // MongoDB
		if id, err = document(id); err != nil {
			return err
		}
		payload = append(append([]byte(`{"_id":`), id...), '}')
	}
	form := &out.values.unknown
	if schema != nil {
		described := out.values.described(schema)
		form = &described
	}
	return out.add(record.Delete, payload, form)
}
