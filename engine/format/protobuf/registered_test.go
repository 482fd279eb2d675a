//go:build kafka

package protobuf

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/sr"

	"seikan/appliance/testbed/parts"
	"seikan/engine/format/formattest"
	"seikan/engine/format/registry"
	"seikan/engine/plugin"
)

func TestSchemaOfRegistry(t *testing.T) {
	t.Parallel()
	url := parts.Env(t, "apicurio", "APICURIO_URL")["APICURIO_URL"]
	client, err := sr.NewClient(sr.URLs(url), sr.HTTPClient(&http.Client{Timeout: time.Minute})) // the first request is slow
	if err != nil {
		t.Fatal(err)
	}
	topic := fmt.Sprintf("protobuf-%d", time.Now().UnixNano())
	t.Cleanup(func() { client.DeleteSubject(context.Background(), topic+"-value", sr.SoftDelete) })
	b := formattest.Batch(t, formattest.Schema(t, "id bigint", "name string", "at timestamp", "tags array<string>", "r {x = int}", "m map<string,int>"),
		`1|Ann|2024-02-29 12:34:56.789|["a"]|{"x":1}|{"k":2}`, `2|∅|∅|[]|∅|{}`)
	write := func() []string {
		w, err := Messages{}.Writing(t.Context(), plugin.Job{ID: "1"}, formattest.Options(t, Messages{}.WriteOptions(), fmt.Sprintf("schema_registry_url = %q", url)), b.Schema, topic, plugin.ValuePart)
		if err != nil {
			t.Fatal(err)
		}
		values, rejected, err := formattest.EncodeWith(w, b)
		if err != nil || len(rejected) > 0 {
			t.Fatal(rejected, err)
		}
		return values
	}
	messages := append(write(), write()...) // the second time, the registry has the schema
	options := formattest.Options(t, Messages{}.ReadOptions(), fmt.Sprintf("schema_registry_url = %q", url))
	r, err := Messages{}.Reading(t.Context(), plugin.Job{ID: "1"}, options, nil, topic)
	if err != nil {
		t.Fatal(err)
	}
	for i, got := range formattest.Decode(t, r, messages...) {
		if want := string(formattest.AppendRow(nil, b, i%2)) + "\n"; got != want {
			t.Errorf("message %d\n got %s\nwant %s", i, got, want)
		}
	}
	id, _, err := registry.Split([]byte(messages[0]))
	if err != nil {
		t.Fatal(err)
	}
	if got := formattest.Decode(t, r, string(registry.Prefix(id))+"\x02\x08x")[0]; !strings.Contains(got, "the schema has no message at [4]") {
		t.Error(got)
	}
}
