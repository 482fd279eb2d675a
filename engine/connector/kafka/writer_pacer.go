package kafka

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"golang.org/x/sync/semaphore"
)

// pacer sends messages to topics that may refuse the client's batches as too large: the user may not see their limit, or
// max.request.size is above it. The client cannot split a batch. So the pacer gives it one window of messages at a time, and sends
// refused ones again in smaller windows before any later message.
type pacer struct {
	topics  *topics
	room    *semaphore.Weighted // bytes, held until a message has its result
	pending atomic.Int64        // messages without a result
	filling sync.Mutex          // see OnBrokerRead
	seen    map[string]bool     // topics whose partitions the client knows

	mu      sync.Mutex
	queue   []pacedMessage
	running bool
}

type pacedMessage struct {
	record *kgo.Record
	size   int64
	done   func(*kgo.Record, error)
}

func newPacer(t *topics) *pacer {
	return &pacer{topics: t, room: semaphore.NewWeighted(bufferedBytes), seen: map[string]bool{}}
}

// produce is kgo.Client.Produce for several messages. It bypasses the queue until a topic needs it.
func (p *pacer) produce(ctx context.Context, client *kgo.Client, records []kgo.Record, done func(*kgo.Record, error)) {
	if p.topics.window.Load() == 0 {
		for i := range records {
			client.Produce(ctx, &records[i], done)
		}
		return
	}
	for i := range records {
		m := pacedMessage{&records[i], min(batchedSize(&records[i]), bufferedBytes), done}
		if err := p.room.Acquire(ctx, m.size); err != nil {
			done(m.record, err)
			continue
		}
		p.pending.Add(1)
		p.mu.Lock()
		p.queue = append(p.queue, m)
		if !p.running {
			p.running = true
			go p.run(ctx, client)
		}
		p.mu.Unlock()
	}
}

// batchedSize is at least the size of a message in a batch.
func batchedSize(r *kgo.Record) int64 {
	size := 40 + len(r.Key) + len(r.Value)
	for _, h := range r.Headers {
		size += 10 + len(h.Key) + len(h.Value)
	}
	return int64(size)
}

// wait returns when all queued messages have their results.
func (p *pacer) wait(ctx context.Context) error {
	if err := p.room.Acquire(ctx, bufferedBytes); err != nil {
		return err
	}
	p.room.Release(bufferedBytes)
	return nil
}

// run empties the queue.
func (p *pacer) run(ctx context.Context, client *kgo.Client) {
	_ = client.Flush(ctx) // of messages that bypassed the queue; it only fails with ctx, and then so do the next ones
	for {
		p.mu.Lock()
		messages := p.queue
		p.queue, p.running = nil, len(messages) > 0
		p.mu.Unlock()
		if len(messages) == 0 {
			return
		}
		p.deliver(ctx, client, messages)
	}
}

// deliver sends messages in order, and reports their results.
func (p *pacer) deliver(ctx context.Context, client *kgo.Client, messages []pacedMessage) {
	for len(messages) > 0 {
		window, size := p.nextWindow(messages)
		messages = messages[len(window):]
		var refused []pacedMessage
		for i, err := range p.send(ctx, client, window) {
			m := window[i]
			if err != nil && len(window) > 1 && (errors.Is(err, kerr.MessageTooLarge) || errors.Is(err, kerr.RecordListTooLarge)) {
				refused = append(refused, m)
				continue
			}
			m.done(m.record, err)
			p.pending.Add(-1)
			p.room.Release(m.size)
		}
		if len(refused) > 0 {
			p.topics.narrow(size / 2)
			p.deliver(ctx, client, refused)
		}
	}
}

// nextWindow returns the first messages that fit into a window, at least one, and their size.
func (p *pacer) nextWindow(messages []pacedMessage) (window []pacedMessage, size int64) {
	limit := min(p.topics.window.Load(), defaultMaxBytes) - messageOverhead
	for i, m := range messages {
		if i > 0 && size+m.size > limit {
			return messages[:i], size
		}
		size += m.size
		if !p.seen[m.record.Topic] { // the client would batch more of them later, when filling is unlocked
			p.seen[m.record.Topic] = true
			return messages[:i+1], size
		}
	}
	return messages, size
}

// send returns the result of each message.
func (p *pacer) send(ctx context.Context, client *kgo.Client, window []pacedMessage) []error {
	results := make([]error, len(window))
	var answered sync.WaitGroup
	answered.Add(len(window))
	p.filling.Lock()
	for i, m := range window {
		client.Produce(ctx, m.record, func(_ *kgo.Record, err error) {
			results[i] = err
			answered.Done()
		})
	}
	p.filling.Unlock()
	_ = client.Flush(ctx) // ends linger.ms; the results have the errors
	answered.Wait()
	return results
}

// OnBrokerRead implements kgo.HookBrokerRead. It holds back responses until the client has a whole window. With a refused batch, the
// client fails all later messages that it has for the partition, but one that it got afterwards would overtake them.
func (p *pacer) OnBrokerRead(_ kgo.BrokerMetadata, key int16, _ int, _, _ time.Duration, _ error) {
	if key == int16(kmsg.Produce) {
		p.filling.Lock()
		defer p.filling.Unlock()
	}
}
