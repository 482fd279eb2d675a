//go:build kafka

package kafka

import (
	"cmp"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
)

// cluster is Kafka 4 with two brokers.
type cluster struct {
	*broker
	*parts.Server
}

// The subtests share one cluster, and the last ones kill its second broker.
func TestKafka4(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	server := parts.Own(t, "kafka4")
	c := cluster{connect(t, server.Env["KAFKA4_ADDR"]), server}
	t.Run("Kerberos", c.kerberos)
	t.Run("OAuth", c.oauth)
	t.Run("batches stay within the limit of the topic", c.batches)
	t.Run("a compacted topic needs keys", c.compacted)
	t.Run("contract", func(t *testing.T) {
		once := c.contractCase(c.connection(c.keytabLogin()), "semantics = EXACTLY_ONCE, partition_key_fields = [id]")
		once.Restart = func() {
			c.Run("kill-second")
			c.Run("start-second")
		}
		contract.Run(t, once, seeds.Plus([]string{"types"}, "restart")...)
	})
	t.Run("without the group coordinator", func(t *testing.T) {
		restore := c.stalls(t, offsetsTopic, transactionsTopic)
		c.Run("start-second")
		restore()
	})
	t.Run("without the transaction coordinator", func(t *testing.T) {
		seeds.Variation(t)
		c.stalls(t, transactionsTopic, offsetsTopic)
	})
}

const (
	transactionsTopic = "__transaction_state"
	idAndName         = "schema { fields { id = int, name = string } }"
)

func (c cluster) encrypted(login string) string {
	return fmt.Sprintf("security.protocol = SASL_SSL, ssl.truststore.location = %q\n%s\n", c.Env["KAFKA4_CERTIFICATES"]+"/ca.pem", login)
}

func (c cluster) connection(login string) string {
	return fmt.Sprintf("bootstrap.servers = %q, kafka.config { %s }", c.Env["KAFKA4_SASL_TLS_ADDR"], c.encrypted(login))
}

// topicWith creates a topic with a partition on each broker.
func (c cluster) topicWith(t *testing.T, setting, value string) string {
	t.Helper()
	name := "t" + rand.Text()
	if _, err := c.admin.CreateTopic(t.Context(), 2, 1, map[string]*string{setting: &value}, name); err != nil {
		t.Fatal(err)
	}
	c.awaitLeaders(t, name, 1, 2)
	return name
}

// awaitLeaders waits until both brokers know that each partition of a topic has one replica, which leads it and is one of the given
// brokers. They then also know all earlier changes, such as ACLs.
func (c cluster) awaitLeaders(t *testing.T, topic string, brokers ...int32) {
	t.Helper()
	for _, id := range []int{1, 2} {
		wait.For(t, "topic "+topic+" has its leaders", func() bool {
			request := kmsg.NewPtrMetadataRequest()
			request.Topics = []kmsg.MetadataRequestTopic{{Topic: &topic}}
			answer, err := request.RequestWith(t.Context(), c.client.Broker(id))
			return err == nil && answer.Topics[0].ErrorCode == 0 && !slices.ContainsFunc(answer.Topics[0].Partitions, func(p kmsg.MetadataResponseTopicPartition) bool {
				return len(p.Replicas) != 1 || !slices.Contains(brokers, p.Leader)
			})
		})
	}
}

// move puts both partitions of a topic on one broker.
func (c cluster) move(t *testing.T, topic string, broker int32) {
	t.Helper()
	wait.NoError(t, "topic "+topic+" moves", func() error {
		answer, err := c.admin.AlterPartitionAssignments(t.Context(), kadm.AlterPartitionAssignmentsReq{topic: {0: {broker}, 1: {broker}}})
		return cmp.Or(err, answer.Error())
	})
	c.awaitLeaders(t, topic, broker)
}

// randomRows returns JSON lines that hardly compress. Each hundredth is much longer than the others.
func randomRows(n int) string {
	var rows strings.Builder
	for id := range n {
		name := make([]byte, 750)
		if id%100 == 99 {
			name = make([]byte, 20_000)
		}
		_, _ = rand.Read(name) // it never fails
		fmt.Fprintf(&rows, "{\"id\":%d,\"name\":%q}\n", id, base64.StdEncoding.EncodeToString(name))
	}
	return rows.String()
}

func (c cluster) batches(t *testing.T) {
	const count = 1500
	sh := contract.NewShell(t)
	rows := randomRows(count)
	for _, test := range []struct {
		user, limit, options string
		rights               []right // in addition to the earlier ones
	}{
		{"client", "1048588", "kafka.config.max.request.size = 10485760", nil},
		{"guest", "32768", "partition_key_fields = [id], kafka.config.linger.ms = 0", []right{{kmsg.ACLOperationWrite, "topic"}}},
		{"guest", "32768", "semantics = EXACTLY_ONCE, transaction_prefix = t",
			[]right{{kmsg.ACLOperationRead, "topic"}, {kmsg.ACLOperationWrite, "transactional-id"}, {kmsg.ACLOperationRead, "group"}}},
	} {
		for _, r := range test.rights {
			_, err := c.admin.CreateACLs(t.Context(), r.acl(map[string]string{"KAFKA_GUEST": test.user}, "t").ResourcePatternType(kadm.ACLPatternPrefixed))
			sh.Must(err)
		}
		topic := c.topicWith(t, "max.message.bytes", test.limit)
		sink := fmt.Sprintf("Kafka { %s, topic = %s, %s }", c.connection(login("PLAIN", test.user, c.Env["KAFKA4_PASSWORD"])), topic, test.options)
		sh.Must(sh.Run("run", sh.Job("job.retry.times = 0, parallelism = 1", sh.Input(idAndName, rows), sink)))
		records, err := c.committed(topic)
		sh.Must(err)
		var got strings.Builder
		last := map[int32]int{}
		for _, r := range records {
			var row struct{ ID int }
			if err := json.Unmarshal(r.Value, &row); err != nil || row.ID < last[r.Partition] {
				t.Fatalf("%s: row %d follows %d (%v)", test.options, row.ID, last[r.Partition], err)
			}
			last[r.Partition] = row.ID
			got.Write(r.Value)
		}
		sh.Must(contract.Equal(got.String(), rows))
	}
	sink := fmt.Sprintf("Kafka { %s, topic = %s }", c.connection(login("PLAIN", "guest", c.Env["KAFKA4_PASSWORD"])), c.topicWith(t, "max.message.bytes", "10000"))
	sh.Fails("a message is larger than the topic allows", sh.Run("run", sh.Job("", sh.Input(idAndName, randomRows(150)), sink)))
}

func (c cluster) compacted(t *testing.T) {
	sh := contract.NewShell(t)
	sink := fmt.Sprintf("Kafka { bootstrap.servers = %q, topic = %s }", c.address, c.topicWith(t, "cleanup.policy", "compact"))
	sh.Fails("compacted.*partition_key_fields", sh.Run("run", sh.Job("", contract.Changes("+I 1 a"), sink)))
}

// stalls takes away one internal topic from an exactly-once stream, which must say so and stop on SIGTERM. The returned function checks
// that a restore delivers each row once.
func (c cluster) stalls(t *testing.T, lost, kept string) (restore func()) {
	sh := contract.NewShell(t)
	onFirst := func() string {
		topic := c.topicWith(t, "cleanup.policy", "delete")
		c.move(t, topic, 1)
		return topic
	}
	in := onFirst()
	out := onFirst()
	plain := onFirst()
	block := fmt.Sprintf("Kafka { bootstrap.servers = %q, ", c.address)
	job := sh.Job("job.mode = STREAMING, checkpoint.interval = 3000, checkpoint.timeout = 120000, job.retry.times = 20", block+options(in, "}"), block+"semantics = EXACTLY_ONCE, topic = "+out+" }")
	arrive := func(topic string, last int) {
		wait.Equal(t, "the copy", func() string {
			got, err := c.values(topic, false)
			if err = cmp.Or(err, contract.Equal(got, strings.Join(numbered(1, last), "\n"))); err != nil {
				return err.Error() + "\n" + sh.Output()
			}
			return ""
		})
	}
	c.admin.FindGroupCoordinators(t.Context(), "any") // these create the internal topics
	c.admin.FindTxnCoordinators(t.Context(), "any")
	c.move(t, kept, 1)
	c.move(t, lost, 2)
	c.send(in, 0, numbered(1, 3)...)
	running := sh.Start("run", job)
	reading := contract.NewShell(t) // this job only commits offsets, so it continues
	reader := reading.Start("run", reading.Job("job.mode = STREAMING, checkpoint.interval = 300, checkpoint.timeout = 120000", block+options(in, "}"), block+"topic = "+plain+" }"))
	arrive(out, 3)
	arrive(plain, 3)

	before := len(sh.Output())
	c.Run("kill-second")
	c.send(in, 0, numbered(4, 6)...)
	wait.For(t, "the job reports the stall", func() bool { return strings.Contains(sh.Output()[before:], "the job is stalled") })
	arrive(plain, 6)
	if lost == offsetsTopic {
		wait.For(t, "the reader warns", func() bool { return strings.Contains(reading.Output(), "cannot commit offsets") })
	}
	sh.Must(errors.Join(running.Process.Signal(syscall.SIGTERM), reader.Process.Signal(syscall.SIGTERM)))
	reading.Fails("stopped by SIGTERM. To resume it", reader.Wait())
	sh.Fails("stopped by SIGTERM. To resume it", running.Wait())
	if code := running.ProcessState.ExitCode(); code != 6 {
		t.Errorf("exit code %d\n%s", code, sh.Output())
	}
	return func() {
		sh.Start("run", job, "--restore", "last")
		c.send(in, 0, numbered(7, 9)...)
		arrive(out, 9)
	}
}
