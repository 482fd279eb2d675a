package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

const (
	topicFrom       = "seikan-bench"
	topicTo         = "seikan-bench-copy"
	topicPartitions = 4
)

// kafka compares a job that copies a topic exactly once with copyTopic, in alternate runs, so that what else the machine does hits
// both.
func (b *bench) kafka() error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	server := b.env["KAFKA_ADDR"]
	client, err := kgo.NewClient(kgo.SeedBrokers(server))
	if err != nil {
		return err
	}
	defer client.Close()
	admin := kadm.NewClient(client)
	ctx := b.ctx
	create := func(topic string) error {
		_, err := admin.DeleteTopic(ctx, topic)
		for err == nil && ctx.Err() == nil { // until the old one is gone
			if _, err = admin.CreateTopic(ctx, topicPartitions, 1, nil, topic); err == nil {
				return nil
			}
			err = nil
			time.Sleep(50 * time.Millisecond)
		}
		_, err = admin.CreateTopic(ctx, topicPartitions, 1, nil, topic)
		return err
	}
	if err := create(topicFrom); err != nil {
		return err
	}
	small := b.sized(250_000)
	rows := small
	if err := fillTopic(ctx, client, 0, rows); err != nil {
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
	if b.dueling() {
		rows = 10 * small
		if err := fillTopic(ctx, client, small, rows); err != nil {
			return err
		}
		return b.duel(kafkaToKafka.path, func() (cost, error) { return run(b.bin, "run", "-q", job) })
	}
	before, err := run(b.bin, "run", "-q", job)
	if err != nil {
		return err
	}
	rows = 10 * small
	if err := fillTopic(ctx, client, small, rows); err != nil {
		return err
	}
	var jobs, loops []cost
	for range rounds {
		loop, loopErr := run(self, "-copy", server)
		copied, err := run(b.bin, "run", "-q", job)
		if err := errors.Join(loopErr, err); err != nil {
			return err
		}
		jobs, loops = append(jobs, copied), append(loops, loop)
	}
	b.printCosts(count(rows)+" messages of JSON, exactly once", jobs, "A transactional loop that copies bytes", loops)
	b.figure(kafkaToKafka, rows, ratios(loops, jobs, wall))
	b.grew(kafkaToKafka, small, before, typical(jobs))
	return nil
}

// fillTopic writes a range of messages of 160 bytes.
func fillTopic(ctx context.Context, client *kgo.Client, from, to int64) error {
	var failed error
	at := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	for i := from; i < to; i++ {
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
