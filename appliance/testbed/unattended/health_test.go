//go:build processes

package unattended

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/wait"
)

// healthReaders count the failing jobs of a node, each in the way of one kind of user.
var healthReaders = map[string]func(watchedNode) (int, error){
	"Overview": func(n watchedNode) (failing int, _ error) {
		var answer struct {
			Issues []struct {
				Kind      string
				SameCause []string `json:"same_cause"`
			}
		}
		err := n.getJSON("/overview", &answer)
		for _, issue := range answer.Issues {
			if issue.Kind == "job_failed" {
				failing += 1 + len(issue.SameCause)
			}
		}
		return failing, err
	},
	"Jobs": func(n watchedNode) (int, error) {
		var answer struct{ Counts map[string]int }
		err := n.getJSON("/job-summaries", &answer)
		return answer.Counts["attention"], err
	},
	"Tables": func(n watchedNode) (int, error) {
		var answer struct {
			Tables []struct {
				Writers []struct {
					Name    string `json:"job_name"`
					Failing bool
				}
			}
		}
		err := n.getJSON("/tables", &answer)
		failing := map[string]bool{}
		for _, table := range answer.Tables {
			for _, w := range table.Writers {
				if w.Failing {
					failing[w.Name] = true
				}
			}
		}
		return len(failing), err
	},
	"Connections": func(n watchedNode) (failing int, _ error) {
		var answer []struct {
			Incidents []struct {
				SameCause []string `json:"same_cause"`
			}
		}
		err := n.getJSON("/connections", &answer)
		for _, connection := range answer {
			for _, incident := range connection.Incidents {
				failing += 1 + len(incident.SameCause)
			}
		}
		return failing, err
	},
	"the command line": linesOfCommand(`failing since`, "job", "saved"),
	"SQL":              linesOfCommand(`^failing,`, "sql", "-o", "csv", "-c", "SELECT 'failing' AS s, job_key FROM saved_jobs WHERE is_failing = 1"),
	"Prometheus":       linesOfMetrics(`^seikan_saved_job_failing\{.* 1$`),
	"alerts":           linesOfMetrics(`^seikan_alert_firing\{.*kind="failed".* 1$`),
}

// watchedNode is a node with a token for its console's API.
type watchedNode struct {
	*testbed.Node
	token string
}

func (n watchedNode) getJSON(path string, answer any) error {
	request, err := http.NewRequest(http.MethodGet, "http://"+httpAddr(n.Node)+"/api/v1"+path, nil)
	if err != nil {
		return err
	}
	request.Header.Set("Authorization", "Bearer "+n.token)
	response, err := (&http.Client{Timeout: wait.Timeout}).Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", path, response.Status)
	}
	return json.NewDecoder(response.Body).Decode(answer)
}

func countLines(pattern, text string) int {
	return len(regexp.MustCompile("(?m)"+pattern).FindAllString(text, -1))
}

func linesOfCommand(pattern string, args ...string) func(watchedNode) (int, error) {
	return func(n watchedNode) (int, error) {
		text, err := n.Try("seikan", args...)
		return countLines(pattern, text), err
	}
}

func linesOfMetrics(pattern string) func(watchedNode) (int, error) {
	return func(n watchedNode) (int, error) {
		text, err := get("http://" + httpAddr(n.Node) + "/metrics")
		return countLines(pattern, text), err
	}
}

// moodyServer answers each path with one row, refuses the login, or keeps the request waiting.
type moodyServer struct {
	moods   sync.Map // by path: refuses or waits
	waiting atomic.Int64
}

func (s *moodyServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch mood, _ := s.moods.Load(strings.TrimPrefix(r.URL.Path, "/")); mood {
	case "refuses":
		w.WriteHeader(http.StatusUnauthorized)
	case "waits":
		s.waiting.Add(1)
		<-r.Context().Done()
	default:
		fmt.Fprint(w, `[{"id": 1}]`)
	}
}

func TestAllReadersCountTheSameFailingJobs(t *testing.T) {
	t.Parallel()
	source := &moodyServer{}
	server := httptest.NewServer(source)
	t.Cleanup(server.Close)
	c := newCluster(t, 1)
	n := c.Nodes[0]
	c.StartAll()
	watched := watchedNode{n, operatorToken(t, n)}
	expect := func(when string, failing int) {
		t.Helper()
		wait.NoError(t, when, func() error {
			var disagreements []error
			for name, read := range healthReaders {
				if got, err := read(watched); got != failing || err != nil {
					disagreements = append(disagreements, fmt.Errorf("%s: %d failing jobs, want %d: %v", name, got, failing, err))
				}
			}
			return errors.Join(disagreements...)
		})
	}
	saveJob := func(name, env string, flags ...string) {
		save(t, n, fmt.Sprintf(`env { job.name = %q, job.retry.times = 0, %s }
source { Http { connection = %[1]s, format = json, poll_interval_millis = 200, schema { fields { id = int } } } }
sink { LocalFile { path = "%[3]s/%[1]s", file_format_type = json } }`, name, env, c.Dir), flags...)
	}
	for _, name := range []string{"orders", "prices", "stream", "well"} {
		n.Run("seikan", "connection", "set", name, "-m", "cluster", "--type", "Http", "url="+server.URL+"/"+name)
	}
	n.Run("seikan", "alert", "rule", "set", "failed", "--kind", "failed")
	for _, name := range []string{"orders", "prices", "stream"} {
		source.moods.Store(name, "refuses")
	}
	for _, name := range []string{"orders", "prices", "well"} {
		saveJob(name, "job.mode = BATCH", "--schedule", "0 2 29 2 *")
		n.Run("seikan", "job", "run", name)
	}
	saveJob("stream", "job.mode = STREAMING, checkpoint.interval = 200")
	n.Run("seikan", "job", "run", "stream")
	expect("three jobs have failed", 3)

	source.moods.Store("orders", "waits")
	saveJob("orders", "job.mode = BATCH, parallelism = 1", "--schedule", "0 2 29 2 *")
	n.Run("seikan", "job", "run", "orders")
	wait.For(t, "the next run", func() bool { return source.waiting.Load() > 0 })
	n.Run("seikan", "job", "pause", "prices")
	expect("one was edited and runs again, and one is paused", 2)

	n.Run("seikan", "job", "cancel", "orders")
	n.Run("seikan", "job", "resume", "prices")
	expect("one was canceled, and the pause has ended", 3)

	source.moods.Clear()
	n.Run("seikan", "job", "run", "prices")
	n.Run("seikan", "job", "run", "stream")
	expect("one has finished, and the stream has a checkpoint", 1)
}
