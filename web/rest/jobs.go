package rest

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/labstack/echo/v4"

	"seikan/db/state"
	"seikan/engine/foundation/conceal"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/runtime/master"
)

type runningJob struct {
	JobID           string             `json:"jobId"`
	JobName         string             `json:"jobName"`
	JobStatus       state.Status       `json:"jobStatus"`
	EnvOptions      *map[string]string `json:"envOptions,omitempty"` // only in V2
	CreateTime      string             `json:"createTime"`
	JobDag          dag                `json:"jobDag"`
	PluginJarsURLs  []jar              `json:"pluginJarsUrls"`
	IsFromSavePoint bool               `json:"isStartWithSavePoint"`
	Metrics         any                `json:"metrics"`
	StartTime       string             `json:"startTime"` // "" until it has started
	Diagnostics     *diagnostics       `json:"diagnostics,omitempty"`
}

type finishedJob struct {
	JobID          string       `json:"jobId"`
	JobName        string       `json:"jobName"`
	JobStatus      state.Status `json:"jobStatus"`
	ErrorMsg       *string      `json:"errorMsg"`
	CreateTime     string       `json:"createTime"`
	FinishTime     string       `json:"finishTime"`
	JobDag         dag          `json:"jobDag"`
	PluginJarsURLs []jar        `json:"pluginJarsUrls"`
	Metrics        *jobMetrics  `json:"metrics"`
	StartTime      string       `json:"startTime"` // "" if it never started
}

// jar is the element type of a list that is always empty: plugins are compiled in.
type jar struct {
	JarPath string `json:"jarPath"`
}

type dag struct {
	JobID         string                      `json:"jobId"`
	PipelineEdges map[string][]master.DagEdge `json:"pipelineEdges"`
	EnvOptions    map[string]string           `json:"envOptions"`
	VertexInfoMap []master.DagVertex          `json:"vertexInfoMap"`
}

type unknownJob struct {
	JobID string `json:"jobId"`
}

// RunningJobs lists the jobs that have not ended. With page in the query the response is a page.
func (a *API) RunningJobs(c *Call) error {
	p, err := c.page()
	if err != nil {
		return err
	}
	jobs, err := a.list(c.ctx(), state.Live())
	if err != nil {
		return err
	}
	total := len(jobs)
	if p.given {
		slices.Reverse(jobs)
		if jobs, err = cut(p, jobs); err != nil {
			return err
		}
	}
	out := make([]runningJob, 0, len(jobs))
	counters := a.counters(c.ctx(), jobs)
	for _, j := range a.b.AsSeen(c.ctx(), jobs) {
		v, err := a.running(j, c.Version, counters)
		if err != nil {
			return err
		}
		out = append(out, v)
	}
	return p.send(c, out, total)
}

// FinishedJobs lists the jobs that have ended, in the order in which they ended. The argument selects one final status.
// Jobs are read and sent in pages. With limit in the query the response is one page, and its Link header has the next.
func (a *API) FinishedJobs(c *Call) error {
	p, err := c.page()
	if err != nil {
		return err
	}
	filter := state.Filter{Statuses: slices.DeleteFunc(slices.Clone(state.Statuses), func(s state.Status) bool { return !s.Ended() })}
	if c.Arg != "" {
		want := state.Status(strings.ToUpper(c.Arg))
		if !slices.Contains(state.Statuses, want) {
			return bad("unknown job state %q: expected FINISHED, CANCELED, FAILED, SAVEPOINT_DONE or UNKNOWABLE", clip(c.Arg))
		}
		if !want.Ended() {
			return p.send(c, []finishedJob{}, 0)
		}
		filter.Statuses = []state.Status{want}
	}
	if p.given {
		return a.finishedPage(c, p, filter)
	}
	limit, after, err := a.pageOf(c)
	if err != nil {
		return err
	}
	size := pageOfJobs
	if limit > 0 {
		size = limit + 1 // one more shows whether another page follows
	}
	jobs, err := a.b.Jobs().EndedAfter(c.ctx(), filter, after, size)
	if err != nil {
		return err
	}
	if limit > 0 && len(jobs) > limit {
		jobs = jobs[:limit]
		c.Response().Header().Set("Link", fmt.Sprintf("<%s?limit=%d&after=%s>; rel=\"next\"", c.Request().URL.EscapedPath(), limit, jobs[limit-1].ID))
	}
	out := newList(c)
	hidden := a.b.Jobs().HiddenRuns(c.ctx())
	for {
		for _, j := range jobs {
			v, err := a.finished(a.withheld(c, j, hidden))
			if err == nil {
				err = out.add(v)
			}
			if err != nil {
				return err
			}
		}
		if limit > 0 || len(jobs) < size {
			return out.end()
		}
		if jobs, err = a.b.Jobs().EndedAfter(c.ctx(), filter, jobs[len(jobs)-1], size); err != nil {
			return err
		}
	}
}

// Jobs per page: by default, and at most if the client chooses.
const (
	pageOfJobs    = 500
	maxPageOfJobs = 1000
)

// pageOf parses limit and after. A limit of 0 means no paging.
func (a *API) pageOf(c *Call) (limit int, after state.Job, err error) {
	query, err := c.query()
	if err != nil {
		return 0, after, err
	}
	if text := query.Get("limit"); text != "" {
		if limit, err = strconv.Atoi(text); err != nil || limit < 1 || limit > maxPageOfJobs {
			return 0, after, bad("limit %q: expected a number from 1 to %d", clip(text), maxPageOfJobs)
		}
	}
	if text := query.Get("after"); text != "" {
		id, err := jobID(text)
		if err != nil {
			return 0, after, err
		}
		after, err = a.b.Jobs().Job(c.ctx(), id)
		if errors.Is(err, state.ErrNotFound) || (err == nil && !after.Status.Ended()) {
			return 0, after, bad("after: no ended job %s", id)
		}
		if err != nil {
			return 0, after, err
		}
	}
	return limit, after, nil
}

// list is a JSON array that is sent while it is written.
type list struct {
	c    *Call
	out  *bufio.Writer
	some bool
}

func newList(c *Call) *list {
	return &list{c: c, out: bufio.NewWriterSize(&deadlineWriter{c.Response(), http.NewResponseController(c.Response())}, 64<<10)}
}

func (l *list) add(v any) error {
	text, err := encode(v)
	if err != nil {
		return fmt.Errorf("encode response: %w", err)
	}
	if !l.some {
		l.begin()
	} else if err := l.out.WriteByte(','); err != nil {
		return err
	}
	_, err = l.out.Write(text)
	return err
}

func (l *list) begin() {
	l.some = true
	l.c.Response().Header().Set(echo.HeaderContentType, echo.MIMEApplicationJSON)
	l.c.Response().WriteHeader(http.StatusOK)
	_ = l.out.WriteByte('[') // goes into the buffer and cannot fail
}

func (l *list) end() error {
	if !l.some {
		l.begin()
	}
	if err := l.out.WriteByte(']'); err != nil {
		return err
	}
	return l.out.Flush()
}

// JobInfo shows one job, whether it runs or has ended.
func (a *API) JobInfo(c *Call) error {
	if c.Version == V1 && c.Arg == "" {
		return empty(http.StatusBadRequest)
	}
	if c.Arg == "" {
		return bad("The jobId must not be empty.")
	}
	id, err := jobID(c.Arg)
	if err != nil {
		return err
	}
	j, err := a.b.Jobs().Job(c.ctx(), id)
	switch {
	case errors.Is(err, state.ErrNotFound) && c.stale():
		return &Failure{Status: http.StatusServiceUnavailable, Message: "The cluster has no master, and this node's copy of the state has no job " + id}
	case errors.Is(err, state.ErrNotFound):
		return c.json(struct {
			unknownJob
			Found bool `json:"found"`
		}{unknownJob{id}, false})
	case err != nil:
		return err
	case j.Status.Ended():
		v, err := a.finished(a.withheld(c, j, a.b.Jobs().HiddenRuns(c.ctx())))
		if err != nil {
			return err
		}
		return c.json(v)
	}
	j = a.b.AsSeen(c.ctx(), []state.Job{j})[0]
	v, err := a.running(j, c.Version, a.counters(c.ctx(), []state.Job{j}))
	if err != nil {
		return err
	}
	if m, known := v.Metrics.(*jobMetrics); known {
		a.addProgress(c.ctx(), j, m)
	}
	if v.Diagnostics, err = a.diagnose(c.ctx(), j); err != nil {
		a.log.Warn("couldn't get the history of a job; showing it without", "job", j.ID, "error", err)
	}
	return c.json(v)
}

// list reads all pages of a listing, the oldest submit first.
func (a *API) list(ctx context.Context, f state.Filter) ([]state.Job, error) {
	var out []state.Job
	for after := ""; ; {
		page, next, err := a.b.Jobs().Jobs(ctx, f, after, 500)
		if err != nil {
			return nil, err
		}
		out = append(out, page...)
		if next == "" {
			slices.Reverse(out)
			return out, nil
		}
		after = next
	}
}

// counters returns the counters of the jobs that have started, by job ID. They are nil if unavailable, as during a change
// of the master: the jobs are then shown without them.
func (a *API) counters(ctx context.Context, jobs []state.Job) map[string]map[string]int64 {
	var ids []string
	for _, j := range jobs {
		if !j.Started.IsZero() {
			ids = append(ids, j.ID)
		}
	}
	if len(ids) == 0 {
		return nil
	}
	out, err := a.b.Metrics(ctx, ids)
	switch {
	case err != nil:
		a.log.Warn("couldn't get job counters; showing jobs without them", "error", err)
		return nil
	case out == nil:
		return map[string]map[string]int64{}
	}
	return out
}

func (a *API) running(j state.Job, v Version, counters map[string]map[string]int64) (runningJob, error) {
	d, err := dagOf(j)
	if err != nil {
		return runningJob{}, err
	}
	out := runningJob{JobID: j.ID, JobName: j.Name, JobStatus: j.Status, CreateTime: a.at(j.Submitted), JobDag: d,
		PluginJarsURLs: []jar{}, IsFromSavePoint: j.RestoredFrom != "", Metrics: struct{}{}, StartTime: a.at(j.Started)}
	if v == V2 {
		out.EnvOptions = &d.EnvOptions
	}
	if sums, known := counters[j.ID]; known && !j.Started.IsZero() {
		out.Metrics = metricsOf(sums, master.BaselineCounters(j), a.cfg.Clock().Sub(j.Started))
	}
	return out, nil
}

// withheld returns a job with as much of its error as the caller may see. hidden may be nil.
func (a *API) withheld(c *Call, j state.Job, hidden func(jobID string) bool) state.Job {
	if j.Error != "" && state.CallerOf(c.ctx()).WithoutRows {
		redactor, _ := a.b.Jobs().Redactor(c.ctx(), j.ID) // after an error, it withholds the whole text
		j.Error, _ = redactor.Text(j.Error)
	}
	if j.Error != "" && hidden != nil && hidden(j.ID) {
		j.Error = conceal.Text(j.Error, nil)
	}
	return j
}

func (a *API) finished(j state.Job) (finishedJob, error) {
	d, err := dagOf(j)
	if err != nil {
		return finishedJob{}, err
	}
	out := finishedJob{JobID: j.ID, JobName: j.Name, JobStatus: j.Status, CreateTime: a.at(j.Submitted), FinishTime: a.at(j.Finished),
		JobDag: d, PluginJarsURLs: []jar{}, StartTime: a.at(j.Started)}
	if j.Error != "" {
		out.ErrorMsg = &j.Error
	}
	var counters map[string]int64
	if j.Metrics != "" {
		if err := json.Unmarshal([]byte(j.Metrics), &counters); err != nil {
			return out, fmt.Errorf("read the counters of job %s: %w", j.ID, err)
		}
	}
	var lasted time.Duration
	if !j.Started.IsZero() {
		lasted = j.Finished.Sub(j.Started)
	}
	out.Metrics = metricsOf(counters, master.BaselineCounters(j), lasted)
	out.Metrics.committedMetrics = out.Metrics.committed() // the counters of an ended job are those of its last checkpoint
	return out, nil
}

// at formats a time, "" if it is not known.
func (a *API) at(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.In(a.cfg.Location).Format(time.DateTime)
}

// dagOf returns the graph that the master has stored. It is empty before the job is planned.
func dagOf(j state.Job) (dag, error) {
	out := dag{JobID: j.ID, PipelineEdges: map[string][]master.DagEdge{}, EnvOptions: map[string]string{}, VertexInfoMap: []master.DagVertex{}}
	if j.Shape == "" {
		return out, nil
	}
	shape, err := master.ReadPlanSummary(j.Shape)
	if errors.Is(err, master.ErrNewer) { // show this job without its graph, and the other jobs as usual
		return out, nil
	}
	if err != nil {
		return out, fmt.Errorf("read the plan of job %s: %w", j.ID, err)
	}
	for key, text := range shape.EnvOptions {
		out.EnvOptions[key] = masked(key, text)
	}
	if len(shape.Dag) == 0 {
		return out, nil
	}
	var d master.Dag
	if err := json.Unmarshal(shape.Dag, &d); err != nil {
		return out, fmt.Errorf("read the graph of job %s: %w", j.ID, err)
	}
	if d.PipelineEdges != nil {
		out.PipelineEdges = d.PipelineEdges
	}
	for _, v := range d.Vertices {
		if v.TablePaths == nil {
			v.TablePaths = []string{}
		}
		out.VertexInfoMap = append(out.VertexInfoMap, v)
	}
	return out, nil
}

// masked hides secrets in an option of env, which may be JSON.
func masked(key, text string) string {
	v := conf.TextAt(conf.Pos{}, text)
	if strings.HasPrefix(text, "{") || strings.HasPrefix(text, "[") {
		if parsed, err := conf.ParseJSON(key, []byte(text)); err == nil {
			v = parsed
		}
	}
	env := &conf.Node{Kind: conf.Object, Fields: []*conf.Field{{Key: key, Value: v}}}
	shown := job.Redact(env, nil).Fields[0].Value
	if shown.Scalar() {
		return shown.Text
	}
	return string(conf.JSON(shown))
}
