//go:build kafka

package handover

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/twmb/franz-go/pkg/kadm"

	"seikan/appliance/testbed/kafkatopic"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/wait"
)

// noCheckpoints keeps a job from taking a checkpoint of its own.
const noCheckpoints = "checkpoint.interval = 86400000"

// recorded returns a savepoint, with pairs of texts of the same length replaced.
func recorded(t *testing.T, name string, pairs ...string) []byte {
	data, err := os.ReadFile("../../../engine/manage/handover/testdata/" + name + ".ser")
	check(t, err)
	replaced := strings.NewReplacer(pairs...).Replace(string(data))
	if len(replaced) != len(data) {
		t.Fatalf("the lengths of %q differ", pairs)
	}
	return []byte(replaced)
}

// store adds the newest savepoint of a pipeline, and checks at the end of the test that it is unchanged.
func (s *site) store(id string, pipeline int, data []byte) {
	dir := filepath.Join(s.storage, id)
	check(s.t, os.MkdirAll(dir, 0o700))
	earlier, err := os.ReadDir(dir)
	check(s.t, err)
	path := filepath.Join(dir, fmt.Sprintf("%013d-1-%d-%[1]d.ser", len(earlier), pipeline))
	check(s.t, os.WriteFile(path, data, 0o600))
	s.t.Cleanup(func() {
		if now, err := os.ReadFile(path); !bytes.Equal(now, data) {
			s.t.Errorf("%s has changed: %v", path, err)
		}
	})
}

// replay repeats the transaction at which mysql.ser was taken, with a statement of which three changes were delivered. It
// returns the replacements that move a savepoint there.
func replay(source *database, statement string) []string {
	source.createTables("a", "b", "other")
	source.run("INSERT INTO b" + rows(1, 3))
	end := strings.Fields(source.run("SHOW BINARY LOG STATUS"))
	second := source.run("SELECT UNIX_TIMESTAMP()")
	source.run("SET timestamp = " + second + "; BEGIN; INSERT INTO a" + rows(4, 5) + "INSERT INTO other" + rows(4, 5) +
		"UPDATE b SET v = 'x';" + statement + "DELETE FROM b WHERE id = 2; COMMIT")
	begin := strings.Fields(source.run(fmt.Sprintf("SHOW BINLOG EVENTS IN '%s' FROM %s LIMIT 1, 1", end[0], end[1])))[1]
	return []string{
		"binlog.000001", end[0],
		"100057", fmt.Sprintf("%06s", begin),
		"1798844334", second,
		"d28f7047-0636-11f2-a65f-02fc00000001:1-72", source.run("SELECT @@server_uuid") + ":1-02",
	}
}

// newTarget returns what SeaTunnel has made of replay. The trigger lists every row that is written to table a from now on.
func newTarget(t *testing.T) *database {
	target := newPostgres(t)
	target.createTables("a", "b")
	target.run("INSERT INTO a" + rows(4, 8) + `INSERT INTO b VALUES (1, 'x'), (2, 'x'), (3, 'x'), (99, 'foreign');
CREATE TABLE written (id int);
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO written VALUES (NEW.id); RETURN NEW; END';
CREATE TRIGGER note AFTER INSERT OR UPDATE ON a FOR EACH ROW EXECUTE FUNCTION note()`)
	return target
}

// positions returns what seikan checkpoint show prints for the savepoints of a job.
func (s *site) positions(id string) (shown string) {
	list := s.node.Run("seikan", "checkpoint", "list", "-m", "cluster", id)
	for _, name := range savepointName.FindAllStringSubmatch(list, -1) {
		shown += s.node.Run("seikan", "checkpoint", "show", "-m", "cluster", name[1])
	}
	return shown
}

var savepointName = regexp.MustCompile(`(?i)(\d+/\d+/\d+).*savepoint`)

func TestMySQLContinuesInsideATransaction(t *testing.T) {
	t.Parallel()
	server := parts.Own(t, "mysql").Env
	source := newMySQL(t, server, "handover")
	moved := replay(source, "INSERT INTO a"+rows(6, 10))
	target := newTarget(t)
	s := newSite(t, 1)
	sink := target.copies("schema_save_mode = RECREATE_SCHEMA, data_save_mode = DROP_DATA, is_exactly_once = true, " +
		"xa_data_source_class_name = org.postgresql.xa.PGXADataSource")
	text := jobText("parallelism = 2, mirror = true, "+noCheckpoints, source.capture("", "a", "b"), sink)

	// A refusal leaves no job behind, so a newer savepoint can follow under the same ID.
	for _, c := range []struct {
		savepoint []byte
		reason    string
	}{
		{recorded(t, "snapshot"), "snapshot of the tables is unfinished"},
		{recorded(t, "xa"), "state that may be uncommitted"},
		{recorded(t, "kafka"), "source 1 was Kafka"},
		{recorded(t, "mysql", moved[:2]...), "other events"},
		{recorded(t, "mysql", moved[:6]...), "other events"},
		{recorded(t, "mysql", slices.Concat(moved[:4], moved[6:])...), "other events"},
		{recorded(t, "mysql", "binlog.000001", "binlog.000000"), "has deleted the file"},
		{[]byte("something else"), "unknown layout"},
	} {
		s.store("1", 1, c.savepoint)
		s.refuses("1", text, c.reason)
	}
	s.store("1", 1, recorded(t, "mysql", moved...))
	s.refuses("1", jobText("", source.capture("", "a"), sink), "the job lacks table")
	s.refuses("1", jobText("", source.capture("", "a", "b", "other"), sink), "lacks table handover.other")

	contains(t, s.restore("1", text), "continues from SeaTunnel's savepoint")
	target.awaitRange("written", 9, 10)
	s.node.Kill()
	source.run("INSERT INTO a" + rows(11, 12))
	s.StartAll()
	target.awaitRange("written", 9, 12)

	s.node.Run("seatunnel.sh", "-s", "1")
	end := strings.Fields(source.run("SHOW BINARY LOG STATUS"))
	contains(t, s.positions("1"), "position: "+end[0]+":"+end[1]+"\n")
	source.run("INSERT INTO a" + rows(13, 14))
	s.restore("1", jobText("mirror = true", source.capture("", "a", "b", "other"), sink))
	target.awaitRange("written", 9, 14)
	target.awaitCopy(source, "a", "other")
	target.await("SELECT id FROM b ORDER BY id", "1 3 99")
	s.node.Run("seatunnel.sh", "-s", "1")

	checkTwoPipelinesInLocalMode(s, source, moved)
	checkChangedKey(s, newMySQL(t, server, newName()))
	checkTopicOfRecords(s, source, moved)

	s.store("3", 1, recorded(t, "mysql", moved...))
	source.run("ALTER TABLE a MODIFY v varchar(30)")
	s.refuses("3", text, "the log has DDL for table handover.a")
	source.run("ALTER TABLE a ADD w int DEFAULT 7; DELETE FROM a WHERE id = 4")
	s.refuses("3", text, "had the columns (id INT, v STRING)", "env.mirror = true")
	target.run("ALTER TABLE a ADD w int")
	s.Submit(s.node, jobText("mirror = true", source.capture("", "a", "b"), target.copies("")))
	target.awaitCopy(source, "a", "b")
}

// checkTopicOfRecords hands over a job whose option topic SeaTunnel 2.3.8 has ignored.
func checkTopicOfRecords(s *site, source *database, moved []string) {
	t := s.t
	named := newTopic(t, 1)
	filled := &topic{name: named.name + ".handover.a", client: named.client}
	admin := kadm.NewClient(named.client)
	check(t, kafkatopic.Create(t.Context(), named.client, 1, filled.name))
	check(t, filled.produce(0, 0, 0))
	into := func(topic string) string {
		const format = "format = compatible_debezium_json"
		return jobText("", source.capture(format+", debezium { database.server.name = "+named.name+" }", "a", "b"),
			fmt.Sprintf("Kafka { bootstrap.servers = %q, topic = %q, %s }", named.brokers, topic, format))
	}
	s.store("5", 1, recorded(t, "mysql", moved...))
	out, _ := s.node.Try("seatunnel.sh", "-c", s.file(into(named.name)), "-r", "5") // the job fails
	contains(t, out, "the output after the handover differs", "topics such as "+filled.name)
	s.restore("5", into("${topic}"))
	wait.For(t, "rows 9 to 14 follow SeaTunnel's record", func() bool {
		ends, err := admin.ListEndOffsets(t.Context(), filled.name)
		return err == nil && ends[filled.name][0].Offset == 7
	})
	s.node.Run("seatunnel.sh", "-s", "5")
}

// checkChangedKey hands over a job that has deleted the old row of an update, but has not inserted the new one.
func checkChangedKey(s *site, source *database) {
	moved := replay(source, "UPDATE b SET id = id + 10 ORDER BY id;")
	target := newPostgres(s.t)
	target.createTables("a", "b")
	target.run("INSERT INTO b VALUES (11, 'x'), (12, 'kept')")
	s.store("4", 1, recorded(s.t, "mysql", append(moved, "handover", source.name)...))
	s.restore("4", jobText("", source.capture("", "a", "b"), target.copies("")))
	target.await("SELECT * FROM b ORDER BY id", "11 x 12 kept 13 x")
}

func checkTwoPipelinesInLocalMode(s *site, source *database, moved []string) {
	t := s.t
	messages := newTopic(t, 1)
	check(t, messages.produce(0, 0, 24))
	target := newPostgres(t)
	target.run("CREATE TABLE messages (id int); CREATE TABLE changes (id int, v text)")
	text := jobText("checkpoint.interval = 200",
		messages.source("start_mode = earliest, result_table_name = k")+source.capture("result_table_name = m", "a"),
		fmt.Sprintf("LocalFile { source_table_name = m, path = %q, file_format_type = json }\n", t.TempDir())+
			target.sink(`source_table_name = k, query = "INSERT INTO messages VALUES (?)"`)+
			target.sink(`source_table_name = m, query = "INSERT INTO changes VALUES (?, ?)"`))
	s.store("2", 1, recorded(t, "kafka-at-end", "handover", messages.name))
	s.refuses("2", text, "lacks source 2")

	saved := regexp.MustCompile(`/[a-z/]+/3m/\w+\.json`).Find(recorded(t, "second-pipeline"))
	published := "/tmp/" + strings.Repeat(newName(), 8)[:len(saved)-len("/tmp/")]
	s.store("2", 2, recorded(t, "second-pipeline", append(moved, string(saved), published)...))
	s.refuses("2", text, "its files may be uncommitted")
	check(t, os.WriteFile(published, nil, 0o600))
	defer os.Remove(published)

	run := s.node.Home.Command("seatunnel.sh", "-m", "local", "-c", s.file(text), "-r", "2")
	run.Env = append(run.Env, "SEIKAN_STATE_DIR="+t.TempDir())
	run.Stdout = t.Output()
	run.Stderr = run.Stdout
	check(t, run.Start())
	defer run.Wait()
	defer run.Process.Kill()
	target.awaitRange("messages", 20, 24)
	target.awaitRange("changes", 9, 14)
}

func TestKafkaContinuesAtItsOffsets(t *testing.T) {
	t.Parallel()
	messages := newTopic(t, 2)
	target := newPostgres(t)
	s := newSite(t, 1)
	text := jobText("parallelism = 2, job.retry.times = 0, "+noCheckpoints,
		messages.source("start_mode = latest"), target.copies("data_save_mode = DROP_DATA"))
	s.store("1", 1, recorded(t, "kafka"))
	s.refuses("1", text, "lacks topic")
	s.store("1", 1, recorded(t, "kafka", "handover", messages.name))
	s.refuses("1", text, "offset 8 in partition 0")
	check(t, messages.produce(0, 0, 39))
	check(t, messages.produce(1, 40, 49)) // a partition that SeaTunnel did not know

	check(t, s.node.Restore("1", text))
	s.WaitStatus("1", "FAILED") // no save mode has created the target
	target.run("CREATE TABLE " + messages.name + " AS SELECT generate_series(0, 7) AS id")
	check(t, s.node.Restore("1", text))
	target.awaitRange(messages.name, 0, 49)

	s.node.Run("seatunnel.sh", "-s", "1")
	contains(t, s.positions("1"), messages.name+"-0 = 40", messages.name+"-1 = 10")
	check(t, messages.produce(0, 50, 59))
	s.restore("1", text)
	target.awaitRange(messages.name, 0, 59)

	s.node.Run("seatunnel.sh", "-s", "1")
	s.store("1", 1, recorded(t, "kafka-at-end", "handover", messages.name))
	s.refuses("1", text, "SeaTunnel has run job 1 again", "unused ID")
	target.run("DELETE FROM " + messages.name + " WHERE id >= 20")
	check(t, os.CopyFS(filepath.Join(s.storage, "2"), os.DirFS(filepath.Join(s.storage, "1"))))
	s.restore("2", text)
	target.awaitRange(messages.name, 0, 59)
}

// postgresSavepoint turns a savepoint of MySQL-CDC into one with an LSN, because no jar of SeaTunnel's Postgres-CDC was available.
func postgresSavepoint(t *testing.T, lsn string) []byte {
	data := recorded(t, "mysql", "\x06ts_sect\x00\x0a1798844334", fmt.Sprintf("\x03lsnt\x00\x0d%013s", lsn))
	action := func(plugin string) []byte {
		return protowire.AppendString(nil, "ActionStateKey - pipeline-1 [Source[0]-"+plugin+"]")
	}
	const header = 8 // the numbers of the job, the pipeline and the checkpoint, and the tag of the rest
	rest, _ := protowire.ConsumeBytes(data[header:])
	return protowire.AppendBytes(data[:header:header], bytes.ReplaceAll(rest, action("MySQL-CDC"), action("Postgres-CDC")))
}

func TestPostgresContinuesAtItsSlotAndKeepsIt(t *testing.T) {
	t.Parallel()
	source := newPostgres(t)
	source.run("CREATE SCHEMA handover; CREATE PUBLICATION dbz_publication FOR ALL TABLES")
	source.createTables("handover.a", "handover.b")
	source.run("INSERT INTO handover.a" + rows(4, 8))
	target := newTarget(t)
	s := newSite(t, 1)
	text := jobText("job.retry.times = 1, job.retry.interval.seconds = 0, "+noCheckpoints, fmt.Sprintf(
		`Postgres-CDC { base-url = %q, username = %s, password = %q, slot.name = %s, table-names = ["%[4]s.handover.a", "%[4]s.handover.b"] }`,
		source.url, user, password, source.name), target.copies("data_save_mode = DROP_DATA"))
	s.store("1", 1, postgresSavepoint(t, "1"))
	s.refuses("1", text, "is missing")
	lsn := source.run("SELECT lsn - '0/0' FROM pg_create_logical_replication_slot(current_database(), 'pgoutput')")
	s.refuses("1", text, "has moved")
	s.store("1", 1, postgresSavepoint(t, lsn))
	source.run("DELETE FROM handover.a WHERE id = 4; INSERT INTO handover.a" + rows(9, 10))

	target.run("ALTER TABLE a ADD CONSTRAINT small CHECK (id < 9)")
	check(t, s.node.Restore("1", text))
	s.WaitStatus("1", "FAILED")
	target.run("ALTER TABLE a DROP CONSTRAINT small")
	s.restore("1", text)
	target.awaitRange("a", 5, 10)
	target.awaitRange("written", 9, 10)
	s.node.Run("seatunnel.sh", "-can", "1")
	source.run("INSERT INTO handover.a" + rows(11, 11))
	s.restore("1", text)
	target.awaitRange("a", 5, 11)
	s.node.Run("seatunnel.sh", "-s", "1")

	// The way back: from the position on, the slot has exactly the later changes.
	source.run("INSERT INTO handover.a" + rows(12, 13))
	position := regexp.MustCompile(`position: (\S+)`).FindStringSubmatch(s.positions("1"))[1]
	wait.NoError(t, "the slot is free", func() error {
		_, err := source.try("SELECT pg_replication_slot_advance(current_database(), '" + position + "')")
		return err
	})
	source.await(`SELECT count(*) FROM pg_logical_slot_peek_binary_changes(current_database(), NULL, NULL,
  'proto_version', '1', 'publication_names', 'dbz_publication') WHERE get_byte(data, 0) = ascii('I')`, "2")
	source.await("SELECT pubname, obj_description(oid, 'pg_publication') FROM pg_publication", "dbz_publication")
}
