package seatunneldiff

import (
	"strings"
	"testing"
	"time"

	"seikan/engine/jobfile/conf"
	"seikan/engine/record"
)

// The cases were run on SeaTunnel 2.3.8.
func TestWhatSeaTunnelLosesOfAnInputIsNamed(t *testing.T) {
	table := &record.Schema{PrimaryKey: &record.PrimaryKey{Columns: []string{"id"}}, Columns: []record.Column{
		{Name: "id", Type: record.Of(record.Int), Origin: record.Origin{Source: "int"}},
		{Name: "state", Type: record.Of(record.Boolean), Origin: record.Origin{Source: "tinyint(1)"}},
		{Name: "ratio", Type: record.Of(record.Float)},
		{Name: "note", Type: record.Of(record.String), Origin: record.Origin{Source: "text"}},
	}}
	const mysql = `plugin_name = Jdbc, url = "jdbc:mysql://db/shop"`
	const postgres = `plugin_name = Jdbc, url = "jdbc:postgresql://db/shop"`
	const exact = `plugin_name = Jdbc, url = "jdbc:mysql://db/shop?tinyInt1isBit=false&useServerPrepStmts=true"`
	const files = `plugin_name = LocalFile, file_format_type = `
	const kafka = `plugin_name = Kafka`
	const schema = `, schema { fields { id = int } }`
	const inserts = postgres + `, enable_upsert = false`
	for _, c := range []struct{ from, kind, block, want string }{
		{from: kafka + schema, want: "json-names json-numbers"},
		{from: files + "json" + schema, want: "json-names json-numbers"},
		{from: files + "csv" + schema},
		{postgres, transform, `plugin_name = JsonPath, columns = [{path = "$.a"}]`, "json-numbers"},
		{postgres, transform, `plugin_name = JsonPath, columns = [{path = "$.a", dest_type = int}]`, ""},
		{kafka, sink, files + "json", "kafka-content"},
		{kafka, sink, kafka, "kafka-content"},
		{kafka, sink, kafka + ", format = text", ""},
		{kafka + ", format = text" + schema, sink, kafka, ""},
		{from: files + `orc, file_filter_pattern = ".*\\.orc"`, want: "file-patterns"},
		{from: files + `orc, file_filter_pattern = "a.*c$"`, want: "file-patterns"},
		{from: files + `orc, file_filter_pattern = "^a.*.orc"`},
		{from: mysql, want: "mysql-booleans state mysql-floats ratio"},
		{from: mysql + ", int_type_narrowing = false", want: "mysql-floats ratio"},
		{from: exact},
		{postgres, sink, mysql, ""},
		{files + "orc", sink, inserts, "repeated-keys"},
		{postgres, sink, inserts + ", primary_keys = [note]", "repeated-keys"},
		{postgres, sink, inserts + ", primary_keys = [id]", ""},
		{postgres, sink, inserts, ""},
		{postgres, sink, postgres + ", primary_keys = [id, note]", "null-keys note"},
	} {
		from := parseBlock(t, c.from)
		origin := step{block: from}.word("plugin_name")
		first := step{machine: machine{zone: time.UTC, compatible: true}, kind: source, name: origin, block: from, table: table,
			origin: origin, originBlock: from}
		steps := []step{first}
		if c.kind != "" {
			next := first
			next.kind = c.kind
			next.target.Columns = []record.Column{{Name: "id", NotNull: true}, {Name: "NOTE"}}
			next.block = parseBlock(t, c.block)
			next.name = next.word("plugin_name")
			steps = append(steps, next)
		}
		var got []string
		for _, f := range find(steps, ofInputs) {
			got = append(append(got, f.ID), f.Columns...)
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s to %s: got %q, want %q", c.from, c.block, got, c.want)
		}
	}
}

func parseBlock(t *testing.T, text string) *conf.Node {
	t.Helper()
	block, err := conf.Parse("job.conf", []byte(text), conf.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return block
}
