//go:build kafka

package kafka

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"seikan/appliance/testbed/wait"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// run is an enumerator with one reader, as the engine runs them.
type run struct {
	t          *testing.T
	task       plugin.Task
	enumerator plugin.Enumerator
	reader     plugin.Reader
	next       time.Time // when to ask the enumerator
	splits     map[string]plugin.Split
	rows       []string
}

// begin starts to read; splits are those of a checkpoint, and state is that of its enumerator.
func begin(t *testing.T, s plugin.Source, task plugin.Task, state *plugin.State, splits ...plugin.Split) *run {
	t.Helper()
	r := &run{t: t, task: task, splits: map[string]plugin.Split{}}
	var err error
	if r.enumerator, err = s.Enumerator(t.Context(), task, state); err != nil {
		t.Fatal(err)
	}
	if r.reader, err = s.Reader(t.Context(), task); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		r.reader.Close()
		r.enumerator.Close()
	})
	r.add(splits)
	return r
}

func (r *run) add(splits []plugin.Split) {
	r.t.Helper()
	for _, s := range splits {
		if _, twice := r.splits[s.ID]; twice {
			r.t.Fatalf("split %s comes twice", s.ID)
		}
		r.splits[s.ID] = s
		if err := r.reader.Add(r.t.Context(), s); err != nil {
			r.t.Fatal(err)
		}
	}
}

// step reads one batch.
func (r *run) step() error {
	r.t.Helper()
	if time.Now().After(r.next) {
		d, err := r.enumerator.Discover(r.t.Context())
		if err != nil {
			return err
		}
		r.next = time.Now().Add(d.Again)
		r.add(d.Splits)
	}
	e, err := r.reader.Poll(r.t.Context())
	if err != nil || e.Batch == nil {
		return err
	}
	b := e.Batch
	defer b.Release()
	s := r.splits[b.Split]
	if b.From.Rows < s.At.Rows {
		r.t.Fatalf("split %s: a batch from %d follows %d", b.Split, b.From.Rows, s.At.Rows)
	}
	for i := range b.Rows() {
		if n := b.Ordinal(i); n <= b.From.Rows || n > b.To.Rows {
			r.t.Fatalf("row %d of a batch from %d to %d", n, b.From.Rows, b.To.Rows)
		}
	}
	s.At = b.To
	r.splits[b.Split] = s
	r.rows = append(r.rows, plugintest.Rows(b)...)
	return nil
}

// until reads until there are n rows.
func (r *run) until(n int) []string {
	r.t.Helper()
	wait.Equal(r.t, "the rows of the topic", func() string {
		for before := -1; before < len(r.rows) && len(r.rows) < n; { // no pause while rows arrive
			before = len(r.rows)
			if err := r.step(); err != nil {
				r.t.Fatal(err)
			}
		}
		if len(r.rows) < n {
			return fmt.Sprintf("%d rows came, want %d", len(r.rows), n)
		}
		return ""
	})
	return r.rows
}

// fails reads until there is an error.
func (r *run) fails(want ...string) {
	r.t.Helper()
	var err error
	wait.Arrived(r.t, "an error", func() bool {
		err = r.step()
		return err != nil
	})
	for _, text := range want {
		if !strings.Contains(err.Error(), text) {
			r.t.Errorf("the error does not say %q: %v", text, err)
		}
	}
	if !retry.IsPermanent(err) {
		r.t.Errorf("a retry cannot fix this: %v", err)
	}
}

func (r *run) state() *plugin.State {
	r.t.Helper()
	s, err := r.enumerator.Snapshot()
	if err != nil {
		r.t.Fatal(err)
	}
	return &s
}

func wantRows(t *testing.T, got []string, want ...int) {
	t.Helper()
	var texts []string
	for _, n := range want {
		texts = append(texts, fmt.Sprintf("+I|%d", n))
	}
	got = slices.Clone(got)
	slices.Sort(got)
	slices.Sort(texts)
	if !slices.Equal(got, texts) {
		t.Fatalf("rows %q, want %q", got, texts)
	}
}

var streaming = plugin.Job{Streaming: true}

func TestNewPartitionsAndTopicsAreReadFromTheirFirstMessage(t *testing.T) {
	t.Parallel()
	b := shared(t)
	topic := b.topic(1)
	b.send(topic, 0, numbered(1, 2)...)
	more := "start_mode = latest, pattern = true, partition-discovery.interval-millis = 50"
	r := begin(t, b.source(streaming, schemaN+more+", topic = \""+topic+".*\""), plugintest.Task(t, 1), nil)
	if err := r.step(); err != nil {
		t.Fatal(err)
	}
	b.create(topic+"-2", 1)
	b.send(topic+"-2", 0, numbered(10, 11)...)
	if _, err := b.admin.UpdatePartitions(t.Context(), 2, topic); err != nil {
		t.Fatal(err)
	}
	wait.For(t, "the new partition", func() bool {
		return connect(t, b.address).client.ProduceSync(t.Context(), &kgo.Record{Topic: topic, Partition: 1, Value: []byte(`{"n": 20}`)}).FirstErr() == nil
	})
	b.send(topic, 0, numbered(3, 3)...)
	wantRows(t, r.until(4), 10, 11, 20, 3)
}

func TestATopicThatIsCreatedAnew(t *testing.T) {
	t.Parallel()
	b := shared(t)
	for _, job := range []plugin.Job{streaming, {}} {
		topic := b.topic(1)
		b.send(topic, 0, numbered(1, 3)...)
		source := b.source(job, options(topic, "partition-discovery.interval-millis = 50"))
		r := begin(t, source, plugintest.Task(t, 1), nil)
		if job.Streaming {
			wantRows(t, r.until(3), 1, 2, 3)
		} else if d, err := r.enumerator.Discover(t.Context()); err != nil { // the job has found the partitions and read nothing yet
			t.Fatal(err)
		} else {
			for _, s := range d.Splits {
				r.splits[s.ID] = s
			}
		}
		state, split := r.state(), r.splits[topic+"-0"]
		b.delete(topic)
		created, err := b.admin.CreateTopic(t.Context(), 1, 1, nil, topic)
		if err != nil {
			t.Fatal(err)
		}
		wait.For(t, "the broker knows the new topic", func() bool { // until then, it accepts messages for the old one
			request := kmsg.NewPtrMetadataRequest()
			request.Topics = []kmsg.MetadataRequestTopic{{Topic: &topic}}
			answer, err := request.RequestWith(t.Context(), b.client)
			return err == nil && len(answer.Topics) == 1 && answer.Topics[0].TopicID == created.ID
		})
		fresh := connect(t, b.address)
		fresh.send(topic, 0, numbered(11, 18)...) // its offsets have grown past the saved one
		if !job.Streaming {
			begin(t, source, plugintest.Task(t, 2), state, split).fails("topic "+topic, "recreated")
			continue
		}
		r.rows = nil
		wantRows(t, r.until(8), 11, 12, 13, 14, 15, 16, 17, 18)
		restarted := begin(t, source, plugintest.Task(t, 2), state, split)
		wantRows(t, restarted.until(8), 11, 12, 13, 14, 15, 16, 17, 18)
	}
}

func TestExpiredMessages(t *testing.T) {
	t.Parallel()
	b := shared(t)
	topic := b.topic(1)
	b.send(topic, 0, numbered(0, 9)...)
	task := plugintest.Task(t, 1)
	task.BatchRows = 3
	r := begin(t, b.source(streaming, options(topic, "")), task, nil)
	r.until(3)
	var gone kadm.Offsets
	gone.AddOffset(topic, 0, 7, -1)
	if _, err := b.admin.DeleteRecords(t.Context(), gone); err != nil {
		t.Fatal(err)
	}
	state, split := r.state(), r.splits[topic+"-0"]
	split.At.Rows = 3
	begin(t, b.source(streaming, options(topic, "")), task, state, split).fails("topic "+topic, "partition 0", "from offset 3 to 6", "on_expired_messages = skip")
	going := begin(t, b.source(streaming, options(topic, "on_expired_messages = skip")), task, state, split)
	wantRows(t, going.until(3), 7, 8, 9)
	wantRows(t, begin(t, b.source(streaming, options(topic, "")), task, nil).until(3), 7, 8, 9)
}

func TestTransactions(t *testing.T) {
	t.Parallel()
	b := shared(t)
	topic := b.topic(2)
	writer, err := kgo.NewClient(kgo.SeedBrokers(b.address), kgo.TransactionalID(topic), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	if err != nil {
		t.Fatal(err)
	}
	defer writer.Close()
	for i, commit := range []kgo.TransactionEndTry{kgo.TryCommit, kgo.TryAbort} {
		if err := writer.BeginTransaction(); err != nil {
			t.Fatal(err)
		}
		if err := writer.ProduceSync(t.Context(), &kgo.Record{Topic: topic, Value: fmt.Appendf(nil, `{"n": %d}`, i)}).FirstErr(); err != nil {
			t.Fatal(err)
		}
		if err := writer.EndTransaction(t.Context(), commit); err != nil {
			t.Fatal(err)
		}
	}
	wait.For(t, "both transactions have their markers", func() bool { // the coordinator answers before it writes them
		ends, err := b.admin.ListCommittedOffsets(t.Context(), topic)
		return err == nil && ends[topic][0].Offset == 4
	})
	if got := b.read(options(topic, "")); !slices.Equal(got, []string{"+I|0"}) {
		t.Fatalf("rows %q", got)
	}
	// The last offsets of a partition may have no message: here, the reader does not see the end of the transaction.
	s := b.source(plugin.Job{}, options(topic, "")).(*source)
	reader, err := s.Reader(t.Context(), plugintest.Task(t, 1))
	if err != nil {
		t.Fatal(err)
	}
	defer reader.Close()
	details, err := b.admin.ListTopics(t.Context(), topic)
	if err != nil {
		t.Fatal(err)
	}
	for at, want := range map[int64]int64{0: 0, 1: 2, 3: 4} { // messages are at 0 and 2
		if got, err := readerOf(reader).skipEmpty(t.Context(), details[topic], 0, at, 4); err != nil || got != want {
			t.Errorf("the next message after offset %d is at %d, want %d (%v)", at, got, want, err)
		}
	}
}

func TestOffsetsOfCompletedCheckpointsAreCommitted(t *testing.T) {
	t.Parallel()
	b := shared(t)
	topic := b.topic(1)
	b.send(topic, 0, numbered(1, 5)...)
	block := func(mode string) string {
		return schemaN + "consumer.group = \"" + topic + "\", topic = \"" + topic + "\", start_mode = " + mode
	}
	t.Cleanup(func() { _, _ = b.admin.DeleteGroup(context.Background(), topic) })
	r := begin(t, b.source(streaming, block("group_offsets")), plugintest.Task(t, 1), nil)
	r.until(5)
	split := r.splits[topic+"-0"]
	split.At.Rows = 3
	if err := r.reader.(plugin.CheckpointListener).CheckpointComplete(t.Context(), 1, []plugin.Split{split}); err != nil {
		t.Fatal(err)
	}
	if err := r.reader.Close(); err != nil {
		t.Fatal(err)
	}
	if got := b.read(block("group_offsets")); !slices.Equal(got, []string{"+I|4", "+I|5"}) {
		t.Fatalf("rows %q", got)
	}
}

func TestMessagesThatCannotBeConverted(t *testing.T) {
	t.Parallel()
	b := shared(t)
	topic := b.topic(1)
	b.send(topic, 0, `{"n": 1}`, `no JSON`, `{"n": 2}`)
	b.produce(&kgo.Record{Topic: topic, Key: []byte("gone")}) // a tombstone
	task := plugintest.Task(t, 1)
	var rejected []plugin.DirtyRow
	task.Dirty = func(_ context.Context, row plugin.DirtyRow) error {
		rejected = append(rejected, row)
		return nil
	}
	r := begin(t, b.source(streaming, options(topic, "")), task, nil)
	wantRows(t, r.until(2), 1, 2)
	if len(rejected) != 1 || string(rejected[0].Raw) != "no JSON" || !strings.Contains(rejected[0].Err.Error(), "topic "+topic+", partition 0, offset 1") {
		t.Fatalf("rejected %+v", rejected)
	}
	rejected = nil
	wantRows(t, begin(t, b.source(streaming, options(topic, "format_error_handle_way = skip")), task, nil).until(2), 1, 2)
	if len(rejected) != 0 {
		t.Fatalf("rejected %+v", rejected)
	}
	split := r.splits[topic+"-0"]
	split.At = record.Position{}
	if place, err := b.source(streaming, options(topic, "")).(plugin.Locator).Locate(t.Context(), split, 2); err != nil || place != "topic "+topic+", partition 0, offset 2" {
		t.Fatalf("%q, %v", place, err)
	}
}

func readerOf(r plugin.Reader) *reader { return r.(*reader) }
