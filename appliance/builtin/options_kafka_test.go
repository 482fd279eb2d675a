package builtin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"seikan/engine/connector/kafka"
)

// brokers are the Kafka clusters of running trials, by port. They have no real network, which would stop the simulated clock.
var (
	brokers      sync.Map
	lastPort     atomic.Int64
	errNoNetwork = errors.New("tests have no network")
)

func init() {
	kafka.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		_, port, _ := net.SplitHostPort(address)
		if n, ok := brokers.Load(port); ok {
			return n.(*kfake.VirtualNetwork).DialContext(ctx, network, address)
		}
		return nil, errNoNetwork
	}
}

// cluster is a Kafka cluster for one run of a job.
type cluster struct {
	t       *testing.T
	address string
	client  *kgo.Client
	began   time.Time
	close   func()
}

// orderMessages are in the topic orders of each cluster, which has two partitions.
var orderMessages = []kgo.Record{
	{Partition: 0, Key: []byte("a"), Value: []byte(`{"id": 1, "name": "ann"}`), Headers: []kgo.RecordHeader{{Key: "from", Value: []byte("shop")}}},
	{Partition: 1, Key: []byte("b"), Value: []byte(`{"id": 2, "name": "bo"}`)},
	{Partition: 0, Key: []byte("a"), Value: []byte(`{"id": 3, "name": null}`)},
	{Partition: 1, Value: []byte(`no JSON`)},
	{Partition: 0, Key: []byte("c"), Value: []byte(`{"id": 4, "name": "cy"}`)},
	// Values as some countries write them.
	{Topic: "values", Value: []byte(`{"price": "1,5"}`)},
	{Topic: "values", Value: []byte(`{"price": "1.234.567"}`)},
	{Topic: "values", Value: []byte(`{"paid": "ja"}`)},
	{Topic: "values", Value: []byte(`{"paid": "nein"}`)},
	{Topic: "values", Value: []byte("{\"name\": \"\xb0\xb2\"}")},
	{Topic: "lines", Value: []byte(`1,NULL`)},
	{Topic: "lines", Value: []byte(`2,'a,b'`)},
	{Topic: "lines", Value: []byte(`3,"a\"b"`)},
	{Topic: "changes", Value: []byte(`{"before": null, "after": {"id": 1, "name": "ann", "price": "1234"}, "op": "c", "source": {"db": "shop", "schema": "public", "table": "people"}}`)},
	{Topic: "registered", Value: []byte("\x00\x00\x00\x00\x07\x00\x08\x01")},
	{Topic: "compacted", Key: []byte(`{"id": 1}`)},
	{Topic: "expired", Value: []byte(`{"id": 1}`)},
	{Topic: "expired", Value: []byte(`{"id": 2}`)},
}

// seeded are the topics of orderMessages.
var seeded = []string{"orders", "values", "lines", "changes", "registered", "compacted", "expired"}

func startCluster(t *testing.T) *cluster {
	t.Helper()
	port := 20000 + int(lastPort.Add(1))
	network := &kfake.VirtualNetwork{}
	brokers.Store(fmt.Sprint(port), network)
	fake, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.Ports(port), kfake.ListenFn(network.Listen), kfake.SeedTopics(2, seeded...),
		kfake.DefaultNumPartitions(2), kfake.AllowAutoTopicCreation())
	if err != nil {
		t.Fatal(err)
	}
	c := &cluster{t: t, address: fmt.Sprintf("localhost:%d", port), began: time.Now()}
	c.client = c.connect(kgo.RecordPartitioner(kgo.ManualPartitioner()))
	for i, r := range orderMessages {
		r.Topic = cmp.Or(r.Topic, "orders")
		r.Timestamp = time.Date(1999, 1, 1, i, 0, 0, 0, time.UTC)
		if err := c.client.ProduceSync(t.Context(), &r).FirstErr(); err != nil {
			t.Fatal(err)
		}
	}
	var gone kadm.Offsets
	gone.AddOffset("expired", 0, 1, -1)
	if _, err := kadm.NewClient(c.client).DeleteRecords(t.Context(), gone); err != nil {
		t.Fatal(err)
	}
	addLeaderless(fake, port)
	c.close = func() {
		c.client.Close()
		fake.Close()
		brokers.Delete(fmt.Sprint(port))
	}
	return c
}

// addLeaderless tells clients that ask for the topic leaderless that its partition has no leader.
func addLeaderless(fake *kfake.Cluster, port int) {
	fake.ControlKey(kmsg.Metadata.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		topics := request.(*kmsg.MetadataRequest).Topics
		if len(topics) != 1 || topics[0].Topic == nil || *topics[0].Topic != "leaderless" {
			return nil, nil, false
		}
		answer := request.ResponseKind().(*kmsg.MetadataResponse)
		answer.Brokers = []kmsg.MetadataResponseBroker{{Host: "localhost", Port: int32(port)}}
		answer.Topics = []kmsg.MetadataResponseTopic{{Topic: topics[0].Topic, Partitions: []kmsg.MetadataResponseTopicPartition{{Leader: -1}}}}
		return answer, nil, true
	})
}

func (c *cluster) connect(more ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append(more, kgo.SeedBrokers(c.address), kgo.Dialer(kafka.Dial))...)
	if err != nil {
		c.t.Fatal(err)
	}
	return client
}

// outcome returns a line for each topic, message, offset and transactional ID that the job has left.
func (c *cluster) outcome() (out outcome) {
	ctx, admin := c.t.Context(), kadm.NewClient(c.client)
	must := func(err error) {
		c.t.Helper()
		if err != nil {
			c.t.Fatal(err)
		}
	}
	ends, err := admin.ListEndOffsets(ctx)
	must(err)
	left := map[string]map[int32]kgo.Offset{}
	ends.Each(func(o kadm.ListedOffset) {
		if slices.Contains(seeded, o.Topic) {
			return
		}
		out = append(out, fmt.Sprintf("topic %s has partition %d", o.Topic, o.Partition))
		if o.Offset > 0 {
			if left[o.Topic] == nil {
				left[o.Topic] = map[int32]kgo.Offset{}
			}
			left[o.Topic][o.Partition] = kgo.NewOffset().AtStart()
		}
	})
	reader := c.connect(kgo.ConsumePartitions(left), kgo.KeepControlRecords())
	defer reader.Close()
	for n := len(left); n > 0; {
		fetched := reader.PollFetches(ctx)
		must(fetched.Err())
		fetched.EachRecord(func(r *kgo.Record) {
			if end, _ := ends.Lookup(r.Topic, r.Partition); r.Offset+1 == end.Offset {
				delete(left[r.Topic], r.Partition)
				if len(left[r.Topic]) == 0 {
					n--
				}
			}
			if !r.Attrs.IsControl() {
				out = append(out, c.describe(r))
			}
		})
	}
	groups, err := admin.ListGroups(ctx)
	must(err)
	for _, g := range groups.Groups() {
		offsets, err := admin.FetchOffsets(ctx, g)
		must(err)
		offsets.Each(func(o kadm.OffsetResponse) {
			out = append(out, fmt.Sprintf("group %s is at %d of partition %d of %s", g, o.At, o.Partition, o.Topic))
		})
	}
	transactions, err := admin.ListTransactions(ctx, nil, nil)
	must(err)
	for _, id := range transactions.TransactionalIDs() {
		out = append(out, "transactional ID "+id)
	}
	slices.Sort(out)
	return out
}

// now matches the simulated time in milliseconds, which messages of change-log formats have.
var now = regexp.MustCompile(`\b9466\d{8}\b`)

func (c *cluster) describe(r *kgo.Record) string {
	line := fmt.Sprintf("message in partition %d of %s: %q = %q", r.Partition, r.Topic, r.Key, now.ReplaceAll(r.Value, []byte("NOW")))
	for _, h := range r.Headers {
		line += fmt.Sprintf(", header %s = %s", h.Key, h.Value)
	}
	if r.Timestamp.Before(c.began.Add(-time.Hour)) { // not the time of the run
		line += ", of " + r.Timestamp.UTC().Format(time.RFC3339)
	}
	if r.Attrs.IsTransactional() {
		line += ", in a transaction"
	}
	return line
}

// usesKafka reports whether a job needs a cluster.
func usesKafka(job []byte) bool { return strings.Contains(string(job), "${broker}") }
