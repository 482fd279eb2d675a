package changelog

import (
	"strings"
	"testing"

	"seikan/engine/format/formattest"
	"seikan/engine/format/json"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

func tombstone(key string) plugin.Message { return plugin.Message{Key: []byte(key)} }

func keyed(key, text string) plugin.Message {
	return plugin.Message{Key: []byte(key), Value: []byte(text)}
}

func keyedSchema(t *testing.T) *record.Schema {
	schema := formattest.Schema(t, "id int", "name string")
	schema.PrimaryKey = &record.PrimaryKey{Columns: []string{"id"}}
	return schema
}

func TestTombstonesWarnUnlessTheyFollowTheirDelete(t *testing.T) {
	t.Parallel()
	schema := keyedSchema(t)
	insert := keyed("1", `{"id":1}`)
	remove := keyed("1", `{"op":"d","before":{"id":1}}`)
	for name, c := range map[string]struct {
		options           string
		before, tombstone plugin.Message
		warns             bool
	}{
		"after an insert":      {"", insert, tombstone("1"), true},
		"in an envelope":       {"", insert, keyed("1", `{"schema":null,"payload":null}`), true},
		"after its delete":     {"", remove, tombstone("1"), false},
		"after another delete": {"", remove, tombstone("2"), true},
		"skip":                 {"on_tombstone = skip", insert, tombstone("1"), false},
	} {
		for _, batches := range [][][]plugin.Message{{{c.before, c.tombstone}}, {{c.before}, {c.tombstone}}} {
			d, log := loggedDecoder(t, Debezium{}, c.options, schema)
			var rows []string
			for _, messages := range batches {
				rows = append(rows, decode(t, d, schema, messages...)...)
			}
			if len(rows) != 1 || log.Has("WARN", "on_tombstone") != c.warns {
				t.Errorf("%s, %d batches: rows %q, log %q", name, len(batches), rows, log)
			}
		}
	}
}

func TestTombstonesDeleteByTheirKey(t *testing.T) {
	t.Parallel()
	schema := keyedSchema(t)
	for _, f := range []plugin.MessageFormat{json.Messages{}, Debezium{}, Connect{}} {
		d, _ := loggedDecoder(t, f, "on_tombstone = delete", schema)
		check(t, decode(t, d, schema, value(`{"id":1,"name":"ann"}`), tombstone(`{"name":"ann"}`), tombstone(`{"id":1}`), tombstone(`{"id":"x"}`),
			tombstone("1"), tombstone(""), keyed(`{"id":1}`, "")),
			`0 +I {"id":1,"name":"ann"}`, "1 error: the key of a tombstone…", `2 -D {"id":1,"name":null}`, `3 error: column "id"…`,
			"4 error: the key of a tombstone…", "5 error: the key of a tombstone…", "6 error: the value is empty…")
	}
	d, _ := loggedDecoder(t, Debezium{}, "on_tombstone = delete", schema)
	check(t, decode(t, d, schema, tombstone(`{"schema":{"type":"struct","fields":[{"field":"id","type":"int32"}]},"payload":{"id":2}}`)), `0 -D {"id":2,"name":null}`)
}

func TestTombstonesThatCannotIdentifyARowAreRefused(t *testing.T) {
	t.Parallel()
	for want, c := range map[string]struct {
		format  plugin.MessageFormat
		options string
		schema  *record.Schema
	}{
		"needs the format":      {Canal{}, "", keyedSchema(t)},
		"excludes table_filter": {Debezium{}, "debezium_record_table_filter { table_name = t }", keyedSchema(t)},
		"needs a primaryKey":    {Debezium{}, "", formattest.Schema(t, "id int")},
	} {
		if _, _, err := loggedReading(t, c.format, "on_tombstone = delete\n"+c.options, c.schema); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
