package node

import (
	"bytes"
	"database/sql"
	"encoding/json"
	"io"
	"maps"
	"math"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"seikan/appliance/testbed/wait"

	"seikan/appliance/config"
	"seikan/db/views"
	"seikan/engine/manage/submit"
	"seikan/web/auth"
)

// numbers are the numbers that the REST API and the console's API show of a finished job, and how to query each of them. ?1 is the job
// ID. A new field needs a column and a line here, or a reason why it has none.
var numbers = map[string]string{
	"/job-info .jobDag.vertexInfoMap[].vertexId": "SELECT vertex_id FROM v",
	"/job-info .metrics.SourceReceivedCount":     "SELECT source_rows FROM r", "/job-info .metrics.SinkWriteCount": "SELECT sink_rows FROM r",
	"/job-info .metrics.SourceReceivedBytes": "SELECT source_bytes FROM r", "/job-info .metrics.SinkWriteBytes": "SELECT sink_bytes FROM r",
	"/job-info .metrics.SourceReceivedQPS": "SELECT avg_source_qps FROM r", "/job-info .metrics.SinkWriteQPS": "SELECT avg_sink_qps FROM r",
	"/job-info .metrics.SourceReceivedBytesPerSeconds": "SELECT avg_source_bytes_per_s FROM r", "/job-info .metrics.SinkWriteBytesPerSeconds": "SELECT avg_sink_bytes_per_s FROM r",
	"/job-info .metrics.SinkCommittedCount": "SELECT sink_rows FROM r", "/job-info .metrics.SinkCommittedBytes": "SELECT sink_bytes FROM r",
	"/job-info .metrics.SinkCommittedQPS": "SELECT avg_sink_qps FROM r", "/job-info .metrics.SinkCommittedBytesPerSeconds": "SELECT avg_sink_bytes_per_s FROM r",
	"/job-info .metrics.TableSourceReceivedCount.*": "SELECT rows FROM t WHERE side = 'source'", "/job-info .metrics.TableSinkWriteCount.*": "SELECT rows FROM t WHERE side = 'sink'",
	"/job-info .metrics.TableSourceReceivedBytes.*": "SELECT bytes FROM t WHERE side = 'source'", "/job-info .metrics.TableSinkWriteBytes.*": "SELECT bytes FROM t WHERE side = 'sink'",
	"/job-info .metrics.TableSourceReceivedQPS.*": "SELECT avg_qps FROM t WHERE side = 'source'", "/job-info .metrics.TableSinkWriteQPS.*": "SELECT avg_qps FROM t WHERE side = 'sink'",
	"/job-info .metrics.TableSourceReceivedBytesPerSeconds.*": "SELECT avg_bytes_per_s FROM t WHERE side = 'source'",
	"/job-info .metrics.TableSinkWriteBytesPerSeconds.*":      "SELECT avg_bytes_per_s FROM t WHERE side = 'sink'",
	"/job-info .metrics.TableSinkCommittedCount.*":            "SELECT rows FROM t WHERE side = 'sink'", "/job-info .metrics.TableSinkCommittedBytes.*": "SELECT bytes FROM t WHERE side = 'sink'",
	"/job-info .metrics.TableSinkCommittedQPS.*": "SELECT avg_qps FROM t WHERE side = 'sink'", "/job-info .metrics.TableSinkCommittedBytesPerSeconds.*": "SELECT avg_bytes_per_s FROM t WHERE side = 'sink'",

	" .run_no": "SELECT run_no FROM r", " .submitted_ms": "SELECT submitted_ms FROM r", " .started_ms": "SELECT started_ms FROM r", " .finished_ms": "SELECT finished_ms FROM r",
	" .source_rows": "SELECT source_rows FROM r", " .sink_rows": "SELECT sink_rows FROM r", " .rejected_rows": "SELECT rejected_rows FROM r",
	" .checkpoint_ms": "SELECT max(completed_ms) FROM c", " .checkpoint_id": "SELECT max(checkpoint_id) FROM c", " .runs": "SELECT run_count FROM jobs WHERE job_id = ?1",
	" .exceptions": "SELECT count(*) FROM exceptions WHERE job_id = ?1", " .restart_count": "SELECT restart_count FROM r",

	"/graph .at_ms":                            "-: the time of the answer",
	"/graph .pipelines[].pipeline_id":          "SELECT pipeline_id FROM pipelines WHERE job_id = ?1",
	"/graph .pipelines[].slots":                "SELECT slots FROM pipelines WHERE job_id = ?1",
	"/graph .pipelines[].vertices[].vertex_id": "SELECT vertex_id FROM v", "/graph .pipelines[].vertices[].rows_in": "SELECT rows_in FROM v", "/graph .pipelines[].vertices[].rows_out": "SELECT rows_out FROM v",
	"/graph .pipelines[].vertices[].rows_per_s": "SELECT v.rows_out * 1000.0 / duration_ms FROM v JOIN r USING (run_id)",
	"/graph .pipelines[].vertices[].busy_ratio": "SELECT busy_ratio_avg FROM v", "/graph .pipelines[].vertices[].idle_ratio": "SELECT idle_ratio_avg FROM v",
	"/graph .pipelines[].vertices[].backpressured_ratio": "SELECT backpressured_ratio_avg FROM v",
	"/graph .pipelines[].edges[].from_vertex_id":         "SELECT from_vertex_id FROM edges JOIN r USING (run_id)", "/graph .pipelines[].edges[].to_vertex_id": "SELECT to_vertex_id FROM edges JOIN r USING (run_id)",
	"/graph .pipelines[].edges[].rows_per_s": "SELECT v.rows_out * 1000.0 / duration_ms FROM edges e JOIN v ON v.vertex_id = from_vertex_id JOIN r ON r.run_id = e.run_id WHERE e.run_id = v.run_id",

	"/tables .tables[].rows_per_s": "SELECT avg_qps FROM t WHERE side = 'sink'", "/tables .tables[].source_rows": "SELECT rows FROM t WHERE side = 'source'",
	"/tables .tables[].sink_rows": "SELECT rows FROM t WHERE side = 'sink'", "/tables .tables[].source_bytes": "SELECT bytes FROM t WHERE side = 'source'",
	"/tables .tables[].sink_bytes": "SELECT bytes FROM t WHERE side = 'sink'", "/tables .tables[].rejected_rows": "SELECT rejected_rows FROM t WHERE side = 'sink'",
	"/tables .tables[].inserts": "SELECT inserts FROM t WHERE side = 'source'",
	"/tables .tables[].updates": "SELECT updates FROM t WHERE side = 'source'",
	"/tables .tables[].deletes": "SELECT deletes FROM t WHERE side = 'source'",
	"/tables .copied_rows":      "SELECT sum(rows) FROM t WHERE side = 'source'",
	"/tables .copied_tables":    "SELECT count(*) FROM run_tables t JOIN r USING (run_id) WHERE t.state = 'done'",
	"/tables .counts.done":      "SELECT count(*) FROM run_tables t JOIN r USING (run_id) WHERE t.state = 'done'",
	" .tables":                  "SELECT count(*) FROM run_tables JOIN r USING (run_id)",
	"/tables .total":            "SELECT count(DISTINCT table_path) FROM t",

	"/checkpoints .checkpoints[].checkpoint_id": "SELECT checkpoint_id FROM c", "/checkpoints .checkpoints[].pipeline_id": "SELECT pipeline_id FROM c",
	"/checkpoints .checkpoints[].triggered_ms": "SELECT triggered_ms FROM c", "/checkpoints .checkpoints[].duration_ms": "SELECT duration_ms FROM c",
	"/checkpoints .checkpoints[].state_bytes": "SELECT state_bytes FROM c", "/checkpoints .checkpoints[].tasks_total": "SELECT tasks_total FROM c",
	"/checkpoints .checkpoints[].tasks_acked": "SELECT tasks_acked FROM c",
	"/checkpoints .completed":                 "SELECT count(*) FROM c WHERE status = 'COMPLETED'", "/checkpoints .failed": "SELECT count(*) FROM c WHERE status = 'FAILED'",
	"/checkpoints .interval_ms": "-: a setting, which config_masked has", "/checkpoints .kept": "-: how many the storage still has now",

	"/runs .runs[].run_no": "SELECT run_no FROM r", "/runs .runs[].submitted_ms": "SELECT submitted_ms FROM r", "/runs .runs[].started_ms": "SELECT started_ms FROM r",
	"/runs .runs[].finished_ms": "SELECT finished_ms FROM r", "/runs .runs[].source_rows": "SELECT source_rows FROM r", "/runs .runs[].sink_rows": "SELECT sink_rows FROM r",
	"/runs .runs[].run_sink_rows": "SELECT run_sink_rows FROM r",
	"/runs .total":                "SELECT run_count FROM jobs WHERE job_id = ?1",
}

// leaves collects the numbers of a JSON value by path. Keys that are tables become *.
func leaves(path string, value any, out map[string][]float64) {
	switch v := value.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			next := path + "." + key
			if _, name, _ := strings.Cut(path, ".metrics."); strings.HasPrefix(name, "Table") {
				next = path + ".*"
			}
			leaves(next, v[key], out)
		}
	case []any:
		for _, element := range v {
			leaves(path+"[]", element, out)
		}
	case float64:
		out[path] = append(out[path], v)
	case string:
		if n, err := strconv.ParseFloat(v, 64); err == nil && strings.Contains(path, ".metrics.") {
			out[path] = append(out[path], n)
		}
	}
}

// signedIn returns a function that reads a path of the console's API as the first admin.
func signedIn(t *testing.T, s *Server) func(path string) string {
	t.Helper()
	token, err := auth.NewAccounts(s.jobs, s.Guard.Key, s.Disk.ClusterID, s.Log).SetupToken(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	cookie := ""
	return func(path string) string {
		r, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+s.HTTPAddr+"/api/v1"+path, http.NoBody)
		if cookie == "" && err == nil {
			r, err = http.NewRequestWithContext(t.Context(), http.MethodPost, "http://"+s.HTTPAddr+"/api/v1/setup", strings.NewReader(`{"token":"`+token+`","name":"ana","password":"correct horse"}`))
		}
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Cookie", cookie)
		r.Header.Set("Content-Type", "application/json")
		r.Header.Set("Origin", "http://"+s.HTTPAddr)
		answer, err := http.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = answer.Body.Close() }()
		text, err := io.ReadAll(answer.Body)
		if err != nil || answer.StatusCode != http.StatusOK {
			t.Fatalf("%s: %s %s (%v)", path, answer.Status, text, err)
		}
		for _, c := range answer.Cookies() {
			cookie = c.Name + "=" + c.Value
		}
		return string(text)
	}
}

// queried runs a query of numbers. r, v, t and c are the job's run, vertices, tables and checkpoints.
func queried(t *testing.T, db *sql.DB, query, jobID string) (out []float64) {
	t.Helper()
	rows, err := db.QueryContext(t.Context(), `WITH r AS (SELECT * FROM job_runs WHERE job_id = ?1 AND is_latest = 1),
		v AS (SELECT v.* FROM vertices v JOIN r USING (run_id) ORDER BY vertex_id), t AS (SELECT t.* FROM table_stats t JOIN r USING (run_id) ORDER BY table_path),
		c AS (SELECT c.* FROM checkpoints c JOIN r USING (run_id) ORDER BY triggered_ms DESC) `+query, jobID)
	if err != nil {
		t.Fatalf("%s: %v", query, err)
	}
	defer func() { _ = rows.Close() }()
	for rows.Next() {
		var n float64
		if err := rows.Scan(&n); err != nil {
			t.Fatalf("%s: %v", query, err)
		}
		out = append(out, n)
	}
	if err := rows.Err(); err != nil {
		t.Fatal(err)
	}
	return out
}

// The history has every number that the REST API and the console show of a finished run, on every node, and never a secret.
func TestHistoryHasTheNumbersOfTheRESTAPI(t *testing.T) {
	c := startCluster(t, 2, func(cfg *config.Config) {
		cfg.HTTP = config.HTTP{Enabled: true, BindAddress: "127.0.0.1", MaxBodyBytes: 1 << 20}
		cfg.RESTV1 = config.RESTV1{Enabled: true, Groups: map[string]bool{"DATA": true}}
	})
	const secret = "correct-horse-battery"
	j, err := c.nodes[1].services.Jobs.SubmitText(t.Context(), submit.Request{Format: "hocon", Text: `env { job.name = numbers, parallelism = 2 }
		source { FakeSource { row.num = 1000, password = "` + secret + `", schema { fields { id = bigint, name = string } } } }
		sink { Assert { rules { row_rules = [ { rule_type = MIN_ROW, rule_value = 10 } ] } } }`})
	if err != nil {
		t.Fatal(err)
	}
	c.ended(j.ID)
	shown := map[string][]float64{}
	read := func(from, text string) {
		var value any
		if err := json.Unmarshal([]byte(text), &value); err != nil {
			t.Fatal(err)
		}
		leaves(from+" ", value, shown)
	}
	for i, s := range c.nodes {
		file := filepath.Join(s.Config.StateDir, views.File)
		db, err := views.Open(file)
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = db.Close() }()
		wait.For(c.t, "the run, its tasks and its checkpoint are in the history", func() bool {
			var ended int
			err := db.QueryRowContext(t.Context(), `SELECT count(*) FROM tasks JOIN job_runs USING (run_id)
				WHERE job_runs.job_id = ? AND job_runs.status = 'FINISHED' AND tasks.status = 'FINISHED' AND checkpoint_ok = 1`, j.ID).Scan(&ended)
			return err == nil && ended == 5 // two subtasks of two vertices, and the coordinator
		})
		if i == 0 {
			read("/job-info", get(t, "http://"+s.HTTPAddr+"/job-info/"+j.ID))
			console := signedIn(t, s)
			console("") // signs in
			for _, path := range []string{"", "/graph", "/tables", "/checkpoints", "/runs"} {
				read(path, console("/jobs/"+j.ID+path))
			}
		}
		for path, want := range shown {
			how, known := numbers[path]
			if strings.HasPrefix(how, "-") {
				continue
			}
			if !known {
				t.Errorf("%s = %v cannot be queried: add it to numbers, see there", path, want)
				continue
			}
			got := queried(t, db, how, j.ID)
			rounding := 0.0
			switch {
			case strings.HasSuffix(path, "rows_per_s"):
				rounding = 0.5
			case strings.HasSuffix(path, "_ratio"):
				rounding = 0.005 + 1e-9 // the API has two decimals
			}
			if !slices.EqualFunc(got, want, func(a, b float64) bool { return math.Abs(a-b) <= rounding+1e-9*math.Abs(b) }) {
				t.Errorf("node %d: %s is %v, the API has %s = %v", i, how, got, path, want)
			}
		}
		var config string
		if err := db.QueryRowContext(t.Context(), "SELECT config_masked FROM job_configs JOIN job_runs USING (config_sha256) WHERE job_id = ?", j.ID).Scan(&config); err != nil || !bytes.Contains([]byte(config), []byte(`"******"`)) {
			t.Errorf("the job file is %s (%v)", config, err)
		}
		for _, end := range []string{"", "-wal"} {
			if text, err := os.ReadFile(file + end); err != nil || bytes.Contains(text, []byte(secret)) {
				t.Errorf("node %d: %s has a secret (%v)", i, file+end, err)
			}
		}
	}
}
