//go:build kafka

package cli_test

import (
	"bytes"
	"compress/gzip"
	"io"
	"os"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"seikan/appliance/testbed/kafkatopic"
	"seikan/appliance/testbed/seeds"
)

func TestTopicsFillTablesWithForeignKeys(t *testing.T) {
	const tables = `CREATE TABLE users (id int PRIMARY KEY, born date, seen timestamptz);
		CREATE TABLE "Order Details" (id int PRIMARY KEY, user_id int REFERENCES users ON DELETE CASCADE);
		CREATE TABLE notes (id int PRIMARY KEY, detail int REFERENCES "Order Details" ON DELETE CASCADE DEFERRABLE INITIALLY DEFERRED);`
	r := newRelay(t, "linked", tables+`INSERT INTO users SELECT g, '0044-03-15 BC', '0044-03-15 12:00+00 BC' FROM generate_series(1, 30) g;
		INSERT INTO "Order Details" SELECT id, id FROM users; INSERT INTO notes SELECT id, id FROM users`,
		tables+"CREATE TABLE audits (user_id int REFERENCES users)")
	publisher := r.publish()
	r.source.exec(`DELETE FROM "Order Details" WHERE id <= 10; DELETE FROM users WHERE id <= 10`)
	applier := r.apply()
	r.equal(applier, "users", `"Order Details"`, "notes")
	r.stop(applier)
	r.source.exec(`INSERT INTO users VALUES (40); UPDATE "Order Details" SET user_id = 40; DELETE FROM users WHERE id < 40`)
	applier = r.apply()
	r.equal(applier, "users", `"Order Details"`, "notes")
	r.says(applier, "the foreign key of a table outside the job")
	r.stop(applier)
	r.stop(publisher)
}

func TestAddedPartitionsAreReportedOnBothSides(t *testing.T) {
	seeds.Variation(t)
	r := newRelay(t, "repartitioned", "CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t SELECT g, 0 FROM generate_series(1, 50) g", "")
	publisher := r.publish()
	applier := r.apply()
	r.equal(applier, "t")
	r.stop(applier)
	r.stop(publisher)
	if _, err := kadm.NewClient(r.client).UpdatePartitions(t.Context(), 5, r.source.name+".t"); err != nil {
		t.Fatal(err)
	}
	r.source.exec("UPDATE t SET v = 1")
	publisher = r.publish()
	r.says(publisher, "the topic has more partitions")
	applier = r.apply("--restart")
	r.says(applier, "the changes of a key are in several partitions")
	r.stop(applier)
	r.stop(publisher)

	r.topics += "_anew" // the remedy
	r.target.exec("TRUNCATE t")
	publisher = r.follow(r.source.url, r.topics, "--restart", "--set", "topic_partitions=5")
	r.source.exec("UPDATE t SET v = 2")
	applier = r.apply("--restart")
	r.equal(applier, "t")
	if said := publisher.err.String() + applier.err.String(); strings.Contains(said, "an old change") {
		t.Errorf("the remedy leaves a difference:\n%s", said)
	}
}

// testdata/debezium/record.sh has recorded the messages.
func TestTheMessagesOfDebeziumFillEqualTables(t *testing.T) {
	read := func(name string) []byte {
		data, err := os.ReadFile("testdata/debezium/" + name)
		if err != nil {
			t.Fatal(err)
		}
		return data
	}
	schema := string(read("schema.sql"))
	r := newRelay(t, "debezium", schema+string(read("changes.sql")), schema)
	unpacked, err := gzip.NewReader(bytes.NewReader(read("messages.tsv.gz")))
	if err != nil {
		t.Fatal(err)
	}
	messages, err := io.ReadAll(unpacked)
	if err != nil {
		t.Fatal(err)
	}
	prefix := r.source.name
	if err := kafkatopic.Create(t.Context(), r.client, 1, prefix+".customers", prefix+".orders", prefix+".large"); err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(messages)) {
		fields := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
		message := &kgo.Record{Topic: strings.Replace(fields[0], "shop.public", prefix, 1), Key: []byte(fields[1])}
		if fields[2] != "" {
			message.Value = []byte(fields[2])
		}
		if err := r.client.ProduceSync(t.Context(), message).FirstErr(); err != nil {
			t.Fatal(err)
		}
	}
	applier := r.apply("--set", "dirty.max-count=5")
	r.source.exec("UPDATE large SET n = 1") // the five updates with a placeholder are rejected
	r.equal(applier, "customers", "orders", "large")
	r.says(applier, "rejected")
	r.stop(applier)
	r.equal(applier, "large")
}
