//go:build kafka

package cli_test

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"seikan/appliance/testbed/parts"
)

// relay follows a database into topics, and these into another database.
type relay struct {
	*bench
	source, target postgresDatabase
	topics         string // URL
	client         *kgo.Client
}

func newRelay(t *testing.T, name, source, target string) *relay {
	r := &relay{bench: newBench(t), source: newPostgres(t, name, source), target: newPostgres(t, name+"_to", target)}
	broker := parts.Env(t, "kafka", "KAFKA_ADDR")["KAFKA_ADDR"]
	r.topics = "kafka://" + broker + "/" + r.source.name
	var err error
	if r.client, err = kgo.NewClient(kgo.SeedBrokers(broker)); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(r.client.Close)
	return r
}

func (r *relay) follow(args ...string) *process {
	p := r.start(append([]string{"copy", "--follow", "--set", "checkpoint.interval=300"}, args...)...)
	r.says(p, "Following the changes")
	return p
}

func (r *relay) publish() *process {
	return r.follow(r.source.url, r.topics, "--set", "topic_partitions=3")
}

func (r *relay) apply(flags ...string) *process {
	return r.follow(append(flags, r.topics, r.target.url, "--set", "partition-discovery.interval-millis=500")...)
}

func (r *relay) says(p *process, text string) {
	r.t.Helper()
	p.waitFor(text, func() bool { return strings.Contains(p.err.String(), text) })
}

func (r *relay) stop(p *process) {
	r.t.Helper()
	p.signal(os.Interrupt)
	if ended := p.wait(); !strings.Contains(ended.err, "The same command resumes") {
		r.t.Fatal(ended.err)
	}
}

// equal waits until the rows of some tables are the same in both databases, apart from those with a negative id.
func (r *relay) equal(p *process, tables ...string) {
	r.t.Helper()
	for _, table := range tables {
		rows := "SELECT coalesce(string_agg(t::text, ' ' ORDER BY id), '') FROM " + table + " t WHERE id >= 0"
		want := r.source.value(rows)
		p.waitFor("an equal table "+table, func() bool {
			return r.target.value("SELECT (to_regclass('"+table+"') IS NOT NULL)::text") == "true" && r.target.value(rows) == want
		})
	}
}

// operations reads n messages of a table, and returns their operations by key.
func (r *relay) operations(table string, n int) map[int]string {
	ctx, cancel := context.WithTimeout(r.t.Context(), patience)
	defer cancel()
	r.client.AddConsumeTopics(r.source.name + "." + table)
	byKey := map[int]string{}
	for n > 0 && ctx.Err() == nil {
		for _, m := range r.client.PollFetches(ctx).Records() {
			var key struct{ Payload struct{ ID int } }
			var value struct{ Payload struct{ Op string } }
			if json.Unmarshal(m.Key, &key) != nil || json.Unmarshal(m.Value, &value) != nil {
				r.t.Fatalf("key %s, value %s", m.Key, m.Value)
			}
			byKey[key.Payload.ID] += value.Payload.Op
			n--
		}
	}
	return byKey
}

// expire deletes the messages of a table.
func (r *relay) expire(table string) {
	admin := kadm.NewClient(r.client)
	ends, err := admin.ListEndOffsets(r.t.Context(), r.source.name+"."+table)
	if err != nil {
		r.t.Fatal(err)
	}
	if deleted, err := admin.DeleteRecords(r.t.Context(), ends.Offsets()); err != nil || deleted.Error() != nil {
		r.t.Fatal(err, deleted)
	}
}

func TestChangesPassThroughTopics(t *testing.T) {
	const quiet = "CREATE TABLE quiet (id int PRIMARY KEY);"
	r := newRelay(t, "relayed", quiet+`INSERT INTO quiet VALUES (1);
		CREATE TABLE orders (id int PRIMARY KEY, name text NOT NULL, price numeric(30,4), day date, at timestamp, instant timestamptz,
			u uuid, doc jsonb, raw bytea, list int[]);
		INSERT INTO orders SELECT i, '大阪', 12345678901234567890123456.7891, '0001-01-01', '1969-12-31 23:59:59.999999', now(),
			gen_random_uuid(), '{"a": [1]}', '\x00ff', '{1,NULL}' FROM generate_series(1, 4) i`, quiet+"INSERT INTO quiet VALUES (-1)")
	publisher := r.publish()
	applier := r.apply()
	r.source.exec(`INSERT INTO orders VALUES (5, ''); UPDATE orders SET name = 'new' WHERE id = 1;
		UPDATE orders SET id = 20 WHERE id = 2; DELETE FROM orders WHERE id = 3`)
	r.equal(applier, "orders", "quiet")
	r.stop(publisher)
	r.stop(applier)

	r.expire("quiet")
	r.source.exec("UPDATE orders SET id = 2 WHERE id = 4; DELETE FROM orders WHERE id = 5; INSERT INTO quiet VALUES (2)")
	applier = r.apply()
	r.run("copy", r.source.url, r.topics, "--follow", "--cutover").check(t, 0, nil, nil)
	r.equal(applier, "orders", "quiet")
	r.stop(applier)

	if got := fmt.Sprint(r.operations("orders", 12)); got != "map[1:cu 2:cdc 3:cd 4:cd 5:cd 20:c]" {
		t.Errorf("the topic has %s", got)
	}
	if r.target.value("SELECT min(id)::text FROM quiet") != "-1" {
		t.Error("a row that no message deletes is gone")
	}
	const types = "SELECT concat_ws(' ', pg_typeof(instant), pg_typeof(u), pg_typeof(list), pg_typeof(price)) FROM orders LIMIT 1"
	if got := r.target.value(types); got != r.source.value(types) {
		t.Errorf("the types are %s", got)
	}
	r.run("copy", r.topics+".quiet", "-", "--format", "json").check(t, 0, []string{`"payload"`}, []string{"--set format=debezium_json"})
	r.run("copy", r.topics, r.target.url, "--follow", "--set", "mirror=true").check(t, 2, nil, []string{"cannot be a mirror"})
	r.run("copy", r.topics, r.target.url, "--follow", "--cutover").check(t, 2, nil, []string{"has no cutover"})
}

func TestACopyFromTopicsNamesNewTablesAndColumns(t *testing.T) {
	r := newRelay(t, "grown", `CREATE TABLE orders (id int PRIMARY KEY); INSERT INTO orders VALUES (1);
		CREATE TABLE later (id int PRIMARY KEY); CREATE TABLE skipped (id int PRIMARY KEY); INSERT INTO skipped VALUES (1)`, "")
	r.publish()
	applier := r.apply("--exclude", "skip*")
	r.source.exec("INSERT INTO later VALUES (1)")
	r.says(applier, "the topic is not read")
	r.stop(applier)
	applier = r.apply("--exclude", "skip*")
	r.equal(applier, "orders", "later")

	r.source.exec("ALTER TABLE orders ADD note text; INSERT INTO orders VALUES (2, 'new')")
	r.says(applier, "--restart --evolve")
	r.stop(applier)
	r.source.exec("INSERT INTO orders VALUES (3, 'resumed')")
	applier = r.apply("--exclude", "skip*")
	applier.waitFor("a row without the column", func() bool { return r.target.value("SELECT max(id)::text FROM orders") == "3" })
	r.stop(applier)
	r.equal(r.apply("--exclude", "skip*", "--restart", "--evolve"), "orders")
	if r.target.value("SELECT (to_regclass('skipped') IS NULL)::text") != "true" {
		t.Error("an excluded topic is copied")
	}
	r.equal(r.follow(r.topics+".skipped", r.target.url+"/skipped"), "skipped")
}

func TestBothEndsOfATopicWithoutAKeyReportRepeatedRows(t *testing.T) {
	r := newRelay(t, "repeated", "CREATE TABLE log AS SELECT 1 id; ALTER TABLE log REPLICA IDENTITY FULL", "")
	publisher := r.publish()
	applier := r.apply()
	r.says(applier, "the messages have no key")
	r.source.exec("INSERT INTO log VALUES (2)")
	r.equal(applier, "log")
	publisher.signal(os.Kill)
	publisher.wait()
	r.source.exec("INSERT INTO log VALUES (3)")
	r.says(r.publish(), "some of its inserts may be written twice")
}
