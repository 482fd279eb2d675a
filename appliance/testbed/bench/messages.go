package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"seikan/appliance/testbed/parts"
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

// messages writes and reads RabbitMQ and InfluxDB, and compares the speed with their Python clients. pika publishes without confirms,
// and both clients discard what they read.
func (b *bench) messages(rows int64) error {
	servers, err := parts.NewSupervisor([]string{"rabbitmq", "influxdb"}, "PARTS_DISPOSABLE=")
	if err != nil {
		return err
	}
	defer servers.Close()
	input := filepath.Join(b.dir, "messages.json")
	if err := errors.Join(servers.Start(), writeOrders(input, os.DevNull, rows)); err != nil {
		return err
	}
	e := servers.Env
	const schema = `schema { fields { id = bigint, customer = string, city = string, amount = double, at = timestamp } }`
	file := fmt.Sprintf("LocalFile { path = %q, file_format_type = json, %s", input, schema)
	parquet := fmt.Sprintf("LocalFile { path = %q, file_format_type = parquet, data_save_mode = DROP_DATA", filepath.Join(b.dir, "messages"))
	queue := fmt.Sprintf(`RabbitMQ { host = "%s, username = parts, password = %q, queue_name = bench`, strings.Replace(e["RABBITMQ_ADDR"], ":", `", port = `, 1), e["RABBITMQ_PASSWORD"])
	points := fmt.Sprintf("InfluxDB { url = %q, username = parts, password = %q, database = parts, measurement = bench", e["INFLUXDB_URL"], e["INFLUXDB_PASSWORD"])
	dsn := "influxdb://parts:" + e["INFLUXDB_PASSWORD"] + "@" + e["INFLUXDB_ADDR"] + "/parts"
	fmt.Printf("\nmedians of %d rounds\n\n| %d rows | wall s | CPU s | the tool's CPU s | peak MiB | speed against the tool |\n|---|---|---|---|---|---|\n", rounds, rows)
	for _, c := range []struct{ name, source, sink, prelude, url, before, tool string }{
		{"to RabbitMQ", file, queue, pikaPrelude, e["RABBITMQ_URL"], "empty()", "fill()"},
		{"from RabbitMQ", queue + ", " + schema, parquet, pikaPrelude, e["RABBITMQ_URL"], "empty(); fill()", "drain()"},
		{"to InfluxDB", file, points + ", key_time = id, key_tags = [city]", influxPrelude, dsn, "empty()", "fill()"},
		{"from InfluxDB", points, parquet, influxPrelude, dsn, "", "drain()"},
	} {
		job, err := b.job("messages", fmt.Sprintf("env {}\nsource { %s } }\nsink { %s } }", c.source, c.sink))
		before := func() error { return exec.Command("/usr/bin/python3", "-c", c.prelude+c.before, c.url, input).Run() }
		var own, other racer
		var speeds []float64
		for i := 0; i < rounds && err == nil; i++ {
			tool, toolErr := b.once(before, "/usr/bin/python3", "-c", c.prelude+c.tool, c.url, input)
			run, runErr := b.once(before, b.bin, "run", "-q", job)
			own.runs = append(own.runs, run)
			other.runs = append(other.runs, tool)
			speeds = append(speeds, tool.wall/run.wall)
			err = errors.Join(toolErr, runErr)
		}
		if err != nil {
			return err
		}
		fmt.Printf("| %s | %.2f | %.2f | %.2f | %.0f | %.2f × (%.2f to %.2f) |\n", c.name, own.median(wall), own.median(cpu), other.median(cpu), own.median(rss), middle(speeds), slices.Min(speeds), slices.Max(speeds))
	}
	return nil
}
