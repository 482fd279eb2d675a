//go:build kafka

package kafka

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"seikan/engine/plugin"
)

func TestATablePerTopicHasTheColumnsOfBothEnds(t *testing.T) {
	t.Parallel()
	b := shared(t)
	prefix := b.topic(1) // it stays empty
	topic := prefix + ".sales.orders"
	b.create(topic, 2)
	block := fmt.Sprintf(`topic = "%s.*", pattern = true, table_per_topic = true, topic_prefix = %q, format = debezium_json`, prefix, prefix)
	if _, err := b.open(plugin.Job{}, block); err == nil || !strings.Contains(err.Error(), "no message with a schema") {
		t.Errorf("without messages: %v", err)
	}
	const old = `{"schema":{"type":"struct","fields":[{"field":"id","type":"int32"},{"field":"gone","type":"string"}]},"payload":{"id":1}}`
	b.send(topic, 0, slices.Repeat([]string{old}, 3*endMessages)...)
	g := &target{t: t, broker: b.address, topic: topic}
	g.written(t, "format = debezium_json, debezium_embed_schema = true, partition_key_fields = [id]", batch(t, `{"id":2}`))

	tables := b.source(plugin.Job{}, block).Tables()
	first := tables[0]
	got := fmt.Sprintln(len(tables), first.Table(), first.Names(), first.Columns[0].Type.Text(), first.PrimaryKey.Columns)
	if got != "1 sales_orders [id gone region headers at partition] bigint [id]\n" {
		t.Error(got)
	}
}
