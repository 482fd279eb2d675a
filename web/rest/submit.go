package rest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"strconv"
	"strings"

	"seikan/db"
	"seikan/db/state"
	"seikan/engine/jobfile/conf"
	"seikan/engine/manage/submit"
)

type submitted struct {
	JobID   string `json:"jobId"`
	JobName string `json:"jobName"`
}

// Extensions: SeaTunnel restores from the newest checkpoint alone, and does not say what is written a second time.
const (
	fromParameter     = "startFromCheckpoint"
	noRepeatParameter = "noRepeat"
)

// submission is what the parameters of a submit ask for.
type submission struct {
	submit.Request
	mustExist bool // restoring an unknown job is an error, instead of starting the job
}

// readParams reads the parameters of a submit, wherever they stand.
func readParams(get func(key string) string) (r submission, _ error) {
	if mode := get("dryRun"); mode != "" && !strings.EqualFold(mode, "false") {
		return r, bad("dryRun is not supported; check the job file with seatunnel.sh --dry-run static")
	}
	restored, err := restoreSource(get)
	if err != nil {
		return r, err
	}
	r.Name = get("jobName")
	r.mustExist = restored != ""
	r.Restore = r.mustExist || isTrue(get("isStartWithSavePoint"))
	r.NoRepeat = isTrue(get(noRepeatParameter))
	if r.NoRepeat && !r.Restore {
		return r, bad("%s requires isStartWithSavePoint=true and a jobId", noRepeatParameter)
	}
	if from := get(fromParameter); from != "" {
		n, err := strconv.ParseInt(from, 10, 64)
		switch {
		case err != nil || n < 1:
			return r, bad("%s %q: expected the number of a checkpoint, from 1", fromParameter, clip(from))
		case !r.Restore:
			return r, bad("%s requires isStartWithSavePoint=true and a jobId", fromParameter)
		}
		r.From = n
	}
	id := cmp.Or(restored, get("jobId"))
	if id == "" {
		if r.Restore {
			return r, bad("Please provide jobId when start with save point.")
		}
		return r, nil
	}
	n, err := long(id)
	if err == nil && n < 1 { // command lines could not name it
		err = bad("jobId %d: expected a whole number from 1 to %d", n, int64(math.MaxInt64))
	}
	r.ID = strconv.FormatInt(n, 10)
	return r, err
}

// restoreSource returns the ID of the job that the parameters of SeaTunnel 3.0 ask to restore, or "".
func restoreSource(get func(key string) string) (string, error) {
	mode := strings.ToUpper(get("restoreMode"))
	source := get("restoreSourceJobId")
	id := get("jobId")
	switch {
	case mode == "NONE", mode == "" && source == "":
		return "", nil
	case mode != "" && mode != "SAVEPOINT" && mode != "CHECKPOINT":
		return "", bad("restoreMode %q: expected SAVEPOINT, CHECKPOINT or NONE", clip(mode))
	case source == "" && id == "":
		return "", bad("restoreMode requires restoreSourceJobId")
	case source != "" && id != "" && source != id:
		return "", bad("job %s keeps its ID when it is restored; omit jobId", clip(source))
	}
	return cmp.Or(source, id), nil
}

// SubmitJob runs the job in the body: JSON, or, if format or the content type says so, HOCON or
// SQL. It answers when the job is planned.
func (a *API) SubmitJob(c *Call) error {
	query, err := c.query()
	if err != nil {
		return err
	}
	format, err := formatOf(query.Get("format"), c.Request().Header.Get("Content-Type"))
	if err != nil {
		return err
	}
	r, err := readParams(query.Get)
	if err != nil {
		return err
	}
	var text []byte
	if format == JSON {
		_, text, err = a.jsonBody(c, conf.Object)
	} else {
		text, err = a.body(c)
	}
	if err != nil {
		return err
	}
	out, err := a.submit(c.ctx(), text, format, r)
	if err != nil {
		return err
	}
	return c.json(out)
}

// SubmitJobs runs several jobs, one after the other, each with its parameters in "params". The
// first that fails ends it; those before it stay submitted.
func (a *API) SubmitJobs(c *Call) error {
	list, _, err := a.jsonBody(c, conf.List)
	if err != nil {
		return err
	}
	out := []submitted{}
	for _, item := range list.Items {
		if item.Kind != conf.Object {
			continue
		}
		params := item.Get("params")
		if params == nil || params.Value.Kind != conf.Object {
			return &Failure{Status: http.StatusBadRequest, Message: "Invalid Params format in Params.",
				Detail: "each job needs an object params, which may be empty"}
		}
		r, err := readParams(func(key string) string {
			if f := params.Value.Get(key); f != nil && f.Value.Scalar() && f.Value.Kind != conf.Null {
				return f.Value.Text
			}
			return ""
		})
		if err != nil {
			return err
		}
		plain := &conf.Node{Kind: conf.Object}
		for _, f := range item.Fields {
			if f != params {
				plain.Fields = append(plain.Fields, f)
			}
		}
		s, err := a.submit(c.ctx(), conf.JSON(plain), JSON, r)
		if err != nil {
			return err
		}
		out = append(out, s)
	}
	return c.json(out)
}

func formatOf(query, contentType string) (Format, error) {
	kind, _, _ := strings.Cut(strings.ToLower(contentType), ";")
	_, kind, _ = strings.Cut(strings.TrimSpace(kind), "/")
	switch f := Format(strings.ToLower(query)); f {
	case JSON, HOCON, SQL:
		return f, nil
	case "":
	default:
		return "", bad("unknown format %q: expected json, hocon or sql", clip(query))
	}
	switch f := Format(strings.TrimPrefix(kind, "x-")); f {
	case HOCON, SQL:
		return f, nil
	}
	return JSON, nil // whatever the client calls it: many send JSON as a form
}

// submit checks a job, hands it in and waits until it is planned.
func (a *API) submit(ctx context.Context, text []byte, format Format, r submission) (submitted, error) {
	r.Text, r.Format = string(text), string(format)
	j, err := submit.Parse(r.Request)
	if err != nil {
		return submitted{}, invalid(err, format)
	}
	if r.ID != "" {
		if found, err := a.taken(ctx, r); found != nil || err != nil {
			return deref(found), err
		}
	}
	id, err := a.b.Submit(ctx, j)
	if errors.Is(err, state.ErrExists) { // somebody was faster
		if found, e := a.taken(ctx, r); found != nil || e != nil {
			return deref(found), e
		}
	}
	switch {
	case errors.Is(err, submit.ErrInvalid):
		return submitted{}, invalid(err, format)
	case errors.Is(err, state.ErrNoCheckpoint), errors.Is(err, state.ErrConflict), r.From > 0 && errors.Is(err, state.ErrNotFound):
		return submitted{}, bad("%v", err)
	case err != nil:
		return submitted{}, err
	}
	return submitted{id, submit.Name(j.Name, j.Env.JobName)}, a.initialised(ctx, id)
}

// invalid is the answer to a job with mistakes in it.
func invalid(err error, format Format) error {
	status := http.StatusInternalServerError // as SeaTunnel, for JSON
	if format != JSON {
		status = http.StatusBadRequest
	}
	return &Failure{Status: status, Message: problems(err)}
}

func deref(s *submitted) submitted {
	if s == nil {
		return submitted{}
	}
	return *s
}

// taken judges an id that may be in use: a job that has not ended is answered as it is, one that
// has ended can only be restored.
func (a *API) taken(ctx context.Context, r submission) (*submitted, error) {
	j, err := a.b.Jobs().Job(ctx, r.ID)
	switch {
	case errors.Is(err, state.ErrNotFound) && r.mustExist:
		return nil, bad("job %s not found; to start from the beginning, omit restoreMode and restoreSourceJobId", r.ID)
	case errors.Is(err, state.ErrNotFound):
		return nil, nil
	case err != nil:
		return nil, err
	case !j.Status.Ended() && r.From == 0:
		return &submitted{j.ID, j.Name}, nil
	case !r.Restore:
		return nil, &Failure{Status: http.StatusInternalServerError,
			Message: fmt.Sprintf("The job id %s has already been submitted and is not starting with a savepoint.", r.ID)}
	}
	return nil, nil
}

// pollsPerLook is after how many reads of its row, about three seconds, a submit asks the master whether the job waits.
const pollsPerLook = 150

// initialised waits until the job is planned, or waits for its node or a connection; an error when it cannot be planned.
func (a *API) initialised(ctx context.Context, id string) error {
	within, cancel := context.WithTimeout(ctx, a.cfg.InitWithin)
	defer cancel()
	var nobody *db.Unavailable
	for polls := 1; ; polls++ {
		j, err := a.b.Jobs().Job(within, id)
		switch {
		case within.Err() != nil && ctx.Err() == nil:
			a.log.Warn("job submitted; its plan is not ready yet", "job", id, "waited", a.cfg.InitWithin)
			return nil
		case errors.As(err, &nobody): // the job will be planned by the next master
			a.log.Warn("job submitted; its plan is not ready yet", "job", id, "error", err)
			return nil
		case err != nil:
			return err
		case unplanned(j) && (j.Status == state.Failing || j.Status == state.Failed):
			return &Failure{Status: http.StatusInternalServerError, Message: j.Error, Detail: "job " + id}
		case j.Status != state.Initializing:
			return nil
		case polls%pollsPerLook == 0 && a.b.AsSeen(within, []state.Job{j})[0].Status == state.Pending:
			return nil
		}
		if err := a.cfg.Poll(within); err != nil && ctx.Err() != nil {
			return fmt.Errorf("job %s is submitted; waiting for its plan: %w", id, err)
		}
	}
}

// unplanned says that a run never had a plan, for a job that failed before it started. A job
// that is restored may still have the plan of its run before.
func unplanned(j state.Job) bool {
	return j.Started.IsZero() && (j.Shape == "" || j.RestoredFrom != "")
}

// problems is what is wrong with a job, without what is merely odd.
func problems(err error) string {
	var all conf.Diagnostics
	if !errors.As(err, &all) {
		return err.Error()
	}
	var out []string
	for _, p := range all {
		if p.Warning {
			continue
		}
		text := p.Error()
		if p.Help != "" {
			text += "; " + p.Help
		}
		out = append(out, text)
	}
	return strings.Join(out, "\n")
}
