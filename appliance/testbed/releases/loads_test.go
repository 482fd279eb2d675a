//go:build releases

package releases

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"syscall"
	"testing"

	"seikan/appliance/testbed/wait"
)

// loadSample is a job that was killed in the middle of a load into a warehouse. The sample has the requests that the
// server had received, and the test sends them to a new one. This restores even what no query shows, such as
// deduplication tokens and prepared transactions.
func loadSample(name string) string { return "load-" + name + ".tar.zst" }

// loadTarget is an empty table without a key, so that a row that is written again shows.
type loadTarget struct {
	front string                    // the address for jobs
	sink  func(front string) string // the block of a job
	rows  func() []string
	// route returns the server of a request, and whether the request may change anything.
	route func(request) (addr string, changes bool)
	// publishes reports whether a request makes rows visible.
	publishes func(request) bool
	// lostAnswer indicates that the server has received the job's last request, although the job has no answer.
	lostAnswer bool
}

var loadTargets = map[string]func(*site) loadTarget{
	"clickhouse-intent":   func(s *site) loadTarget { return clickHouseTarget(s, false) },
	"clickhouse-inserted": func(s *site) loadTarget { return clickHouseTarget(s, true) },
	"doris":               func(s *site) loadTarget { return standInTarget(s, "Doris") },
	"starrocks":           func(s *site) loadTarget { return standInTarget(s, "StarRocks") },
}

func TestInterruptedLoadsArriveOnce(t *testing.T) {
	t.Parallel()
	for name, newTarget := range loadTargets {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			eachSite(t, loadSample(name), func(t *testing.T, s *site) {
				target := newTarget(s)
				var requests []request
				must(t, json.Unmarshal([]byte(s.read("requests.json")), &requests))
				for _, r := range requests {
					addr, _ := target.route(r)
					r.mustSucceed(t, addr)
				}
				sameRows(t, "the target as the release left it", target.rows(), lines(s.read("expected-target")))
				s.run("run", "-q", writeSinkJob(s, target.sink(target.front), ""), "--restore", "502")
				sameRows(t, "the target", target.rows(), numbered("%d", 1, sourceRows))
			})
		})
	}
}

// writeSinkJob writes a job that gives the IDs of in.csv to a sink.
func writeSinkJob(s *site, sink, limit string) string {
	return s.writeMovableJob(`env { job.mode = BATCH, job.name = sink, job.retry.times = 0, checkpoint.interval = 2000, ` + limit + ` }
source { LocalFile { path = in.csv, file_format_type = csv, ` + idSchema + ` } }
sink { ` + sink + ` }`)
}

// startSinkJob starts such a job, slowly enough for many checkpoints.
func startSinkJob(s *site, sink string) *process {
	s.writeInput("in.csv", strings.Join(numbered("%d", 1, sourceRows), "\n")+"\n")
	return s.start("run", "-q", writeSinkJob(s, sink, "read_limit.rows_per_second = 40"), "--job-id", "502")
}

func clickHouseTarget(s *site, lostAnswer bool) loadTarget {
	addr, query := newClickHouse(s)
	query("CREATE TABLE copied (id Int64) ENGINE = MergeTree ORDER BY id SETTINGS non_replicated_deduplication_window = 1000")
	name := s.storedName()
	statement := func(r request) string {
		first, _, _ := strings.Cut(string(r.Body), "\n") // data may follow
		return first
	}
	return loadTarget{
		front: addr,
		sink: func(front string) string {
			return fmt.Sprintf("Clickhouse { host = %q, database = %s, table = copied }", front, name)
		},
		rows:       func() []string { return query("SELECT id FROM copied") },
		route:      func(r request) (string, bool) { return addr, !strings.HasPrefix(statement(r), "SELECT ") },
		publishes:  func(r request) bool { return strings.HasPrefix(statement(r), "INSERT INTO `"+name+"`.`copied`") },
		lostAnswer: lostAnswer,
	}
}

func standInTarget(s *site, product string) loadTarget {
	c := newStandIn(s, product)
	c.create("copied")
	return loadTarget{
		front: c.Frontend,
		sink:  func(front string) string { return c.block(front, "table = copied, sink.enable-2pc = true") },
		rows:  func() []string { return c.db.rows("SELECT id FROM db.copied") },
		route: func(r request) (string, bool) {
			if r.Method == http.MethodGet {
				return c.Frontend, false
			}
			return c.Backend, true // where the frontend would redirect it
		},
		publishes: func(r request) bool {
			return r.Header.Get("txn_operation") == "commit" || strings.HasSuffix(r.URI, "/commit")
		},
	}
}

func recordLoad(s *site, target loadTarget, file string) {
	recorder := &loadRecorder{target: target, passes: 2}
	proxy := httptest.NewServer(recorder)
	s.t.Cleanup(proxy.Close)
	p := startSinkJob(s, target.sink(proxy.Listener.Addr().String()))
	wait.For(s.t, "the job waits for an answer", func() bool {
		p.mustRun()
		return recorder.isCut()
	})
	p.stop(syscall.SIGKILL)
	requests, err := json.Marshal(recorder.received)
	must(s.t, err)
	s.write("requests.json", string(requests))
	s.write("expected-target", strings.Join(target.rows(), "\n"))
	s.pack(file, homeDir, "job.conf")
}

// loadRecorder is a proxy that stops answering at a request that publishes rows.
type loadRecorder struct {
	target loadTarget

	mu       sync.Mutex
	passes   int // how many such requests it still answers
	cut      bool
	received []request // by the server, without those that change nothing
}

func (l *loadRecorder) isCut() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.cut
}

func (l *loadRecorder) ServeHTTP(w http.ResponseWriter, in *http.Request) {
	body, err := io.ReadAll(in.Body)
	if err != nil {
		return // the job was killed
	}
	if !l.forward(w, request{in.Method, in.RequestURI, in.Header, body}) {
		<-in.Context().Done()
	}
}

func (l *loadRecorder) forward(w http.ResponseWriter, r request) (answered bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.cut {
		return false
	}
	if l.target.publishes(r) {
		l.cut = l.passes == 0
		l.passes--
	}
	if l.cut && !l.target.lostAnswer {
		return false
	}
	addr, changes := l.target.route(r)
	response, body, err := r.send(addr)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadGateway)
		return true
	}
	if changes && response.StatusCode == http.StatusOK {
		l.received = append(l.received, r)
	}
	if l.cut {
		return false
	}
	maps.Copy(w.Header(), response.Header)
	w.WriteHeader(response.StatusCode)
	_, _ = w.Write(body) // the job may have been killed
	return true
}
