package rabbitmq

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"math"
	"net"
	"net/url"
	"strings"
	"sync"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/cause"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/endpoint"
)

// closeTimeout limits each step of an orderly disconnect.
const closeTimeout = 3 * time.Second

type broker struct {
	addr    string
	login   amqp.PlainAuth
	config  amqp.Config
	tls     *tls.Config
	timeout time.Duration
}

func newBroker(job plugin.Job, opts *option.Values) (_ *broker, err error) {
	b := &broker{login: amqp.PlainAuth{Username: opts.String("username"), Password: cmp.Or(opts.String("password"), "guest")},
		timeout: cmp.Or(time.Duration(opts.Int("connection_timeout"))*time.Millisecond, math.MaxInt64),
		config: amqp.Config{Vhost: opts.String("virtual_host"), Locale: "en_US", FrameSize: int(opts.Int("requested_frame_max")),
			Heartbeat: time.Duration(opts.Int("requested_heartbeat")) * time.Second}}
	port := int64(5672)
	if opts.Bool("tls") {
		port = 5671
		b.tls, err = endpoint.TLS(job, opts)
	}
	b.addr = net.JoinHostPort(opts.String("host"), fmt.Sprint(cmp.Or(opts.Int("port"), port)))
	return b, cmp.Or(err, checkNames(opts, "virtual_host"))
}

func (b *broker) String() string { return "amqp://" + b.addr + "/" + url.PathEscape(b.config.Vhost) }

// session is a connection with the channel that carries messages.
type session struct {
	conn    *amqp.Connection
	channel *amqp.Channel
	peer    string             // the broker's IP address and port
	cut     func()             // closes the socket, which ends all calls
	reason  func() *amqp.Error // why the channel was closed; it blocks until then
}

// open connects. ctx only applies to the call.
func (b *broker) open(ctx context.Context) (*session, error) {
	ctx, cancel := context.WithTimeout(ctx, b.timeout)
	defer cancel()
	lifetime, cut := context.WithCancel(context.Background())
	defer context.AfterFunc(ctx, cut)()
	s, config := &session{cut: cut}, b.config
	config.SASL = []amqp.Authentication{new(b.login)} // the client erases the password
	config.Properties = amqp.Table{"product": "Seikan"}
	socket, err := endpoint.Dial(lifetime, b.addr, b.tls)
	if err == nil {
		s.peer = socket.RemoteAddr().String()
		s.conn, err = amqp.Open(socket, config)
	}
	if err == nil {
		s.channel, err = s.conn.Channel()
	}
	if err != nil {
		cut()
		return nil, fmt.Errorf("connect to %s: %w", b, classify(cmp.Or(ctx.Err(), err)))
	}
	closed := s.channel.NotifyClose(make(chan *amqp.Error, 1))
	s.reason = sync.OnceValue(func() *amqp.Error { return cmp.Or(<-closed, amqp.ErrClosed) })
	return s, nil
}

// Close returns when the broker has processed all acknowledgments, or after closeTimeout.
func (s *session) Close() error {
	defer s.cut()
	defer time.AfterFunc(closeTimeout, s.cut).Stop()
	_, _ = s.channel.Close(), s.conn.Close() // after a failure, the broker requeues what is unacknowledged
	return nil
}

// cutIfHung closes the socket unless done is called soon after ctx has ended. A responsive session stays usable for an orderly Close.
func (s *session) cutIfHung(ctx context.Context) (done func()) {
	returned := make(chan struct{})
	stop := context.AfterFunc(ctx, func() {
		select {
		case <-returned:
		case <-time.After(closeTimeout):
			s.cut()
		}
	})
	return func() {
		stop()
		close(returned)
	}
}

// explain replaces the error of a call by the broker's reason for closing the channel, if it has.
func (s *session) explain(err error) error {
	if err != nil && s.channel.IsClosed() {
		return classify(s.reason())
	}
	return classify(err)
}

// aside runs a request on a channel of its own, because the broker closes the channel of a request that it refuses.
func (s *session) aside(request func(*amqp.Channel) error) error {
	channel, err := s.conn.Channel()
	if err != nil {
		return err
	}
	defer channel.Close()
	return request(channel)
}

func (s *session) describe(name string) (queue amqp.Queue, err error) {
	err = s.aside(func(c *amqp.Channel) (err error) {
		queue, err = c.QueueDeclarePassive(name, false, false, false, false, nil)
		return err
	})
	return queue, err
}

// queueFlags are the properties of a new queue.
type queueFlags struct{ durable, autoDelete, exclusive bool }

func flagsOf(opts *option.Values) queueFlags {
	return queueFlags{opts.Bool("durable"), opts.Bool("auto_delete"), opts.Bool("exclusive")}
}

// ensureQueue creates a missing queue. Declaring an existing one would fail unless all its arguments were repeated.
func (s *session) ensureQueue(name string, f queueFlags) (created bool, _ error) {
	_, err := s.describe(name)
	if e, ok := errors.AsType[*amqp.Error](err); !ok || e.Code != amqp.NotFound {
		return false, err
	}
	_, err = s.channel.QueueDeclare(name, f.durable, f.autoDelete, f.exclusive, false, nil)
	return err == nil, err
}

// autoDelete redeclares an existing queue, because only a refusal reveals its flags. The broker compares them before the arguments.
// Without the configure permission, the flag is not known.
func (s *session) autoDelete(name string, durable bool) (set, known bool) {
	redeclare := func(durable bool) error {
		return s.aside(func(c *amqp.Channel) error {
			_, err := c.QueueDeclare(name, durable, false, false, false, nil)
			return err
		})
	}
	err := redeclare(durable)
	if strings.Contains(fmt.Sprint(err), "inequivalent arg 'durable'") {
		err = redeclare(!durable)
	}
	set = strings.Contains(fmt.Sprint(err), "inequivalent arg 'auto_delete'")
	return set, set || err == nil || strings.Contains(err.Error(), "inequivalent arg 'x-")
}

type queueType int

const (
	otherQueue queueType = iota // classic or unknown
	quorumQueue
	streamQueue
)

// typeOf finds the type of a queue without receiving a message. AMQP has no request for that, but RabbitMQ names the type when it
// refuses an argument that only streams take, and a stream refuses a consumer without a prefetch limit.
// Versions before 3.10 may start a consumer instead, so they are not asked.
func (s *session) typeOf(name string) queueType {
	var major, minor int
	_, _ = fmt.Sscanf(fmt.Sprint(s.conn.Properties["version"]), "%d.%d", &major, &minor)
	if s.conn.Properties["product"] != "RabbitMQ" || major*100+minor < 310 {
		return otherQueue
	}
	err := s.aside(func(c *amqp.Channel) error {
		_, err := c.Consume(name, "", false, false, false, false, amqp.Table{"x-stream-offset": "next"})
		return err
	})
	switch reason := fmt.Sprint(err); {
	case strings.Contains(reason, "rabbit_quorum_queue"):
		return quorumQueue
	case strings.Contains(reason, "prefetch count is not set"):
		return streamQueue
	}
	return otherQueue
}

// classify marks the refusals that a retry cannot fix.
func classify(err error) error {
	e, ok := errors.AsType[*amqp.Error](err)
	if !ok {
		return err
	}
	err = advice.AboutSetup(advice.Server(e.Reason)) // the broker quotes no message
	if e == amqp.ErrCredentials {
		err = cause.LoginRejected.Mark(err)
	}
	switch e.Code {
	case amqp.PreconditionFailed:
		if strings.Contains(e.Reason, "timed out") {
			return advice.Errorf("%w; set checkpoint.interval below the broker's consumer_timeout", err)
		}
		return retry.Permanent(err)
	case amqp.AccessRefused, amqp.NotAllowed, amqp.NotImplemented:
		return retry.Permanent(err)
	case amqp.NotFound:
		if strings.HasPrefix(e.Reason, "NOT_FOUND - no ") { // otherwise, the queue's node is down
			return retry.Permanent(err)
		}
	}
	return err
}

// connect lists no queues, because AMQP has no request for that.
func connect(ctx context.Context, job plugin.Job, opts *option.Values, _ string) (plugin.Connection, error) {
	b, err := newBroker(job, opts)
	if err != nil {
		return plugin.Connection{}, err
	}
	s, err := b.open(ctx)
	if err != nil {
		return plugin.Connection{}, err
	}
	return plugin.Connection{System: fmt.Sprint(s.conn.Properties["product"], " ", s.conn.Properties["version"]), More: true}, s.Close()
}
