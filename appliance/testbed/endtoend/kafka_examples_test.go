//go:build kafka

package endtoend

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"seikan/appliance/testbed/wait"

	"github.com/jackc/pgx/v5"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"seikan/appliance/testbed/kafkatopic"
	"seikan/appliance/testbed/parts"
)

// TestKafkaExamples runs the jobs of examples/kafka on topics and tables that have the names in them, with a suffix.
func TestKafkaExamples(t *testing.T) {
	t.Parallel()
	broker := parts.Env(t, "kafka", "KAFKA_ADDR")["KAFKA_ADDR"]
	e := parts.Env(t, "postgres", shelfVars["postgres"]...)
	suffix := fmt.Sprintf("_%d", os.Getpid())
	client, err := kgo.NewClient(kgo.SeedBrokers(broker), kgo.AllowAutoTopicCreation(), kgo.UnknownTopicRetries(newTopicRetries))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	admin := kadm.NewClient(client)
	topics := []string{"orders" + suffix, "orders_copy" + suffix, "customers" + suffix, "shop.public.customers" + suffix}
	defer func() { _, _ = admin.DeleteTopics(t.Context(), topics...) }() // leftovers harm nobody
	if err := kafkatopic.Create(t.Context(), client, 2, topics...); err != nil {
		t.Fatal(err)
	}
	db, err := pgx.Connect(t.Context(), e["POSTGRES_URL"])
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close(t.Context())
	schema := "kafka_examples" + suffix
	if _, err := db.Exec(t.Context(), "CREATE SCHEMA "+schema); err != nil {
		t.Fatal(err)
	}
	defer func() { _, _ = db.Exec(t.Context(), "DROP SCHEMA "+schema+" CASCADE") }() // as above

	send := func(topic string, values ...string) {
		t.Helper()
		for _, v := range values {
			if err := client.ProduceSync(t.Context(), &kgo.Record{Topic: topic + suffix, Key: []byte("1"), Value: []byte(v)}).FirstErr(); err != nil {
				t.Fatal(err)
			}
		}
	}
	send("orders", `{"id":1,"customer":"Ana","amount":12.50,"ordered_at":"2026-05-01T10:00:00"}`, `{"id":2,"customer":"李雷","amount":0.99,"ordered_at":"2026-05-02 11:30:00"}`)
	send("shop.public.customers", `{"before":null,"after":{"id":1,"name":"Ana","city":"Porto"},"op":"c"}`, `{"before":null,"after":{"id":2,"name":"Bo","city":"Oslo"},"op":"c"}`,
		`{"before":{"id":1,"name":"Ana","city":"Porto"},"after":{"id":1,"name":"Ana","city":"Faro"},"op":"u"}`, `{"before":{"id":2,"name":"Bo","city":"Oslo"},"after":null,"op":"d"}`)

	run := func(name string) (underway, place) {
		t.Helper()
		text, err := os.ReadFile(filepath.Join("../../../packaging/home/examples/kafka", name))
		if err != nil {
			t.Fatal(err)
		}
		job := string(text)
		for _, topic := range []string{"orders", "orders_copy", "customers", "shop.public.customers"} {
			job = strings.ReplaceAll(job, `topic = "`+topic+`"`, `topic = "`+topic+suffix+`"`)
		}
		job = strings.ReplaceAll(job, `"public.customers"`, `"`+schema+`.customers"`)
		place := newPlace(t)
		args := []string{"run", place.write("job.conf", job)}
		for name, value := range map[string]string{"from": broker, "to": broker, "user": e["POSTGRES_USER"], "password": e["POSTGRES_PASSWORD"],
			"url": e["POSTGRES_JDBC_URL"] + "?currentSchema=" + schema, "out": place.path("out")} {
			if strings.Contains(job, "${"+name) {
				args = append(args, "-i", name+"="+value)
			}
		}
		return start(t, command(t, place.path("state"), args...)), place
	}
	messages := func(topic string) int64 {
		ends, err := admin.ListCommittedOffsets(t.Context(), topic+suffix)
		if err != nil {
			t.Fatal(err)
		}
		var n int64
		ends.Each(func(o kadm.ListedOffset) { n += o.Offset })
		return n
	}

	run("changes-to-postgres.conf")
	run("copy-topic.conf")
	job, place := run("topic-to-parquet.conf")
	job.finish()
	files, err := filepath.Glob(place.path("out/parquet/*.parquet"))
	if err != nil || len(files) == 0 {
		t.Errorf("no Parquet files: %v", err)
	}
	wait.Arrived(t, "the changes are in the table", func() bool {
		var rows string
		err := db.QueryRow(t.Context(), "SELECT string_agg(id || name || city, ' ') FROM "+schema+".customers").Scan(&rows)
		return err == nil && rows == "1AnaFaro"
	})
	wait.Arrived(t, "the topic is copied", func() bool { return messages("orders_copy") >= 2 })
	job, _ = run("postgres-to-topic.conf")
	job.finish()
	wait.Arrived(t, "the table is in the topic", func() bool { return messages("customers") >= 1 })
}
