//go:build releases

package releases

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/go-sql-driver/mysql"
	amqp "github.com/rabbitmq/amqp091-go"

	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/streamloadstub"
	"seikan/appliance/testbed/wait"
)

// request is an HTTP request that a sample can store.
type request struct {
	Method, URI string
	Header      http.Header
	Body        []byte
}

// send returns the response of the server at addr, with its body.
func (r request) send(addr string) (*http.Response, []byte, error) {
	out, err := http.NewRequest(r.Method, "http://"+addr+r.URI, bytes.NewReader(r.Body))
	if err != nil {
		return nil, nil, err
	}
	out.Header = r.Header
	response, err := (&http.Client{Timeout: wait.Timeout}).Do(out)
	if err != nil {
		return nil, nil, err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	return response, body, err
}

// mustSucceed returns the body of the response.
func (r request) mustSucceed(t *testing.T, addr string) string {
	t.Helper()
	response, body, err := r.send(addr)
	must(t, err)
	if response.StatusCode >= http.StatusMultipleChoices {
		t.Fatalf("%s %s: %s: %s", r.Method, r.URI, response.Status, body)
	}
	return string(body)
}

func post(t *testing.T, addr, uri, body string) string {
	t.Helper()
	return request{Method: http.MethodPost, URI: uri, Header: http.Header{}, Body: []byte(body)}.mustSucceed(t, addr)
}

// client runs another program, and returns its output.
func client(t *testing.T, c *exec.Cmd) string {
	t.Helper()
	var stderr bytes.Buffer
	c.Stderr = &stderr
	out, err := c.Output()
	if err != nil {
		t.Fatalf("%.300s: %v\n%s%s", c, err, out, &stderr)
	}
	return string(out)
}

// newClickHouse creates the site's database, and returns the server's address and a function that runs a statement there.
func newClickHouse(s *site) (addr string, query func(string) []string) {
	addr = strings.TrimPrefix(parts.Env(s.t, "clickhouse", "CLICKHOUSE_HTTP")["CLICKHOUSE_HTTP"], "http://")
	name := s.storedName()
	post(s.t, addr, "/", "CREATE DATABASE "+name)
	s.t.Cleanup(func() { post(s.t, addr, "/", "DROP DATABASE "+name+" SYNC") })
	return addr, func(statement string) []string { return lines(post(s.t, addr, "/?database="+name, statement)) }
}

// clickHouseURL returns the URL of that database for seikan copy.
func clickHouseURL(s *site, addr string) string {
	env := parts.Env(s.t, "clickhouse", "CLICKHOUSE_USER", "CLICKHOUSE_PASSWORD")
	login := url.UserPassword(env["CLICKHOUSE_USER"], env["CLICKHOUSE_PASSWORD"]).String()
	return "clickhouse+http://" + login + "@" + addr + "/" + s.storedName()
}

// splitTables are the tables of a source that has a split for each table, with their rows as a VALUES list.
var splitTables = map[string]string{
	"a": strings.Join(numbered("(%d)", 1, firstSplitRows), ", "),
	"b": strings.Join(numbered("(%d)", firstSplitRows+1, sourceRows), ", "),
}

func clickHouseSource(s *site) string {
	addr, query := newClickHouse(s)
	for table, rows := range splitTables {
		query("CREATE TABLE " + table + " (id Int64) ENGINE = MergeTree ORDER BY id")
		query("INSERT INTO " + table + " VALUES " + rows)
	}
	return fmt.Sprintf("Clickhouse { host = %q, database = %s, table_list = [{ table_path = a }, { table_path = b }] }", addr, s.storedName())
}

// standIn is a stand-in for Doris or StarRocks with the database db.
type standIn struct {
	*streamloadstub.Server
	db      *database
	product string
}

func newStandIn(s *site, product string) standIn {
	server, err := streamloadstub.Start(product, 0, 0)
	must(s.t, err)
	s.t.Cleanup(server.Close)
	config := mysql.NewConfig()
	config.Net = "tcp"
	config.Addr = server.MySQL
	config.User = streamloadstub.User
	config.Passwd = streamloadstub.Password
	db := open(s.t, "mysql", config.FormatDSN())
	db.exec("CREATE DATABASE db")
	return standIn{server, db, product}
}

// create creates a table without a unique key.
func (c standIn) create(table string) {
	c.db.exec("CREATE TABLE db." + table + ` (id BIGINT NOT NULL) DUPLICATE KEY (id) DISTRIBUTED BY HASH (id) BUCKETS 1 PROPERTIES ("replication_num" = "1")`)
}

func (c standIn) block(frontend, options string) string {
	nodes := fmt.Sprintf("nodeUrls = [%q]", frontend)
	if c.product == "Doris" {
		nodes = fmt.Sprintf("fenodes = %q", frontend)
	}
	return fmt.Sprintf(`%s { %s, base-url = "jdbc:mysql://%s", username = %s, password = %q, database = db, %s }`,
		c.product, nodes, c.MySQL, streamloadstub.User, streamloadstub.Password, options)
}

func standInSource(s *site, product string) string {
	c := newStandIn(s, product)
	for table, rows := range splitTables {
		c.create(table)
		c.db.exec("INSERT INTO db." + table + " VALUES " + rows)
	}
	return c.block(c.Frontend, "table_list = [{ table = a }, { table = b }]")
}

// writeIDs answers with a JSON array that has an object for each ID of a range.
func writeIDs(w http.ResponseWriter, first, last int) {
	w.Header().Set("Content-Type", "application/json")
	fmt.Fprintf(w, "[%s]", strings.Join(numbered(`{"id":%d}`, first, last), ","))
}

// httpSource has pages of one row, so that every checkpoint is between two pages.
func httpSource(s *site) string {
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		page, _ := strconv.Atoi(r.FormValue("page")) // a row with the ID 0 fails the test
		writeIDs(w, page, min(page, sourceRows))
	}))
	s.t.Cleanup(api.Close)
	return fmt.Sprintf("Http { url = %q, pageing { page_type = PageNumber }, %s }", api.URL, idSchema)
}

func influxSource(s *site) string {
	env := parts.Env(s.t, "influxdb", "INFLUXDB_ADDR", "INFLUXDB_USER", "INFLUXDB_PASSWORD")
	addr, name := env["INFLUXDB_ADDR"], s.storedName()
	login := url.Values{"u": {env["INFLUXDB_USER"]}, "p": {env["INFLUXDB_PASSWORD"]}, "db": {name}}.Encode()
	post(s.t, addr, "/query?"+login+"&q=CREATE+DATABASE+"+name, "")
	s.t.Cleanup(func() { post(s.t, addr, "/query?"+login+"&q=DROP+DATABASE+"+name, "") })
	post(s.t, addr, "/write?"+login, strings.Join(numbered("items id=%di %[1]d", 1, sourceRows), "\n"))
	return fmt.Sprintf(`InfluxDB { url = "http://%s", username = %s, password = %q, database = %s, sql = "SELECT id FROM items", %s
  split_column = id, lower_bound = 1, upper_bound = %d, partition_num = %d }`,
		addr, env["INFLUXDB_USER"], env["INFLUXDB_PASSWORD"], name, idSchema, sourceRows, sourceRows/firstSplitRows)
}

func redisSource(s *site) string {
	env := parts.Env(s.t, "redis", "REDIS_ADDR", "REDIS_PASSWORD", "REDIS_URL")
	host, port, err := net.SplitHostPort(env["REDIS_ADDR"])
	must(s.t, err)
	key := s.storedName()
	command := func(args ...string) {
		client(s.t, exec.Command("redis-cli", append([]string{"-e", "-h", host, "-p", port, "-a", env["REDIS_PASSWORD"]}, args...)...))
	}
	command(append([]string{"RPUSH", key}, numbered(`{"id":%d}`, 1, sourceRows)...)...)
	s.t.Cleanup(func() { command("DEL", key) })
	return fmt.Sprintf("Redis { host = %q, port = %s, auth = %q, data_type = list, keys = %s, %s }", host, port, env["REDIS_PASSWORD"], key, idSchema)
}

// rabbitSource publishes the messages that are not in the site's files, because the others were acknowledged.
func rabbitSource(s *site) string {
	address := parts.Env(s.t, "rabbitmq", "RABBITMQ_URL")["RABBITMQ_URL"]
	conn, err := amqp.Dial(address)
	must(s.t, err)
	channel, err := conn.Channel()
	must(s.t, err)
	queue := s.storedName()
	_, err = channel.QueueDeclare(queue, true, false, false, false, nil)
	must(s.t, err)
	s.t.Cleanup(func() {
		_, err := channel.QueueDelete(queue, false, false, false)
		must(s.t, err)
		must(s.t, conn.Close())
	})
	must(s.t, channel.Confirm(false))
	delivered := s.csvRows("out")
	for _, id := range numbered("%d", 1, sourceRows) {
		if slices.Contains(delivered, id) {
			continue
		}
		confirmation, err := channel.PublishWithDeferredConfirm("", queue, false, false, amqp.Publishing{Body: []byte(`{"id":` + id + `}`)})
		must(s.t, err)
		if !confirmation.Wait() {
			s.t.Fatalf("the broker has refused message %s", id)
		}
	}
	uri, err := amqp.ParseURI(address)
	must(s.t, err)
	return fmt.Sprintf("RabbitMQ { host = %q, port = %d, username = %s, password = %q, queue_name = %s, %s }",
		uri.Host, uri.Port, uri.Username, uri.Password, queue, idSchema)
}

func elasticsearchSource(s *site) string {
	addr := parts.Own(s.t, "elasticsearch").Env["ELASTICSEARCH_ADDR"]
	block := fmt.Sprintf("Elasticsearch { hosts = [%q], index = sample }", addr)
	fillWithRelease(s, 1, sourceRows, block)
	return block
}

// hiveSource has a partitioned text table whose SerDe has no default settings.
func hiveSource(s *site) string {
	uri := parts.Own(s.t, "hive").Env["HIVE_METASTORE_URI"]
	block := fmt.Sprintf(`Hive { metastore_uri = %q, table_name = "default.sample"`, uri)
	fillWithRelease(s, 1, sourceRows, block+`, save_mode_create_template = """CREATE TABLE ${table} (id BIGINT) PARTITIONED BY (bucket STRING)
  ROW FORMAT SERDE 'org.apache.hadoop.hive.serde2.lazy.LazySimpleSerDe' WITH SERDEPROPERTIES ('field.delim' = '|', 'escape.delim' = '!',
  'serialization.escape.crlf' = 'true', 'serialization.null.format' = 'NULL', 'serialization.last.column.takes.rest' = 'true') STORED AS TEXTFILE""" }`)
	return block + " }"
}
