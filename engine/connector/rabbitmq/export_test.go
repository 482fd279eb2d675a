//go:build connectors

package rabbitmq

import (
	"context"

	amqp "github.com/rabbitmq/amqp091-go"

	"seikan/engine/plugin"
)

// Consumer lets a test acknowledge messages more often than checkpoints do.
type Consumer struct{ consumer }

// NewQuorumConsumer returns the consumer of a streaming job that reads a quorum queue.
func NewQuorumConsumer(channel *amqp.Channel, queue string, prefetch int) *Consumer {
	return &Consumer{consumer{channel: channel, queue: queue, maxMessages: prefetch, maxBytes: plugin.ReadAhead,
		quorum: true, acks: &acknowledgments{}}}
}

// Next waits for the next message.
func (c *Consumer) Next(ctx context.Context) (amqp.Delivery, error) {
	d, _, err := c.next(ctx, nil)
	return d, err
}

// Acknowledge acknowledges the messages up to a tag. It may be called concurrently with Next.
func (c *Consumer) Acknowledge(tag uint64) error { return c.acks.send(c.channel, tag) }
