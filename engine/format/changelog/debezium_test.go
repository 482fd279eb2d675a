package changelog

import (
	"testing"

	"seikan/engine/format/formattest"
	"seikan/engine/record"
)

func TestDebeziumValuesOfMySQL(t *testing.T) {
	t.Parallel()
	schema := formattest.Schema(t, "id int", "name string", "price decimal(10,2)", "made date", "opens time", "sold timestamp", "sold6 timestamp",
		"changed timestamp", "active boolean", "data bytes", "flags int")
	d := decoderOf(t, Debezium{}, "", schema)
	row := func(price, name string) string {
		return `{"id":7,"name":"` + name + `","price":` + price + `,"made":"2024-01-01","opens":"08:30:00","sold":"2024-01-01T10:00:00.123",` +
			`"sold6":"2024-01-01T10:00:00.123456","changed":"2024-01-01T10:00:00","active":true,"data":"AQID","flags":517}`
	}
	check(t, decode(t, d, schema, sample(t, "debezium/mysql-insert"), sample(t, "debezium/mysql-update"), value("")),
		"0 +I "+row("-1234.56", "pen"), "1 -U "+row("-1234.56", "pen"), "1 +U "+row("1500.00", "pencil"))
	t.Run("without schema", func(t *testing.T) {
		schema := formattest.Schema(t, "id int", "price decimal(10,2)", "made date", "opens time", "sold timestamp", "sold6 timestamp", "changed timestamp")
		d := decoderOf(t, Debezium{}, "", schema)
		check(t, decode(t, d, schema, sample(t, "debezium/mysql-no-schema"), sample(t, "debezium/mysql-insert")),
			`0 +I {"id":7,"price":1500.00,"made":"2024-01-01","opens":"08:30:00","sold":"2024-01-01T10:00:00.123","sold6":"2024-01-01T10:00:00.123456","changed":"2024-01-01T10:00:00"}`,
			`1 +I {"id":7,"price":-1234.56,"made":"2024-01-01","opens":"08:30:00","sold":"2024-01-01T10:00:00.123","sold6":"2024-01-01T10:00:00.123456","changed":"2024-01-01T10:00:00"}`)
	})
}

func TestDebeziumMessagesOfPostgreSQL(t *testing.T) {
	t.Parallel()
	schema := formattest.Schema(t, "id bigint", "note string", "amount decimal(10,2)", "days array<date>", "at time")
	check(t, decode(t, decoderOf(t, Debezium{}, "", schema), schema,
		sample(t, "debezium/postgresql-update-key-only"),
		sample(t, "debezium/postgresql-delete"),
		sample(t, "debezium/postgresql-unavailable"),
		sample(t, "debezium/postgresql-truncate"),
		sample(t, "debezium/postgresql-message"),
		sample(t, "debezium/transaction"),
		sample(t, "debezium/heartbeat"),
		sample(t, "debezium/schema-change"),
		sample(t, "debezium/flattened-update"),
		sample(t, "debezium/flattened-delete")),
		`0 +U {"id":1,"note":"a","amount":1.50,"days":["2024-01-01",null],"at":"08:30:00"}`,
		`1 -D {"id":1,"note":null,"amount":null,"days":null,"at":null}`,
		`2 error: column "note": the message does not have the value…`,
		`3 error: the table was truncated at the source…`,
		`8 +U {"id":1,"note":"b","amount":2.50,"days":null,"at":null}`,
		`9 -D {"id":1,"note":null,"amount":null,"days":null,"at":null}`)
}

func TestDebeziumMessagesOfMongoDB(t *testing.T) {
	t.Parallel()
	schema := formattest.Schema(t, "_id string", "name string", "born timestamp", "visits bigint")
	remove := sample(t, "debezium/mongodb-delete")
	remove.Key = []byte(`{"id":"{\"$oid\": \"596e275826f08b2730779e1f\"}"}`)
	check(t, decode(t, decoderOf(t, Debezium{}, "", schema), schema, sample(t, "debezium/mongodb-update"), remove, sample(t, "debezium/mongodb-delete")),
		`0 +U {"_id":"596e275826f08b2730779e1f","name":"Anne","born":"2024-01-01T10:00:00.123","visits":12}`,
		`1 -D {"_id":"596e275826f08b2730779e1f","name":null,"born":null,"visits":null}`,
		`2 error: a delete without a before image…`)
}

func TestDebeziumSinkWritesWhatItsSourceReads(t *testing.T) {
	t.Parallel()
	schema := formattest.Schema(t, "id int", "price decimal(10,2)", "at timestamp")
	schema.PrimaryKey = &record.PrimaryKey{Columns: []string{"id"}}
	b := formattest.Batch(t, schema, "1|1.50|2024-01-01 10:00:00", "1|1.50|2024-01-01 10:00:00", "1|2.50|∅", "1|2.50|∅", "2|2.50|∅", "2|2.50|∅")
	defer b.Release()
	b.Kinds = []record.RowKind{record.Insert, record.UpdateBefore, record.UpdateAfter, record.UpdateBefore, record.UpdateAfter, record.Delete}
	rows := []string{`{"id":1,"price":1.50,"at":"2024-01-01T10:00:00"}`, `{"id":1,"price":2.50,"at":null}`, `{"id":2,"price":2.50,"at":null}`}
	for options, want := range map[string][]string{
		"": {"0 +I " + rows[0], "1 -D " + rows[0], "2 +I " + rows[1], "3 -D " + rows[1], "4 +I " + rows[2], "5 -D " + rows[2]},
		// The second update changes the key.
		"merge_update_event = true": {"0 +I " + rows[0], "1 -U " + rows[0], "1 +U " + rows[1], "2 -D " + rows[1], "3 +I " + rows[2], "4 -D " + rows[2]},
	} {
		check(t, decode(t, decoderOf(t, Debezium{}, "", schema), schema, encode(t, Debezium{}, options, b)...), want...)
	}
}
