//go:build kafka

package oracle

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"seikan/appliance/testbed/kafkatopic"
	"seikan/appliance/testbed/parts"
	"seikan/engine/jobfile/conf"
)

// database has the sources and the targets on both servers. Its name is part of the recorded messages.
const database = "oracle_shop"

// output is the content of a target, by the name of a file. A topic is the file "messages", and a table the files "columns" and
// "rows". A job that has failed has only the file "error".
type output map[string][]byte

// message is a message of a topic.
type message struct{ Key, Value []byte }

// servers are those that the jobs read and write.
type servers struct {
	mysql, postgres map[string]string
	kafka, zone     string
	client          *kgo.Client
}

// startServers starts a MySQL of its own, whose time zone moveTo changes. SeaTunnel cannot read the log of version 8.4.
func startServers(t *testing.T, forSeaTunnel bool) *servers {
	version := "8.4"
	if forSeaTunnel {
		version = "8.0"
	}
	s := &servers{
		mysql:    parts.Own(t, "mysql", "MYSQL_VERSION="+version).Env,
		postgres: parts.Env(t, "postgres", "POSTGRES_ADDR", "POSTGRES_URL"),
		kafka:    parts.Env(t, "kafka", "KAFKA_ADDR")["KAFKA_ADDR"],
	}
	var err error
	s.client, err = kgo.NewClient(kgo.SeedBrokers(s.kafka), kgo.MetadataMinAge(50*time.Millisecond))
	must(t, err)
	t.Cleanup(s.client.Close)
	_, err = s.inMySQL(mysqlTable.create("kinds"))
	must(t, err)
	_, err = run(exec.Command("psql", s.postgres["POSTGRES_URL"], "-c", "drop database if exists "+database+" with (force)", "-c", "create database "+database))
	must(t, err)
	_, err = s.inPostgres(postgresTable.create("kinds"))
	must(t, err)
	return s
}

// moveTo puts MySQL into the time zone of the engines, as it is in most installations.
func (s *servers) moveTo(t *testing.T, zone string) {
	location, err := time.LoadLocation(zone)
	must(t, err)
	_, err = s.inMySQL("set global time_zone = '" + time.Now().In(location).Format("-07:00") + "'")
	must(t, err)
	s.zone = zone
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// run returns the standard output of a command.
func run(c *exec.Cmd) ([]byte, error) {
	var stderr bytes.Buffer
	c.Stderr = &stderr
	out, err := c.Output()
	if err != nil {
		return out, fmt.Errorf("%s: %w: %s", filepath.Base(c.Path), err, &stderr)
	}
	return out, nil
}

func (s *servers) inMySQL(sql string) ([]byte, error) {
	host, port, err := net.SplitHostPort(s.mysql["MYSQL_ADDR"])
	if err != nil {
		return nil, err
	}
	const prologue = "set time_zone = '+00:00', sql_log_bin = 0; create database if not exists " + database + "; set sql_log_bin = 1; use " + database + ";"
	return run(exec.Command(s.mysql["MYSQL_CLIENT"], "--no-defaults", "-h"+host, "-P"+port, "-uparts", "-pparts-secret", "-BN", "--binary-as-hex",
		"--default-character-set=utf8mb4", "-e", prologue+sql))
}

func (s *servers) inLocalMySQL(sql string) ([]byte, error) {
	return s.inMySQL("set time_zone = @@global.time_zone;" + sql)
}

func (s *servers) inPostgres(sql string) ([]byte, error) {
	c := exec.Command("psql", "postgres://parts:parts-secret@"+s.postgres["POSTGRES_ADDR"]+"/"+database, "-XAtq", "-F\t", "-Pnull=NULL", "-c", sql)
	c.Env = append(os.Environ(), "PGTZ="+cmp.Or(s.zone, "UTC"), "PGCLIENTENCODING=UTF8")
	return run(c)
}

// site has the targets of one pass over the jobs.
type site struct {
	*servers
	dir, prefix string
}

func (s *servers) newSite(t *testing.T) *site {
	return &site{servers: s, dir: t.TempDir(), prefix: "o" + strings.ToLower(rand.Text()[:6]) + "_"}
}

func (s *site) path(kind string, j job) string { return filepath.Join(s.dir, kind, j.name) }

func (s *site) file(j job) string { return s.path("jobs", j) + ".json" }

// topic is the name that Debezium gives the topic of a captured table. SeaTunnel 2.3.8 writes its records to no other.
func (s *site) topic(j job) string { return s.prefix + "." + database + "." + j.name }

func (s *site) expand(j job, text string) string {
	return strings.NewReplacer(
		"@MYSQL", "jdbc:mysql://"+s.mysql["MYSQL_ADDR"]+"/"+database+"?allowPublicKeyRetrieval=true",
		"@POSTGRES", "jdbc:postgresql://"+s.postgres["POSTGRES_ADDR"]+"/"+database,
		"@LOGIN", `user = parts, password = "parts-secret"`,
		"@KAFKA", s.kafka,
		"@NAME", j.name,
		"@ZONE", s.zone,
		"@PREFIX", s.prefix,
		"@TOPIC", s.topic(j),
		"@TARGET", s.prefix+j.name,
		"@OUT", s.path("out", j),
		"@IN", s.path("in", j),
	).Replace(text)
}

// writeJob writes the job file in JSON, the only syntax that the REST API of SeaTunnel 2.3.8 takes.
func (s *site) writeJob(j job) error {
	text := `env { "job.mode" = BATCH, "job.retry.times" = 0 }`
	if j.captures() {
		text = `env { "job.mode" = STREAMING, "job.retry.times" = 0, "checkpoint.interval" = 500 }`
	}
	text += "\nsource = [{" + j.source + ", result_table_name = input}]"
	last := "input"
	if j.transform != "" {
		text += "\ntransform = [{" + j.transform + ", source_table_name = input, result_table_name = changed}]"
		last = "changed"
	}
	text += "\nsink = [{" + j.sink + ", source_table_name = " + last + "}]"
	tree, err := conf.Parse(j.name, []byte(s.expand(j, text)), conf.Options{})
	if err != nil {
		return err
	}
	return writeFile(s.file(j), conf.JSON(tree))
}

func writeFile(path string, content []byte) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return os.WriteFile(path, content, 0o644)
}

// prepare creates the file, the source and the topic of a job.
func (s *site) prepare(ctx context.Context, j job, input output) error {
	if strings.HasPrefix(j.format, "kafka") {
		if err := s.createTopic(ctx, s.topic(j), []byte("[]")); err != nil {
			return err
		}
	}
	if j.captures() {
		if _, err := s.inMySQL(mysqlTable.create(j.name)); err != nil {
			return err
		}
	}
	if j.existing != "" {
		execute := s.inPostgres
		if j.format == "mysql" {
			execute = s.inMySQL
		}
		if _, err := execute(s.expand(j, "create table @TARGET ("+j.existing+")")); err != nil {
			return err
		}
	}
	if messages, isTopic := input["messages"]; isTopic {
		return errors.Join(s.createTopic(ctx, s.prefix+j.name+"_in", messages), s.writeJob(j))
	}
	for name, content := range input {
		if err := writeFile(filepath.Join(s.path("in", j), name), content); err != nil {
			return err
		}
	}
	return s.writeJob(j)
}

func (s *site) createTopic(ctx context.Context, name string, content []byte) error {
	var messages []message
	if err := json.Unmarshal(content, &messages); err != nil {
		return err
	}
	if err := kafkatopic.Create(ctx, s.client, 1, name); err != nil {
		return err
	}
	var records []*kgo.Record
	for _, m := range messages {
		records = append(records, &kgo.Record{Topic: name, Key: m.Key, Value: m.Value})
	}
	return s.client.ProduceSync(ctx, records...).FirstErr()
}

// lastRow is a value of the last change of a captured table.
const lastRow = "the last row"

// change inserts, updates and deletes rows of the table that a job captures.
func (s *site) change(j job) error {
	_, err := s.inMySQL(s.expand(j, "insert into @NAME values ("+mysqlTable.firstRow("4")+");"+
		"update @NAME set c_tiny = 8 where id = 2; delete from @NAME where id = 3;"+
		"insert into @NAME (id, c_text) values (5, '"+lastRow+"')"))
	return err
}

// collect returns what the target of a job has now.
func (s *site) collect(ctx context.Context, j job) (output, error) {
	name := s.prefix + j.name
	switch {
	case j.format == "mysql":
		return tableOutput(s.inLocalMySQL, name, "select column_name, concat(column_type, if(column_key = 'PRI', ' key', '')) from information_schema.columns "+
			"where table_schema = database() and table_name = '"+name+"' order by ordinal_position")
	case j.format == "postgres":
		return tableOutput(s.inPostgres, name, "select attname, format_type(atttypid, atttypmod) from pg_attribute "+
			"where attrelid = '"+name+"'::regclass and attnum > 0 order by attnum")
	case strings.HasPrefix(j.format, "kafka"):
		return s.topicOutput(ctx, s.topic(j))
	}
	return folderOutput(os.DirFS(s.path("out", j)))
}

func tableOutput(query func(string) ([]byte, error), name, columnQuery string) (output, error) {
	rows, err := query("select * from " + name + " order by id")
	if err != nil {
		return nil, err
	}
	columns, err := query(columnQuery)
	return output{"columns": columns, "rows": rows}, err
}

func (s *site) topicOutput(ctx context.Context, name string) (output, error) {
	ends, err := kadm.NewClient(s.client).ListEndOffsets(ctx, name)
	if err = errors.Join(err, ends.Error()); err != nil {
		return nil, err
	}
	consumer, err := kgo.NewClient(kgo.SeedBrokers(s.kafka), kgo.ConsumeTopics(name), kgo.FetchMaxWait(50*time.Millisecond))
	if err != nil {
		return nil, err
	}
	defer consumer.Close()
	anyPrefix := func(text []byte) []byte { return bytes.ReplaceAll(text, []byte(s.prefix), []byte("prefix")) }
	messages := []message{}
	for int64(len(messages)) < ends[name][0].Offset {
		fetches := consumer.PollFetches(ctx)
		if err := fetches.Err(); err != nil {
			return nil, err
		}
		fetches.EachRecord(func(r *kgo.Record) { messages = append(messages, message{anyPrefix(r.Key), anyPrefix(r.Value)}) })
	}
	text, err := json.Marshal(messages)
	return output{"messages": text}, err
}

// folderOutput leaves out hidden files, such as Hadoop's checksums.
func folderOutput(folder fs.FS) (output, error) {
	out := output{}
	return out, fs.WalkDir(folder, ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || strings.HasPrefix(entry.Name(), ".") {
			return err
		}
		out[path], err = fs.ReadFile(folder, path)
		return err
	})
}

// rows returns the rows of a table or the values of a topic.
func (o output) rows() (rows []string) {
	for line := range strings.Lines(string(o["rows"])) {
		rows = append(rows, line)
	}
	var messages []message
	_ = json.Unmarshal(o["messages"], &messages) // a table has none
	for _, m := range messages {
		rows = append(rows, string(m.Value))
	}
	return rows
}
