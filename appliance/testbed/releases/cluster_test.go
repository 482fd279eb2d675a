//go:build releases

package releases

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/cookiejar"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"seikan/appliance/testbed/wait"
)

// clusterSample is a stopped node with a user, an API token, a saved query, a schedule and the history of a job.
const clusterSample = "cluster.tar.zst"

const (
	password = "a-long-password-1"
	// schedule has missed a start whenever the sample is used, so the node starts the job at once.
	schedule = "* * * * *"
)

func recordCluster(s *site, file string) {
	s = s.onNode()
	node := s.startNode()
	addOperator(s, "ana")
	session := signIn(s, "ana")
	var token struct{ Secret string }
	must(s.t, json.Unmarshal([]byte(callAPI(s, session, "", "/tokens", `{"name": "etl", "role": "analyst", "days": 0}`)), &token))
	s.write("token", token.Secret)
	callAPI(s, session, "", "/sql/queries", `{"name": "all runs", "sql": "SELECT * FROM job_runs"}`)

	// The password is stored encrypted with the schedule.
	minutely := s.write("minutely.conf", `env { job.mode = BATCH, job.name = minutely }
source { FakeSource { row.num = 7, schema { fields { n = int } } } }
sink { Jdbc { url = "jdbc:sqlite:target.db", user = writer, password = stored-secret, generate_sink_sql = true, database = main, table = minutely } }`)
	s.run("job", "submit", minutely, "--job-id", "301", "--wait")
	waitForHistory(s)
	s.run("schedule", minutely, schedule, "-m", "cluster")
	node.stop(syscall.SIGTERM)
	s.pack(file, homeDir)
}

func TestUsersSchedulesAndHistoryAreKept(t *testing.T) {
	t.Parallel()
	eachSite(t, clusterSample, func(t *testing.T, s *site) {
		s = s.onNode()
		upgraded := time.Now()
		s.startNode()

		type user struct{ Name, Role string }
		var listed struct{ Users []user }
		s.decode(&listed, "user")
		if !slices.Equal(listed.Users, []user{{"ana", "operator"}}) {
			t.Errorf("the users are %v", listed.Users)
		}
		signIn(s, "ana")
		if queries := callAPI(s, nil, s.read("token"), "/sql/queries", ""); !strings.Contains(queries, `"all runs"`) {
			t.Errorf("the saved query is gone: %.300s", queries)
		}

		waitForHistory(s)

		if list := s.run("schedule", "list", "-m", "cluster"); !strings.Contains(list, "minutely") || !strings.Contains(list, schedule) {
			t.Fatalf("the schedule is gone:\n%s", list)
		}
		var started job
		wait.For(t, "the schedule has started a job", func() bool {
			started = s.jobs()[0] // the newest
			return started.Submitted.After(upgraded)
		})
		if j := s.waitForJob(started.ID, "has ended", job.ended); j.Name != "minutely" || j.Status != "FINISHED" || j.Written != 7 {
			t.Errorf("the scheduled job: %s %s", j, j.Error)
		}
	})
}

func addOperator(s *site, name string) {
	s.t.Helper()
	if r := s.try(password+"\n", "user", "add", name, "--role", "operator"); r.code != 0 {
		s.t.Fatalf("add a user: %s", r.stderr)
	}
}

func signIn(s *site, name string) http.CookieJar {
	s.t.Helper()
	session, err := cookiejar.New(nil)
	must(s.t, err)
	callAPI(s, session, "", "/session", fmt.Sprintf(`{"name": %q, "password": %q}`, name, password))
	return session
}

// callAPI returns the answer of an operation of /api/v1 that must succeed.
func callAPI(s *site, session http.CookieJar, token, path, body string) string {
	s.t.Helper()
	status, answer := s.call(session, token, address(s.http, "/api/v1"+path), body)
	if status != http.StatusOK {
		s.t.Fatalf("%s: status %d: %s", path, status, answer)
	}
	return answer
}

func waitForHistory(s *site) {
	s.t.Helper()
	wait.Equal(s.t, "the history of job 301", func() string {
		r := s.try("", "sql", "-o", "csv", "-c", "SELECT job_name, status, sink_rows FROM job_runs WHERE job_id = '301'")
		return difference(strings.Fields(r.stdout+r.stderr), []string{"job_name,status,sink_rows", "minutely,FINISHED,7"})
	})
}
