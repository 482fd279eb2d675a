package changelog

import (
	"bytes"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// dataParser finds the rows in messages of Canal and Maxwell: {"type":"UPDATE","data":{…},"old":{…}}. Either may be one row or a list.
// old only has the values that have changed.
type dataParser struct {
	tables  *tableSelector
	types   []byte // mysqlType of the last message
	form    rowForm
	data    [][]byte
	old     [][]byte
	message dataMessage
}

type dataMessage struct {
	kind, data, old, types, keys []byte
	name                         tableName
}

// parse implements parser.
func (p *dataParser) parse(m *plugin.Message, out *changes) error {
	e := &p.message
	*e = dataMessage{}
	if err := members(m.Value, func(name, value []byte) error {
		switch string(name) {
		case "type":
			e.kind = value
		case "data":
			e.data = value
		case "old":
			e.old = value
		case "database":
			e.name.database = value
		case "table":
			e.name.table = value
		case "mysqlType":
			e.types = value
		case "pkNames", "primary_key_columns":
			e.keys = value
		}
		return nil
	}); err != nil {
		return err
	}
	kind := strings.ToLower(unquote(e.kind))
	switch kind {
	case "query", "create", "cindex", "dindex", "init_ddl", "gtid", "xacommit", "mheartbeat", "tidb_watermark",
		"bootstrap-start", "bootstrap-complete", "table-create", "database-create", "database-alter": // neither rows nor columns change
		return nil
	case "alter", "erase", "rename", "ddl", "table-alter", "table-drop", "database-drop":
		p.tables.skippedDDL(m, kind, e.name)
		return nil
	}
	wanted, err := p.tables.wanted(m.Topic, e.name)
	if !wanted {
		return err
	}
	if p.data, err = rows(p.data, e.data); err == nil {
		p.old, err = rows(p.old, e.old)
	}
	if err != nil {
		return err
	}
	if p.form.columns == nil || !bytes.Equal(p.types, e.types) {
		p.types = bytes.Clone(e.types)
		p.form = out.values.mysql(e.types)
	}
	switch kind {
	case "insert", "bootstrap-insert", "init", "delete", "update":
		if len(p.data) == 0 {
			return advice.Errorf("data is missing in a message with type = %q", advice.Value(kind))
		}
	case "truncate":
		return errTruncate
	case "":
		return advice.Errorf("type is missing; expected INSERT, UPDATE or DELETE")
	default:
		return advice.Errorf("type is %.40q; expected INSERT, UPDATE or DELETE", advice.Value(kind))
	}
	for i, row := range p.data {
		switch {
		case kind == "delete":
			err = out.add(record.Delete, row, &p.form)
		case kind != "update":
			err = out.add(record.Insert, row, &p.form)
		case i >= len(p.old) || isNull(p.old[i]):
			err = out.add(record.UpdateAfter, row, &p.form)
		default:
			err = p.update(p.old[i], row, out)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (p *dataParser) update(old, row []byte, out *changes) error {
	before, after, err := out.updateKinds(old, row, p.message.keys)
	if err != nil {
		return err
	}
	if err := out.addOld(before, row, old, &p.form); err != nil {
		return err
	}
	return out.add(after, row, &p.form)
}

// members calls f for each member of a message that is a JSON object.
func members(message []byte, f func(name, value []byte) error) error {
	message = textOf(message)
	end, err := textvalue.JSONMembers(message, textvalue.SkipSpace(message, 0), f)
	if err != nil {
		return advice.Errorf("%w (character %d of the message)", err, end+1)
	}
	end = textvalue.SkipSpace(message, end)
	if end < len(message) {
		return advice.Errorf("JSON has %.20q after its end", advice.Value(message[end:]))
	}
	return nil
}

// rows returns the rows in value, which is a row, a list of rows or null. It uses the memory of dst.
func rows(dst [][]byte, value []byte) ([][]byte, error) {
	dst = dst[:0]
	switch {
	case isNull(value):
		return dst, nil
	case value[0] != '[':
		return append(dst, value), nil
	}
	err := textvalue.JSONElements(value, func(row []byte) error {
		dst = append(dst, row)
		return nil
	})
	return dst, err
}
