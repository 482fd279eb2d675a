package main

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// pythonBulk loads JSON lines with the official client.
const pythonBulk = `import json, sys, elasticsearch.helpers
client = elasticsearch.Elasticsearch(sys.argv[1])
elasticsearch.helpers.bulk(client, ({"_index": "bench", "_id": row["id"], "_source": row} for row in map(json.loads, open(sys.argv[2]))))`

// stores loads a JSON Lines file into Redis, and a fifth of it into Elasticsearch, and compares the speed with the vendors' tools.
// redis-cli gets commands that are already encoded.
func (b *bench) stores() error {
	rows := b.sized(250_000)
	all := filepath.Join(b.dir, "all.json")
	fifth := filepath.Join(b.dir, "fifth.json")
	commands := filepath.Join(b.dir, "all.resp")
	if err := errors.Join(writeOrders(fifth, os.DevNull, rows/5), writeOrders(all, commands, rows)); err != nil {
		return err
	}
	e := b.env
	cli := "redis-cli -e -a " + e["REDIS_PASSWORD"] + " -h " + strings.Replace(e["REDIS_ADDR"], ":", " -p ", 1)
	index := e["ELASTICSEARCH8_URL"] + "/bench"
	emptyIndex := fmt.Sprintf("curl %[1]s/_refresh; curl %[1]s/_count | grep -E 'count.:(0|%[2]d),|not_found' && curl -XDELETE %[1]s && curl -fXPUT %[1]s", index, rows/5)
	python := []string{b.duck, "-c", pythonBulk, e["ELASTICSEARCH8_URL"], fifth}
	search := fmt.Sprintf("Elasticsearch { hosts = [%q], index = bench, primary_keys = [id]", e["ELASTICSEARCH8_ADDR"])
	b.printf("\n%s rows to Redis, %s to Elasticsearch\n\n| Target | wall s | CPU s | peak MiB | speed against the tool |\n|---|---|---|---|---|\n",
		count(rows), count(rows/5))
	for _, c := range []struct {
		name, input, sink string
		empty             string // checks the number of rows, and deletes them
		tool              []string
	}{
		{"Redis", all, fmt.Sprintf("Redis { nodes = [%q], auth = %q, data_type = string, key = id }", e["REDIS_ADDR"], e["REDIS_PASSWORD"]),
			fmt.Sprintf("%[1]s DBSIZE | grep -xE '0|%[2]d' && %[1]s FLUSHALL", cli, rows), []string{"sh", "-c", cli + " --pipe <" + commands}},
		{"Elasticsearch, replace", fifth, search + ", write_mode = replace }", emptyIndex, python},
		{"Elasticsearch, merge", fifth, search + " }", emptyIndex, python},
	} {
		job, err := b.job("store", fmt.Sprintf(`env {}
source { LocalFile { path = %q, file_format_type = json, schema { fields { id = bigint, customer = string, city = string, amount = "decimal(12,2)", at = timestamp } } } }
sink { %s }`, c.input, c.sink))
		empty := func() error { return bash(c.empty) }
		if b.dueling() {
			if err := cmp.Or(err, b.duelProgram(c.name, empty, nil, "run", "-q", job), empty()); err != nil {
				return err
			}
			continue
		}
		var own racer
		var speeds []float64
		for i := 0; i < rounds && err == nil; i++ {
			tool, toolErr := b.once(empty, c.tool[0], c.tool[1:]...)
			run, runErr := b.once(empty, b.bin, "run", "-q", job)
			own.runs = append(own.runs, run)
			speeds = append(speeds, tool.wall/run.wall)
			err = errors.Join(toolErr, runErr)
		}
		if err = cmp.Or(err, empty()); err != nil {
			return err
		}
		b.printf("| %s | %.2f | %.2f | %.0f | %s |\n", c.name, own.median(wall), own.median(cpu), own.median(rss), spread(speeds))
	}
	return nil
}

// writeOrders writes rows as JSON lines, and as SET commands.
func writeOrders(jsonFile, commandFile string, rows int64) error {
	lines, err := os.Create(jsonFile)
	commands, failed := os.Create(commandFile)
	if err = cmp.Or(err, failed); err != nil {
		return err
	}
	toLines := bufio.NewWriter(lines)
	toCommands := bufio.NewWriter(commands)
	for i := range rows {
		id := 1_000_000_000 + i
		row := fmt.Sprintf(`{"id":%d,"customer":"customer-%07d","city":"%s","amount":%d.%02d,"at":"%s"}`, id, i*7919%10_000_000,
			[]string{"Amsterdam", "Hangzhou", "São Paulo", "Reykjavík"}[i%4], 100+i%900, i%100, time.Unix(id, 0).UTC().Format("2006-01-02T15:04:05"))
		fmt.Fprintln(toLines, row)
		fmt.Fprintf(toCommands, "*3\r\n$3\r\nSET\r\n$10\r\n%d\r\n$%d\r\n%s\r\n", id, len(row), row)
	}
	return errors.Join(toLines.Flush(), toCommands.Flush(), lines.Close(), commands.Close())
}
