package endtoend

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"seikan/appliance/testbed/kafkatopic"
	"seikan/appliance/testbed/parts"
)

// kafkaRow is a row of a copy as a message.
type kafkaRow struct {
	A      int         `json:"a"`
	B      string      `json:"b"`
	Amount json.Number `json:"amount"`
	At     string      `json:"at"`
	Note   *string     `json:"note"`
}

// kafkaRowOf parses a row of copyText.
func kafkaRowOf(line string) kafkaRow {
	cells := strings.Split(line, ",")
	row := kafkaRow{B: cells[1], Amount: json.Number(cells[2]), At: cells[3], Note: &cells[4]}
	_, _ = fmt.Sscan(cells[0], &row.A) // copyRow has printed a number
	if cells[4] == "" {
		row.Note = nil
	}
	return row
}

func (r kafkaRow) line() string {
	note := ""
	if r.Note != nil {
		note = *r.Note
	}
	return fmt.Sprintf("%d,%s,%s,%s,%s", r.A, r.B, r.Amount, strings.Replace(r.At, "T", " ", 1), note)
}

// kafkaSchema is the schema of kafkaRow in a job file.
const kafkaSchema = `schema { fields { a = int, b = string, amount = "decimal(12,2)", at = timestamp, note = string } }`

// kafkaShelf has a topic to read, with three partitions, and another one as target.
func kafkaShelf(t *testing.T, name string) *shelf {
	return topicShelf(t, name, parts.Env(t, "kafka", "KAFKA_ADDR")["KAFKA_ADDR"], "json", func(i int) []any { return []any{kafkaRowOf(copyRow(i))} })
}

// changeShelf has a topic with changes whose result are the rows of a copy: some rows are updated, and others are deleted.
func changeShelf(t *testing.T, name string) *shelf {
	type change struct {
		Before *kafkaRow `json:"before"`
		After  *kafkaRow `json:"after"`
		Op     string    `json:"op"`
	}
	return topicShelf(t, name, parts.Env(t, "kafka", "KAFKA_ADDR")["KAFKA_ADDR"], "debezium_json", func(i int) []any {
		row := kafkaRowOf(copyRow(i))
		switch old := row; {
		case i%3 == 0:
			old.Amount = "0.01"
			return []any{change{nil, &old, "c"}, change{&old, &row, "u"}}
		case i%7 == 0:
			old.B += " deleted"
			return []any{change{nil, &old, "c"}, change{nil, &row, "r"}, change{&old, nil, "d"}}
		}
		return []any{change{nil, &row, "c"}}
	})
}

// topicShelf returns topics of the broker at address. messages returns what is written for row i, in order.
func topicShelf(t *testing.T, name, address, format string, messages func(i int) []any) *shelf {
	t.Helper()
	client, err := kgo.NewClient(kgo.SeedBrokers(address), kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.UnknownTopicRetries(newTopicRetries))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	admin := kadm.NewClient(client)
	from, to := name+"_source", name+"_target"
	create := func(topic string) {
		t.Helper()
		if err := kafkatopic.Create(t.Context(), client, 3, topic); err != nil {
			t.Fatal(err)
		}
	}
	return &shelf{
		fill: func() {
			create(from)
			var records []*kgo.Record
			for i := range copyRows {
				for _, m := range messages(i) {
					value, err := json.Marshal(m)
					if err != nil {
						t.Fatal(err)
					}
					records = append(records, &kgo.Record{Topic: from, Partition: int32(i % 3), Value: value})
				}
			}
			if err := client.ProduceSync(t.Context(), records...).FirstErr(); err != nil {
				t.Fatalf("fill topic %s: %v", from, err)
			}
		},
		source: fmt.Sprintf(`Kafka { bootstrap.servers = %q, topic = %q, start_mode = earliest, format = %s, %s }`,
			address, from, format, kafkaSchema),
		sink: func(options string) string {
			create(to)
			return fmt.Sprintf(`Kafka { bootstrap.servers = %q, topic = %q, semantics = EXACTLY_ONCE %s }`, address, to, options)
		},
		rows: func() []string { return topicRows(t, address, to) },
		lags: true,
		drop: func() {
			if _, err := admin.DeleteTopics(t.Context(), from, to); err != nil {
				t.Errorf("delete topics: %v", err)
			}
		},
	}
}

// topicRows returns the rows that a consumer of committed messages reads.
func topicRows(t *testing.T, address, topic string) (lines []string) {
	t.Helper()
	for _, value := range messages(t, address, topic) {
		var row kafkaRow
		if err := json.Unmarshal(value, &row); err != nil {
			t.Fatalf("topic %s: %v: %s", topic, err, value)
		}
		lines = append(lines, row.line())
	}
	return lines
}

// messages returns the committed messages of a topic.
func messages(t *testing.T, address, topic string) (values [][]byte) {
	t.Helper()
	client, err := kgo.NewClient(kgo.SeedBrokers(address), kgo.ConsumeTopics(topic), kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.KeepControlRecords())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	ends, err := kadm.NewClient(client).ListCommittedOffsets(t.Context(), topic)
	if err != nil {
		t.Fatal(err)
	}
	left := map[int32]int64{} // end of each partition that has not been read
	ends.Each(func(o kadm.ListedOffset) {
		if o.Offset > 0 {
			left[o.Partition] = o.Offset
		}
	})
	for len(left) > 0 {
		fetches := client.PollFetches(t.Context())
		if err := fetches.Err(); err != nil {
			t.Fatal(err)
		}
		fetches.EachRecord(func(r *kgo.Record) {
			if end, unread := left[r.Partition]; !unread || r.Offset >= end {
				return
			} else if r.Offset == end-1 {
				delete(left, r.Partition)
			}
			if !r.Attrs.IsControl() {
				values = append(values, r.Value)
			}
		})
	}
	return values
}

// newTopicRetries gives a broker that has just started the time to announce a new topic.
const newTopicRetries = 100
