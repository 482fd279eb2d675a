package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"seikan/appliance/testbed/parts"
)

const (
	topicFrom       = "seikan-bench"
	topicTo         = "seikan-bench-copy"
	topicPartitions = 4
)

// kafka compares a job that copies a topic exactly once with copyTopic, in alternate runs, so that what else the machine does hits
// both.
func (b *bench) kafka(rows int64) error {
	broker, err := parts.Start("kafka")
	if err != nil {
		return err
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	server := broker["KAFKA_ADDR"]
	client, err := kgo.NewClient(kgo.SeedBrokers(server))
	if err != nil {
		return err
	}
	defer client.Close()
	admin := kadm.NewClient(client)
	ctx := context.Background()
	create := func(topic string) error {
		_, err := admin.DeleteTopic(ctx, topic)
		for err == nil { // until the old one is gone
			if _, err = admin.CreateTopic(ctx, topicPartitions, 1, nil, topic); err == nil {
				return nil
			}
			err = nil
			time.Sleep(50 * time.Millisecond)
		}
		_, err = admin.CreateTopic(ctx, topicPartitions, 1, nil, topic)
		return err
	}
	defer func() {
		if _, err := admin.DeleteTopics(ctx, topicFrom, topicTo); err != nil {
			fmt.Fprintln(os.Stderr, "bench: the test topics are left:", err)
		}
	}()
	if err := create(topicFrom); err != nil {
		return err
	}
	if err := fillTopic(ctx, client, rows); err != nil {
		return err
	}
	job, err := b.job("kafka", fmt.Sprintf(`env { job.mode = BATCH }
source { Kafka { bootstrap.servers = %[1]q, topic = %[2]q, start_mode = earliest, schema { fields {
  id = bigint, customer = string, city = string, amount = "decimal(12,2)", quantity = int, at = timestamp } } } }
sink { Kafka { bootstrap.servers = %[1]q, topic = %[3]q, semantics = EXACTLY_ONCE } }
`, server, topicFrom, topicTo))
	if err != nil {
		return err
	}
	run := func(name string, args ...string) (cost, error) {
		c, err := b.once(func() error { return create(topicTo) }, name, args...)
		if err != nil {
			return c, err
		}
		ends, err := admin.ListEndOffsets(ctx, topicTo)
		total := int64(0)
		ends.Each(func(o kadm.ListedOffset) { total += o.Offset })
		if err == nil && total < rows {
			err = fmt.Errorf("%s wrote %d messages of %d", name, total, rows)
		}
		return c, err
	}
	var jobs, loops []cost
	var speeds []float64
	for range rounds {
		loop, err := run(self, "-copy", server)
		if err != nil {
			return err
		}
		copied, err := run(b.bin, "run", "-q", job)
		if err != nil {
			return err
		}
		jobs = append(jobs, copied)
		loops = append(loops, loop)
		speeds = append(speeds, loop.wall/copied.wall)
	}
	fmt.Printf("\n%d messages, medians of %d rounds\n\n", rows, rounds)
	fmt.Println("| Kafka to Kafka, exactly once | wall s | CPU s per million messages | peak MiB | speed |")
	fmt.Println("|---|---|---|---|---|")
	line := func(name string, all []cost, speed string) {
		of := func(f func(c cost) float64) float64 {
			var v []float64
			for _, c := range all {
				v = append(v, f(c))
			}
			return median(v)
		}
		fmt.Printf("| %s | %.2f | %.2f | %.0f | %s |\n", name, of(func(c cost) float64 { return c.wall }), of(func(c cost) float64 { return c.cpu })/float64(rows)*1e6,
			of(func(c cost) float64 { return c.rss }), speed)
	}
	line("a loop without decoding", loops, "")
	line("json", jobs, fmt.Sprintf("%.2f × (%.2f to %.2f; must ≥ 0.7, goal 0.9)", middle(speeds), slices.Min(speeds), slices.Max(speeds)))
	return nil
}

// fillTopic writes messages of 160 bytes.
func fillTopic(ctx context.Context, client *kgo.Client, rows int64) error {
	var failed error
	at := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	for i := range rows {
		value := make([]byte, 0, 160)
		value = fmt.Appendf(value, `{"id":%d,"customer":"customer-%07d","city":"%s","amount":%d.%02d,"quantity":%d,"at":"%s"}`, 1_000_000_000+i, i*7919%10_000_000,
			[]string{"Amsterdam", "Hangzhou", "São Paulo", "Reykjavík"}[i%4], 100+i%900, i%100, i%90+10, at.Add(time.Duration(i)*time.Second).Format("2006-01-02T15:04:05"))
		value = append(value[:len(value)-1], strings.Repeat(" ", max(0, 159-len(value)))...)
		client.Produce(ctx, &kgo.Record{Topic: topicFrom, Partition: int32(i % topicPartitions), Value: append(value, '}')}, func(_ *kgo.Record, err error) {
			if err != nil {
				failed = err // callbacks are called one by one
			}
		})
	}
	return errors.Join(client.Flush(ctx), failed)
}

// copyTopic copies the messages as they are, in transactions of a second that also have the positions.
func copyTopic(server string) error {
	ctx := context.Background()
	id := topicTo + strconv.FormatInt(time.Now().UnixNano(), 36)
	session, err := kgo.NewGroupTransactSession(kgo.SeedBrokers(server), kgo.TransactionalID(id), kgo.ConsumerGroup(id), kgo.ConsumeTopics(topicFrom),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	if err != nil {
		return err
	}
	defer session.Close()
	ends, err := kadm.NewClient(session.Client()).ListEndOffsets(ctx, topicFrom)
	if err != nil {
		return err
	}
	left := int64(0)
	ends.Each(func(o kadm.ListedOffset) { left += o.Offset })
	for left > 0 {
		if err := session.Begin(); err != nil {
			return err
		}
		for began := time.Now(); left > 0 && time.Since(began) < time.Second; {
			fetched := session.PollFetches(ctx)
			if err := fetched.Err(); err != nil {
				return err
			}
			fetched.EachRecord(func(r *kgo.Record) {
				r.Topic = topicTo
				session.Produce(ctx, r, nil)
				left--
			})
		}
		if committed, err := session.End(ctx, kgo.TryCommit); err != nil || !committed {
			return fmt.Errorf("the transaction is not committed: %w", err)
		}
	}
	return nil
}
