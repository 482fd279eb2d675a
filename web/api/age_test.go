package api

import (
	"context"
	"database/sql"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/labstack/echo/v4"

	"seikan/db"
	"seikan/db/local"
	"seikan/db/state"
)

// rowCounter counts the rows that a store returns.
type rowCounter struct {
	db.Store
	rows int
}

func (c *rowCounter) Query(ctx context.Context, s db.Statement) (*db.Rows, error) {
	rows, err := c.Store.Query(ctx, s)
	if err == nil {
		c.rows += len(rows.Values)
	}
	return rows, err
}

const agedShape = `{"pipelines":[{"id":1,"parallelism":1}],"retry_times":3,"retry_wait_ms":3000,"env_options":{"job.mode":"BATCH"},
"dag":{"pipelineEdges":{"1":[{"inputVertexId":"1","targetVertexId":"2"}]},"vertexInfoMap":[
{"vertexId":1,"type":"source","vertexName":"pipeline-1 [Source[0]-Jdbc]","tablePaths":["shop.orders"]},
{"vertexId":2,"type":"sink","vertexName":"pipeline-1 [Sink[0]-Console-shop.orders]","tablePaths":["shop.orders"]}]},
"flows":[{"routes":[{"source":"shop.orders","target":"shop.orders","read":"shop.orders","wrote":"shop.orders"}]}]}`

// Run i has the ID i, has written i rows, and has failed if i is a multiple of ten.
const agedRuns = `WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < ?)
	INSERT INTO job(id, name, mode, status, allowed_ms, desired, run_no, run_id, restored_from, text, text_format, submit_ms, start_ms,
		finish_ms, error, owner, epoch, attempt, version, submit_op, op_id, metrics_json, shape)
	SELECT i, 'job-' || (i % 10), 'BATCH', iif(i % 10, 'FINISHED', 'FAILED'), 0, 'RUN', 1, i, '', '{}', 'json', i * 60000, i * 60000,
		i * 60000 + 1, iif(i % 10, '', 'broken'), '', 0, 0, 1, '', '', json_object('SinkWriteCount#shop.orders', i), ? FROM n`

// agedHistory knows only the first run.
const agedHistory = `CREATE TABLE job_runs AS SELECT '1' job_id, 'job-1' job_name, 'BATCH' job_mode, 'FINISHED' status, 'Jdbc' source_plugins,
	'Console' sink_plugins, 'ana' submitted_by, 1 run_no, 60000 submitted_ms, 60000 started_ms, 60001 finished_ms, 1 source_rows, 1 sink_rows,
	0 rejected_rows, '' error_summary, '' restored_checkpoint_id, 1 is_latest`

func TestListsReadWholeRunsOnlyForTheirPage(t *testing.T) {
	t.Parallel()
	runs := 600
	if os.Getenv("SEIKAN_SOAK") != "" {
		runs = 20_000
	}
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	store, err := local.Open(filepath.Join(t.TempDir(), "state.db"), local.Options{})
	must(nil, err)
	defer store.Close()
	must(store.Write(t.Context(), db.S(agedRuns, int64(runs), agedShape)))
	past, err := sql.Open("sqlite", filepath.Join(t.TempDir(), "history.db"))
	must(nil, err)
	defer past.Close()
	must(past.ExecContext(t.Context(), agedHistory))
	now := time.Unix(1_700_000_000, 0)
	clock := func() time.Time { return now }
	counter := &rowCounter{Store: store}
	jobs := state.New(counter, clock, state.RandomID)
	a := New(withHistory{alone{jobs}, past}, Config{Clock: clock})
	get := func(handle func(*Call) error, query string, mostRows int, into any) {
		t.Helper()
		counter.rows = 0
		answer := httptest.NewRecorder()
		request := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/?"+query, nil)
		must(nil, handle(&Call{Context: echo.New().NewContext(request, answer)}))
		must(nil, json.Unmarshal(answer.Body.Bytes(), into))
		if counter.rows > mostRows {
			t.Errorf("%s: read %d rows, want at most %d", query, counter.rows, mostRows)
		}
	}
	list := func(query string, mostRows int) (out JobList) {
		t.Helper()
		get(a.jobs, "limit=5&"+query, mostRows, &out)
		return out
	}

	first := list("", 20+runs/500)
	if j := first.Jobs[0]; first.Total != runs || first.Counts[JobFailed] != runs/10 || j.SinkRows != int64(runs) || j.Error != "broken" {
		t.Errorf("the first page is %+v", first)
	}
	if got := list("q=shop.ord&connector=Jdbc&state=finished&sort=started", 10); got.Total != runs/10*9 || got.Jobs[2].SinkRows != 3 {
		t.Errorf("the search finds %+v", got)
	}
	var byName JobSummaries
	get(a.jobSummaries, "", 20, &byName)
	if byName.AllRuns != runs || byName.AllJobs != 10 || byName.Jobs[9].Last.SinkRows != int64(runs-1) {
		t.Errorf("the summaries are %+v", byName)
	}

	expired, err := jobs.EndedJobs(t.Context(), now, state.EndedJob{}, 3)
	must(nil, err)
	must(nil, jobs.DeleteJobs(t.Context(), expired))
	now = now.Add(wholeEvery)
	if got := list("sort=started", 20); got.Total != runs-2 || got.Jobs[0].SubmittedBy != "ana" || got.Jobs[1].JobID != "4" {
		t.Errorf("after three jobs have expired, of which the history knows one: %+v", got)
	}
	if got := list("sort=rows&q=job-7", 10+runs/10); got.Jobs[0].SinkRows != 7 || got.Jobs[4].SinkRows != 47 {
		t.Errorf("by rows: %+v", got)
	}
}
