//go:build kafka

package endtoend

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"seikan/appliance/testbed/kafkatopic"
	"seikan/appliance/testbed/parts"
)

// TestALiveCopyThroughKafka follows two tables into topics, which must have each change once, and those into tables. (P2)
func TestALiveCopyThroughKafka(t *testing.T) {
	t.Parallel()
	live(t, "topics", func(t *testing.T, name string, seed uint64) {
		broker := parts.Env(t, "kafka", "KAFKA_ADDR")["KAFKA_ADDR"]
		from := newSite(t, "postgres", name+"_from")
		to := newSite(t, "postgres", name+"_to")
		topics := newTopics(t, broker, name+"_")
		w := newWorkload(t, from, seed)
		proxies := map[string]*proxy{"source": from.through()}
		w.start()
		first := newLiveCopy(t, from.source(""), fmt.Sprintf(`Kafka { bootstrap.servers = %q, topic = "%s_${table_name}", format = debezium_json, semantics = EXACTLY_ONCE }`, broker, name), seed)
		second := newLiveCopy(t, fmt.Sprintf(`Kafka { bootstrap.servers = %q, start_mode = earliest, table_list = [
			{ topic = "%s_customers", format = debezium_json, schema { table = customers, primaryKey { name = pk, columnNames = [id] }, fields {
				id = bigint, code = int, name = string, balance = "decimal(12,2)", version = bigint, note = string, born = int } } },
			{ topic = "%[2]s_orders", format = debezium_json, schema { table = orders, primaryKey { name = pk, columnNames = [customer, number] }, fields {
				customer = int, number = int, item = string, at = timestamp, version = bigint, old = int } } } ] }`, broker, name), to.sink(""), seed+1)
		first.disturb(proxies)
		second.kill()
		w.finish()
		for table, topic := range topics {
			first.wait(func() string { return from.repeated(table, bytes.Join(messages(t, broker, topic), nil)) })
		}
		second.wait(func() string { return from.difference(to) })
		first.end()
		second.end()
	})
}

// newTopics creates a topic for each table. Its name is prefix and that of the table.
func newTopics(t *testing.T, broker, prefix string) map[string]string {
	t.Helper()
	client, err := kgo.NewClient(kgo.SeedBrokers(broker))
	if err != nil {
		t.Fatal(err)
	}
	topics := map[string]string{}
	t.Cleanup(client.Close)
	for table := range liveTables {
		topics[table] = prefix + table
		if err := kafkatopic.Create(t.Context(), client, 1, topics[table]); err != nil {
			t.Fatal(err)
		}
	}
	return topics
}
