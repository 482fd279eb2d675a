//go:build kafka

package handover

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/ports"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
)

// peer is a cluster of SeaTunnel.
type peer struct {
	site       *site
	home, rest string
}

func startPeer(s *site, nodes int) *peer {
	free, err := ports.Free(nodes)
	check(s.t, err)
	p := &peer{site: s}
	for _, port := range free {
		server := parts.Own(s.t, "seatunnel", fmt.Sprint("SEATUNNEL_PORT=", port), "SEATUNNEL_MEMBERS="+strings.Trim(fmt.Sprint(free), "[]"),
			"SEATUNNEL_CHECKPOINTS="+s.storage, "SEATUNNEL_HEAP=512m", "JvmOption="+parts.BriefJVM)
		server.Run("node")
		p.home = server.Env["SEATUNNEL_PEER_HOME"]
	}
	p.rest = fmt.Sprintf("http://127.0.0.1:%d/hazelcast/rest/maps", free[0])
	p.await("/overview", fmt.Sprintf(`"work\w*":"%d"`, nodes))
	return p
}

// await waits until an answer of the REST API matches a pattern.
func (p *peer) await(path, pattern string) {
	p.site.t.Helper()
	wait.NoError(p.site.t, pattern, func() error {
		answer, err := http.Get(p.rest + path)
		if err != nil {
			return err
		}
		defer answer.Body.Close()
		body, err := io.ReadAll(answer.Body)
		if err == nil && !regexp.MustCompile(pattern).Match(body) {
			return fmt.Errorf("%s", body)
		}
		return err
	})
}

func (p *peer) run(args ...string) {
	p.site.t.Helper()
	c := exec.Command(filepath.Join(p.home, "bin", "seatunnel.sh"), args...)
	c.Env = append(os.Environ(), "JvmOption="+parts.BriefJVM)
	if out, err := c.CombinedOutput(); err != nil {
		p.site.t.Fatalf("SeaTunnel %v: %v\n%s", args, err, out)
	}
}

func (p *peer) submit(id, text string)  { p.run("-c", p.site.file(text), "--set-job-id", id, "--async") }
func (p *peer) restore(id, text string) { p.run("-c", p.site.file(text), "-r", id, "--async") }

func (p *peer) savepoint(id string) {
	p.run("-s", id)
	p.await("/job-info/"+id, "SAVEPOINT_DONE")
}

// newRealSource returns a database of a version that SeaTunnel 2.3.8 can read.
func newRealSource(t *testing.T) (*database, map[string]string) {
	env := parts.Own(t, "mysql", "MYSQL_VERSION=8.0").Env
	return newMySQL(t, env, "shop"), env
}

// workload changes three tables and a topic. The targets of table events and of the topic only append, so they show any repeat.
type workload struct {
	t              *testing.T
	source, target *database
	messages       *topic
	rounds         int
	lowest         int // the lowest ID of a message
}

const (
	rowsPerRound = 20
	partitions   = 3
	backlog      = 3000 // messages in each partition; SeaTunnel 2.3.8 reads only those that exist at its start
)

func newWorkload(t *testing.T) *workload {
	w := &workload{t: t, target: newPostgres(t), messages: newTopic(t, partitions), lowest: -partitions * backlog}
	w.source, _ = newRealSource(t)
	w.source.createTables("a", "b", "events")
	w.target.run("CREATE TABLE events (id int, v text); CREATE TABLE messages (id int)")
	for n := range partitions {
		check(t, w.messages.produce(n, -(n+1)*backlog, -n*backlog-1))
	}
	check(t, w.round())
	return w
}

func (w *workload) round() error {
	first := w.rounds * rowsPerRound
	last := first + rowsPerRound - 1
	w.rounds++
	_, err := w.source.try(fmt.Sprintf(`BEGIN; INSERT INTO a %s INSERT INTO events %s UPDATE a SET v = 'u%d' WHERE id >= %[3]d - 5;
INSERT INTO b %[1]s DELETE FROM b WHERE id < %[3]d AND id %% 3 = 0; INSERT INTO events %s COMMIT`,
		rows(first, last), rows(first, first+4), first, rows(first+5, last)))
	return errors.Join(err, w.messages.produce(w.rounds%partitions, first, last))
}

// repeat calls change until stop is called.
func (w *workload) repeat(change func() error) (stop func()) {
	var stopped atomic.Bool
	var writer sync.WaitGroup
	writer.Go(func() {
		for !stopped.Load() {
			if err := change(); err != nil {
				w.t.Error(err)
				return
			}
		}
	})
	stop = func() {
		stopped.Store(true)
		writer.Wait()
	}
	w.t.Cleanup(stop)
	return stop
}

// text returns the job with further options for its env, its three sources, and the sink of tables a and b.
func (w *workload) text(env string, sources [3]string, sink string) string {
	return jobText("parallelism = 2, checkpoint.interval = 2000\n"+env,
		w.source.capture("result_table_name = t\n"+sources[0], "a", "b")+
			w.source.capture("result_table_name = e\n"+sources[1], "events")+
			w.messages.source("result_table_name = k\n"+sources[2]),
		w.target.copies("source_table_name = t\n"+sink)+
			w.target.sink(`source_table_name = e, query = "INSERT INTO events VALUES (?, ?)"`)+
			w.target.sink(`source_table_name = k, query = "INSERT INTO messages VALUES (?)"`))
}

// job returns a file that would damage the targets if it started over.
func (w *workload) job(env string) string {
	return w.text(env, [3]string{2: "start_mode = earliest"}, "data_save_mode = DROP_DATA")
}

// jobAt returns the file that continues at the positions that seikan checkpoint show has printed.
func (w *workload) jobAt(shown string) string {
	var sources [3]string
	for _, at := range regexp.MustCompile(`(?s)savepoint \d+/([12])/.*?position: (\S+):(\d+)\n`).FindAllStringSubmatch(shown, -1) {
		pipeline, _ := strconv.Atoi(at[1])
		sources[pipeline-1] = fmt.Sprintf("startup.mode = specific, startup.specific-offset.file = %q, startup.specific-offset.pos = %s",
			at[2], at[3])
	}
	if sources[0] == "" || sources[1] == "" {
		w.t.Fatalf("positions are missing from:\n%s", shown)
	}
	sources[2] = "start_mode = group_offsets"
	return w.text("", sources, "data_save_mode = APPEND_DATA")
}

// begin lets SeaTunnel copy the tables, and returns when it is delivering changes.
func (w *workload) begin(p *peer, id, text string) (stop func()) {
	stop = w.repeat(func() error { // the topic grows while SeaTunnel chooses its offsets
		w.lowest--
		return w.messages.produce(0, w.lowest, w.lowest)
	})
	p.submit(id, text)
	w.target.awaitCopy(w.source, "a", "b", "events") // SeaTunnel would repeat the changes during its snapshot
	stop()
	stop = w.repeat(w.round)
	w.awaitProgress()
	return stop
}

func (w *workload) awaitProgress() {
	newest := w.source.run("SELECT max(id) FROM events")
	w.target.await(fmt.Sprintf("SELECT (SELECT max(id) FROM a) > %s AND (SELECT max(id) FROM events) > %[1]s", newest), "t")
}

func (w *workload) awaitEqual() {
	w.t.Helper()
	w.target.awaitCopy(w.source, "a", "b", "events")
	w.target.awaitRange("messages", w.lowest, w.rounds*rowsPerRound-1)
}

func TestARealJobContinuesWhileItsSourcesChange(t *testing.T) {
	seeds.Variation(t)
	w := newWorkload(t)
	s := newSite(t, 1)
	p := startPeer(s, 1)
	stop := w.begin(p, "1", w.job("read_limit.rows_per_second = 70")) // so that it is behind at its savepoint
	p.savepoint("1")
	t.Log("events and messages at the savepoint:", w.target.run("SELECT (SELECT count(*) FROM events), (SELECT count(*) FROM messages)"))
	check(t, s.node.Restore("1", w.job("")))
	w.awaitProgress()
	stop()
	w.awaitEqual()

	s.node.Run("seatunnel.sh", "-s", "1")
	check(t, w.round())
	p.submit("2", w.jobAt(s.positions("1")))
	w.awaitEqual()
}

func TestTheRemediesOfRefusalsWorkInSeaTunnel(t *testing.T) {
	seeds.Variation(t)
	source, env := newRealSource(t)
	source.createTables("a")
	source.run("INSERT INTO a" + rows(1, 3000))
	target := newMySQL(t, env, "target")
	s := newSite(t, 1)
	p := startPeer(s, 1)
	folder := t.TempDir()
	text := func(env, sink string) string {
		return jobText("checkpoint.interval = 1000\n"+env, source.capture("result_table_name = a, snapshot.split.size = 50", "a"),
			target.sink("source_table_name = a, generate_sink_sql = true, database = target, table = a\n"+sink)+
				fmt.Sprintf("LocalFile { source_table_name = a, path = %q, tmp_path = %q, file_format_type = json }",
					folder, filepath.Join(s.Dir, "staged")))
	}
	const xa = "is_exactly_once = true, max_retries = 0, xa_data_source_class_name = com.mysql.cj.jdbc.MysqlXADataSource"
	last := 3000
	deliversAChange := func() {
		target.awaitCopy(source, "a")
		last++
		source.run("INSERT INTO a" + rows(last, last))
		target.awaitCopy(source, "a")
	}

	p.submit("1", text("read_limit.rows_per_second = 20", xa))
	target.await("SELECT count(*) > 0 FROM a", "1")
	p.savepoint("1")
	s.refuses("1", text("", ""), "snapshot of the tables is unfinished")

	p.restore("1", text("", xa))
	deliversAChange()
	p.savepoint("1")
	s.refuses("1", text("", ""), "state that may be uncommitted")

	p.restore("1", text("read_limit.rows_per_second = 300", ""))
	deliversAChange()
	last = 60_000
	source.run("INSERT INTO a" + rows(10_000, last))
	target.await("SELECT max(id) >= 10000 FROM a", "1")
	s.refuses("1", text("", ""), "not a savepoint")
	p.savepoint("1")

	before := rowsIn(t, folder)
	delivered, err := strconv.Atoi(target.run("SELECT max(id) FROM a"))
	check(t, err)
	t.Logf("SeaTunnel has stopped %d rows before the end of a transaction", last-delivered)
	s.restore("1", text("", ""))
	deliversAChange()
	s.node.Run("seatunnel.sh", "-s", "1")
	if added := rowsIn(t, folder) - before; added != last-delivered {
		t.Errorf("the files have %d new rows, want %d", added, last-delivered)
	}
}

func rowsIn(t *testing.T, folder string) (count int) {
	names, err := filepath.Glob(filepath.Join(folder, "*.json"))
	check(t, err)
	for _, name := range names {
		data, err := os.ReadFile(name)
		check(t, err)
		count += bytes.Count(data, []byte("{"))
	}
	return count
}
