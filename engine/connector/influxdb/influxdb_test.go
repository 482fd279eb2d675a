//go:build connectors

package influxdb_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/seeds"
	"seikan/engine/plugin"
)

func TestMain(m *testing.M) { contract.Main(m) }

// pythonQuery prints points with the vendor's client, with the time under a given name. The contract's nested columns are JSON strings.
const pythonQuery = `import influxdb, json, sys
client = influxdb.InfluxDBClient.from_dsn(sys.argv[1], headers={"Accept": "application/json"})
for p in client.query(sys.argv[2], epoch="ns", method="POST").get_points():
    if "time" in p: p[sys.argv[3]] = p.pop("time")
    print(json.dumps({k: json.loads(v) if v and k in ("c_array", "c_map", "c_row", "c_vector") else v for k, v in p.items() if k}))`

type server struct {
	*contract.Shell
	own *parts.Server
	url string // of the database
}

func start(t *testing.T) server {
	t.Parallel()
	own := parts.Own(t, "influxdb")
	return server{contract.NewShell(t), own, "influxdb://parts:" + own.Env["INFLUXDB_PASSWORD"] + "@" + own.Env["INFLUXDB_ADDR"] + "/parts"}
}

// query leaves out the time if timeAs is "".
func (s server) query(statement, timeAs string) (string, error) {
	return contract.Client("/usr/bin/python3", "-c", pythonQuery, s.url, statement, timeAs)
}

func (s server) answers(statement, want string) error {
	got, err := s.query(statement, "time")
	return cmp.Or(err, contract.Equal(got, want))
}

func (s server) write(lines string) error {
	_, err := contract.Client("curl", "-fsS", "-u", "parts:"+s.own.Env["INFLUXDB_PASSWORD"], s.own.Env["INFLUXDB_URL"]+"/write?db=parts", "--data-binary", lines)
	return err
}

func (s server) login() string {
	return fmt.Sprintf("url = %q, database = parts, username = parts, password = %q", s.own.Env["INFLUXDB_URL"], s.own.Env["INFLUXDB_PASSWORD"])
}

func (s server) block(options string) string {
	return "InfluxDB { " + s.login() + ", " + options + " }"
}

func TestInfluxDBKeepsTheContract(t *testing.T) {
	s := start(t)
	const block = `InfluxDB { url = "http://@ADDR@", database = parts, username = parts, password = "@PASSWORD@", `
	c := contract.Case{Addr: s.own.Env["INFLUXDB_ADDR"], Password: s.own.Env["INFLUXDB_PASSWORD"], Without: []string{"c_decimal"},
		Sink: block + `measurement = "@TABLE@"`, Source: block + `sql = "SELECT * FROM @TABLE@", @SCHEMA@`, Restart: func() {
			s.own.Kill()
			s.own.Start()
		},
		Rows: func(table string) (string, error) { return s.query("SELECT * FROM "+table, "") }}
	c.WithoutTarget = "a point has only numbers, booleans and texts"
	contract.Run(t, c)

	// With a time column, repeated writes leave no duplicates.
	c.Keyed, c.Sink = true, c.Sink+", key_time = id"
	c.Rows = func(table string) (string, error) { return s.query("SELECT * FROM "+table, "id") }
	contract.Run(t, c, "kill")
}

func TestExamplesAndCopiesKeepNanosecondsAndTags(t *testing.T) {
	s := start(t)
	example := func(n int) string {
		return contract.Example(t, "influxdb.md", n, `url = "http://localhost:8086", database = "metrics"`, s.login())
	}
	const rows = `{"time":"2024-01-01T00:00:00.123456789Z","host":"a","load":0.75}` + "\n" + `{"time":"2024-01-01T00:00:00.123456789Z","host":"b","load":1}`
	input := s.Input(`schema { fields { at = "timestamp_tz(9)", host = string, load = double } }`, strings.ReplaceAll(rows, "time", "at"))
	s.Must(cmp.Or(s.Run("run", s.Job("", input, example(0))), s.Reads("", example(1), rows)))
	s.Must(cmp.Or(s.Run("copy", s.url+"/cpu", s.url+"/b"), s.Run("copy", s.url+"/b", "b.parquet"), s.Run("copy", "b.parquet", s.url+"/c", "--key", "host")))
	s.Must(s.answers("SELECT * FROM c", strings.ReplaceAll(rows, `"2024-01-01T00:00:00.123456789Z"`, "1704067200123456789")))
	s.Must(cmp.Or(s.Run("look", s.url), s.Run("look", s.url+"/c"), s.Run("copy", "b.parquet", s.url+"/d")))
	s.Says(`(?s)InfluxDB 1\..*overwrite each other`)
	s.Fails("has nanoseconds", s.Reads("", s.block("measurement = c, schema { fields { time = timestamp } }"), ""))
	s.Fails("column load", s.Reads("", s.block("measurement = c, schema { fields { load = int } }"), ""))
	s.Fails("no column lod", s.Reads("", s.block(`sql = "SELECT load FROM c", schema { fields { lod = double } }`), ""))
	s.Fails("does not exist", s.Run("look", s.url+"/absent"))
	s.Fails("database not found", s.Run("look", s.url+"x"))
}

func TestDroppedPointsAreRejectedRows(t *testing.T) {
	s := start(t)
	s.Must(s.write("m s=1i 0"))
	input := s.Input(`schema { fields { time = bigint, s = string, f = double, d = "decimal(30,2)" } }`, strings.Join(strings.Fields(`{"time":1,"d":1.10} {"time":2,"s":"conflict"}
		{"time":3,"f":3} {"time":4} {"f":5} {"time":6,"f":"NaN"} {"time":7,"d":12345678901234567890.12} {"time":9999999999,"f":8}`), "\n"))
	sink := s.block("measurement = m, epoch = S, batch_size = 3")
	s.Fails("", s.Run("run", s.Job("dirty.max-count = 5", input, sink)))
	s.Must(cmp.Or(s.Run("run", s.Job("dirty.max-count = 6", input, sink)), s.Run("job", "rejected", "-m", "local", "test")))
	s.Says("field type conflict")
	s.Must(s.answers("SELECT * FROM m", `{"time":0,"s":1} {"time":1000000000,"d":1.1} {"time":3000000000,"f":3}`))

	s.Must(s.write(`m s="in another shard" 1700000000000000000`))
	s.Fails("several types", s.Run("look", s.url+"/m"))
}

func TestTheSourceReportsWhatTheServerOmits(t *testing.T) {
	s := start(t)
	read := func(sql, fields, more, want string) error {
		return s.Reads("", s.block(fmt.Sprintf("sql = %q, schema { fields { %s } }\n%s", sql, fields, more)), want)
	}
	s.Must(s.write("m,h=a v=1.5 1\nm v=\"text\" 1700000000000000000\nvalid s=\"\ufffd\\\\ufffd\" 1\ninvalid s=\"\xff\" 1\nn,h=1 v=1 1"))
	s.Must(read("select v::string as w from m", "w = string", "", `{"w":"text"}`))
	s.Must(read("select max from (select MAX(v) from n)", "max = int", "", `{"max":1}`))
	s.Must(read("select s from valid;", "s = string", "", `{"s":"\ufffd\\ufffd"}`))
	if strings.Contains(s.Output(), "several types") || strings.Contains(s.Output(), "neither a field") {
		t.Errorf("a false warning: %s", s.Output())
	}
	s.Must(read(`select v, typo from parts."autogen".m tz('UTC')`, "v = string, typo = int, time = bigint", "epoch = s", `{"v":"1.5","time":0}`))
	s.Says("(?s)neither a field nor a tag.*several types.*times are truncated")
	s.Fails("not valid UTF-8", read("select * from invalid", "s = string", "", ""))
	for _, column := range []string{"h", "typo"} {
		s.Fails("not a numeric field", read("select * from n", "v = int", "lower_bound = 0, upper_bound = 9, partition_num = 2, split_column = "+column, ""))
	}
	s.Must(s.answers("CREATE RETENTION POLICY archive ON parts DURATION INF REPLICATION 1", ""))
	s.Must(cmp.Or(s.Writes(contract.Numbered(1, 1), s.block("measurement = n, rp = archive")), s.Run("copy", s.url+"/n", "n.csv")))
	s.Says("not read.*policy archive")
}

func TestTheSinkReportsDistantOverwritesAndADoubtfulUnit(t *testing.T) {
	s := start(t)
	const n = 2 * plugin.BatchRows
	var rows strings.Builder
	for i := range n + 100 {
		fmt.Fprintf(&rows, `{"id":%d,"name":"%d"}`+"\n", 1700000000+i%n, i)
	}
	s.Must(s.Writes(rows.String(), s.block("measurement = m, key_time = id")))
	s.Says("(?s)points in 1970.*overwrite each other")
	twice := s.Input(contract.SimpleSchema, strings.Repeat(contract.Numbered(1, n), 2))
	s.Fails(fmt.Sprint("(?s)overwrite each other.*", n), s.Run("run", s.Job("strict = true", twice, s.block("measurement = twice, key_time = id, epoch = s"))))
	input := s.Input(contract.SimpleSchema, `{"id":1700000000,"name":"a"}`+"\n")
	s.Must(s.Run("run", s.Job("strict = true", input, s.block("measurement = seconds, key_time = id, epoch = s"))))
	s.Must(s.answers("SELECT * FROM seconds", `{"time":1700000000000000000,"name":"a"}`))

	input = s.Input(`schema { fields { time = timestamp, d = "decimal(30,25)" } }`,
		`{"time":"1970-01-01T00:00:01","d":0.1000000000000000000000001}`+"\n")
	s.Fails("set rounding = ALLOW", s.Run("run", s.Job("job.retry.times = 0", input, s.block("measurement = digits"))))
	s.Must(s.Run("run", s.Job("", input, s.block("measurement = digits, rounding = ALLOW"))))
	s.Says("decimals are rounded")
	s.Must(s.answers("SELECT * FROM digits", `{"time":1000000000,"d":0.1}`))

	input = s.Input("schema { fields { time = timestamp, n = int } }", `{"time":"9999-12-31T00:00:00","n":1}`+"\n")
	s.Must(s.Run("run", s.Job("", input, s.block("measurement = late, out_of_range = CLAMP"))))
	s.Must(s.answers("SELECT * FROM late", `{"time":9223372036854775000,"n":1}`))
}

func TestRetentionPolicies(t *testing.T) {
	s := start(t)
	row := contract.Numbered(1, 1)
	s.Fails("retention policy not found: recent", s.Writes(row, s.block("measurement = m, rp = recent")))
	s.Must(s.answers("CREATE RETENTION POLICY recent ON parts DURATION 1d REPLICATION 1", ""))
	s.Fails("beyond retention policy", s.Writes(row, s.block("measurement = m, rp = recent, key_time = id")))
	s.Must(cmp.Or(s.Writes(row, s.block("measurement = m, rp = recent")), s.answers("SELECT * FROM m", "")))
	for _, what := range []string{"measurement = m", `sql = "SELECT * FROM m"`} {
		s.Must(s.Reads("", s.block(what+", rp = recent, "+contract.SimpleSchema), row))
	}
	s.own.Kill()
	s.Fails("refused", s.Writes(row, s.block("measurement = m, max_retries = 2, retry_backoff_multiplier_ms = 1, max_retry_backoff_ms = 2, connect_timeout_ms = 9000, query_timeout_sec = 0")))
}

func TestPartitionsReadEachPointOnce(t *testing.T) {
	s := start(t)
	s.Must(s.Writes(contract.Numbered(0, 20), s.block("measurement = m, key_tags = [name]")))
	read := func(sql, column, schema, want string) error {
		return s.Reads("parallelism = 2", s.block(fmt.Sprintf("sql = %q, split_column = %s, lower_bound = 0, upper_bound = 10, partition_num = 3, %s", sql, column, schema)), want)
	}
	s.Must(read("select * from m where id < 5 or id >= 5 group by * tz('UTC')", "id", contract.SimpleSchema, contract.Numbered(0, 10)))
	s.Must(read("select count(id) from m", "id", "schema { fields { count = int } }", `{"count":11}`))
	s.Must(s.write("n v=1 0\nn v=2 4\nn v=3 10\nn v=4 11\nn v=5 7000"))
	s.Must(read("select v from n", "time", "schema { fields { time = bigint } }", `{"time":0} {"time":4} {"time":10}`))
	s.Must(s.Reads("", s.block(`sql = "select last(v) from n", epoch = u, schema { fields { time = bigint } }`), `{"time":7}`))
}

func TestTextArrivesUnchangedOrIsRejected(t *testing.T) {
	s := start(t)
	inexpressible := regexp.MustCompile(`^$|\n|\\($|[, ="])`)
	seeds.Each(t, 1, 20, func(t *testing.T, seed uint64) {
		s := server{contract.NewShell(t), s.own, s.url}
		random := rand.New(rand.NewPCG(seed, 0))
		alphabet := []rune("an\\\\\"', =\n\r\t#東\x00")
		text := func() (out string) {
			for range random.IntN(6) {
				out += string(alphabet[random.IntN(len(alphabet))])
			}
			return out
		}
		const tag, field = `t ,="\x`, `f ,="\x`
		measurement, rejected := fmt.Sprint(`m ,="\x`, seed), 0
		var all, kept strings.Builder
		for i := range 2000 {
			value := text()
			line, err := json.Marshal(map[string]any{"time": i, tag: value, field: text(), "z": text()})
			s.Must(err)
			fmt.Fprintf(&all, "%s\n", line)
			if inexpressible.MatchString(value) {
				rejected++
			} else {
				kept.Write(line)
			}
		}
		schema := fmt.Sprintf("schema { fields { time = bigint, %q = string, %q = string, z = string } }", tag, field)
		s.Must(s.Run("run", s.Job(fmt.Sprint("dirty.max-count = ", rejected), s.Input(schema, all.String()), s.block(fmt.Sprintf("measurement = %q, key_tags = [%q]", measurement, tag)))))
		s.Must(s.answers(fmt.Sprintf("SELECT * FROM %q", measurement), kept.String()))
		s.Must(s.Reads("", s.block(fmt.Sprintf("measurement = %q, %s", measurement, schema)), kept.String()))
	})
	s.Fails("starts a comment", s.Writes("", s.block(`measurement = "#m"`)))
}
