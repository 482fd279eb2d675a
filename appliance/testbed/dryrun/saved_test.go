//go:build databases

package dryrun

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/wait"
	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/manage/savedjob"
	"seikan/web/api"
)

// site is a node, with a source that has the tables a and b, and a target whose table a lacks the column added.
type site struct {
	*testing.T
	cluster        *testbed.Cluster
	client         *http.Client // signed in as an admin
	source, target string
}

func (s site) job(env, transform, sink string) string {
	return fmt.Sprintf(`env { job.name = %q, job.retry.times = 0, %s }
source { Jdbc { url = %q, table_list = [{ table_path = a }, { table_path = b }] } }
transform { %s }
sink { Jdbc { url = %q, generate_sink_sql = true, table = "${table_name}", %s } }`, s.name(), env, s.source, transform, s.target, sink)
}

func (s site) name() string { return filepath.Base(s.Name()) }

func (s site) try(path string, body, answer any) error {
	text, err := json.Marshal(body)
	if err != nil {
		s.Fatal(err)
	}
	url := fmt.Sprintf("http://127.0.0.1:%d/api/v1%s", s.cluster.Nodes[0].Home.HTTP, path)
	response, err := s.client.Post(url, "application/json", bytes.NewReader(text))
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if text, err = io.ReadAll(response.Body); err != nil {
		return err
	}
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s: %s", path, response.Status, text)
	}
	return json.Unmarshal(text, answer)
}

func post[T any](s site, path string, body any) (answer T) {
	s.Helper()
	if err := s.try(path, body, &answer); err != nil {
		s.Fatal(err)
	}
	return answer
}

func (s site) save(text string) savedjob.Result {
	s.Helper()
	return post[savedjob.Result](s, "/saved-jobs", savedjob.Request{Text: text, RequireReady: true})
}

func (s site) run(until string) string {
	started := post[map[string]any](s, "/saved-jobs/"+s.name()+"/actions", map[string]string{"action": "run"})
	id := fmt.Sprint(started["last_job_id"])
	s.cluster.WaitStatus(id, until)
	return id
}

func (s site) findings(text, saved string) []api.Finding {
	return post[api.Readiness](s, "/editor/readiness", api.JobFile{Text: text, Format: "hocon", Saved: saved}).Findings
}

func (s site) file(text string) string {
	path := filepath.Join(s.TempDir(), "job.conf")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		s.Fatal(err)
	}
	return path
}

// signIn creates the first admin.
func signIn(t *testing.T, cluster *testbed.Cluster) *http.Client {
	jar, err := cookiejar.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	s := site{T: t, cluster: cluster, client: &http.Client{Jar: jar}}
	const link = "setup?token="
	cluster.Nodes[0].WaitLogged(link)
	_, rest, _ := strings.Cut(cluster.Nodes[0].Log(), link)
	post[any](s, "/setup", map[string]string{"token": strings.Fields(rest)[0], "name": "ana", "password": "correct horse"})
	return s.client
}

func TestSavedJobsAreCheckedAsTheyRun(t *testing.T) {
	t.Parallel()
	cluster := testbed.StartCluster(t, 1, testbed.Options{Programs: []string{testbed.Seikan(t)}})
	client := signIn(t, cluster)
	for name, test := range map[string]func(site){
		"warns_or_blocks": site.warnsOrBlocks,
		"altered_first":   site.alteredFirst,
		"resumes":         site.resumes,
		"parameters":      site.parameters,
		"both_sides":      site.bothSides,
	} {
		cluster.Subtest(t, name, func(t *testing.T) {
			source := jdbctest.PostgresDB(t, "CREATE TABLE a (id int PRIMARY KEY, day date, added text)", "CREATE TABLE b (LIKE a INCLUDING ALL)",
				"INSERT INTO a VALUES (1, '2020-01-01', 'x')")
			test(site{t, cluster, client, source, jdbctest.PostgresDB(t, "CREATE TABLE a (id int PRIMARY KEY, day date)")})
		})
	}
}

func (s site) warnsOrBlocks() {
	text := s.job("", "", "")
	jdbctest.WantError(s, s.try("/saved-jobs", savedjob.Request{Text: text, RequireReady: true}, nil), "422", "no column added")
	out := s.cluster.Nodes[0].Run("seikan", "job", "save", s.file(text), "-m", "cluster")
	if !strings.Contains(out, "created") || !strings.Contains(out, "would fail now") || !strings.Contains(out, "no column added") {
		s.Errorf("job save prints %s, want a new job with a warning", out)
	}
	if found := s.findings(s.job("schema-changes = apply", "", ""), ""); len(found) > 0 {
		s.Errorf("the remedy leaves %+v", found)
	}
	found := s.findings(text, s.name())
	if len(found) != 1 || found[0].Warning || !found[0].Evolvable {
		s.Fatalf("the wizard finds %+v, want an error with a remedy", found)
	}
	jdbctest.Exec(s, s.target, found[0].Statement)
	s.run("FINISHED")
}

// A run adds the column that its new version no longer leaves out.
func (s site) alteredFirst() {
	s.save(s.job("", "Filter { exclude_fields = [added] }", "is_exactly_once = false"))
	s.run("FINISHED")
	whole := s.job("", "", "")
	if found := s.findings(whole, s.name()); len(found) > 0 {
		s.Errorf("the wizard finds %+v", found)
	}
	changes := s.save(whole).Plan.Guarantees
	if len(changes) != 1 || !changes[0].ExactlyOnce {
		s.Errorf("the review has %+v, want exactly-once delivery", changes)
	}
	s.run("FINISHED")
	changes = s.save(s.job("", "", "is_exactly_once = false")).Plan.Guarantees
	if len(changes) != 1 || changes[0].ExactlyOnce || !strings.Contains(changes[0].Reason, "written again") {
		s.Errorf("the review has %+v, want at-least-once delivery with its reason", changes)
	}
}

// A job that resumes does not mind its own rows.
func (s site) resumes() {
	text := fmt.Sprintf(`env { job.name = resumes, job.mode = STREAMING, checkpoint.interval = 200 }
source { FakeSource { schema { fields { id = int } } } }
sink { Jdbc { url = %q, generate_sink_sql = true, table = a, data_save_mode = ERROR_WHEN_DATA_EXISTS } }`, s.target)
	post[savedjob.Result](s, "/saved-jobs", savedjob.Request{Text: text, Apply: savedjob.Later})
	id := s.run("RUNNING")
	wait.For(s, "rows arrive", func() bool { return len(jdbctest.Rows(s, s.target, "SELECT id FROM a")) > 0 })
	if found := s.findings(text+"\n# edited", s.name()); len(found) > 0 {
		s.Errorf("Edit job finds %+v", found)
	}
	if found := s.findings(text, ""); len(found) != 1 {
		s.Errorf("New job finds %+v, want the rows", found)
	}
	if err := s.cluster.Nodes[0].Savepoint(id); err != nil {
		s.Fatal(err)
	}
	s.cluster.WaitStatus(id, "SAVEPOINT_DONE")
}

func (s site) parameters() {
	dir := s.TempDir()
	text := fmt.Sprintf(`env { job.name = parameters, parameters { region = eu } }
source { Jdbc { url = %q, table_path = a } }
transform { Sql { query = "SELECT * FROM a WHERE day < '${run_date}'" } }
sink { LocalFile { path = "%s/${region}" } }`, s.source, dir)
	if found := s.findings(text, ""); len(found) > 0 {
		s.Errorf("the wizard finds %+v", found)
	}
	s.save(text)
	if entries, err := os.ReadDir(dir); err != nil || len(entries) > 0 {
		s.Errorf("the checks have created %v: %v", entries, err)
	}
	s.run("FINISHED")
	if entries, err := os.ReadDir(filepath.Join(dir, "eu")); len(entries) == 0 {
		s.Errorf("the run has written no file: %v", err)
	}
}

func (s site) bothSides() {
	s.source = account.ReplaceAllLiteralString(s.source, "user=no_reader&password=another-secret")
	s.target = account.ReplaceAllLiteralString(s.target, "user=no_writer&password=another-secret")
	out, err := s.cluster.Nodes[0].Try("seikan", "check", s.file(s.job("", "", "")))
	if err == nil || !strings.Contains(out, "job.conf:2") || !strings.Contains(out, "job.conf:4") {
		s.Errorf("the check prints %s, want the errors of the source and the sink", out)
	}
}
