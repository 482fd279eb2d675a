package changelog

import (
	"slices"

	"seikan/engine/foundation/advice"
	"seikan/engine/record/textvalue"
)

// debeziumEvent has the parts of an event as JSON. They are nil if missing.
type debeziumEvent struct {
	before, after, source, op []byte
	control                   bool // the message is not about rows
	ddl                       bool // it is about a schema change
	name                      tableName
	// Columns that ExtractNewRecordState adds to rows.
	deleted, flatOp []byte
}

// envelope reports whether the message is an event, not just a row.
func (e *debeziumEvent) envelope() bool {
	hasSource := len(e.source) > 0 && e.source[0] == '{'
	return e.op != nil && (e.before != nil || e.after != nil || hasSource)
}

// read finds the parts of an event.
func (e *debeziumEvent) read(payload []byte) error {
	*e = debeziumEvent{}
	members := 0
	var status, transaction, ddl, tables, database, time bool
	end, err := textvalue.JSONMembers(payload, textvalue.SkipSpace(payload, 0), func(name, value []byte) error {
		members++
		switch string(name) {
		case "before":
			e.before = value
		case "after":
			e.after = value
		case "source":
			e.source = value
		case "op":
			e.op = value
		case "__deleted":
			e.deleted = value
		case "__op":
			e.flatOp = value
		case "__db":
			e.name.database = value
		case "__schema":
			e.name.schema = value
		case "__table", "__collection":
			e.name.table = value
		case "ts_ms":
			time = true
		case "status":
			status = true
		case "data_collections":
			transaction = true
		case "ddl":
			ddl = true
		case "databaseName":
			database = true
		case "tableChanges":
			tables = true
		}
		return nil
	})
	if err != nil {
		return advice.Errorf("%w (character %d of the payload)", err, end+1)
	}
	end = textvalue.SkipSpace(payload, end)
	if end < len(payload) {
		return advice.Errorf("JSON has %.20q after its end", advice.Value(payload[end:]))
	}
	heartbeat := time && members == 1
	hasSource := len(e.source) > 0 && e.source[0] == '{'
	namesObjects := tables || (database && hasSource) // early versions have no tableChanges
	e.ddl = e.op == nil && ddl && namesObjects
	isMarker := e.op == nil && (heartbeat || (status && transaction))
	isLogicalMessage := e.envelope() && string(e.op) == `"m"`
	e.control = e.ddl || isMarker || isLogicalMessage
	if hasSource && (e.ddl || e.envelope()) {
		return e.readSource()
	}
	return nil
}

// readSource finds the name of the table in source.
func (e *debeziumEvent) readSource() error {
	_, err := textvalue.JSONMembers(e.source, 0, func(name, value []byte) error {
		switch string(name) {
		case "db":
			e.name.database = value
		case "schema":
			e.name.schema = value
		case "table", "collection":
			e.name.table = value
		}
		return nil
	})
	if err != nil {
		return advice.Errorf("source: %w", err)
	}
	return nil
}

// IsDebezium reports whether some names are those of the members of Debezium's change events, with or without their schema.
func IsDebezium(members []string) bool {
	has := func(name string) bool { return slices.Contains(members, name) }
	if len(members) == 2 {
		return has("schema") && has("payload")
	}
	return has("op") && has("after") && has("source")
}
