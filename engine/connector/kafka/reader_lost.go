package kafka

import (
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
)

// failed handles an error of a partition. It returns nil if the reader can continue.
func (r *reader) failed(ctx context.Context, topic string, n int32, err error) error {
	var loss *kgo.ErrDataLoss
	switch {
	case errors.As(err, &loss):
		return retry.Permanent(advice.Errorf(
			"topic %s, partition %d: Kafka has lost messages that the job has read: it was at offset %d, and the partition now ends at %d. "+
				"Start a new job, with start_mode = specific_offsets if it should not read all messages again",
			advice.Plain(topic), advice.Plain(n), advice.Plain(loss.ConsumedTo), advice.Plain(loss.ResetTo)))
	case errors.Is(err, kerr.UnknownTopicID), errors.Is(err, kerr.InconsistentTopicID):
		return r.changed(ctx, topic)
	case errors.Is(err, kerr.OffsetOutOfRange):
		if err := r.changed(ctx, topic); err != nil {
			return err
		}
		return r.expired(ctx, topic, n)
	}
	return advice.Errorf("partition %d: %w", advice.Plain(n), r.s.connection.failed(readTopic(topic), err))
}

// changed looks whether a topic has been recreated.
func (r *reader) changed(ctx context.Context, topic string) error {
	found, err := r.admin.ListTopics(ctx, topic)
	if err != nil {
		return r.s.connection.failed(readTopic(topic), err)
	}
	if t := found[topic]; t.Err == nil && idOf(t) != "" {
		return r.sameTopic(topic, idOf(t))
	}
	return nil
}

// sameTopic ends the partitions of an earlier topic with the same name. The enumerator finds those of the new one.
func (r *reader) sameTopic(topic, id string) error {
	for _, all := range r.open[topic] {
		for _, a := range all {
			if a.ID == "" || a.ID == id {
				continue
			}
			if !r.s.streaming {
				return retry.Permanent(advice.Errorf(
					"topic %s was deleted and recreated since the job started; start a new job to read the new topic",
					advice.Plain(topic)))
			}
			r.task.ReportFor(a.table.schema.Table(), report.Difference{Code: report.ReadIncomplete, Example: "topic " + topic,
				Cause:  "the topic was deleted and recreated; the job continues with the first message of the new one",
				Remedy: "empty the target and start a new job, so that it has only the messages of the new topic"})
			r.end(a)
		}
	}
	return nil
}

// expired handles a position whose message Kafka has deleted.
func (r *reader) expired(ctx context.Context, topic string, n int32) error {
	if len(r.open[topic][n]) == 0 {
		return nil
	}
	first, err := r.s.connection.listed(r.admin.ListStartOffsets(ctx, topic))
	if err != nil {
		return err
	}
	last, err := r.s.connection.listed(r.admin.ListEndOffsets(ctx, topic))
	if err != nil {
		return err
	}
	oldest, end := first[topic][n], last[topic][n]
	for _, a := range r.open[topic][n] {
		if at := a.at.Rows; at > end {
			return retry.Permanent(advice.Errorf(
				"topic %s, partition %d: the job is at offset %d, but the partition ends at %d: Kafka has lost messages, or "+
					"start_mode.offsets is too high",
				advice.Plain(topic), advice.Plain(n), advice.Plain(at), advice.Plain(end)))
		} else if at >= oldest {
			continue
		}
		if begun := a.at.Rows > a.From; (begun || !a.Earliest) && !r.s.skipExpired {
			return retry.Permanent(advice.Errorf(
				"topic %s, partition %d: Kafka has deleted the messages from offset %d to %d before the job could read them, "+
					"because their retention time has passed. %s to continue with offset %d",
				advice.Plain(topic), advice.Plain(n), advice.Plain(a.at.Rows), advice.Plain(oldest-1),
				advice.Set("on_expired_messages", "skip").Worded("Set on_expired_messages = skip").
					For(advice.Copy, "Use --set on_expired_messages=skip"), advice.Plain(oldest)))
		}
		r.task.ReportFor(a.table.schema.Table(), report.Difference{Code: report.InputSkipped,
			Example: fmt.Sprintf("topic %s, partition %d, offsets %d to %d", topic, n, a.at.Rows, oldest-1),
			Cause:   "messages have expired before the job could read them",
			Remedy:  "produce them again, and raise the topic's retention.ms above the longest time that the job lags or is stopped"})
		a.at.Rows = oldest
	}
	for _, a := range r.open[topic][n] {
		if a.To >= 0 && a.at.Rows >= a.To {
			r.end(a)
		}
	}
	r.consume(topic, n)
	return nil
}
