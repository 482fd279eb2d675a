//go:build kafka

package avro

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/twmb/avro"
	"github.com/twmb/franz-go/pkg/sr"

	"seikan/appliance/testbed/parts"
	"seikan/engine/format/formattest"
	"seikan/engine/format/registry"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// topic returns a client of the real registry, a topic of its own for the test, and the options that name the registry.
func topic(t *testing.T) (client *sr.Client, name, options string) {
	t.Helper()
	url := parts.Env(t, "apicurio", "APICURIO_URL")["APICURIO_URL"]
	client, err := sr.NewClient(sr.URLs(url), sr.HTTPClient(&http.Client{Timeout: time.Minute})) // the first request is slow
	if err != nil {
		t.Fatal(err)
	}
	name = fmt.Sprintf("avro-%s-%d", t.Name(), time.Now().UnixNano())
	t.Cleanup(func() { client.DeleteSubject(context.Background(), name+"-value", sr.SoftDelete) })
	return client, name, fmt.Sprintf("schema_registry_url = %q\n", url)
}

func readTopic(t *testing.T, options, topic string, declared *record.Schema) plugin.MessageReading {
	t.Helper()
	r, err := Messages{}.Reading(t.Context(), plugin.Job{ID: "1"}, formattest.Options(t, Messages{}.ReadOptions(), options), declared, topic)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func writeTopic(t *testing.T, options, topic string, b *record.Batch) ([]string, error) {
	t.Helper()
	w, err := Messages{}.Writing(t.Context(), plugin.Job{ID: "1"}, formattest.Options(t, Messages{}.WriteOptions(), options), b.Schema, topic, plugin.ValuePart)
	if err != nil {
		return nil, err
	}
	values, rejected, err := formattest.EncodeWith(w, b)
	if len(rejected) > 0 {
		t.Error(rejected)
	}
	return values, err
}

// add registers a schema as another program would, and returns how to write messages with it.
func add(t *testing.T, client *sr.Client, subject, text string) func(value any) string {
	t.Helper()
	id, err := client.RegisterSchema(t.Context(), subject, sr.Schema{Schema: text}, -1, -1)
	if err != nil {
		t.Fatal(err)
	}
	schema := avro.MustParse(text)
	return func(value any) string {
		out, err := schema.AppendEncode(registry.Prefix(id), value)
		if err != nil {
			t.Fatal(err)
		}
		return string(out)
	}
}

func expect(t *testing.T, got []string, want ...string) {
	t.Helper()
	if len(got) != len(want) {
		t.Fatalf("%d messages: %q", len(got), got)
	}
	for i, w := range want {
		if !strings.Contains(got[i], w) || (w == "" && got[i] != "") {
			t.Errorf("message %d\n got %s\nwant %s", i, got[i], w)
		}
	}
}

func TestColumnsComeFromRegistry(t *testing.T) {
	t.Parallel()
	_, topic, options := topic(t)
	schema := formattest.Schema(t, "id bigint", "name string", "price decimal(8,2)", "at timestamp")
	first, err := writeTopic(t, options, topic, formattest.Batch(t, schema, "1|Ann|1.50|2024-02-29 12:34:56.789012", "2|∅|∅|∅"))
	if err != nil {
		t.Fatal(err)
	}
	wider := formattest.Schema(t, "name string", "id bigint", "color string")
	second, err := writeTopic(t, options, topic, formattest.Batch(t, wider, "Bo|3|red"))
	if err != nil {
		t.Fatal(err)
	}
	r := readTopic(t, options, topic, nil)
	if got := strings.Join(r.Schema().Names(), " "); got != "id name price at color" {
		t.Errorf("columns %s", got)
	}
	got := formattest.Decode(t, r, first[0], second[0], first[1], "\x00\x7f\xff\xff\xff\x00", "x", "", first[0])
	expect(t, got,
		`{"id":1,"name":"Ann","price":1.50,"at":"2024-02-29T12:34:56.789012","color":null}`,
		`{"id":3,"name":"Bo","price":null,"at":null,"color":"red"}`,
		`{"id":2,"name":null,"price":null,"at":null,"color":null}`,
		`has no schema 2147483647`,
		`does not begin with a schema ID`,
		``,
		`{"id":1,"name":"Ann"`)
	if _, err := writeTopic(t, options+"schema_registry_register = false", topic, formattest.Batch(t, formattest.Schema(t, "size int"), "1")); err == nil || !strings.Contains(err.Error(), `no field for column "size"`) {
		t.Errorf("error %v", err)
	}
	if _, err := writeTopic(t, options, topic, formattest.Batch(t, formattest.Schema(t, "id boolean"), "true")); err == nil || !retry.IsPermanent(err) || !strings.Contains(err.Error(), `field "id"`) {
		t.Errorf("error %v", err)
	}
}

func TestRenamedAndNewFields(t *testing.T) {
	t.Parallel()
	client, topic, options := topic(t)
	old := add(t, client, topic+"-value", `{"type":"record","name":"p","fields":[{"name":"id","type":"int"},{"name":"nick","type":"string"}]}`)
	current := add(t, client, topic+"-value", `{"type":"record","name":"p","fields":[{"name":"id","type":"long"},
		{"name":"name","type":"string","aliases":["nick"]},{"name":"level","type":"int","default":7}]}`)
	messages := []string{old(map[string]any{"id": 1, "nick": "a"}), current(map[string]any{"id": 1 << 40, "name": "b", "level": 1})}
	expect(t, formattest.Decode(t, readTopic(t, options, topic, nil), messages...), `{"id":1,"name":"a","level":7}`, `{"id":1099511627776,"name":"b","level":1}`)
	declared := formattest.Schema(t, "nick string", "id string")
	expect(t, formattest.Decode(t, readTopic(t, options, topic, declared), messages...), `{"nick":"a","id":"1"}`, `{"nick":"b","id":"1099511627776"}`)
}

func TestDebeziumEvents(t *testing.T) {
	t.Parallel()
	client, topic, options := topic(t)
	event := add(t, client, topic+"-value", `{"type":"record","name":"Envelope","namespace":"shop.orders","fields":[
		{"name":"before","type":["null",{"type":"record","name":"Value","fields":[{"name":"id","type":"int"},
			{"name":"at","type":["null",{"type":"long","connect.version":1,"connect.name":"io.debezium.time.MicroTimestamp"}],"default":null}]}],"default":null},
		{"name":"after","type":["null","Value"],"default":null},
		{"name":"source","type":{"type":"record","name":"Source","fields":[{"name":"db","type":"string"}]}},
		{"name":"op","type":"string"},{"name":"ts_ms","type":["null","long"],"default":null}]}`)
	row := func(id int) map[string]any { return map[string]any{"id": id, "at": int64(id) * 1_000_000} }
	change := func(op string, before, after any) string {
		return event(map[string]any{"before": before, "after": after, "op": op, "source": map[string]any{"db": "shop"}})
	}
	got := formattest.Decode(t, readTopic(t, options, topic, nil),
		change("r", nil, row(1)), change("u", row(1), row(2)), change("d", row(2), nil), "", change("u", nil, row(3)), change("t", nil, nil), change("d", nil, nil))
	expect(t, got,
		`+I {"id":1,"at":"1970-01-01T00:00:01"}`,
		"-U {\"id\":1,\"at\":\"1970-01-01T00:00:01\"}\n+U {\"id\":2,\"at\":\"1970-01-01T00:00:02\"}",
		`-D {"id":2,"at":"1970-01-01T00:00:02"}`, ``, `+U {"id":3`, `TRUNCATE`, `a change event with op = "d" has before: false`)
}

func TestDebeziumsPlaceholderIsNoValue(t *testing.T) {
	t.Parallel()
	client, topic, options := topic(t)
	event := add(t, client, topic+"-value", `{"type":"record","name":"Envelope","namespace":"shop.notes","fields":[
		{"name":"before","type":["null",{"type":"record","name":"Value","fields":[{"name":"id","type":"int"},{"name":"body","type":"string"}]}],"default":null},
		{"name":"after","type":["null","Value"],"default":null},
		{"name":"source","type":{"type":"record","name":"Source","fields":[{"name":"db","type":"string"}]}},
		{"name":"op","type":"string"}]}`)
	update := func(body string) string {
		return event(map[string]any{"after": map[string]any{"id": 1, "body": body}, "op": "u", "source": map[string]any{"db": "shop"}})
	}
	got := formattest.Decode(t, readTopic(t, options, topic, nil), update("__debezium_unavailable_value"), update("new"))
	expect(t, got, `column "body": the message does not have the value`, `+U {"id":1,"body":"new"}`)
}
