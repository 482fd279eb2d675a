//go:build connectors

package rabbitmq_test

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"path"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
	"seikan/engine/connector/rabbitmq"
)

func TestMain(m *testing.M) { contract.Main(m) }

// prelude gives a script the pika channel c and the queue name q.
const prelude = `import itertools, pika, sys
connection = pika.BlockingConnection(pika.URLParameters(sys.argv[1]))
c, q = connection.channel(), sys.argv[2]
def ready(): return c.queue_declare(q, passive=True).method.message_count
def send(body, **properties): c.basic_publish("", q, body, pika.BasicProperties(delivery_mode=2, **properties))
def fill(n, **declare):
    c.queue_declare(q, durable=True, **declare)
    for i in range(1, n + 1): send('{"id":%d,"name":"%d"}' % (i, i))
    while ready() < n: pass
def dump():
    n = ready()
    for _, _, body in itertools.islice(c.consume(q), n): sys.stdout.buffer.write(body + b"\n")
    c.cancel()
    c.basic_recover(True)
    while ready() < n: pass
`

func pika(env map[string]string, queue, script string) (string, error) {
	return contract.Client("/usr/bin/python3", "-c", prelude+script+"\nconnection.close()", env["RABBITMQ_URL"], queue)
}

// queue is a shell with a queue of its own.
type queue struct {
	*contract.Shell
	t    *testing.T
	env  map[string]string
	name string
}

func (q queue) pika(script string) string {
	q.t.Helper()
	out, err := pika(q.env, q.name, script)
	q.Must(err)
	return strings.TrimSpace(out)
}

func (q queue) login() string {
	host, port, _ := strings.Cut(q.env["RABBITMQ_ADDR"], ":")
	return fmt.Sprintf(`host = %q, port = %s, virtual_host = "/", username = parts, password = %q`, host, port, q.env["RABBITMQ_PASSWORD"])
}

func (q queue) block(options string) string {
	return fmt.Sprintf("RabbitMQ { %s, queue_name = %q\n%s }", q.login(), q.name, options)
}

func (q queue) toFiles(env, options string) string {
	return q.Job(env, q.block(contract.SimpleSchema+"\n"+options), "LocalFile { path = out, tmp_path = tmp, file_format_type = json }")
}

func (q queue) awaitReady(n int) {
	q.t.Helper()
	wait.For(q.t, fmt.Sprint(n, " messages are ready"), func() bool { return q.pika("print(ready())") == fmt.Sprint(n) })
}

// awaitRows waits for the rows from 1 to n, which may repeat.
func (q queue) awaitRows(n int) {
	q.t.Helper()
	q.Must(wait.Poll(func() error {
		rows, err := contract.Files(q.Dir + "/out")
		return cmp.Or(err, contract.Equal(strings.Join(slices.Compact(slices.Sorted(strings.FieldsSeq(rows))), "\n"), contract.Numbered(1, n)))
	}))
}

const (
	streaming = "job.mode = STREAMING, checkpoint.interval = 100, checkpoint.timeout = 120000"
	quorum    = `arguments={"x-queue-type": "quorum"}`
)

// TestRabbitMQ shares one broker, which is slow to start.
func TestRabbitMQ(t *testing.T) {
	own := parts.Own(t, "rabbitmq")
	newQueue := func(t *testing.T) queue { return queue{contract.NewShell(t), t, own.Env, path.Base(t.Name())} }
	t.Run("rules", func(t *testing.T) {
		for name, rule := range map[string]func(queue){
			"the examples run": examples, "looking consumes nothing": looking, "quorum queues are browsed only on request": browsingQuorum,
			"acknowledgments follow the commit": acknowledgments, "kills lose nothing": kills, "prefetch does not wait for checkpoints": prefetch,
			"streams keep the order": order, "unroutable messages fail": routing, "invalid messages stay": invalidMessages, "options apply": options,
			"queues that lose messages are reported": lossyQueues, "discards are differences": differences,
			"properties are copied": copiedProperties, "a queue is not copied onto itself": loops, "batch jobs prefetch": backlogs,
			"streams requeue nothing": frequentAcknowledgments,
		} {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				rule(newQueue(t))
			})
		}
	})
	t.Run("contract", func(t *testing.T) {
		const block = `RabbitMQ { host = "@HOST@", port = @PORT@, username = parts, password = "@PASSWORD@", queue_name = "@TABLE@"`
		q := newQueue(t)
		contract.Run(t, contract.Case{Addr: q.env["RABBITMQ_ADDR"], Password: q.env["RABBITMQ_PASSWORD"], Sink: block, Source: block + ", @SCHEMA@",
			Rows: func(table string) (string, error) { return pika(q.env, table, "dump()") },
			Restart: func() { // a streaming source must survive it too
				q.pika("fill(1)")
				q.Start("run", q.toFiles(streaming+", job.retry.times = 20", ""))
				q.awaitRows(1)
				own.Run("sync")
				own.Kill()
				own.Start()
				q.pika(`ready(); c.confirm_delivery(); send('{"id":2,"name":"2"}')`)
				q.awaitRows(2)
			}})
	})
	t.Run("lost queues are reported", func(t *testing.T) { lostQueues(newQueue(t), own) })
}

func lostQueues(q queue, broker *parts.Server) {
	target := q
	target.name = q.name + "-target"
	target.Shell = contract.NewShell(q.t)
	gate := testbed.NewGate(q.t, target.Dir, "test")
	gate.HoldAt(2500)
	target.pika("c.queue_declare(q)") // not durable
	writing := target.Start("run", target.Job("checkpoint.interval = 300, checkpoint.timeout = 120000, read_limit.rows_per_second = 1000",
		target.Input(contract.SimpleSchema, contract.Numbered(1, 3000)), target.block("")))
	q.pika(`c.queue_declare(q); c.confirm_delivery(); send('{"id":1,"name":"1"}')`)
	q.Start("run", q.toFiles(streaming+", job.retry.times = 20", ""))
	q.awaitRows(1)
	wait.For(q.t, "the sink has published", func() bool { return target.pika("print(ready())") != "0" })
	broker.Kill()
	broker.Start()
	gate.Release()
	target.Must(writing.Wait())
	target.Says("queue no longer exists")
	wait.For(q.t, "the source warns", func() bool { return strings.Contains(q.Output(), "queue no longer exists") })
}

func examples(q queue) {
	example := func(n int) string { return contract.Example(q.t, "rabbitmq.md", n, `host = "localhost"`, q.login()) }
	q.Must(cmp.Or(q.Writes(contract.Numbered(1, 3), example(0)), q.Reads("", example(1), contract.Numbered(1, 3)), q.Reads("", example(1), "")))
}

func looking(q queue) {
	url := q.env["RABBITMQ_URL"] + q.name
	rows := contract.Numbered(1, 300)
	q.Must(q.Run("look", q.env["RABBITMQ_URL"]))
	q.Says("RabbitMQ .* cannot list")
	q.Fails("no queue", q.Run("look", url))
	q.pika("fill(0, auto_delete=True)")
	q.Must(cmp.Or(q.Run("copy", q.File(".json", rows), url), q.Run("look", url), q.Run("check", "--sample", "3", q.toFiles(streaming+", parallelism = 2", "")),
		q.Run("copy", q.env["RABBITMQ_URL"]+"%2F/"+q.name, "out/a.json")))
	q.Holds(q.Dir+"/out", rows)
	if got := q.pika("for _ in range(ready()): print(c.basic_get(q)[2].decode())"); got+"\n" != rows {
		q.t.Errorf("the queue has changed: %s", got)
	}
}

func browsingQuorum(q queue) {
	q.pika(`fill(3, arguments={"x-queue-type": "quorum", "x-delivery-limit": 1})`)
	for range 2 {
		q.Fails("browse_quorum_queue", q.Run("look", q.env["RABBITMQ_URL"]+q.name))
	}
	q.Must(q.Reads("", q.block(contract.SimpleSchema+", acknowledge = false, browse_quorum_queue = true"), contract.Numbered(1, 3)))
	q.Must(q.Reads("", q.block(contract.SimpleSchema), contract.Numbered(1, 3)))
}

func acknowledgments(q queue) {
	q.pika("fill(50)")
	for _, point := range []string{"writer.prepared", "row.complete.after", "commit.before"} {
		q.Must(q.KilledAt(point, 0, "run", q.toFiles("", "")))
		q.awaitReady(50)
	}
	_, err := contract.Client("/usr/bin/python3", "-c", `import sqlite3, sys
sqlite3.connect(sys.argv[1]).execute("CREATE TABLE t (id INTEGER PRIMARY KEY, name TEXT, parent INTEGER DEFAULT 99 REFERENCES t (id))")`, q.Dir+"/a.db")
	q.Must(err)
	q.Fails("(?i)foreign key", q.Run("run", q.Job("job.retry.times = 0", q.block(contract.SimpleSchema), `Jdbc { url = "jdbc:sqlite:a.db?foreign_keys=true", table = t, generate_sink_sql = true }`)))
	q.awaitReady(50)
}

// kills mixes restores with new jobs, which have only the queue to go by.
func kills(q queue) {
	seeds.Each(q.t, 1, 1, func(t *testing.T, seed uint64) {
		q := queue{contract.NewShell(t), t, q.env, fmt.Sprint(q.name, seed)}
		random := rand.New(rand.NewPCG(seed, 0))
		n := seeds.Count(6, 50)
		q.pika(fmt.Sprintf("fill(%d)", 600*n))
		run := []string{"run", q.toFiles(streaming+", parallelism = 2, read_limit.rows_per_second = 100", "prefetch_count = 30"), "--restore", "last"}
		points := []string{"barrier.sent", "manifest.put.after", "row.complete.before", "row.complete.after"}
		for i := range n {
			q.Must(q.KilledAt(points[random.IntN(len(points))], 2+random.IntN(4), run[:2+2*min(i%3, 1)]...))
		}
		q.Start("run", q.toFiles(streaming, ""))
		q.awaitRows(600 * n)
	})
}

func prefetch(q queue) {
	for i, kind := range []string{"", quorum} {
		q := queue{contract.NewShell(q.t), q.t, q.env, fmt.Sprint(q.name, i)}
		q.pika("fill(100, " + kind + ")")
		job := q.Start("run", q.toFiles("job.mode = STREAMING, checkpoint.interval = 3600000", "prefetch_count = 7"))
		q.awaitReady(0)
		q.Must(job.Process.Kill())
		q.awaitReady(100)
	}
}

func order(q queue) {
	for i, kind := range []string{"auto_delete=True", quorum, `arguments={"x-single-active-consumer": True}`} {
		q := queue{contract.NewShell(q.t), q.t, q.env, fmt.Sprint(q.name, i)}
		target := q
		target.name += "-copy"
		target.pika("fill(0)")
		q.pika("fill(1500, " + kind + ")")
		job := q.Start("run", q.Job(streaming+", job.retry.times = 0, read_limit.rows_per_second = 500", q.block(contract.SimpleSchema+", prefetch_count = 40"), target.block("")))
		target.awaitReady(1500)
		if err := inOrder(target.pika("dump()"), 1500); err != nil {
			q.t.Errorf("%s: %v", kind, err)
		}
		q.pika("c.queue_delete(q)")
		q.Fails("queue was deleted|no queue", job.Wait())
	}
}

// frequentAcknowledgments makes acknowledgments coincide with the ends of subscriptions, at which a quorum queue requeues the
// deliveries in flight.
func frequentAcknowledgments(q queue) {
	const messages = 3000
	q.pika(fmt.Sprintf("fill(%d, %s)", messages, quorum))
	conn, err := amqp.Dial(q.env["RABBITMQ_URL"])
	q.Must(err)
	defer conn.Close()
	channel, err := conn.Channel()
	q.Must(err)
	consumer := rabbitmq.NewQuorumConsumer(channel, q.name, 40)

	ctx, cancel := context.WithTimeout(q.t.Context(), wait.Timeout)
	var acknowledger sync.WaitGroup
	defer acknowledger.Wait()
	defer cancel()
	var newest atomic.Uint64
	acknowledger.Go(func() {
		for ctx.Err() == nil {
			if err := consumer.Acknowledge(newest.Load()); err != nil {
				q.t.Error(err)
				return
			}
			time.Sleep(15 * time.Millisecond)
		}
	})
	for i, want := range strings.Fields(contract.Numbered(1, messages)) {
		d, err := consumer.Next(ctx)
		q.Must(err)
		if d.Redelivered || string(d.Body) != want {
			q.t.Fatalf("message %d is %s; redelivered: %t", i+1, d.Body, d.Redelivered)
		}
		newest.Store(d.DeliveryTag)
	}
}

// inOrder names the first of the messages from 1 to n that is out of place.
func inOrder(dump string, n int) error {
	got := strings.Fields(dump)
	want := strings.Fields(contract.Numbered(1, n))
	if len(got) != n {
		return fmt.Errorf("got %d messages, want %d", len(got), n)
	}
	for i := range want {
		if got[i] != want[i] {
			return fmt.Errorf("from position %d on, the messages are %s", i+1, got[i:min(i+5, n)])
		}
	}
	return nil
}

func routing(q queue) {
	row := contract.Numbered(1, 1)
	q.Fails("no exchange", q.Writes(row, q.block("exchange = absent, routing_key = k")))
	sink := q.block(`exchange = "amq.direct", routing_key = k`)
	q.Fails("unroutable", q.Writes(row, sink))
	q.pika(`c.queue_bind(q, "amq.direct", "k")`)
	q.Must(cmp.Or(q.Writes(row, sink), contract.Equal(q.pika("dump()"), row)))

	q.pika(`c.queue_bind(q, "amq.fanout")`)
	q.Must(cmp.Or(q.Writes(row, "RabbitMQ { "+q.login()+`, exchange = "amq.fanout", routing_key = "" }`), contract.Equal(q.pika("dump()"), row+row)))

	q.name += "-full"
	q.pika(`fill(1, arguments={"x-max-length": 1, "x-overflow": "reject-publish"})`)
	job := q.Start("run", q.Job("", q.Input(contract.SimpleSchema, contract.Numbered(2, 2)), q.block("")))
	wait.For(q.t, "the message is refused", func() bool { return strings.Contains(q.Output(), "may be full") })
	q.pika("c.basic_get(q, auto_ack=True)")
	q.Must(cmp.Or(job.Wait(), contract.Equal(q.pika("dump()"), contract.Numbered(2, 2))))
}

func lossyQueues(q queue) {
	q.pika("fill(1, auto_delete=True)")
	q.Must(q.Reads(streaming, q.block(contract.SimpleSchema+", for_e2e_testing = true, durable = false"), contract.Numbered(1, 1)))
	q.Says("loses its messages")
	q.name += "-stream"
	q.pika(`fill(0, arguments={"x-queue-type": "stream"})`)
	q.Fails("it is a stream", q.Run("run", q.toFiles(streaming, "")))
}

func differences(q queue) {
	const strict = "strict = true, job.retry.times = 0"
	rows := q.Input(contract.SimpleSchema, contract.Numbered(1, 5))
	q.pika(`fill(0, arguments={"x-max-length": 2})`)
	q.Fails("target_discards", q.Run("run", q.Job(strict, rows, q.block(""))))
	q.pika(`c.queue_delete(q); fill(0, arguments={"x-max-length": 5})`)
	q.Must(cmp.Or(q.Run("run", q.Job(strict, rows, q.block(""))), contract.Equal(q.pika("dump()"), contract.Numbered(1, 5))))
}

func copiedProperties(q queue) {
	const strict = "strict = true, job.retry.times = 0"
	to := q
	to.name += "-copy"
	const take = `
for _ in range(ready()):
    _, p, body = c.basic_get(q, auto_ack=%s)
    print(body, sorted((k, sorted(v.items()) if k == "headers" else v) for k, v in vars(p).items() if v))`
	q.pika(`import datetime, decimal
fill(0); c.confirm_delivery()
send('{"id":1,"name":"1"}', content_type="application/vnd.a+json", content_encoding="utf-8", priority=3, correlation_id="c", reply_to="r",
    message_id="m", timestamp=1700000000, type="t", user_id="parts", app_id="a", headers={"s": "n\0", "i": 7, "l": 1 << 40, "b": True,
    "x": b"\xff", "v": None, "d": decimal.Decimal("1.5"), "t": datetime.datetime(2024, 1, 2), "a": [1, {"k": "v"}]})
send('{"id":2,"name":"2"}', content_type="application/json")`)
	want := q.pika(fmt.Sprintf(take, "False"))
	q.awaitReady(2)
	q.pika(`c.confirm_delivery(); send("{", correlation_id="invalid"); send('{"id":3,"name":"3"}', correlation_id="filtered")
send('{"id":4,"name":"4"}', correlation_id="4", expiration="600000", headers={"CC": ["absent"]})`)
	want += "\n" + `b'{"id":4,"name":"4"}' [('content_type', 'application/json'), ('correlation_id', '4'), ('delivery_mode', 2)]`
	from := q.block(contract.SimpleSchema + ", acknowledge = false, plugin_output = all")
	q.Must(q.Run("run", q.File(".conf", fmt.Sprintf(`env { dirty.max-count = 1 }
source { %s }
transform { Sql { plugin_input = all, plugin_output = some, query = "select id, name from dual where id <> 3" } }
sink { %s, LocalFile { plugin_input = some, path = out, tmp_path = tmp, file_format_type = json } }`, from, to.block("plugin_input = some")))))
	q.Says("expiration of messages is not copied")
	q.Says("CC and BCC are not copied")
	q.Holds(q.Dir+"/out", contract.Numbered(1, 2)+contract.Numbered(4, 4))
	if got := to.pika(fmt.Sprintf(take, "True")); got != want {
		q.t.Errorf("got\n%s\nwant\n%s", got, want)
	}

	q.pika(`c.queue_purge(q); c.confirm_delivery(); send('{"id":6,"name":"6"}', expiration="600000")`)
	q.Must(q.Run("run", q.Job(strict, from, to.block("plugin_input = all, keep_properties = true"))))
	q.Fails("metadata_omitted", q.Run("run", q.Job(strict, from, to.block("plugin_input = all, keep_properties = false"))))
	q.Must(q.Run("copy", q.env["RABBITMQ_URL"]+q.name, q.env["RABBITMQ_URL"]+to.name, "--mask", "name=null"))
	q.Says("values that the job masks")
	if got := to.pika(fmt.Sprintf(take, "True")); strings.Count(got, "600000") != 1 {
		q.t.Error(got)
	}
}

func loops(q queue) {
	q.pika(`fill(1); c.queue_bind(q, "amq.direct", "back")`)
	url := q.env["RABBITMQ_URL"] + q.name
	from := q.block(contract.SimpleSchema)
	q.Fails("onto itself", q.Run("copy", url, strings.Replace(url, "127.0.0.1", "localhost", 1)))
	q.Fails("onto itself", q.Run("check", q.Job("", from, fmt.Sprintf("RabbitMQ { %s, routing_key = %q }", q.login(), q.name))))
	q.awaitReady(1)
	q.Fails("onto itself.*amq.direct", q.Run("run", q.Job(streaming, from, "RabbitMQ { "+q.login()+`, exchange = "amq.direct", routing_key = back }`)))
}

func backlogs(q queue) {
	for i, kind := range []string{"", quorum, "auto_delete=True", `arguments={"x-single-active-consumer": True}`} {
		q := queue{contract.NewShell(q.t), q.t, q.env, fmt.Sprint(q.name, i)}
		target := q
		target.name += "-copy"
		q.pika("fill(300, " + kind + ")")
		q.Must(q.Run("run", q.Job("job.retry.times = 0, checkpoint.interval = 50", q.block(contract.SimpleSchema+", prefetch_count = 40"), target.block(""))))
		if got := target.pika("dump()"); got+"\n" != contract.Numbered(1, 300) {
			q.t.Errorf("%s: got %s", kind, got)
		}
		q.awaitReady(0) // the queue still exists
	}
}

func invalidMessages(q queue) {
	q.pika(`fill(1); c.confirm_delivery()
for body, id in [('{"id":2}', "a"), ('{"id":2}', "a"), ("{", "b"), ("", "c")]: send(body, correlation_id=id)`)
	source := q.block(contract.SimpleSchema + ", use_correlation_id = true")
	q.Fails("no correlation ID", q.Reads("", source, ""))
	q.awaitReady(5)
	q.Must(cmp.Or(q.Reads("dirty.max-count = 3", source, `{"id":2}`), q.Reads("", source, "")))
}

func options(q queue) {
	const text = `format = text, field_delimiter = "|", durable = false, exclusive = false, auto_delete = false, connection_timeout = 0, requested_heartbeat = 30,
		requested_frame_max = 8192, AUTOMATIC_RECOVERY_ENABLED = true`
	q.Must(q.Writes(contract.Numbered(1, 2), q.block(text)))
	q.pika("c.queue_declare(q, durable=False)")
	q.Must(q.Reads(streaming, q.block(text+", for_e2e_testing = true, schema { fields { id = int, name = string } }"), contract.Numbered(1, 1)))
	q.awaitReady(1)
	q.Fails("exclusive queue", q.Writes("", q.block("exclusive = true")))
	q.Fails("must acknowledge", q.Run("check", q.toFiles(streaming, "acknowledge = false")))

	q.env = maps.Clone(q.env)
	q.env["RABBITMQ_ADDR"] = q.env["RABBITMQ_TLS_ADDR"]
	q.Fails("unknown authority", q.Reads("", q.block("tls = true"), ""))
	q.Must(q.Reads("", q.block(fmt.Sprintf("tls = true, tls_truststore_path = %q", q.env["RABBITMQ_CA"])), `{"content":"2|2"}`))
}
