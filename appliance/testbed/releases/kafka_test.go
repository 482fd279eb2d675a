//go:build releases

package releases

import (
	"context"
	"fmt"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/kafkatopic"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/wait"
)

// TestKafkaCheckpointContinues lets an earlier release begin, because a checkpoint has the ID of its topic, which
// the broker chooses. One pipeline writes files, so only its checkpoint has the offsets. The other one writes a topic
// exactly once, with positions in the broker.
func TestKafkaCheckpointContinues(t *testing.T) {
	t.Parallel()
	eachRelease(t, sinceCDC, continueKafka)
}

func continueKafka(t *testing.T, s *site) {
	const partitions = 3
	broker := parts.Env(t, "kafka", "KAFKA_ADDR")["KAFKA_ADDR"]
	name := uniqueName()
	from, to := name+"_source", name+"_target"
	client, err := kgo.NewClient(kgo.SeedBrokers(broker), kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	must(t, err)
	t.Cleanup(client.Close)
	admin := kadm.NewClient(client)
	for _, topic := range []string{from, to} {
		must(t, kafkatopic.Create(t.Context(), client, partitions, topic))
		t.Cleanup(func() {
			_, err := admin.DeleteTopic(context.Background(), topic)
			must(t, err)
		})
	}
	client.AddConsumeTopics(to)

	conf := s.write("job.conf", fmt.Sprintf(`env { job.mode = STREAMING, job.name = topics, checkpoint.interval = 300 }
source {
  Kafka { plugin_output = a, %[1]s }
  Kafka { plugin_output = b, %[1]s }
}
sink {
  LocalFile { plugin_input = a, path = out, tmp_path = tmp, file_format_type = csv }
  Kafka { plugin_input = b, bootstrap.servers = %[2]q, topic = %[3]s, format = text, semantics = EXACTLY_ONCE, transaction_prefix = %[3]s }
}`, fmt.Sprintf("bootstrap.servers = %q, topic = %s, consumer.group = %[2]s, start_mode = earliest, format = text, schema { fields { id = int } }", broker, from), broker, to))

	var produced, copied []string
	produce := func() {
		var records []*kgo.Record
		for i, value := range numbered("%d", len(produced)+1, len(produced)+100) {
			records = append(records, &kgo.Record{Topic: from, Partition: int32(i % partitions), Value: []byte(value)})
			produced = append(produced, value)
		}
		must(t, client.ProduceSync(t.Context(), records...).FirstErr())
	}
	delivered := func(p *process) {
		t.Helper()
		wait.Equal(t, "the files", func() string {
			p.mustRun()
			return difference(s.csvRows("out"), produced)
		})
		wait.Equal(t, "the target topic", func() string {
			p.mustRun()
			ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
			defer cancel()
			client.PollFetches(ctx).EachRecord(func(r *kgo.Record) { copied = append(copied, string(r.Value)) })
			return difference(copied, produced)
		})
	}

	produce()
	old := s.start("run", conf, "--job-id", "1")
	delivered(old)
	old.stop(syscall.SIGKILL)

	produce()
	s.program = testbed.Seikan(t)
	current := s.start("run", conf, "--restore", "last")
	delivered(current)
	produce() // repeated messages would come before these
	delivered(current)
}

// TestRestoredChangesKeepTheirKeyOrStayWithoutOne restores twice, because the job's later checkpoints must remember how it began.
func TestRestoredChangesKeepTheirKeyOrStayWithoutOne(t *testing.T) {
	t.Parallel()
	eachRelease(t, sinceCDC, restoreChanges)
}

func restoreChanges(t *testing.T, s *site) {
	broker := parts.Env(t, "kafka", "KAFKA_ADDR")["KAFKA_ADDR"]
	topic := uniqueName()
	client, err := kgo.NewClient(kgo.SeedBrokers(broker))
	must(t, err)
	t.Cleanup(client.Close)
	admin := kadm.NewClient(client)
	must(t, kafkatopic.Create(t.Context(), client, 2, topic))
	t.Cleanup(func() {
		_, err := admin.DeleteTopic(context.Background(), topic)
		must(t, err)
	})
	client.AddConsumeTopics(topic)

	source := s.newDatabase("mysql")
	source.exec("CREATE TABLE items (id INT PRIMARY KEY, name VARCHAR(20))")
	conf := s.write("job.conf", fmt.Sprintf(`env { job.mode = STREAMING, job.name = changes, checkpoint.interval = 300 }
source { MySQL-CDC { base-url = %q, username = %q, password = %q, table-names = ["%s.items"] } }
sink { Kafka { bootstrap.servers = %q, topic = %s, format = debezium_json } }`, source.url, source.user, source.password, source.name, broker, topic))
	rows := 0
	keyOfNextRow := func(id string, args ...string) (key string) {
		t.Helper()
		rows++
		name, found := fmt.Sprint("row ", rows), false
		source.exec(fmt.Sprintf("INSERT INTO items VALUES (%d, '%s')", rows, name))
		p := s.start(append([]string{"run", conf}, args...)...)
		wait.For(t, name+" is in the topic", func() bool {
			p.mustRun()
			ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
			defer cancel()
			client.PollFetches(ctx).EachRecord(func(r *kgo.Record) {
				if strings.Contains(string(r.Value), name) {
					key, found = string(r.Key), true
				}
			})
			return found
		})
		s.waitForCheckpoint(id)
		p.stop(syscall.SIGKILL)
		return key
	}

	keyOfNextRow("1", "--job-id", "1")
	s.program = testbed.Seikan(t)
	for range 2 {
		key := keyOfNextRow("1", "--restore", "last")
		want := fmt.Sprintf(`{"id":%d}`, rows)
		if s.hasOldDefaults() {
			want = ""
		}
		if key != want {
			t.Errorf("the restored job writes the key %q instead of %q", key, want)
		}
	}
	job := s.read(conf)
	s = newSite(t, s.program)
	s.write(conf, job)
	for _, args := range [][]string{{"--job-id", "2"}, {"--restore", "last"}} {
		if key := keyOfNextRow("2", args...); key != fmt.Sprintf(`{"id":%d}`, rows) {
			t.Errorf("a new job writes the key %q with %s", key, args)
		}
	}
}
