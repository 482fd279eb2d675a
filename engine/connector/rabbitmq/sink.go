package rabbitmq

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"log/slog"
	"sync"

	"github.com/apache/arrow-go/v18/arrow/array"
	amqp "github.com/rabbitmq/amqp091-go"

	"seikan/engine/format/messages"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/release"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/bulk"
	"seikan/engine/record"
)

// separator ends the queue, the exchange and the routing key, which precede the properties and the body in a bulk.Change.
const separator = "\x00"

func newSink(ctx context.Context, job plugin.Job, table *record.Schema, opts *option.Values) (plugin.Sink, error) {
	b, err := newBroker(job, opts)
	if err = cmp.Or(err, checkNames(opts, "queue_name", "exchange", "routing_key")); err != nil {
		return nil, err
	}
	queue := opts.String("queue_name")
	exchange := opts.String("exchange")
	key := opts.String("routing_key")
	flags := flagsOf(opts)
	format := opts.String("format")
	if flags.exclusive {
		return nil, opts.Problem("exclusive", "", "an exclusive queue is deleted with its messages when the sink disconnects; %s",
			advice.Set("exclusive", "false"))
	}
	if queue+exchange+key == "" {
		return nil, opts.Problem("queue_name", "", "the name of the queue is empty")
	}
	if key == "" && queue != "" {
		if exchange != "" {
			opts.Ignore("exchange", "without routing_key, messages go directly to queue_name")
		}
		exchange, key = "", queue
	}
	sourceQueue, err := checkLoop(ctx, job, opts, b, exchange, key)
	if err != nil {
		return nil, err
	}
	route := queue + separator + exchange + separator + key + separator
	keep := keepingOf(job, opts)
	encode, err := messages.Encoder(ctx, job, opts, table, messages.Find(formats, format))
	var used sync.Map
	return &bulk.Sink{Server: b.String(), Name: cmp.Or(exchange, key), AppendOnly: true,
		Bind: func(_ context.Context, task plugin.Task, batch *record.Batch) (bulk.Encoder, error) {
			rows, rejected, err := encode(batch)
			mark := ""
			if sourceQueue != "" && job.Has(release.MessageProperties) {
				mark = loopMark(task.RunID, sourceQueue, exchange, key)
			}
			received, _ := batch.Meta[propertiesColumn].(*array.Binary) // nil unless a message had properties
			return func(dst []byte, row int, _ bool) (c bulk.Change, _ error) {
				var p properties
				if received != nil && received.IsValid(row) {
					p, _ = cutProperties(received.Value(row))
				}
				p, c.Also = keep.apply(p)
				if mark != "" {
					p.setHeader(loopHeader, mark)
				}
				c.Data = append(p.appendTo(append(dst, route...)), rows[row].Value...)
				return c, rejected[row]
			}, retry.Permanent(err)
		},
		Open: func(ctx context.Context, _ plugin.Task) (bulk.Sender, error) {
			p := &publisher{log: job.Log, report: job.Report, used: &used, flags: flags, declared: map[string]bool{}}
			return p, p.open(ctx, b)
		}}, err
}

// keepingOf keeps the expiration only on request: the messages of an existing job must not begin to expire.
func keepingOf(job plugin.Job, opts *option.Values) keeping {
	k := keeping{all: job.Has(release.MessageProperties), format: opts.String("format"), user: opts.String("username")}
	if opts.Given("keep_properties") {
		k.all = opts.Bool("keep_properties")
		k.expiration = k.all
	}
	return k
}

type publisher struct {
	*session
	flags    queueFlags
	log      *slog.Logger
	report   report.Reporter
	used     *sync.Map        // the queues of all sessions of the sink
	declared map[string]bool  // the queues of this session
	returned chan amqp.Return // has room for all messages of a Send
}

func (p *publisher) open(ctx context.Context, b *broker) (err error) {
	if p.session, err = b.open(ctx); err != nil {
		return err
	}
	defer context.AfterFunc(ctx, p.cut)()
	if err := p.channel.Confirm(false); err != nil {
		return errors.Join(p.explain(err), p.Close())
	}
	p.returned = p.channel.NotifyReturn(make(chan amqp.Return, plugin.BatchRows))
	alarms := p.conn.NotifyBlocked(make(chan amqp.Blocking, 1))
	go func() {
		for alarm := range alarms {
			if alarm.Active {
				p.log.Warn("the broker has blocked publishing; waiting", "broker", b.String(), "reason", alarm.Reason)
			}
		}
	}()
	return nil
}

func (p *publisher) Send(ctx context.Context, changes []bulk.Change) (err error) {
	defer context.AfterFunc(ctx, p.cut)()
	gauges := p.gauges(changes)
	confirms := make([]*amqp.DeferredConfirmation, len(changes))
	for i, c := range changes {
		if confirms[i], err = p.publish(c.Data); err != nil {
			return p.explain(err)
		}
	}
	for i, confirm := range confirms {
		switch confirmed, err := confirm.WaitContext(ctx); {
		case err != nil:
			return err
		case !confirmed && p.channel.IsClosed():
			return p.explain(amqp.ErrClosed)
		case !confirmed:
			changes[i].Err = advice.Errorf("the broker has refused a message; the queue may be full")
		}
	}
	if len(p.returned) > 0 { // a return precedes the confirm of its message
		r := <-p.returned
		return retry.Permanent(advice.Errorf("a message is unroutable: no queue is bound to the exchange %q with the routing key %q",
			advice.Plain(r.Exchange), advice.Value(r.RoutingKey)))
	}
	for queue, g := range gauges {
		p.markDiscarded(queue, g)
	}
	return nil
}

func (p *publisher) publish(data []byte) (*amqp.DeferredConfirmation, error) {
	parts := bytes.SplitN(data, []byte(separator), 4)
	queue := string(parts[0])
	exchange := string(parts[1])
	key := string(parts[2])
	if queue != "" && !p.declared[queue] {
		_, used := p.used.Load(queue)
		created, err := p.ensureQueue(queue, p.flags)
		if err != nil {
			return nil, err
		}
		if used && created {
			p.report(queueLost(report.TargetDiscards, queue))
		}
		p.declared[queue] = true
		p.used.Store(queue, true)
	}
	message, body := cutProperties(parts[3])
	message.Body = body
	message.DeliveryMode = amqp.Persistent
	const mandatory = true
	return p.channel.PublishWithDeferredConfirm(exchange, key, mandatory, false, message.Publishing)
}
