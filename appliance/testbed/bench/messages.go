package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// The scripts get the server's URL and a JSON Lines file.
const (
	pikaPrelude = `import itertools, json, pika, sys
connection = pika.BlockingConnection(pika.URLParameters(sys.argv[1]))
c = connection.channel()
def ready(): return c.queue_declare("bench", durable=True).method.message_count
def fill():
    for n, line in enumerate(open(sys.argv[2], "rb"), 1): c.basic_publish("", "bench", line, pika.BasicProperties(delivery_mode=2))
    while ready() < n: pass
def drain():
    for m, _, body in itertools.islice(c.consume("bench"), ready()): json.loads(body)
    c.basic_ack(m.delivery_tag, True)
    connection.close()
def empty(): c.queue_delete("bench"); ready()
`
	influxPrelude = `import influxdb, json, sys
c = influxdb.InfluxDBClient.from_dsn(sys.argv[1])
def fill():
    rows = map(json.loads, open(sys.argv[2]))
    c.write_points([{"measurement": "bench", "time": r.pop("id"), "tags": {"city": r.pop("city")}, "fields": r} for r in rows], batch_size=5000)
def drain(): list(c.query("SELECT * FROM bench", epoch="ns").get_points())
def empty(): c.drop_measurement("bench")
`
)

// exchange is a job beside a script that uses the Python client of a server.
type exchange struct {
	name, source, sink         string
	prelude, url, before, tool string
}

const orderSchema = `schema { fields { id = bigint, customer = string, city = string, amount = double, at = timestamp } }`

func (b *bench) messageFile() string { return filepath.Join(b.dir, "messages.json") }

func (b *bench) parquetSink() string {
	return fmt.Sprintf("LocalFile { path = %q, file_format_type = parquet, data_save_mode = DROP_DATA", filepath.Join(b.dir, "out"))
}

func (b *bench) queue() string {
	host, port, _ := strings.Cut(b.env["RABBITMQ_ADDR"], ":")
	return fmt.Sprintf(`RabbitMQ { host = %q, port = %s, username = parts, password = %q, queue_name = bench`, host, port, b.env["RABBITMQ_PASSWORD"])
}

// rabbitmq reads a queue into Parquet files, beside a consumer that discards the messages.
func (b *bench) rabbitmq() error {
	c := exchange{source: b.queue() + ", " + orderSchema, sink: b.parquetSink(),
		prelude: pikaPrelude, url: b.env["RABBITMQ_URL"], before: "empty(); fill()", tool: "drain()"}
	ours := func(rows int64) (cost, error) {
		if err := writeOrders(b.messageFile(), os.DevNull, rows); err != nil {
			return cost{}, err
		}
		run, err := b.byJob(c)
		return run, cmp.Or(err, expect(rows)(b.duckQuery("SELECT count(DISTINCT id) FROM '%s/out/**/*.parquet'", b.dir)))
	}
	rows := b.sized(50_000)
	if b.dueling() {
		return b.duel(rabbitMQBatch.path, func() (cost, error) { return ours(rows) })
	}
	var jobs, consumers []cost
	for range rounds {
		run, runErr := ours(rows)
		tool, err := b.byScript(c)
		if err := errors.Join(runErr, err); err != nil {
			return err
		}
		jobs, consumers = append(jobs, run), append(consumers, tool)
	}
	b.printCosts(count(rows)+" messages to Parquet", jobs, "A pika consumer that writes nothing", consumers)
	b.figure(rabbitMQBatch, rows, ratios(consumers, jobs, wall))
	small := b.sized(15_000)
	before, smallErr := ours(small)
	after, err := ours(10 * small)
	if err := errors.Join(smallErr, err); err != nil {
		return err
	}
	b.grew(rabbitMQBatch, small, before, after)
	return nil
}

// messages writes RabbitMQ, and writes and reads InfluxDB. pika publishes without confirms, and InfluxDB's client discards what it reads.
func (b *bench) messages() error {
	rows := b.sized(25_000)
	if err := writeOrders(b.messageFile(), os.DevNull, rows); err != nil {
		return err
	}
	e := b.env
	file := fmt.Sprintf("LocalFile { path = %q, file_format_type = json, %s", b.messageFile(), orderSchema)
	points := fmt.Sprintf("InfluxDB { url = %q, username = parts, password = %q, database = parts, measurement = bench", e["INFLUXDB_URL"], e["INFLUXDB_PASSWORD"])
	dsn := "influxdb://parts:" + e["INFLUXDB_PASSWORD"] + "@" + e["INFLUXDB_ADDR"] + "/parts"
	b.printf("\n| %s rows | Time | CPU time | The client's CPU time | Memory | Speed against the Python client |\n|---|---|---|---|---|---|\n", count(rows))
	for _, c := range []exchange{
		{"JSON Lines to RabbitMQ", file, b.queue(), pikaPrelude, e["RABBITMQ_URL"], "empty()", "fill()"},
		{"JSON Lines to InfluxDB", file, points + ", key_time = id, key_tags = [city]", influxPrelude, dsn, "empty()", "fill()"},
		{"InfluxDB to Parquet", points, b.parquetSink(), influxPrelude, dsn, "", "drain()"},
	} {
		if b.dueling() {
			if err := b.duel(c.name, func() (cost, error) { return b.byJob(c) }); err != nil {
				return err
			}
			continue
		}
		var jobs, tools []cost
		for range rounds {
			tool, toolErr := b.byScript(c)
			run, err := b.byJob(c)
			if err := errors.Join(toolErr, err); err != nil {
				return err
			}
			jobs, tools = append(jobs, run), append(tools, tool)
		}
		own := typical(jobs)
		b.printf("| %s | %.2f s | %.2f s | %.2f s | %.0f MiB | %s |\n", c.name, own.wall, own.cpu, typical(tools).cpu, own.rss, spread(ratios(tools, jobs, wall)))
	}
	return nil
}

func (b *bench) byJob(c exchange) (cost, error) {
	job, err := b.job("messages", fmt.Sprintf("env {}\nsource { %s } }\nsink { %s } }", c.source, c.sink))
	if err != nil {
		return cost{}, err
	}
	return b.once(b.prepare(c), b.bin, "run", "-q", job)
}

func (b *bench) byScript(c exchange) (cost, error) {
	return b.once(b.prepare(c), "/usr/bin/python3", "-c", c.prelude+c.tool, c.url, b.messageFile())
}

func (b *bench) prepare(c exchange) func() error {
	return func() error {
		_, err := b.once(nil, "/usr/bin/python3", "-c", c.prelude+c.before, c.url, b.messageFile())
		return err
	}
}
