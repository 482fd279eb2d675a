//go:build kafka

package endtoend

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/kafkatopic"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/wait"
)

// topicJob appends the messages of a topic to a table of PostgreSQL, which keeps a ledger. All three have the same name.
type topicJob struct {
	t       *testing.T
	name    string
	dir     string
	ends    string // the source and the sink, with MODE in place of the start mode
	client  *kgo.Client
	db      *pgx.Conn
	process *testbed.Background
}

func newTopicJob(t *testing.T, name string) *topicJob {
	t.Helper()
	broker := parts.Env(t, "kafka", "KAFKA_ADDR")["KAFKA_ADDR"]
	e := parts.Env(t, "postgres", shelfVars["postgres"]...)
	j := &topicJob{t: t, name: fmt.Sprintf("%s_%d", name, os.Getpid()), dir: t.TempDir()}
	j.ends = fmt.Sprintf(`
		source { Kafka { bootstrap.servers = %q, topic = %[2]s, consumer.group = %[2]s, start_mode = MODE
			schema { fields { n = int } } } }
		sink { Jdbc { url = %q, user = %q, password = %q, generate_sink_sql = true, table = %[2]s } }`,
		broker, j.name, e["POSTGRES_JDBC_URL"], e["POSTGRES_USER"], e["POSTGRES_PASSWORD"])
	var err error
	j.client, err = kgo.NewClient(kgo.SeedBrokers(broker), kgo.UnknownTopicRetries(newTopicRetries))
	j.must(err)
	t.Cleanup(j.client.Close)
	j.db, err = pgx.Connect(t.Context(), e["POSTGRES_URL"])
	j.must(err)
	t.Cleanup(func() { _ = j.db.Close(t.Context()) }) // an expired context closes the connection too
	j.must(kafkatopic.Create(t.Context(), j.client, 1, j.name))
	return j
}

func (j *topicJob) must(err error) {
	j.t.Helper()
	if err != nil {
		j.t.Fatal(err)
	}
}

func (j *topicJob) send(numbers ...int) {
	j.t.Helper()
	for _, n := range numbers {
		j.must(j.client.ProduceSync(j.t.Context(), &kgo.Record{Topic: j.name, Value: fmt.Appendf(nil, `{"n": %d}`, n)}).FirstErr())
	}
}

func (j *topicJob) start(mode string, args ...string) {
	j.t.Helper()
	file := filepath.Join(j.dir, "job.conf")
	env := "env { job.mode = STREAMING, checkpoint.interval = 300, job.name = " + j.name + " }"
	j.must(os.WriteFile(file, []byte(env+strings.Replace(j.ends, "MODE", mode, 1)), 0o600))
	j.process = testbed.StartBackground(j.t, j.dir, filepath.Join(j.dir, "log"), append([]string{"run", file}, args...)...)
}

func (j *topicJob) cancel() {
	j.t.Helper()
	if out, err := testbed.Command(j.t, j.dir, "jobs", "stop", j.name).CombinedOutput(); err != nil {
		j.t.Fatalf("cancel: %v\n%s", err, out)
	}
	<-j.process.Ended
}

// has waits until the table has these numbers.
func (j *topicJob) has(want string) {
	j.t.Helper()
	wait.Equal(j.t, "the rows of the table", func() string {
		var got string
		err := j.db.QueryRow(j.t.Context(), "SELECT string_agg(n::text, ' ' ORDER BY n) FROM "+j.name).Scan(&got)
		if err != nil || got != want {
			return fmt.Sprintf("got %q, %v, want %q", got, err, want)
		}
		return ""
	})
}

// awaitCheckpoint waits until the consumer group has an offset, which the job commits after a checkpoint.
func (j *topicJob) awaitCheckpoint() {
	j.t.Helper()
	wait.For(j.t, "the first checkpoint", func() bool {
		offsets, err := kadm.NewClient(j.client).FetchOffsets(j.t.Context(), j.name)
		at, found := offsets.Lookup(j.name, 0)
		return err == nil && found && at.At > 0
	})
}

func (j *topicJob) reportsGap() bool {
	out, _ := testbed.Command(j.t, j.dir, "jobs", "report", j.name).CombinedOutput() // differences change the exit code
	return strings.Contains(string(out), "input_skipped")
}

func TestACanceledJobReadsARecreatedTopicOnce(t *testing.T) {
	t.Parallel()
	j := newTopicJob(t, "recreated")
	j.send(1, 2)
	j.start("earliest")
	j.has("1 2")
	j.awaitCheckpoint()
	j.cancel()

	j.must(kafkatopic.Delete(t.Context(), j.client, j.name))
	j.client.PurgeTopicsFromClient(j.name)
	j.must(kafkatopic.Create(t.Context(), j.client, 1, j.name))
	j.send(3, 4, 5)
	var stale kadm.Offsets // as after a commit that came too late
	stale.AddOffset(j.name, 0, 2, -1)
	j.must(kadm.NewClient(j.client).CommitAllOffsets(t.Context(), j.name, stale))
	j.start("group_offsets", "--restore", j.name)
	j.has("1 2 3 4 5")
	j.cancel()

	j.send(6)
	j.start("earliest", "--restore", j.name)
	j.has("1 2 3 4 5 6")
}

func TestTheGapOfACanceledJobIsReportedAfterTheNextCancel(t *testing.T) {
	t.Parallel()
	j := newTopicJob(t, "gap")
	j.send(1)
	j.start("earliest")
	j.has("1")
	j.awaitCheckpoint()
	j.cancel()

	j.send(2)
	j.start("latest", "--restore", j.name)
	wait.Arrived(t, "the report has the gap", j.reportsGap)
	j.send(3)
	j.has("1 3")
	j.cancel()

	j.send(4)
	j.start("earliest", "--restore", j.name)
	j.has("1 3 4") // the ledger is past the second message
	j.cancel()
	if !j.reportsGap() {
		t.Error("the report no longer has the gap")
	}
}

func TestANewRunThatStartsAfterTheLastMessageReportsTheGap(t *testing.T) {
	t.Parallel()
	j := newTopicJob(t, "new_run")
	j.send(1)
	j.start("earliest")
	j.has("1")
	j.awaitCheckpoint()
	j.process.Kill()

	j.send(2)
	j.start("latest", "--restore", "last") // continues from the checkpoint
	j.has("1 2")
	j.cancel()
	if j.reportsGap() {
		t.Error("a resumed run reports a gap")
	}

	j.send(3)
	j.start("latest", "--restore", "last")
	wait.Arrived(t, "the report has the gap", j.reportsGap)
}
