package avro

import (
	"bytes"
	"encoding/binary"
	"slices"

	arrays "github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/format/changelog"
	"seikan/engine/format/typed"
	"seikan/engine/foundation/advice"
	"seikan/engine/record"
)

// changes is the typed.Layout of Debezium's change events: records with the row before and after the change.
type changes struct {
	event layout
	value *node // the record that a row is
}

// envelope returns the record of the rows if n is a change event, and nil otherwise.
func (n *node) envelope() *node {
	var before, after *node
	op := false
	for _, f := range n.fields {
		switch f.name {
		case "before":
			before = f.node.withoutNull()
		case "after":
			after = f.node.withoutNull()
		case "op":
			op = true
		}
	}
	if !op || after == nil || after.kind != recordKind || before != after {
		return nil
	}
	return after
}

// Fields implements typed.Layout. Debezium uses the timestamp of Kafka Connect for columns without a time zone.
func (c *changes) Fields() []typed.Field {
	fields := fieldsOf(c.value)
	for i, f := range c.value.fields {
		if f.node.has(func(n *node) bool { return n.connect == "org.apache.kafka.connect.data.Timestamp" }) {
			fields[i].Instants = false
		}
	}
	return fields
}

// Reader implements typed.Layout.
func (c *changes) Reader(fields []int, into []arrays.Builder) (typed.Reader, error) {
	row := rowReader(c.value, fields, into)
	var m message
	return func(data []byte) ([]record.RowKind, error) {
		m.reset(data)
		var has [2]bool // before, after
		rows, op := 0, ""
		for _, f := range c.event.top.fields {
			var err error
			at := slices.Index([]string{"before", "after"}, f.name)
			switch {
			case at >= 0:
				has[at], err = f.node.present(&m)
				if has[at] && err == nil {
					rows++
					image := m.rest
					err = row(&m)
					if err == nil && f.name == "after" {
						err = c.checkAvailable(image[:len(image)-len(m.rest)], fields)
					}
				}
			case f.name == "op":
				var text []byte
				var some bool
				some, err = f.node.present(&m)
				if some && err == nil {
					text, err = m.bytes()
				}
				op = string(text)
			default:
				err = f.node.skip(&m)
			}
			if err != nil {
				return unknown[:rows], inField(f.name, err)
			}
		}
		if op == "t" {
			return unknown[:rows], advice.Errorf("TRUNCATE: the rows in the target stay")
		}
		kinds, ok := kindsOf(op, has[0], has[1])
		if !ok {
			return unknown[:rows], advice.Errorf("a change event with op = %q has before: %t, after: %t",
				advice.Plain(op), advice.Plain(has[0]), advice.Plain(has[1]))
		}
		return kinds, nil
	}, nil
}

// unavailableNumbers is Debezium's placeholder in an array of integers.
var unavailableNumbers = func() (encoded []byte) {
	for _, c := range changelog.Placeholder {
		encoded = binary.AppendVarint(encoded, int64(c))
	}
	return encoded
}()

func hasPlaceholder(data []byte) bool {
	return changelog.HasPlaceholder(data) || bytes.Contains(data, unavailableNumbers)
}

// checkAvailable fails if one of some fields of a valid row has Debezium's placeholder for an unchanged value.
func (c *changes) checkAvailable(row []byte, fields []int) error {
	if !hasPlaceholder(row) {
		return nil
	}
	var m message
	m.reset(row)
	for i, f := range c.value.fields {
		value := m.rest
		if err := f.node.skip(&m); err != nil {
			return err
		}
		if slices.Contains(fields, i) && hasPlaceholder(value[:len(value)-len(m.rest)]) {
			return changelog.UnavailableError(f.name)
		}
	}
	return nil
}

var unknown = []record.RowKind{record.Insert, record.Insert}

var (
	updated   = []record.RowKind{record.UpdateBefore, record.UpdateAfter}
	onlyAfter = []record.RowKind{record.UpdateAfter}
	deleted   = []record.RowKind{record.Delete}
)

// kindsOf returns the kinds of the rows of a change event: create, read, update, delete or message.
func kindsOf(op string, before, after bool) ([]record.RowKind, bool) {
	switch {
	case (op == "c" || op == "r") && after && !before:
		return typed.Inserted, true
	case op == "u" && after && before:
		return updated, true
	case op == "u" && after: // the database does not log the old row
		return onlyAfter, true
	case op == "d" && before && !after:
		return deleted, true
	case op == "m" && !before && !after:
		return nil, true
	}
	return nil, false
}

// present reads which type of a union follows, and reports whether it is not null.
func (n *node) present(m *message) (bool, error) {
	if n.kind != unionKind {
		return true, nil
	}
	i, err := m.choice("type", len(n.members))
	return err == nil && n.members[i].kind != nullKind, err
}
