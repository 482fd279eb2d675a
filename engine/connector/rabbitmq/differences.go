package rabbitmq

import (
	"bytes"

	amqp "github.com/rabbitmq/amqp091-go"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin/bulk"
)

// system is the plugin.Job.TargetSystem of sources whose rows go to RabbitMQ.
const system = "RabbitMQ"

var (
	otherConsumers = report.Difference{Code: report.ReadIncomplete,
		Cause:  "the queue has other consumers; the job does not get the messages that they take",
		Remedy: "stop the other consumers, or bind a queue of its own for the job"}
	propertiesOmitted = report.Difference{Code: report.MetadataOmitted,
		Cause:  "the headers and properties of messages, such as the correlation ID, are not copied",
		Remedy: keepProperties}
	propertiesMasked = report.Difference{Code: report.MetadataOmitted,
		Cause:  "the headers and properties of messages are not copied, because they may have values that the job masks",
		Remedy: "have the producer put the values that the target needs into the body"}
	expirationOmitted = report.Difference{Code: report.MetadataOmitted,
		Cause:  "the expiration of messages is not copied, so the copies do not expire",
		Remedy: keepExpiration}
	userOmitted = report.Difference{Code: report.MetadataOmitted,
		Cause:  "the user ID of messages is not copied, because the broker accepts only that of the sink's user",
		Remedy: "publish as the user that the messages name"}
	routesOmitted = report.Difference{Code: report.MetadataOmitted,
		Cause:  "the headers CC and BCC are not copied, because the broker would deliver the copies to the queues that they name",
		Remedy: "have the producer route its messages by bindings"}
	queueDiscards = report.Difference{Code: report.TargetDiscards,
		Cause:  "a queue without consumers has fewer messages than it has confirmed: it is full and discards its oldest ones",
		Remedy: "raise its max-length or max-length-bytes, or set its overflow to reject-publish, so that the job waits for room"}
)

var keepProperties = advice.Define("%s, which needs release 0.3.0 on all nodes", advice.Set("keep_properties", "true").InSink())

var keepExpiration = advice.Define("%s", advice.Set("keep_properties", "true").InSink())

// queueLost is the difference of a queue that the job has used before, and has had to create again.
func queueLost(code report.Code, queue string) report.Difference {
	return report.Difference{Code: code, Example: "queue " + queue,
		Cause:  "the queue no longer exists, and was created again; any messages that it held are lost",
		Remedy: "send these messages again, and create the queue in advance as a durable one without auto-delete"}
}

// gauge finds the messages that a queue discards during one Send. AMQP has no notice of that, but it tells the length of a queue.
type gauge struct {
	before  amqp.Queue
	changes []*bulk.Change // that go directly to the queue
}

// gauges measures the queues that changes go to without an exchange. Measuring is best effort, so it ignores errors.
func (p *publisher) gauges(changes []bulk.Change) map[string]*gauge {
	all := map[string]*gauge{}
	for i := range changes {
		queue, route, _ := bytes.Cut(changes[i].Data, []byte(separator))
		exchange, route, _ := bytes.Cut(route, []byte(separator))
		key, _, _ := bytes.Cut(route, []byte(separator))
		if len(exchange) > 0 || !bytes.Equal(queue, key) {
			continue
		}
		g, known := all[string(queue)]
		if !known {
			g = &gauge{}
			g.before, _ = p.describe(string(queue)) // a missing queue is empty
			all[string(queue)] = g
		}
		g.changes = append(g.changes, &changes[i])
	}
	return all
}

// markDiscarded marks as many of the confirmed changes as the queue lacks.
func (p *publisher) markDiscarded(queue string, g *gauge) {
	if g.before.Consumers > 0 {
		return
	}
	var confirmed []*bulk.Change
	for _, c := range g.changes {
		if c.Err == nil {
			confirmed = append(confirmed, c)
		}
	}
	after, err := p.describe(queue)
	n := discarded(g.before, after, len(confirmed))
	if err != nil || n == 0 || p.typeOf(queue) == streamQueue { // whose length lags
		return
	}
	if later, err := p.describe(queue); err != nil || later != after { // a client that polls is no consumer
		return
	}
	for _, c := range confirmed[:n] {
		c.Differs = &queueDiscards
	}
}

// discarded returns how many messages a queue has dropped to make room for those that it has confirmed. A full queue is not
// empty, and does not shrink.
func discarded(before, after amqp.Queue, confirmed int) int {
	if after.Consumers > 0 || after.Messages == 0 || after.Messages < before.Messages {
		return 0
	}
	return max(0, before.Messages+confirmed-after.Messages)
}
