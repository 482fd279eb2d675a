package rabbitmq

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"seikan/engine/foundation/advice"
)

// consumer receives messages in the order of their delivery tags, with bounded memory.
//
// The client buffers whatever the broker sends, so only a prefetch limit bounds memory. But the broker counts a message against that
// limit until it is acknowledged, which would allow one prefetch window per checkpoint. The limit is per subscription, so the consumer
// subscribes again when a window is full.
type consumer struct {
	channel               *amqp.Channel
	queue                 string
	maxMessages, maxBytes int // of a window
	quorum                bool
	acks                  *acknowledgments

	current       subscription
	subscriptions int
	window        int             // of current
	held          []uint64        // the tags that were taken from current, and may be unacknowledged
	largest       int             // recent size of a body
	leftovers     []amqp.Delivery // of canceled subscriptions, by tag
	last          uint64          // the tag that next has returned
}

// acknowledgments is the progress of a channel's acknowledgments. They are sent with the lock held.
type acknowledgments struct {
	sync.Mutex
	newest atomic.Uint64 // covers all earlier tags
}

// send acknowledges the messages up to a tag.
func (a *acknowledgments) send(channel *amqp.Channel, tag uint64) error {
	a.Lock()
	defer a.Unlock()
	if tag <= a.newest.Load() {
		return nil
	}
	if err := channel.Ack(tag, true); err != nil {
		return err
	}
	a.newest.Store(tag)
	return nil
}

type subscription struct {
	name       string
	deliveries <-chan amqp.Delivery
}

func (c *consumer) subscribe(window int) (s subscription, err error) {
	c.subscriptions++
	s.name = fmt.Sprint("seikan-", c.subscriptions)
	if err = c.channel.Qos(window, 0, false); err == nil {
		s.deliveries, err = c.channel.Consume(c.queue, s.name, false, false, false, false, nil)
	}
	return s, err
}

func (c *consumer) cancel(s subscription) error {
	if err := c.channel.Cancel(s.name, false); err != nil {
		return err
	}
	for d := range s.deliveries {
		c.leftovers = append(c.leftovers, d)
	}
	slices.SortFunc(c.leftovers, func(a, b amqp.Delivery) int { return cmp.Compare(a.DeliveryTag, b.DeliveryTag) })
	return nil
}

// grow sets the size of the next window, which grows while messages are small.
func (c *consumer) grow() {
	c.window = max(min(8*c.window, c.maxMessages, c.maxBytes/max(c.largest, 1)), 1)
	c.largest = c.largest / 2
}

// renewIfFull opens the next window if the broker can send nothing more in the current one.
//
// Each acknowledgment makes room in a window. A quorum queue requeues the deliveries that are in flight when a subscription is
// canceled, out of order and counted toward its delivery limit. So no acknowledgment is sent between the check and the cancellation.
func (c *consumer) renewIfFull() error {
	if len(c.held) < c.window {
		return nil
	}
	c.acks.Lock()
	defer c.acks.Unlock()
	acknowledged, _ := slices.BinarySearch(c.held, c.acks.newest.Load()+1)
	if acknowledged > 0 {
		c.held = c.held[acknowledged:]
		return nil
	}
	return c.renew()
}

// renew opens the next window. It subscribes before it cancels, because an auto-delete queue
// must never be without a consumer.
func (c *consumer) renew() (err error) {
	old := c.current
	c.grow()
	c.held = nil
	if c.current, err = c.subscribe(c.window); err != nil || old.name == "" {
		return err
	}
	if err := c.cancel(old); err != nil || c.quorum {
		return err
	}
	// After its single active consumer has changed, a classic queue delivers nothing until another event, such as a subscription.
	wakeup, err := c.subscribe(1)
	if err != nil {
		return err
	}
	return c.cancel(wakeup)
}

var errCanceled = advice.Errorf("the broker has canceled the consumer; the queue was deleted or is unavailable")

// next returns the next message, or false at the timeout.
func (c *consumer) next(ctx context.Context, timeout <-chan time.Time) (d amqp.Delivery, ok bool, err error) {
	if err := c.renewIfFull(); err != nil {
		return d, false, err
	}
	if len(c.leftovers) > 0 && c.leftovers[0].DeliveryTag == c.last+1 {
		d, c.leftovers = c.leftovers[0], c.leftovers[1:]
	} else {
		select {
		case <-ctx.Done():
			return d, false, ctx.Err()
		case <-timeout:
			return d, false, nil
		case d, ok = <-c.current.deliveries:
			if !ok {
				return d, false, errCanceled
			}
			c.held = append(c.held, d.DeliveryTag)
		}
	}
	return d, true, c.take(&d)
}

// take records the message that is returned next.
func (c *consumer) take(d *amqp.Delivery) error {
	c.last++
	if d.DeliveryTag != c.last { // an acknowledgment covers all earlier tags
		return fmt.Errorf("delivery %d is missing", c.last)
	}
	c.largest = max(c.largest, len(d.Body))
	return nil
}
