package rabbitmq

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"math"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/conceal"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/scan"
)

// reader keeps its session beyond the end of its split, because only the channel that received a message can acknowledge it. For the
// same reason it never reconnects: the pipeline restarts, and the broker delivers the unacknowledged messages again.
//
// The token of a position is the reader's ID followed by a delivery tag.
type reader struct {
	plugin.Reader
	source   *source
	task     plugin.Task
	id       string
	browsing bool // messages must stay in the queue
	warnings plugin.WarnOnce

	session  *session
	received uint64 // the newest delivery tag
	held     uint64 // by drain: the messages that the broker has delivered, including those that were not emitted
	acks     acknowledgments
	seen     map[string]uint64 // delivery tags by correlation ID
	pruned   uint64            // seen has no tags up to this one
}

var _ plugin.CheckpointListener = (*reader)(nil)

// Reader implements plugin.Source. A task that belongs to no run is a preview or a sample.
func (s *source) Reader(ctx context.Context, task plugin.Task) (_ plugin.Reader, err error) {
	r := &reader{source: s, task: task, id: rand.Text(), browsing: !s.acknowledge || task.RunID == "", seen: map[string]uint64{}}
	own := s.Source
	own.Read = r.read
	r.Reader, err = own.Reader(ctx, task)
	return r, err
}

func (r *reader) read(ctx context.Context, split plugin.Split, out *scan.Output) error {
	if r.session != nil { // a preview takes the splits of all consumers
		return nil
	}
	err := retry.Planning(r.task.RunID != "", r.task.Log).Do(ctx, func() (err error) {
		r.session, err = r.source.broker.open(ctx)
		return err
	})
	if err != nil {
		return err
	}
	defer r.session.cutIfHung(ctx)()
	if !r.browsing && (r.source.Unbounded || r.source.oneMessage) {
		err = r.follow(ctx, out, len(split.At.Token) > 0)
	} else {
		err = r.drain(ctx, out)
	}
	if err == nil {
		return nil
	}
	err = advice.Errorf("queue %s: %w", advice.Plain(r.source.queue), r.session.explain(err))
	if r.browsing {
		return retry.Permanent(err) // another attempt would miss the messages that the broker still holds for this one
	}
	return err
}

// follow reads messages as they arrive.
func (r *reader) follow(ctx context.Context, out *scan.Output, restored bool) error {
	s := r.source
	created, err := r.session.ensureQueue(s.queue, s.flags)
	if created && restored {
		r.report(queueLost(report.ReadIncomplete, s.queue))
	}
	if err != nil {
		return err
	}
	kind := r.session.typeOf(s.queue)
	if kind == streamQueue { // each subscription would start at its end
		return retry.Permanent(advice.Errorf("it is a stream, which is not supported; use a classic or quorum queue"))
	}
	if autoDelete, _ := r.session.autoDelete(s.queue, s.flags.durable); autoDelete || s.flags.autoDelete || s.flags.exclusive {
		r.task.Report(report.Difference{Code: report.InputSkipped, Origin: report.Predicted, Strict: report.PassesStrict,
			Example: "queue " + s.queue,
			Cause:   "an auto-delete or exclusive queue loses its messages when the job stops or restarts",
			Remedy:  "read a durable queue without auto-delete"})
	}
	c := &consumer{channel: r.session.channel, queue: s.queue, maxMessages: s.prefetch, maxBytes: plugin.ReadAhead,
		quorum: kind == quorumQueue, acks: &r.acks}
	limit := uint64(math.MaxUint64)
	if s.oneMessage {
		limit = 1
	}
	for r.received < limit && err == nil {
		var linger <-chan time.Time // starts with the first message
		_, err = r.emitPage(out, limit, func() (amqp.Delivery, bool, error) {
			d, ok, err := c.next(ctx, linger)
			if linger == nil {
				linger = time.After(4 * plugin.Linger)
			}
			return d, ok, err
		})
	}
	return err
}

// drain reads as many messages as the queue has now.
func (r *reader) drain(ctx context.Context, out *scan.Output) error {
	queue, err := r.session.describe(r.source.queue)
	if err != nil {
		return err
	}
	if r.browsing && !r.source.browseQuorum && r.session.typeOf(queue.Name) == quorumQueue {
		return advice.Errorf("a quorum queue drops messages that are requeued more often than its delivery limit; "+
			"to read it without consuming anyway, %s",
			advice.Set("browse_quorum_queue", "true"))
	}
	if queue.Consumers > 0 {
		r.report(otherConsumers)
	}
	limit := uint64(min(queue.Messages, cmp.Or(r.task.First, queue.Messages)))
	b := &backlog{wanted: limit, polls: min(limit, uint64(r.source.prefetch)) <= fewMessages || !r.maySubscribe(queue),
		consumer: consumer{channel: r.session.channel, queue: queue.Name, maxMessages: r.source.prefetch, maxBytes: plugin.ReadAhead}}
	defer func() { r.held = b.last + uint64(len(b.leftovers)) }()
	for more := true; more && r.received < limit && err == nil; {
		more, err = r.emitPage(out, limit, func() (amqp.Delivery, bool, error) { return b.next(ctx) })
	}
	return err
}

// maySubscribe reports whether a temporary consumer is harmless. An auto-delete queue would be deleted when it leaves. A reader
// that requeues may stop at any message, and must not have fetched further ones from a quorum queue, which counts deliveries.
func (r *reader) maySubscribe(queue amqp.Queue) bool {
	if queue.Consumers > 0 {
		return false
	}
	kind := r.session.typeOf(queue.Name)
	if kind == streamQueue || (r.browsing && r.source.browseQuorum) {
		return false
	}
	autoDelete, known := r.session.autoDelete(queue.Name, r.source.flags.durable)
	return known && !autoDelete
}

// emitPage emits one batch of messages, up to the delivery tag limit. more is false if next has run out of messages.
func (r *reader) emitPage(out *scan.Output, limit uint64, next func() (amqp.Delivery, bool, error)) (more bool, err error) {
	var items []scan.Item
	omitted := propertiesMasked
	where := "queue " + r.source.queue
	for size := 0; r.received < limit && len(items) < r.task.MaxRows() && size < plugin.BatchBytes; {
		var d amqp.Delivery
		if d, more, err = next(); err != nil {
			return false, err
		} else if !more {
			break
		}
		if err := checkReturn(&d, r.task.RunID, r.source.queue); err != nil {
			return false, retry.Permanent(err)
		}
		r.received, size = d.DeliveryTag, size+len(d.Body)
		item := scan.Item{Text: d.Body, Where: where}
		switch {
		case !r.source.deduplicate:
		case d.CorrelationId == "":
			item.Err = advice.Errorf("the message has no correlation ID, which use_correlation_id requires")
		case r.repeats(d):
			r.warnings.Warn(r.task.Log, "repeats", "messages that repeat a correlation ID are dropped",
				"queue", r.source.queue, "correlation_id", conceal.Value(d.CorrelationId))
			continue
		}
		masked := r.task.Conceal != nil // a header may have the value that a mask hides
		if p, some := propertiesOf(&d, r.source.format); some && !masked {
			item.Meta = p.appendTo(nil)
			size += len(item.Meta)
		} else if r.source.copies && p.matter() {
			omitted.Count++
		}
		items = append(items, item)
	}
	if omitted.Count > 0 {
		r.report(omitted)
	}
	return more, out.Emit(items, binary.BigEndian.AppendUint64([]byte(r.id), r.received))
}

func (r *reader) report(d report.Difference) {
	r.task.ReportFor(r.source.Readings[0].Schema().Table(), d)
}

func (r *reader) repeats(d amqp.Delivery) bool {
	if acked := r.acks.newest.Load(); acked > r.pruned {
		maps.DeleteFunc(r.seen, func(_ string, tag uint64) bool { return tag <= acked })
		r.pruned = acked
	}
	_, repeated := r.seen[d.CorrelationId]
	if !repeated {
		r.seen[d.CorrelationId] = d.DeliveryTag
	}
	return repeated
}

// CheckpointComplete implements plugin.CheckpointListener. It ignores restored tokens, whose tags now stand for other messages.
func (r *reader) CheckpointComplete(_ context.Context, _ int64, splits []plugin.Split) error {
	for _, split := range splits {
		rest, own := bytes.CutPrefix(split.At.Token, []byte(r.id))
		if !own || r.browsing {
			continue
		}
		if err := r.acks.send(r.session.channel, binary.BigEndian.Uint64(rest)); err != nil {
			return advice.Errorf("acknowledge the messages of queue %s: %w", advice.Plain(r.source.queue), r.session.explain(err))
		}
	}
	return nil
}

func (r *reader) Close() error {
	err := r.Reader.Close()
	if r.session == nil {
		return err
	}
	if r.browsing && r.held > 0 {
		err = errors.Join(err, r.requeue())
	}
	return errors.Join(err, r.session.Close())
}

const requeueTimeout = 20 * time.Second

var errHeld = errors.New("the messages are not back in the queue")

// requeue returns the messages, and waits until the queue has them. The broker requeues in the background, so the copy that follows
// a sample could otherwise miss messages.
func (r *reader) requeue() error {
	s, name := r.session, r.source.queue
	defer time.AfterFunc(requeueTimeout, s.cut).Stop()
	before, err := s.describe(name)
	if err == nil {
		err = s.channel.Close()
	}
	if err == nil {
		err = retry.Policy{First: time.Millisecond, Max: 100 * time.Millisecond, Within: requeueTimeout / 2, Retryable: func(err error) bool { return err == errHeld }}.Do(context.Background(), func() error {
			now, err := s.describe(name)
			if err == nil && now.Consumers == 0 && now.Messages < before.Messages+int(r.held) {
				return errHeld
			}
			return err
		})
	}
	if err != nil && err != errHeld { // messages may also have expired
		return fmt.Errorf("requeue the messages of queue %s: %w", name, classify(err))
	}
	return nil
}
