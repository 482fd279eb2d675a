//go:build kafka

// Package handover tests that jobs continue from savepoints of SeaTunnel. The gate uses recorded savepoints, and the release
// check runs SeaTunnel.
package handover

import (
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/kafkatopic"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/wait"
)

func TestMain(m *testing.M) { os.Exit(testbed.Main(m)) }

// site is a cluster, and the checkpoint storage that it shares with SeaTunnel.
type site struct {
	*testbed.Cluster
	t       *testing.T
	node    *testbed.Node
	storage string
}

func newSite(t *testing.T, nodes int) *site {
	s := &site{t: t, storage: t.TempDir()}
	options := testbed.Options{Programs: []string{testbed.Seikan(t)}, Checkpoints: testbed.LocalStorage(s.storage)}
	s.Cluster = testbed.StartCluster(t, nodes, options)
	s.node = s.Nodes[0]
	return s
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// file returns the path of a new job file.
func (s *site) file(text string) string {
	path := filepath.Join(s.t.TempDir(), "job.conf")
	check(s.t, os.WriteFile(path, []byte(text), 0o600))
	return path
}

func (s *site) restore(id, text string) string {
	s.t.Helper()
	out := s.node.Run("seatunnel.sh", "-c", s.file(text), "-r", id, "--async")
	s.WaitStatus(id, "RUNNING")
	return out
}

func (s *site) refuses(id, text string, words ...string) {
	s.t.Helper()
	out, err := s.node.Try("seatunnel.sh", "-c", s.file(text), "-r", id, "--async")
	if err == nil {
		s.t.Fatalf("job %s was restored:\n%s", id, out)
	}
	contains(s.t, out, words...)
}

func contains(t *testing.T, text string, words ...string) {
	t.Helper()
	for _, word := range words {
		if !strings.Contains(text, word) {
			t.Fatalf("%q is missing from:\n%s", word, text)
		}
	}
}

// newName returns a name that is as long as the one in the recorded savepoints.
func newName() string { return "h" + strings.ToLower(rand.Text()[:7]) }

// database is a new database, with its server's own client.
type database struct {
	t      *testing.T
	name   string
	url    string
	driver string
	client []string
}

const (
	user     = "parts"
	password = "parts-secret"
)

func newMySQL(t *testing.T, env map[string]string, name string) *database {
	host, port, _ := strings.Cut(env["MYSQL_ADDR"], ":")
	d := &database{t: t, name: name, url: "jdbc:mysql://" + env["MYSQL_ADDR"] + "/" + name, driver: "com.mysql.cj.jdbc.Driver"}
	d.client = []string{env["MYSQL_CLIENT"], "--no-defaults", "-h" + host, "-P" + port, "-u" + user, "-N"}
	d.run("CREATE DATABASE " + name)
	d.client = append(d.client, name)
	return d
}

func newPostgres(t *testing.T) *database {
	addr := parts.Env(t, "postgres", "POSTGRES_ADDR")["POSTGRES_ADDR"]
	open := func(name string) *database {
		client := []string{"psql", "-XAtq", "-F\t", "-vON_ERROR_STOP=1", "postgres://" + user + "@" + addr + "/" + name}
		return &database{t: t, name: name, url: "jdbc:postgresql://" + addr + "/" + name, driver: "org.postgresql.Driver", client: client}
	}
	d := open(newName())
	open("postgres").run("CREATE DATABASE " + d.name)
	t.Cleanup(func() { _, _ = open("postgres").try("DROP DATABASE " + d.name + " WITH (FORCE)") }) // a leftover only takes up space
	return d
}

func (d *database) try(statements string) (string, error) {
	c := exec.Command(d.client[0], d.client[1:]...)
	c.Env = append(os.Environ(), "MYSQL_PWD="+password, "PGPASSWORD="+password)
	c.Stdin = strings.NewReader(statements)
	out, err := c.CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("%w: %s", err, out)
	}
	return strings.TrimSpace(string(out)), nil
}

func (d *database) run(statements string) string {
	d.t.Helper()
	out, err := d.try(statements)
	check(d.t, err)
	return out
}

// await waits until a query returns the words of want.
func (d *database) await(query, want string) {
	d.t.Helper()
	want = strings.Join(strings.Fields(want), " ")
	wait.Equal(d.t, query, func() string {
		got, err := d.try(query)
		if got = strings.Join(strings.Fields(got), " "); err == nil && got == want {
			return ""
		}
		return fmt.Sprintf("got %.300s (%d bytes, %v), want %.300s (%d bytes)", got, len(got), err, want, len(want))
	})
}

// awaitCopy waits until tables have the rows of the source.
func (d *database) awaitCopy(source *database, tables ...string) {
	d.t.Helper()
	for _, table := range tables {
		query := "SELECT * FROM " + table + " ORDER BY id"
		d.await(query, source.run(query))
	}
}

func (d *database) createTables(names ...string) {
	for _, name := range names {
		d.run("CREATE TABLE " + name + " (id int PRIMARY KEY, v varchar(20))")
	}
}

// capture returns the block of a MySQL-CDC source.
func (d *database) capture(options string, tables ...string) string {
	return fmt.Sprintf("MySQL-CDC { base-url = %q, username = %s, password = %q, table-names = [\"%s.%s\"]\n%s }\n",
		d.url, user, password, d.name, strings.Join(tables, `", "`+d.name+"."), options)
}

// sink returns the block of a Jdbc sink.
func (d *database) sink(options string) string {
	return fmt.Sprintf("Jdbc { url = %q, driver = %s, user = %s, password = %q\n%s }\n", d.url, d.driver, user, password, options)
}

// copies returns a sink that writes each table to one of the same name in PostgreSQL.
func (d *database) copies(options string) string {
	return d.sink("generate_sink_sql = true, database = " + d.name + ", table = \"public.${table_name}\"\n" + options)
}

func jobText(env, sources, sinks string) string {
	return "env { job.mode = STREAMING\n" + env + " }\nsource { " + sources + "}\nsink { " + sinks + "}\n"
}

// rows returns the VALUES of a range of IDs.
func rows(first, last int) string {
	var all []string
	for id := first; id <= last; id++ {
		all = append(all, fmt.Sprintf("(%d,'v%[1]d')", id))
	}
	return " VALUES " + strings.Join(all, ",") + ";"
}

// topic is a new topic.
type topic struct {
	name, brokers string
	client        *kgo.Client
}

func newTopic(t *testing.T, partitions int32) *topic {
	brokers := parts.Env(t, "kafka", "KAFKA_BOOTSTRAP")["KAFKA_BOOTSTRAP"]
	client, err := kgo.NewClient(kgo.SeedBrokers(brokers), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	check(t, err)
	t.Cleanup(client.Close)
	k := &topic{name: newName(), brokers: brokers, client: client}
	check(t, kafkatopic.Create(t.Context(), client, partitions, k.name))
	return k
}

// produce sends a message for each ID of a range.
func (k *topic) produce(partition, first, last int) error {
	var all []*kgo.Record
	for id := first; id <= last; id++ {
		all = append(all, &kgo.Record{Topic: k.name, Partition: int32(partition), Value: fmt.Appendf(nil, `{"id":%d}`, id)})
	}
	return k.client.ProduceSync(context.Background(), all...).FirstErr()
}

func (k *topic) source(options string) string {
	return fmt.Sprintf("Kafka { bootstrap.servers = %q, topic = %s, consumer.group = %[2]s, schema { fields { id = int } }\n%s }\n",
		k.brokers, k.name, options)
}

// awaitRange waits until a table has each ID of a range once, and no other.
func (d *database) awaitRange(table string, first, last int) {
	d.t.Helper()
	count := last - first + 1
	d.await("SELECT min(id), max(id), count(*), count(DISTINCT id) FROM "+table, fmt.Sprint(first, last, count, count))
}
